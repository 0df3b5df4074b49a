//! What a membership rule would change in a channel. The preview and the reconciler share it. Must never change anything.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_core::access::is_open;
use holdfast_core::chat::user_groups::{commands::Match, member_rules, row::MemberRule};
use holdfast_core::chat::{links, suspensions, users};
use holdfast_core::ids::{ChannelId, UserId, first_id_at};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, CardField};
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};

use super::sources::{Source, SourceKind};
use crate::departments::Departments;
use crate::limits::RULE_REMOVALS_UNREVIEWED_MAX;

/// The differences between a channel and its rule.
#[derive(Default)]
pub struct Plan {
    /// People who match for the first time, or by another source than before.
    pub admit: Vec<Match>,
    /// Those of them who join the channel.
    pub joining: Vec<UserId>,
    /// Those of them who join a private channel only because a manager is adding their source, and so sees them.
    pub previewed: Vec<Match>,
    /// People who put themselves into a source of a private channel, or whose password an admin chose. A manager has to approve them.
    pub unverified: Vec<Match>,
    /// People who no longer match.
    pub leaving: Vec<UserId>,
    /// Members who no longer match, perhaps by mistake. A manager has to decide.
    pub held: Vec<UserId>,
    /// Members who were added by hand and do not match.
    pub others: Vec<UserId>,
}

/// Compares a channel with the sources of a rule. Reads all its members.
///
/// # Errors
/// A failing state.
pub fn plan(
    view: &dyn View,
    departments: &Departments,
    channel: &rows::Channel,
    sources: &[Source],
) -> Result<Plan, ViewError> {
    let (inside, matched) = (insiders(view, channel)?, member_rules::matched(view, ChannelId(channel.id))?);
    let wanted: BTreeSet<UserId> = sources.iter().flat_map(|source| source.people.iter().copied()).collect();
    let saved = view.row::<MemberRule>(Key::MemberRule(ChannelId(channel.id)))?.unwrap_or_default();
    let mut plan = Plan::default();
    for user in wanted.iter().copied() {
        let own: Vec<&Source> = sources.iter().filter(|source| source.people.contains(&user)).collect();
        let before = matched.get(&user);
        if before.is_some() && inside.contains(&user) && stays_by_own_edit(view, channel, user, &own)? {
            plan.held.push(user);
            continue;
        }
        let joins = before.is_none() && !inside.contains(&user);
        if own.iter().any(|source| Some(&source.id) == before) || joins && channel.archived {
            continue;
        }
        let Some(found) = own.first().map(|source| Match { user: user.0, source: source.id }) else { continue };
        let mut is_allowed = !joins || is_open(channel.kind());
        if !is_allowed {
            let is_chosen = users::has_chosen_password(view, user)?;
            for source in own.iter().filter(|source| !is_chosen || !source.is_in(&saved)) {
                is_allowed = is_allowed || source.vouches_for(view, user)?;
            }
            plan.previewed.extend((is_allowed && is_chosen).then_some(found));
        }
        if is_allowed {
            plan.admit.push(found);
            plan.joining.extend(joins.then_some(user));
        } else {
            plan.unverified.push(found);
        }
    }
    let mut gone: BTreeMap<u64, Vec<UserId>> = BTreeMap::new();
    for (user, source) in matched.iter().filter(|(user, _)| !wanted.contains(user)) {
        // The row of a disabled user who is no member stays, or enabling the account would undo a manager's removal.
        if inside.contains(user) || view.row::<rows::User>(Key::User(*user))?.is_none_or(|row| !row.disabled) {
            gone.entry(*source).or_default().push(*user);
        }
    }
    for (id, users) in gone {
        let source = sources.iter().find(|source| source.id == id);
        let is_department = source.is_some_and(|source| matches!(source.kind, SourceKind::Department(_)));
        let renamed = if is_department { perhaps_renamed(departments, &users) } else { BTreeSet::new() };
        for user in &users {
            let is_held = inside.contains(user)
                && (renamed.contains(user) || is_doubtful(view, source, users.len(), (ChannelId(channel.id), *user))?);
            if is_held { &mut plan.held } else { &mut plan.leaving }.push(*user);
        }
    }
    plan.others = inside.into_iter().filter(|user| !wanted.contains(user) && !matched.contains_key(user)).collect();
    Ok(plan)
}

