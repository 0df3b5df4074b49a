//! What `holdfast pair`, `holdfast cluster` and `holdfast witness --join` share: showing an invitation, and joining with one, whether
//! or not the server is running.

use std::path::Path;
use std::time::{Duration, Instant};

use clap::Args;
use holdfast_admin::joining::{self, Finished, JoinFailure, MemberOptions};
use holdfast_base::address::WebAddress;
use holdfast_base::config::Config;
use holdfast_base::ops::datadir::DataDir;
use holdfast_base::ops::durable_file::write_private;
use holdfast_base::ops::lockfile::{self, DataLock};
use holdfast_core::rows::PairMemberKind;
use holdfast_replication::invite::{Applicant, Invitation, join};
use holdfast_replication::net::TcpNet;
use holdfast_replication::pki::PairPki;
use holdfast_replication::{begin_membership, is_cluster_node};
use hyper::Method;
use rustix::process::{Pid, Signal, kill_process};
use serde::Deserialize;
use serde_json::{Value, json};

use super::admin_client::{AdminClient, AdminError};
use super::pair::{Applying, accepted};
use super::serve::{load_config, no_flags};
use super::status::STATUS_PATH;
use super::{CliError, Global, Output, as_owner};
use crate::limits::{JOIN_POLL_MS, JOIN_START_SECONDS_MAX};
use crate::server::joined_file;

#[derive(Clone, Debug, Args)]
pub(super) struct JoinArgs {
    /// The invitation that the `invite` command printed on the other machine
    #[arg(value_name = "INVITATION")]
    invitation: String,
    #[command(flatten)]
    applying: Applying,
    /// The public URL of this node [default: server.public_url, else https with this machine's address and port]
    #[arg(long, value_name = "URL")]
    public_url: Option<String>,
    /// Join with none of this machine's present data, which is moved aside; a running standby restarts
    #[arg(long)]
    set_data_aside: bool,
}

/// The member that this machine has become.
#[derive(Debug, Deserialize)]
pub(super) struct NewMember {
    pub(super) member: u16,
    /// Empty for a witness.
    pub(super) client_url: String,
}

/// Prints an invitation with the command that uses it.
pub(super) fn show_invitation(made: &Value, command: &str, output: &Output) -> Result<(), CliError> {
    let text = |key: &str| made.get(key).and_then(Value::as_str).unwrap_or_default();
    let shown = format!(
        "Within 15 minutes, paste the invitation on the other machine's setup page, or run this there as root:\n\n  {command} {}\n\nCheck that it shows this fingerprint:\n\n  {}\n",
        text("invitation"),
        text("ca_fingerprint")
    );
    output.show(made, &shown)
}

/// Joins a pair or a cluster as a data node; the inviter decides which.
pub(super) fn join_data_node(global: &Global, args: &JoinArgs, output: &Output) -> Result<(), CliError> {
    let parse = |url: &str| url.parse::<WebAddress>().map_err(|error| CliError::usage(format!("{url:?}: {error}")));
    let public_url = args.public_url.as_deref().map(parse).transpose()?;
    let options = MemberOptions { name: args.applying.name.clone(), public_url };
    super::restore_purpose::refuse_in_rehearsal(&global.data)?;
    let invitation = accepted(&args.invitation, PairMemberKind::Data, args.applying.yes)?;
    let data = &global.data;
    as_owner(data)?;
    let running = is_server_running(data);
    let NewMember { member, client_url } = if args.set_data_aside && data.join("node.toml").exists() {
        set_aside_and_join(data, &invitation, &options)?
    } else if running {
        through_server(data, &invitation, &options)?
    } else {
        join_stopped(data, &load_config(data, None, no_flags())?.config, &invitation, &options)?
    };
    let (joined, role) = match is_cluster_node(data) {
        true => (format!("node {member} of the cluster"), ""),
        false => (format!("member {member} of the pair"), " as the standby"),
    };
    let text = if running {
        format!("This machine is {joined}. It is running{role} and syncs automatically.")
    } else {
        let data = data.display();
        format!("This machine is {joined}. Start it; it then syncs automatically:\n\n  holdfast serve --data {data}\n")
    };
    output.show(&json!({ "member": member, "data": data, "client_url": client_url, "server_running": running }), &text)
}

