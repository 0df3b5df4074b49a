//! Builds the next packet for a peer. It runs beside the apply thread, on a state that may change between two reads.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use prost::Message as _;

use super::extension::{self, SORTS};
use super::journal::{self, EVERYTHING};
use super::mutation::Mutation;
use super::name::{Kind, Lane, Name, ORGANISATION};
use super::packet::{Cursor, Fact, Mark, Packet, Position, Receipt, ScopeDigest};
use super::row::{Item, JournalRow, Site, SiteCell, SitePeer, SiteScope};
use super::{Read, bit, branch, cells, index, messages, own, peer, zones};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::{PAGE_CHUNK_ROWS, SITE_PACK_MESSAGES, SITE_SCOPES_LISTED_MAX};
use crate::retention::{floor, scan};
use crate::rows::{ChannelHead, Reference};
use crate::view::{Direction, View, ViewExt};

/// What passing over an item or a scope counts as, in bytes. It bounds the work for a packet with few facts.
const SKIP_BYTES: usize = 8;

/// What to pack.
#[derive(Clone, Copy, Debug)]
pub struct Request {
    /// The receiver.
    pub peer: u32,
    /// The last position sent.
    pub after: Option<Position>,
    /// How much it may have.
    pub room: Room,
}

/// The sizes at which the lanes of a packet are full, in bytes. By default it has only a receipt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Room {
    /// The control lane.
    pub control: usize,
    /// The chat lane. It needs room in the control lane.
    pub chat: usize,
}

impl Room {
    /// The same size for both lanes.
    #[must_use]
    pub const fn each(bytes: usize) -> Self {
        Self { control: bytes, chat: bytes }
    }
}

/// The next packet. `None` if the journal does not reach back far enough, so that a fill has to be logged first.
pub fn pack(view: &dyn View, request: Request) -> Read<Option<Packet>> {
    loop {
        let Some(site) = own(view)? else { return Ok(None) };
        let state = peer(view, request.peer)?;
        let is_kept = |row: u64| site.trimmed == 0 || row > site.trimmed;
        let after = request.after.filter(|at| is_kept(at.first_row()));
        if after.is_none() && !is_kept(state.filled) {
            return Ok(None);
        }
        let start = Cursor::at(state.filled);
        let mut upto = after.unwrap_or(Position { chat: start, control: start, head: site.head });
        let mut packet = Packet { after, receipt: receipt(view, &site, request.peer, &state)?, ..Packet::default() };
        // Chat is read first, so that the control lane has every removal that its authors had seen.
        let mut chat = Reader::new(view, site, &state, (request.peer, request.room.chat), upto.chat);
        chat.read(Lane::Chat)?;
        let mut control =
            Reader::new(view, own(view)?.unwrap_or(site), &state, (request.peer, request.room.control), upto.control);
        control.read(Lane::Control)?;
        if own(view)?.is_none_or(|now| (now.rezoned, now.trimmed) != (site.rezoned, site.trimmed)) {
            continue;
        }
        (upto.control, packet.facts) = (control.cursor, control.facts);
        if control.cursor.row > control.site.head.index || Mutation::OneLane.is_on() {
            upto.chat = chat.cursor;
            packet.facts.append(&mut chat.facts);
            control.left_out.append(&mut chat.left_out);
        }
        packet.extensions = packet.facts.extract_if(.., |fact| fact.name.kind() == Kind::Extension).collect();
        if request.room.control > 0 {
            upto.head = control.site.head;
        }
        return Ok(Some(Packet { upto, left_out: control.left_out.into_iter().collect(), ..packet }));
    }
}

/// What this site has of a peer's journal. The caller adds the requests for files.
pub fn receipt(view: &dyn View, site: &Site, peer: u32, state: &SitePeer) -> Read<Receipt> {
    let mut fills = state.repairs.clone();
    for hole in state.reached.last().iter().flat_map(|last| &last.holes) {
        let needed = bit(site.number) | bit(peer) & site.branches;
        if fills.len() < SITE_SCOPES_LISTED_MAX && zones::holders(view, site, *hole)? & needed == needed {
            fills.push(*hole);
        }
    }
    // Older positions matter only to a sender that has to go back.
    let count = if state.stuck == 0 { 1 } else { usize::MAX };
    let reached = state.reached.iter().rev().take(count).map(|reached| reached.position).collect();
    Ok(Receipt {
        reached,
        fills,
        stuck: state.stuck,
        wants_echoes: state.wants_echoes,
        files: Vec::new(),
        recovery: state.recovery,
    })
}

