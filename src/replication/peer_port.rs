//! Where the other members reach this one: as configured, or wherever the network has put the machine.

use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;

use crate::limits;

/// The peer port as the others see it. Clones share it.
#[derive(Clone, Debug)]
pub(super) struct PeerPort {
    /// As configured; empty: wherever the machine is.
    configured: Arc<[String]>,
    listen: SocketAddr,
}

impl PeerPort {
    pub(super) fn new(configured: Vec<String>, listen: SocketAddr) -> Self {
        Self { configured: configured.into(), listen }
    }

    /// The port to listen on.
    pub(super) const fn listen(&self) -> SocketAddr {
        self.listen
    }

    /// The addresses at which the others reach this member now: as configured, else the one that packets leave from. Empty
    /// while the machine has no network.
    pub(super) fn addresses(&self) -> Vec<String> {
        if !self.configured.is_empty() {
            return self.configured.to_vec();
        }
        let given = Some(self.listen.ip()).filter(|ip| !ip.is_unspecified());
        let ip = given.or_else(holdfast_base::address::outward);
        ip.map(|ip| SocketAddr::new(ip, self.listen.port()).to_string()).into_iter().collect()
    }

    /// What the pair's settings should say of this member, which say `known` and at which another member has found it last.
    /// `None`: what they say may stay.
    pub(super) fn corrected(&self, known: &[String], reached_at: Option<String>) -> Option<Vec<String>> {
        if !self.configured.is_empty() {
            return Some(self.configured.to_vec());
        }
        // Others look elsewhere only when they find nobody where the settings say.
        let new = reached_at.filter(|address| !known.contains(address))?;
        let still = known.iter().filter(|address| is_here(address)).cloned();
        Some([new].into_iter().chain(still).take(limits::PAIR_ADDRESSES_MAX).collect())
    }
}

/// Whether an address is one of this machine's. A name may be: whoever keeps it keeps it true.
fn is_here(address: &str) -> bool {
    let is_own = |ip| !holdfast_base::address::virtual_addresses().contains(&ip) && UdpSocket::bind((ip, 0)).is_ok();
    address.parse::<SocketAddr>().map_or(true, |address| is_own(address.ip()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_configured_stands_and_else_what_others_have_found() {
        let listen: SocketAddr = "127.0.0.5:8444".parse().unwrap();
        let (old, new) = ("192.0.2.7:8444".to_owned(), "127.0.0.5:8444".to_owned());
        let port = PeerPort::new(vec!["chat-a:8444".to_owned()], listen);
        assert_eq!(port.addresses(), ["chat-a:8444"]);
        assert_eq!(port.corrected(std::slice::from_ref(&old), Some(new.clone())), Some(vec!["chat-a:8444".to_owned()]));

        let port = PeerPort::new(Vec::new(), listen);
        assert_eq!(port.addresses(), std::slice::from_ref(&new));
        let known = [old, "chat-a:8444".to_owned()];
        assert_eq!(port.corrected(&known, None), None);
        assert_eq!(port.corrected(&known, Some("chat-a:8444".to_owned())), None);
        let corrected = port.corrected(&known, Some(new.clone())).unwrap();
        assert_eq!(corrected, [new, "chat-a:8444".to_owned()], "the machine has the old one no more");
    }
}
