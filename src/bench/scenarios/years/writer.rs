//! Writes the mix through the API, in rounds. A round has new posts and whatever the responses of the last round led to: reactions,
//! threads, replies, edits and read marks. All of a round's requests are independent, so thousands share one fsync.

use std::cell::RefCell;
use std::time::{Duration, Instant};

use futures_util::future::{try_join, try_join_all};
use hyper::Method;
use serde::Deserialize;
use serde_json::json;

use super::history::{Expected, History, Sample};
use super::mix::{self, FILE_BYTES, FILE_EVERY, Post};
use crate::archive::Noise;
use crate::client::{Call, Http};
use crate::error::BenchError;
use crate::limits::{
    BENCH_DRAIN_SECONDS_MAX, BENCH_FILL_WINDOW, BENCH_YEARS_HTTP_CONNECTIONS, BENCH_YEARS_ROUND_MESSAGES,
    BENCH_YEARS_SAMPLES,
};
use crate::scan::as_number;
use crate::scenarios::Run;
use crate::scenarios::grow::files::send_file;
use crate::server::Target;
use crate::socket::{Hello, Socket, Turn, shared_buffer};
use crate::text::Picker;

/// A request on a person's WebSocket.
#[derive(Clone, Copy)]
enum SocketOp {
    Send(Post),
    Edit { post: Post, seq: u64 },
    Reply { post: Post, thread: u64, index: u64 },
    Read { stream: u64, seq: u64 },
}

/// A request that only HTTP has.
enum HttpOp {
    SendFile(Post),
    React { post: Post, seq: u64 },
    OpenThread { post: Post, seq: u64 },
}

#[derive(Deserialize)]
struct Response<'a> {
    id: &'a str,
    ok: Option<Acknowledgement>,
    error: Option<serde_json::Value>,
}

#[derive(Deserialize)]
struct Acknowledgement {
    #[serde(default)]
    seq: u64,
}

/// The requests of the next round, and the record of what was acknowledged.
struct Writer<'a> {
    history: &'a mut History,
    /// By person.
    socket_ops: Vec<Vec<SocketOp>>,
    http_ops: Vec<HttpOp>,
    /// Messages between two samples.
    sample_every: u64,
    client_ids: Picker,
}

/// Adds `count` messages, a whole number of blocks, to the history.
pub(super) async fn write(run: &mut Run<'_>, history: &mut History, count: u64) -> Result<(), BenchError> {
    let (buffer, mut sockets) = (shared_buffer(), Vec::new());
    for person in &history.people {
        let hello = Hello { token: &person.token, pos: None, source: None };
        sockets.push(Socket::connect_with(&run.target.nodes.endpoint(), (&hello, "?selective=true"), &buffer).await?.0);
    }
    let mut connections: Vec<Option<Http>> = (0..BENCH_YEARS_HTTP_CONNECTIONS).map(|_| None).collect();
    let (first, end, started) = (history.messages, history.messages + count, Instant::now());
    let writer = RefCell::new(Writer {
        history,
        socket_ops: vec![Vec::new(); sockets.len()],
        http_ops: Vec::new(),
        sample_every: end.div_ceil(BENCH_YEARS_SAMPLES).next_multiple_of(FILE_EVERY),
        client_ids: Picker::new(first),
    });
    for from in (first..).step_by(BENCH_YEARS_ROUND_MESSAGES as usize) {
        let (socket_ops, http_ops) = writer.borrow_mut().take_round(from..end.min(from + BENCH_YEARS_ROUND_MESSAGES));
        if http_ops.is_empty() && socket_ops.iter().all(Vec::is_empty) {
            break;
        }
        let http_ops = RefCell::new(http_ops);
        let exchanges = sockets.iter_mut().zip(socket_ops).map(|(socket, ops)| exchange(socket, ops, &writer));
        let calls = connections.iter_mut().map(|http| call_all(&run.target, http, &http_ops, &writer));
        try_join(try_join_all(exchanges), try_join_all(calls)).await?;
        let done = writer.borrow().history.messages - first;
        let rate = done as f64 / started.elapsed().as_secs_f64();
        run.progress.say(|| format!("{done} of {count} messages stored, {rate:.0}/s"));
    }
    Ok(())
}

