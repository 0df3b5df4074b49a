//! Opens the connections of direct links. Either site may dial. After the TLS handshake the dialler sends one byte for the purpose of the
//! connection, and the listener answers with the reason for a refusal, or with an empty text.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::time::Instant;

use holdfast_base::ops::tasks::reap;
use holdfast_core::refusal::RefusalCode;
use holdfast_peer::net::{BoxStream, Net as _, TcpNet};
use parking_lot::Mutex;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tokio_rustls::{LazyConfigAcceptor, TlsConnector};

use crate::connection::{DirectLink, Purpose, read_message, write_message};
use crate::health::FaultKind;
use crate::limits::{CONNECT_MAX, CONNECTIONS_MAX, FILE_CONNECTIONS, HANDSHAKES_MAX, REDIAL, SILENCE_MAX, TICK};
use crate::{Result, Sites, failed, refused, tls};

const OTHER_KEY: &str = "another site answers at this address";
const KEY_REFUSED: &str = "it has refused this site's key; it may not know this site yet";

/// Passes accepted connections to the links.
#[derive(Default)]
pub(crate) struct Listener {
    links: Mutex<BTreeMap<u32, mpsc::Sender<(BoxStream, Purpose)>>>,
    /// Why a site that should dial may not have connected.
    diagnosis: Mutex<String>,
}

impl Listener {
    pub(crate) async fn run(self: Arc<Self>, sites: Sites, address: String) {
        let acceptor = loop {
            match TcpNet.bind(&address).await {
                Ok(acceptor) => break acceptor,
                Err(error) => *self.diagnosis.lock() = format!("cannot listen on {address} (sites.listen): {error}"),
            }
            sleep(REDIAL).await;
        };
        *self.diagnosis.lock() = format!("it has not connected to {address}");
        let mut handshakes = JoinSet::new();
        loop {
            let accepted = acceptor.accept().await;
            while handshakes.try_join_next().is_some() {}
            match accepted {
                Ok((stream, _)) if handshakes.len() < HANDSHAKES_MAX => {
                    handshakes.spawn(timeout(CONNECT_MAX, Arc::clone(&self).greet(sites.clone(), stream)));
                }
                Ok(_) => {}
                Err(_) => sleep(TICK).await,
            }
        }
    }

    async fn greet(self: Arc<Self>, sites: Sites, stream: BoxStream) -> Result<()> {
        let keyring = sites.keyring()?;
        let hello = LazyConfigAcceptor::new(rustls::server::Acceptor::default(), stream).await.map_err(failed)?;
        let is_for_notices =
            hello.client_hello().alpn().is_some_and(|mut names| names.any(|name| name == tls::NOTICES));
        let config = tls::server(&keyring, is_for_notices).map_err(failed)?;
        let mut stream = hello.into_stream(config).await.map_err(failed)?;
        let peer = stream.get_ref().1.peer_certificates().and_then(|keys| tls::site_of(&keyring, keys.first()?));
        if is_for_notices {
            return sites.exchange_notices(stream, peer).await;
        }
        let peer = peer.ok_or_else(|| failed("unknown key"))?;
        let purpose = if stream.read_u8().await.map_err(failed)? == Purpose::Files as u8 {
            Purpose::Files
        } else {
            Purpose::Packets
        };
        let link = self.links.lock().get(&peer).filter(|link| !link.is_closed()).cloned();
        let unlinked = || failed("it has no direct link to this site: run `holdfast site link` there too");
        let link = match sites.own()? {
            // The dialler would take `site_removed` to be about itself.
            own if own.removed & holdfast_core::sites::bit(own.number) != 0 => Err(failed("it has been removed")),
            _ => sites.open_to(peer).and_then(|_| link.ok_or_else(unlinked)),
        };
        write_message(&mut stream, link.as_ref().map_or_else(|error| error.detail(), |_| "").as_bytes()).await?;
        link?.send((Box::new(stream), purpose)).await.map_err(failed)
    }
}

/// Keeps the link to one site, until it is dropped.
pub(crate) async fn run(sites: Sites, peer: u32, addresses: Vec<String>, listener: Arc<Listener>) {
    let (link, (sender, mut accepted)) = (Arc::new(DirectLink::new(sites, peer)), mpsc::channel(FILE_CONNECTIONS + 1));
    listener.links.lock().insert(peer, sender);
    let (mut tasks, mut connected, health) = (JoinSet::new(), Instant::now(), &link.sites.shared.health);
    for purpose in
        [Purpose::Packets].into_iter().chain([Purpose::Files; FILE_CONNECTIONS]).filter(|_| !addresses.is_empty())
    {
        tasks.spawn(keep_dialling(Arc::clone(&link), addresses.clone(), purpose));
    }
    loop {
        let next = timeout(TICK, accepted.recv()).await;
        reap(&mut tasks);
        match next {
            Ok(Some((stream, purpose))) if tasks.len() < CONNECTIONS_MAX => {
                drop(tasks.spawn(Arc::clone(&link).serve(stream, purpose)))
            }
            Ok(None) => return,
            _ if link.is_connected() => connected = Instant::now(),
            _ if addresses.is_empty() && connected.elapsed() > SILENCE_MAX => {
                health.raise(peer, FaultKind::Unreachable, &*listener.diagnosis.lock())
            }
            _ => {}
        }
    }
}