/// Adds the digests of some scopes from `first` on that the packet completes. Returns where to go on; 0 after the last scope.
pub fn add_digests(view: &dyn View, peer: u32, first: u64, packet: &mut Packet) -> Read<u64> {
    let Some(site) = own(view)? else { return Ok(0) };
    let range = Key::SiteScope(first)..=Key::SiteScope(u64::MAX);
    let rows = view.rows::<SiteScope>(range, Direction::Up, SITE_SCOPES_LISTED_MAX)?;
    if !packet.upto.covers(site.rezoned.max(super::peer(view, peer)?.filled)) {
        return Ok(first);
    }
    let both = bit(site.number) | bit(peer);
    for (key, row) in &rows {
        if packet.upto.covers(row.changed) && row.holders.is_some_and(|holders| holders.mask(&site) & both == both) {
            let scope = key.rank() as u64;
            // Read again, because a purge may have ended since.
            if !super::expiry::is_purging(view, scope)? && index::scope(view, scope)?.digest == row.digest {
                packet.digests.push(ScopeDigest { scope, digest: row.digest });
            }
        }
    }
    Ok(rows.last().filter(|_| rows.len() == SITE_SCOPES_LISTED_MAX).map_or(0, |(key, _)| key.rank() as u64))
}

/// Reads one lane. Its methods return false when the packet is full, with the cursor at the next thing to send.
struct Reader<'a> {
    view: &'a dyn View,
    site: Site,
    state: &'a SitePeer,
    peer: u32,
    room: usize,
    cursor: Cursor,
    facts: Vec<Fact>,
    left_out: BTreeSet<Mark>,
    /// For each scope that the peer may hold, the row of its last fill.
    scopes: HashMap<u64, Option<u64>>,
    /// The control cells that are in the packet.
    taken: HashSet<(u64, u64)>,
}

impl<'a> Reader<'a> {
    fn new(view: &'a dyn View, site: Site, state: &'a SitePeer, (peer, room): (u32, usize), cursor: Cursor) -> Self {
        let (facts, left_out, scopes, taken) = Default::default();
        Self { view, site, state, peer, room, cursor, facts, left_out, scopes, taken }
    }

    fn read(&mut self, lane: Lane) -> Read<()> {
        let head = self.site.head.index;
        // Rows may be large, so the pages start small.
        let mut limit = 2;
        while self.room > 0 {
            let rows = journal::rows(self.view, lane, self.cursor.row, head, limit)?;
            for (index, row) in &rows {
                self.cursor = self.cursor.max(Cursor::at(*index));
                for item in row.items.iter().skip(self.cursor.item as usize) {
                    if self.room == 0 || !self.item(lane, row, item)? {
                        return Ok(());
                    }
                    self.room = self.room.saturating_sub(SKIP_BYTES);
                    self.cursor = Cursor { item: self.cursor.item + 1, ..Cursor::at(*index) };
                }
                self.cursor = Cursor::at(index + 1);
            }
            if rows.len() < limit {
                self.cursor = self.cursor.max(Cursor::at(head + 1));
                break;
            }
            limit = PAGE_CHUNK_ROWS.min(limit * 8);
        }
        Ok(())
    }

    /// The row of a scope's last fill, which replaces all rows before it; `None` if the scope is not sent.
    fn filled(&mut self, scope: u64) -> Read<Option<u64>> {
        if let Some(known) = self.scopes.get(&scope) {
            return Ok(*known);
        }
        let (row, site) = (index::scope(self.view, scope)?, &self.site);
        let is_own = !site.is_branch(site.number)
            || self.state.recovery != 0
            || branch::sends(self.view, site, site.number, scope)?;
        let needed = if zones::is_stale_for(self.view, site, self.peer, scope)? { 0 } else { bit(self.peer) };
        let is_sent =
            row.holders.is_some_and(|holders| is_own && holders.mask(site) & needed != 0 || Mutation::NoZone.is_on());
        // Other scopes depend on the organisation's rows, so those keep their place.
        let of_scope =
            row.filled.get(&self.peer.into()).filter(|_| scope != ORGANISATION && !Mutation::NoSince.is_on());
        let is_sent = is_sent && !super::eviction::has_started(self.view, scope)?;
        let found = is_sent.then(|| self.state.filled.max(of_scope.copied().unwrap_or(0)));
        self.scopes.insert(scope, found);
        Ok(found)
    }

