//! Chooses among the addresses of a server's name. The NATS client opens its own sockets, and would wait for a silent address.

use async_nats::ServerAddr;
use holdfast_base::dial;
use serde_json::Value;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, BufReader};

/// Bytes of the server's `INFO` line that are read. It lists the addresses of a cluster.
const INFO_BYTES_MAX: u64 = 64 << 10;

/// A server by its IP address.
pub(super) struct Endpoint {
    pub(super) url: String,
    /// The name to verify its certificate with, if it uses TLS.
    pub(super) tls_name: Option<String>,
}

/// The first address that accepts a connection. `None`: connect by name, because there is no choice or none accepts.
pub(super) async fn choose(url: &str) -> Option<Endpoint> {
    let server: ServerAddr = url.parse().ok()?;
    let addresses = dial::resolve((server.host(), server.port())).await.ok().filter(|all| all.len() > 1)?;
    let probe = dial::connect_any(addresses).await.ok()?;
    let url = format!("{}://{}", server.scheme(), probe.peer_addr().ok()?);
    let mut uses_tls = server.tls_required();
    if !uses_tls {
        let mut line = String::new();
        BufReader::new(probe.take(INFO_BYTES_MAX)).read_line(&mut line).await.ok()?;
        uses_tls = serde_json::from_str::<Value>(line.strip_prefix("INFO")?).ok()?["tls_required"] == true;
    }
    Some(Endpoint { url, tls_name: uses_tls.then(|| server.host().to_owned()) })
}
