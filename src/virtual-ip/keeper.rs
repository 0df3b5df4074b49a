//! Compares what the machine has with what it should have, and corrects it.

use std::io;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use crate::interfaces::{Address, Interface, Interfaces};
use crate::limits::{ANNOUNCE_MS, ANNOUNCEMENTS_FIRST, LIFETIME_SECONDS, RENEW_MS};
use crate::neighbours::{Announcer, find_owner};
use crate::netlink;
use crate::target::{Target, host_prefix};

/// Why this machine cannot keep the address, with what to do.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Problem {
    /// The process lacks a capability.
    #[error(
        "the service may not change addresses: run `systemctl edit holdfast`, add the lines `[Service]` and \
         `AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW`, and restart it (this needs systemd 229 and Linux 4.3, or \
         RHEL 7.4)"
    )]
    NotPermitted,
    /// No interface is in the address's network.
    #[error("no connected interface is in the address's network: check the cable and the machine's own address")]
    NoNetwork,
    /// The machine has it as an ordinary address, or it is the network's own.
    #[error("the address is part of the network settings of {0}: choose an unused one, or remove it there")]
    Reserved(String),
    /// Another machine answers for it.
    #[error("the machine with the Ethernet address {0} uses the address: remove it there, or choose an unused one")]
    InUse(String),
    /// It cannot be removed without the machine's own address.
    #[error(
        "the address has become the primary one of {0}: run `sysctl -w net.ipv4.conf.all.promote_secondaries=1`, so that it \
         can be removed without the machine's own"
    )]
    Primary(String),
    /// The server does not accept connections to it.
    #[error(
        "the server does not listen on the address: set server.listen to 0.0.0.0, or to [::] for IPv6, with its port"
    )]
    NotListening,
    /// Any other error of the kernel.
    #[error("the system refuses the address: {0}")]
    System(String),
}

impl Problem {
    /// The stable code.
    #[must_use]
    pub const fn code(&self) -> &'static str {
        match self {
            Self::NotPermitted => "virtual_ip_not_permitted",
            Self::NoNetwork => "virtual_ip_no_network",
            Self::Reserved(_) | Self::InUse(_) => "virtual_ip_in_use",
            Self::NotListening => "virtual_ip_not_listening",
            Self::Primary(_) | Self::System(_) => "virtual_ip_failed",
        }
    }
}

impl From<io::Error> for Problem {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::PermissionDenied => Self::NotPermitted,
            _ => Self::System(error.to_string()),
        }
    }
}

/// The result of one step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// Whether the machine has the address now.
    pub holds: bool,
    /// What keeps it from taking, announcing or releasing the address, now or after a failover.
    pub problem: Option<Problem>,
}

/// Keeps one address. Dropping it releases an address that it has added.
#[derive(Debug)]
pub struct Keeper {
    target: Target,
    announcer: Option<Announcer>,
    lease: Option<Lease>,
    /// Whether the machine has had an address of its own in the target's network.
    was_in_network: bool,
}

/// The address as the keeper has added it.
#[derive(Debug)]
struct Lease {
    index: u32,
    prefix: u8,
    renewed: Instant,
    announced: Instant,
    announcements: u32,
}

impl Keeper {
    /// A keeper that has changed nothing yet.
    #[must_use]
    pub const fn new(target: Target) -> Self {
        Self { target, announcer: None, lease: None, was_in_network: false }
    }

    /// What it keeps.
    #[must_use]
    pub const fn target(&self) -> &Target {
        &self.target
    }

    /// Adds or renews the address if `is_wanted`; otherwise removes it and checks that it could be added. Call it every
    /// [`KEEP_MS`](crate::limits::KEEP_MS). May wait for the kernel's lock of the network settings.
    pub fn keep(&mut self, is_wanted: bool) -> Outcome {
        let problem = self.correct(is_wanted).err();
        Outcome { holds: self.is_present(), problem }
    }

    /// Whether the machine has the address now.
    #[must_use]
    pub fn is_present(&self) -> bool {
        Interfaces::read().is_ok_and(|now| self.copies(&now).next().is_some())
    }

    /// Checks a new address without taking it: this machine could, and no neighbour answers for it (IPv4 only). Blocks for about a second.
    ///
    /// # Errors
    /// [`Problem`].
    pub fn check_unused(ip: IpAddr) -> Result<(), Problem> {
        let (mut keeper, now) = (Self::new(Target::new(ip)), Interfaces::read()?);
        if let Some(own) = now.addresses.iter().find(|own| own.ip == ip || own.reserves(ip)) {
            return Err(Problem::Reserved(own.interface.clone()));
        }
        let (interface, prefix) = keeper.choose_place(&now).ok_or(Problem::NoNetwork)?;
        keeper.check_permission(interface, prefix)?;
        let IpAddr::V4(ip) = ip else { return Ok(()) };
        find_owner(interface, ip)?.map_or(Ok(()), |mac| Err(Problem::InUse(mac)))
    }

