//! The addresses of the media port, from the section `[calls]`.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use super::Config;

/// Chromium ignores candidates with a lower port on a private network.
pub const MEDIA_PORT_MIN: u16 = 1_024;
/// The media port of a server whose own port is too low.
const PORT_BESIDE_LOW_PORT: u16 = 8_443;
/// The media port of a server that listens on loopback behind a reverse proxy. Either of them may have 8443.
const PORT_BEHIND_PROXY: u16 = 8_447;

impl Config {
    /// Where media arrives, for a server that listens at `server`. If both have the same port, they share its TCP listener.
    #[must_use]
    pub fn media_listen(&self, server: SocketAddr) -> SocketAddr {
        match self.calls.listen.as_deref().and_then(|text| text.parse().ok()) {
            Some(configured) => configured,
            None if self.server.behind_proxy && server.ip().is_loopback() => {
                (Ipv4Addr::UNSPECIFIED, PORT_BEHIND_PROXY).into()
            }
            None if server.port() < MEDIA_PORT_MIN => (server.ip(), PORT_BESIDE_LOW_PORT).into(),
            None => server,
        }
    }

    /// `calls.addresses`, with `port` where an entry has none.
    #[must_use]
    pub fn media_addresses(&self, port: u16) -> Vec<SocketAddr> {
        self.calls.addresses.iter().filter_map(|text| parse_address(text, port)).collect()
    }
}

/// An IP address with an optional port that browsers accept.
pub(super) fn parse_address(text: &str, port: u16) -> Option<SocketAddr> {
    let bare = || text.trim().trim_matches(['[', ']']).parse::<IpAddr>().map(|ip| SocketAddr::new(ip, port));
    text.trim()
        .parse()
        .or_else(|_| bare())
        .ok()
        .filter(|address| address.port() >= MEDIA_PORT_MIN && !address.ip().is_unspecified())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn media_shares_the_port_of_the_server_if_browsers_can_use_it() {
        let mut config = Config::default();
        let media = |config: &Config, server: &str| config.media_listen(server.parse().unwrap()).to_string();
        assert_eq!(media(&config, "127.0.0.1:9000"), "127.0.0.1:9000");
        assert_eq!(media(&config, "[::]:443"), "[::]:8443");
        config.server.behind_proxy = true;
        assert_eq!(media(&config, "127.0.0.1:8443"), "0.0.0.0:8447");
        config.calls.listen = Some("10.0.0.1:5000".to_owned());
        assert_eq!(media(&config, "127.0.0.1:8443"), "10.0.0.1:5000");
    }

    #[test]
    fn an_address_is_an_ip_with_an_optional_port() {
        let parsed = |text| parse_address(text, 8_443).map(|address| address.to_string());
        assert_eq!(parsed(" 10.0.0.1").unwrap(), "10.0.0.1:8443");
        assert_eq!(parsed("[fd00::1]").unwrap(), "[fd00::1]:8443");
        assert_eq!(parsed("10.0.0.1:9000").unwrap(), "10.0.0.1:9000");
        assert_eq!(["chat.example.lan", "10.0.0.1:443", "0.0.0.0"].map(parsed), [None, None, None]);
    }
}
