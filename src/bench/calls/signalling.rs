//! A WebSocket that carries JSON frames: the signalling of Holdfast and of Janus.

use futures_util::{SinkExt, StreamExt};
use serde_json::Value;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::tungstenite::{ClientRequestBuilder, Message};

use super::failed;
use crate::BenchError;
use crate::client::{Endpoint, Stream};

/// The library clears its buffer before each read, and its default has 128 KiB.
const READ_BYTES: usize = 4_096;

/// An open signalling connection.
pub struct Signalling(Box<WebSocketStream<Stream>>);

impl Signalling {
    /// Opens the WebSocket at `path`.
    ///
    /// # Errors
    /// The connection or the upgrade failed.
    pub async fn connect(endpoint: &Endpoint, path: &str, subprotocol: Option<&str>) -> Result<Self, BenchError> {
        let op = "open the signalling connection";
        let uri = format!("ws://{}{path}", endpoint.authority()).parse::<hyper::Uri>().map_err(failed(op))?;
        let request =
            subprotocol.into_iter().fold(ClientRequestBuilder::new(uri), ClientRequestBuilder::with_sub_protocol);
        let (stream, config) = (endpoint.connect(None).await?, WebSocketConfig::default().read_buffer_size(READ_BYTES));
        let (socket, _) =
            tokio_tungstenite::client_async_with_config(request, stream, Some(config)).await.map_err(failed(op))?;
        Ok(Self(Box::new(socket)))
    }

    /// Sends a text frame. A broken connection is reported by [`Self::receive`], after the server's last frames.
    pub async fn send(&mut self, frame: impl ToString) {
        let _ = self.0.send(Message::text(frame.to_string())).await;
    }

    /// The next frame, or `None` when the connection has ended or the frame is not JSON. Cancel safe.
    pub async fn receive(&mut self) -> Option<Value> {
        loop {
            if let Message::Text(text) = self.0.next().await?.ok()? {
                return serde_json::from_str(&text).ok();
            }
        }
    }
}
