//! A scripted model server on loopback. The scenario takes each request itself, and answers it or leaves it hanging.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};

use serde_json::json;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};

use crate::error::BenchError;
use crate::limits::BENCH_MODEL_TOKEN_MS;

const RESPONSE_HEAD: &str = "HTTP/1.1 200 OK\r\ncontent-type: text/event-stream\r\nconnection: close\r\n\r\n";

pub(super) struct Model {
    listener: TcpListener,
    pub(super) address: SocketAddr,
}

/// A request that has not been answered. Its connection closes when this is dropped.
pub(super) struct ModelRequest {
    stream: TcpStream,
    pub(super) body: String,
    pub(super) arrived: Instant,
}

impl Model {
    pub(super) async fn start() -> Result<Self, BenchError> {
        let failed = |error| BenchError::io("start the scripted model", &error);
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.map_err(failed)?;
        Ok(Self { address: listener.local_addr().map_err(failed)?, listener })
    }

    pub(super) async fn next_request(&self) -> Result<ModelRequest, BenchError> {
        let failed = |error| BenchError::io("read a request to the scripted model", &error);
        loop {
            let (stream, _) = self.listener.accept().await.map_err(failed)?;
            let mut request = ModelRequest::read(stream).await.map_err(failed)?;
            if request.body.contains("<sources>") {
                return Ok(request);
            }
            // The server probes a model before its first use.
            let event = json!({"choices": [{"index": 0, "delta": {"content": "Five."}, "finish_reason": "stop"}]});
            request.stream.write_all(format!("{RESPONSE_HEAD}data: {event}\n\n").as_bytes()).await.map_err(failed)?;
        }
    }
}

impl ModelRequest {
    async fn read(mut stream: TcpStream) -> io::Result<Self> {
        stream.set_nodelay(true)?;
        let (mut lines, mut length, mut body) = (BufReader::new(&mut stream).lines(), 0, String::new());
        while let Some(line) = lines.next_line().await?.filter(|line| !line.is_empty()) {
            if let Some(value) = line.to_ascii_lowercase().strip_prefix("content-length:") {
                length = value.trim().parse().map_err(io::Error::other)?;
            }
        }
        lines.into_inner().take(length).read_to_string(&mut body).await?;
        Ok(Self { stream, body, arrived: Instant::now() })
    }

    /// Streams tokens, the first one at once, until the server closes the connection. Returns when that was.
    pub(super) async fn stream_until_closed(mut self) -> Instant {
        let token = format!("data: {}\n\n", json!({"choices": [{"index": 0, "delta": {"content": "word "}}]}));
        let first = format!("{RESPONSE_HEAD}{token}");
        let (mut next, pause) = (&first, Duration::from_millis(BENCH_MODEL_TOKEN_MS));
        while self.stream.write_all(next.as_bytes()).await.is_ok() {
            if let Ok(Err(_)) = tokio::time::timeout(pause, self.stream.read_u8()).await {
                break;
            }
            next = &token;
        }
        Instant::now()
    }
}
