//! Turns a server that was never set up into a standby or a witness: for the setup page, `holdfast pair join` and
//! `holdfast witness --join`. A data directory that was set up or belongs to a pair changes only through [`stage_replacement`], and
//! then loses nothing.

mod failure;
mod staging;

use std::net::{SocketAddr, UdpSocket};
use std::path::Path;
use std::sync::Arc;

use holdfast_backup::restore::first_run::FirstRun;
use holdfast_base::address::WebAddress;
use holdfast_base::config::Config;
use holdfast_base::ops::datadir::read_identity;
use holdfast_core::command::{Command, Envelope, LEVEL};
use holdfast_core::entry::{Entry, EntryKind};
use holdfast_core::rows::PairMemberKind;
use holdfast_replication::invite::{Applicant, Invitation};
use holdfast_replication::{SettingsCache, host_name, level_held};
use holdfast_services::auth::setup_link::SetupLink;
use holdfast_store::oplog;
use tokio::sync::{Mutex, OwnedMutexGuard};
use tokio_util::sync::CancellationToken;

pub use failure::JoinFailure;
pub use staging::{CLIENT_URL_FILE, Finished, finish, is_pending, stage, stage_replacement};

/// Lets a running server do only one of setup, restore and join at a time. Clones share it.
#[derive(Clone, Default)]
pub struct JoinGate {
    turn: Arc<Mutex<()>>,
    joined: CancellationToken,
}

impl JoinGate {
    /// Waits until no other setup step runs. Refuses once this server has joined a pair.
    pub(crate) async fn enter(&self) -> Result<OwnedMutexGuard<()>, JoinFailure> {
        let turn = self.turn.clone().lock_owned().await;
        if self.joined.is_cancelled() {
            return Err(JoinFailure::new(
                "join_already_member",
                "this machine has just joined a pair or cluster and is restarting",
            ));
        }
        Ok(turn)
    }

    pub(crate) fn set_joined(&self) {
        self.joined.cancel();
    }

    /// Waits until this server has joined a pair. It must then restart.
    pub async fn joined(&self) {
        self.joined.cancelled().await;
    }
}

/// Checks that the data directory holds nothing that joining would lose. Reads the log. Blocks.
///
/// # Errors
/// When it was set up, holds a finished restore, or is in a pair with another member.
pub fn check_never_set_up(data: &Path) -> Result<(), JoinFailure> {
    // The link alone is no proof: a crash right after the setup leaves it, and so does data copied over a new installation.
    if !SetupLink::at(data).is_open() || !is_log_blank(&data.join("log")) {
        return Err(JoinFailure::in_use(data));
    }
    if FirstRun::destination(data).join("node.toml").exists() {
        return Err(JoinFailure::new(
            "restore_job_running",
            "a backup was restored on this server; it cannot join a pair",
        ));
    }
    let own = read_identity(data).map_err(JoinFailure::local)?.node;
    let settings = SettingsCache::open(&data.join("pair")).map_err(JoinFailure::local)?;
    if settings.latest().others(own) != (None, None) {
        return Err(JoinFailure::new("join_already_member", "this machine is already in a pair or cluster"));
    }
    Ok(())
}

/// Whether the log is empty, or is complete from its first record and has neither a setup nor a joined site. An unreadable log is not blank.
fn is_log_blank(log: &Path) -> bool {
    if std::fs::read_dir(log).is_ok_and(|mut files| files.next().is_none()) {
        return true;
    }
    let may_be_setup = |entry: &Entry| {
        let is_other =
            |envelope: Envelope| !matches!(envelope.command, Some(Command::SetUp(_) | Command::Site(_)) | None);
        entry.kind == EntryKind::Command && !Envelope::read(&entry.payload).is_ok_and(is_other)
    };
    oplog::dump(log, 1).is_ok_and(|entries| {
        entries
            .zip(1_u64..)
            .all(|(entry, index)| entry.is_ok_and(|entry| entry.index == index && !may_be_setup(&entry)))
    })
}

/// What the admin may choose for the new member.
#[derive(Clone, Debug, Default)]
pub struct MemberOptions {
    /// Its display name; by default the host name.
    pub name: Option<String>,
    /// The URL at which users reach a standby; by default from the configuration.
    pub public_url: Option<WebAddress>,
}

/// How a machine with this configuration introduces itself to the pair.
///
/// # Errors
/// When its address cannot be determined.
pub fn applicant(config: &Config, invitation: &Invitation, options: &MemberOptions) -> Result<Applicant, JoinFailure> {
    let addresses = peer_addresses(&config.pair.addresses, &config.pair.listen, invitation)?;
    let (client_url, level) = match (invitation.kind, &options.public_url) {
        (PairMemberKind::Witness, _) => (String::new(), LEVEL),
        (PairMemberKind::Data, Some(url)) => (url.to_string(), level_held(config.pair.level_max)),
        (PairMemberKind::Data, None) => {
            let mut config = config.clone();
            config.pair.addresses.clone_from(&addresses);
            (config.reach().map_err(JoinFailure::local)?.of_node().to_string(), level_held(config.pair.level_max))
        }
    };
    Ok(Applicant {
        name: options.name.clone().unwrap_or_else(host_name),
        addresses,
        client_url,
        level,
        version: env!("CARGO_PKG_VERSION").to_owned(),
        retired_member: None,
    })
}

/// Where the others reach the peer port: as configured, else the address from which this machine talks to the inviter.
fn peer_addresses(configured: &[String], listen: &str, invitation: &Invitation) -> Result<Vec<String>, JoinFailure> {
    if !configured.is_empty() {
        return Ok(configured.to_vec());
    }
    let listen: SocketAddr = listen.parse().map_err(JoinFailure::local)?;
    if !listen.ip().is_unspecified() {
        return Ok(vec![listen.to_string()]);
    }
    let towards = |address: &String| {
        let socket = UdpSocket::bind(("0.0.0.0", 0)).ok()?;
        socket.connect(address.as_str()).ok()?;
        socket.local_addr().ok().map(|own| SocketAddr::new(own.ip(), listen.port()).to_string())
    };
    let no_route = || {
        let text = format!(
            "this machine has no route to {}: check its network, or set pair.addresses in the configuration file to its address",
            invitation.addresses.join(", ")
        );
        JoinFailure::new("join_unreachable", text)
    };
    invitation.addresses.iter().find_map(towards).map(|address| vec![address]).ok_or_else(no_route)
}
