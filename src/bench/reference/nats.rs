//! NATS JetStream: its command line, and a client of its text protocol that pipelines requests over one connection.

use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::io::Write as _;
use std::net::SocketAddr;
use std::rc::Rc;

use bytes::{Buf, Bytes, BytesMut};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::sync::{Notify, oneshot};
use tokio::task::JoinSet;

use super::pubsub::{Incoming, Protocol};
use super::{connect, failed, node_name};
use crate::error::BenchError;
use crate::limits::{BENCH_FRAME_BYTES_MAX, BENCH_READ_BYTES};
use crate::pair::Place;
use crate::scan::number;

/// The name of the stream, and the first part of its subjects.
const STREAM: &str = "bench";

/// The arguments of one server. The data directory follows the last.
pub(super) fn arguments(node: usize, places: &[Place]) -> Vec<String> {
    let Place { client, peer, .. } = places[node];
    let routes: Vec<String> = places.iter().map(|place| format!("nats://{}", place.peer)).collect();
    vec![
        format!("--server_name={}", node_name(node)),
        format!("--addr={}", client.ip()),
        format!("--port={}", client.port()),
        "--cluster_name=bench".to_owned(),
        format!("--cluster=nats://{peer}"),
        format!("--routes={}", routes.join(",")),
        "--jetstream".to_owned(),
        "--store_dir".to_owned(),
    ]
}

/// Creates the stream, with file storage. Repeating it does no harm.
pub(super) async fn create_stream(address: SocketAddr, replicas: usize) -> Result<(), BenchError> {
    let subjects = [STREAM.to_owned(), format!("{STREAM}.*")];
    let config = json!({"name": STREAM, "subjects": subjects, "storage": "file", "num_replicas": replicas});
    Client::connect(address).await?.stream_api("CREATE", &config.to_string()).await.map(drop)
}

/// The index of the stream's leader, if it can be reached through every server and all replicas are current.
pub(super) async fn leader_in_sync(addresses: &[SocketAddr]) -> Result<usize, BenchError> {
    let mut info = Value::Null;
    for address in addresses {
        info = Client::connect(*address).await?.stream_api("INFO", "").await?;
    }
    let cluster = &info["cluster"];
    let replicas = cluster["replicas"].as_array().into_iter().flatten();
    let current = replicas.filter(|replica| replica["current"] == true).count();
    (0..addresses.len())
        .find(|node| cluster["leader"] == node_name(*node) && current + 1 == addresses.len())
        .ok_or_else(|| failed("wait until JetStream is in sync", cluster))
}

/// The reply to a publish. One that reports an error has no `seq`, or 0.
#[derive(Deserialize)]
struct Acknowledgement {
    #[serde(default)]
    seq: u64,
}

/// What the requests share with the task that drives the connection.
#[derive(Default)]
struct Shared {
    output: RefCell<Vec<u8>>,
    has_output: Notify,
    waiting: RefCell<HashMap<u64, oneshot::Sender<Bytes>>>,
    closed: Cell<bool>,
}

/// A connection to one server. It closes when this is dropped.
pub(crate) struct Client {
    shared: Rc<Shared>,
    /// Replies come to `INBOX.ID`.
    inbox: String,
    last_id: Cell<u64>,
    _connection: JoinSet<()>,
}

impl Client {
    pub(super) async fn connect(address: SocketAddr) -> Result<Self, BenchError> {
        let (reader, writer) = connect(address).await?.into_split();
        let inbox = format!("_INBOX.{:08x}", uuid::Uuid::new_v4().as_u128() as u32);
        let shared = Rc::new(Shared::default());
        // With `no_responders`, a request that no leader listens for fails at once.
        let options = json!({"verbose": false, "pedantic": false, "headers": true, "no_responders": true});
        shared.queue(format_args!("CONNECT {options}\r\nSUB {inbox}.* 1"));
        let mut task = JoinSet::new();
        task.spawn_local(shared.clone().drive(reader, writer));
        Ok(Self { shared, inbox, last_id: Cell::new(0), _connection: task })
    }

