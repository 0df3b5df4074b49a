//! Tells the neighbours where an address is (RFC 5227, RFC 4861), and asks whether one of them has it.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddrV6};
use std::os::fd::AsRawFd as _;
use std::time::{Duration, Instant};

use nix::sys::socket::{LinkAddr, MsgFlags, sendto};
use rustix::net::{AddressFamily, SocketFlags, SocketType, eth, ipproto};
use socket2::Socket;

use crate::interfaces::{Interface, Interfaces};
use crate::limits::{PROBE_MS, PROBES};

const ALL_NODES: Ipv6Addr = Ipv6Addr::new(0xff02, 0, 0, 0, 0, 0, 0, 1);
/// The length of an Ethernet frame with an ARP packet.
const ARP_FRAME_BYTES: usize = 42;

/// A raw socket for announcements of one address. Opening it proves that the process may send them.
#[derive(Debug)]
pub(crate) struct Announcer {
    socket: Socket,
    ip: IpAddr,
}

impl Announcer {
    pub(crate) fn open(ip: IpAddr) -> io::Result<Self> {
        let (family, protocol) =
            if ip.is_ipv4() { (AddressFamily::PACKET, None) } else { (AddressFamily::INET6, Some(ipproto::ICMPV6)) };
        let flags = SocketFlags::CLOEXEC | SocketFlags::NONBLOCK;
        let socket = Socket::from(rustix::net::socket_with(family, SocketType::RAW, flags, protocol)?);
        if ip.is_ipv6() {
            // Receivers drop a neighbour advertisement with another hop limit.
            socket.set_multicast_hops_v6(255)?;
            socket.set_multicast_loop_v6(false)?;
        }
        Ok(Self { socket, ip })
    }

    /// Sends a gratuitous ARP request or an unsolicited neighbour advertisement. Only Ethernet needs one.
    pub(crate) fn announce(&self, interface: &Interface) -> io::Result<()> {
        let Some((link, mac)) = ethernet(interface) else { return Ok(()) };
        match self.ip {
            IpAddr::V4(ip) => send_frame(&self.socket, &link, &arp_request(mac, ip, ip)),
            IpAddr::V6(ip) => {
                // Type 136 with the override flag, the target, and its link-layer address. The kernel fills in the checksum.
                let packet = [&[136, 0, 0, 0, 0x20, 0, 0, 0][..], &ip.octets(), &[2, 1], &mac].concat();
                self.socket.send_to(&packet, &SocketAddrV6::new(ALL_NODES, 0, 0, interface.index).into()).map(drop)
            }
        }
    }
}

/// The Ethernet address of another machine that answers for `ip`. Blocks for less than a second.
pub(crate) fn find_owner(interface: &Interface, ip: Ipv4Addr) -> io::Result<Option<String>> {
    let Some((link, mac)) = ethernet(interface) else { return Ok(None) };
    // Linux answers for an address on every interface.
    let own = Vec::from_iter(Interfaces::read()?.all.iter().filter_map(ethernet).map(|(_, mac)| mac));
    let socket =
        rustix::net::socket_with(AddressFamily::PACKET, SocketType::RAW, SocketFlags::CLOEXEC, Some(eth::ARP))?;
    let (mut socket, patience) = (Socket::from(socket), Duration::from_millis(PROBE_MS));
    socket.set_read_timeout(Some(patience))?;
    for _ in 0..PROBES {
        send_frame(&socket, &link, &arp_request(mac, Ipv4Addr::UNSPECIFIED, ip))?;
        let (sent, mut frame) = (Instant::now(), [0; ARP_FRAME_BYTES]);
        while sent.elapsed() < patience && io::Read::read(&mut socket, &mut frame).is_ok() {
            let (sender_mac, sender_ip) = (&frame[22..28], &frame[28..32]);
            if sender_ip == ip.octets() && own.iter().all(|mac| mac != sender_mac) {
                return Ok(Some(sender_mac.iter().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>().join(":")));
            }
        }
    }
    Ok(None)
}

fn ethernet(interface: &Interface) -> Option<(LinkAddr, [u8; 6])> {
    let link = interface.link.filter(|link| link.hatype() == nix::libc::ARPHRD_ETHER)?;
    Some((link, link.addr()?))
}

fn send_frame(socket: &Socket, link: &LinkAddr, frame: &[u8]) -> io::Result<()> {
    sendto(socket.as_raw_fd(), frame, link, MsgFlags::empty())?;
    Ok(())
}

/// A broadcast frame that asks for `target` (RFC 826).
fn arp_request(mac: [u8; 6], sender: Ipv4Addr, target: Ipv4Addr) -> Vec<u8> {
    // The frame's type; Ethernet and IPv4 with their lengths; "request".
    let header = [0x08, 0x06, 0, 1, 0x08, 0, 6, 4, 0, 1];
    [&[0xff; 6][..], &mac, &header, &mac, &sender.octets(), &[0; 6], &target.octets()].concat()
}
