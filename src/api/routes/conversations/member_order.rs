//! The members of a channel as people look for them: managers first, then who is online, then all others, each by name.

use std::collections::{BinaryHeap, HashSet};

use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, MemberRole};
use holdfast_core::view::{Direction, ViewExt as _};
use holdfast_search::{NameSearch, person_order};

use super::members::ListedMember;
use crate::limits::PAGE_CHUNK_ROWS;
use crate::page::Page;
use crate::{ApiError, App};

/// Where a member stands. The id keeps two people of one name apart.
type Place = (Rank, String, UserId);

/// What puts a member before others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Manager,
    Online,
    Away,
}

impl Rank {
    const ALL: [Self; 3] = [Self::Manager, Self::Online, Self::Away];
}

/// Where the page before ended: who came last, and as what. Whoever comes or goes meanwhile does not move the others.
fn read_cursor(app: &App, text: &str) -> Result<Place, ApiError> {
    let unknown = || ApiError::invalid_query("cursor is not one that this server gave".to_owned());
    let (rank, id) = text.split_once('-').ok_or_else(unknown)?;
    let rank = *rank.parse().ok().and_then(|rank: usize| Rank::ALL.get(rank)).ok_or_else(unknown)?;
    let id = UserId(id.parse().map_err(|_| unknown())?);
    let user = app.node.projection().row::<rows::User>(Key::User(id))?.ok_or_else(unknown)?;
    Ok((rank, person_order(shown(&user)), id))
}

fn shown(user: &rows::User) -> &str {
    if user.display_name.is_empty() { &user.username } else { &user.display_name }
}

/// A page of the members. All of them are looked at, but only as many as the page has are kept.
pub(crate) fn page(
    app: &App,
    (channel, search): (ChannelId, &NameSearch),
    (cursor, limit): (Option<&str>, usize),
) -> Result<Page<ListedMember>, ApiError> {
    let after = cursor.map(|text| read_cursor(app, text)).transpose()?;
    let online: HashSet<UserId> = app.hub.online().into_iter().collect();
    let view = app.node.projection();
    // One more than the page has: whether there is a next one.
    let mut first: BinaryHeap<Place> = BinaryHeap::with_capacity(limit + 2);
    let mut from = UserId(0);
    loop {
        let range = Key::Member(channel, from)..=Key::Member(channel, UserId(u64::MAX));
        let members = view.rows::<rows::Member>(range, Direction::Up, PAGE_CHUNK_ROWS)?;
        for (key, row) in &members {
            let Key::Member(_, id) = *key else { continue };
            from = UserId(id.0.saturating_add(1));
            let rank = match row.role() {
                MemberRole::Manager => Rank::Manager,
                MemberRole::Member if online.contains(&id) => Rank::Online,
                MemberRole::Member => Rank::Away,
            };
            // Most are behind the page by their rank alone: their names are not read.
            let is_behind = first.len() > limit && first.peek().is_some_and(|last| last.0 < rank);
            if is_behind || after.as_ref().is_some_and(|after| rank < after.0) {
                continue;
            }
            let Some(user) = view.row::<rows::User>(Key::User(id))? else { continue };
            let place = (rank, person_order(shown(&user)), id);
            let is_wanted = after.as_ref().is_none_or(|after| place > *after);
            if is_wanted && search.finds(&[&user.username, &user.display_name]) {
                first.push(place);
                if first.len() > limit + 1 {
                    first.pop();
                }
            }
        }
        if members.len() < PAGE_CHUNK_ROWS {
            break;
        }
    }
    let mut places = first.into_sorted_vec();
    let more = places.len() > limit;
    places.truncate(limit);
    let next_cursor = places.last().filter(|_| more).map(|(rank, _, id)| format!("{}-{}", *rank as usize, id.0));
    let items = places.iter().filter_map(|(_, _, id)| ListedMember::read(view, (channel, *id)).transpose());
    Ok(Page { items: items.collect::<Result<_, _>>()?, next_cursor })
}
