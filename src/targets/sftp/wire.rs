//! SFTP itself, version 3 (draft-ietf-secsh-filexfer-02): requests and answers over one channel, many at a time. A client of our own,
//! as a handle is any bytes to us, and a server may leave out what it does not know of a file.
//!
//! Must never trust a length that a server says, nor give an answer to another request.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use bytes::{Buf, BufMut, Bytes, BytesMut};
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::sync::{mpsc, oneshot};

use crate::Patience;
use crate::limits::BACKUP_SFTP_IN_FLIGHT;

/// Bytes of one answer: servers send up to 256 KiB.
const ANSWER_BYTES_MAX: usize = 4 << 20;

/// Open a file for reading.
pub(super) const READ: u32 = 0x1;
/// Open a file for writing.
pub(super) const WRITE: u32 = 0x2;
/// Make it when it is missing, and empty it when it is not.
pub(super) const NEW: u32 = 0x8 | 0x10;

/// What a server has open for us.
pub(super) type Handle = Bytes;

/// Why a request was not done.
#[derive(Clone, Debug)]
pub(super) enum Error {
    /// The server says no.
    No(Refusal),
    /// It did not answer in time.
    Late,
    /// The connection ended, or it said nonsense.
    Broken(String),
}

/// What a server says with a no.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Refusal {
    pub(super) why: Why,
    pub(super) said: String,
}

/// The kinds of no that mean something to us.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Why {
    End,
    NoSuchFile,
    Denied,
    Other,
}

impl Error {
    /// Whether a file or folder is not there.
    pub(super) const fn is_no_such_file(&self) -> bool {
        matches!(self, Self::No(Refusal { why: Why::NoSuchFile, .. }))
    }

    /// Whether there is no more.
    pub(super) const fn is_end(&self) -> bool {
        matches!(self, Self::No(Refusal { why: Why::End, .. }))
    }
}

/// What a file is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Folder,
    File,
    /// A link, a device.
    Special,
}

/// What a server says of a file; it may say less.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Attributes {
    pub(super) size: Option<u64>,
    pub(super) kind: Option<Kind>,
    /// In Unix seconds.
    pub(super) modified: Option<u32>,
}

/// One name in a folder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Entry {
    pub(super) name: String,
    pub(super) attributes: Attributes,
}

/// The room of a file system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Room {
    pub(super) free_bytes: u64,
    pub(super) is_read_only: bool,
}

/// What an answer begins with.
mod kind {
    pub(super) const VERSION: u8 = 2;
    pub(super) const STATUS: u8 = 101;
    pub(super) const HANDLE: u8 = 102;
    pub(super) const DATA: u8 = 103;
    pub(super) const NAME: u8 = 104;
    pub(super) const ATTRIBUTES: u8 = 105;
    pub(super) const EXTENDED: u8 = 201;
}

/// An answer: its kind and what follows its number.
type Answer = (u8, Bytes);

/// Who waits for which answer; `None` after the end.
type Waiting = Arc<Mutex<Option<HashMap<u32, oneshot::Sender<Answer>>>>>;

/// The client's side of a channel.
pub(super) struct Client {
    requests: mpsc::Sender<Bytes>,
    waiting: Waiting,
    next: AtomicU32,
    patience: Patience,
    extensions: Vec<String>,
}

impl Client {
    /// Begins to speak SFTP.
    pub(super) async fn begin<S>(stream: S, patience: Patience) -> Result<Self, Error>
    where
        S: AsyncRead + AsyncWrite + Send + 'static,
    {
        let (mut from, mut to) = tokio::io::split(stream);
        let greet = async {
            to.write_all(&[0, 0, 0, 5, 1, 0, 0, 0, 3]).await?;
            to.flush().await?;
            packet(&mut from).await
        };
        let mut greeting = match patience.wait(greet).await {
            Some(greeting) => greeting.map_err(|error| Error::Broken(format!("no SFTP there: {error}")))?,
            None => return Err(Error::Late),
        };
        if greeting.try_get_u8().ok() != Some(kind::VERSION) || greeting.try_get_u32().is_err() {
            return Err(Error::Broken("no SFTP there".to_owned()));
        }
        let mut extensions = Vec::new();
        while let (Some(name), Some(_data)) = (text(&mut greeting), text(&mut greeting)) {
            extensions.push(String::from_utf8_lossy(&name).into_owned());
        }
        let (requests, mut sent) = mpsc::channel::<Bytes>(BACKUP_SFTP_IN_FLIGHT);
        let waiting: Waiting = Arc::new(Mutex::new(Some(HashMap::new())));
        let (answered, ended) = (Arc::clone(&waiting), Arc::clone(&waiting));
        tokio::spawn(async move {
            while let Some(request) = sent.recv().await {
                if to.write_all(&request).await.is_err() || to.flush().await.is_err() {
                    break;
                }
            }
            *ended.lock() = None;
            let _ = to.shutdown().await;
        });
        tokio::spawn(async move {
            while let Ok(mut answer) = packet(&mut from).await {
                let (Ok(kind), Ok(number)) = (answer.try_get_u8(), answer.try_get_u32()) else { break };
                let asked = answered.lock().as_mut().and_then(|waiting| waiting.remove(&number));
                // Whoever asked may have given up.
                if let Some(asked) = asked {
                    let _ = asked.send((kind, answer));
                }
            }
            *answered.lock() = None;
        });
        Ok(Self { requests, waiting, next: AtomicU32::new(0), patience, extensions })
    }

