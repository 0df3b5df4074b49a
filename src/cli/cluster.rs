//! `holdfast cluster`: create a cluster, add, place, drain, replace and remove nodes, transfer the leadership, recover.

use std::io::{self, IsTerminal};
use std::path::Path;
use std::time::{Duration, Instant};

use clap::{Args, Subcommand};
use holdfast_backup::service::RecordsAhead;
use holdfast_base::ops::datadir::DataDir;
use holdfast_replication::{RecoveryReport, is_cluster_node, order_recovery, recovery_report};
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::{AdminClient, AdminError};
use super::join::{JoinArgs, is_server_running, join_data_node, show_invitation, wait_for_answer};
use super::log::place_of;
use super::pair::confirmed;
use super::{CliError, Global, Output, as_owner, cluster_status};

pub(super) const CLUSTER_PATH: &str = "/api/v1/admin/cluster";
const RECOVERY_PATH: &str = "/api/v1/admin/cluster/recovery";

/// `holdfast cluster`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
A cluster is three or five nodes, and all of them serve users. Three survive
the loss of any one, five the loss of any two.

  1. first machine:       holdfast cluster create
  2. first machine:       holdfast cluster invite
  3. each other machine:  holdfast cluster join INVITATION
                          (one invitation for each machine)

`holdfast cluster status` then shows whether the cluster is protected.")]
pub struct ClusterArgs {
    #[command(subcommand)]
    command: ClusterCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum ClusterCommand {
    /// Turn the running single server into the first node of a cluster; it keeps its data and restarts once
    Create {
        /// Convert a pair, on its active node: the standby becomes the second node, and the witness is removed
        #[arg(long)]
        from_pair: bool,
    },
    /// Turn the last node of a cluster into a single server; it keeps its data and restarts once
    Dissolve,
    /// Create an invitation for a new node; single use, valid for 15 minutes
    Invite {
        /// The new node is a read replica: it serves users, but does not vote and holds no files
        #[arg(long)]
        replica: bool,
        /// A node that the replica follows; repeat it in the order of preference [default: any voter]
        #[arg(long, value_name = "NODE", value_parser = node_number, requires = "replica")]
        follow: Vec<u16>,
    },
    /// Join a cluster, with a data directory that is empty, was never set up, or belonged to this cluster
    Join(JoinArgs),
    /// Show the cluster's state and its nodes
    Status,
    /// Transfer the leadership to another voter
    Transfer {
        /// The number of the new leader [default: any other voter that is in sync]
        #[arg(value_parser = node_number)]
        node: Option<u16>,
    },
    /// Create an invitation for a node that replaces another, once it is in sync
    Replace {
        /// The number of the node to replace, as shown by `holdfast cluster status`
        #[arg(value_parser = node_number)]
        node: u16,
    },
    /// Remove nodes permanently; one, three or five voters must remain
    Remove(RemoveArgs),
    /// Put nodes into a zone, such as a data centre or a rack
    Zone {
        /// The zone's name; "" takes the nodes out of their zones
        #[arg(value_parser = zone_name)]
        zone: String,
        /// The node numbers, as shown by `holdfast cluster status`
        #[arg(required = true, value_name = "NODE", value_parser = node_number)]
        nodes: Vec<u16>,
    },
    /// Set the nodes that a read replica follows
    Follow {
        /// The replica's number, as shown by `holdfast cluster status`
        #[arg(value_parser = node_number)]
        replica: u16,
        /// Node numbers in the order of preference [default: any voter]
        #[arg(value_name = "UPSTREAM", value_parser = node_number)]
        upstreams: Vec<u16>,
    },
    /// Show or set how many nodes hold each file
    Copies {
        /// majority (of the voters; the default), all, or a number of at least 2
        copies: Option<String>,
    },
    /// Name the zone that the leader returns to
    Prefer {
        /// The zone's name; "" ends the preference
        zone: String,
    },
    /// Move a node's users and leadership to the other nodes before maintenance; it still votes
    Drain {
        /// The node number, as shown by `holdfast cluster status`
        #[arg(value_parser = node_number)]
        node: u16,
    },
    /// Return a drained node to service
    Undrain {
        /// The node number, as shown by `holdfast cluster status`
        #[arg(value_parser = node_number)]
        node: u16,
    },
    /// Make this node the only voter after the majority is permanently lost; first shows what may be lost
    Recover(RecoverArgs),
    #[command(flatten)]
    Members(super::members::MembersCommand),
}

#[derive(Clone, Debug, Args)]
struct RemoveArgs {
    /// The node numbers, as shown by `holdfast cluster status`
    #[arg(required = true, value_name = "NODE", value_parser = node_number)]
    nodes: Vec<u16>,
    /// Remove nodes that do not respond even if they may hold the only copies of files
    #[arg(long)]
    force: bool,
    /// Do not ask for confirmation on a terminal
    #[arg(long)]
    yes: bool,
}

#[derive(Clone, Debug, Args)]
struct RecoverArgs {
    /// Recover; without this, only show what may be lost
    #[arg(long)]
    force: bool,
    /// Do not ask for confirmation on a terminal
    #[arg(long, requires = "force")]
    yes: bool,
}

pub(super) fn node_number(typed: &str) -> Result<u16, &'static str> {
    let number = holdfast_core::text::search_form(typed).trim().parse();
    number.map_err(|_| "expected a node's number, as shown by `holdfast cluster status`")
}

