//! `holdfast backup drill` and `holdfast backup drills`: has the server try a backup, shows and exports the signed reports. Must
//! never change a byte of a report that is exported: its signature is checked elsewhere.

use std::path::{Path, PathBuf};

use clap::Args;
use holdfast_base::ops::durable_file::write_private;
use hyper::Method;
use serde_json::{Value, json};

use super::follow::{number, text};
use super::show::{array, targets};
use super::{ask, offline, one_place};
use crate::cli::admin_client::AdminClient;
use crate::cli::output::table;
use crate::cli::repository::Place;
use crate::cli::{CliError, Global, Output};

/// `holdfast backup drill`
#[derive(Clone, Debug, Args)]
pub struct DrillArgs {
    /// The target [default: all enabled targets]
    pub target: Option<String>,
    /// The backup [default: the newest]
    #[arg(long, value_name = "NAME")]
    pub backup: Option<String>,
    /// File with the private key of encrypted backups; the server uses it once and does not keep it
    #[arg(long, value_name = "FILE")]
    pub key: Option<PathBuf>,
    /// Do not wait for the drill to finish
    #[arg(long)]
    pub detach: bool,
}

/// `holdfast backup drills`
#[derive(Clone, Debug, Args)]
pub struct DrillsArgs {
    /// The target [default: all]
    target: Option<String>,
    /// Where else than on a target of the server.
    #[command(flatten)]
    place: Place,
    /// Write a report to this file, exactly as it is stored on the target
    #[arg(long, value_name = "FILE")]
    export: Option<PathBuf>,
    /// The report to export, by its name in the list [default: the newest]
    #[arg(long, value_name = "NAME", requires = "export")]
    report: Option<String>,
}

/// Runs `holdfast backup drills`.
pub(super) fn run(global: &Global, args: &DrillsArgs, output: &Output) -> Result<(), CliError> {
    if let Some(place) = one_place(&args.place, args.target.as_deref())? {
        let drills = offline::drills(place)?;
        let Some(file) = &args.export else {
            return output.show(&json!({ "place": place.shown(), "drills": drills }), &listing(&drills));
        };
        let name = chosen(&drills, args.report.as_deref())?;
        return export(output, (&name, file), &offline::drill_report(place, &name)?);
    }
    let targets = targets(global, args.target.as_deref())?;
    let (mut shown, mut all) = (String::new(), Vec::new());
    for target in &targets {
        let listed = ask(global, Method::GET, (&format!("/targets/{target}/drills"), None))?;
        shown.push_str(&format!("{target}:\n{}", listing(&array(&listed, "/drills").cloned().collect::<Vec<_>>())));
        all.push(listed);
    }
    let Some(file) = &args.export else {
        return output.show(&json!({ "targets": all }), &shown);
    };
    let ([target], [listed]) = (targets.as_slice(), all.as_slice()) else {
        return Err(CliError::usage("specify a target: holdfast backup drills TARGET --export FILE"));
    };
    let drills: Vec<Value> = array(listed, "/drills").cloned().collect();
    let name = chosen(&drills, args.report.as_deref())?;
    let path = format!("/admin/v1/backups/targets/{target}/drills/{name}");
    export(output, (&name, file), &AdminClient::new(&global.data).get_bytes_blocking(&path)?)
}

/// The name of the report that is wanted, or of the newest.
fn chosen(drills: &[Value], wanted: Option<&str>) -> Result<String, CliError> {
    let mut names = drills.iter().map(|drill| text(drill, "/name"));
    let found = match wanted {
        Some(wanted) => names.find(|name| *name == wanted),
        None => names.next(),
    };
    let none = || match wanted {
        Some(wanted) => CliError::failed(format!("there is no report {wanted}: `holdfast backup drills` lists them")),
        None => CliError::failed("this target has no drill reports: run `holdfast backup drill`"),
    };
    found.map(str::to_owned).ok_or_else(none)
}

fn export(output: &Output, (name, file): (&str, &Path), bytes: &[u8]) -> Result<(), CliError> {
    write_private(file, bytes).map_err(|error| CliError::failed(format!("{}: {error}", file.display())))?;
    output.show(&json!({ "report": name, "file": file }), &format!("Saved report {name} to {}.", file.display()))
}

/// Drills as a table, the newest first.
fn listing(drills: &[Value]) -> String {
    if drills.is_empty() {
        return "no drills\n".to_owned();
    }
    let mut rows = vec![["REPORT", "BACKUP", "TOOK", "RESTORED", "SIGNED BY", "RESULT"].map(str::to_owned).to_vec()];
    rows.extend(drills.iter().map(row));
    table(&rows)
}

fn row(drill: &Value) -> Vec<String> {
    let (name, signer) = (text(drill, "/name").to_owned(), text(drill, "/signer").to_owned());
    let doubt = text(drill, "/damaged/text");
    if !doubt.is_empty() {
        let blank = String::new;
        return vec![name, blank(), blank(), blank(), signer, format!("UNTRUSTED: {doubt}")];
    }
    let count = |what: &str, noun: &str| crate::cli::output::counted(number(drill, &format!("/counts/{what}")), noun);
    let good = drill.get("good").and_then(Value::as_bool).unwrap_or(false);
    vec![
        name,
        text(drill, "/backup").to_owned(),
        format!("{:.1} s", number(drill, "/took_ms") as f64 / 1e3),
        format!("{}, {}, {}", count("users", "user"), count("messages", "message"), count("blobs", "file")),
        signer,
        if good { "restores".to_owned() } else { format!("DOES NOT RESTORE: {}", text(drill, "/failure/text")) },
    ]
}
