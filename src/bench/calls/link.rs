//! A link to one node: a signalling connection with its peer connection.

use std::time::Instant;

use serde::Deserialize;
use serde_json::{Value, json};

use super::peer::{Layout, Offer, Peer, SharedDevice};
use super::{CallNode, JoinOptions, Signalling, failed};
use crate::BenchError;
use crate::client::{Endpoint, Trust};

/// Where a node says that the call is.
#[derive(Debug, Deserialize)]
pub(super) struct Route {
    pub hosting: bool,
    pub generation: u64,
    pub spare: Option<CallNode>,
}

/// The server's frames, as far as this client needs them.
#[derive(Debug, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(super) enum ServerFrame {
    Answer {
        sdp: String,
        node: u64,
    },
    Route(Route),
    Participants {
        items: Vec<Value>,
    },
    Error {
        code: String,
    },
    #[serde(other)]
    Other,
}

pub(super) struct Link {
    pub node: u64,
    pub route: Route,
    /// When the route last arrived. It is the heartbeat.
    pub route_received: Instant,
    pub socket: Signalling,
    pub peer: Peer,
}

impl Link {
    /// Connects to `node`, or else to the URL of the options, and waits for the first route.
    pub(super) async fn open(
        options: &JoinOptions,
        node: Option<&CallNode>,
        device: SharedDevice,
    ) -> Result<Self, BenchError> {
        let endpoint = Endpoint::new(node.map_or(&options.url, |node| &node.url), &Trust::AnyCertificate)?;
        let query = node.map(|node| format!("?node={}", node.node)).unwrap_or_default();
        let mut socket = Signalling::connect(&endpoint, &format!("/api/v1/calls/ws{query}"), None).await?;
        let (offer, call) =
            (Offer::new(Layout::Page), json!({"channel_id": options.channel_id, "id": options.call_id}));
        socket.send(json!({"type": "hello", "token": options.token, "sdp": offer.sdp, "call": call})).await;
        let (node, peer) = match receive(&mut socket).await {
            Some(ServerFrame::Answer { sdp, node }) => (node, offer.connect(&sdp, options.network, device).await?),
            other => return Err(refusal(other)),
        };
        match receive(&mut socket).await {
            Some(ServerFrame::Route(route)) => Ok(Self { node, route, route_received: Instant::now(), socket, peer }),
            other => Err(refusal(other)),
        }
    }
}

/// The next frame, or `None` when the connection has ended. Cancel safe.
pub(super) async fn receive(socket: &mut Signalling) -> Option<ServerFrame> {
    serde_json::from_value(socket.receive().await?).ok()
}

fn refusal(frame: Option<ServerFrame>) -> BenchError {
    let op = "open a link";
    match frame {
        Some(ServerFrame::Error { code }) => {
            BenchError::Refused { op: op.to_owned(), status: 101, code, detail: String::new() }
        }
        _ => failed(op)("the node redirected or closed it"),
    }
}
