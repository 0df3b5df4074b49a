//! One row of each kind, with every field set.

use super::row::{GroupLink, MemberRule, UserGroup};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::rows::Reference;
use crate::samples::Sample;

pub(crate) fn rows() -> Vec<Sample> {
    let link = GroupLink { directory: 5, dn: "cn=ops".into(), key: "key".into(), synced: true };
    let rule = MemberRule { id: 12, departments: vec!["财务部".into()], groups: vec![7] };
    vec![
        ("user_group", Key::UserGroup(7), UserGroup { name: "on-call".into(), description: "值班".into() }.into()),
        ("group_link", Key::GroupLink(7), link.into()),
        ("group_member", Key::GroupMember(7, UserId(9)), Reference { id: 7 }.into()),
        ("member_rule", Key::MemberRule(ChannelId(8)), rule.into()),
        ("rule_member", Key::RuleMember(ChannelId(8), UserId(9)), Reference { id: 7 }.into()),
        ("own_department", Key::OwnDepartment(UserId(9)), Reference { id: 300 }.into()),
        ("groups_revision", Key::GroupsRevision, Reference { id: 3 }.into()),
    ]
}