fn set_aside_and_join(data: &Path, invitation: &Invitation, options: &MemberOptions) -> Result<NewMember, CliError> {
    if is_server_running(data) && wait_for_answer(&AdminClient::new(data), STATUS_PATH, |_| true)?["role"] == "active" {
        return Err(CliError::failed(
            "this server is active, so this may be the wrong machine; if not, stop the server first",
        ));
    }
    let mut options = options.clone();
    let chosen = || std::fs::read_to_string(joined_file(data)).ok()?.parse().ok();
    options.public_url = options.public_url.or_else(chosen);
    let applicant = joining::applicant(&load_config(data, None, no_flags())?.config, invitation, &options)?;
    let files = Vec::from_iter(options.public_url.map(|url| (joining::CLIENT_URL_FILE, url.to_string())));
    let member = replace_membership(data, invitation, &applicant, files)?;
    Ok(NewMember { member, client_url: applicant.client_url })
}

/// Joins with a directory that is in use, and restarts its server if that runs. Returns the member's number.
pub(super) fn replace_membership(
    data: &Path,
    invitation: &Invitation,
    applicant: &Applicant,
    files: Vec<(&str, String)>,
) -> Result<u16, CliError> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(CliError::failed)?;
    let staging = Box::pin(joining::stage_replacement(data, invitation, applicant, files));
    let member = runtime.block_on(staging)?.membership().member;
    let Some(holder) = lockfile::holder(data).map_err(CliError::failed)? else {
        return Ok(joining::finish(data).map(|_| member)?);
    };
    let pid = holder.and_then(|pid| Pid::from_raw(pid.cast_signed()));
    let asked = pid.ok_or(rustix::io::Errno::SRCH).and_then(|pid| kill_process(pid, Signal::USR1));
    asked.map_err(CliError::failed).and_then(|()| wait_for_restart(data)).map_err(|error| {
        CliError::failed(format!("this machine joined as member {member}, but did not restart ({error}): restart it"))
    })?;
    Ok(member)
}

fn wait_for_restart(data: &Path) -> Result<(), CliError> {
    let client = AdminClient::new(data);
    // The second request cannot reach the old process, which has ended before the join is finished.
    wait_for_answer(&client, STATUS_PATH, |_| !joining::is_pending(data))?;
    wait_for_answer(&client, STATUS_PATH, |_| true).map(drop)
}

/// Joins with a data directory that is empty, was never set up, or belonged to this pair or cluster before.
fn join_stopped(
    data: &Path,
    config: &Config,
    invitation: &Invitation,
    options: &MemberOptions,
) -> Result<NewMember, CliError> {
    joining::finish(data)?;
    let (dir, lock) = DataDir::open_locked(data).map_err(CliError::failed)?;
    let pair_dir = dir.path("pair");
    let before = PairPki::load(&pair_dir).map_err(CliError::failed)?.map(|pki| pki.membership());
    let retired_member = before.filter(|before| before.cluster == invitation.cluster).map(|before| before.member);
    // An interrupted join or a forced recovery leaves a former member without its certificate.
    let was_member = pair_dir.join("settings.bin").exists()
        && dir.identity().cluster_id_bytes().is_ok_and(|own| own == invitation.cluster);
    let retired_member = retired_member.or(was_member.then_some(dir.identity().node));
    if retired_member.is_none() && !dir.is_unused().map_err(CliError::failed)? {
        drop(lock);
        return while_stopped(data, config, invitation, options);
    }
    let applicant = Applicant { retired_member, ..joining::applicant(config, invitation, options)? };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(CliError::failed)?;
    let joined = runtime.block_on(Box::pin(join(&TcpNet, invitation, &applicant, &pair_dir)));
    let membership = joined.map_err(CliError::failed)?.membership();
    begin_membership(&pair_dir).map_err(CliError::failed)?;
    dir.adopt(&membership.cluster, membership.member).map_err(CliError::failed)?;
    if options.public_url.is_some() {
        write_private(&joined_file(dir.root()), applicant.client_url.as_bytes()).map_err(CliError::failed)?;
    }
    Ok(NewMember { member: membership.member, client_url: applicant.client_url })
}

