//! Resolves the mentions in a text before it is logged, and says which of them reach nobody.
//!
//! - The longest name after an `@` counts. At equal length the order is: everybody, a chosen person, a user group, a person, a department.
//!   So nobody takes over a group's mentions by changing their own name.
//! - A name that several members of the channel share mentions none of them, unless the writer chose one.

use std::collections::HashSet;

use holdfast_base::input::calls::{behind_signs, ends, without_code, without_quotes};
use holdfast_core::access::{self, Seat};
use holdfast_core::chat::extras::departments::need_manager;
use holdfast_core::chat::{announcements, habits};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::limits::{DEPARTMENT_MENTION_PEOPLE_MAX, DEPARTMENT_MENTIONS_MAX};
use holdfast_core::refusal::RuleError;
use holdfast_core::rows::{self, Called, CalledDepartment, Calls, Everybody};
use holdfast_core::view::{View as _, ViewError, ViewExt as _};
use holdfast_store::node::Node;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::auth::names::{SignInNames, Who};
use crate::departments::Department;
use crate::limits;
use crate::user_groups::as_department;

/// The level of programs that understand mentions of departments.
pub const DEPARTMENTS_LEVEL: u32 = 5;

/// The person whom the writer chose for a name in the text.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ChosenMention {
    /// Who.
    #[schema(value_type = String)]
    pub user_id: UserId,
    /// The name as it stands in the text, behind the `@`. Ignored if the text does not have it.
    pub name: String,
}

impl From<&Called> for ChosenMention {
    fn from(called: &Called) -> Self {
        Self { user_id: UserId(called.user), name: called.name.clone() }
    }
}

/// A text that is about to be sent.
#[derive(Clone, Copy)]
pub struct Text<'a> {
    /// Its channel or thread.
    pub channel: ChannelId,
    /// Its writer; `None` for a webhook or slash command.
    pub writer: Option<UserId>,
    /// Markdown.
    pub body: &'a str,
    /// The people whom the writer chose in the autocomplete list.
    pub chosen: &'a [ChosenMention],
}

/// Why a mention reaches nobody.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum UnreachedReason {
    /// The person is not in the channel.
    NotInChannel,
    /// Several members of the channel have this name.
    AmbiguousPerson,
    /// Several departments have this name.
    AmbiguousDepartment,
    /// Nobody else in the channel is in the department or user group.
    EmptyDepartment,
    /// Only managers may mention that many members of this channel.
    ManagersOnly,
    /// The message mentions too many people or departments.
    TooMany,
}

/// A mention that reaches nobody.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unreached {
    /// The name as it stands in the text.
    pub name: String,
    /// Why.
    pub reason: UnreachedReason,
    /// The people who have that name; empty for a department.
    pub users: Vec<UserId>,
}

/// The mentions of a text.
#[derive(Debug, Default)]
pub struct Resolved {
    /// Whom it mentions.
    pub calls: Calls,
    /// The mentions that reach nobody, in the order of the text.
    pub unreached: Vec<Unreached>,
}

/// Resolves the mentions of a text. The rules check membership and permissions again when it is applied.
///
/// # Errors
/// `channel_not_found`, or a failing state.
pub fn resolve(names: &SignInNames, node: &Node, text: Text<'_>) -> Result<Resolved, RuleError> {
    let channel = access::stream(node.projection(), text.channel)?.channel;
    // Integrations quote what they report, such as a comment in GitLab, and its mentions are meant.
    let plain = if text.writer.is_some() { without_code(&without_quotes(text.body)) } else { without_code(text.body) };
    let mut resolver = Resolver { names, node, text, channel: &channel, departments: 0, found: Resolved::default() };
    let mut seen = HashSet::new();
    for rest in behind_signs(&plain).take(limits::CALLS_LOOKED_AT_MAX) {
        let Some((name, target)) = resolver.target(rest)? else { continue };
        if !seen.insert(name) {
            continue;
        }
        match target {
            Target::Everybody(which) => resolver.add_everybody(name, which)?,
            Target::Chosen(users) => users.into_iter().try_for_each(|user| resolver.add_one_of(name, &[user]))?,
            Target::OneOf(users) => resolver.add_one_of(name, &users)?,
            Target::Group(id) => resolver.add_group(name, id)?,
            Target::Department(Some(department)) => resolver.add_department(name, &department)?,
            Target::Department(None) => resolver.skip(name, UnreachedReason::AmbiguousDepartment, Vec::new()),
        }
    }
    Ok(resolver.found)
}

/// What a name stands for.
enum Target {
    Everybody(Everybody),
    Chosen(Vec<UserId>),
    Group(u64),
    /// The people who have it.
    OneOf(Vec<UserId>),
    /// `None`: several have it.
    Department(Option<Department>),
}

struct Resolver<'a> {
    names: &'a SignInNames,
    node: &'a Node,
    text: Text<'a>,
    channel: &'a rows::Channel,
    /// How many departments were looked at.
    departments: usize,
    found: Resolved,
}

