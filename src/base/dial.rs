//! Opens outgoing TCP connections. A name's addresses are tried in a staggered way (RFC 8305), so a silent one delays the next only briefly.
//!
//! Callers set the time limit. An address filter belongs between [`resolve`] and [`connect_any`].

use std::collections::VecDeque;
use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use tokio::net::{TcpStream, ToSocketAddrs, lookup_host};
use tokio::time::timeout;

/// The head start of each address over the next, as RFC 8305 recommends.
const ATTEMPT_DELAY: Duration = Duration::from_millis(250);

/// Connects to `(host, port)` or `"host:port"`, with Nagle's algorithm off.
///
/// # Errors
/// The name does not resolve, or no address accepts the connection.
pub async fn connect(server: impl ToSocketAddrs) -> io::Result<TcpStream> {
    connect_any(resolve(server).await?).await
}

/// The same for a thread outside the runtime. The time limit does not cover resolving the name.
///
/// # Errors
/// As [`connect`], or [`io::ErrorKind::TimedOut`].
pub fn connect_blocking(host: &str, port: u16, limit: Duration) -> io::Result<std::net::TcpStream> {
    let addresses = Vec::from_iter(std::net::ToSocketAddrs::to_socket_addrs(&(host, port))?);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let stream = runtime.block_on(async { timeout(limit, connect_any(addresses)).await??.into_std() })?;
    stream.set_nonblocking(false)?;
    Ok(stream)
}

/// A name's addresses in the system's order of preference.
///
/// # Errors
/// The name has no address.
pub async fn resolve(server: impl ToSocketAddrs) -> io::Result<Vec<SocketAddr>> {
    let addresses = Vec::from_iter(lookup_host(server).await?);
    if addresses.is_empty() { Err(no_address()) } else { Ok(addresses) }
}

/// Connects to the first of these addresses that accepts, with Nagle's algorithm off.
///
/// # Errors
/// That of the last attempt to fail.
pub async fn connect_any(addresses: Vec<SocketAddr>) -> io::Result<TcpStream> {
    let stream = race(addresses, TcpStream::connect).await?;
    stream.set_nodelay(true)?;
    Ok(stream)
}

fn no_address() -> io::Error {
    io::Error::new(io::ErrorKind::NotFound, "the name has no address")
}

/// Alternates between IPv6 and IPv4, beginning with the first address, so that a filtered family costs one delay.
fn interleave(addresses: Vec<SocketAddr>) -> VecDeque<SocketAddr> {
    let starts_with_v6 = addresses.first().is_some_and(SocketAddr::is_ipv6);
    let (preferred, others): (Vec<_>, Vec<_>) = addresses.into_iter().partition(|one| one.is_ipv6() == starts_with_v6);
    let mut others = others.into_iter();
    let mut all: VecDeque<_> = preferred.into_iter().flat_map(|one| [Some(one), others.next()]).flatten().collect();
    all.extend(others);
    all
}

/// The first attempt that succeeds. The next starts after a delay, or as soon as one fails. Earlier attempts keep running.
///
/// # Errors
/// That of the last attempt.
pub async fn race<T, F>(addresses: Vec<SocketAddr>, attempt: impl Fn(SocketAddr) -> F) -> io::Result<T>
where
    F: Future<Output = io::Result<T>>,
{
    let (mut waiting, mut running, mut failure) = (interleave(addresses), FuturesUnordered::new(), no_address());
    loop {
        running.extend(waiting.pop_front().map(&attempt));
        let ended =
            if waiting.is_empty() { Ok(running.next().await) } else { timeout(ATTEMPT_DELAY, running.next()).await };
        match ended {
            Ok(Some(Ok(connected))) => return Ok(connected),
            Ok(Some(Err(error))) => failure = error,
            Ok(None) => return Err(failure),
            Err(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::{Instant, sleep};

    use super::*;

    fn addresses(texts: &[&str]) -> Vec<SocketAddr> {
        texts.iter().map(|text| text.parse().unwrap()).collect()
    }

    /// Each address answers after so many milliseconds, and accepts or refuses. Returns the winner and the time in milliseconds.
    async fn outcome(answers: &[(u64, bool)]) -> (Option<u16>, u128) {
        let all = (0..answers.len() as u16).map(|port| SocketAddr::from(([127, 0, 0, 1], port))).collect();
        let started = Instant::now();
        let winner = race(all, |address| async move {
            let (delay_ms, accepts) = answers[usize::from(address.port())];
            sleep(Duration::from_millis(delay_ms)).await;
            if accepts { Ok(address.port()) } else { Err(io::ErrorKind::ConnectionRefused.into()) }
        });
        (winner.await.ok(), started.elapsed().as_millis())
    }

    #[tokio::test(start_paused = true)]
    async fn attempts_are_staggered() {
        const SILENT: (u64, bool) = (130_000, false);
        assert_eq!(outcome(&[(100, true), (1, true)]).await, (Some(0), 100));
        assert_eq!(outcome(&[SILENT, SILENT, (10, true)]).await, (Some(2), 510));
        assert_eq!(outcome(&[(5, false), (10, true)]).await, (Some(1), 15));
        assert_eq!(outcome(&[(900, true), (1, false), SILENT]).await, (Some(0), 900));
        assert_eq!(outcome(&[(5, false), (5, false)]).await, (None, 10));
        assert_eq!(outcome(&[]).await, (None, 0));
    }

    #[test]
    fn families_alternate() {
        let found = addresses(&["[::1]:1", "[::1]:2", "127.0.0.1:3", "127.0.0.1:4", "127.0.0.1:5"]);
        assert_eq!(Vec::from_iter(interleave(found).iter().map(SocketAddr::port)), [1, 3, 2, 4, 5]);
    }

    #[tokio::test]
    async fn a_silent_address_leads_to_the_next() {
        let [silent, serving] = [(); 2].map(|()| crate::net::listen(([127, 0, 0, 1], 0).into(), 0).unwrap());
        let [first, second] = [&silent, &serving].map(|listener| listener.local_addr().unwrap());
        // Linux drops the SYN while the queue is full.
        let _queued = TcpStream::connect(first).await.unwrap();
        assert_eq!(connect_any(vec![first, second]).await.unwrap().peer_addr().unwrap(), second);
    }
}
