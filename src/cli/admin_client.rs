//! Talks to the running server over its admin socket: HTTP/1.1 on `<data>/run/admin.sock`, which only the server's user can open.
//! Must never open the data directory itself: the server owns it while it runs.

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use bytes::Bytes;
use holdfast_admin::update::service_data;
use holdfast_base::http::{full_body, handshake};
use holdfast_base::ops::datadir::{admin_socket, with_short_path};
use holdfast_base::ops::startup;
use http_body_util::{BodyExt, Limited};
use hyper::body::Incoming;
use hyper::header::{CONTENT_TYPE, HOST};
use hyper::{Method, Request, Response, StatusCode};
use serde::Deserialize;
use serde_json::Value;
use tokio::net::UnixStream;

use super::CliError;
use super::output::complain;
use crate::limits::{ADMIN_ANSWER_BYTES_MAX, ADMIN_REQUEST_TIMEOUT_SECONDS};

/// Why a request to the running server failed.
#[derive(Debug)]
pub enum AdminError {
    /// No server listens on the socket.
    NotRunning {
        /// The data directory.
        data: PathBuf,
        /// How far it is, if one is starting.
        starting: Option<startup::Progress>,
    },
    /// This user may not open the socket.
    Forbidden {
        /// The socket.
        socket: PathBuf,
    },
    /// The server refused, and said why.
    Problem(Box<Problem>),
    /// The connection broke, the answer took too long, or it was no answer of ours.
    Broken {
        /// The socket.
        socket: PathBuf,
        /// What happened.
        reason: String,
    },
}

/// An RFC 9457 problem as the server sends it. Unknown members are ignored: a newer server may say more.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct Problem {
    /// The HTTP status.
    pub status: u16,
    /// The stable code.
    pub code: String,
    /// The kind of problem in a few words.
    pub title: String,
    /// This problem in a sentence.
    pub detail: String,
    /// What the operator can do.
    pub hint: Option<String>,
    /// The id under which the server's log tells more.
    pub request_id: Option<String>,
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let title = if self.title.is_empty() { "the server rejected the request" } else { &self.title };
        if !self.detail.is_empty() && self.detail != self.title {
            write!(f, "{}: {}", title.trim_end_matches('.'), self.detail)?;
        } else {
            f.write_str(title)?;
        }
        let code = if self.code.is_empty() { "no code" } else { &self.code };
        write!(f, " [{code}, status {}", self.status)?;
        if let Some(id) = &self.request_id {
            write!(f, ", request {id}")?;
        }
        f.write_str("]")?;
        self.hint.as_ref().map_or(Ok(()), |hint| write!(f, "\n  hint: {hint}"))
    }
}

/// Where to run a command that a standby has refused.
fn active_node_hint(problem: &[u8]) -> Option<String> {
    let problem: Value = serde_json::from_slice(problem).ok()?;
    let active = problem["active"].as_str()?;
    Some(format!("run the command on the active node, {active}; if that is down, `holdfast status` says what to do"))
}

impl fmt::Display for AdminError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AdminError::NotRunning { starting: Some(progress), .. } => write!(f, "the server is starting: {progress}"),
            AdminError::NotRunning { data, .. } if *data == service_data(Path::new("/")) => f.write_str(
                "no server is running on this data directory: start it with systemctl enable --now holdfast; if it does not stay up, \
                 holdfast doctor says why",
            ),
            AdminError::NotRunning { data, .. } => {
                let data = data.display();
                write!(f, "no server is running on this data directory: start it with holdfast serve --data {data}")
            }
            AdminError::Forbidden { socket } => {
                write!(f, "permission denied for {}: run the command as the server's user", socket.display())
            }
            AdminError::Problem(problem) => write!(f, "{problem}"),
            AdminError::Broken { socket, reason } => {
                write!(f, "the server on {} sent an invalid response: {reason}; see its log", socket.display())
            }
        }
    }
}

impl std::error::Error for AdminError {}

