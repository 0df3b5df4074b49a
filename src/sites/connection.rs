//! One open connection of a direct link. Both ends do the same, whichever has dialled. Envelopes are signed, and TLS encrypts them.

use std::sync::Arc;

use bytes::Bytes;
use holdfast_core::sites::packet::FileRequest;
use holdfast_peer::net::BoxStream;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, ReadHalf, WriteHalf};
use tokio::sync::{Mutex, Notify, mpsc};
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::envelope::{Frame, Rejection};
use crate::files::Claim;
use crate::health::FaultKind;
use crate::limits::{FILE_RETRY, KEEPALIVE, SEALED_BYTES_MAX, SILENCE_MAX, TICK};
use crate::outbox::{DIRECT, Outbox};
use crate::pipeline::Pipeline;
use crate::presence::{Announcer, Listener};
use crate::{Result, Sites, failed};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Packets = 0,
    Files = 1,
}

/// What the connections to one site share.
pub(crate) struct DirectLink {
    pub(crate) sites: Sites,
    pub(crate) peer: u32,
    /// Held by the connection that sends packets. If both sites dial there are two.
    sending: Mutex<()>,
    /// The hash of the last file that was requested in this pass over the awaited files.
    last_requested: Mutex<Bytes>,
}

pub(crate) async fn write_message(stream: &mut (impl AsyncWrite + Unpin), bytes: &[u8]) -> Result<()> {
    stream.write_all(&[&(bytes.len() as u32).to_be_bytes(), bytes].concat()).await.map_err(failed)?;
    stream.flush().await.map_err(failed)
}

/// A message may take any time on a slow line, as long as bytes keep arriving.
pub(crate) async fn read_message(stream: &mut (impl AsyncRead + Unpin)) -> Result<Vec<u8>> {
    let lost = || failed("the connection was lost");
    let length = timeout(SILENCE_MAX, stream.read_u32()).await.map_err(|_| lost())?.map_err(|_| lost())? as usize;
    if length > SEALED_BYTES_MAX {
        return Err(Rejection::TooLarge.into());
    }
    let (mut bytes, mut rest) = (Vec::with_capacity(length), stream.take(length as u64));
    while bytes.len() < length {
        let Ok(Ok(1..)) = timeout(SILENCE_MAX, rest.read_buf(&mut bytes)).await else { return Err(lost()) };
    }
    Ok(bytes)
}

impl DirectLink {
    pub(crate) fn new(sites: Sites, peer: u32) -> Self {
        Self { sites, peer, sending: Mutex::default(), last_requested: Mutex::default() }
    }

    pub(crate) fn is_connected(&self) -> bool {
        self.sending.try_lock().is_err()
    }

    /// Uses a connection until it fails.
    pub(crate) async fn serve(self: Arc<Self>, stream: BoxStream, purpose: Purpose) {
        let ((reader, writer), (frames, received)) = (tokio::io::split(stream), mpsc::channel(1));
        let connection = Connection { sites: &self.sites, peer: self.peer, link: &self, writer: Mutex::new(writer) };
        let work = async {
            match purpose {
                Purpose::Packets => {
                    tokio::try_join!(connection.send_packets(), connection.apply_packets(received)).map(drop)
                }
                Purpose::Files => connection.exchange_files(received).await,
            }
        };
        let ended = tokio::try_join!(connection.read(reader, frames), connection.keep_alive(), Box::pin(work));
        // A lost connection is a fault only if no new one can be opened.
        if let Some(error) = ended.err().filter(|error| error.code() != "site_link_failed") {
            self.sites.shared.health.report(self.peer, &error);
        }
    }

    /// Waits for an awaited file that no other connection is fetching.
    async fn next_request(&self) -> Result<(FileRequest, Claim)> {
        let mut last = self.last_requested.lock().await;
        loop {
            let started = Instant::now();
            let Some(request) = self.sites.requests(self.peer, last.clone(), 1).await?.pop() else {
                // A pass over many files that are fetched only on demand must not keep a core busy.
                sleep(TICK.max(started.elapsed() * 20)).await;
                if !last.is_empty() && self.sites.wanted_file(&std::mem::take(&mut *last))?.is_some() {
                    sleep(FILE_RETRY).await;
                }
                continue;
            };
            last.clone_from(&request.hash);
            if let Some(claim) = self.sites.claim(&request.hash) {
                return Ok((request, claim));
            }
        }
    }
}

