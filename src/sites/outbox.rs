//! Decides when a live link sends its next packet. It holds no packets: a backlog stays in the journal and costs no memory.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use holdfast_core::sites;
use holdfast_core::sites::commands::Action;
use holdfast_core::sites::pack::Room;
use holdfast_core::sites::packet::{FileRequest, Position};
use holdfast_core::sites::sender::Sender;
use holdfast_store::node::Burst;

use crate::envelope::Frame;
use crate::health::FaultKind;
use crate::limits::{BURST_PACKET_INTERVAL, LANE_BYTES, TICK};
use crate::{Result, Sites, random};

/// The timing of a carrier.
#[derive(Clone, Copy)]
pub(crate) struct Pace {
    /// How long changes are collected for a packet.
    pub(crate) delay: Duration,
    /// The interval of heartbeats, which carry digests and reveal a lost packet.
    heartbeat: Duration,
    /// Packets without a receipt.
    window: usize,
}

pub(crate) const DIRECT: Pace =
    Pace { delay: Duration::from_millis(20), heartbeat: Duration::from_secs(5), window: 16 };
pub(crate) const BROKER: Pace = Pace { window: 32, ..DIRECT };
pub(crate) const FOLDER: Pace = Pace { delay: TICK, heartbeat: Duration::from_secs(10), window: 64 };

/// Room for facts in both lanes.
pub(crate) const FULL: Room = Room::each(LANE_BYTES);
const CONTROL_ONLY: Room = Room { chat: 0, ..FULL };

/// What goes into a packet.
#[derive(Default)]
pub(crate) struct Contents {
    pub(crate) room: Room,
    pub(crate) digests: bool,
    pub(crate) requests: Vec<FileRequest>,
    /// Also lists the files of the facts, up to this size.
    pub(crate) offers_up_to: Option<u64>,
}

impl Sites {
    /// Packs and seals the sender's next packet, and returns it with the files that it offers.
    pub(crate) async fn next_packet(
        &self,
        sender: &mut Sender,
        contents: &Contents,
        encrypt: bool,
    ) -> Result<(Vec<u8>, Vec<FileRequest>)> {
        let offers_up_to = contents.offers_up_to;
        loop {
            let (mut next, digests, requests) = (*sender, contents.digests, contents.requests.clone());
            let room = contents.room;
            let packed = self.blocking(move |this| {
                let Some(mut packet) = next.next(this.view(), room, digests)? else { return Ok(None) };
                packet.receipt.files = requests;
                let offers = offers_up_to
                    .iter()
                    .flat_map(|bytes| packet.facts.iter().flat_map(|fact| sites::files::offers(fact, *bytes)))
                    .collect();
                Ok(Some((
                    next,
                    offers,
                    this.seal(next.peer, Frame { packet: Some(packet), ..Frame::default() }, encrypt)?,
                )))
            });
            if let Some((next, offers, sealed)) = packed.await? {
                *sender = next;
                return Ok((sealed, offers));
            }
            self.propose(Action::Fill(sender.peer)).await?;
        }
    }
}

/// Holds chat back during a burst of local writes: packing a message for each peer costs a third as much as accepting it. Changes to
/// accounts and memberships go on.
#[derive(Default)]
struct Throttle {
    burst: Burst,
    /// When the control lane is sent next; `None` outside a burst.
    due: Option<Instant>,
}

impl Throttle {
    /// The room for facts in a packet that is sent now. `has_more_control`: the last packet's control lane was full.
    fn room(&mut self, has_more_control: bool, applied: u64, now: Instant) -> Room {
        if !self.burst.is_waited_for(applied, now) {
            self.due = None;
            return FULL;
        }
        if !has_more_control && self.due.is_some_and(|due| now < due) {
            return Room::default();
        }
        self.due = Some(now + BURST_PACKET_INTERVAL);
        CONTROL_ONLY
    }
}

pub(crate) struct Outbox {
    sites: Sites,
    pace: Pace,
    encrypt: bool,
    reporter: crate::file_report::Reporter,
    sender: Sender,
    in_flight: VecDeque<Position>,
    /// What the last receipt said: the newest position, and the round that is stuck.
    receipt: (Option<Position>, u64),
    requests: Vec<FileRequest>,
    next_heartbeat: Instant,
    throttle: Throttle,
}

