//! Reverse proxies: which addresses are trusted, and which client their `X-Forwarded-For` names.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use hyper::HeaderMap;
use ipnet::IpNet;

/// The value of `server.trusted_proxies`. The default trusts nobody.
#[derive(Clone, Default)]
pub struct TrustedProxies(Arc<[IpNet]>);

/// Reads an address, or a range in CIDR notation.
pub(crate) fn parse_range(text: &str) -> Option<IpNet> {
    text.parse().ok().or_else(|| text.parse::<IpAddr>().ok().map(IpNet::from))
}

impl TrustedProxies {
    /// Skips entries that the configuration check would refuse.
    #[must_use]
    pub fn new(entries: &[String]) -> Self {
        Self(entries.iter().filter_map(|text| parse_range(text)).collect())
    }

    /// Whether a canonical address is a trusted proxy.
    #[must_use]
    pub fn contains(&self, address: IpAddr) -> bool {
        self.0.iter().any(|range| range.contains(&address))
    }

    /// The client of a request from `peer`: the last address of the chain that is no trusted proxy. Whatever is before it was written by the client.
    /// If the chain ends or is unreadable first, it is the farthest proxy.
    #[must_use]
    pub fn client(&self, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
        let lines = headers.get_all("x-forwarded-for").into_iter().rev();
        let entries = lines.flat_map(|line| line.as_bytes().rsplit(|byte| *byte == b','));
        // That is how nginx names a proxy on its own machine that reaches it by a Unix socket.
        let mut entries = entries.filter(|entry| entry.trim_ascii() != b"unix:");
        let mut client = peer;
        while self.contains(client)
            && let Some(address) = entries.next().and_then(parse_entry)
        {
            client = address;
        }
        client
    }
}

/// Some proxies add the port.
fn parse_entry(entry: &[u8]) -> Option<IpAddr> {
    let text = std::str::from_utf8(entry).ok()?.trim();
    let with_port = || text.parse::<SocketAddr>().map(|client| client.ip());
    Some(text.trim_matches(['[', ']']).parse::<IpAddr>().or_else(|_| with_port()).ok()?.to_canonical())
}

#[cfg(test)]
mod tests {
    use hyper::header::HeaderValue;

    use super::*;

    #[test]
    fn the_client_is_the_last_untrusted_address() {
        let proxies = TrustedProxies::new(&["127.0.0.1", "10.1.0.0/16", "fd00::/64"].map(str::to_owned));
        let cases: [(&str, &[&str], &str); 11] = [
            ("127.0.0.1", &["1.1.1.1, 10.2.0.7, unix:"], "10.2.0.7"),
            ("127.0.0.1", &["1.1.1.1, 10.2.0.7, 10.1.9.9"], "10.2.0.7"),
            ("127.0.0.1", &["1.1.1.1", "10.2.0.7", "[fd00::5]:443,10.1.9.9:80"], "10.2.0.7"),
            ("127.0.0.1", &["10.1.0.1, 10.2.0.7"], "10.2.0.7"),
            ("127.0.0.1", &["10.2.0.7, ::ffff:10.1.9.9"], "10.2.0.7"),
            ("127.0.0.1", &["假的, 10.2.0.7"], "10.2.0.7"),
            ("127.0.0.1", &["1.1.1.1, unknown, 10.1.9.9"], "10.1.9.9"),
            ("127.0.0.1", &["10.1.0.1, 10.1.9.9"], "10.1.0.1"),
            ("127.0.0.1", &[], "127.0.0.1"),
            ("fd00::9", &["[2001:db8::7]"], "2001:db8::7"),
            ("10.2.0.7", &["1.1.1.1"], "10.2.0.7"),
        ];
        for (peer, lines, client) in cases {
            let mut headers = HeaderMap::new();
            for line in lines {
                headers.append("x-forwarded-for", HeaderValue::from_bytes(line.as_bytes()).unwrap());
            }
            assert_eq!(proxies.client(peer.parse().unwrap(), &headers).to_string(), client, "{lines:?}");
        }
    }
}
