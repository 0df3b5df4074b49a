//! Which address a link names. Whoever says it counts in this order: the configuration, the organisation, whoever asks for the
//! link (by the address that is in use right now), the machine's networks.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

use arc_swap::ArcSwapOption;

use super::machine;
use super::url::{WebAddress, is_host_name};
use crate::limits::ADDRESSES_MAX;

/// What this server is told of its addresses when it starts.
#[derive(Clone, Debug)]
pub struct ReachOptions {
    /// The configured one.
    pub public_url: Option<WebAddress>,
    /// Where the server listens.
    pub listen: SocketAddr,
    /// It does TLS itself.
    pub tls: bool,
    /// A reverse proxy is in front: what people type leads there.
    pub behind_proxy: bool,
    /// Where the other members of the pair reach this machine, as configured: `host:port`.
    pub pair_addresses: Vec<String>,
}

/// The addresses of this server. Clones share it.
#[derive(Clone, Debug)]
pub struct Reach(Arc<Known>);

#[derive(Debug)]
struct Known {
    options: ReachOptions,
    /// What the organisation says.
    said: ArcSwapOption<Said>,
}

#[derive(Debug)]
struct Said {
    address: WebAddress,
    /// Clients that fail over can use it to reach this node.
    leads_here: bool,
}

impl Reach {
    /// The addresses of a server, before the organisation has said anything.
    #[must_use]
    pub fn new(options: ReachOptions) -> Self {
        Self(Arc::new(Known { options, said: ArcSwapOption::empty() }))
    }

    /// Notes the address that the organisation says people use; none when it says none, or another member's.
    pub fn set_said(&self, said: Option<WebAddress>) {
        self.0.said.store(said.map(|address| Arc::new(Said { address, leads_here: true })));
    }

    /// Notes an address of the organisation that may lead to other nodes. It is in links and in the certificate, but this node keeps
    /// its own address.
    pub fn set_shared(&self, address: WebAddress) {
        self.0.said.store(Some(Arc::new(Said { address, leads_here: false })));
    }

    /// The configured address.
    #[must_use]
    pub(crate) fn configured(&self) -> Option<&WebAddress> {
        self.0.options.public_url.as_ref()
    }

    /// Whether people get here through a reverse proxy.
    #[must_use]
    pub(crate) fn is_behind_proxy(&self) -> bool {
        self.0.options.behind_proxy
    }

    /// Whether the server does TLS itself.
    #[must_use]
    pub fn does_tls(&self) -> bool {
        self.0.options.tls
    }

    /// Where the server listens.
    #[must_use]
    pub fn listen(&self) -> SocketAddr {
        self.0.options.listen
    }

    /// The port that the server listens on.
    #[must_use]
    pub(crate) fn port(&self) -> u16 {
        self.0.options.listen.port()
    }

    fn at(&self, host: impl Into<String>) -> WebAddress {
        WebAddress::new(self.does_tls(), host, self.port())
    }

    /// For programs on this machine.
    #[must_use]
    pub fn local(&self) -> WebAddress {
        let ip = self.0.options.listen.ip();
        let ip = if ip.is_unspecified() { Ipv4Addr::LOCALHOST.into() } else { ip };
        self.at(ip.to_string())
    }

    /// Where the machine's networks lead here: the address that packets leave from first. The local one when there are none.
    #[must_use]
    pub(crate) fn own(&self) -> Vec<WebAddress> {
        let listen = self.0.options.listen.ip();
        let served = |ip: &IpAddr| listen.is_ipv6() || ip.is_ipv4();
        let found = if listen.is_unspecified() { machine::addresses() } else { Vec::new() };
        let own: Vec<_> =
            found.iter().filter(|ip| served(ip)).take(ADDRESSES_MAX).map(|ip| self.at(ip.to_string())).collect();
        if own.is_empty() { vec![self.local()] } else { own }
    }

    fn first_own(&self) -> WebAddress {
        self.own().into_iter().next().unwrap_or_else(|| self.local())
    }

    /// What links for people begin with. `asked` is the address by which whoever asks for the link came here.
    #[must_use]
    pub fn for_people(&self, asked: Option<&WebAddress>) -> WebAddress {
        if let Some(told) = self.told() {
            return told;
        }
        match asked {
            // At the machine itself one types what leads nowhere from another.
            Some(asked) if asked.is_of_machine_itself() => {
                let own = self.first_own();
                if own.is_loopback() { asked.clone() } else { own }
            }
            Some(asked) => asked.clone(),
            None => self.first_own(),
        }
    }

