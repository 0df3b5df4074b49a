//! `holdfast mlps`: the preset and the checklist for MLPS 2.0 level 3.

use clap::{Args, Subcommand};
use hyper::Method;

use super::admin_client::AdminClient;
use super::output::table;
use super::retention::items;
use super::site::show::text;
use super::{CliError, Global, Output};

/// `holdfast mlps`
#[derive(Clone, Debug, Args)]
#[command(after_help = "The server must be running. The checklist is not a certification.")]
pub struct MlpsArgs {
    #[command(subcommand)]
    command: MlpsCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum MlpsCommand {
    /// Show which requirements this node meets
    Check,
    /// Tighten the sign-in rules, require two-factor authentication of administrators, and separate duties if they have holders
    Apply,
}

pub(crate) fn run(global: &Global, args: &MlpsArgs, output: &Output) -> Result<(), CliError> {
    let (method, path) = match args.command {
        MlpsCommand::Check => (Method::GET, "/api/v1/admin/mlps"),
        MlpsCommand::Apply => (Method::POST, "/api/v1/admin/mlps/preset"),
    };
    let report = AdminClient::new(&global.data).request_blocking(method, path, None)?;
    let checks = items(&report["checks"]).iter();
    let rows: Vec<_> =
        checks.map(|check| ["state", "code", "detail"].map(|field| text(&check[field])).to_vec()).collect();
    output.show(&report, &table(&rows))
}
