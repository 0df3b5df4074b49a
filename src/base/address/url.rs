//! The address of a server, `https://host:port`: read as people type it, compared as browsers compare origins (RFC 6454).

use std::fmt;
use std::net::IpAddr;
use std::str::FromStr;

use url::{Host, Url};

use crate::input::half_width;
use crate::limits::PAIR_CLIENT_URL_BYTES_MAX;

/// The address of a server. Two that lead to the same place are equal, and written the same: small letters, no port that goes
/// without saying, names of other scripts as DNS has them. So its text is an origin as browsers send it (RFC 6454, 6.2).
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct WebAddress {
    https: bool,
    /// A DNS name in ASCII, or an IP address without brackets.
    host: String,
    port: u16,
}

/// A text is no address of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("this is not the address of a server, such as https://chat.example.lan or https://10.0.0.5:8443")]
pub struct NoAddress;

impl WebAddress {
    /// The address of a host that is known.
    #[must_use]
    pub(crate) fn new(https: bool, host: impl Into<String>, port: u16) -> Self {
        Self { https, host: host.into(), port }
    }

    /// The DNS name or the IP address, as certificates name it.
    #[must_use]
    pub fn host(&self) -> &str {
        &self.host
    }

    /// The IP address, if the host is one.
    #[must_use]
    pub(crate) fn ip(&self) -> Option<IpAddr> {
        self.host.parse().ok()
    }

    /// Whether it is reached with TLS.
    #[must_use]
    pub(crate) const fn is_https(&self) -> bool {
        self.https
    }

    /// The port.
    #[must_use]
    pub const fn port(&self) -> u16 {
        self.port
    }

    /// Whether only somebody at the machine itself would type it.
    #[must_use]
    pub fn is_of_machine_itself(&self) -> bool {
        matches!(self.host.as_str(), "127.0.0.1" | "::1" | "localhost") || self.host.ends_with(".localhost")
    }

    /// Whether nobody on another machine gets here by it.
    #[must_use]
    pub(crate) fn is_loopback(&self) -> bool {
        self.is_of_machine_itself() || self.ip().is_some_and(|ip| ip.is_loopback())
    }

    /// With the port, also where it goes without saying: for programs that take the text apart.
    #[must_use]
    pub fn with_port(&self) -> String {
        let text = self.to_string();
        if self.port == self.usual_port() { format!("{text}:{}", self.port) } else { text }
    }

    const fn usual_port(&self) -> u16 {
        if self.https { 443 } else { 80 }
    }

    /// The value of a `Host` header, or of another that names host and port.
    #[must_use]
    pub fn of_header(https: bool, value: &str) -> Option<Self> {
        format!("{}://{}", if https { "https" } else { "http" }, value.trim()).parse().ok()
    }
}

impl fmt::Display for WebAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scheme = if self.https { "https" } else { "http" };
        let v6 = self.host.contains(':');
        write!(f, "{scheme}://{}{}{}", if v6 { "[" } else { "" }, self.host, if v6 { "]" } else { "" })?;
        if self.port == self.usual_port() { Ok(()) } else { write!(f, ":{}", self.port) }
    }
}

impl FromStr for WebAddress {
    type Err = NoAddress;

    /// Without a scheme it is https.
    fn from_str(text: &str) -> Result<Self, NoAddress> {
        let typed = half_width(text);
        let typed = typed.trim();
        let (scheme, rest) = typed.split_once("://").unwrap_or(("https", typed));
        let authority = rest.strip_suffix('/').unwrap_or(rest);
        // An IPv6 address is often typed as it is shown, without the brackets.
        let bare_v6 = authority.parse::<std::net::Ipv6Addr>().is_ok();
        let authority = if bare_v6 { format!("[{authority}]") } else { authority.to_owned() };
        if authority.contains(['/', '?', '#', '@', '\\', '%']) || authority.chars().any(char::is_whitespace) {
            return Err(NoAddress);
        }
        let url = Url::parse(&format!("{scheme}://{authority}")).map_err(|_| NoAddress)?;
        let https = match url.scheme() {
            "https" => true,
            "http" => false,
            _ => return Err(NoAddress),
        };
        let host = host_of(&url, &authority).ok_or(NoAddress)?;
        let port = url.port_or_known_default().filter(|port| *port != 0).ok_or(NoAddress)?;
        let address = Self { https, host, port };
        if address.to_string().len() > PAIR_CLIENT_URL_BYTES_MAX { Err(NoAddress) } else { Ok(address) }
    }
}

