//! Carries packets and files between sites: over direct links, through folders and brokers, and by export and import. What a packet holds and
//! how it merges is decided in `holdfast_core::sites`. No carrier is trusted to keep, order or protect anything.

mod broker;
mod connection;
mod direct;
pub mod envelope;
mod file_report;
mod files;
mod folder;
mod health;
pub mod invitation;
pub mod keys;
pub mod limits;
mod missing;
mod outbox;
mod partial;
mod pipeline;
mod presence;
mod replacement;
mod resend_code;
mod service;
pub mod stick;
mod tls;
mod transfers;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_base::clock::now_ms;
use holdfast_base::ops::metrics::{SITE_RECEIVED_BYTES_TOTAL, SITE_REFUSED_PACKETS_TOTAL, SITE_SENT_BYTES_TOTAL};
use holdfast_core::command::{Actor, Envelope};
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::sites::commands::{Action, Receive};
use holdfast_core::sites::packet::Packet;
use holdfast_core::sites::receive::{self, Fit};
use holdfast_core::sites::row::Site;
use holdfast_core::sites::{self, bit};
use holdfast_services::actions::ApiError;
use holdfast_services::files::Files;
use holdfast_services::gossip::Gossip;
use holdfast_services::realtime::Hub;
use holdfast_store::node::{Node, ProposeError};
use holdfast_store::projection::Projection;
use hyper::StatusCode;
use parking_lot::Mutex;

use envelope::Frame;
use keys::Keyring;

type Result<T> = std::result::Result<T, ApiError>;

/// The exchange with other sites. Clones share it.
#[derive(Clone)]
pub struct Sites {
    node: Node,
    files: Files,
    hub: Hub,
    gossip: Gossip,
    shared: Arc<Shared>,
}

#[derive(Default)]
struct Shared {
    keyring: Mutex<Option<Arc<Keyring>>>,
    health: health::Health,
    transfers: files::Transfers,
    missing: Mutex<missing::MissingFiles>,
    presence: presence::Reports,
    /// The hash of the ticket of the page on which this site has joined.
    join_ticket: Mutex<Option<blake3::Hash>>,
    /// Replacement notices that have arrived through a folder or broker, by the new site's number.
    notices: Mutex<std::collections::BTreeMap<u32, Vec<u8>>>,
    /// Random for each time that this node leads.
    run: AtomicU64,
    serial: AtomicU64,
}

fn refused(code: RefusalCode) -> ApiError {
    Refusal::from(code).into()
}

/// A failure of the network or of a disk.
fn failed(cause: impl std::fmt::Display) -> ApiError {
    ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "site_link_failed", "The exchange with the site has failed.")
        .with_detail(cause.to_string())
}

fn random() -> Result<u64> {
    getrandom::u64().map_err(ApiError::internal)
}

impl Sites {
    /// Does nothing until [`Sites::run`].
    #[must_use]
    pub fn new(node: Node, files: Files, hub: Hub, gossip: Gossip) -> Self {
        Self { node, files, hub, gossip, shared: Arc::default() }
    }

    fn view(&self) -> &Projection {
        self.node.projection()
    }

    /// This site; `not_a_site` if the installation is none.
    pub fn own(&self) -> Result<Site> {
        sites::own(self.view())?.ok_or_else(|| refused(RefusalCode::NotASite))
    }

    /// The name of a site, for the log.
    fn name_of(&self, site: u32) -> String {
        sites::takeover::info(self.view(), site).map_or_else(|_| site.to_string(), |info| info.name)
    }

    /// This site, if it may exchange packets with `peer` now.
    fn open_to(&self, peer: u32) -> Result<Site> {
        match self.own()? {
            site if site.removed & (bit(peer) | bit(site.number)) != 0 => Err(refused(RefusalCode::SiteRemoved)),
            site if site.peers() & bit(peer) == 0 => Err(refused(RefusalCode::SiteNotFound)),
            site if site.paused => Err(refused(RefusalCode::SitePaused)),
            site => Ok(site),
        }
    }