impl From<AdminError> for CliError {
    fn from(error: AdminError) -> Self {
        CliError::failed(error)
    }
}

/// A client of the server that runs on one data directory.
#[derive(Clone, Debug)]
pub(crate) struct AdminClient {
    data: PathBuf,
    socket: PathBuf,
    timeout: Duration,
}

impl AdminClient {
    /// A client for `data`. Connects when it is asked something.
    pub(crate) fn new(data: &Path) -> AdminClient {
        AdminClient {
            data: data.to_owned(),
            socket: admin_socket(data),
            timeout: Duration::from_secs(ADMIN_REQUEST_TIMEOUT_SECONDS),
        }
    }

    /// Changes how long the server may be unresponsive.
    pub(crate) fn with_timeout(self, timeout: Duration) -> AdminClient {
        AdminClient { timeout, ..self }
    }

    /// Sends one request and gives the JSON of the answer ([`Value::Null`] when there is none).
    ///
    /// `path` is absolute, with its query; `json` becomes the body.
    pub(crate) async fn request(&self, method: Method, path: &str, json: Option<&Value>) -> Result<Value, AdminError> {
        let body = self.request_bytes(method, path, json).await?;
        if body.is_empty() {
            return Ok(Value::Null);
        }
        serde_json::from_slice(&body).map_err(|error| self.broken(format!("not JSON: {error}")))
    }

    /// The same with the answer as it came. Waits as long as the server is responsive: it ends a request that makes no progress itself.
    pub(crate) async fn request_bytes(
        &self,
        method: Method,
        path: &str,
        json: Option<&Value>,
    ) -> Result<Bytes, AdminError> {
        let unresponsive = async {
            let started = Instant::now();
            tokio::time::sleep(self.timeout).await;
            while let Ok(Ok(_)) = tokio::time::timeout(self.timeout, self.exchange(Method::GET, "/healthz", None)).await
            {
                complain(&format!("Still waiting for the server after {} s.", started.elapsed().as_secs()));
                tokio::time::sleep(self.timeout).await;
            }
            self.broken(format!("no response within {} s", started.elapsed().as_secs()))
        };
        tokio::select! {
            answer = self.exchange(method, path, json) => answer,
            error = Box::pin(unresponsive) => Err(error),
        }
    }

    /// The same from a thread without a runtime: what commands call.
    pub(crate) fn request_blocking(
        &self,
        method: Method,
        path: &str,
        json: Option<&Value>,
    ) -> Result<Value, AdminError> {
        self.block_on(self.request(method, path, json))
    }

    /// Posts raw bytes, from a thread without a runtime.
    pub(crate) fn post_bytes_blocking(&self, path: &str, body: Bytes) -> Result<Bytes, AdminError> {
        self.block_on(async {
            let sent =
                tokio::time::timeout(self.timeout, self.send(Method::POST, path, "application/octet-stream", body));
            self.whole(sent.await.map_err(|error| self.broken(error))??).await
        })
    }

    /// A document of the server as it came, from a thread without a runtime.
    pub(crate) fn get_bytes_blocking(&self, path: &str) -> Result<Bytes, AdminError> {
        self.block_on(self.request_bytes(Method::GET, path, None))
    }

    /// A document of any length, handed over piece by piece until `take` wants no more, from a thread without a runtime.
    pub(crate) fn get_pieces_blocking(
        &self,
        path: &str,
        take: &mut dyn FnMut(&[u8]) -> Result<bool, CliError>,
    ) -> Result<(), CliError> {
        let pieces = async {
            let limit = Duration::from_secs(ADMIN_REQUEST_TIMEOUT_SECONDS);
            let silent = |_| self.broken(format!("no data received for {ADMIN_REQUEST_TIMEOUT_SECONDS} s"));
            let answer = tokio::time::timeout(limit, self.open(Method::GET, path, None)).await.map_err(silent)??;
            if !answer.status().is_success() {
                return self.whole(answer).await.map(drop).map_err(CliError::from);
            }
            let mut body = answer.into_body();
            while let Some(frame) = tokio::time::timeout(limit, body.frame()).await.map_err(silent)? {
                let frame = frame.map_err(|error| self.broken(error))?;
                if let Some(piece) = frame.data_ref()
                    && !take(piece)?
                {
                    break;
                }
            }
            Ok(())
        };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        runtime.map_err(|error| self.broken(error))?.block_on(pieces)
    }

