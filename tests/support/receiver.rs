//! A program that is told things: a real HTTP server on loopback, which checks every signature and can be away, slow or broken.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU16, AtomicU64, Ordering};
use std::time::Duration;

use data_encoding::BASE64;
use http_body_util::{BodyExt as _, Full};
use hyper::body::{Bytes, Incoming};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use parking_lot::Mutex;
use serde_json::Value;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

use super::wait::until;

/// What was posted.
#[derive(Clone, Debug)]
pub(crate) struct Got {
    /// Its `webhook-id`.
    pub(crate) id: String,
    /// Where.
    pub(crate) path: String,
    /// What was answered to it.
    pub(crate) status: u16,
    /// The JSON.
    pub(crate) body: Value,
}

#[derive(Default)]
struct State {
    got: Mutex<Vec<Got>>,
    secret: Mutex<Vec<u8>>,
    status: AtomicU16,
    delay_ms: AtomicU64,
    answer: Mutex<(String, String)>,
}

/// The receiver. It is away when this is dropped.
pub(crate) struct Receiver {
    address: SocketAddr,
    state: Arc<State>,
    listening: Option<JoinHandle<()>>,
}

impl Drop for Receiver {
    fn drop(&mut self) {
        self.leave();
    }
}

impl Receiver {
    /// Listens on a free port.
    pub(crate) async fn start() -> Self {
        let state = Arc::new(State::default());
        state.status.store(200, Ordering::Relaxed);
        let mut receiver =
            Self { address: ([127, 0, 0, 1], super::server::free_port()).into(), state, listening: None };
        receiver.come_back().await;
        receiver
    }

    /// Where it is, with a path that nobody else may learn.
    pub(crate) fn url(&self) -> String {
        format!("http://{}/hooks/hidden", self.address)
    }

    /// What an administrator allows.
    pub(crate) fn allowed(&self) -> String {
        self.address.to_string()
    }

    /// Believes what is signed with this.
    pub(crate) fn trust(&self, secret: &Value) {
        let secret = secret.as_str().unwrap().strip_prefix("whsec_").unwrap();
        *self.state.secret.lock() = BASE64.decode(secret.as_bytes()).unwrap();
    }

    /// Answers so from now on.
    pub(crate) fn answer(&self, status: u16, delay_ms: u64) {
        self.state.status.store(status, Ordering::Relaxed);
        self.state.delay_ms.store(delay_ms, Ordering::Relaxed);
    }

    /// Says this from now on.
    pub(crate) fn say(&self, content_type: &str, body: &str) {
        *self.state.answer.lock() = (content_type.to_owned(), body.to_owned());
    }

    /// Nobody listens any more, and open connections break.
    pub(crate) fn leave(&mut self) {
        self.listening.take().iter().for_each(JoinHandle::abort);
    }

    /// Listens again where it was.
    pub(crate) async fn come_back(&mut self) {
        let listener = until("the port is free", async || TcpListener::bind(self.address).await.ok()).await;
        let state = Arc::clone(&self.state);
        self.listening = Some(tokio::spawn(async move {
            // They end with the one that listens.
            let mut open = tokio::task::JoinSet::new();
            while let Ok((stream, _)) = listener.accept().await {
                let state = Arc::clone(&state);
                let service = service_fn(move |request| take(Arc::clone(&state), request));
                open.spawn(http1::Builder::new().serve_connection(TokioIo::new(stream), service));
            }
        }));
    }

    /// All that was posted.
    pub(crate) fn got(&self) -> Vec<Got> {
        self.state.got.lock().clone()
    }

    /// What was taken, each event once, in the order in which it first came.
    pub(crate) fn taken(&self) -> Vec<Got> {
        let mut taken: Vec<Got> = Vec::new();
        for got in self.got() {
            if got.status == 200 && !taken.iter().any(|other| other.id == got.id) {
                taken.push(got);
            }
        }
        taken
    }

    /// The texts of the messages that were taken, once there are so many.
    pub(crate) async fn texts(&self, count: usize) -> Vec<String> {
        let what = format!("{count} messages arrive");
        let all = until(&what, async || {
            let taken = self.taken();
            (taken.len() >= count).then_some(taken)
        });
        let text = |got: Got| got.body["data"]["message"]["body"].as_str().unwrap_or_default().to_owned();
        all.await.into_iter().map(text).collect()
    }
}

async fn take(state: Arc<State>, request: Request<Incoming>) -> Result<Response<Full<Bytes>>, Infallible> {
    let (parts, body) = request.into_parts();
    let header =
        |name: &str| parts.headers.get(name).map(|value| value.to_str().unwrap().to_owned()).unwrap_or_default();
    let (id, timestamp, signature) = (header("webhook-id"), header("webhook-timestamp"), header("webhook-signature"));
    let Ok(body) = body.collect().await else { return Ok(Response::default()) };
    let body = body.to_bytes();
    let key = ring::hmac::Key::new(ring::hmac::HMAC_SHA256, &state.secret.lock());
    let signed = [format!("{id}.{timestamp}.").as_bytes(), &body].concat();
    let tag = signature.strip_prefix("v1,").and_then(|tag| BASE64.decode(tag.as_bytes()).ok()).unwrap_or_default();
    let genuine = ring::hmac::verify(&key, &signed, &tag).is_ok();
    tokio::time::sleep(Duration::from_millis(state.delay_ms.load(Ordering::Relaxed))).await;
    let status = if genuine { state.status.load(Ordering::Relaxed) } else { 401 };
    let json = serde_json::from_slice(&body).unwrap_or_default();
    state.got.lock().push(Got { id, path: parts.uri.to_string(), status, body: json });
    let (content_type, text) = state.answer.lock().clone();
    let response = Response::builder().status(status).header("content-type", content_type);
    // Whoever follows this finds nothing but a test that fails.
    Ok(response.header("location", "/elsewhere").body(Full::new(text.into())).unwrap())
}
