//! The two ends of a one-way gateway. Nothing comes back, so the sender repeats each packet and offers each file unasked. If something
//! stays missing all the same, the receiver shows a resend code.

use std::time::{Duration, Instant};

use data_encoding::HEXLOWER;
use holdfast_base::clock::now_ms;
use holdfast_core::sites::commands::{Action, NoteSent};
use holdfast_core::sites::packet::FileRequest;
use holdfast_core::sites::row::Link;
use holdfast_core::sites::sender::Sender;
use holdfast_core::sites::{self, one_way};
use prost::Message as _;
use tokio::time::sleep;

use super::inbox::Inbox;
use super::spool::Spool;
use super::{Folder, PACKET, PART};
use crate::health::{FaultKind, silence_max};
use crate::limits::{FOLDER_FILES_MAX, ONE_WAY_DELAY, ONE_WAY_HEARTBEAT, TICK};
use crate::outbox::{Contents, FULL};
use crate::{Result, failed};

pub(super) async fn receive(folder: Folder, link: &Link) -> Result<()> {
    let (sites, peer, patience) = (folder.sites.clone(), folder.peer, Duration::from_secs(link.behind_seconds));
    let (mut inbox, health) = (Inbox::new(folder, true), &sites.shared.health);
    let mut missing = (None, Instant::now());
    loop {
        while inbox.poll().await? {}
        let started = Instant::now();
        let row = sites.blocking(move |sites| Ok(one_way::first_missing_file(sites.view(), peer)?)).await?;
        if row.is_none() || row != missing.0 {
            missing = (row, started);
        }
        let lacks_file = row.is_some() && missing.1.max(inbox.heard_part).elapsed() > patience;
        if inbox.gap() > patience || lacks_file {
            health.raise(
                peer,
                FaultKind::Gap,
                if inbox.gap() > patience { "A packet is missing." } else { "A file is missing." },
            );
        } else {
            health.clear(peer, FaultKind::Gap);
        }
        health.clear(peer, FaultKind::Unreachable);
        sleep(TICK.max(started.elapsed() * 20)).await;
    }
}

struct Gateway<'a> {
    folder: Folder,
    link: &'a Link,
    sender: Sender,
    packets: Spool,
    files: Spool,
    /// The file that is being sent, and its next offset.
    current: Option<(super::spool::Scheduled, FileRequest, u64)>,
    last_packet: Option<Instant>,
}

pub(super) async fn send(folder: Folder, link: &Link) -> Result<()> {
    let (sites, peer, repeats) = (folder.sites.clone(), folder.peer, link.repeat_seconds.clone());
    let spools = sites.blocking(move |sites| {
        let open = |name| Spool::open(sites.spool(peer).join(name), &repeats).map_err(failed);
        Ok((open("packets")?, open("files")?))
    });
    let (packets, files) = spools.await?;
    let mut gateway =
        Gateway { folder, link, sender: Sender::default(), packets, files, current: None, last_packet: None };
    let (mut waiting, mut taken) = (Vec::new(), Instant::now());
    loop {
        let names = gateway.folder.names().await?;
        // Heartbeats pile up behind a gateway that has stopped. A single file may just have been skipped.
        if waiting.len() < 2 || waiting.iter().any(|name| !names.contains(name)) {
            taken = Instant::now();
            sites.shared.health.clear(peer, FaultKind::Silent);
        } else if taken.elapsed() > silence_max(link) {
            sites.shared.health.raise(peer, FaultKind::Silent, "the gateway takes no packets");
        }
        waiting = names;
        let [packets, parts] = gateway.folder.unread().await?;
        gateway.send_packets(packets).await?;
        let has_more = gateway.send_files(parts).await?;
        sites.shared.health.clear(peer, FaultKind::Unreachable);
        sleep(if has_more { Duration::ZERO } else { TICK }).await;
    }
}

impl Gateway<'_> {
    async fn send_packets(&mut self, unread: usize) -> Result<()> {
        for _ in unread..FOLDER_FILES_MAX {
            if let Some((copy, sealed)) = self.packets.due().await.map_err(failed)? {
                // Some gateways skip a name that they have seen.
                self.folder.write_as(format!("{}-{}{PACKET}", copy.name, copy.number), sealed).await?;
                self.packets.sent(&copy).await.map_err(failed)?;
            } else if !self.pack().await? {
                break;
            }
        }
        Ok(())
    }

    /// Sends a new packet if one is due. Returns whether it did.
    async fn pack(&mut self) -> Result<bool> {
        let (sites, peer) = (&self.folder.sites, self.folder.peer);
        let (site, state) = (sites.open_to(peer)?, sites::peer(sites.view(), peer)?);
        if self.last_packet.is_none() || state.sent_round > self.sender.round {
            self.sender =
                Sender { peer, round: one_way::next_round(&state, now_ms()), sent: state.acked, next_digest: 0 };
            self.last_packet = None;
        }
        let pause = match self.sender.sent {
            Some(sent) if sent.covers(site.head.index) => ONE_WAY_HEARTBEAT,
            Some(sent) if sent.covers(sent.head.index) => ONE_WAY_DELAY,
            _ => Duration::ZERO,
        };
        if self.last_packet.is_some_and(|last| last.elapsed() < pause) {
            return Ok(false);
        }
        let contents = Contents {
            room: FULL,
            offers_up_to: Some(self.link.file_bytes_max.unwrap_or(u64::MAX)),
            ..Contents::default()
        };
        let (sealed, offers) = sites.next_packet(&mut self.sender, &contents, !self.link.unencrypted).await?;
        self.last_packet = Some(Instant::now());
        let note = NoteSent { site: peer, round: self.sender.round, position: self.sender.sent.unwrap_or_default() };
        if (state.sent_round, state.acked) == (note.round, Some(note.position)) {
            return self.folder.write(sealed, PACKET).await.map(|()| true);
        }
        for offer in offers {
            self.files.add(HEXLOWER.encode(&offer.hash), offer.encode_to_vec()).await.map_err(failed)?;
        }
        // The first copy leaves before the position is logged, because the next leader does not have this spool.
        let name = self.folder.next_name("")?;
        self.folder.write_as(format!("{name}-0{PACKET}"), sealed.clone()).await?;
        let copy = self.packets.add(name, sealed).await.map_err(failed)?;
        self.packets.sent(&copy).await.map_err(failed)?;
        sites.propose(Action::NoteSent(note)).await.map(|()| true)
    }

    /// Returns whether it stopped only to give messages their turn.
    async fn send_files(&mut self, unread: usize) -> Result<bool> {
        let (sites, peer, started) = (&self.folder.sites, self.folder.peer, Instant::now());
        for _ in unread..FOLDER_FILES_MAX {
            if started.elapsed() > 2 * TICK {
                return Ok(true);
            }
            if self.current.is_none() {
                let due = self.files.due().await.map_err(failed)?;
                self.current = due.map(|(copy, bytes)| (copy, FileRequest::decode(&bytes[..]).unwrap_or_default(), 0));
            }
            let Some((copy, request, offset)) = self.current.take() else { break };
            let mut next = None;
            if let Some(part) = sites.read_part(peer, &request, offset, !self.link.unencrypted).await? {
                self.folder.write(part.bytes, PART).await?;
                next = part.next;
            }
            match next {
                Some(next) => self.current = Some((copy, request, next)),
                None => self.files.sent(&copy).await.map_err(failed)?,
            }
        }
        Ok(false)
    }
}