    fn block_on<T>(&self, asked: impl Future<Output = Result<T, AdminError>>) -> Result<T, AdminError> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        runtime.map_err(|error| self.broken(error))?.block_on(asked)
    }

    async fn exchange(&self, method: Method, path: &str, json: Option<&Value>) -> Result<Bytes, AdminError> {
        let answer = self.open(method, path, json).await?;
        self.whole(answer).await
    }

    /// Sends a request and gives the answer with its body still to come.
    async fn open(&self, method: Method, path: &str, json: Option<&Value>) -> Result<Response<Incoming>, AdminError> {
        self.send(method, path, "application/json", json.map(Value::to_string).unwrap_or_default().into()).await
    }

    async fn send(
        &self,
        method: Method,
        path: &str,
        media_type: &str,
        body: Bytes,
    ) -> Result<Response<Incoming>, AdminError> {
        let stream = with_short_path(&self.socket, |path| std::os::unix::net::UnixStream::connect(path))
            .flatten()
            .and_then(|stream| {
                stream.set_nonblocking(true)?;
                UnixStream::from_std(stream)
            })
            .map_err(|error| self.connect_error(&error))?;
        let mut sender = handshake(stream).await.map_err(|error| self.broken(error))?;
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header(HOST, "localhost")
            .header(CONTENT_TYPE, media_type)
            .body(full_body(body))
            .map_err(|error| self.broken(error))?;
        sender.send_request(request).await.map_err(|error| self.broken(error))
    }

    async fn whole(&self, answer: Response<Incoming>) -> Result<Bytes, AdminError> {
        let status = answer.status();
        let bytes = Limited::new(answer.into_body(), ADMIN_ANSWER_BYTES_MAX)
            .collect()
            .await
            .map_err(|error| self.broken(error))?
            .to_bytes();
        self.judge(status, bytes)
    }

    fn judge(&self, status: StatusCode, body: Bytes) -> Result<Bytes, AdminError> {
        if status.is_success() {
            return Ok(body);
        }
        match serde_json::from_slice::<Problem>(&body) {
            Ok(problem) => {
                let hint = problem.hint.or_else(|| active_node_hint(&body));
                Err(AdminError::Problem(Box::new(Problem { status: status.as_u16(), hint, ..problem })))
            }
            Err(_) => Err(self.broken(format!("status {status}"))),
        }
    }

    fn connect_error(&self, error: &io::Error) -> AdminError {
        match error.kind() {
            // Refused: the socket file of a server that was killed.
            io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused => {
                AdminError::NotRunning { data: self.data.clone(), starting: startup::read(&self.data) }
            }
            io::ErrorKind::PermissionDenied => AdminError::Forbidden { socket: self.socket.clone() },
            _ => self.broken(error),
        }
    }

    fn broken(&self, reason: impl fmt::Display) -> AdminError {
        AdminError::Broken { socket: self.socket.clone(), reason: reason.to_string() }
    }
}

#[cfg(test)]
mod tests {
    use axum::Json;
    use axum::http::header;
    use axum::response::IntoResponse;
    use axum::routing::{get, post};
    use serde_json::json;
    use tokio::net::UnixListener;

    use super::*;