/// A number here is a node whose zone was left out, or comes last.
fn zone_name(typed: &str) -> Result<String, &'static str> {
    let advice = "the zone's name comes first and is not a number, as in `holdfast cluster zone east 1 2`";
    node_number(typed).map_or_else(|_| Ok(typed.to_owned()), |_| Err(advice))
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &ClusterArgs, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    match &args.command {
        ClusterCommand::Create { from_pair: false } => create(&client, output),
        ClusterCommand::Create { from_pair: true } => convert(&client, output),
        ClusterCommand::Dissolve => dissolve(&client, output),
        ClusterCommand::Zone { zone, nodes } => {
            place(&client, "zone", &json!({ "nodes": nodes, "zone": zone }), output)
        }
        ClusterCommand::Prefer { zone } => place(&client, "preferred-zone", &json!({ "zone": zone }), output),
        ClusterCommand::Drain { node } => drain(&client, *node, output),
        ClusterCommand::Undrain { node } => place(&client, "drain", &json!({ "node": node, "drained": false }), output),
        ClusterCommand::Follow { replica, upstreams } => {
            place(&client, "upstreams", &json!({ "node": replica, "upstreams": upstreams }), output)
        }
        ClusterCommand::Copies { copies: Some(copies) } => {
            place(&client, "copies", &json!({ "copies": copies }), output)
        }
        ClusterCommand::Invite { replica, follow } => {
            invite(&client, &json!({ "replica": replica, "upstreams": follow }), output)
        }
        ClusterCommand::Join(join) => join_data_node(global, join, output),
        ClusterCommand::Status | ClusterCommand::Copies { copies: None } => show_status(&client, output),
        ClusterCommand::Transfer { node } => {
            let answer = post(&client, "transfer", &json!({ "to": node }))?;
            output.show(&answer, &format!("Node {} is the leader now.", answer["leader"]))
        }
        ClusterCommand::Replace { node } => invite(&client, &json!({ "replace": node }), output),
        ClusterCommand::Remove(removal) => remove(&client, removal, output),
        ClusterCommand::Recover(recovery) => recover(&global.data, recovery, output),
        ClusterCommand::Members(command) => super::members::run(&global.data, command, output),
    }
}

fn post(client: &AdminClient, operation: &str, body: &Value) -> Result<Value, CliError> {
    Ok(client.request_blocking(Method::POST, &format!("{CLUSTER_PATH}/{operation}"), Some(body))?)
}

fn show_status(client: &AdminClient, output: &Output) -> Result<(), CliError> {
    let status = client.request_blocking(Method::GET, CLUSTER_PATH, None)?;
    output.show(&status, &cluster_status::text(&status))
}

/// Changes a setting of the cluster or a node, and shows the result.
fn place(client: &AdminClient, operation: &str, body: &Value, output: &Output) -> Result<(), CliError> {
    post(client, operation, body)?;
    show_status(client, output)
}

/// Waits until the node has handed over, and says whether it may be stopped.
fn drain(client: &AdminClient, node: u16, output: &Output) -> Result<(), CliError> {
    post(client, "drain", &json!({ "node": node, "drained": true }))?;
    let has_handed_over = |status: &Value| status["leader"] != node && !status["leader"].is_null();
    let may_stop = |status: &Value| {
        status["nodes"].as_array().into_iter().flatten().any(|one| one["number"] == node && one["may_stop"] == true)
    };
    // The other nodes may be behind for a moment after a handover.
    let settled_at = Instant::now() + Duration::from_millis(crate::limits::CLUSTER_SILENT_MS);
    let is_final = |status: &Value| has_handed_over(status) && (may_stop(status) || Instant::now() >= settled_at);
    let status = wait_for_answer(client, CLUSTER_PATH, is_final)?;
    let advice = match may_stop(&status) {
        true => "It may be stopped.",
        false => {
            "Do not stop it yet: the nodes that are in sync and not drained lack a connected majority or some files."
        }
    };
    output.show(&status, &format!("{}\nNode {node} is drained. {advice}", cluster_status::text(&status)))
}

/// Waits until the restarted server serves as a node of a cluster, and returns the cluster's status.
fn wait_until_serving(client: &AdminClient) -> Result<Value, CliError> {
    wait_for_answer(client, CLUSTER_PATH, |status| status["serves"] == true)
}

/// Asks for confirmation on a terminal. A script has stated its intent with the node numbers or `--force`.
fn confirm(question: &str, yes: bool) -> Result<(), CliError> {
    let proceed = yes || !io::stdin().is_terminal() || confirmed(question)?;
    if proceed { Ok(()) } else { Err(CliError::failed("nothing was done")) }
}

