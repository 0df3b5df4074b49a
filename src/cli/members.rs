//! The commands that `holdfast pair` and `holdfast cluster` share: open invitations, and the members' peer addresses.

use std::path::Path;

use clap::Subcommand;
use holdfast_base::ops::lockfile::DataLock;
use holdfast_core::text::search_form;
use holdfast_replication::{AddressBook, assign_addresses, peer_addresses};
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::AdminClient;
use super::cluster::node_number;
use super::output::table;
use super::{CliError, Output, as_owner, now_ms};

pub(super) const INVITATIONS_PATH: &str = "/api/v1/admin/cluster/invitations";

#[derive(Clone, Debug, Subcommand)]
pub(super) enum MembersCommand {
    /// List the open invitations of all nodes
    Invitations,
    /// Revoke an open invitation
    Revoke {
        /// The invitation's ID, as shown by the `invitations` command
        #[arg(value_parser = invitation_id)]
        id: String,
    },
    /// Show the members' peer addresses or, while this server is stopped, set new ones
    Addresses {
        /// A member's number and new address, such as 2=10.0.0.12:8444; separate several addresses with commas
        #[arg(value_name = "NODE=HOST:PORT", value_parser = assignment)]
        assignments: Vec<(u16, Vec<String>)>,
    },
}

fn invitation_id(typed: &str) -> Result<String, &'static str> {
    let id = search_form(typed).trim().to_owned();
    let is_valid = !id.is_empty() && id.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_valid.then_some(id).ok_or("expected an ID, as shown by the `invitations` command")
}

fn assignment(typed: &str) -> Result<(u16, Vec<String>), &'static str> {
    let (node, addresses) =
        typed.split_once('=').ok_or("expected a number and an address, such as 2=10.0.0.12:8444")?;
    Ok((node_number(node)?, addresses.split(',').map(|address| address.trim().to_owned()).collect()))
}

/// Runs it.
pub(super) fn run(data: &Path, command: &MembersCommand, output: &Output) -> Result<(), CliError> {
    match command {
        MembersCommand::Invitations => {
            let list = AdminClient::new(data).request_blocking(Method::GET, INVITATIONS_PATH, None)?;
            output.show(&list, &invitations_text(&list))
        }
        MembersCommand::Revoke { id } => {
            AdminClient::new(data).request_blocking(Method::DELETE, &format!("{INVITATIONS_PATH}/{id}"), None)?;
            output.show(&json!({ "revoked": id }), &format!("Invitation {id} is revoked."))
        }
        MembersCommand::Addresses { assignments } => addresses(data, assignments, output),
    }
}

fn invitations_text(list: &Value) -> String {
    let row = |item: &Value| {
        let text = |key: &str| item[key].as_str().unwrap_or_default().to_owned();
        let purpose =
            item["replaces"].as_u64().map_or_else(|| text("role"), |old| format!("replacement of node {old}"));
        let minutes = item["expires_ms"].as_u64().unwrap_or(0).saturating_sub(now_ms()).div_ceil(60_000);
        vec![text("id"), purpose, format!("node {}", item["node"]), format!("{minutes} min")]
    };
    let mut rows = vec![["ID", "FOR", "CREATED ON", "EXPIRES IN"].map(str::to_owned).to_vec()];
    rows.extend(list["items"].as_array().into_iter().flatten().map(row));
    let mut text = if rows.len() > 1 { table(&rows) } else { "No open invitations.\n".to_owned() };
    for node in list["unanswered"].as_array().into_iter().flatten() {
        text.push_str(&format!("Warning: node {node} did not answer, so its invitations are not listed.\n"));
    }
    text
}

fn addresses(data: &Path, assignments: &[(u16, Vec<String>)], output: &Output) -> Result<(), CliError> {
    let new: AddressBook = assignments.iter().cloned().collect();
    if new.len() < assignments.len() {
        return Err(CliError::usage("a node is named twice: separate its addresses with commas"));
    }
    let mut all = peer_addresses(data).map_err(CliError::failed)?;
    let mut advice = "";
    if !new.is_empty() {
        as_owner(data)?;
        let _lock = DataLock::acquire(data).map_err(CliError::failed)?;
        assign_addresses(data, &new).map_err(CliError::failed)?;
        all.extend(new);
        advice = "\nRun the same command on every other member, then start them all.\n";
    }
    let mut rows = vec![["NODE", "PEER ADDRESSES"].map(str::to_owned).to_vec()];
    rows.extend(all.iter().map(|(node, addresses)| vec![node.to_string(), addresses.join(", ")]));
    output.show(&json!({ "addresses": all }), &format!("{}{advice}", table(&rows)))
}
