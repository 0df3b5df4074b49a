//! The command for user groups and membership rules. Shapes only.

use super::row::{GroupLink, UserGroup};
use crate::command::facts::{Facts, Late, facts, makes, moot};
use crate::ids::ChannelId;
use crate::refusal::RefusalCode;
use crate::rows::ConflictKind;

/// Change a user group, or the membership rule of a channel.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct GroupCommand {
    /// The group or channel; 0 for a new group.
    #[prost(fixed64, tag = "1")]
    pub target: u64,
    /// What to do.
    #[prost(oneof = "Action", tags = "2, 3, 4, 5, 6, 7")]
    pub action: Option<Action>,
}

/// What a [`GroupCommand`] does.
#[derive(Clone, PartialEq, Eq, prost::Oneof)]
pub enum Action {
    /// Create a group.
    #[prost(message, tag = "2")]
    Create(GroupChange),
    /// Change a group.
    #[prost(message, tag = "3")]
    Update(GroupChange),
    /// The same, by the directory sync.
    #[prost(message, tag = "4")]
    Sync(GroupChange),
    /// Delete a group.
    #[prost(message, tag = "5")]
    Delete(()),
    /// Set a channel's rule.
    #[prost(message, tag = "6")]
    SetRule(SetRule),
    /// Make a channel's members follow its rule. Only the node does this.
    #[prost(message, tag = "7")]
    Reconcile(Reconcile),
}

/// Changes of a group; what is absent stays.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct GroupChange {
    /// Its name.
    #[prost(string, optional, tag = "1")]
    pub name: Option<String>,
    /// Its description.
    #[prost(string, optional, tag = "2")]
    pub description: Option<String>,
    /// Its LDAP group. Admins set it only on a new group.
    #[prost(message, optional, boxed, tag = "3")]
    pub link: Option<Box<GroupLink>>,
    /// New members.
    #[prost(fixed64, repeated, tag = "4")]
    pub add: Vec<u64>,
    /// Members who leave.
    #[prost(fixed64, repeated, tag = "5")]
    pub remove: Vec<u64>,
}

impl GroupChange {
    pub(super) fn applied_to(&self, old: &UserGroup) -> UserGroup {
        UserGroup {
            name: self.name.as_ref().unwrap_or(&old.name).clone(),
            description: self.description.as_ref().unwrap_or(&old.description).clone(),
        }
    }
}

/// A channel's new rule. Without any source, the rule ends and all members stay.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SetRule {
    /// Paths of departments.
    #[prost(string, repeated, tag = "1")]
    pub departments: Vec<String>,
    /// IDs of user groups.
    #[prost(fixed64, repeated, tag = "2")]
    pub groups: Vec<u64>,
    /// What the manager decided in the preview.
    #[prost(message, required, tag = "3")]
    pub changes: MemberChanges,
}

/// The changes that a rule calls for.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Reconcile {
    /// The ID of the rule from which they were computed.
    #[prost(fixed64, tag = "1")]
    pub rule: u64,
    /// The changes.
    #[prost(message, required, tag = "2")]
    pub changes: MemberChanges,
}

/// Changes of a channel's members.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct MemberChanges {
    /// People who match the rule. Those who are new to it join the channel.
    #[prost(message, repeated, tag = "1")]
    pub admit: Vec<Match>,
    /// People who leave the channel.
    #[prost(fixed64, repeated, tag = "2")]
    pub remove: Vec<u64>,
    /// People who stay as if they had been added by hand.
    #[prost(fixed64, repeated, tag = "3")]
    pub release: Vec<u64>,
}

/// A person who matches a rule.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Match {
    /// Who.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// The ID of the group, or a hash of the department's path. Never 0.
    #[prost(fixed64, tag = "2")]
    pub source: u64,
}

impl GroupCommand {
    pub(crate) fn facts(&self) -> Facts {
        let repeated = Late::Overruled("the active node syncs groups and channels itself");
        let conflict = |code| moot(ConflictKind::Other, self.target, code);
        let of_channel = |facts| Facts { channel: Some(ChannelId(self.target)), ..facts };
        match &self.action {
            None | Some(Action::Create(_)) => facts("create_user_group", 6, makes(ConflictKind::Other)),
            Some(Action::Update(_)) => facts("update_user_group", 6, conflict(RefusalCode::UserGroupNotFound)),
            Some(Action::Delete(())) => facts("delete_user_group", 6, conflict(RefusalCode::UserGroupNotFound)),
            Some(Action::Sync(_)) => facts("sync_user_group", 6, repeated),
            Some(Action::SetRule(_)) => of_channel(facts("set_member_rule", 6, conflict(RefusalCode::ChannelArchived))),
            Some(Action::Reconcile(_)) => of_channel(facts("reconcile_members", 6, repeated)),
        }
    }
}
