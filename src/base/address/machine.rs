//! The addresses that this machine has in its networks, and what it calls itself. No packet is sent.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, UdpSocket};

use nix::ifaddrs::getifaddrs;
use nix::net::if_::InterfaceFlags;
use parking_lot::Mutex;

/// Interfaces between a machine and the containers or virtual machines on it: nobody else is there.
const INNER_INTERFACES: [&str; 14] = [
    "docker",
    "veth",
    "virbr",
    "vnet",
    "cni",
    "podman",
    "lxcbr",
    "lxdbr",
    "incusbr",
    "flannel",
    "cali",
    "kube",
    "nodelocaldns",
    "vmnet",
];
/// IPv6 addresses that the system makes up for a day, or that are on their way out (RFC 8981; `IFA_F_*` of Linux).
const IPV6_PASSING_FLAGS: u32 = 0x01 | 0x20 | 0x08 | 0x40;

/// The virtual IP addresses of the setting and of a hook. They belong to the machine's process, as its networks do.
static VIRTUAL: Mutex<Vec<IpAddr>> = Mutex::new(Vec::new());

/// Declares that an address follows the active node, or no longer does. Such an address is never this machine's own.
pub fn set_virtual(ip: IpAddr, is_virtual: bool) {
    let mut all = VIRTUAL.lock();
    all.retain(|known| *known != ip);
    all.extend(is_virtual.then_some(ip));
}

/// The addresses that follow the active node, whether or not this machine has them now.
#[must_use]
pub fn virtual_addresses() -> Vec<IpAddr> {
    VIRTUAL.lock().clone()
}

/// What others reach this machine by: the address that packets leave from first, then IPv4, then IPv6.
#[must_use]
pub fn addresses() -> Vec<IpAddr> {
    let first = outward();
    let passing = passing_addresses(&std::fs::read_to_string("/proc/net/if_inet6").unwrap_or_default());
    let mut found: Vec<IpAddr> =
        getifaddrs().map_or_else(|_| Vec::new(), |all| all.filter_map(|one| reachable(&one)).collect());
    found.extend(first);
    let shared = virtual_addresses();
    found.retain(|ip| !passing.contains(ip) && !shared.contains(ip));
    found.sort_by_key(|ip| (Some(*ip) != first, ip.is_ipv6(), *ip));
    found.dedup();
    found
}

fn reachable(interface: &nix::ifaddrs::InterfaceAddress) -> Option<IpAddr> {
    let up =
        interface.flags.contains(InterfaceFlags::IFF_UP) && !interface.flags.contains(InterfaceFlags::IFF_LOOPBACK);
    if !up || is_inner(&interface.interface_name) {
        return None;
    }
    let address = interface.address.as_ref()?;
    let v4 = address.as_sockaddr_in().map(|v4| IpAddr::V4(v4.ip()));
    let ip = v4.or_else(|| address.as_sockaddr_in6().map(|v6| IpAddr::V6(v6.ip())))?;
    let local = match ip {
        IpAddr::V4(v4) => v4.is_link_local(),
        IpAddr::V6(v6) => v6.is_unicast_link_local(),
    };
    (!local && !ip.is_loopback() && !ip.is_unspecified()).then_some(ip)
}

/// Whether an interface leads to containers or virtual machines on this machine only.
fn is_inner(name: &str) -> bool {
    // What a container engine calls its own networks: `br-` and twelve hexadecimal digits.
    let of_engine = |rest: &str| rest.len() == 12 && rest.bytes().all(|byte| byte.is_ascii_hexdigit());
    INNER_INTERFACES.iter().any(|inner| name.starts_with(inner)) || name.strip_prefix("br-").is_some_and(of_engine)
}

