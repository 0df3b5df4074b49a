//! A broker as a carrier: for each direction one stream of packets, and one of file parts on its own connection. Only the peer's
//! receipts count, so the broker may lose anything.

use std::time::Instant;

use holdfast_brokers::{Client, Problem, Purpose, Stream};
use holdfast_core::broker::Broker;
use tokio::sync::mpsc;
use tokio::time::sleep;

use crate::envelope::Frame;
use crate::health::FaultKind;
use crate::limits::{BROKER_BATCH, BROKER_MESSAGES_MAX, FILE_RETRY, SEALED_BYTES_MAX, TICK};
use crate::outbox::{BROKER, Outbox};
use crate::pipeline::Pipeline;
use crate::transfers::{Requests, Uploads};
use crate::{Result, Sites, failed};

const PACKETS: &str = "packets";
const FILES: &str = "files";
const _: () = assert!(((BROKER_MESSAGES_MAX * SEALED_BYTES_MAX) as u64) < holdfast_brokers::settings::STREAM_BYTES_MIN);

impl Sites {
    /// The outgoing and the incoming stream.
    fn streams(&self, peer: u32, content: &str) -> Result<[(String, Purpose); 2]> {
        let own = self.own()?.number;
        let name = |from, to| self.link_prefix(from, to).map(|prefix| format!("holdfast-{prefix}{content}"));
        Ok([(name(own, peer)?, Purpose::Send), (name(peer, own)?, Purpose::Receive)])
    }

    /// Tries a broker for the link to a site. Returns the warnings, or why it cannot be used.
    pub async fn test_broker(&self, peer: u32, broker: &Broker) -> Result<std::result::Result<Vec<Problem>, Problem>> {
        let streams = [self.streams(peer, PACKETS)?, self.streams(peer, FILES)?].concat();
        Ok(holdfast_brokers::test(broker, &streams, SEALED_BYTES_MAX).await)
    }
}

/// Keeps the link to one site, until it is dropped.
pub(crate) async fn run(sites: Sites, peer: u32, broker: Broker) {
    let link = BrokerLink { sites, peer, broker };
    loop {
        if let Err(error) = tokio::try_join!(Box::pin(link.exchange(PACKETS)), Box::pin(link.exchange(FILES))) {
            link.sites.shared.health.report(peer, &error);
        }
        sleep(FILE_RETRY).await;
    }
}

struct BrokerLink {
    sites: Sites,
    peer: u32,
    broker: Broker,
}

impl BrokerLink {
    async fn exchange(&self, content: &str) -> Result<()> {
        let (client, [send, receive]) =
            (Client::connect(&self.broker).await.map_err(failed)?, self.sites.streams(self.peer, content)?);
        let outgoing = client.open(&send.0, send.1).await.map_err(failed)?;
        let incoming = client.open(&receive.0, receive.1).await.map_err(failed)?;
        let (frames, received) = mpsc::channel(BROKER_BATCH);
        let sending = async {
            if content == FILES { self.send_files(&outgoing).await } else { self.send_packets(&outgoing).await }
        };
        tokio::try_join!(sending, self.read(&incoming, frames), self.apply(received)).map(drop)
    }

    /// A refused packet is reported and skipped. The peer sends its content again.
    fn unless_refused<T>(&self, result: Result<T>) -> Result<Option<T>> {
        match result {
            Err(error) if error.code().starts_with("packet_") => {
                self.sites.shared.health.report(self.peer, &error);
                Ok(None)
            }
            other => other.map(Some),
        }
    }

    async fn read(&self, stream: &Stream<'_>, frames: mpsc::Sender<Frame>) -> Result<()> {
        let mut last = Instant::now();
        loop {
            let batch = stream.take(BROKER_BATCH).await.map_err(failed)?;
            if batch.is_empty() {
                sleep((last.elapsed() / 8).clamp(BROKER.delay, TICK)).await;
            }
            for sealed in batch {
                if let Some(frame) =
                    self.unless_refused(self.sites.blocking(move |sites| sites.unseal(&sealed)).await)?
                {
                    frames.send(frame).await.map_err(failed)?;
                }
                last = Instant::now();
            }
        }
    }

    async fn apply(&self, mut frames: mpsc::Receiver<Frame>) -> Result<()> {
        let mut pipeline = Pipeline::default();
        while let Some(mut frame) = frames.recv().await {
            match frame.packet.take() {
                Some(packet) if self.sites.shared.health.hear(&frame) => {
                    pipeline.apply(&self.sites, frame.sender, packet).await?
                }
                _ => self.unless_refused(self.sites.apply_frame(frame).await).map(drop)?,
            }
        }
        Ok(())
    }

    async fn send_packets(&self, stream: &Stream<'_>) -> Result<()> {
        let (mut outbox, mut requests) = (Outbox::new(&self.sites, self.peer, BROKER, true)?, Requests::new());
        let connected = Instant::now();
        loop {
            let (mut unread, counted) = (stream.count().await.map_err(failed)?, Instant::now());
            while unread < BROKER_MESSAGES_MAX && counted.elapsed() < TICK {
                if let Some(sealed) = outbox.poll(requests.current(&self.sites, self.peer).await?, unread < 2).await? {
                    stream.append(vec![sealed.into()]).await.map_err(failed)?;
                    unread += 1;
                    if outbox.has_backlog() {
                        continue;
                    }
                }
                sleep(BROKER.delay).await;
            }
            sleep(BROKER.delay).await;
            // A broker that accepts connections and then refuses a command must not make the alarm flicker.
            if connected.elapsed() > FILE_RETRY {
                self.sites.shared.health.clear(self.peer, FaultKind::Unreachable);
            }
        }
    }

    async fn send_files(&self, stream: &Stream<'_>) -> Result<()> {
        let mut uploads = Uploads::default();
        loop {
            let mut pause = TICK;
            for unread in stream.count().await.map_err(failed)?..BROKER_MESSAGES_MAX {
                let Some(part) = uploads.next(&self.sites, self.peer, true, unread == 0).await? else { break };
                stream.append(vec![part.into()]).await.map_err(failed)?;
                pause = BROKER.delay;
            }
            sleep(pause).await;
        }
    }
}