/// Of a pair or a cluster only the leading node listens, so all addresses are tried at once.
async fn keep_dialling(link: Arc<DirectLink>, addresses: Vec<String>, purpose: Purpose) {
    let mut failures = 0_u64;
    loop {
        let (mut attempts, mut errors) = (JoinSet::new(), Vec::new());
        for address in addresses.iter().filter(|_| purpose == Purpose::Packets || link.is_connected()) {
            let (link, address) = (Arc::clone(&link), address.clone());
            attempts.spawn(async move {
                let dialled = timeout(CONNECT_MAX, dial(&link.sites, link.peer, &address, purpose))
                    .await
                    .unwrap_or_else(|_| Err(failed("no answer")));
                if dialled.as_ref().is_err_and(|error| [OTHER_KEY, KEY_REFUSED].contains(&error.detail())) {
                    // One of the two sites may have been rebuilt.
                    drop(timeout(CONNECT_MAX, Box::pin(dial_for_notices(&link.sites, &address))).await);
                }
                dialled.map_err(|error| format!("{address}: {}", error.detail()))
            });
        }
        while let Some(Ok(attempt)) = attempts.join_next().await {
            match attempt {
                Ok(stream) => {
                    attempts.shutdown().await;
                    Arc::clone(&link).serve(stream, purpose).await;
                }
                Err(error) => errors.push(error),
            }
        }
        failures = if errors.len() == addresses.len() { failures + 1 } else { 0 };
        if failures > 1 && !link.is_connected() {
            errors.sort();
            link.sites.shared.health.raise(link.peer, FaultKind::Unreachable, errors.join("; "));
        }
        sleep(REDIAL).await;
    }
}

async fn dial(sites: &Sites, peer: u32, address: &str, purpose: Purpose) -> Result<BoxStream> {
    let connector = TlsConnector::from(tls::client(&*sites.keyring()?, peer).map_err(failed)?);
    let stream = TcpNet.connect(address).await.map_err(failed)?;
    let explain = |error: io::Error| match error.get_ref().and_then(|inner| inner.downcast_ref()) {
        Some(rustls::Error::InvalidCertificate(_)) => failed(OTHER_KEY),
        _ => failed(format!("the TLS handshake failed; check that this is the port of sites.listen ({error})")),
    };
    let mut stream = connector.connect(ServerName::try_from("site").map_err(failed)?, stream).await.map_err(explain)?;
    stream.write_u8(purpose as u8).await.and(stream.flush().await).map_err(failed)?;
    let refusal = read_message(&mut stream).await.map_err(|_| failed(KEY_REFUSED))?;
    if refusal == refused(RefusalCode::SiteRemoved).detail().as_bytes() && !sites.own()?.is_branch(peer) {
        sites.shared.health.raise(
            peer,
            FaultKind::Removed,
            "This site has been removed, so nothing that is written here reaches the others. Shut it down.",
        );
    }
    if refusal.is_empty() {
        Ok(Box::new(stream))
    } else {
        Err(failed(format!("{:.200}", String::from_utf8_lossy(&refusal))))
    }
}

async fn dial_for_notices(sites: &Sites, address: &str) -> Result<()> {
    let keyring = sites.keyring()?;
    let connector = TlsConnector::from(tls::notice_client(&keyring).map_err(failed)?);
    let stream = TcpNet.connect(address).await.map_err(failed)?;
    let stream = connector.connect(ServerName::try_from("site").map_err(failed)?, stream).await.map_err(failed)?;
    if stream.get_ref().1.alpn_protocol() != Some(tls::NOTICES) {
        return Ok(());
    }
    let peer = stream.get_ref().1.peer_certificates().and_then(|keys| tls::site_of(&keyring, keys.first()?));
    sites.exchange_notices(stream, peer).await
}

impl Sites {
    /// Connects to an address of a site once.
    pub async fn test_address(&self, peer: u32, address: &str) -> Result<()> {
        timeout(CONNECT_MAX, dial(self, peer, address, Purpose::Files))
            .await
            .map_err(|_| failed("no answer"))?
            .map(drop)
    }
}
