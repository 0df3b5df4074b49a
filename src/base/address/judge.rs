//! Whether people would get here by an address that somebody typed. Names are looked up; nothing is connected to.

use std::net::IpAddr;
use std::time::Duration;

use serde::Serialize;
use tokio::net::lookup_host;

use super::machine::{self, host_name};
use super::reach::Reach;
use super::url::WebAddress;
use crate::limits::ADDRESS_LOOKUP_MS_MAX;

/// What is wrong with an address, or may be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum AddressProblem {
    /// It is no address of a server.
    NoAddress,
    /// Nobody knows the name.
    Unresolved,
    /// The name or address is not this machine's. A warning: a reverse proxy may be there.
    Elsewhere,
    /// Only this machine itself gets here by it.
    LoopbackOnly,
    /// The server does not answer with this scheme: http instead of https, or the other way round.
    WrongScheme,
    /// The server listens on another port. A warning: something may lead from there to here.
    OtherPort,
}

/// An address that was looked at.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub struct Judged {
    /// It, as links would have it; as it was given when it is no address.
    pub url: String,
    /// The addresses by which others reach this machine, the best first; none when the server listens only for the machine itself.
    pub suggestions: Vec<String>,
    /// What is wrong with it, or may be; null when people get here by it.
    pub problem: Option<AddressProblem>,
}

/// Looks at what somebody typed; `asked` is the address by which they came here. Nothing typed is fine as long as this machine
/// can be reached from others.
pub async fn judge(reach: &Reach, typed: &str, asked: Option<&WebAddress>) -> Judged {
    let mut suggestions: Vec<WebAddress> = reach.own();
    if let Some(asked) = asked.filter(|asked| !asked.is_of_machine_itself()) {
        suggestions.insert(0, asked.clone());
    }
    let only_here = suggestions.iter().all(WebAddress::is_loopback);
    let mut told: Vec<String> = Vec::new();
    for suggestion in suggestions.iter().filter(|one| !one.is_of_machine_itself()).map(WebAddress::to_string) {
        if !told.contains(&suggestion) {
            told.push(suggestion);
        }
    }
    let (url, problem) = match typed.parse::<WebAddress>() {
        Ok(address) => (address.to_string(), problem_of(reach, &address).await),
        Err(_) if typed.trim().is_empty() => (String::new(), only_here.then_some(AddressProblem::LoopbackOnly)),
        Err(_) => (typed.trim().to_owned(), Some(AddressProblem::NoAddress)),
    };
    Judged { url, suggestions: told, problem }
}

async fn problem_of(reach: &Reach, address: &WebAddress) -> Option<AddressProblem> {
    if address.is_loopback() {
        return Some(AddressProblem::LoopbackOnly);
    }
    // What a proxy answers is its own affair; only that the name exists can be told from here.
    let proxy = reach.is_behind_proxy();
    if !proxy && address.is_https() != reach.does_tls() {
        return Some(AddressProblem::WrongScheme);
    }
    match home_of(address).await {
        Home::Nowhere => Some(AddressProblem::Unresolved),
        Home::Elsewhere if !proxy => Some(AddressProblem::Elsewhere),
        Home::Here if !proxy && address.port() != reach.port() => Some(AddressProblem::OtherPort),
        Home::Here | Home::Elsewhere => None,
    }
}

/// Where an address leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Home {
    /// To this machine.
    Here,
    /// To another.
    Elsewhere,
    /// The name is not known here.
    Nowhere,
}

/// Looks up where an address leads.
pub async fn home_of(address: &WebAddress) -> Home {
    let (found, own) = (look_up(address).await, [machine::addresses(), machine::virtual_addresses()].concat());
    if found.iter().any(|ip| ip.is_loopback() || own.contains(ip)) {
        return Home::Here;
    }
    // The machine's own name may be known everywhere but on itself.
    let own_name = host_name();
    let rest = address.host().strip_prefix(&own_name);
    let is_own = !own_name.is_empty() && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'));
    match found.is_empty() {
        true if is_own => Home::Here,
        true => Home::Nowhere,
        false => Home::Elsewhere,
    }
}

/// Whether an address leads to a virtual IP address, and so to whichever node is active.
pub async fn is_virtual(address: &WebAddress) -> bool {
    let shared = machine::virtual_addresses();
    !shared.is_empty() && look_up(address).await.iter().any(|ip| shared.contains(ip))
}

/// Whether an address leads to one of these hosts.
pub async fn same_home(address: &WebAddress, hosts: &[String]) -> bool {
    let is_one = |host: &str| hosts.iter().any(|one| one == host);
    is_one(address.host()) || look_up(address).await.iter().any(|ip| is_one(&ip.to_string()))
}

/// The IP addresses of a host; none when nobody knows it in time.
async fn look_up(address: &WebAddress) -> Vec<IpAddr> {
    if let Some(ip) = address.ip() {
        return vec![ip];
    }
    let patience = Duration::from_millis(ADDRESS_LOOKUP_MS_MAX);
    match tokio::time::timeout(patience, lookup_host((address.host(), address.port()))).await {
        Ok(Ok(found)) => found.map(|found| found.ip()).collect(),
        Ok(Err(_)) | Err(_) => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::super::reach::ReachOptions;
    use super::*;

    fn reach(listen: &str, (tls, behind_proxy): (bool, bool)) -> Reach {
        let listen = listen.parse().unwrap();
        Reach::new(ReachOptions { public_url: None, listen, tls, behind_proxy, pair_addresses: Vec::new() })
    }

    #[tokio::test]
    async fn what_is_wrong_with_an_address_is_told() {
        let server = reach("0.0.0.0:8443", (true, false));
        for (typed, url, problem) in [
            ("chat lan", "chat lan", Some(AddressProblem::NoAddress)),
            ("https://LOCALHOST:8443/", "https://localhost:8443", Some(AddressProblem::LoopbackOnly)),
            ("http://192.0.2.7:8443", "http://192.0.2.7:8443", Some(AddressProblem::WrongScheme)),
            ("https://192.0.2.7:8443", "https://192.0.2.7:8443", Some(AddressProblem::Elsewhere)),
            ("https://nobody.invalid:8443", "https://nobody.invalid:8443", Some(AddressProblem::Unresolved)),
        ] {
            let judged = judge(&server, typed, None).await;
            assert_eq!((judged.url.as_str(), judged.problem), (url, problem), "{typed}");
        }
        let proxied = reach("0.0.0.0:8080", (false, true));
        assert_eq!(judge(&proxied, "https://192.0.2.7", None).await.problem, None);
    }

    #[tokio::test]
    async fn the_own_addresses_are_suggested_and_fine() {
        let server = reach("0.0.0.0:8443", (true, false));
        let asked = "https://10.9.9.9:8443".parse().unwrap();
        let judged = judge(&server, "", Some(&asked)).await;
        assert_eq!((judged.url.as_str(), judged.problem), ("", None));
        assert_eq!(judged.suggestions[0], "https://10.9.9.9:8443");
        for own in server.own().iter().filter(|own| !own.is_loopback()) {
            assert!(judged.suggestions.contains(&own.to_string()));
            assert_eq!(judge(&server, &own.to_string(), None).await.problem, None, "{own}");
            let other_port = format!("https://{}:9", own.host());
            assert_eq!(judge(&server, &other_port, None).await.problem, Some(AddressProblem::OtherPort));
        }
        let alone = reach("127.0.0.1:8443", (true, false));
        assert_eq!(judge(&alone, "", None).await.problem, Some(AddressProblem::LoopbackOnly));
    }
}