fn create(client: &AdminClient, output: &Output) -> Result<(), CliError> {
    client.request_blocking(Method::POST, CLUSTER_PATH, None)?;
    let status = wait_until_serving(client)?;
    let text = format!(
        "This server is node {} of a new cluster. Add two or four more nodes, each with its own invitation:\n\n  \
         holdfast cluster invite\n",
        status["member"]
    );
    output.show(&status, &text)
}

fn convert(client: &AdminClient, output: &Output) -> Result<(), CliError> {
    client.request_blocking(Method::POST, &format!("{CLUSTER_PATH}/conversion"), None)?;
    let text = "The pair is a cluster of two now, and has no automatic failover until a third node has joined. Shut down the \
                witness, if there was one, and add a node:\n\n  holdfast cluster invite\n";
    output.show(&wait_until_serving(client)?, text)
}

fn dissolve(client: &AdminClient, output: &Output) -> Result<(), CliError> {
    client.request_blocking(Method::DELETE, CLUSTER_PATH, None)?;
    let is_single = |status: &Value| status["cluster"].is_null() && status["role"] == "active";
    let status = wait_for_answer(client, "/api/v1/admin/status", is_single)?;
    output.show(&status, "This is a single server now. To add a standby, run `holdfast pair invite`.")
}

fn invite(client: &AdminClient, request: &Value, output: &Output) -> Result<(), CliError> {
    let made = post(client, "invitations", request)?;
    show_invitation(&made, "holdfast cluster join", output)
}

fn remove(client: &AdminClient, args: &RemoveArgs, output: &Output) -> Result<(), CliError> {
    let numbers: Vec<String> = args.nodes.iter().map(ToString::to_string).collect();
    let nodes = format!("{} {}", if numbers.len() == 1 { "node" } else { "nodes" }, numbers.join(", "));
    confirm(&format!("Permanently remove {nodes} from the cluster?"), args.yes)?;
    let body = |force: bool| json!({ "nodes": args.nodes, "force": force });
    // The refusal says what would be lost.
    let answer = match client.request_blocking(Method::POST, &format!("{CLUSTER_PATH}/remove"), Some(&body(false))) {
        answer if !args.force => answer?,
        Err(AdminError::Problem(refusal)) if matches!(refusal.code.as_str(), "cluster_last_copy" | "pair_refused") => {
            super::output::complain(&refusal.detail);
            confirm("Accept this loss?", args.yes)?;
            post(client, "remove", &body(true))?
        }
        Ok(answer) => post(client, "remove", &body(true)).unwrap_or(answer),
        Err(_) => post(client, "remove", &body(true))?,
    };
    let text = format!("Removing {nodes}. Stop a server only when `holdfast cluster status` no longer lists it.");
    output.show(&answer, &text)
}

fn recover(data: &Path, args: &RecoverArgs, output: &Output) -> Result<(), CliError> {
    if is_server_running(data) {
        let client = AdminClient::new(data);
        let report = client.request_blocking(Method::GET, RECOVERY_PATH, None)?;
        return carry_out(&report, args, output, || {
            let report = client.request_blocking(Method::POST, RECOVERY_PATH, Some(&json!({ "force": true })))?;
            wait_until_serving(&client)?;
            Ok((report, "This node is the only voter now, and accepts writes."))
        });
    }
    if !is_cluster_node(data) {
        return Err(CliError::failed(format!("{} is not the data directory of a cluster node", data.display())));
    }
    as_owner(data)?;
    let (dir, _lock) = DataDir::open_locked(data).map_err(CliError::failed)?;
    let place = place_of(&dir)?;
    let report = recovery_report(&place).map_err(CliError::failed)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(CliError::failed)?;
    let ahead = {
        let _entered = runtime.enter();
        RecordsAhead::of_stopped(&place.data, place.cluster)
    };
    let with_backups = |mut report: RecoveryReport| {
        ahead.add_to(&mut report.records_known_lost, &mut report.text);
        json!(report)
    };
    carry_out(&with_backups(report), args, output, || {
        let report = with_backups(order_recovery(&place).map_err(CliError::failed)?);
        Ok((report, "Start the server: it becomes the only voter, and accepts writes."))
    })
}

/// Shows what may be lost and, with `--force`, runs `recover`, which returns the final report and the outcome in a sentence.
fn carry_out(
    report: &Value,
    args: &RecoverArgs,
    output: &Output,
    recover: impl FnOnce() -> Result<(Value, &'static str), CliError>,
) -> Result<(), CliError> {
    let text = |report: &Value| report["text"].as_str().unwrap_or_default().to_owned();
    if !args.force {
        return output.show(report, &format!("{}\nTo continue: holdfast cluster recover --force", text(report)));
    }
    confirm(&format!("{}\n\nMake this node the only voter?", text(report)), args.yes)?;
    let (report, outcome) = recover()?;
    let next = "Add the other nodes again with `holdfast cluster invite` and `holdfast cluster join`.";
    output.show(&report, &format!("{}\n{outcome} {next}", text(&report)))
}
