//! `holdfast switchover` and `holdfast promote`: who is active, by the operator's word.

use clap::Args;
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::AdminClient;
use super::pair::confirmed;
use super::{CliError, Global, Output};

/// `holdfast switchover`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
Run this on the active node, for example before maintenance. No data is lost:
writes pause for less than a second, then the other node accepts them. If files
are still being copied to the standby, the command waits and shows progress.

Example:
  holdfast switchover --data /srv/holdfast")]
pub struct SwitchoverArgs {}

/// `holdfast promote`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
Use this when the other node is lost and this one does not take over
automatically; `holdfast status` shows why. First shows what may be lost.

Examples:
  holdfast promote --data /srv/holdfast          only show what may be lost
  holdfast promote --force --data /srv/holdfast  show it, confirm, then promote")]
pub struct PromoteArgs {
    /// Become active without an election
    #[arg(long)]
    force: bool,
    /// Do not ask for confirmation
    #[arg(long, requires = "force")]
    yes: bool,
}

const PROMOTION: &str = "/admin/v1/pair/promotion";

/// Runs `switchover`.
pub(crate) fn switchover(global: &Global, _args: &SwitchoverArgs, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    let answer = super::pair::post_when_files_are_copied(&client, "/admin/v1/pair/switchover", &json!({}))?;
    let member = answer.get("member").and_then(Value::as_u64).unwrap_or(0);
    output.show(&answer, &format!("Member {member} is active now; this node is the standby."))
}

/// Runs `promote`.
pub(crate) fn promote(global: &Global, args: &PromoteArgs, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    let report = client.request_blocking(Method::GET, PROMOTION, None)?;
    let text = report.get("text").and_then(Value::as_str).unwrap_or_default().to_owned();
    if !args.force {
        return output.show(&report, &format!("{text}\nTo continue: holdfast promote --force"));
    }
    if !args.yes && !confirmed(&format!("{text}\n\nMake this node active?"))? {
        return Err(CliError::failed("nothing was done"));
    }
    let done = client.request_blocking(Method::POST, PROMOTION, Some(&json!({ "force": true })))?;
    output.show(&done, &format!("{text}\nThis node is active now."))
}
