//! `holdfast witness`: the third vote of a pair, on any machine that is not one of the two.

use std::path::{Path, PathBuf};

use clap::Args;
use holdfast_admin::joining::{self, MemberOptions};
use holdfast_base::config::Config;
use holdfast_base::ops::durable_file::{create_private_dir, write_private};
use holdfast_base::ops::lockfile::{self, DataLock};
use holdfast_base::ops::logging::{self, LogOptions};
use holdfast_core::command::LEVEL;
use holdfast_core::rows::PairMemberKind;
use holdfast_replication::invite::{Applicant, Invitation, join};
use holdfast_replication::net::TcpNet;
use holdfast_replication::pki::PairPki;
use holdfast_replication::{Identity, SettingsCache, WitnessOptions, WitnessService};
use tokio_util::sync::CancellationToken;

use super::join::{is_server_running, replace_membership, through_server, while_stopped};
use super::pair::{Applying, accepted};
use super::serve::{finish, load_config, no_flags, watch_signals};
use super::{CliError, Global, Output, as_owner};
use crate::server::{Ended, serve_witness};

const LISTEN_DEFAULT: &str = "0.0.0.0:8444";

/// `holdfast witness`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
A witness stores no messages, only a few hundred bytes. Run it on any third
machine that both data nodes can reach. With a witness, a pair never
acknowledges two diverging histories, and failover takes two seconds.

Examples:
  holdfast witness --data /srv/witness --join INVITATION   join, then run
  holdfast witness --data /srv/witness                     run again later
  holdfast status --data /srv/witness                      show its status

The first command also works for later starts, and so does `holdfast serve`.

If a witness, or a server that was never set up, is running on the data
directory, --join restarts it as the witness of this pair and returns.")]
pub struct WitnessArgs {
    /// The invitation that `holdfast pair invite --witness` printed
    #[arg(long, value_name = "INVITATION")]
    join: Option<String>,
    /// Address and port to listen on for the data nodes
    #[arg(long, value_name = "ADDRESS:PORT", default_value = LISTEN_DEFAULT)]
    listen: String,
    /// HOST:PORT at which the data nodes reach the witness [default: this machine's address and the port]
    #[arg(long, value_name = "HOST:PORT")]
    address: Vec<String>,
    #[command(flatten)]
    applying: Applying,
}

impl WitnessArgs {
    /// The default configuration with these flags.
    fn config(&self) -> Config {
        let mut config = Config::default();
        config.pair.listen.clone_from(&self.listen);
        config.pair.addresses.clone_from(&self.address);
        config
    }

    fn member_options(&self) -> MemberOptions {
        MemberOptions { name: self.applying.name.clone(), public_url: None }
    }
}

/// Runs it until it is told to stop, unless a running server becomes the witness. Blocks.
pub(crate) fn run(global: &Global, args: &WitnessArgs, output: &Output) -> Result<(), CliError> {
    let data = &global.data;
    as_owner(data)?;
    if let Some(text) = args.join.as_deref().filter(|_| is_server_running(data)) {
        return convert_running(data, args, text, output);
    }
    let is_running = matches!(lockfile::holder(data), Ok(Some(_))) && membership(data)?.is_some();
    if let Some(text) = args.join.as_deref().filter(|text| is_running && !has_joined_by(data, text)) {
        return join_again(data, args, text, output);
    }
    joining::finish(data)?;
    if data.join("node.toml").exists() {
        convert_stopped(data, args)?;
    }
    // Before anything is made: what a refused command leaves behind would be in the way of the right one.
    if args.join.is_none() {
        load(data)?;
    }
    let before = Before::of(data);
    create_private_dir(data).map_err(CliError::failed)?;
    let _lock = DataLock::acquire(data).map_err(CliError::failed)?;
    let ended = run_locked(data, args, output);
    if ended.is_err() {
        before.restore(data);
    }
    finish(ended?)
}

