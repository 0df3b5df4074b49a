//! etcd: its command line, and a gRPC client that multiplexes calls over one HTTP/2 connection.
//!
//! The messages have the field numbers of etcd's `etcdserverpb/rpc.proto`, and only the fields that are used.

use std::net::SocketAddr;

use bytes::{BufMut, Bytes, BytesMut};
use hyper::{Request, Uri};
use prost::Message;
use tokio::task::JoinSet;

use super::{connect, failed, node_name};
use crate::error::BenchError;
use crate::limits::BENCH_GRPC_WINDOW_BYTES;
use crate::pair::Place;

/// Before each gRPC message: one byte that says "not compressed", and the length in four.
const PREFIX_BYTES: usize = 5;

#[derive(Clone, PartialEq, Message)]
struct ResponseHeader {
    #[prost(uint64, tag = "2")]
    member_id: u64,
    #[prost(int64, tag = "3")]
    revision: i64,
}

#[derive(Clone, PartialEq, Message)]
struct PutRequest {
    #[prost(bytes = "vec", tag = "1")]
    key: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    value: Vec<u8>,
}

#[derive(Clone, PartialEq, Message)]
struct PutResponse {
    #[prost(message, required, tag = "1")]
    header: ResponseHeader,
}

#[derive(Clone, PartialEq, Message)]
struct StatusResponse {
    #[prost(message, required, tag = "1")]
    header: ResponseHeader,
    #[prost(uint64, tag = "4")]
    leader: u64,
    #[prost(uint64, tag = "7")]
    raft_applied_index: u64,
}

/// The arguments of one member. The data directory follows the last.
pub(super) fn arguments(node: usize, places: &[Place]) -> Vec<String> {
    let Place { client, peer, .. } = places[node];
    let member = |(node, place): (usize, &Place)| format!("{}=http://{}", node_name(node), place.peer);
    let members: Vec<String> = places.iter().enumerate().map(member).collect();
    vec![
        format!("--name={}", node_name(node)),
        format!("--listen-client-urls=http://{client}"),
        format!("--advertise-client-urls=http://{client}"),
        format!("--listen-peer-urls=http://{peer}"),
        format!("--initial-advertise-peer-urls=http://{peer}"),
        format!("--initial-cluster={}", members.join(",")),
        "--data-dir".to_owned(),
    ]
}

/// The leader's index, if all members name it and have applied the same entries.
pub(super) async fn leader_in_sync(addresses: &[SocketAddr]) -> Result<usize, BenchError> {
    let mut statuses: Vec<StatusResponse> = Vec::new();
    for address in addresses {
        let client = Client::connect(*address).await?;
        statuses.push(client.call(uri(*address, "Maintenance/Status")?, &()).await?);
    }
    let view = |status: &StatusResponse| (status.leader, status.raft_applied_index);
    let leader = statuses.iter().position(|status| status.leader == status.header.member_id);
    leader
        .filter(|leader| statuses.iter().all(|status| view(status) == view(&statuses[*leader])))
        .ok_or_else(|| failed("wait until etcd is in sync", format!("{statuses:?}")))
}

fn uri(address: SocketAddr, method: &str) -> Result<Uri, BenchError> {
    format!("http://{address}/etcdserverpb.{method}").parse().map_err(call_failed)
}

fn call_failed(detail: impl std::fmt::Display) -> BenchError {
    failed("call etcd", detail)
}

/// A connection to one member. It closes when this is dropped.
pub(crate) struct Client {
    sender: h2::client::SendRequest<Bytes>,
    put: Uri,
    _connection: JoinSet<Result<(), h2::Error>>,
}

impl Client {
    pub(super) async fn connect(address: SocketAddr) -> Result<Self, BenchError> {
        let mut builder = h2::client::Builder::new();
        builder.initial_connection_window_size(BENCH_GRPC_WINDOW_BYTES);
        let (sender, connection) = builder.handshake(connect(address).await?).await.map_err(call_failed)?;
        let mut task = JoinSet::new();
        task.spawn_local(connection);
        Ok(Self { sender, put: uri(address, "KV/Put")?, _connection: task })
    }

    /// Stores `value` under `key` and returns the revision. Keys that ascend are the cheapest for etcd's B+ tree.
    pub(super) async fn put(&self, key: u64, value: String) -> Result<u64, BenchError> {
        let request = PutRequest { key: key.to_be_bytes().into(), value: value.into_bytes() };
        let response: PutResponse = self.call(self.put.clone(), &request).await?;
        u64::try_from(response.header.revision).map_err(call_failed)
    }

    async fn call<R: Message + Default>(&self, uri: Uri, message: &impl Message) -> Result<R, BenchError> {
        let length = message.encoded_len();
        let mut frame = BytesMut::with_capacity(PREFIX_BYTES + length);
        frame.put_u8(0);
        frame.put_u32(length as u32);
        message.encode(&mut frame).map_err(call_failed)?;
        let request = Request::post(uri).header("content-type", "application/grpc").header("te", "trailers");
        let request = request.body(()).map_err(call_failed)?;
        let mut sender = self.sender.clone().ready().await.map_err(call_failed)?;
        let (response, mut stream) = sender.send_request(request, false).map_err(call_failed)?;
        stream.send_data(frame.freeze(), true).map_err(call_failed)?;

        let (head, mut body) = response.await.map_err(call_failed)?.into_parts();
        let mut bytes = Vec::new();
        while let Some(chunk) = body.data().await {
            let chunk = chunk.map_err(call_failed)?;
            body.flow_control().release_capacity(chunk.len()).map_err(call_failed)?;
            bytes.extend_from_slice(&chunk);
        }
        // A failed call has its status in the headers, and no trailers.
        let trailers = body.trailers().await.map_err(call_failed)?.unwrap_or(head.headers);
        match (trailers.get("grpc-status"), bytes.get(PREFIX_BYTES..)) {
            (Some(status), Some(message)) if status == "0" => R::decode(message).map_err(call_failed),
            _ => Err(call_failed(format!("{trailers:?}"))),
        }
    }
}