/// Whether a member of a private channel matches only by a department that they entered after a manager last saved the rule.
fn stays_by_own_edit(
    view: &dyn View,
    channel: &rows::Channel,
    user: UserId,
    own: &[&Source],
) -> Result<bool, ViewError> {
    if is_open(channel.kind())
        || own.iter().any(|source| !matches!(source.kind, SourceKind::Department(_)))
        || member_rules::verified_department(view, user)?.is_some()
    {
        return Ok(false);
    }
    let rule = view.row::<MemberRule>(Key::MemberRule(ChannelId(channel.id)))?.unwrap_or_default();
    let card = view.row::<rows::Card>(Key::Card(user))?.unwrap_or_default();
    Ok(card
        .texts
        .iter()
        .any(|text| text.field == CardField::Department as u32 && first_id_at(text.changed_ms) > rule.id))
}

/// The members, and those who come back by themselves after a suspension.
fn insiders(view: &dyn View, channel: &rows::Channel) -> Result<BTreeSet<UserId>, ViewError> {
    let id = ChannelId(channel.id);
    let members =
        view.scan(Key::Member(id, UserId(0))..=Key::Member(id, UserId(u64::MAX)), Direction::Up, usize::MAX)?;
    let suspended = suspensions::of_channel(view, id)?.into_iter().map(|(user, _)| user);
    Ok(members.iter().map(|(key, _)| UserId(key.rank() as u64)).chain(suspended).collect())
}

/// Those of a department's former people, given in order, who make up a new department by themselves, as in an unfinished rename.
fn perhaps_renamed(departments: &Departments, gone: &[UserId]) -> BTreeSet<UserId> {
    let paths: BTreeSet<String> = gone.iter().filter_map(|user| departments.main_path_of(*user)).collect();
    let mut renamed = BTreeSet::new();
    for new in paths.iter().filter_map(|path| departments.get(path)) {
        if new.people.iter().all(|user| gone.binary_search(user).is_ok()) {
            renamed.extend(new.people.iter());
        }
    }
    if renamed.len() > RULE_REMOVALS_UNREVIEWED_MAX { renamed } else { BTreeSet::new() }
}

/// Whether a rename or a faulty directory could explain why a user, one of `gone`, has left a source.
fn is_doubtful(
    view: &dyn View,
    source: Option<&Source>,
    gone: usize,
    (channel, user): (ChannelId, UserId),
) -> Result<bool, ViewError> {
    let Some(source) = source else { return Ok(true) };
    let is_most = gone > RULE_REMOVALS_UNREVIEWED_MAX.max(source.people.len());
    Ok(match source.kind {
        SourceKind::DeletedGroup => true,
        SourceKind::Group => false,
        SourceKind::DirectoryGroup => is_most,
        SourceKind::Department(_) => {
            // One last person has more likely moved, but a manager is needed to repair the rule.
            let member = view.row::<rows::Member>(Key::Member(channel, user))?;
            let is_manager = member.is_some_and(|row| row.role() == rows::MemberRole::Manager);
            source.people.is_empty() && (gone > 1 || is_manager) || is_most || has_empty_answer(view, user)?
        }
    })
}

/// Whether a user has no department because the directory reports none, as it does when the attribute is hidden.
fn has_empty_answer(view: &dyn View, user: UserId) -> Result<bool, ViewError> {
    let card = view.row::<rows::Card>(Key::Card(user))?.unwrap_or_default();
    Ok(card.text(CardField::Department as u32).is_empty()
        && links::of(view, user)?.is_some_and(|link| link.told.department.is_empty())
        && !links::is_of_provider(view, user)?)
}