/// Whether a process is running on the data directory of a data node.
pub(super) fn is_server_running(data: &Path) -> bool {
    data.join("node.toml").exists() && matches!(lockfile::holder(data), Ok(Some(_)))
}

/// Asks the running server to join, and waits until it has restarted as the new member.
pub(super) fn through_server(
    data: &Path,
    invitation: &Invitation,
    options: &MemberOptions,
) -> Result<NewMember, CliError> {
    let client = AdminClient::new(data);
    let stop_first = || CliError::failed(format!("a server is running on {}: stop it first", data.display()));
    // A service that was just installed may still be starting. A standby would forward the request to its active node.
    if wait_for_answer(&client, STATUS_PATH, |_| true)?["role"] != "active" {
        return Err(stop_first());
    }
    let body = json!({
        "kind": if invitation.kind == PairMemberKind::Witness { "witness" } else { "standby" },
        "invitation": invitation.to_text(),
        "name": options.name,
        "public_url": options.public_url.as_ref().map(ToString::to_string),
    });
    let joined: Value = match client.request_blocking(Method::POST, "/api/v1/setup/join", Some(&body)) {
        // A version without this route.
        Err(AdminError::Problem(problem)) if problem.status == 404 => return Err(stop_first()),
        answer => answer?,
    };
    let joined: NewMember = serde_json::from_value(joined).map_err(CliError::failed)?;
    wait_for_restart(data).map_err(|error| {
        CliError::failed(format!("this machine joined as member {}, but did not restart: {error}", joined.member))
    })?;
    Ok(joined)
}

/// Waits until a server that is starting gives an answer at `path` that `is_wanted`, and returns it.
pub(super) fn wait_for_answer(
    client: &AdminClient,
    path: &str,
    is_wanted: impl Fn(&Value) -> bool,
) -> Result<Value, CliError> {
    let patience = Duration::from_secs(JOIN_START_SECONDS_MAX);
    let (mut deadline, mut position) = (Instant::now() + patience, None);
    loop {
        match client.request_blocking(Method::GET, path, None) {
            Ok(answer) if is_wanted(&answer) => return Ok(answer),
            Err(error @ AdminError::Forbidden { .. }) => return Err(error.into()),
            Err(AdminError::NotRunning { starting: Some(progress), .. }) if position != Some(progress.position()) => {
                (deadline, position) = (Instant::now() + patience, Some(progress.position()));
            }
            _ if Instant::now() < deadline => std::thread::park_timeout(Duration::from_millis(JOIN_POLL_MS)),
            _ => {
                let text = format!("the server did not answer within {JOIN_START_SECONDS_MAX} s; see its log");
                return Err(CliError::failed(text));
            }
        }
    }
}

/// Joins with the data directory of a stopped server that was never set up.
pub(super) fn while_stopped(
    data: &Path,
    config: &Config,
    invitation: &Invitation,
    options: &MemberOptions,
) -> Result<NewMember, CliError> {
    let lock = DataLock::acquire(data).map_err(CliError::failed)?;
    let applicant = joining::applicant(config, invitation, options)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(CliError::failed)?;
    let pki = runtime.block_on(Box::pin(joining::stage(data, invitation, &applicant, options.public_url.as_ref())))?;
    drop(lock);
    if let Finished::Abandoned(reason) = joining::finish(data)? {
        return Err(reason.into());
    }
    Ok(NewMember { member: pki.membership().member, client_url: applicant.client_url })
}

impl From<JoinFailure> for CliError {
    fn from(failure: JoinFailure) -> Self {
        Self::failed(failure)
    }
}