    /// A real server on a real socket, as the node will run it.
    async fn serve(data: &Path) -> tokio::task::JoinHandle<io::Result<()>> {
        std::fs::create_dir_all(data.join("run")).unwrap();
        let refuse = || async {
            let body = json!({
                "type": "about:blank", "title": "Name taken.", "detail": "there is a user lilei", "code": "name_taken",
                "hint": "choose another name", "request_id": "abc", "new_member": 1
            });
            (StatusCode::CONFLICT, [(header::CONTENT_TYPE, "application/problem+json")], body.to_string())
                .into_response()
        };
        let app = axum::Router::new()
            .route("/status", get(|| async { Json(json!({ "role": "active" })) }))
            .route("/echo", post(|body: Json<Value>| async move { body }))
            .route("/nothing", post(|| async { StatusCode::NO_CONTENT }))
            .route("/refuse", get(refuse))
            .route("/crash", get(|| async { (StatusCode::BAD_GATEWAY, "<html>") }))
            .route("/text", get(|| async { "not json" }))
            .route("/healthz", get(|| async { "ok" }))
            .route("/slow", get(|| tokio::time::sleep(Duration::from_millis(1_200))))
            .route("/huge", get(|| async { "x".repeat(ADMIN_ANSWER_BYTES_MAX + 1) }));
        let listener = UnixListener::bind(admin_socket(data)).unwrap();
        tokio::spawn(async move { axum::serve(listener, app).await })
    }

    #[tokio::test]
    async fn answers_and_problems_arrive() {
        let dir = tempfile::tempdir().unwrap();
        let server = serve(dir.path()).await;
        let client = AdminClient::new(dir.path());
        assert_eq!(client.request(Method::GET, "/status", None).await.unwrap(), json!({ "role": "active" }));
        let body = json!({ "name": "李雷" });
        assert_eq!(client.request(Method::POST, "/echo", Some(&body)).await.unwrap(), body);
        assert_eq!(client.request(Method::POST, "/nothing", None).await.unwrap(), Value::Null);
        let error = client.request(Method::GET, "/refuse", None).await.unwrap_err();
        assert_eq!(
            error.to_string(),
            "Name taken: there is a user lilei [name_taken, status 409, request abc]\n  hint: choose another name"
        );
        for (path, reason) in [("/crash", "status 502"), ("/text", "not JSON"), ("/huge", "length limit")] {
            let error = client.request(Method::GET, path, None).await.unwrap_err();
            assert!(matches!(error, AdminError::Broken { .. }) && error.to_string().contains(reason), "{error}");
        }
        server.abort();
    }

    #[tokio::test]
    async fn a_request_times_out_only_if_the_server_is_unresponsive() {
        let dir = tempfile::tempdir().unwrap();
        let server = serve(dir.path()).await;
        let client = AdminClient::new(dir.path()).with_timeout(Duration::from_secs(1));
        assert_eq!(client.request(Method::GET, "/slow", None).await.unwrap(), Value::Null);
        server.abort();
        std::fs::remove_file(admin_socket(dir.path())).unwrap();
        let _never_accepts = UnixListener::bind(admin_socket(dir.path())).unwrap();
        let error =
            client.with_timeout(Duration::from_millis(10)).request(Method::GET, "/slow", None).await.unwrap_err();
        assert!(error.to_string().contains("no response within"), "{error}");
    }

    #[tokio::test]
    async fn no_server_is_said_plainly() {
        let dir = tempfile::tempdir().unwrap();
        let client = AdminClient::new(dir.path());
        let expected = format!(
            "no server is running on this data directory: start it with holdfast serve --data {}",
            dir.path().display()
        );
        assert_eq!(client.request(Method::GET, "/status", None).await.unwrap_err().to_string(), expected);
        // The socket file that a killed server leaves.
        std::fs::create_dir_all(dir.path().join("run")).unwrap();
        drop(UnixListener::bind(admin_socket(dir.path())).unwrap());
        assert_eq!(client.request(Method::GET, "/status", None).await.unwrap_err().to_string(), expected);
    }

    #[test]
    fn commands_may_ask_without_a_runtime() {
        let dir = tempfile::tempdir().unwrap();
        let error = AdminClient::new(dir.path()).request_blocking(Method::GET, "/status", None).unwrap_err();
        assert!(matches!(error, AdminError::NotRunning { .. }));
    }
}