    fn item(&mut self, lane: Lane, row: &JournalRow, item: &Item) -> Read<bool> {
        let index = self.cursor.row;
        if let Some(peer) = item.fill_for {
            return if peer == self.peer && index >= self.state.filled { self.fill(lane, item) } else { Ok(true) };
        }
        if self.filled(item.scope)?.is_none_or(|filled| index <= filled) {
            return Ok(true);
        }
        if let Some(source) =
            row.source.filter(|source| item.echo && source.site == self.peer && index > self.state.echo_until)
        {
            if self.left_out.insert(source.head) {
                self.room = self.room.saturating_sub(source.head.encoded_len());
            }
            return Ok(true);
        }
        if let Some(sort) = (item.sort as usize).checked_sub(1).and_then(|at| SORTS.get(at)) {
            let row = (sort.key)(item.scope, item.slot).map(|key| self.view.get(&key)).transpose()?.flatten();
            row.and_then(|row| sort.fact(item.scope, item.slot, &row)).map(|fact| self.push(fact)).transpose()?;
            return Ok(true);
        }
        if item.count > 0 {
            let name = match item.thread {
                0 => Name::new(Kind::Message, item.scope),
                thread => index::name_in(self.view, Kind::Message, ChannelId(thread))?,
            };
            let stopped = self.messages(
                &name,
                item.stream(),
                self.cursor.seq.max(item.first),
                item.first + item.count - 1,
                item.plain,
            )?;
            self.cursor.seq = stopped.unwrap_or(0);
            return Ok(stopped.is_none());
        }
        // A chat cell is sent at each of its rows, because its value may refer to the messages in between.
        if (lane == Lane::Chat || self.taken.insert((item.scope, item.slot)))
            && let Some(cell) = self.view.row::<SiteCell>(Key::SiteCell(item.scope, item.slot))?
        {
            self.push((&*cell).into())?;
        }
        Ok(true)
    }

    fn push(&mut self, mut fact: Fact) -> Read<()> {
        self.room = self.room.saturating_sub(fact.encoded_len());
        if fact.name.kind() == Kind::Extension {
            if !extension::may_send(self.view, &self.site, [self.site.number, self.peer], &fact.name, &fact.cell)? {
                return Ok(());
            }
        } else if self.site.is_branch(self.site.number) && !fact.begins_fill && self.state.recovery == 0 {
            let is_held = zones::may_hold(self.view, &self.site, self.site.number, fact.name.scope)?;
            if !(is_held || fact.name.scope == super::audit_copies::SCOPE || branch::is_handed_over(&fact.name)) {
                return Ok(());
            }
            let Some(own) = branch::own_part(self.view, &self.site, self.site.number, &fact.name, fact.cell)? else {
                return Ok(());
            };
            fact.cell = own;
        }
        self.facts.push(fact);
        Ok(())
    }

    /// Adds a range of messages. Returns the next `seq` if they do not all fit.
    fn messages(&mut self, name: &Name, stream: ChannelId, mut seq: u64, last: u64, plain: bool) -> Read<Option<u64>> {
        let head = || Read::Ok(self.view.row::<ChannelHead>(Key::ChannelHead(stream))?.unwrap_or_default().last_seq);
        let last = if last == u64::MAX { head()? } else { last };
        while seq <= last {
            let end = last.min(seq + SITE_PACK_MESSAGES - 1);
            for (at, fact) in messages::facts(self.view, name, (stream, seq), end, plain)? {
                if self.room == 0 {
                    return Ok(Some(at));
                }
                self.push(fact)?;
                seq = at + 1;
            }
            if seq <= end {
                seq = floor::first_seq(self.view, stream)?.max(end + 1);
            }
        }
        Ok(None)
    }

