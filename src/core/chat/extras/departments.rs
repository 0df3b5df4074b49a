//! Mentions of departments. The node resolves a department to its people before the log; the rule keeps those in the channel.

use super::may_call_everybody;
use crate::access::Stream;
use crate::chat::{Context, Ruled, habits};
use crate::event::DepartmentMention;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::at_most;
use crate::rows::{self, CalledDepartment};
use crate::view::{View, ViewError, ViewExt as _};

/// Whether the departments of a command are within the limits, and their people in order.
pub(super) fn are_valid(calls: &rows::Calls) -> bool {
    let is_valid = |one: &CalledDepartment| {
        (1..=limits::USERNAME_BYTES_TYPED_MAX).contains(&one.name.len()) && one.users.is_sorted_by(|a, b| a < b)
    };
    calls.departments.len() <= limits::DEPARTMENT_MENTIONS_MAX
        && calls.departments.iter().map(|one| one.users.len()).sum::<usize>() <= limits::DEPARTMENT_MENTION_PEOPLE_MAX
        && calls.departments.iter().all(is_valid)
}

/// Checks how many people one message mentions as a group.
///
/// # Errors
/// There are too many.
pub fn check_size(people: usize) -> Ruled<()> {
    at_most(people, limits::DEPARTMENT_MENTION_PEOPLE_MAX, "people")
}

/// Whether only managers may mention this many people by department. Where only they may mention everybody, a department must not be a
/// way around that.
///
/// # Errors
/// A failing state.
pub fn need_manager(view: &(impl View + ?Sized), channel: ChannelId, people: usize) -> Result<bool, ViewError> {
    if people == 0 || !habits::rules(view)?.everybody_by_managers {
        return Ok(false);
    }
    let members = view.row::<rows::ChannelHead>(Key::ChannelHead(channel))?.map_or(0, |head| head.members);
    Ok(people > limits::DEPARTMENT_MENTION_UNRESTRICTED_MAX || people + 1 >= members as usize)
}

/// The departments as they are stored: with their people who are in the channel, and as far as the writer may mention them.
pub(super) fn allowed(ctx: &Context<'_>, stream: &Stream, wanted: &[CalledDepartment]) -> Ruled<Vec<CalledDepartment>> {
    let channel = ChannelId(stream.channel.id);
    let (mut kept, mut reached) = (Vec::new(), 0);
    for department in wanted {
        let mut users = Vec::new();
        for user in &department.users {
            users.extend(ctx.changes.get(&Key::Member(channel, UserId(*user)))?.map(|_| *user));
        }
        if users.is_empty()
            || need_manager(&ctx.changes, channel, reached + users.len())? && !may_call_everybody(ctx, stream)?
        {
            continue;
        }
        reached += users.len();
        kept.push(CalledDepartment { name: department.name.clone(), users });
    }
    Ok(kept)
}

/// The departments as a reader, or everybody, sees them.
pub(super) fn shown(calls: &rows::Calls, reader: Option<UserId>) -> Vec<DepartmentMention> {
    calls.departments.iter().map(|department| DepartmentMention::of(department, reader)).collect()
}
