//! The members of a channel as people look for them: managers first, then who is online, then all others, each by name.

use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::view::ViewError;
use holdfast_search::{NameSearch, Roster, SortKey};
use holdfast_store::projection::Projection;

use super::members::ListedMember;
use crate::limits::PAGE_CHUNK_ROWS;
use crate::page::Page;
use crate::{ApiError, App};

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
fn read_cursor(app: &App, text: &str) -> Result<(Rank, SortKey), ApiError> {
    let unknown = || ApiError::invalid_query("cursor is not one that this server gave".to_owned());
    let (rank, id) = text.split_once('-').ok_or_else(unknown)?;
    let rank = *rank.parse().ok().and_then(|rank: usize| Rank::ALL.get(rank)).ok_or_else(unknown)?;
    let id = UserId(id.parse().map_err(|_| unknown())?);
    Ok((rank, Roster::key_of(app.node.projection(), id)?.ok_or_else(unknown)?))
}

/// The people of a sorted list who come after `last`.
fn behind<'a>(view: &Projection, people: &'a [UserId], last: &SortKey) -> Result<&'a [UserId], ViewError> {
    let mut failed = None;
    let at = people.partition_point(|id| {
        let key = Roster::key_of(view, *id).map_err(|error| failed = Some(error));
        key.is_ok_and(|key| key.as_ref() <= Some(last))
    });
    failed.map_or(Ok(&people[at..]), Err)
}

/// A page of the members.
pub(crate) fn page(
    app: &App,
    (channel, search): (ChannelId, &NameSearch),
    (cursor, limit): (Option<&str>, usize),
) -> Result<Page<ListedMember>, ApiError> {
    let after = cursor.map(|text| read_cursor(app, text)).transpose()?;
    let view = app.node.projection();
    let roster = app.search.rosters().of(view, channel)?;
    let mut places: Vec<(Rank, UserId)> = Vec::new();
    for rank in Rank::ALL {
        let people = if rank == Rank::Manager { &roster.managers } else { &roster.members };
        let people = match &after {
            Some((last, _)) if rank < *last => continue,
            Some((last, key)) if rank == *last => behind(view, people, key)?,
            _ => people,
        };
        let ranked = people.chunks(PAGE_CHUNK_ROWS).flat_map(|chunk| match rank {
            Rank::Manager => chunk.to_vec(),
            _ => app.hub.with_presence(chunk, rank == Rank::Online),
        });
        let found = ranked.filter(|id| app.search.names().is_found(search, *id));
        // One more than the page has: whether there is a next one.
        let room = limit + 1 - places.len();
        places.extend(found.take(room).map(|id| (rank, id)));
    }
    let more = places.len() > limit;
    places.truncate(limit);
    let next_cursor = places.last().filter(|_| more).map(|(rank, id)| format!("{}-{}", *rank as usize, id.0));
    let items = places.iter().filter_map(|(_, id)| ListedMember::read(view, (channel, *id)).transpose());
    Ok(Page { items: items.collect::<Result<_, _>>()?, next_cursor })
}
