//! The positions that this process has given to each sign-in. After a fork, a client without a history reloads once and then resumes
//! from these. Forgetting them costs another reload, never an event.

use foldhash::HashMap;
use holdfast_core::ids::SessionId;

/// Bounds the memory, at about 100 bytes each.
const SESSIONS_MAX: usize = 200_000;
/// Several clients may share a token.
const RANGES_PER_SESSION_MAX: usize = 32;
/// The end of a range whose connection is open.
const OPEN: u64 = u64::MAX;

#[derive(Clone, Copy)]
struct Range {
    connection: u64,
    first: u64,
    last: u64,
}

#[derive(Default)]
pub(in crate::realtime) struct Served(HashMap<SessionId, Vec<Range>>);

impl Served {
    pub(in crate::realtime) fn contains(&self, session: SessionId, pos: u64) -> bool {
        self.0.get(&session).into_iter().flatten().any(|range| (range.first..=range.last).contains(&pos))
    }

    pub(in crate::realtime) fn open(&mut self, session: SessionId, connection: u64, first: u64) {
        if self.0.len() >= SESSIONS_MAX {
            self.0.clear();
        }
        let ranges = self.0.entry(session).or_default();
        if ranges.len() >= RANGES_PER_SESSION_MAX {
            ranges.remove(0);
        }
        ranges.reserve_exact(1);
        ranges.push(Range { connection, first, last: OPEN });
    }

    /// Ends a connection's range at the newest position, and merges it with those that it continues.
    pub(in crate::realtime) fn close(&mut self, session: SessionId, connection: u64, last: u64) {
        let Some(ranges) = self.0.get_mut(&session) else { return };
        let own = ranges.iter().position(|range| range.connection == connection);
        let start = own.map_or(last, |at| ranges.remove(at).first);
        let continued = ranges.extract_if(.., |range| (start..=last).contains(&range.last));
        let first = continued.fold(start, |first, range| first.min(range.first));
        ranges.push(Range { connection, first, last });
    }
}