    /// Whether the server knows this extension.
    pub(super) fn knows(&self, extension: &str) -> bool {
        self.extensions.iter().any(|known| known == extension)
    }

    /// Whether nothing can be asked any more.
    pub(super) fn is_closed(&self) -> bool {
        self.waiting.lock().is_none()
    }

    async fn ask(&self, what: u8, fields: &[Field<'_>]) -> Result<Answer, Error> {
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        let (answer, answered) = oneshot::channel();
        let ended = || Error::Broken("the SFTP channel ended".to_owned());
        self.waiting.lock().as_mut().ok_or_else(ended)?.insert(number, answer);
        let exchange = async {
            self.requests.send(request(what, number, fields)).await.map_err(|_| ended())?;
            answered.await.map_err(|_| ended())
        };
        match self.patience.wait(exchange).await {
            Some(answer) => answer,
            None => {
                if let Some(waiting) = self.waiting.lock().as_mut() {
                    waiting.remove(&number);
                }
                Err(Error::Late)
            }
        }
    }

    /// Asks for something that is answered with `wanted`.
    async fn get(&self, what: u8, fields: &[Field<'_>], wanted: u8) -> Result<Bytes, Error> {
        match self.ask(what, fields).await? {
            (kind, answer) if kind == wanted => Ok(answer),
            (kind::STATUS, answer) => Err(refusal(answer).err().unwrap_or_else(nonsense)),
            _ => Err(nonsense()),
        }
    }

    /// Asks for something that is only done.
    async fn order(&self, what: u8, fields: &[Field<'_>]) -> Result<(), Error> {
        match self.ask(what, fields).await? {
            (kind::STATUS, answer) => refusal(answer),
            _ => Err(nonsense()),
        }
    }

    pub(super) async fn open(&self, path: &str, flags: u32) -> Result<Handle, Error> {
        let fields = [Field::Text(path.as_bytes()), Field::Number(flags), Field::Number(0)];
        text(&mut self.get(3, &fields, kind::HANDLE).await?).ok_or_else(nonsense)
    }

    pub(super) async fn open_folder(&self, path: &str) -> Result<Handle, Error> {
        text(&mut self.get(11, &[Field::Text(path.as_bytes())], kind::HANDLE).await?).ok_or_else(nonsense)
    }

    pub(super) async fn close(&self, handle: &Handle) -> Result<(), Error> {
        self.order(4, &[Field::Text(handle)]).await
    }

    pub(super) async fn read(&self, handle: &Handle, at: u64, length: u32) -> Result<Bytes, Error> {
        let fields = [Field::Text(handle), Field::Long(at), Field::Number(length)];
        text(&mut self.get(5, &fields, kind::DATA).await?).ok_or_else(nonsense)
    }

    pub(super) async fn write(&self, handle: &Handle, at: u64, piece: &[u8]) -> Result<(), Error> {
        self.order(6, &[Field::Text(handle), Field::Long(at), Field::Text(piece)]).await
    }

    /// Of a path, of which the last name is followed if it is a link.
    pub(super) async fn look(&self, path: &str) -> Result<Attributes, Error> {
        attributes(&mut self.get(17, &[Field::Text(path.as_bytes())], kind::ATTRIBUTES).await?).ok_or_else(nonsense)
    }

    /// Of a path itself.
    pub(super) async fn look_at(&self, path: &str) -> Result<Attributes, Error> {
        attributes(&mut self.get(7, &[Field::Text(path.as_bytes())], kind::ATTRIBUTES).await?).ok_or_else(nonsense)
    }

    /// Of an open file.
    pub(super) async fn look_into(&self, handle: &Handle) -> Result<Attributes, Error> {
        attributes(&mut self.get(8, &[Field::Text(handle)], kind::ATTRIBUTES).await?).ok_or_else(nonsense)
    }

    /// The next names in an open folder; the end comes as an [`Error::No`].
    pub(super) async fn names(&self, handle: &Handle) -> Result<Vec<Entry>, Error> {
        let mut answer = self.get(12, &[Field::Text(handle)], kind::NAME).await?;
        let count = answer.try_get_u32().map_err(|_| nonsense())?;
        (0..count).map(|_| entry(&mut answer).ok_or_else(nonsense)).collect()
    }

    pub(super) async fn remove(&self, path: &str) -> Result<(), Error> {
        self.order(13, &[Field::Text(path.as_bytes())]).await
    }

    pub(super) async fn make_folder(&self, path: &str) -> Result<(), Error> {
        self.order(14, &[Field::Text(path.as_bytes()), Field::Number(0)]).await
    }

    pub(super) async fn rename(&self, from: &str, to: &str) -> Result<(), Error> {
        self.order(18, &[Field::Text(from.as_bytes()), Field::Text(to.as_bytes())]).await
    }

    /// As [`rename`](Self::rename), but a file that is there is replaced: `posix-rename@openssh.com`.
    pub(super) async fn replace(&self, from: &str, to: &str) -> Result<(), Error> {
        let name = Field::Text(b"posix-rename@openssh.com");
        self.order(200, &[name, Field::Text(from.as_bytes()), Field::Text(to.as_bytes())]).await
    }

    /// `fsync@openssh.com`.
    pub(super) async fn sync(&self, handle: &Handle) -> Result<(), Error> {
        self.order(200, &[Field::Text(b"fsync@openssh.com"), Field::Text(handle)]).await
    }

    /// `statvfs@openssh.com`.
    pub(super) async fn room(&self, path: &str) -> Result<Room, Error> {
        const READ_ONLY: u64 = 1;
        let fields = [Field::Text(b"statvfs@openssh.com"), Field::Text(path.as_bytes())];
        let mut answer = self.get(200, &fields, kind::EXTENDED).await?;
        // Block size, fragment size, blocks: all, free, free for us; files: all, free, free for us; id, flags, length of names.
        let mut numbers = [0; 11];
        for number in &mut numbers {
            *number = answer.try_get_u64().map_err(|_| nonsense())?;
        }
        let free_bytes = numbers[4].saturating_mul(numbers[1].max(1));
        Ok(Room { free_bytes, is_read_only: numbers[9] & READ_ONLY != 0 })
    }
}

/// What a request consists of.
enum Field<'a> {
    Number(u32),
    Long(u64),
    Text(&'a [u8]),
}

fn request(what: u8, number: u32, fields: &[Field<'_>]) -> Bytes {
    let length: usize = fields
        .iter()
        .map(|field| match field {
            Field::Number(_) => 4,
            Field::Long(_) => 8,
            Field::Text(text) => 4 + text.len(),
        })
        .sum();
    let mut packet = BytesMut::with_capacity(length + 9);
    // All that we send is far below 4 GiB.
    packet.put_u32(u32::try_from(length + 5).unwrap_or(u32::MAX));
    packet.put_u8(what);
    packet.put_u32(number);
    for field in fields {
        match field {
            Field::Number(number) => packet.put_u32(*number),
            Field::Long(number) => packet.put_u64(*number),
            Field::Text(text) => {
                packet.put_u32(u32::try_from(text.len()).unwrap_or(u32::MAX));
                packet.put_slice(text);
            }
        }
    }
    packet.freeze()
}

/// The next packet, without its length.
async fn packet(from: &mut (impl AsyncRead + Unpin)) -> std::io::Result<Bytes> {
    let length = usize::try_from(from.read_u32().await?).unwrap_or(usize::MAX);
    if length > ANSWER_BYTES_MAX {
        return Err(std::io::Error::other("an answer is too long"));
    }
    let mut packet = vec![0; length];
    from.read_exact(&mut packet).await?;
    Ok(packet.into())
}

fn nonsense() -> Error {
    Error::Broken("an answer is not what was asked for".to_owned())
}

/// Bytes with their length before them.
fn text(from: &mut Bytes) -> Option<Bytes> {
    let length = usize::try_from(from.try_get_u32().ok()?).ok()?;
    (length <= from.len()).then(|| from.split_to(length))
}

/// What a status says; fine is no refusal.
fn refusal(mut answer: Bytes) -> Result<(), Error> {
    let why = match answer.try_get_u32().map_err(|_| nonsense())? {
        0 => return Ok(()),
        1 => Why::End,
        2 => Why::NoSuchFile,
        3 => Why::Denied,
        _ => Why::Other,
    };
    // Old servers say no more than the number.
    let said = text(&mut answer).map(|said| String::from_utf8_lossy(&said).into_owned()).unwrap_or_default();
    let said = if said.is_empty() { format!("{why:?}") } else { said };
    Err(Error::No(Refusal { why, said }))
}

fn attributes(from: &mut Bytes) -> Option<Attributes> {
    let flags = from.try_get_u32().ok()?;
    let mut found = Attributes::default();
    if flags & 0x1 != 0 {
        found.size = Some(from.try_get_u64().ok()?);
    }
    if flags & 0x2 != 0 {
        from.try_get_u64().ok()?; // user and group
    }
    if flags & 0x4 != 0 {
        found.kind = match from.try_get_u32().ok()? & 0o170_000 {
            0o040_000 => Some(Kind::Folder),
            0o100_000 => Some(Kind::File),
            0 => None, // only rights
            _ => Some(Kind::Special),
        };
    }
    if flags & 0x8 != 0 {
        from.try_get_u32().ok()?; // when it was read
        found.modified = Some(from.try_get_u32().ok()?);
    }
    if flags & 0x8000_0000 != 0 {
        for _ in 0..from.try_get_u32().ok()? {
            text(from)?;
            text(from)?;
        }
    }
    Some(found)
}

fn entry(from: &mut Bytes) -> Option<Entry> {
    let (name, line) = (text(from)?, text(from)?);
    let mut attributes = attributes(from)?;
    // The line of `ls -l`, if it is one, says what the attributes leave out.
    attributes.kind = attributes.kind.or(match line.first() {
        Some(b'd') if line.len() > name.len() + 10 => Some(Kind::Folder),
        Some(b'-') if line.len() > name.len() + 10 => Some(Kind::File),
        _ => None,
    });
    Some(Entry { name: String::from_utf8_lossy(&name).into_owned(), attributes })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_server_leaves_out_is_not_known() {
        let sized = Bytes::from_static(&[0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 1, 0]);
        assert_eq!(attributes(&mut sized.clone()), Some(Attributes { size: Some(256), ..Attributes::default() }));
        assert_eq!(attributes(&mut sized.slice(..9)), None, "cut off");
        let rights_only = Bytes::from_static(&[0, 0, 0, 4, 0, 0, 1, 0o244]);
        assert_eq!(attributes(&mut rights_only.clone()).unwrap().kind, None);
        let folder = Bytes::from_static(&[0, 0, 0, 4, 0, 0, 0x41, 0xed]);
        assert_eq!(attributes(&mut folder.clone()).unwrap().kind, Some(Kind::Folder));
    }

    #[tokio::test]
    async fn a_handle_is_any_bytes_and_answers_find_who_asked() {
        let (ours, theirs) = tokio::io::duplex(1 << 16);
        tokio::spawn(async move {
            let (mut from, mut to) = tokio::io::split(theirs);
            packet(&mut from).await.unwrap();
            to.write_all(&[0, 0, 0, 5, 2, 0, 0, 0, 3]).await.unwrap();
            // Two files are opened; the answers come the other way round, and one of them is a no.
            let (first, second) = (packet(&mut from).await.unwrap(), packet(&mut from).await.unwrap());
            to.write_all(&request(kind::STATUS, (&second[1..5]).get_u32(), &[Field::Number(2)])).await.unwrap();
            let handle = Field::Text(&[0, 128, 255]);
            to.write_all(&request(kind::HANDLE, (&first[1..5]).get_u32(), &[handle])).await.unwrap();
            let closed = packet(&mut from).await.unwrap();
            assert_eq!(closed[5..], [0, 0, 0, 3, 0, 128, 255]);
            to.write_all(&request(kind::STATUS, (&closed[1..5]).get_u32(), &[Field::Number(0)])).await.unwrap();
        });
        let client = Client::begin(ours, Patience::short()).await.unwrap();
        let (one, other) = tokio::join!(client.open("a", READ), client.open("b", READ));
        assert!(other.unwrap_err().is_no_such_file());
        client.close(&one.unwrap()).await.unwrap();
        assert!(matches!(client.open("c", READ).await, Err(Error::Broken(_))), "the server has gone");
    }
}
