//! Decides when a live link sends its next packet. It holds no packets: a backlog stays in the journal and costs no memory.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use holdfast_core::sites;
use holdfast_core::sites::commands::Action;
use holdfast_core::sites::pack::Room;
use holdfast_core::sites::packet::{FileRequest, Position};
use holdfast_core::sites::sender::Sender;

use crate::envelope::Frame;
use crate::health::FaultKind;
use crate::limits::{LANE_BYTES, TICK};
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
                    .flat_map(|bytes| {
                        packet
                            .facts
                            .iter()
                            .chain(&packet.extensions)
                            .flat_map(|fact| sites::files::offers(fact, *bytes))
                    })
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
}

impl Outbox {
    pub(crate) fn new(sites: &Sites, peer: u32, pace: Pace, encrypt: bool) -> Result<Self> {
        let (sender, next_heartbeat) = (Sender::new(sites.view(), peer, random()?)?, Instant::now());
        let (in_flight, receipt, requests, reporter) = Default::default();
        Ok(Self { sites: sites.clone(), pace, encrypt, sender, in_flight, receipt, requests, reporter, next_heartbeat })
    }

    /// Whether the last packet was full, so that the next one need not wait.
    pub(crate) fn has_backlog(&self) -> bool {
        self.sender.sent.is_some_and(|sent| !sent.covers(sent.head.index))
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
        let room = if has_facts { FULL } else { Room::default() };
        let digests = may_beat && Instant::now() >= self.next_heartbeat;
        let is_due = has_facts || digests || has_rewound || receipt != self.receipt || requests != self.requests;
        if !is_due || state.link.is_none() || self.sites.shared.health.has(peer, FaultKind::Cloned) {
            return Ok(None);
        }
        let contents = Contents { room, digests, requests, offers_up_to: None };
        let (sealed, _) = self.sites.next_packet(&mut self.sender, &contents, self.encrypt).await?;
        self.in_flight.extend(self.sender.sent.filter(|_| has_facts));
        (self.receipt, self.requests) = (receipt, contents.requests);
        if digests {
            self.next_heartbeat = Instant::now() + self.pace.heartbeat;
        }
        Ok(Some(sealed))
    }
}