/// The host, if somebody can be reached there.
fn host_of(url: &Url, typed: &str) -> Option<String> {
    let ip: IpAddr = match url.host()? {
        Host::Domain(name) => {
            let name = name.trim_end_matches('.');
            return is_host_name(name).then(|| name.to_owned());
        }
        // `https://10.1` is 10.0.0.1 for a browser, and a slip of the fingers for people.
        Host::Ipv4(ip) => typed.starts_with(&ip.to_string()).then_some(ip.into())?,
        Host::Ipv6(ip) => ip.to_ipv4_mapped().map_or(ip.into(), IpAddr::from),
    };
    (!ip.is_unspecified() && !ip.is_multicast()).then(|| ip.to_string())
}

/// A DNS name (letters, digits, hyphens in labels of at most 63) or an IP address.
#[must_use]
pub fn is_host_name(name: &str) -> bool {
    let label_fits = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    name.parse::<IpAddr>().is_ok() || (name.len() <= 253 && name.split('.').all(label_fits))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<String, NoAddress> {
        text.parse::<WebAddress>().map(|address| address.to_string())
    }

    #[test]
    fn an_address_is_read_as_people_type_it_and_written_as_browsers_do() {
        for (typed, written) in [
            ("https://chat.example.lan", "https://chat.example.lan"),
            ("https://Chat.Example.LAN/", "https://chat.example.lan"),
            ("HTTPS://chat.example.lan:443", "https://chat.example.lan"),
            ("http://chat.example.lan:80/", "http://chat.example.lan"),
            ("https://chat.example.lan:8443", "https://chat.example.lan:8443"),
            ("https://chat.example.lan.", "https://chat.example.lan"),
            ("chat.example.lan", "https://chat.example.lan"),
            (" chat.example.lan:8443 ", "https://chat.example.lan:8443"),
            ("localhost:8443", "https://localhost:8443"),
            ("10.0.0.5:8443", "https://10.0.0.5:8443"),
            ("https://[FD00:0::1]:8443", "https://[fd00::1]:8443"),
            ("fd00::1", "https://[fd00::1]"),
            ("https://[::ffff:10.0.0.5]", "https://10.0.0.5"),
            ("https://聊天.example", "https://xn--rss932g.example"),
            ("https://Bücher.example:443/", "https://xn--bcher-kva.example"),
            ("ｈｔｔｐｓ：／／ｃｈａｔ。ｌａｎ", "https://chat.lan"),
            ("\u{feff}https://chat.lan", "https://chat.lan"),
        ] {
            assert_eq!(read(typed).as_deref(), Ok(written), "{typed}");
            assert_eq!(read(written).as_deref(), Ok(written), "{written}");
        }
    }

    #[test]
    fn what_is_no_address_is_refused() {
        for text in [
            "",
            " ",
            "https://",
            "https:///",
            "https://a b",
            "https://a:0",
            "https://a:99999",
            "https://a/b",
            "https://a//",
            "https://a?b",
            "https://u@a",
            "ftp://a",
            "https://my_server",
            "https://-a",
            "https://0.0.0.0:8443",
            "https://[::]:8443",
            "https://10.1",
            "https://10.0.0.999",
            "https://[fe80::1%25eth0]",
            "javascript:alert(1)",
        ] {
            assert_eq!(read(text), Err(NoAddress), "{text}");
        }
        read(&format!("https://{}.lan", "a.".repeat(400))).unwrap_err();
    }

    #[test]
    fn loopback_is_told_apart_from_what_others_reach() {
        let address = |text: &str| text.parse::<WebAddress>().unwrap();
        assert!(address("https://localhost:1").is_of_machine_itself() && address("[::1]:1").is_of_machine_itself());
        assert!(address("https://127.0.0.2").is_loopback() && !address("https://127.0.0.2").is_of_machine_itself());
        assert!(!address("https://10.0.0.1").is_loopback());
        assert_eq!(WebAddress::of_header(true, "Chat.lan:443").unwrap().to_string(), "https://chat.lan");
        assert_eq!(WebAddress::of_header(true, "a/b"), None);
        assert_eq!(address("https://[fd00::1]").with_port(), "https://[fd00::1]:443");
        assert_eq!(address("http://a:8080").with_port(), "http://a:8080");
    }
}