    fn fill(&mut self, lane: Lane, item: &Item) -> Read<bool> {
        if item.scope != EVERYTHING {
            return self.fill_scope(lane, item.scope, item.sort > 0);
        }
        while let Some((key, _)) =
            self.view.scan(Key::SiteScope(self.cursor.scope)..=Key::SiteScope(EVERYTHING - 1), Direction::Up, 1)?.pop()
        {
            let start = Cursor { item: self.cursor.item, scope: key.rank() as u64, ..Cursor::at(self.cursor.row) };
            self.cursor = self.cursor.max(start);
            if self.room == 0 || !self.fill_scope(lane, start.scope, item.sort > 0)? {
                return Ok(false);
            }
            self.room = self.room.saturating_sub(SKIP_BYTES);
            self.cursor = Cursor { scope: start.scope + 1, ..start };
        }
        Ok(true)
    }

    fn fill_scope(&mut self, lane: Lane, scope: u64, has_only_extensions: bool) -> Read<bool> {
        if self.filled(scope)?.is_none_or(|filled| self.cursor.row < filled) {
            return Ok(true);
        }
        // The cursor's `reply` counts the sorts once its `seq` has passed all messages.
        let has_cells = has_only_extensions || self.cursor.seq == u64::MAX && self.cursor.reply > 0;
        Ok((has_cells || self.fill_cells(lane, scope)?) && self.fill_extensions(lane, scope)?)
    }

    fn fill_extensions(&mut self, lane: Lane, scope: u64) -> Read<bool> {
        for (reply, sort) in (1..).zip(&SORTS).filter(|(_, sort)| sort.lane == lane) {
            let start = Cursor { seq: u64::MAX, reply, slot: 0, ..self.cursor };
            let Some(first) =
                (sort.key)(scope, self.cursor.max(start).slot).filter(|_| self.cursor.max(start).reply == reply)
            else {
                continue;
            };
            for found in scan::values(self.view, first..=(sort.key)(scope, u64::MAX).unwrap_or(first)) {
                let (key, row) = found?;
                let slot = super::extension::locate(key).map_or(0, |(.., slot)| slot);
                self.cursor = Cursor { slot, ..start };
                if self.room == 0 {
                    return Ok(false);
                }
                self.room = self.room.saturating_sub(SKIP_BYTES);
                sort.fact(scope, slot, &row).map(|fact| self.push(fact)).transpose()?;
            }
        }
        Ok(true)
    }

    fn fill_cells(&mut self, lane: Lane, scope: u64) -> Read<bool> {
        let row = self.cursor.row;
        if lane == Lane::Control && self.cursor.seq == 0 {
            self.push(Fact { name: Name { scope, ..Name::default() }, begins_fill: true, ..Fact::default() })?;
            self.cursor.seq = 1;
        }
        if lane == Lane::Chat && !self.fill_messages(ChannelId(scope))? {
            return Ok(false);
        }
        loop {
            let page = cells::page(self.view, scope, self.cursor.slot.max(*lane.slots().start()), *lane.slots().end())?;
            for (slot, cell) in &page {
                if self.room == 0 {
                    return Ok(false);
                }
                // A newer cell follows in its own row, after whatever it refers to.
                if cell.created <= row {
                    self.push((&**cell).into())?;
                }
                self.cursor.slot = slot + 1;
            }
            if page.len() < PAGE_CHUNK_ROWS {
                return Ok(true);
            }
        }
    }

    /// Adds a channel's messages in order, each followed by its replies.
    fn fill_messages(&mut self, id: ChannelId) -> Read<bool> {
        while self.cursor.seq != u64::MAX {
            let first = self.cursor.seq.max(1);
            let range = Key::ThreadAt(id, first)..=Key::ThreadAt(id, u64::MAX);
            let next: Option<(Key, Arc<Reference>)> = self.view.rows(range, Direction::Up, 1)?.pop();
            let root = next.as_ref().map_or(u64::MAX, |(key, _)| key.rank() as u64);
            if self.cursor.reply == 0 {
                let stopped = self.messages(&Name::new(Kind::Message, id.0), id, first, root, false)?;
                self.cursor.seq = stopped.unwrap_or(root);
                if stopped.is_some() {
                    return Ok(false);
                }
            }
            let Some(thread) = next.map(|(_, thread)| ChannelId(thread.id)) else { break };
            let name = index::name_in(self.view, Kind::Message, thread)?;
            if let Some(reply) = self.messages(&name, thread, self.cursor.reply.max(1), u64::MAX, false)? {
                self.cursor.reply = reply;
                return Ok(false);
            }
            (self.cursor.seq, self.cursor.reply) = (root + 1, 0);
        }
        Ok(true)
    }
}
