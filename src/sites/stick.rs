//! Export and import, one packet at a time. An export starts at the last receipt, so a lost stick costs nothing.

use bytes::Bytes;
use holdfast_base::clock::now_ms;
use holdfast_core::sites::pack::Room;
use holdfast_core::sites::packet::FileRequest;
use holdfast_core::sites::receive::Fit;
use holdfast_core::sites::sender::Sender;

use crate::envelope::Frame;
use crate::folder::{PACKET, PART};
pub use crate::folder::{list, read, write};
use crate::limits::STICK_REQUESTS_MAX;
use crate::outbox::{Contents, FULL};
use crate::{Result, Sites, random};

/// How far an export has come: facts, then digests and requests for files, then the files that the peer has requested.
#[derive(Clone, PartialEq, Eq, prost::Message)]
struct Progress {
    #[prost(message, required, tag = "1")]
    sender: Sender,
    /// The head of the journal when it began.
    #[prost(uint64, tag = "2")]
    head: u64,
    #[prost(uint64, tag = "3")]
    started_ms: u64,
    /// Packets so far.
    #[prost(uint64, tag = "4")]
    number: u64,
    #[prost(bool, tag = "5")]
    digests_done: bool,
    #[prost(bool, tag = "6")]
    requests_done: bool,
    /// The request that is being served.
    #[prost(uint32, tag = "7")]
    file: u32,
    #[prost(uint64, tag = "8")]
    offset: u64,
    /// Which of the peer's files were here when it began.
    #[prost(message, optional, tag = "50")]
    report: Option<FileRequest>,
}

/// One packet of an export.
pub struct Exported {
    /// Its file name.
    pub name: String,
    /// Its bytes.
    pub sealed: Vec<u8>,
    /// Continues the export.
    pub cursor: Vec<u8>,
}

/// What an imported packet did.
pub struct Imported {
    /// Its sender.
    pub site: u32,
    /// Whether it could be applied.
    pub fit: Fit,
    /// The facts that were applied.
    pub facts: usize,
    /// It was the last part of a file.
    pub completed_file: bool,
}

impl Sites {
    /// The next packet for a site, or `None` at the end. An empty cursor starts an export.
    pub async fn export(&self, peer: u32, cursor: &[u8]) -> Result<Option<Exported>> {
        use prost::Message as _;
        let (site, state) = (self.open_to(peer)?, holdfast_core::sites::peer(self.view(), peer)?);
        let mut at = if cursor.is_empty() {
            Progress {
                sender: Sender::new(self.view(), peer, random()?)?,
                head: site.head.index,
                started_ms: now_ms(),
                report: Some(self.blocking(move |this| this.file_report(peer)).await?.into()),
                ..Progress::default()
            }
        } else {
            let decoded =
                Progress::decode(cursor).ok().filter(|at| at.sender.peer == peer && at.head <= site.head.index);
            decoded.ok_or_else(|| {
                crate::ApiError::invalid_body("the cursor is not of an export to this site".to_owned())
            })?
        };
        let encrypt = !state.link.as_ref().is_some_and(|link| link.unencrypted);
        let (sealed, extension) = if at.requests_done {
            let Some(sealed) = self.export_part(&mut at, &state.files, encrypt).await? else { return Ok(None) };
            (sealed, PART)
        } else {
            // The first packet may have had to log a fill.
            at.head = at.head.max(state.filled);
            (self.export_packet(&mut at, encrypt).await?, PACKET)
        };
        at.number = at.number.saturating_add(1);
        Ok(Some(Exported {
            name: self.file_name(peer, at.started_ms, at.number, extension)?,
            sealed,
            cursor: at.encode_to_vec(),
        }))
    }

    async fn export_packet(&self, at: &mut Progress, encrypt: bool) -> Result<Vec<u8>> {
        let (facts, first_digest) = (at.sender.sent.is_none_or(|sent| !sent.covers(at.head)), at.sender.next_digest);
        let room = if facts { FULL } else { Room::default() };
        let mut contents = Contents { room, digests: !facts && !at.digests_done, ..Contents::default() };
        if !facts && at.digests_done {
            contents.requests = self.requests(at.sender.peer, Bytes::new(), STICK_REQUESTS_MAX).await?;
            at.requests_done = true;
        }
        contents.requests.extend(at.report.clone());
        let (sealed, _) = self.next_packet(&mut at.sender, &contents, encrypt).await?;
        at.digests_done |= contents.digests && at.sender.next_digest <= first_digest;
        Ok(sealed)
    }

    async fn export_part(&self, at: &mut Progress, requests: &[FileRequest], encrypt: bool) -> Result<Option<Vec<u8>>> {
        while let Some(request) = requests.get(at.file as usize) {
            let part = self.read_part(at.sender.peer, request, at.offset, encrypt).await?;
            (at.file, at.offset) =
                part.as_ref().and_then(|part| part.next).map_or((at.file + 1, 0), |next| (at.file, next));
            if let Some(part) = part {
                return Ok(Some(part.bytes));
            }
        }
        Ok(None)
    }

    /// Applies one packet. One that is refused changes nothing.
    pub async fn import(&self, sealed: Vec<u8>) -> Result<Imported> {
        let frame = self.blocking(move |this| this.unseal(&sealed)).await?;
        self.shared.health.note_import(&frame, now_ms());
        self.apply_frame(frame).await
    }

    pub(crate) async fn apply_frame(&self, frame: Frame) -> Result<Imported> {
        let mut imported = Imported { site: frame.sender, fit: Fit::Next, facts: 0, completed_file: false };
        if let Some(packet) = frame.packet {
            let facts = packet.facts.len() + packet.extensions.len();
            imported.fit = self.apply(frame.sender, packet).await?;
            imported.facts = if imported.fit == Fit::Next { facts } else { 0 };
        }
        if let Some(part) = frame.part {
            imported.completed_file = self.write_part(frame.sender, part).await?;
        }
        Ok(imported)
    }
}
