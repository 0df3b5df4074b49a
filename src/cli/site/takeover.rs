//! `holdfast site home`, `drill` and `lost`.

use std::path::PathBuf;

use clap::{ArgGroup, Args};
use holdfast_base::input::text_of;
use serde_json::{Value, json};

use super::show::{items, joined, text};
use super::{cannot, get, post, split};
use crate::cli::admin_client::AdminClient;
use crate::cli::broker::describe_checks;
use crate::cli::output::complain;
use crate::cli::restore::time;
use crate::cli::{CliError, Output};

#[derive(Clone, Debug, Args)]
#[command(group(ArgGroup::new("target").requires("user")))]
pub(super) struct HomeArgs {
    /// Their new home site
    #[arg(group = "target")]
    site: Option<String>,
    /// Their home is the site where they sign in
    #[arg(long, group = "target")]
    automatic: bool,
    /// The users
    #[arg(long, requires = "target", num_args = 1.., value_name = "USERNAME")]
    user: Vec<String>,
}

pub(super) fn home(client: &AdminClient, args: &HomeArgs, output: &Output) -> Result<(), CliError> {
    let change = json!({ "site": args.site, "users": split(&args.user) });
    let homes =
        if args.site.is_some() || args.automatic { post(client, "/homes", &change)? } else { get(client, "/homes")? };
    let mut lines = Vec::from_iter(
        items(&homes["items"]).map(|home| format!("{}: {}", text(&home["site"]), joined(&home["users"]))),
    );
    lines.push("Users who are not listed are at home at the site where they sign in.".to_owned());
    output.show(&homes, &lines.join("\n"))
}

#[derive(Clone, Debug, Args)]
pub(super) struct LostArgs {
    /// The site that is lost
    site: String,
    /// The trusted site that takes over [default: this one]
    #[arg(long, value_name = "SITE")]
    to: Option<String>,
    /// The site works again: hand everything back
    #[arg(long, conflicts_with = "to")]
    undo: bool,
}

pub(super) fn lost(
    client: &AdminClient,
    LostArgs { site, to, undo }: &LostArgs,
    output: &Output,
) -> Result<(), CliError> {
    let status = post(client, "/lost", &json!({ "site": site, "to": to, "undo": undo }))?;
    let word = holdfast_admin::overview::shell_word(site);
    let lost = items(&status["peers"]).filter(|peer| peer["removed"] == false);
    let loss: String = lost.map(super::risk::loss).collect();
    let done = if *undo {
        format!("{site} is in service again, and its users return.")
    } else {
        format!(
            "{} has taken over from {site}.\n{loss}\
             If {site} comes back: holdfast site lost {word} --undo\n\
             To rebuild it on an empty server: holdfast site invite {word} --replace",
            to.as_deref().unwrap_or("This site")
        )
    };
    output.show(&status, &done)
}

#[derive(Clone, Debug, Args)]
pub(super) struct DrillArgs {
    /// The site that would take over from this one; without it, the last drills are listed
    site: Option<String>,
    /// Also write the signed report to this file
    #[arg(long, requires = "site", value_name = "FILE")]
    out: Option<PathBuf>,
    /// Check the signature of a report, and show it
    #[arg(long, conflicts_with = "site", value_name = "FILE")]
    check: Option<PathBuf>,
}

fn verdict(report: &Value) -> String {
    let (at, could) = (
        time(report["started_ms"].as_u64().unwrap_or(0)),
        if report["good"] == true { "could" } else { "could NOT fully" },
    );
    format!("{at}: {} {could} take over from {}.", text(&report["target"]), text(&report["site"]))
}

pub(super) fn drill(client: &AdminClient, args: &DrillArgs, output: &Output) -> Result<(), CliError> {
    let describe = |report: &Value| format!("{}\n{}", verdict(report), describe_checks(&report["checks"]));
    if let Some(path) = &args.check {
        let bytes = holdfast_sites::stick::read(path).map_err(|error| cannot("read", path, &error))?;
        let report = post(client, "/drills/check", &json!({ "report": text_of(&bytes).unwrap_or_default() }))?;
        return output.show(&report, &format!("The signature is valid.\n{}", describe(&report)));
    }
    let Some(site) = &args.site else {
        let all = get(client, "/drills")?;
        let lines = Vec::from_iter(items(&all["items"]).map(verdict)).join("\n");
        return output.show(
            &all,
            if lines.is_empty() { "There has been no drill. Run: holdfast site drill SITE" } else { &lines },
        );
    };
    complain(&format!("Asking {site}; this takes up to 15 s."));
    let report = post(client, "/drills", &json!({ "site": site }))?;
    output.show(&report, &describe(&report))?;
    if let Some(path) = &args.out {
        std::fs::write(path, format!("{report:#}\n")).map_err(|error| cannot("write", path, &error))?;
    }
    if report["good"] == true { Ok(()) } else { Err(CliError::Reported) }
}
