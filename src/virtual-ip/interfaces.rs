//! The machine's interfaces and their addresses at one moment.

use std::io;
use std::net::IpAddr;

use nix::ifaddrs::getifaddrs;
use nix::net::if_::InterfaceFlags;
use nix::sys::socket::{LinkAddr, SockaddrStorage};

use crate::target::host_prefix;

/// An address of an interface.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Address {
    pub(crate) interface: String,
    pub(crate) ip: IpAddr,
    pub(crate) prefix: u8,
}

impl Address {
    /// Whether `ip` is in the same network.
    pub(crate) fn covers(&self, ip: IpAddr) -> bool {
        let host_bits = u32::from(host_prefix(ip).saturating_sub(self.prefix));
        self.ip.is_ipv4() == ip.is_ipv4() && (bits(self.ip) ^ bits(ip)).checked_shr(host_bits).unwrap_or(0) == 0
    }

    /// Whether `ip` is the first or the last address of this IPv4 network, which no host can have.
    pub(crate) fn reserves(&self, ip: IpAddr) -> bool {
        let mask = u128::from(u32::MAX.checked_shr(self.prefix.into()).unwrap_or(0));
        ip.is_ipv4() && self.prefix < 31 && self.covers(ip) && [0, mask].contains(&(bits(ip) & mask))
    }
}

/// The addresses that this machine has now.
///
/// # Errors
/// The system does not list them.
pub fn local_addresses() -> io::Result<Vec<IpAddr>> {
    Ok(Interfaces::read()?.addresses.into_iter().map(|address| address.ip).collect())
}

/// Whether this machine has another address in the network of `ip`.
#[must_use]
pub fn is_in_own_network(ip: IpAddr) -> bool {
    is_assigned(ip)
        && Interfaces::read().is_ok_and(|now| now.addresses.iter().any(|own| own.ip != ip && own.covers(ip)))
}

/// What this machine is connected to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Connection {
    /// No interface but the loopback has an address and a carrier.
    #[default]
    None,
    /// Some network, but not that of a peer.
    Other,
    /// The network of a peer.
    Peer,
}

impl Connection {
    /// As it is now; `None` if the system does not say.
    #[must_use]
    pub fn to(peers: &[IpAddr]) -> Option<Self> {
        let now = Interfaces::read().ok()?;
        let is_connected =
            |own: &&Address| is_assigned(own.ip) && now.named(&own.interface).is_some_and(|it| it.has_carrier);
        let kind = |own: &Address| if peers.iter().any(|peer| own.covers(*peer)) { Self::Peer } else { Self::Other };
        Some(now.addresses.iter().filter(is_connected).map(kind).max().unwrap_or_default())
    }
}

/// Whether somebody has chosen this address for an interface: every interface has a link-local one.
const fn is_assigned(ip: IpAddr) -> bool {
    !ip.is_loopback() && !matches!(ip, IpAddr::V6(ip) if ip.is_unicast_link_local())
}

/// A network interface.
#[derive(Clone, Debug)]
pub(crate) struct Interface {
    pub(crate) name: String,
    pub(crate) index: u32,
    pub(crate) has_carrier: bool,
    /// `None` without a link layer, as on a tunnel.
    pub(crate) link: Option<LinkAddr>,
}

/// See the module.
#[derive(Debug, Default)]
pub(crate) struct Interfaces {
    pub(crate) all: Vec<Interface>,
    /// In the kernel's order: a network's primary address comes before its secondary ones.
    pub(crate) addresses: Vec<Address>,
}

impl Interfaces {
    pub(crate) fn read() -> io::Result<Self> {
        let mut found = Self::default();
        for entry in getifaddrs()? {
            // An IPv4 address may have a label, such as `eth0:1`.
            let name = entry.interface_name.split(':').next().unwrap_or_default().to_owned();
            if let Some((ip, mask)) = entry.address.as_ref().and_then(ip_of).zip(entry.netmask.as_ref().and_then(ip_of))
            {
                found.addresses.push(Address { interface: name, ip, prefix: bits(mask).count_ones() as u8 });
            } else if let Ok(index) = nix::net::if_::if_nametoindex(name.as_str()) {
                let link = entry.address.as_ref().and_then(SockaddrStorage::as_link_addr).copied();
                let has_carrier = entry.flags.contains(InterfaceFlags::IFF_UP | InterfaceFlags::IFF_RUNNING);
                found.all.push(Interface { name, index, has_carrier, link });
            }
        }
        Ok(found)
    }

    pub(crate) fn named(&self, name: &str) -> Option<&Interface> {
        self.all.iter().find(|interface| interface.name == name)
    }

    /// Whether other addresses would be removed together with this one: the secondary addresses of an IPv4 network go with its
    /// primary one, unless the kernel promotes them.
    pub(crate) fn has_dependants(&self, address: &Address) -> bool {
        let mut network = (self.addresses.iter())
            .filter(|other| other.interface == address.interface && other.prefix == address.prefix)
            .filter(|other| other.covers(address.ip));
        let promotes = |name: &str| {
            let setting = std::fs::read_to_string(format!("/proc/sys/net/ipv4/conf/{name}/promote_secondaries"));
            setting.is_ok_and(|text| text.trim() != "0")
        };
        let is_primary = address.ip.is_ipv4() && network.next() == Some(address);
        is_primary && network.next().is_some() && !promotes("all") && !promotes(&address.interface)
    }
}

fn ip_of(address: &SockaddrStorage) -> Option<IpAddr> {
    let v4 = address.as_sockaddr_in().map(|v4| IpAddr::V4(v4.ip()));
    v4.or_else(|| address.as_sockaddr_in6().map(|v6| IpAddr::V6(v6.ip())))
}

fn bits(ip: IpAddr) -> u128 {
    match ip {
        IpAddr::V4(v4) => v4.to_bits().into(),
        IpAddr::V6(v6) => v6.to_bits(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn address(ip: &str, prefix: u8) -> Address {
        Address { interface: "eth0".to_owned(), ip: ip.parse().unwrap(), prefix }
    }

    #[test]
    fn a_network_covers_its_hosts_and_reserves_its_ends() {
        let (v4, v6) = (address("192.0.2.1", 25), address("2001:db8::1", 64));
        for (own, ip, covers, reserves) in [
            (&v4, "192.0.2.100", true, false),
            (&v4, "192.0.2.0", true, true),
            (&v4, "192.0.2.127", true, true),
            (&v4, "192.0.2.128", false, false),
            (&v4, "::c000:264", false, false),
            (&v6, "2001:db8::ffff", true, false),
            (&v6, "2001:db8:0:1::1", false, false),
            (&address("192.0.2.1", 32), "192.0.2.2", false, false),
        ] {
            let ip = ip.parse().unwrap();
            assert_eq!((own.covers(ip), own.reserves(ip)), (covers, reserves), "{ip} in {own:?}");
        }
    }

    #[test]
    fn the_loopback_interface_is_found_with_its_address() {
        let found = Interfaces::read().unwrap();
        assert!(found.addresses.contains(&Address { interface: "lo".to_owned(), ..address("127.0.0.1", 8) }));
        assert!(found.named("lo").unwrap().has_carrier);
    }
}