    /// Publishes to the stream, waits for the acknowledgement, and returns the sequence number.
    pub(super) async fn publish(&self, payload: &str) -> Result<u64, BenchError> {
        let reply = self.request(STREAM, payload).await?;
        match serde_json::from_slice(&reply) {
            Ok(Acknowledgement { seq }) if seq > 0 => Ok(seq),
            _ => Err(failed("publish to JetStream", String::from_utf8_lossy(&reply).trim())),
        }
    }

    async fn stream_api(&self, verb: &str, body: &str) -> Result<Value, BenchError> {
        let subject = format!("$JS.API.STREAM.{verb}.{STREAM}");
        let reply = self.request(&subject, body).await?;
        let value = serde_json::from_slice::<Value>(&reply).ok().filter(|value| value["error"].is_null());
        value.ok_or_else(|| failed(&subject, String::from_utf8_lossy(&reply).trim()))
    }

    async fn request(&self, subject: &str, payload: &str) -> Result<Bytes, BenchError> {
        let closed = || failed(subject, "the connection to NATS is closed");
        if self.shared.closed.get() {
            return Err(closed());
        }
        let id = self.last_id.get() + 1;
        self.last_id.set(id);
        let (sender, reply) = oneshot::channel();
        self.shared.waiting.borrow_mut().insert(id, sender);
        self.shared.queue(format_args!("PUB {subject} {}.{id} {}\r\n{payload}", self.inbox, payload.len()));
        reply.await.map_err(|_| closed())
    }
}

impl Shared {
    /// Queues an operation and its final line break.
    fn queue(&self, operation: std::fmt::Arguments<'_>) {
        // Writing to a vector cannot fail.
        let _ = write!(self.output.borrow_mut(), "{operation}\r\n");
        self.has_output.notify_one();
    }

    /// Reads and writes until the connection ends, then fails all requests.
    async fn drive(self: Rc<Self>, reader: OwnedReadHalf, writer: OwnedWriteHalf) {
        tokio::select! {
            _ = self.read(reader) => {}
            _ = self.write(writer) => {}
        }
        self.closed.set(true);
        self.waiting.borrow_mut().clear();
    }

    /// Sends everything that was queued meanwhile with one system call.
    async fn write(&self, mut writer: OwnedWriteHalf) -> std::io::Result<()> {
        let mut batch = Vec::new();
        loop {
            self.has_output.notified().await;
            batch.clear();
            batch = self.output.replace(batch);
            writer.write_all(&batch).await?;
        }
    }

    async fn read(&self, mut reader: OwnedReadHalf) -> std::io::Result<()> {
        let mut input = BytesMut::with_capacity(BENCH_READ_BYTES);
        while input.len() < BENCH_FRAME_BYTES_MAX && reader.read_buf(&mut input).await? > 0 {
            while let Some(operation) = parse(&mut input) {
                match operation {
                    Operation::Reply { id, payload } => {
                        if let Some(sender) = self.waiting.borrow_mut().remove(&id) {
                            // The request may have been given up.
                            let _ = sender.send(payload);
                        }
                    }
                    Operation::Ping => self.queue(format_args!("PONG")),
                    Operation::Message(_) | Operation::Pong | Operation::Other => {}
                }
            }
            input.reserve(BENCH_READ_BYTES / 2);
        }
        Ok(())
    }
}

/// Publishing to the stream with acknowledgements, and plain subscriptions.
pub(super) struct Core;

// Writing to a vector cannot fail.
impl Protocol for Core {
    fn greet(&self, out: &mut Vec<u8>, client: usize, topic: usize) {
        let options = json!({"verbose": false, "pedantic": false});
        let _ = write!(out, "CONNECT {options}\r\nSUB _INBOX.{client}.* 1\r\nSUB {STREAM}.{topic} 2\r\nPING\r\n");
    }