fn failed(detail: impl Into<String>) -> BenchError {
    BenchError::Protocol { op: "store the history".to_owned(), detail: detail.into() }
}

/// Makes one person's requests of a round, and repeats those for which the server was too busy.
async fn exchange(socket: &mut Socket, ops: Vec<SocketOp>, writer: &RefCell<Writer<'_>>) -> Result<(), BenchError> {
    let (mut unsent, mut unanswered): (Vec<usize>, usize) = ((0..ops.len()).rev().collect(), 0);
    while unanswered > 0 || !unsent.is_empty() {
        while unanswered < BENCH_FILL_WINDOW
            && let Some(id) = unsent.pop()
        {
            socket.out.text(writer.borrow_mut().encode(id, ops[id]).as_bytes());
            unanswered += 1;
        }
        let turn = socket.turn(|_, payload| {
            // Most frames are events, which are not parsed.
            if !payload.starts_with(br#"{"id":"#) {
                return Ok(());
            }
            let unexpected = || failed(String::from_utf8_lossy(payload));
            let response: Response<'_> = serde_json::from_slice(payload).map_err(|_| unexpected())?;
            let id = response.id.parse::<usize>().ok().filter(|id| *id < ops.len()).ok_or_else(unexpected)?;
            match (response.ok, response.error) {
                (Some(ok), _) => writer.borrow_mut().acknowledge(ops[id], ok.seq),
                (_, Some(error)) if error["code"] == "busy" => unsent.push(id),
                _ => return Err(unexpected()),
            }
            unanswered -= 1;
            Ok(())
        });
        let turn = tokio::time::timeout(Duration::from_secs(BENCH_DRAIN_SECONDS_MAX), turn).await;
        if let Turn::Closed(code) = turn.map_err(|_| failed("the server does not respond"))?? {
            return Err(failed(format!("a WebSocket was closed: {code:?}")));
        }
    }
    Ok(())
}

/// Takes HTTP requests from a round's queue until it is empty.
async fn call_all(
    target: &Target,
    connection: &mut Option<Http>,
    ops: &RefCell<Vec<HttpOp>>,
    writer: &RefCell<Writer<'_>>,
) -> Result<(), BenchError> {
    loop {
        let Some(op) = ops.borrow_mut().pop() else { return Ok(()) };
        let mut http = match connection.take().filter(Http::is_open) {
            Some(http) => http,
            None => target.http().await?,
        };
        call(&mut http, op, writer).await?;
        *connection = Some(http);
    }
}

async fn call(http: &mut Http, op: HttpOp, writer: &RefCell<Writer<'_>>) -> Result<(), BenchError> {
    let token = |person: usize| writer.borrow().history.people[person].token.clone();
    match op {
        HttpOp::SendFile(post) => {
            let channel = writer.borrow().channel(post);
            let file = send_file(http, &token(post.sender), channel, Noise::new(post.number, FILE_BYTES)).await?;
            let mut writer = writer.borrow_mut();
            writer.count(post);
            writer.history.files += 1;
            if post.number % writer.sample_every < FILE_EVERY {
                let expected = Expected::Hash(file.hash.to_string());
                writer.history.samples.push(Sample { reader: post.other, path: file.path, expected });
            }
        }
        HttpOp::React { post, seq } => {
            let (path, token) = (writer.borrow().path(post, seq) + "/reactions/%F0%9F%91%8D", token(post.other));
            http.call_bytes(&Call { method: Method::PUT, ..Call::get(&path, &token) }, &[], bytes::Bytes::new())
                .await?;
        }
        HttpOp::OpenThread { post, seq } => {
            let (path, token) = (writer.borrow().path(post, seq) + "/thread", token(post.other));
            let opened = http.call(Call { method: Method::POST, ..Call::get(&path, &token) }).await?;
            let thread = as_number(&opened["root"]["thread"]["id"]).ok_or_else(|| failed(opened.to_string()))?;
            for (index, person) in (0..post.replies()).zip([post.other, post.sender].into_iter().cycle()) {
                writer.borrow_mut().socket_ops[person].push(SocketOp::Reply { post, thread, index });
            }
        }
    }
    Ok(())
}