    /// The Ethernet address of another machine that answers for an IPv4 address which this one holds. Blocks for about a second.
    #[must_use]
    pub fn find_rival(ip: IpAddr) -> Option<String> {
        let (IpAddr::V4(v4), Ok(now)) = (ip, Interfaces::read()) else { return None };
        find_owner(now.named(&now.addresses.iter().find(|own| own.ip == ip)?.interface)?, v4).ok()?
    }

    fn copies<'a>(&self, now: &'a Interfaces) -> impl Iterator<Item = &'a Address> + use<'a> {
        let ip = self.target.ip;
        now.addresses.iter().filter(move |address| address.ip == ip)
    }

    fn correct(&mut self, is_wanted: bool) -> Result<(), Problem> {
        let (now, ip) = (Interfaces::read()?, self.target.ip);
        let is_foreign = |copy: &&Address| self.target.hook_prefix.is_none() && copy.prefix != host_prefix(ip);
        if let Some(own) = self.copies(&now).find(is_foreign) {
            return Err(Problem::Reserved(own.interface.clone()));
        }
        let place = self.choose_place(&now);
        let Some((interface, prefix)) = place.filter(|_| is_wanted) else {
            self.remove_copies(&now, None)?;
            if self.lease.take().is_some() {
                tracing::info!(%ip, "released the virtual IP address");
            }
            let (interface, prefix) = place.ok_or(Problem::NoNetwork)?;
            return self.check_permission(interface, prefix);
        };
        let kept = Address { interface: interface.name.clone(), ip, prefix };
        // An interface can have an IPv6 address only once. With IPv4, the hook's copy stays until the keeper's is there.
        if ip.is_ipv6() {
            self.remove_copies(&now, Some(&kept))?;
        }
        self.renew(interface, prefix, now.addresses.contains(&kept))?;
        let announced = self.announce(interface);
        self.remove_copies(&now, Some(&kept)).and(announced)
    }

    /// The connected interface for the address, and its prefix length there.
    fn choose_place<'a>(&mut self, now: &'a Interfaces) -> Option<(&'a Interface, u8)> {
        let (ip, named) = (self.target.ip, self.target.interface.as_deref());
        let in_network = (now.addresses.iter())
            .filter(|own| own.ip != ip && own.covers(ip) && named.is_none_or(|name| name == own.interface))
            .filter_map(|own| now.named(&own.interface))
            .find(|interface| interface.has_carrier);
        self.was_in_network |= in_network.is_some();
        if let Some(interface) = in_network {
            return Some((interface, host_prefix(ip)));
        }
        // A hook may put the address into a network of its own, to which only its prefix gives a route.
        let interface = now.named(named?).filter(|interface| interface.has_carrier && !self.was_in_network)?;
        Some((interface, self.target.hook_prefix?))
    }

    fn remove_copies(&self, now: &Interfaces, except: Option<&Address>) -> Result<(), Problem> {
        for copy in self.copies(now).filter(|copy| Some(*copy) != except) {
            let Some(interface) = now.named(&copy.interface) else { continue };
            if now.has_dependants(copy) {
                // Its expiry would remove them too.
                netlink::add(interface.index, copy.ip, copy.prefix, netlink::FOREVER)?;
                return Err(Problem::Primary(copy.interface.clone()));
            }
            netlink::remove(interface.index, copy.ip, copy.prefix)?;
        }
        Ok(())
    }

    fn check_permission(&mut self, interface: &Interface, prefix: u8) -> Result<(), Problem> {
        netlink::remove(interface.index, self.target.ip, prefix)?;
        self.open_announcer()
    }

    fn open_announcer(&mut self) -> Result<(), Problem> {
        if self.announcer.is_none() {
            self.announcer = Some(Announcer::open(self.target.ip)?);
        }
        Ok(())
    }

    fn renew(&mut self, interface: &Interface, prefix: u8, is_present: bool) -> Result<(), Problem> {
        let (ip, index, now) = (self.target.ip, interface.index, Instant::now());
        self.lease.take_if(|lease| !is_present || (lease.index, lease.prefix) != (index, prefix));
        if self.lease.as_ref().is_some_and(|lease| lease.renewed.elapsed() < Duration::from_millis(RENEW_MS)) {
            return Ok(());
        }
        netlink::add(index, ip, prefix, LIFETIME_SECONDS)?;
        let lease = self.lease.get_or_insert_with(|| {
            tracing::info!(%ip, interface = interface.name, "took the virtual IP address");
            Lease { index, prefix, renewed: now, announced: now, announcements: 0 }
        });
        lease.renewed = now;
        Ok(())
    }

    fn announce(&mut self, interface: &Interface) -> Result<(), Problem> {
        self.open_announcer()?;
        let (Some(announcer), Some(lease)) = (&self.announcer, &mut self.lease) else { return Ok(()) };
        if lease.announcements < ANNOUNCEMENTS_FIRST || lease.announced.elapsed() >= Duration::from_millis(ANNOUNCE_MS)
        {
            announcer.announce(interface)?;
            (lease.announced, lease.announcements) = (Instant::now(), lease.announcements.saturating_add(1));
        }
        Ok(())
    }
}

impl Drop for Keeper {
    fn drop(&mut self) {
        // If this fails, the address expires.
        if self.lease.is_some() {
            drop(self.correct(false));
        }
    }
}