/// The IPv6 addresses in a table as in `/proc/net/if_inet6` that will not last: address, interface, length of the prefix,
/// scope and flags in hexadecimal, then the name.
fn passing_addresses(table: &str) -> Vec<IpAddr> {
    let passing = |line: &str| {
        let mut words = line.split_whitespace();
        let address = u128::from_str_radix(words.next()?, 16).ok()?;
        let flags = u32::from_str_radix(words.nth(3)?, 16).ok()?;
        (flags & IPV6_PASSING_FLAGS != 0).then(|| IpAddr::V6(Ipv6Addr::from(address)))
    };
    table.lines().filter_map(passing).collect()
}

/// The address that packets to the outside leave from; without a way out the one on the first network that this machine
/// is attached to.
#[must_use]
pub fn outward() -> Option<IpAddr> {
    let routes = std::fs::read_to_string("/proc/net/route").unwrap_or_default();
    let somewhere = std::iter::once(Ipv4Addr::new(192, 0, 2, 1)).chain(attached_networks(&routes));
    let leaving = |to: Ipv4Addr| {
        let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).ok()?;
        socket.connect((to, 9)).ok()?;
        socket.local_addr().ok().map(|address| address.ip())
    };
    let shared = virtual_addresses();
    somewhere.filter_map(leaving).find(|ip| !ip.is_loopback() && !ip.is_unspecified() && !shared.contains(ip))
}

/// The first host of every network without a gateway in a table of routes as in `/proc/net/route` (proc(5)): the first column
/// is the interface, the second the network, the third the gateway, as hexadecimal words of this machine.
fn attached_networks(routes: &str) -> impl Iterator<Item = Ipv4Addr> {
    routes.lines().skip(1).filter_map(|line| {
        let mut words = line.split_whitespace();
        let interface = words.next()?;
        let (network, gateway) = (u32::from_str_radix(words.next()?, 16).ok()?, words.next()?);
        let first = u32::from_be_bytes(network.to_ne_bytes()).wrapping_add(1);
        (network != 0 && gateway == "00000000" && !is_inner(interface)).then(|| Ipv4Addr::from(first))
    })
}

/// What people call this machine, in small letters; empty when it has no name.
#[must_use]
pub fn host_name() -> String {
    std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default().trim().to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_machine_without_a_way_out_is_on_its_attached_networks() {
        let table = "Iface\tDestination\tGateway \tFlags\n\
                     docker0\t000011AC\t00000000\t0001\n\
                     eth0\t00000000\t0100A8C0\t0003\neth0\t0000A8C0\t00000000\t0001\n\
                     eth1\t004E0A0A\t00000000\t0001\nbroken line\nx\n";
        let found: Vec<Ipv4Addr> = attached_networks(table).collect();
        assert_eq!(found, [Ipv4Addr::new(192, 168, 0, 1), Ipv4Addr::new(10, 10, 78, 1)]);
        assert_eq!(attached_networks("").count(), 0);
    }

    #[test]
    fn only_interfaces_that_others_reach_count() {
        for inner in ["docker0", "br-0123456789ab", "veth12ab", "virbr0", "cni0", "podman1"] {
            assert!(is_inner(inner), "{inner}");
        }
        for outer in ["eth0", "enp3s0", "br0", "br-lan", "bond0", "wg0", "vlan7"] {
            assert!(!is_inner(outer), "{outer}");
        }
    }

    #[test]
    fn ipv6_addresses_of_a_day_are_left_out() {
        let table = "fd000000000000000000000000000001 02 40 00 80     eth0\n\
                     fd0000000000000012345678abcdef01 02 40 00 01     eth0\nbroken\n";
        assert_eq!(passing_addresses(table), ["fd00::1234:5678:abcd:ef01".parse::<IpAddr>().unwrap()]);
    }

    #[test]
    fn the_addresses_of_this_machine_are_its_own() {
        let found = addresses();
        for ip in &found {
            assert!(!ip.is_loopback(), "{found:?}");
            UdpSocket::bind((*ip, 0)).unwrap_or_else(|error| panic!("{ip} is not of this machine: {error}"));
        }
        if let Some(first) = outward() {
            assert_eq!(found.first(), Some(&first));
        }
    }
}
