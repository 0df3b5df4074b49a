//! The list of hosts and networks that an administrator allows. Pure.
//!
//! - Nothing is allowed by default.
//! - The machine's own services, its links and the clouds' metadata are reached only where somebody names just them: neither a name that
//!   leads there nor `0.0.0.0/0` is enough.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use holdfast_core::security::networks::{self, is_in};

/// Addresses at which something answers that trusts whoever reaches it: with the length of the prefix.
const GUARDED: &[(IpAddr, u8)] = &[
    (IpAddr::V4(Ipv4Addr::new(127, 0, 0, 0)), 8),
    // This machine as well.
    (IpAddr::V4(Ipv4Addr::UNSPECIFIED), 8),
    (IpAddr::V4(Ipv4Addr::new(169, 254, 0, 0)), 16),
    // Metadata of Alibaba Cloud, Azure and Oracle.
    (IpAddr::V4(Ipv4Addr::new(100, 100, 100, 200)), 32),
    (IpAddr::V4(Ipv4Addr::new(168, 63, 129, 16)), 32),
    (IpAddr::V4(Ipv4Addr::new(192, 0, 0, 192)), 32),
    (IpAddr::V6(Ipv6Addr::LOCALHOST), 128),
    (IpAddr::V6(Ipv6Addr::UNSPECIFIED), 128),
    (IpAddr::V6(Ipv6Addr::new(0xfe80, 0, 0, 0, 0, 0, 0, 0)), 10),
    // Metadata of Amazon and Google.
    (IpAddr::V6(Ipv6Addr::new(0xfd00, 0xec2, 0, 0, 0, 0, 0, 0x254)), 128),
    (IpAddr::V6(Ipv6Addr::new(0xfd20, 0xce, 0, 0, 0, 0, 0, 0x254)), 128),
];

/// One line of the list.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Entry {
    place: Place,
    /// None: every port.
    port: Option<u16>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Place {
    /// This host.
    Host(String),
    /// Every host below this domain.
    Below(String),
    /// The addresses that begin with so many bits of this one.
    Network(IpAddr, u8),
}

/// Whether this can stand in the list.
pub fn is_entry(text: &str) -> bool {
    Entry::read(text).is_some()
}

impl Entry {
    /// Reads `host`, `*.domain`, an address or a network, each perhaps with `:port`. IPv6 with a port stands in brackets.
    fn read(text: &str) -> Option<Self> {
        let text = text.trim();
        if let Some(network) = network(text) {
            return Some(Self { place: network, port: None });
        }
        let (place, port) = match text.rsplit_once(':') {
            Some((place, port)) => (place, Some(port.parse::<u16>().ok().filter(|port| *port > 0)?)),
            None => (text, None),
        };
        let bare = place.strip_prefix('[').and_then(|place| place.strip_suffix(']'));
        let place = match bare {
            Some(bare) => network(bare)?,
            None if place.contains(':') => return None,
            None => match (network(place), place.strip_prefix("*.")) {
                (Some(network), _) => network,
                (None, Some(domain)) => Place::Below(host(domain)?),
                (None, None) => Place::Host(host(place)?),
            },
        };
        Some(Self { place, port })
    }

    fn allows(&self, (name, port): (&str, u16), address: IpAddr) -> bool {
        let guarded = GUARDED.iter().find(|(network, bits)| is_in(address, (*network, *bits)));
        let place = match &self.place {
            Place::Host(host) => host == name && (guarded.is_none() || host == "localhost" && address.is_loopback()),
            Place::Below(domain) => {
                let below = name.strip_suffix(domain.as_str()).is_some_and(|rest| rest.ends_with('.'));
                below && guarded.is_none()
            }
            Place::Network(network, bits) => {
                let named = guarded.is_none_or(|(guarded, least)| bits >= least && is_in(*network, (*guarded, *least)));
                is_in(address, (*network, *bits)) && named
            }
        };
        place && self.port.is_none_or(|allowed| allowed == port)
    }
}

/// A host as browsers write it, so that both sides are compared in one form.
fn host(text: &str) -> Option<String> {
    let plain = !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || matches!(c, '.' | '-' | '_'));
    match url::Host::parse(text).ok().filter(|_| plain)? {
        url::Host::Domain(domain) => Some(domain.trim_end_matches('.').to_owned()),
        url::Host::Ipv4(_) | url::Host::Ipv6(_) => None,
    }
}

fn network(text: &str) -> Option<Place> {
    networks::parse(text).map(|(address, bits)| Place::Network(address, bits))
}

/// The address that is reached in the end: some of IPv6 lead to one of IPv4.
fn reached(address: IpAddr) -> IpAddr {
    let IpAddr::V6(v6) = address else { return address };
    let [a, b, c, d, e, f, g, h] = v6.segments();
    let v4 = |high: u16, low: u16| IpAddr::V4(Ipv4Addr::from(u32::from(high) << 16 | u32::from(low)));
    match (a, b, c, d, e, f) {
        (0, 0, 0, 0, 0, 0xffff) | (0x64, 0xff9b, 0, 0, 0, 0) => v4(g, h),
        (0x2002, ..) => v4(b, c),
        (0, 0, 0, 0, 0, 0) if g > 0 => v4(g, h),
        _ => address,
    }
}

