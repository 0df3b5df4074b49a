//! The addresses at which browsers may reach the media port. They accept only IP addresses.

use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Instant;

use holdfast_base::address::{WebAddress, machine_addresses};
use holdfast_base::config::MEDIA_PORT_MIN;
use parking_lot::Mutex;
use tokio::sync::SetOnce;

use crate::limits;

/// When a lookup began, and its result.
type Lookup = (Instant, Arc<SetOnce<Vec<IpAddr>>>);

pub(crate) struct Addresses {
    listen: SocketAddr,
    configured: Vec<SocketAddr>,
    lookups: Mutex<HashMap<String, Lookup>>,
}

impl Addresses {
    pub(crate) fn new(listen: SocketAddr, configured: Vec<SocketAddr>) -> Self {
        Self { listen, configured, lookups: Mutex::default() }
    }

    /// The best first: the address that the page has used, the configured ones, and the machine's.
    /// `has_same_port`: whatever forwards the page's port leads to the media port.
    pub(crate) async fn list(&self, page: Option<&WebAddress>, has_same_port: bool) -> Vec<SocketAddr> {
        let (mut all, port) = (Vec::new(), self.listen.port());
        if let Some(page) = page {
            let port = if has_same_port && page.port() >= MEDIA_PORT_MIN { page.port() } else { port };
            all.extend(self.resolve(page.host()).await.into_iter().map(|ip| SocketAddr::new(ip, port)));
        }
        all.extend(&self.configured);
        let own = if self.listen.ip().is_unspecified() { machine_addresses() } else { vec![self.listen.ip()] };
        all.extend(own.into_iter().map(|ip| SocketAddr::new(ip, port)));
        let mut seen = std::collections::HashSet::new();
        all.retain(|address| {
            (address.is_ipv4() || self.listen.is_ipv6() || self.configured.contains(address)) && seen.insert(*address)
        });
        all.truncate(limits::ADDRESSES_MAX);
        all
    }

    async fn resolve(&self, host: &str) -> Vec<IpAddr> {
        if let Ok(ip) = host.trim_matches(['[', ']']).parse() {
            return vec![ip];
        }
        let Some((started, result)) = self.lookup(host) else { return Vec::new() };
        let found = tokio::time::timeout_at((started + limits::LOOKUP_WAIT_MAX).into(), result.wait()).await;
        // Debian resolves a machine's own name to 127.0.1.1.
        found.into_iter().flatten().copied().filter(|ip| !ip.is_loopback() || host == "localhost").collect()
    }

    fn lookup(&self, host: &str) -> Option<Lookup> {
        let mut lookups = self.lookups.lock();
        lookups.retain(|_, (started, _)| started.elapsed() < limits::LOOKUP_KEPT);
        if lookups.len() < limits::LOOKUPS_MAX && !lookups.contains_key(host) {
            let (name, result) = (host.to_owned(), Arc::new(SetOnce::new()));
            lookups.insert(name.clone(), (Instant::now(), result.clone()));
            tokio::spawn(async move {
                let found = tokio::net::lookup_host((name, 0)).await.into_iter().flatten();
                drop(result.set(found.map(|address| address.ip()).collect()));
            });
        }
        lookups.get(host).cloned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_address_of_the_page_comes_first_with_a_port_that_leads_to_the_media_port() {
        let addresses = Addresses::new("127.0.0.2:8443".parse().unwrap(), vec!["127.0.0.3:7000".parse().unwrap()]);
        for (page, has_same_port, expected) in [
            ("127.0.0.4:9443", true, "[127.0.0.4:9443, 127.0.0.3:7000, 127.0.0.2:8443]"),
            ("127.0.0.4:9443", false, "[127.0.0.4:8443, 127.0.0.3:7000, 127.0.0.2:8443]"),
            ("127.0.0.2", true, "[127.0.0.2:8443, 127.0.0.3:7000]"),
        ] {
            let listed = addresses.list(WebAddress::of_header(true, page).as_ref(), has_same_port).await;
            assert_eq!(format!("{listed:?}"), expected);
        }
    }
}