impl Resolver<'_> {
    /// The name that a text begins with, and what it stands for.
    fn target<'t>(&self, rest: &'t str) -> Result<Option<(&'t str, Target)>, ViewError> {
        let named = self.names.longest(self.node.projection(), rest)?.map(|(name, who)| match who {
            Who::Everybody(which) => (name, Target::Everybody(which)),
            Who::People(users) => (name, Target::OneOf(users)),
        });
        let department = self.names.departments().longest(rest).filter(|_| self.node.level() >= DEPARTMENTS_LEVEL);
        let department = department.map(|(name, department)| (name, Target::Department(department)));
        let group =
            self.names.groups.longest(self.node.projection(), rest)?.map(|(name, id)| (name, Target::Group(id)));
        let rank = |target: &Target| match target {
            Target::Department(_) => 0,
            Target::OneOf(_) => 1,
            Target::Group(_) => 2,
            Target::Chosen(_) => 3,
            Target::Everybody(_) => 4,
        };
        let all = [named, self.chosen(rest), department, group].into_iter().flatten();
        Ok(all.max_by_key(|(name, target)| (name.len(), rank(target))))
    }

    /// The longest chosen name that a text begins with. It counts even if the person was renamed since.
    fn chosen<'t>(&self, rest: &'t str) -> Option<(&'t str, Target)> {
        let fits = |one: &&ChosenMention| {
            (1..=limits::USERNAME_BYTES_TYPED_MAX).contains(&one.name.len())
                && rest.starts_with(&one.name)
                && ends(&one.name, rest)
        };
        let fitting: Vec<_> = self.text.chosen.iter().take(limits::CALLS_LOOKED_AT_MAX).filter(fits).collect();
        let name = rest.get(..fitting.iter().map(|one| one.name.len()).max()?)?;
        Some((name, Target::Chosen(fitting.iter().filter(|one| one.name == name).map(|one| one.user_id).collect())))
    }

    fn skip(&mut self, name: &str, reason: UnreachedReason, users: Vec<UserId>) {
        self.found.unreached.push(Unreached { name: name.to_owned(), reason, users });
    }

    fn add_everybody(&mut self, name: &str, which: Everybody) -> Result<(), ViewError> {
        let view = self.node.projection();
        let is_restricted =
            habits::rules(view)?.everybody_by_managers || announcements::allows_replies(view, self.channel)?;
        // The rule leaves it out when the message is applied.
        if is_restricted && !self.may_mention_everybody()? {
            self.skip(name, UnreachedReason::ManagersOnly, Vec::new());
        }
        // All are more than those who are online.
        if self.found.calls.everybody() != Everybody::All {
            self.found.calls.set_everybody(which);
        }
        Ok(())
    }

    /// Mentions the one of these users who is meant.
    fn add_one_of(&mut self, name: &str, users: &[UserId]) -> Result<(), ViewError> {
        let view = self.node.projection();
        let (mut inside, mut outside) = (Vec::new(), Vec::new());
        for id in users {
            let Some(user) = view.row::<rows::User>(Key::User(*id))? else { continue };
            if view.get(&Key::Member(ChannelId(self.channel.id), *id))?.is_some() {
                inside.push(user);
            } else if !user.disabled {
                outside.push(*id);
            }
        }
        let is_other = |user: &rows::User| !user.disabled && Some(UserId(user.id)) != self.text.writer;
        if let Some(at) = inside.iter().position(|user| user.username == name && is_other(user)) {
            inside = vec![inside.swap_remove(at)];
        } else if !outside.is_empty() || inside.iter().any(|user| is_other(user)) {
            // Neither the writer nor a disabled account is meant where somebody else has the name.
            inside.retain(|user| is_other(user));
        }
        let inside: Vec<UserId> = inside.iter().map(|user| UserId(user.id)).collect();
        let people = &mut self.found.calls.people;
        match inside.first().copied() {
            None if outside.is_empty() => {}
            None => self.skip(name, UnreachedReason::NotInChannel, outside),
            Some(_) if inside.len() > 1 => self.skip(name, UnreachedReason::AmbiguousPerson, inside),
            Some(user) if people.iter().any(|one| one.user == user.0) => {}
            Some(user) if people.len() < limits::CALLS_PER_MESSAGE_MAX => {
                people.push(Called { user: user.0, name: name.to_owned() });
            }
            Some(_) => self.skip(name, UnreachedReason::TooMany, inside),
        }
        Ok(())
    }

    /// A user group is stored and limited like a department.
    fn add_group(&mut self, name: &str, id: u64) -> Result<(), ViewError> {
        if self.departments >= DEPARTMENT_MENTIONS_MAX {
            self.skip(name, UnreachedReason::TooMany, Vec::new());
            return Ok(());
        }
        self.add_department(name, &as_department(self.node.projection(), self.names.departments(), id)?)
    }

    fn add_department(&mut self, name: &str, department: &Department) -> Result<(), ViewError> {
        self.departments += 1;
        if self.departments > DEPARTMENT_MENTIONS_MAX {
            self.skip(name, UnreachedReason::TooMany, Vec::new());
            return Ok(());
        }
        let (view, channel) = (self.node.projection(), ChannelId(self.channel.id));
        let others = department.people_in(view, channel)?.into_iter().filter(|user| Some(*user) != self.text.writer);
        let users: Vec<u64> = others.map(|user| user.0).collect();
        let reached = users.len() + self.found.calls.departments.iter().map(|one| one.users.len()).sum::<usize>();
        if users.is_empty() {
            self.skip(name, UnreachedReason::EmptyDepartment, Vec::new());
        } else if reached > DEPARTMENT_MENTION_PEOPLE_MAX {
            self.skip(name, UnreachedReason::TooMany, Vec::new());
        } else if need_manager(view, channel, reached)? && !self.may_mention_everybody()? {
            self.skip(name, UnreachedReason::ManagersOnly, Vec::new());
        } else {
            self.found.calls.departments.push(CalledDepartment { name: name.to_owned(), users });
        }
        Ok(())
    }

    fn may_mention_everybody(&self) -> Result<bool, ViewError> {
        let view = self.node.projection();
        let Some(writer) = self.text.writer else { return Ok(true) };
        let Some(user) = view.row::<rows::User>(Key::User(writer))? else { return Ok(false) };
        Ok(Seat::find(view, self.channel, (writer, user.role()))?.moderate().is_ok())
    }
}
