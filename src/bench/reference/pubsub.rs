//! Clients of a broker, one connection each, with the same texts, windows and counters as Holdfast's.

use std::collections::VecDeque;
use std::rc::Rc;
use std::time::{Duration, Instant};

use bytes::{Bytes, BytesMut};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::Notify;
use tokio::task::JoinSet;

use super::broker::Running;
use super::{connect, failed, in_time};
use crate::error::BenchError;
use crate::limits::{BENCH_DRAIN_SECONDS_MAX, BENCH_TRY_MS};
use crate::scan::timestamp;
use crate::station::{Body, Gate};
use crate::stats::{Latency, Phase, Stats, add};

/// The room in a connection's buffer before each read.
const READ_BYTES: usize = 32 * 1024;

/// What a broker sends.
pub(crate) enum Incoming {
    /// The subscription is in effect.
    Subscribed,
    /// The oldest unacknowledged publish is acknowledged.
    Stored,
    /// A message of the subscribed topic.
    Message(Bytes),
    Refused(String),
    Other,
}

/// How a client talks to a broker. Clients and topics are numbered.
pub(crate) trait Protocol {
    /// Signs in, and subscribes to one topic.
    fn greet(&self, out: &mut Vec<u8>, client: usize, topic: usize);
    /// Publishes a text. `from` is the client, the topic, and the number of the client's message.
    fn publish(&self, out: &mut Vec<u8>, from: (usize, usize, u32), text: &str);
    /// Takes the first complete packet out of `input`, and queues the answer that it needs.
    fn take(&self, input: &mut BytesMut, out: &mut Vec<u8>) -> Option<Incoming>;
}

/// What one client does.
pub(crate) struct Part {
    /// The topic that it subscribes to.
    pub hears: usize,
    /// The topic that it publishes to, if any.
    pub says: Option<usize>,
    /// How many publishes may be unacknowledged.
    pub window: usize,
    /// Holds a sender back until its receivers have followed.
    pub gate: Option<Rc<Gate>>,
    /// Makes it look at the phase and the gate again.
    pub wake: Rc<Notify>,
}

struct Client {
    index: usize,
    part: Part,
    body: Body,
    protocol: &'static dyn Protocol,
    stats: Rc<Stats>,
    stream: TcpStream,
    input: BytesMut,
    output: Vec<u8>,
    text: String,
    sent: u32,
    /// When each unacknowledged publish was due.
    pending: VecDeque<u64>,
    is_subscribed: bool,
}

/// All clients. They end when this is dropped.
pub(crate) struct Clients {
    pub stats: Rc<Stats>,
    wakes: Vec<Rc<Notify>>,
    tasks: JoinSet<()>,
}

impl Clients {
    /// Connects and subscribes them. Texts with a timestamp measure the latency of deliveries.
    pub(crate) async fn open(broker: &Running, parts: Vec<Part>, body: Body) -> Result<Self, BenchError> {
        let stats = Rc::new(Stats::new(if body.timestamp { Latency::Delivery } else { Latency::Answer }));
        let mut all = Self { stats: stats.clone(), wakes: Vec::new(), tasks: JoinSet::new() };
        for (index, part) in parts.into_iter().enumerate() {
            let mut output = Vec::new();
            broker.protocol.greet(&mut output, index, part.hears);
            all.wakes.push(part.wake.clone());
            let mut client = Client {
                index,
                part,
                body,
                protocol: broker.protocol,
                stats: stats.clone(),
                stream: connect(broker.address).await?,
                input: BytesMut::new(),
                output,
                text: String::new(),
                sent: 0,
                pending: VecDeque::new(),
                is_subscribed: false,
            };
            while !client.is_subscribed {
                in_time(client.turn()).await?;
            }
            all.tasks.spawn_local(async move { while client.stats.clone().fault_if(client.turn().await).is_some() {} });
        }
        Ok(all)
    }

    /// Goes to another phase and wakes all.
    pub(crate) fn enter(&self, phase: Phase) {
        self.stats.enter(phase);
        self.wakes.iter().for_each(|wake| wake.notify_one());
    }

    /// Waits, for a bounded time, until each message has reached `receivers` clients. Returns how many deliveries are missing.
    pub(crate) async fn drain(&self, receivers: u64) -> u64 {
        let (stats, end) = (&self.stats, Instant::now() + Duration::from_secs(BENCH_DRAIN_SECONDS_MAX));
        let missing = || (stats.acknowledged.get() * receivers).saturating_sub(stats.delivered.get());
        while stats.unanswered.get() + missing() > 0 && Instant::now() < end {
            tokio::time::sleep(Duration::from_millis(BENCH_TRY_MS)).await;
        }
        missing()
    }
}

impl Client {
    /// Writes what may be written, then waits for input or a wake-up.
    async fn turn(&mut self) -> Result<(), BenchError> {
        let broken = |error| BenchError::io("talk to the broker", &error);
        self.top_up();
        self.stream.write_all(&self.output).await.map_err(broken)?;
        self.output.clear();
        self.input.reserve(READ_BYTES);
        tokio::select! {
            biased;
            count = self.stream.read_buf(&mut self.input) => if count.map_err(broken)? == 0 {
                return Err(failed("talk to the broker", "it closed the connection"));
            },
            () = self.part.wake.notified() => {}
        }
        let mut read_ns = None;
        while let Some(incoming) = self.protocol.take(&mut self.input, &mut self.output) {
            match incoming {
                Incoming::Subscribed => self.is_subscribed = true,
                Incoming::Stored => {
                    let due_ns = self.pending.pop_front().ok_or_else(|| failed("publish", "acknowledged twice"))?;
                    self.stats.unanswered.set(self.stats.unanswered.get() - 1);
                    self.stats.acknowledge(due_ns);
                }
                Incoming::Message(text) => {
                    self.stats.deliver_with(if self.body.timestamp { timestamp(&text) } else { None }, &mut read_ns);
                    self.part.gate.iter().for_each(|gate| gate.deliver());
                }
                Incoming::Refused(why) => return Err(failed("talk to the broker", why)),
                Incoming::Other => {}
            }
        }
        Ok(())
    }

    fn top_up(&mut self) {
        let Part { says: Some(topic), window, gate, .. } = &self.part else { return };
        while self.stats.is_sending() && self.pending.len() < *window && gate.as_ref().is_none_or(|gate| gate.is_open())
        {
            let due_ns = self.stats.now_ns();
            self.text.clear();
            self.body.write(&mut self.text, (self.index as u128) << 32 | u128::from(self.sent), due_ns);
            self.protocol.publish(&mut self.output, (self.index, *topic, self.sent), &self.text);
            self.sent += 1;
            self.pending.push_back(due_ns);
            add(&self.stats.unanswered, 1);
            gate.iter().for_each(|gate| add(&gate.sent, 1));
        }
    }
}
