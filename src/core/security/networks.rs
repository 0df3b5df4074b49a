//! IP networks, and which of them may use the admin API.

use core::net::IpAddr;

use super::row::SignInRules;
use crate::command::Actor;

/// Reads an address, or a network in CIDR notation. Returns the address and the prefix length.
#[must_use]
pub fn parse(text: &str) -> Option<(IpAddr, u8)> {
    let (address, bits) = match text.split_once('/') {
        Some((address, bits)) => (address.parse::<IpAddr>().ok()?, Some(bits.parse::<u8>().ok()?)),
        None => (text.parse::<IpAddr>().ok()?, None),
    };
    let most = if address.is_ipv4() { 32 } else { 128 };
    let bits = bits.unwrap_or(most);
    (bits <= most).then_some((address, bits))
}

/// Whether an address is in a network.
#[must_use]
pub fn is_in(address: IpAddr, (network, bits): (IpAddr, u8)) -> bool {
    let same = |a: u128, b: u128, length: u32| {
        let rest = length.saturating_sub(bits.into());
        a.checked_shr(rest).unwrap_or(0) == b.checked_shr(rest).unwrap_or(0)
    };
    match (address, network) {
        (IpAddr::V4(a), IpAddr::V4(b)) => same(u32::from(a).into(), u32::from(b).into(), 32),
        (IpAddr::V6(a), IpAddr::V6(b)) => same(a.into(), b.into(), 128),
        _ => false,
    }
}

/// Whether an address may use the admin API.
#[must_use]
pub fn admits(rules: &SignInRules, address: IpAddr) -> bool {
    rules.admin_networks.is_empty()
        || rules
            .admin_networks
            .iter()
            .filter_map(|text| parse(text))
            .any(|network| is_in(address.to_canonical(), network))
}

pub(super) fn admits_actor(rules: &SignInRules, actor: &Actor) -> bool {
    rules.admin_networks.is_empty()
        || actor.is_operator()
        || actor.address.parse().is_ok_and(|address| admits(rules, address))
}
