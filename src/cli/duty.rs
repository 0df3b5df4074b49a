//! `holdfast duty`: the separation of duties.

use clap::{Args, Subcommand};
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::AdminClient;
use super::output::table;
use super::retention::items;
use super::site::show::text;
use super::user::find_id;
use super::{CliError, Global, Output};

const PATH: &str = "/api/v1/admin/duties";

/// `holdfast duty`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
Examples:
  holdfast duty assign lilei security
  holdfast duty on

The server must be running. These commands need no second person.")]
pub struct DutyArgs {
    #[command(subcommand)]
    command: DutyCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum DutyCommand {
    /// Show who holds which duty
    List,
    /// Assign a duty; it replaces the user's previous one
    Assign {
        /// The username of an admin, or of an auditor for the audit duty
        name: String,
        /// The duty
        #[arg(value_parser = ["system", "security", "audit", "compliance"])]
        duty: String,
    },
    /// Remove a user's duty
    Remove {
        /// The username
        name: String,
    },
    /// Turn separation on; system, security and audit each need a holder
    On,
    /// Turn separation off
    Off,
}

pub(crate) fn run(global: &Global, args: &DutyArgs, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    let put = |path: &str, body: Value| client.request_blocking(Method::PUT, &format!("{PATH}/{path}"), Some(&body));
    let holder = |name: &str| find_id(&client, name).map(|id| format!("holders/{id}"));
    let duties = match &args.command {
        DutyCommand::List => client.request_blocking(Method::GET, PATH, None),
        DutyCommand::Assign { name, duty } => put(&holder(name)?, json!({ "duty": duty })),
        DutyCommand::Remove { name } => put(&holder(name)?, json!({ "duty": null })),
        DutyCommand::On => put("separation", json!({ "on": true })),
        DutyCommand::Off => put("separation", json!({ "on": false })),
    }?;
    let holders = items(&duties["holders"]).iter().map(|holder| {
        let note = if holder["active"] == true { "" } else { " (inactive: disabled, in a directory, or another role)" };
        vec![text(&holder["duty"]), text(&holder["username"]) + note]
    });
    let vacant = items(&duties["vacant"]).iter().map(|duty| vec![text(duty), "(vacant)".to_owned()]);
    let state = if duties["separation"] == true { "on" } else { "off" };
    output.show(
        &duties,
        &format!("Separation of duties is {state}.\n{}", table(&holders.chain(vacant).collect::<Vec<_>>())),
    )
}