    /// The addresses at which people reach this server, the one that links begin with first. Others are told only when nobody
    /// has said one.
    #[must_use]
    pub fn urls(&self) -> Vec<String> {
        match self.told() {
            Some(told) => vec![told.to_string()],
            None => self.own().iter().map(WebAddress::to_string).collect(),
        }
    }

    /// What somebody has said: the configuration, else the organisation.
    #[must_use]
    pub fn told(&self) -> Option<WebAddress> {
        let said = || self.0.said.load().as_deref().map(|said| said.address.clone());
        self.configured().cloned().or_else(said)
    }

    /// What the pair tells clients of this node. Without anybody's word it is the host that the other members know.
    #[must_use]
    pub fn of_node(&self) -> WebAddress {
        let said = || self.0.said.load().as_deref().filter(|said| said.leads_here).map(|said| said.address.clone());
        self.configured().cloned().or_else(said).or_else(|| self.of_pair()).unwrap_or_else(|| self.first_own())
    }

    fn of_pair(&self) -> Option<WebAddress> {
        let listen = self.0.options.listen.ip();
        let host = self.0.options.pair_addresses.first()?.rsplit_once(':')?.0.trim_matches(['[', ']']);
        (listen.is_unspecified() && is_host_name(host)).then(|| self.at(host.to_lowercase()))
    }

    /// The hosts that the own certificate has to name: all that lead here.
    #[must_use]
    pub fn hosts(&self) -> Vec<String> {
        let mut hosts: Vec<String> = self.own().iter().map(|own| own.host().to_owned()).collect();
        hosts.extend(self.told().into_iter().chain([self.of_node()]).map(|address| address.host().to_owned()));
        hosts.extend(machine::virtual_addresses().iter().map(ToString::to_string));
        hosts.sort_unstable();
        hosts.dedup();
        hosts
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reach(listen: &str, public_url: Option<&str>) -> Reach {
        Reach::new(ReachOptions {
            public_url: public_url.map(|url| url.parse().unwrap()),
            listen: listen.parse().unwrap(),
            tls: true,
            behind_proxy: false,
            pair_addresses: Vec::new(),
        })
    }

    fn address(text: &str) -> WebAddress {
        text.parse().unwrap()
    }

    #[test]
    fn the_first_who_says_it_counts() {
        let asked = address("https://10.9.9.9:8443");
        let configured = reach("0.0.0.0:8443", Some("https://Chat.lan"));
        configured.set_said(Some(address("https://said.lan")));
        assert_eq!(configured.for_people(Some(&asked)).to_string(), "https://chat.lan");
        let server = reach("0.0.0.0:8443", None);
        assert_eq!(server.for_people(Some(&asked)), asked);
        server.set_said(Some(address("https://said.lan")));
        assert_eq!(server.for_people(Some(&asked)).to_string(), "https://said.lan");
        assert_eq!(server.of_node().to_string(), "https://said.lan");
        assert!(server.hosts().contains(&"said.lan".to_owned()), "{:?}", server.hosts());
        server.set_said(None);
        assert_eq!(server.for_people(None), server.own()[0]);
    }

    #[test]
    fn who_sits_at_the_machine_gets_a_link_for_others_too() {
        let everywhere = reach("0.0.0.0:8443", None);
        let at_machine = address("https://localhost:8443");
        assert_eq!(everywhere.for_people(Some(&at_machine)).is_loopback(), everywhere.own()[0].is_loopback());
        // Here nobody else can come.
        assert_eq!(reach("127.0.0.1:8443", None).for_people(Some(&at_machine)), at_machine);
        assert_eq!(everywhere.local().to_string(), "https://127.0.0.1:8443");
        assert_eq!(reach("[::1]:80", None).for_people(None).to_string(), "https://[::1]:80");
        assert_eq!(reach("10.0.0.7:443", None).own(), [address("https://10.0.0.7")]);
    }

    #[test]
    fn a_member_of_a_pair_is_where_the_others_know_it() {
        let pair = |listen: &str| {
            Reach::new(ReachOptions {
                public_url: None,
                listen: listen.parse().unwrap(),
                tls: true,
                behind_proxy: false,
                pair_addresses: vec!["10.0.0.5:8444".to_owned(), "192.168.9.1:8444".to_owned()],
            })
        };
        assert_eq!(pair("0.0.0.0:8443").of_node().to_string(), "https://10.0.0.5:8443");
        assert!(pair("0.0.0.0:8443").hosts().contains(&"10.0.0.5".to_owned()));
        assert_eq!(pair("10.0.0.6:8443").of_node().to_string(), "https://10.0.0.6:8443");
    }
}