impl Writer<'_> {
    /// Adds the posts among `numbers` to the queued requests, and takes them all.
    fn take_round(&mut self, numbers: std::ops::Range<u64>) -> (Vec<Vec<SocketOp>>, Vec<HttpOp>) {
        for post in mix::posts(self.history, numbers) {
            if post.is_file() {
                self.http_ops.push(HttpOp::SendFile(post));
            } else {
                self.socket_ops[post.sender].push(SocketOp::Send(post));
            }
        }
        (self.socket_ops.iter_mut().map(std::mem::take).collect(), std::mem::take(&mut self.http_ops))
    }

    fn channel(&self, post: Post) -> u64 {
        self.history.conversations[post.conversation].id
    }

    fn path(&self, post: Post, seq: u64) -> String {
        format!("/api/v1/channels/{}/messages/{seq}", self.channel(post))
    }

    fn encode(&mut self, id: usize, op: SocketOp) -> String {
        let random = u128::from(self.client_ids.next()) << 64 | u128::from(self.client_ids.next());
        let client_id = uuid::Builder::from_random_bytes(random.to_le_bytes()).into_uuid();
        let send = |body: String| format!(r#""op":"send","client_id":"{client_id}","body":{}"#, json!(body));
        let (stream, fields) = match op {
            SocketOp::Send(post) => (self.channel(post), send(post.body(self.history, 1))),
            SocketOp::Reply { post, thread, index } => (thread, send(post.reply_body(index))),
            SocketOp::Edit { post, seq } => {
                let body = json!(post.body(self.history, 2));
                (self.channel(post), format!(r#""op":"edit","seq":{seq},"version":1,"body":{body}"#))
            }
            SocketOp::Read { stream, seq } => (stream, format!(r#""op":"read","seq":{seq}"#)),
        };
        format!(r#"{{"id":"{id}","channel_id":"{stream}",{fields}}}"#)
    }

    fn count(&mut self, post: Post) {
        self.history.messages += 1;
        self.history.conversations[post.conversation].messages += 1;
    }

    fn acknowledge(&mut self, op: SocketOp, seq: u64) {
        match op {
            SocketOp::Send(post) => self.follow_up(post, seq),
            SocketOp::Reply { post, thread, .. } => {
                self.history.messages += 1;
                if seq == post.replies() {
                    for person in [post.sender, post.other] {
                        self.socket_ops[person].push(SocketOp::Read { stream: thread, seq });
                    }
                }
            }
            SocketOp::Edit { .. } | SocketOp::Read { .. } => {}
        }
    }

    fn follow_up(&mut self, post: Post, seq: u64) {
        self.count(post);
        let stream = self.channel(post);
        self.socket_ops[post.sender].extend(post.is_edited().then_some(SocketOp::Edit { post, seq }));
        self.socket_ops[post.other].extend(post.is_marked_read().then_some(SocketOp::Read { stream, seq }));
        self.http_ops.extend(post.has_reaction().then_some(HttpOp::React { post, seq }));
        self.http_ops.extend((post.replies() > 0).then_some(HttpOp::OpenThread { post, seq }));
        // The first post of a block has every feature.
        if post.number.is_multiple_of(self.sample_every) {
            let fields = [
                ("/body", json!(post.body(self.history, 2))),
                ("/mentions/0/user_id", json!(self.history.people[post.other].id)),
                ("/reactions/0/count", json!(1)),
                ("/thread/last_seq", json!(post.replies())),
            ];
            let expected = Expected::Fields(fields.map(|(pointer, value)| (pointer.to_owned(), value)).into());
            let path = self.path(post, seq);
            self.history.samples.push(Sample { reader: post.other, path, expected });
        }
    }
}