struct Connection<'a> {
    sites: &'a Sites,
    peer: u32,
    link: &'a DirectLink,
    writer: Mutex<WriteHalf<BoxStream>>,
}

impl Connection<'_> {
    async fn write(&self, sealed: &[u8]) -> Result<()> {
        write_message(&mut *self.writer.lock().await, sealed).await
    }

    async fn send(&self, frame: Frame) -> Result<()> {
        self.write(&self.sites.seal(self.peer, frame, false)?).await
    }

    async fn keep_alive(&self) -> Result<()> {
        loop {
            self.send(Frame::default()).await?;
            sleep(KEEPALIVE).await;
        }
    }

    async fn read(&self, mut reader: ReadHalf<BoxStream>, frames: mpsc::Sender<Frame>) -> Result<()> {
        loop {
            let sealed = read_message(&mut reader).await?;
            let frame = self.sites.blocking(move |sites| sites.unseal(&sealed)).await?;
            if frame.sender != self.peer {
                return Err(Rejection::Misaddressed.into());
            }
            frames.send(frame).await.map_err(failed)?;
        }
    }

    async fn send_packets(&self) -> Result<()> {
        let _sending = self.link.sending.lock().await;
        let mut outbox = Outbox::new(self.sites, self.peer, DIRECT, false)?;
        let mut announcer = Announcer::new(self.sites);
        loop {
            let (next, activity) = (Instant::now() + DIRECT.delay, announcer.poll(self.sites, self.peer).await?);
            if !activity.is_empty() {
                self.send(Frame { activity, ..Frame::default() }).await?;
            }
            if let Some(sealed) = outbox.poll(Vec::new(), true).await? {
                self.write(&sealed).await?;
                if outbox.has_backlog() {
                    continue;
                }
            }
            sleep_until(next).await;
        }
    }

    async fn apply_packets(&self, mut frames: mpsc::Receiver<Frame>) -> Result<()> {
        let (health, listener) = (&self.sites.shared.health, Listener::new(self.sites, self.peer));
        let mut pipeline = Pipeline::default();
        while let Some(mut frame) = frames.recv().await {
            for activity in std::mem::take(&mut frame.activity) {
                listener.hear(activity).await?;
            }
            let is_linked = holdfast_core::sites::peer(self.sites.view(), self.peer)?.link.is_some();
            if is_linked
                && health.hear(&frame)
                && let Some(packet) = frame.packet
            {
                pipeline.apply(self.sites, self.peer, packet).await?;
                health.clear(self.peer, FaultKind::Unreachable);
            }
        }
        Ok(())
    }

    /// Fetches one file at a time, and serves one at a time. Reading never waits for writing, so the two ends cannot block each other.
    async fn exchange_files(&self, mut frames: mpsc::Receiver<Frame>) -> Result<()> {
        let ((requests, requested), done) = (mpsc::channel(1), Notify::new());
        let receive = async {
            while let Some(frame) = frames.recv().await {
                frame.request.map_or(Ok(()), |request| requests.try_send(request).map_err(failed))?;
                if let Some(part) = frame.part {
                    self.sites.write_part(self.peer, part).await?;
                }
                if frame.request_done {
                    done.notify_one();
                }
            }
            Ok(())
        };
        tokio::try_join!(receive, self.fetch_files(&done), self.serve_files(requested)).map(drop)
    }

    async fn fetch_files(&self, done: &Notify) -> Result<()> {
        loop {
            let (request, _claim) = self.link.next_request().await?;
            self.send(Frame { request: Some(request), ..Frame::default() }).await?;
            done.notified().await;
        }
    }

    async fn serve_files(&self, mut requests: mpsc::Receiver<FileRequest>) -> Result<()> {
        while let Some(request) = requests.recv().await {
            let mut offset = 0;
            while let Some(part) = self.sites.read_part(self.peer, &request, offset, false).await? {
                self.write(&part.bytes).await?;
                let Some(next) = part.next else { break };
                offset = next;
            }
            self.send(Frame { request_done: true, ..Frame::default() }).await?;
        }
        Ok(())
    }
}