    fn keyring(&self) -> Result<Arc<Keyring>> {
        let (site, mut cached) = (self.own()?, self.shared.keyring.lock());
        match &*cached {
            Some(keyring) if (keyring.known, keyring.removed) == (site.known, site.removed) => Ok(Arc::clone(keyring)),
            _ => Ok(Arc::clone(cached.insert(Arc::new(Keyring::load(self.view(), &site)?)))),
        }
    }

    /// A token with which the setup page sets the first link, while nobody can sign in yet.
    pub fn new_join_ticket(&self) -> Result<String> {
        let ticket = format!("{:016x}{:016x}", random()?, random()?);
        *self.shared.join_ticket.lock() = Some(blake3::hash(ticket.as_bytes()));
        Ok(ticket)
    }

    /// Whether a token is that ticket, and this site is still catching up.
    #[must_use]
    pub fn is_join_ticket(&self, token: &str) -> bool {
        *self.shared.join_ticket.lock() == Some(blake3::hash(token.as_bytes()))
            && self.own().is_ok_and(|site| site.catching_up)
    }

    /// Logs an action of the node itself, waiting while the queue is full.
    pub async fn propose(&self, action: Action) -> Result<()> {
        self.propose_envelope(&Envelope { actor: Some(Actor::system()), command: Some(action.into()) }).await
    }

    async fn propose_envelope(&self, envelope: &Envelope) -> Result<()> {
        loop {
            match self.node.propose(envelope).await {
                Err(ProposeError::Busy) => tokio::time::sleep(outbox::DIRECT.delay).await,
                answer => return Ok(answer?.outcome.map(drop)?),
            }
        }
    }

    async fn blocking<T: Send + 'static>(&self, work: impl FnOnce(&Self) -> Result<T> + Send + 'static) -> Result<T> {
        let this = self.clone();
        holdfast_base::workers::spawn_blocking(move || work(&this)).await.map_err(failed)?
    }

    fn seal(&self, peer: u32, frame: Frame, encrypt: bool) -> Result<Vec<u8>> {
        let (sender, run) = (self.open_to(peer)?.number, self.shared.run.load(Ordering::Relaxed));
        let serial = self.shared.serial.fetch_add(1, Ordering::Relaxed);
        let frame = Frame { sender, run, serial, sent_ms: now_ms(), level_max: envelope::LEVEL.into(), ..frame };
        let sealed = envelope::seal(&*self.keyring()?, peer, &frame, encrypt).map_err(ApiError::internal)?;
        metrics::counter!(SITE_SENT_BYTES_TOTAL, "site" => peer.to_string()).increment(sealed.len() as u64);
        Ok(sealed)
    }

    fn unseal(&self, sealed: &[u8]) -> Result<Frame> {
        let keyring = self.keyring()?;
        if self.hold_notice(&keyring, sealed) {
            return Err(envelope::Rejection::RemovedSite.into());
        }
        let opened = envelope::open(&keyring, sealed);
        let frame = opened.inspect_err(|_| metrics::counter!(SITE_REFUSED_PACKETS_TOTAL).increment(1))?;
        metrics::counter!(SITE_RECEIVED_BYTES_TOTAL, "site" => frame.sender.to_string()).increment(sealed.len() as u64);
        self.shared.health.note_arrival(&frame, now_ms());
        Ok(frame)
    }

    /// Applies a packet of an authenticated site, unless it would change nothing.
    async fn apply(&self, site: u32, mut packet: Packet) -> Result<Fit> {
        let judged = self.blocking(move |this| {
            let (own, view) = (this.open_to(site)?, this.view());
            let fit = receive::fit(view, &own, &*sites::peer(view, site)?, &packet)?;
            sites::extension::drop_unusable(view, &mut packet)?;
            receive::drop_equal_digests(view, site, &mut packet)?;
            Ok((fit, receive::matters(view, &own, site, &packet, now_ms())?.then_some(packet)))
        });
        let (fit, packet) = judged.await?;
        if let Some(packet) = packet {
            self.propose(Action::Receive(Box::new(Receive { site, packet }))).await?;
        }
        Ok(fit)
    }
}
