//! The messages of a signalling connection, as JSON on a WebSocket.

use std::net::SocketAddr;

use futures_util::{SinkExt as _, StreamExt as _};
use holdfast_api::{ApiError, Problem};
use holdfast_core::failover::Member;
use holdfast_core::ids::{ChannelId, MessageId, UserId};
use holdfast_sfu::{Participant, Sending, Slots, View};
use hyper::upgrade::Upgraded;
use hyper_util::rt::TokioIo;
use serde::{Deserialize, Serialize};
use tokio::time::timeout;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::protocol::{Role, WebSocketConfig};
use tokio_tungstenite::tungstenite::{Error, Message};

use crate::hosts::{CallNode, Route};
use crate::limits;

#[derive(Clone, Copy, Deserialize, Serialize)]
pub(super) struct CallId {
    pub(super) channel_id: ChannelId,
    pub(super) id: MessageId,
}

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(super) enum Request {
    Hello {
        token: String,
        sdp: String,
        site: Option<u32>,
        call: Option<CallId>,
    },
    Join {
        device: String,
        #[serde(default)]
        rejoin: bool,
        #[serde(default)]
        keep_mute: bool,
        /// How long ago the user chose to join.
        #[serde(default)]
        waited_ms: u64,
        #[serde(flatten)]
        sending: Sending,
    },
    State(Sending),
    View(View),
    Mute {
        user_id: String,
    },
    MuteOthers,
    StopScreen {
        user_id: String,
    },
    Transfer {
        call: CallId,
    },
    Leave,
}

#[derive(Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(super) enum Notice<'a> {
    Redirect {
        host: CallNode,
    },
    Answer {
        sdp: String,
        node: Member,
        addresses: Vec<SocketAddr>,
    },
    Route {
        #[serde(flatten)]
        route: Route,
        host_user_id: UserId,
    },
    Participants {
        items: &'a [Participant],
    },
    Slots(&'a Slots),
    Muted {
        kept: bool,
    },
    ScreenReplaced {
        stopped: bool,
    },
    /// The answer to each `Mute`, `MuteOthers` and `StopScreen`.
    Ordered {
        accepted: bool,
    },
    Stalled {
        stalled: bool,
    },
    Transfer {
        call: CallId,
        by: UserId,
    },
}

/// Why a connection ends.
pub(super) enum End {
    /// There is nothing more to say.
    Closed,
    Refused(ApiError),
}

impl<E: Into<ApiError>> From<E> for End {
    fn from(error: E) -> Self {
        Self::Refused(error.into())
    }
}

pub(super) struct Socket(WebSocketStream<TokioIo<Upgraded>>);

impl Socket {
    pub(super) async fn new(stream: Upgraded) -> Self {
        let bytes_max = Some(limits::MESSAGE_BYTES_MAX);
        let config = WebSocketConfig::default().max_message_size(bytes_max).max_frame_size(bytes_max);
        let config = config
            .read_buffer_size(limits::READ_BUFFER_BYTES)
            .write_buffer_size(0)
            .max_write_buffer_size(2 * limits::MESSAGE_BYTES_MAX);
        Self(WebSocketStream::from_raw_socket(TokioIo::new(stream), Role::Server, Some(config)).await)
    }

    /// Cancel safe.
    pub(super) async fn receive(&mut self) -> Result<Request, End> {
        let problem = loop {
            match self.0.next().await {
                Some(Ok(Message::Text(text))) => match serde_json::from_str(&text) {
                    Ok(request) => return Ok(request),
                    Err(error) => break error.to_string(),
                },
                Some(Ok(Message::Ping(_) | Message::Pong(_))) => {}
                Some(Ok(Message::Binary(_)) | Err(Error::Capacity(_))) => {
                    break format!("a message must be text of at most {} bytes", limits::MESSAGE_BYTES_MAX);
                }
                None | Some(Ok(Message::Close(_) | Message::Frame(_)) | Err(_)) => return Err(End::Closed),
            }
        };
        Err(ApiError::invalid_body(problem).into())
    }

    pub(super) async fn send(&mut self, notice: Notice<'_>) -> Result<(), End> {
        let text = serde_json::to_string(&notice).map_err(ApiError::internal)?;
        timeout(limits::SOCKET_WAIT_MAX, self.0.send(Message::text(text)))
            .await
            .ok()
            .and_then(Result::ok)
            .ok_or(End::Closed)
    }

    pub(super) async fn close(mut self, end: End) {
        let closing = async {
            if let End::Refused(error) = end {
                let mut notice = serde_json::json!(Problem::from(error));
                notice["type"] = "error".into();
                self.0.send(Message::text(notice.to_string())).await?;
            }
            self.0.close(None).await?;
            // Closed with bytes unread, the system resets the connection, and the client may never see the error.
            while self.0.next().await.transpose()?.is_some() {}
            Ok::<_, Error>(())
        };
        drop(timeout(limits::PULSE, closing).await);
    }
}
