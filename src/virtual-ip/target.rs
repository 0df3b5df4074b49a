//! Which address to keep: that of the setting, or the one that a hook of an earlier release adds.

use std::net::IpAddr;

/// An address to keep.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// The address.
    pub ip: IpAddr,
    /// The prefix length with which a hook adds it; `None`: no hook does.
    pub hook_prefix: Option<u8>,
    /// The interface that the hook names.
    pub interface: Option<String>,
}

impl Target {
    /// An address without a hook, on whichever interface is in its network.
    #[must_use]
    pub const fn new(ip: IpAddr) -> Self {
        Self { ip, hook_prefix: None, interface: None }
    }

    /// The address in a command line that runs the shipped hook: `…/virtual-ip add ADDRESS/PREFIX [INTERFACE]`.
    #[must_use]
    pub fn of_hook(line: &str) -> Option<Self> {
        let is_hook = |word: &str| word.rsplit('/').next().is_some_and(|name| name.starts_with("virtual-ip"));
        let mut words = line.split_whitespace().skip_while(|word| !is_hook(word)).skip(1);
        words.next().filter(|action| *action == "add")?;
        let (ip, prefix) = words.next()?.split_once('/')?;
        let (ip, prefix) = (ip.parse().ok()?, prefix.parse().ok()?);
        let interface = words.next().map(str::to_owned);
        (prefix <= host_prefix(ip)).then_some(Self { ip, hook_prefix: Some(prefix), interface })
    }
}

/// The prefix length of a single host.
pub(crate) const fn host_prefix(ip: IpAddr) -> u8 {
    if ip.is_ipv4() { 32 } else { 128 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_is_read_from_the_hooks_of_the_manual_and_the_appliance() {
        let read = |line| Target::of_hook(line).map(|it| (it.ip.to_string(), it.hook_prefix, it.interface));
        let manual = Some(("192.0.2.9".to_owned(), Some(24), Some("eth0".to_owned())));
        assert_eq!(read("/usr/local/lib/holdfast/virtual-ip add 192.0.2.9/24 eth0"), manual);
        assert_eq!(read("/usr/bin/sudo /opt/virtual-ip.sh add 192.0.2.9/24 eth0"), manual);
        assert_eq!(read("/x/virtual-ip add 2001:db8::9/64"), Some(("2001:db8::9".to_owned(), Some(64), None)));
        for other in ["", "/x/dns add 192.0.2.9/24", "virtual-ip remove 192.0.2.9/24", "virtual-ip add 192.0.2.9/33"] {
            assert_eq!(read(other), None, "{other}");
        }
    }
}