    fn publish(&self, out: &mut Vec<u8>, (client, topic, number): (usize, usize, u32), text: &str) {
        let _ = write!(out, "PUB {STREAM}.{topic} _INBOX.{client}.{number} {}\r\n{text}\r\n", text.len());
    }

    fn take(&self, input: &mut BytesMut, out: &mut Vec<u8>) -> Option<Incoming> {
        Some(match parse(input)? {
            Operation::Message(payload) => Incoming::Message(payload),
            Operation::Reply { payload, .. } if memchr::memmem::find(&payload, b"error").is_none() => Incoming::Stored,
            Operation::Reply { payload, .. } => Incoming::Refused(String::from_utf8_lossy(&payload).into_owned()),
            Operation::Pong => Incoming::Subscribed,
            Operation::Ping => {
                out.extend_from_slice(b"PONG\r\n");
                Incoming::Other
            }
            Operation::Other => Incoming::Other,
        })
    }
}

/// What a server sends.
#[derive(Debug, PartialEq, Eq)]
enum Operation {
    /// `MSG` or `HMSG`. The payload of the latter begins with its headers.
    Reply {
        id: u64,
        payload: Bytes,
    },
    /// `MSG` on a subject of the stream.
    Message(Bytes),
    Ping,
    Pong,
    Other,
}

/// Takes the first operation out of `input`, if it is complete.
fn parse(input: &mut BytesMut) -> Option<Operation> {
    let line_bytes = memchr::memchr(b'\n', input)? + 1;
    let line = input[..line_bytes].trim_ascii_end();
    let Some((id, payload_bytes)) = reply_line(line) else {
        let operation = match line {
            b"PING" => Operation::Ping,
            b"PONG" => Operation::Pong,
            _ => Operation::Other,
        };
        input.advance(line_bytes);
        return Some(operation);
    };
    if input.len() - line_bytes < payload_bytes.saturating_add(2) {
        return None;
    }
    let is_message = line.strip_prefix(b"MSG ").is_some_and(|subject| subject.starts_with(STREAM.as_bytes()));
    input.advance(line_bytes);
    let payload = input.split_to(payload_bytes).freeze();
    input.advance(2);
    Some(if is_message { Operation::Message(payload) } else { Operation::Reply { id, payload } })
}

/// The request's id and the payload's length in `MSG INBOX.ID SID [REPLY] BYTES`, or in `HMSG`, which ends alike.
fn reply_line(line: &[u8]) -> Option<(u64, usize)> {
    let mut words = line.strip_prefix(b"MSG ").or_else(|| line.strip_prefix(b"HMSG "))?.split(|byte| *byte == b' ');
    let id = number(words.next()?.rsplit(|byte| *byte == b'.').next()?)?;
    Some((id, number(words.next_back()?)? as usize))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_are_parsed_however_the_bytes_arrive() {
        // As nats-server 2.9.10 writes them: a reply from another server has two spaces before its length.
        let sent = b"INFO {\"port\":1} \r\nMSG _INBOX.x.7 1  23\r\n{\"stream\":\"B\", \"seq\":2}\r\nPING\r\n\
            HMSG _INBOX.x.8 1 16 16\r\nNATS/1.0 503\r\n\r\n\r\n";
        let expected = [
            Operation::Other,
            Operation::Reply { id: 7, payload: Bytes::from_static(b"{\"stream\":\"B\", \"seq\":2}") },
            Operation::Ping,
            Operation::Reply { id: 8, payload: Bytes::from_static(b"NATS/1.0 503\r\n\r\n") },
        ];
        for size in 1..=sent.len() {
            let (mut input, mut parsed) = (BytesMut::new(), Vec::new());
            for chunk in sent.chunks(size) {
                input.extend_from_slice(chunk);
                parsed.extend(std::iter::from_fn(|| parse(&mut input)));
            }
            assert!(parsed == expected && input.is_empty(), "chunks of {size}: {parsed:?}");
        }
    }
}
