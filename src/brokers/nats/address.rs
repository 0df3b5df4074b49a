//! Chooses among the addresses of a server's name. The NATS client opens its own sockets, and would wait for a silent address.

use std::io;
use std::net::SocketAddr;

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

/// The first address at which a server greets. `None`: connect by name, because there is no choice or none greets.
pub(super) async fn choose(url: &str) -> Option<Endpoint> {
    let server: ServerAddr = url.parse().ok()?;
    let addresses = dial::resolve((server.host(), server.port())).await.ok().filter(|all| all.len() > 1)?;
    let (address, requires_tls) = dial::race(addresses, greet).await.ok()?;
    let tls_name = (requires_tls || server.tls_required()).then(|| server.host().to_owned());
    Some(Endpoint { url: format!("{}://{address}", server.scheme()), tls_name })
}

/// Reads the `INFO` line, which also precedes TLS. A load balancer without a server accepts the connection too.
async fn greet(address: SocketAddr) -> io::Result<(SocketAddr, bool)> {
    let mut line = String::new();
    BufReader::new(dial::connect(address).await?.take(INFO_BYTES_MAX)).read_line(&mut line).await?;
    let info: Value = serde_json::from_str(line.strip_prefix("INFO").ok_or(io::ErrorKind::InvalidData)?)?;
    Ok((address, info["tls_required"] == true))
}

#[cfg(test)]
mod tests {
    use tokio::io::AsyncWriteExt as _;
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn an_address_that_closes_or_stays_silent_is_passed_over() {
        let bind = async || TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (closing, silent, server) = (bind().await, bind().await, bind().await);
        let addresses = Vec::from([&closing, &silent, &server].map(|one| one.local_addr().unwrap()));
        let serve = async {
            drop(closing.accept().await);
            server.accept().await.unwrap().0.write_all(b"INFO {\"tls_required\":true}\r\n").await.unwrap();
        };
        let (chosen, ()) = tokio::join!(dial::race(addresses.clone(), greet), serve);
        assert_eq!(chosen.unwrap(), (addresses[2], true));
    }
}
