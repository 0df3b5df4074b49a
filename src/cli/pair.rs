//! `holdfast pair`: invite a standby or a witness, join, leave, and what the members agree on.

use std::io::{self, IsTerminal, Write as _};

use clap::{Args, Subcommand};
use holdfast_base::clock::now_ms;
use holdfast_core::rows::PairMemberKind;
use holdfast_replication::invite::Invitation;
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::AdminClient;
use super::join::{JoinArgs, join_data_node, show_invitation};
use super::pair_restore::{self, PairRestoreArgs};
use super::{CliError, Global, Output};

/// `holdfast pair`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
A pair is two data nodes. A witness on any third machine casts the deciding
vote and stores no data.

  1. first machine:   holdfast pair invite --data /srv/holdfast
  2. second machine:  holdfast pair join --data /srv/holdfast INVITATION
                      holdfast serve --data /srv/holdfast
  3. third machine:   holdfast witness --data /srv/witness --join INVITATION
                      (INVITATION from `holdfast pair invite --witness`)

On a machine whose server is running but was never set up, steps 2 and 3 turn
that server into the standby or the witness. Its setup page can do the same.

`holdfast status` then shows whether the pair is protected.")]
pub struct PairArgs {
    #[command(subcommand)]
    command: PairCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum PairCommand {
    /// Create an invitation for a standby or a witness; single use, valid for 15 minutes
    Invite(InviteArgs),
    /// Join a pair as the standby, with a data directory that is empty or was never set up
    Join(JoinArgs),
    /// Remove the other node, or a member by number; run this on the active node
    Leave(LeaveArgs),
    /// Take the whole pair back to a backup, step by step; run this on the active node
    Restore(PairRestoreArgs),
    /// Change the pair's shared settings: automatic promotion, reference address, virtual IP address, timings
    Set(SetArgs),
    /// Renew this data node's pair certificate now; it renews automatically a year before expiry
    Renew,
    #[command(flatten)]
    Members(super::members::MembersCommand),
}

#[derive(Clone, Debug, Args)]
struct InviteArgs {
    /// Invite a witness instead of a standby
    #[arg(long)]
    witness: bool,
}

/// What a machine that joins says of itself.
#[derive(Clone, Debug, Args)]
pub(super) struct Applying {
    /// Do not ask to confirm the fingerprint
    #[arg(long)]
    pub(super) yes: bool,
    /// The display name of this machine [default: the host name]
    #[arg(long)]
    pub(super) name: Option<String>,
}

#[derive(Clone, Debug, Args)]
struct LeaveArgs {
    /// The member number, as shown by `holdfast status` [default: the other data node]
    member: Option<u16>,
    /// Remove it even if it holds the only copy of some files, which are then lost
    #[arg(long)]
    force: bool,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
}

#[derive(Clone, Debug, Default, Args)]
struct SetArgs {
    /// Without a witness: let the standby promote itself (true) or wait for an admin (false)
    #[arg(long, value_name = "true|false")]
    auto_promote: Option<bool>,
    /// HOST:PORT of an always-on host, such as the gateway; "" for none
    #[arg(long, value_name = "HOST:PORT")]
    reference: Option<String>,
    /// An unused IP address that follows the active node; "" for none
    #[arg(long, value_name = "ADDRESS")]
    virtual_ip: Option<String>,
    /// Heartbeat interval in milliseconds
    #[arg(long, value_name = "MS")]
    heartbeat_ms: Option<u32>,
    /// How long the active node may be silent before the standby starts an election
    #[arg(long, value_name = "MS")]
    fail_after_ms: Option<u32>,
    /// How long a message waits for the standby before the active node continues alone
    #[arg(long, value_name = "MS")]
    solo_after_ms: Option<u32>,
    /// How long an isolated active node keeps its clients
    #[arg(long, value_name = "MS")]
    lease_ms: Option<u32>,
    /// Without a witness: how long the active node may be silent before the standby promotes itself
    #[arg(long, value_name = "MS")]
    promote_after_ms: Option<u32>,
    /// Highest feature level to use, so that a rollback stays possible; 0 for no limit
    #[arg(long, value_name = "LEVEL")]
    level_held: Option<u32>,
}

/// Runs it.
pub fn run(global: &Global, args: &PairArgs, output: &Output) -> Result<(), CliError> {
    match &args.command {
        PairCommand::Invite(invite) => make_invitation(global, invite, output),
        PairCommand::Join(join) => join_data_node(global, join, output),
        PairCommand::Leave(leave) => remove(global, leave, output),
        PairCommand::Restore(restore) => pair_restore::run(global, restore, output),
        PairCommand::Set(set) => change(global, set, output),
        PairCommand::Renew => renew(global, output),
        PairCommand::Members(command) => super::members::run(&global.data, command, output),
    }
}

fn make_invitation(global: &Global, args: &InviteArgs, output: &Output) -> Result<(), CliError> {
    let kind = if args.witness { "witness" } else { "standby" };
    let body = json!({ "kind": kind });
    let client = AdminClient::new(&global.data);
    let made = client.request_blocking(Method::POST, "/admin/v1/pair/invitations", Some(&body))?;
    let command = if args.witness { "holdfast witness --join" } else { "holdfast pair join" };
    show_invitation(&made, command, output)
}

/// Reads the invitation, and lets a person compare the fingerprint.
pub(super) fn accepted(text: &str, kind: PairMemberKind, yes: bool) -> Result<Invitation, CliError> {
    let invitation = Invitation::parse(text, kind, now_ms()).map_err(CliError::failed)?;
    if yes {
        return Ok(invitation);
    }
    let question = format!(
        "The invitation's fingerprint:\n\n  {}\n\nDoes it match the one on the other machine?",
        invitation.ca_fingerprint_text()
    );
    if confirmed(&question)? { Ok(invitation) } else { Err(CliError::failed("nothing was done")) }
}

/// Asks a question that has to be answered with "yes".
pub(super) fn confirmed(question: &str) -> Result<bool, CliError> {
    if !io::stdin().is_terminal() {
        return Err(CliError::usage(
            "cannot ask for confirmation without a terminal: check the details, then pass --yes",
        ));
    }
    let mut out = io::stderr().lock();
    write!(out, "{question} Type yes in full to go on [yes/no]: ")
        .and_then(|()| out.flush())
        .map_err(CliError::failed)?;
    let mut answer = String::new();
    io::stdin().read_line(&mut answer).map_err(CliError::failed)?;
    Ok(answer.trim().eq_ignore_ascii_case("yes"))
}

fn remove(global: &Global, args: &LeaveArgs, output: &Output) -> Result<(), CliError> {
    let who = args.member.map_or_else(|| "the other data node".to_owned(), |member| format!("member {member}"));
    if !args.yes && !confirmed(&format!("Permanently remove {who} from the pair?"))? {
        return Err(CliError::failed("nothing was done"));
    }
    let body = json!({ "member": args.member });
    let client = AdminClient::new(&global.data);
    let path = if args.force { "/admin/v1/pair/remove?force=true" } else { "/admin/v1/pair/remove" };
    let answer = post_when_files_are_copied(&client, path, &body)?;
    let member = answer.get("member").and_then(Value::as_u64).unwrap_or(0);
    let text = format!(
        "Member {member} was removed from the pair. It keeps its data and can join again. If it was not in sync, do not erase it: \
         messages that only it has are merged when it joins with its data."
    );
    output.show(&answer, &text)
}

/// Posts a request, and repeats it with a progress line as long as the nodes are copying files.
pub(super) fn post_when_files_are_copied(client: &AdminClient, path: &str, body: &Value) -> Result<Value, CliError> {
    let mut progress = super::output::Progress::new();
    loop {
        match client.request_blocking(Method::POST, path, Some(body)) {
            Err(super::admin_client::AdminError::Problem(problem)) if problem.code == "pair_files_pending" => {
                progress.say(&format!("waiting: {}", problem.detail));
                std::thread::park_timeout(std::time::Duration::from_secs(1));
            }
            answer => return Ok(answer?),
        }
    }
}

fn renew(global: &Global, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    let answer = client.request_blocking(Method::POST, "/admin/v1/pair/certificate", None)?;
    let summary = answer.get("summary").and_then(Value::as_str).unwrap_or_default();
    output.show(&answer, &format!("Renewed: {summary}."))
}

fn change(global: &Global, args: &SetArgs, output: &Output) -> Result<(), CliError> {
    let mut body = json!({});
    let mut set = |key: &str, value: Option<Value>| {
        if let (Some(members), Some(value)) = (body.as_object_mut(), value) {
            members.insert(key.to_owned(), value);
        }
    };
    set("auto_promote", args.auto_promote.map(Value::from));
    set("reference", args.reference.clone().map(Value::from));
    set("virtual_ip", args.virtual_ip.clone().map(Value::from));
    for (key, value) in [
        ("heartbeat_ms", args.heartbeat_ms),
        ("fail_after_ms", args.fail_after_ms),
        ("solo_after_ms", args.solo_after_ms),
        ("lease_ms", args.lease_ms),
        ("promote_after_ms", args.promote_after_ms),
        ("level_held", args.level_held),
    ] {
        set(key, value.map(Value::from));
    }
    let client = AdminClient::new(&global.data);
    let answer = client.request_blocking(Method::PATCH, "/admin/v1/pair", Some(&body))?;
    output.show(&answer, &super::status::text(&answer))
}
