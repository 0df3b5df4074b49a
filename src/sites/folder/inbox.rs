//! Reads the packets that arrive in a folder. A gateway may drop, double, reorder and half-write them.

use std::collections::HashMap;
use std::fs;
use std::time::{Duration, Instant};

use holdfast_core::sites::one_way::{ROUND_FLAG, frontier};
use holdfast_core::sites::packet::Position;
use holdfast_core::sites::row::SitePeer;
use holdfast_services::actions::ApiError;

use super::{Folder, PART, read};
use crate::Result;
use crate::health::FaultKind;
use crate::limits::{CLOCK_MS_MAX, GROWTH_MAX, REORDER_MAX, TICK, WAITING_PACKETS_MAX};

/// The place of a packet in its sender's sequence.
#[derive(Clone, Copy, PartialEq)]
struct Span {
    round: u64,
    after: Option<Position>,
    upto: Position,
}

impl Span {
    fn is_repeat(&self, state: &SitePeer) -> bool {
        self.round & ROUND_FLAG != 0
            && frontier(state).is_some_and(|last| (self.round, self.upto) < (last.round, last.position))
    }

    fn is_early(&self, state: &SitePeer) -> bool {
        let is_reached =
            |after: Position| after.is_unanchored() || state.reached.iter().rev().any(|known| known.position == after);
        !self.is_repeat(state) && !self.after.is_none_or(is_reached)
    }
}

pub(super) struct Inbox {
    folder: Folder,
    /// On a one-way link, a packet waits for its predecessor indefinitely, and damage is routine.
    one_way: bool,
    /// Packets whose predecessor has not arrived, and since when.
    waiting: HashMap<String, (Span, Instant)>,
    /// Damaged packets that may still be being copied: their length, and since when they have it.
    growing: HashMap<String, (usize, Instant)>,
    /// When the last part of a file was read.
    pub(super) heard_part: Instant,
}

impl Inbox {
    pub(super) fn new(folder: Folder, one_way: bool) -> Self {
        let now = Instant::now();
        Self { folder, one_way, waiting: HashMap::new(), growing: HashMap::new(), heard_part: now }
    }

    /// For how long a packet has been missing.
    pub(super) fn gap(&self) -> Duration {
        self.waiting.values().map(|(_, since)| since.elapsed()).max().unwrap_or_default()
    }

    /// Reads what has arrived. Returns whether more is waiting to be read.
    pub(super) async fn poll(&mut self) -> Result<bool> {
        let (names, started) = (self.folder.names().await?, Instant::now());
        let listed: std::collections::HashSet<&String> = names.iter().collect();
        self.growing.retain(|name, _| listed.contains(name));
        self.waiting.retain(|name, _| listed.contains(name));
        let mut has_parts = false;
        for name in &names {
            // Messages and receipts get their turn in between.
            if has_parts && started.elapsed() > 2 * TICK {
                return Ok(true);
            }
            has_parts |= self.receive(name).await? && name.ends_with(PART);
        }
        Ok(false)
    }

    fn state(&self) -> Result<std::sync::Arc<SitePeer>> {
        Ok(holdfast_core::sites::peer(self.folder.sites.view(), self.folder.peer)?)
    }

    /// Returns whether the file was used and deleted.
    async fn receive(&mut self, name: &str) -> Result<bool> {
        let is_patient = |since: &Instant| self.one_way || since.elapsed() < REORDER_MAX;
        if let Some((span, since)) = self.waiting.get(name)
            && is_patient(since)
            && span.is_early(&*self.state()?)
        {
            return Ok(false);
        }
        let (path, source) = (self.folder.path.join(name), self.folder.path.join(name));
        let sealed = self.folder.io(move |_| read(&source)).await?;
        let length = sealed.len();
        let is_done = match self.apply(name, sealed).await {
            Err(error) if error.code().starts_with("packet_") => self.refuse(name, length, &error).await?,
            applied => applied?,
        };
        if is_done {
            self.waiting.remove(name);
            self.folder.io(|_| fs::remove_file(path)).await?;
        }
        Ok(is_done)
    }

    /// Returns false if the packet has to wait.
    async fn apply(&mut self, name: &str, sealed: Vec<u8>) -> Result<bool> {
        let (sites, state) = (self.folder.sites.clone(), self.state()?);
        let frame = sites.blocking(move |sites| sites.unseal(&sealed)).await?;
        let Some(packet) = &frame.packet else {
            self.heard_part = Instant::now();
            return sites.apply_frame(frame).await.map(|_| true);
        };
        let span = Span { round: packet.round, after: packet.after, upto: packet.upto };
        if span.is_repeat(&state) {
            let newest = frontier(&state).map_or(0, |last| last.round);
            if span.round < newest && frame.sent_ms > (newest & !ROUND_FLAG) + CLOCK_MS_MAX {
                sites.shared.health.raise_cloned(self.folder.peer);
            }
            return Ok(true);
        }
        if span.is_early(&state) && !self.waiting.contains_key(name) {
            let is_kept = self.waiting.len() < WAITING_PACKETS_MAX
                && !(self.one_way && self.waiting.values().any(|(other, _)| *other == span));
            self.waiting.extend(is_kept.then(|| (name.to_owned(), (span, Instant::now()))));
            return Ok(!is_kept);
        }
        if self.one_way != (span.round & ROUND_FLAG != 0) {
            sites.shared.health.raise(
                self.folder.peer,
                FaultKind::Refused,
                "Only one end of the link is set to one-way.",
            );
        }
        if self.one_way || sites.shared.health.hear(&frame) {
            sites.apply_frame(frame).await?;
        }
        Ok(true)
    }

    /// Returns whether the file is to be deleted.
    async fn refuse(&mut self, name: &str, length: usize, error: &ApiError) -> Result<bool> {
        let seen = self.growing.entry(name.to_owned()).or_insert((length, Instant::now()));
        if seen.0 != length {
            *seen = (length, Instant::now());
        }
        let has_settled = seen.1.elapsed() > GROWTH_MAX;
        if error.code() == "packet_damaged" && (self.one_way || !has_settled) {
            return Ok(has_settled);
        }
        self.folder.sites.shared.health.report(self.folder.peer, error);
        if error.code() != "packet_too_new" {
            tracing::warn!(name, code = error.code(), "a packet from another site was refused");
            // Only the last one is kept, so that a faulty gateway cannot fill the disk.
            let (from, to) = (name.to_owned(), format!("{}last.refused", self.folder.prefix));
            self.folder.io(|folder| fs::rename(folder.join(from), folder.join(to))).await?;
        }
        Ok(false)
    }
}