/// Moves the running witness to another pair, or renews its membership.
fn join_again(data: &Path, args: &WitnessArgs, text: &str, output: &Output) -> Result<(), CliError> {
    let invitation = accepted(text, PairMemberKind::Witness, args.applying.yes)?;
    let mut config = load_config(data, None, no_flags())?.config;
    // It may have been started with flags.
    config.pair.addresses = if args.address.is_empty() { known_addresses(data)? } else { args.address.clone() };
    let before = load(data)?.membership();
    let applicant = Applicant {
        retired_member: (before.cluster == invitation.cluster).then_some(before.member),
        ..joining::applicant(&config, &invitation, &args.member_options())?
    };
    // Its own command line may have an earlier invitation.
    let joined_by = format!("{}\n{}", joined_by(data), fingerprint(text));
    let member = replace_membership(data, &invitation, &applicant, vec![(JOINED_BY, joined_by)])?;
    show_running(member, output)
}

/// Where its present pair reaches the witness.
fn known_addresses(data: &Path) -> Result<Vec<String>, CliError> {
    let settings = SettingsCache::open(&data.join("pair")).map_err(CliError::failed)?.latest();
    Ok(settings.member(load(data)?.membership().member).map(|own| own.addresses.clone()).unwrap_or_default())
}

fn show_running(member: u16, output: &Output) -> Result<(), CliError> {
    let state = serde_json::json!({ "member": member, "server_running": true });
    output.show(&state, &format!("This machine is member {member} of the pair. It is running as the witness."))
}

/// Turns the running server, if it was never set up, into the witness.
fn convert_running(data: &Path, args: &WitnessArgs, text: &str, output: &Output) -> Result<(), CliError> {
    if args.listen != LISTEN_DEFAULT || !args.address.is_empty() {
        return Err(CliError::usage(
            "a server is running here: instead of --listen and --address, it uses pair.listen and pair.addresses of its configuration",
        ));
    }
    let invitation = accepted(text, PairMemberKind::Witness, args.applying.yes)?;
    let member = through_server(data, &invitation, &args.member_options())?.member;
    remember_invitation(data, text)?;
    show_running(member, output)
}

/// Turns the data directory of a stopped server, if it was never set up, into a witness's.
fn convert_stopped(data: &Path, args: &WitnessArgs) -> Result<(), CliError> {
    let Some(text) = args.join.as_deref().filter(|_| joining::check_never_set_up(data).is_ok()) else {
        let text = "this is the data directory of a data node: a witness needs one of its own, on another machine";
        return Err(CliError::failed(text));
    };
    let invitation = accepted(text, PairMemberKind::Witness, args.applying.yes)?;
    while_stopped(data, &args.config(), &invitation, &args.member_options())?;
    remember_invitation(data, text)
}

/// The certificates of the witness that `data` belongs to; `None` for any other directory.
pub(super) fn membership(data: &Path) -> Result<Option<PairPki>, CliError> {
    if data.join("node.toml").exists() || !data.join("pair").is_dir() {
        return Ok(None);
    }
    let found = PairPki::load(&data.join("pair")).map_err(CliError::failed)?;
    Ok(found.filter(|pki| pki.membership().kind == PairMemberKind::Witness))
}

/// What `holdfast serve` does on a witness's data directory, whose lock it holds. Blocks.
pub(super) fn run_as_service(data: &Path, config: &Config, pki: PairPki, output: &Output) -> Result<Ended, CliError> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(CliError::failed)?;
    runtime.block_on(serve(data, config, pki, output))
}

/// What the data directory was before this run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Before {
    Missing,
    Empty,
    InUse,
}

impl Before {
    fn of(data: &Path) -> Self {
        match std::fs::read_dir(data).map(Iterator::count) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => Self::Missing,
            Ok(0) => Self::Empty,
            _ => Self::InUse,
        }
    }

    /// Leaves nothing of a witness that did not join: a data node may want the directory. Called with the lock held.
    fn restore(self, data: &Path) {
        if self == Self::InUse || data.join("pair/pair.toml").exists() {
            return;
        }
        // What cannot be removed is in the way of nothing but a later `serve`, which says so.
        for own in ["logs", "pair", "run"] {
            drop(std::fs::remove_dir_all(data.join(own)));
        }
        if self == Self::Missing {
            drop(std::fs::remove_dir(data));
        }
    }
}