/// The list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Allowed(Vec<Entry>);

impl Allowed {
    /// Reads the list. What is no entry allows nothing.
    pub(crate) fn read(entries: &[String]) -> Self {
        Self(entries.iter().filter_map(|text| Entry::read(text)).collect())
    }

    /// Whether `name`, which has led to `address`, may be connected to there.
    pub(crate) fn allows(&self, (name, port): (&str, u16), address: IpAddr) -> bool {
        let (name, address) = (name.trim_end_matches('.'), reached(address));
        let is_one = match address {
            IpAddr::V4(v4) => !v4.is_multicast() && !v4.is_broadcast(),
            IpAddr::V6(v6) => !v6.is_multicast(),
        };
        is_one && self.0.iter().any(|entry| entry.allows((name, port), address))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn allows(entry: &str, name: &str, port: u16, address: &str) -> bool {
        assert!(is_entry(entry), "{entry}");
        Allowed::read(&[entry.to_owned()]).allows((name, port), address.parse().unwrap())
    }

    #[test]
    fn nothing_is_allowed_but_what_is_named() {
        assert!(!Allowed::default().allows(("ci.example", 443), IpAddr::from([10, 0, 0, 1])));
        assert!(
            allows("ci.example", "ci.example", 443, "10.0.0.1") && allows("CI.Example", "ci.example.", 1, "10.0.0.1")
        );
        assert!(!allows("ci.example", "other.example", 443, "10.0.0.1"));
        assert!(!allows("ci.example", "x.ci.example", 443, "10.0.0.1"));
        assert!(
            allows("*.example", "a.b.example", 443, "10.0.0.1") && !allows("*.example", "example", 443, "10.0.0.1")
        );
        assert!(!allows("*.example", "myexample", 443, "10.0.0.1"));
        assert!(allows("ci.example:8443", "ci.example", 8443, "fd00::1"));
        assert!(!allows("ci.example:8443", "ci.example", 443, "fd00::1"));
        assert!(
            allows("10.1.0.0/16", "any.example", 80, "10.1.2.3")
                && !allows("10.1.0.0/16", "any.example", 80, "10.2.0.1")
        );
        assert!(
            allows("10.1.2.3:80", "10.1.2.3", 80, "10.1.2.3") && !allows("10.1.2.3:80", "10.1.2.3", 81, "10.1.2.3")
        );
        assert!(allows("fd00::/8", "x", 80, "fd12::1") && allows("[fd00::/8]:80", "x", 80, "fd12::1"));
        assert!(!allows("[fd00::1]:80", "x", 81, "fd00::1") && allows("0.0.0.0/0", "x", 1, "8.8.8.8"));
        assert!(allows("构建.example", "xn--9mq03f.example", 443, "10.0.0.1") || host("构建.example").is_some());
    }

    #[test]
    fn what_trusts_its_neighbours_is_named_itself_or_not_reached() {
        let guarded = [
            "127.0.0.1",
            "127.8.0.1",
            "0.0.0.0",
            "169.254.169.254",
            "100.100.100.200",
            "::1",
            "fe80::1",
            "fd00:ec2::254",
        ];
        for address in guarded {
            assert!(!allows("ci.example", "ci.example", 80, address), "a name led to {address}");
            assert!(!allows("*.example", "ci.example", 80, address));
            assert!(!allows("0.0.0.0/0", "x", 80, address) && !allows("::/0", "x", 80, address), "{address}");
            assert!(allows(address, "x", 80, address), "{address} is named");
        }
        assert!(!allows("fd00::/8", "x", 80, "fd00:ec2::254") && allows("127.0.0.0/8", "x", 80, "127.0.0.1"));
        assert!(allows("localhost:80", "localhost", 80, "127.0.0.1") && !allows("localhost", "x", 80, "127.0.0.1"));
        // Other ways to write the same.
        for address in ["::ffff:127.0.0.1", "64:ff9b::7f00:1", "2002:7f00:1::", "::127.0.0.1"] {
            assert!(!allows("::/0", "x", 80, address), "{address}");
        }
        assert!(!allows("0.0.0.0/0", "x", 80, "255.255.255.255") && !allows("0.0.0.0/0", "x", 80, "224.0.0.1"));
    }

    #[test]
    fn what_is_no_entry_is_refused() {
        for text in [
            "",
            " ",
            "https://ci.example",
            "a/b",
            "ci.example:0",
            "ci.example:99999",
            "ci.example:x",
            "10.0.0.0/33",
            "a b",
            "*",
            "fd00::1]:80",
            "*.",
            "a@b",
        ] {
            assert!(!is_entry(text), "{text:?}");
        }
    }
}