impl Outbox {
    pub(crate) fn new(sites: &Sites, peer: u32, pace: Pace, encrypt: bool) -> Result<Self> {
        let (sender, next_heartbeat) = (Sender::new(sites.view(), peer, random()?)?, Instant::now());
        let (in_flight, receipt, requests, throttle) = Default::default();
        Ok(Self {
            sites: sites.clone(),
            pace,
            encrypt,
            reporter: Default::default(),
            sender,
            in_flight,
            receipt,
            requests,
            next_heartbeat,
            throttle,
        })
    }

    /// Whether the last packet was full, so that the next one need not wait.
    pub(crate) fn has_backlog(&self) -> bool {
        self.sender.sent.is_some_and(|sent| !sent.covers(sent.head.index))
    }

    /// Asks the throttle, and logs when it starts or stops holding chat back.
    fn allowed_room(&mut self) -> Room {
        let has_more_control = self.sender.sent.is_some_and(|sent| sent.control.row <= sent.head.index);
        let (was_holding, site) = (self.throttle.due.is_some(), || self.sites.name_of(self.sender.peer));
        let room = self.throttle.room(has_more_control, self.sites.node.applied_index(), Instant::now());
        match (was_holding, self.throttle.due.is_some()) {
            (false, true) => {
                tracing::info!(site = site(), "messages for a site are held back during a burst of writes")
            }
            (true, false) => tracing::info!(site = site(), "messages for a site are no longer held back"),
            _ => {}
        }
        room
    }

    /// The next packet, if one is due.
    pub(crate) async fn poll(&mut self, mut requests: Vec<FileRequest>, may_beat: bool) -> Result<Option<Vec<u8>>> {
        requests.push(self.reporter.current(&self.sites, self.sender.peer).await?);
        let (view, peer) = (self.sites.view(), self.sender.peer);
        let (site, state) = (self.sites.open_to(peer)?, sites::peer(view, peer)?);
        let has_rewound = self.sender.rewind_if_stuck(view)?;
        self.in_flight.retain(|position| !has_rewound && Some(*position) > state.acked);
        let receipt = (state.reached.last().map(|last| last.position), state.stuck);
        let has_facts = self.in_flight.len() < self.pace.window
            && self.sender.sent.is_none_or(|sent| !sent.covers(site.head.index));
        let allowed = self.allowed_room();
        let room = if has_facts { allowed } else { Room::default() };
        let facts = room != Room::default();
        let digests = may_beat && Instant::now() >= self.next_heartbeat;
        let is_due = facts || digests || has_rewound || receipt != self.receipt || requests != self.requests;
        if !is_due || state.link.is_none() || self.sites.shared.health.has(peer, FaultKind::Cloned) {
            return Ok(None);
        }
        let contents = Contents { room, digests, requests, offers_up_to: None };
        let (sealed, _) = self.sites.next_packet(&mut self.sender, &contents, self.encrypt).await?;
        self.in_flight.extend(self.sender.sent.filter(|_| facts));
        (self.receipt, self.requests) = (receipt, contents.requests);
        if digests {
            self.next_heartbeat = Instant::now() + self.pace.heartbeat;
        }
        Ok(Some(sealed))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// For each second at these rates of writes, how many of its 50 packets may have chat, and how many may have control facts.
    fn packets(rates: impl IntoIterator<Item = u64>, has_more_control: bool) -> Vec<(usize, usize)> {
        let (mut throttle, start, mut applied) = (Throttle::default(), Instant::now(), 0);
        let in_second = |(second, rate): (u64, u64)| {
            let room = |tick: u64| {
                applied += rate / 50;
                throttle.room(has_more_control, applied, start + Duration::from_millis(second * 1_000 + tick * 20))
            };
            (0..50).map(room).fold((0, 0), |(chat, control), it| (chat + it.chat.min(1), control + it.control.min(1)))
        };
        (0..).zip(rates).map(in_second).collect()
    }

    #[test]
    fn a_burst_holds_back_only_chat_and_only_for_a_limited_time() {
        let packets = packets([5_000; 2].into_iter().chain([40_000; 20]), false);
        assert_eq!(packets[..2], [(50, 50); 2]);
        assert_eq!(packets[3..17], [(0, 2); 14]);
        assert_eq!(packets[18..], [(50, 50); 4]);
    }

    #[test]
    fn a_backlog_of_the_control_lane_is_not_slowed_down() {
        assert_eq!(packets([40_000; 3], true)[1..], [(0, 50); 2]);
    }
}