fn run_locked(data: &Path, args: &WitnessArgs, output: &Output) -> Result<Ended, CliError> {
    let options = LogOptions { dir: Some(data.join("logs")), ..LogOptions::default() };
    let _guard = logging::install(&options).map_err(CliError::failed)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(CliError::failed)?;
    runtime.block_on(async {
        let pki = match &args.join {
            // A service starts with the same line each time.
            Some(text) if has_joined_by(data, text) => load(data)?,
            Some(text) => join_pair(data, args, text).await?,
            None => load(data)?,
        };
        serve(data, &args.config(), pki, output).await
    })
}

fn load(data: &Path) -> Result<PairPki, CliError> {
    let missing = "this witness has not joined a pair yet: make an invitation with `holdfast pair invite --witness` on the \
                   active node, then pass --join INVITATION";
    membership(data)?.ok_or_else(|| CliError::failed(missing))
}

/// In the pair's folder: the fingerprints of the invitations by which this witness joined, one in each line.
const JOINED_BY: &str = "joined-by";

/// White space in a pasted line does not matter.
fn fingerprint(text: &str) -> String {
    let text: String = text.chars().filter(|c| !c.is_whitespace()).collect();
    blake3::hash(text.as_bytes()).to_hex().to_string()
}

fn joined_by(data: &Path) -> String {
    std::fs::read_to_string(data.join("pair").join(JOINED_BY)).unwrap_or_default()
}

fn has_joined_by(data: &Path, text: &str) -> bool {
    joined_by(data).lines().any(|known| known == fingerprint(text))
}

fn remember_invitation(data: &Path, text: &str) -> Result<(), CliError> {
    write_private(&data.join("pair").join(JOINED_BY), fingerprint(text).as_bytes()).map_err(CliError::failed)
}

async fn join_pair(data: &Path, args: &WitnessArgs, text: &str) -> Result<PairPki, CliError> {
    let invitation: Invitation = accepted(text, PairMemberKind::Witness, args.applying.yes)?;
    let pair_dir: PathBuf = data.join("pair");
    let before = PairPki::load(&pair_dir).map_err(CliError::failed)?.map(|pki| pki.membership());
    let applicant = Applicant {
        retired_member: before.filter(|before| before.cluster == invitation.cluster).map(|before| before.member),
        ..joining::applicant(&args.config(), &invitation, &args.member_options())?
    };
    let joined = Box::pin(join(&TcpNet, &invitation, &applicant, &pair_dir)).await.map_err(CliError::failed)?;
    // Under a new number it has no memory of votes: what an earlier member remembered is not its own.
    holdfast_base::ops::durable_file::remove_durably(&pair_dir.join("durable.bin")).map_err(CliError::failed)?;
    remember_invitation(data, text)?;
    tracing::info!(member = joined.membership().member, "this witness has joined the pair");
    Ok(joined)
}

async fn serve(data: &Path, config: &Config, pki: PairPki, output: &Output) -> Result<Ended, CliError> {
    let membership = pki.membership();
    let identity =
        Identity { member: membership.member, cluster: membership.cluster, client_url: String::new(), level: LEVEL };
    let options = WitnessOptions {
        data: data.to_owned(),
        listen: config.pair.listen.clone(),
        addresses: config.pair.addresses.clone(),
        net: std::sync::Arc::new(TcpNet),
        tls: pki.tls(std::sync::Arc::default()).map_err(CliError::failed)?,
        identity,
        validity: Some(pki.validity()),
    };
    let shutdown = CancellationToken::new();
    let (service, handle) = WitnessService::open(options).await.map_err(CliError::failed)?;
    serve_witness(data, handle, shutdown.clone()).map_err(CliError::failed)?;
    let signalled = watch_signals(shutdown.clone())?;
    let state = serde_json::json!({ "member": membership.member, "listen": config.pair.listen });
    let text = format!("Holdfast {} is running as witness, member {}.", env!("CARGO_PKG_VERSION"), membership.member);
    output.show(&state, &text)?;
    service.run(shutdown.clone()).await;
    if shutdown.is_cancelled() { signalled.await.map_err(CliError::failed) } else { Ok(Ended::Stopped) }
}
