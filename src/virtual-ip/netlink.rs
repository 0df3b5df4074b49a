//! The two requests of rtnetlink(7) that add and remove an address.

use std::io;
use std::net::IpAddr;

use nix::libc;
use rustix::io::{Errno, retry_on_intr};
use rustix::net::{AddressFamily, RecvFlags, SendFlags, SocketFlags, SocketType};

/// The lifetime of a permanent address.
pub(crate) const FOREVER: u32 = u32::MAX;
/// `struct nlmsghdr`.
const HEADER_BYTES: usize = 16;
// From linux/if_addr.h.
const IFA_ADDRESS: u16 = 1;
const IFA_LOCAL: u16 = 2;
const IFA_CACHEINFO: u16 = 6;
const IFA_F_NODAD: u8 = 2;

/// Adds an address, or sets its lifetime anew.
pub(crate) fn add(index: u32, ip: IpAddr, prefix: u8, lifetime_seconds: u32) -> io::Result<()> {
    let mut body = address_message(index, ip, prefix);
    // A deprecated IPv6 address is no source (RFC 6724, rule 3).
    let preferred_seconds = if ip.is_ipv4() { lifetime_seconds } else { 0 };
    push_attribute(
        &mut body,
        IFA_CACHEINFO,
        &[preferred_seconds, lifetime_seconds, 0, 0].map(u32::to_ne_bytes).concat(),
    );
    Ok(request(libc::RTM_NEWADDR, libc::NLM_F_CREATE | libc::NLM_F_REPLACE, &body)?)
}

/// Removes an address. The kernel checks the permission first, so removing an absent one proves that the process could add it.
pub(crate) fn remove(index: u32, ip: IpAddr, prefix: u8) -> io::Result<()> {
    match request(libc::RTM_DELADDR, 0, &address_message(index, ip, prefix)) {
        Ok(()) | Err(Errno::ADDRNOTAVAIL | Errno::NODEV | Errno::NXIO) => Ok(()),
        Err(error) => Err(error.into()),
    }
}

/// `struct ifaddrmsg` and the address.
fn address_message(index: u32, ip: IpAddr, prefix: u8) -> Vec<u8> {
    // Duplicate address detection would fail while the last active node still has the address.
    let (family, flags, octets) = match ip {
        IpAddr::V4(v4) => (libc::AF_INET, 0, v4.octets().to_vec()),
        IpAddr::V6(v6) => (libc::AF_INET6, IFA_F_NODAD, v6.octets().to_vec()),
    };
    let mut body = vec![family as u8, prefix, flags, libc::RT_SCOPE_UNIVERSE];
    body.extend(index.to_ne_bytes());
    push_attribute(&mut body, IFA_LOCAL, &octets);
    push_attribute(&mut body, IFA_ADDRESS, &octets);
    body
}

/// The length of `value` must be a multiple of four.
fn push_attribute(body: &mut Vec<u8>, kind: u16, value: &[u8]) {
    body.extend((value.len() as u16 + 4).to_ne_bytes());
    body.extend(kind.to_ne_bytes());
    body.extend(value);
}

fn request(kind: u16, flags: i32, body: &[u8]) -> Result<(), Errno> {
    let flags = (flags | libc::NLM_F_REQUEST | libc::NLM_F_ACK) as u16;
    let length = (HEADER_BYTES + body.len()) as u32;
    let message = [&length.to_ne_bytes()[..], &kind.to_ne_bytes(), &flags.to_ne_bytes(), &[0; 8], body].concat();
    let socket = rustix::net::socket_with(AddressFamily::NETLINK, SocketType::RAW, SocketFlags::CLOEXEC, None)?;
    retry_on_intr(|| rustix::net::send(&socket, &message, SendFlags::empty()))?;
    // The kernel has answered when `send` returns: `struct nlmsgerr`, which begins with the negative error number.
    let mut answer = [0; HEADER_BYTES + 4];
    rustix::net::recv(&socket, &mut answer[..], RecvFlags::DONTWAIT)?;
    let [.., a, b, c, d] = answer;
    match i32::from_ne_bytes([a, b, c, d]) {
        0 => Ok(()),
        code => Err(Errno::from_raw_os_error(-code)),
    }
}
