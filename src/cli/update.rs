//! `holdfast update`: install a new version on this machine, go back, be content. Root's helper is a hidden part of it, and what
//! whoever makes releases signs them with.

use std::env::consts::ARCH;
use std::fs::{self, File};
use std::io::{self, IsTerminal as _, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::time::{Duration, Instant};

use clap::{Args, Subcommand};
use holdfast_admin::update::switch::{Hands, Helper, record_upgrade};
use holdfast_admin::update::{Installed, Places, Replaced, Run, check_keys, hold_for, make_key, sign, verify};
use holdfast_base::ops::check::Verdict;
use holdfast_base::ops::logging::{self, LogOptions};
use holdfast_core::command::LEVEL;
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::{AdminClient, AdminError};
use super::{CliError, Global, Output, as_owner};

const ROUTE: &str = "/api/v1/admin/update";
/// How often it is looked how far an update is.
const LOOK: Duration = Duration::from_millis(300);
/// How long the service manager has to start the helper.
const HELPER_PATIENCE: Duration = Duration::from_secs(4);
/// The command level of release 0.1.0, which has no `update level`.
const LEVEL_OF_0_1: u32 = 4;

/// `holdfast update`
#[derive(Clone, Debug, Args)]
#[command(after_help = format!("\
A release is one signed file, holdfast-VERSION-linux-{ARCH}.tar.gz. In a pair,
update the standby first. A cluster is updated as a whole, from any node.

Examples:
  holdfast update look              show versions and check results
  sudo holdfast update apply FILE   install; rolls back automatically on failure
  holdfast update accept            keep the new version; no rollback afterwards
  holdfast update back              roll back to the previous version"))]
pub struct UpdateArgs {
    #[command(subcommand)]
    command: UpdateCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum UpdateCommand {
    /// Show the running version, any pending update and the check results
    #[command(visible_alias = "status")]
    Look(LookArgs),
    /// Install a release file: check, back up, switch, and roll back automatically if the server does not become ready
    Apply(ApplyArgs),
    /// Accept the running version: enables all its new features and rules out a rollback
    Accept,
    /// Roll back to the previous version
    #[command(visible_alias = "rollback")]
    Back(BackArgs),
    /// Before a manual update, with the new binary: keep the data readable for the old version until `update accept`
    Hold(HoldArgs),
    /// Run the update steps that need root; started by holdfast-update.service
    #[command(hide = true)]
    Switch,
    /// Record the rollback of an upgrade to this binary; run by install.sh
    #[command(hide = true)]
    Record(RecordArgs),
    /// Print the highest command level that this binary understands
    #[command(hide = true)]
    Level,
    /// Check a release file's signature against the installed keys
    Verify(VerifyArgs),
    /// Generate a release signing key
    Keygen(KeygenArgs),
    /// Sign a release in place
    Sign(SignArgs),
}

#[derive(Clone, Debug, Args)]
struct LookArgs {
    /// Check the configured update.mirror for a newer version
    #[arg(long)]
    mirror: bool,
}

#[derive(Clone, Debug, Args)]
struct ApplyArgs {
    #[arg(help = format!("The new version: holdfast-VERSION-linux-{ARCH}.tar.gz"))]
    file: PathBuf,
    /// Allow installing a version older than the running one
    #[arg(long)]
    allow_downgrade: bool,
    /// Skip the backup before the update
    #[arg(long)]
    without_backup: bool,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
}

#[derive(Clone, Debug, Args)]
struct BackArgs {
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
}

#[derive(Clone, Debug, Args)]
struct HoldArgs {
    /// The version that is replaced [default: that of the running server]
    #[arg(long, value_name = "VERSION")]
    from: Option<String>,
}

#[derive(Clone, Debug, Args)]
struct RecordArgs {
    /// The version that is replaced
    #[arg(long, value_name = "VERSION")]
    from: String,
    /// What its `update level` prints
    #[arg(long, default_value_t = LEVEL_OF_0_1)]
    level: u32,
}

#[derive(Clone, Debug, Args)]
struct VerifyArgs {
    /// The release file
    file: PathBuf,
    /// The list of trusted public keys
    #[arg(long, value_name = "FILE", default_value = "/etc/holdfast/update-keys")]
    keys: PathBuf,
}

#[derive(Clone, Debug, Args)]
struct KeygenArgs {
    /// The key's name in key lists
    #[arg(long)]
    name: String,
    /// The new file for the private key
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Clone, Debug, Args)]
struct SignArgs {
    /// The release file
    file: PathBuf,
    /// A private key; repeat it during a key rotation
    #[arg(long = "key", value_name = "FILE", required = true)]
    keys: Vec<PathBuf>,
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &UpdateArgs, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    let post = |route: &str| client.request_blocking(Method::POST, &format!("{ROUTE}/{route}"), None);
    match &args.command {
        UpdateCommand::Look(LookArgs { mirror: true }) => {
            let view = post("look")?;
            let note = if view["offered"].is_null() { " The mirror has no newer version." } else { "" };
            output.show(&view, &format!("{}{note}", text(&view)))
        }
        UpdateCommand::Look(_) => {
            let view = client.request_blocking(Method::GET, ROUTE, None)?;
            output.show(&view, &format!("{}{}", text(&view), key_warning()))
        }
        UpdateCommand::Apply(apply) => apply_file((&client, global), apply, output),
        UpdateCommand::Accept => {
            let view = post("accept")?;
            output.show(&view, &format!("Accepted version {}.", view["version"].as_str().unwrap_or_default()))
        }
        UpdateCommand::Back(back) => go_back(&client, back, output),
        UpdateCommand::Hold(args) => hold((&client, global), args, output),
        UpdateCommand::Switch => switch(output),
        UpdateCommand::Record(args) => record((&client, global), args, output),
        UpdateCommand::Level => {
            let pair_level = get_pair(&client, &global.data).and_then(|pair| level_after_upgrade(&pair));
            output.show(&json!({ "level": LEVEL, "pair_level": pair_level }), &LEVEL.to_string())
        }
        UpdateCommand::Verify(args) => {
            let found = verify(&args.file, &args.keys).map_err(CliError::failed)?;
            output.show(&found, &format!("Version {} is signed by {}.", found.version, found.signed_by))
        }
        UpdateCommand::Keygen(key) => {
            let line = make_key(&key.name, &key.out).map_err(CliError::failed)?;
            let text = format!("The private key is in {}. Its line for update-keys:\n\n{line}", key.out.display());
            output.show(&json!({ "key": line }), &text)
        }
        UpdateCommand::Sign(signing) => {
            sign(&signing.file, &signing.keys).map_err(CliError::failed)?;
            output.show(&json!({ "signed": signing.file }), &format!("Signed {}.", signing.file.display()))
        }
    }
}

/// A line about keys with which no update can be verified; otherwise empty.
fn key_warning() -> String {
    let problem = managed().ok().map(|places| check_keys(&places.keys())).filter(|check| check.verdict != Verdict::Ok);
    problem.map(|check| format!("\nWarning: {}. {}", check.found, check.advice)).unwrap_or_default()
}

/// Keeps the rollback open for an upgrade that `install.sh` is about to make. The old server may still be running.
fn record((client, global): (&AdminClient, &Global), args: &RecordArgs, output: &Output) -> Result<(), CliError> {
    let in_pair = global.data.join("pair/pair.toml").exists();
    let replaced = Replaced { version: args.from.clone(), level: args.level, in_pair };
    record_upgrade(&managed()?, replaced).map_err(CliError::failed)?;
    hold_pair(client, &global.data, args.level);
    output.show(&json!({ "before": args.from }), &format!("Recorded the rollback to {}.", args.from))
}

fn hold((client, global): (&AdminClient, &Global), args: &HoldArgs, output: &Output) -> Result<(), CliError> {
    let running = || Some(client.request_blocking(Method::GET, ROUTE, None).ok()?["version"].as_str()?.to_owned());
    let from = args.from.clone().or_else(running);
    let from = from.ok_or_else(|| CliError::usage("no server is running: name its version with --from"))?;
    as_owner(&global.data)?;
    // A witness stores no commands.
    let is_data_node = global.data.join("node.toml").exists();
    let level = if is_data_node { hold_for(&global.data, &from).map_err(CliError::failed)? } else { None };
    let text = level.map_or_else(
        || format!("The hold on new features is unchanged: replacing version {from} adds none here."),
        |level| {
            hold_pair(client, &global.data, level);
            let after = get_pair(client, &global.data).and_then(|pair| level_after_upgrade(&pair));
            if after.is_some_and(|after| after > u64::from(level)) {
                return "This update is final: the new version was already accepted on another node.".to_owned();
            }
            format!("You can go back to {from}, and new features stay off, until you run `holdfast update accept`.")
        },
    );
    output.show(&json!({ "before": from, "level_held": level }), &text)
}

const PAIR: &str = "/admin/v1/pair";

fn get_pair(client: &AdminClient, data: &Path) -> Option<Value> {
    data.join("pair/pair.toml").exists().then(|| client.request_blocking(Method::GET, PAIR, None).ok()).flatten()
}

/// The command level that the pair uses once this node runs this binary. Above the old version's, there is no rollback.
fn level_after_upgrade(pair: &Value) -> Option<u64> {
    let (settings, own) = (&pair["settings"], &pair["status"]["member"]);
    if pair["status"]["active"] == *own {
        // It holds the current level before it stops.
        return settings["level"].as_u64();
    }
    let others = settings["members"].as_array()?.iter().filter(|member| member["number"] != *own);
    let levels = others.filter_map(|member| member["level"].as_u64());
    levels.chain(settings["level_held"].as_u64()).chain([u64::from(LEVEL)]).min()
}

fn hold_pair(client: &AdminClient, data: &Path, level: u32) {
    if get_pair(client, data).is_some_and(|pair| pair["settings"]["level_held"].is_null()) {
        // A standby refuses this. The active node holds the level for it, unless that one has already accepted.
        drop(client.request_blocking(Method::PATCH, PAIR, Some(&json!({ "level_held": level }))));
    }
}

/// How updates stand, for people.
fn text(view: &Value) -> String {
    let part = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let mut text = format!("Running version: {}", part(&view["version"]));
    text.push_str(match view["installed"].as_str() {
        Some("managed") => ".\n",
        Some("package") => ". Installed from a package: install the new package to update.\n",
        _ => ". Installed manually or with --user: update with install.sh, or replace the binary.\n",
    });
    if let Some(before) = view["before"].as_str() {
        text.push_str(&format!(
            "Keep it with `holdfast update accept`, or roll back to {before} with `holdfast update back`.\n"
        ));
    } else if view["accepted"] == false {
        text.push_str("New features are off, so that you can go back, until you run `holdfast update accept`.\n");
    }
    if let Some(run) = view["run"].as_object() {
        let state = match run["state"].as_str() {
            Some("running") => "is in progress",
            Some("done") => "succeeded",
            Some("went_back") => "was rolled back",
            _ => "failed",
        };
        text.push_str(&format!("The update from {} to {} {state}", part(&run["from"]), part(&run["to"])));
        let why =
            run["error"]["text"].as_str().map(|why| format!(": {}", why.trim_end_matches('.'))).unwrap_or_default();
        text.push_str(&format!("{why}.\n"));
        text.push_str(match run["system"].as_str() {
            Some("waits") => "Its new operating system starts at the next reboot.\n",
            Some(_) => "Its new operating system could not be written: see journalctl -u holdfast-update.\n",
            None => "",
        });
    }
    if view["rollout"].is_object() {
        text.push_str(&format!("{}.\n", rollout_text(&view["rollout"])));
    }
    let Some(offered) = view["offered"].as_object() else {
        text.push_str("No update is pending.");
        return text;
    };
    text.push_str(&format!("\nPending update: {}\n", part(&offered["version"])));
    for check in offered["checks"].as_array().into_iter().flatten() {
        let mark = if check["ok"] == true { "ok" } else { "NO" };
        text.push_str(&format!("  {mark}  {:<10} {}\n", part(&check["code"]), part(&check["text"])));
    }
    text
}

/// The places of this installation; who came here otherwise learns what to do instead.
fn managed() -> Result<Places, CliError> {
    match Installed::of_this_program() {
        Installed::Managed(places) => Ok(places),
        Installed::Package => Err(CliError::failed(
            "Holdfast was installed from a package. Change the version with the package manager: apt install ./FILE.deb, or \
             dnf install ./FILE.rpm",
        )),
        Installed::ByHand => Err(CliError::failed(
            "Holdfast was installed manually. To change the version, stop the server, replace the binary and start it again. Or \
             run install.sh once to enable updates and rollback",
        )),
    }
}

fn confirmed(question: &str, yes: bool) -> Result<(), CliError> {
    if yes {
        return Ok(());
    }
    if !io::stdin().is_terminal() {
        return Err(CliError::usage("confirmation needs a terminal: add --yes"));
    }
    let mut out = io::stderr().lock();
    write!(out, "{question} [yes/no] ").and_then(|()| out.flush()).map_err(CliError::failed)?;
    let mut answer = String::new();
    io::stdin().read_line(&mut answer).map_err(CliError::failed)?;
    if matches!(answer.trim().to_lowercase().as_str(), "yes" | "y" | "是") {
        return Ok(());
    }
    Err(CliError::failed("nothing was changed"))
}

fn apply_file((client, global): (&AdminClient, &Global), args: &ApplyArgs, output: &Output) -> Result<(), CliError> {
    let places = managed()?;
    if !rustix::process::geteuid().is_root() {
        return Err(CliError::failed("only root can install a new version: run it with sudo"));
    }
    // Without a server there is nobody who could look at the pair and make a backup.
    let now = client.request_blocking(Method::GET, ROUTE, None)?;
    if now["run"]["state"] == "running" || is_rolling(&now) {
        let to = now[if is_rolling(&now) { "rollout" } else { "run" }]["to"].as_str().unwrap_or_default();
        return Err(CliError::failed(format!(
            "the update to {to} is in progress: wait until it finishes (holdfast update look)"
        )));
    }
    lay_down(&args.file, &places, &global.data)
        .map_err(|error| CliError::failed(format!("{}: {error}", args.file.display())))?;
    let view = client.request_blocking(Method::GET, ROUTE, None)?;
    // What is wrong with a file that cannot be offered, the server says when it is asked for it.
    let version = view["offered"]["version"].as_str().unwrap_or_default().to_owned();
    if !version.is_empty() {
        if !output.is_json() {
            tell(&text(&view));
        }
        confirmed(&format!("Install version {version} now?"), args.yes)?;
    }
    let wish =
        json!({ "version": version, "allow_downgrade": args.allow_downgrade, "without_backup": args.without_backup });
    let begun = client.request_blocking(Method::POST, ROUTE, Some(&wish))?;
    follow((client, &places), &begun, output)
}

fn go_back(client: &AdminClient, args: &BackArgs, output: &Output) -> Result<(), CliError> {
    let places = managed()?;
    let view = client.request_blocking(Method::GET, ROUTE, None).map_err(|error| match error {
        AdminError::NotRunning { starting: None, .. } => CliError::failed(
            "no server is running. To roll back without it, run: sh /opt/holdfast/PREVIOUS-VERSION/install.sh --allow-downgrade \
             (on RHEL 8 and older systems, see manual/SYSTEMS.md instead)",
        ),
        other => other.into(),
    })?;
    if let Some(before) = view["before"].as_str() {
        confirmed(&format!("Roll back to version {before} now?"), args.yes)?;
    }
    let begun = client.request_blocking(Method::POST, &format!("{ROUTE}/back"), None)?;
    follow((client, &places), &begun, output)
}

/// Puts the file where the server looks for it, as one of the server's own.
fn lay_down(file: &Path, places: &Places, data: &Path) -> io::Result<()> {
    let (folder, mut source) = (places.meeting(), File::open(file)?);
    // From here on as the server's user: nothing that it has put there leads root elsewhere.
    as_owner(data).map_err(|error| io::Error::other(error.to_string()))?;
    fs::create_dir_all(&folder)?;
    let beside = folder.join("laid-down.part");
    drop(fs::remove_file(&beside));
    let mut copy = fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(&beside)?;
    io::copy(&mut source, &mut copy)?;
    copy.sync_all()?;
    fs::rename(&beside, places.bundle())
}

/// Tells how far an update is until it has ended. The server goes away and comes back meanwhile, so the helper's own file counts too.
fn follow((client, places): (&AdminClient, &Places), begun: &Value, output: &Output) -> Result<(), CliError> {
    if is_rolling(begun) {
        return follow_rollout(client, begun, output);
    }
    let started = begun["run"]["started_ms"].as_u64().unwrap_or_default();
    let (mut told, since, mut helper) = (String::new(), Instant::now(), None);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().map_err(CliError::failed)?;
    let pause = |time| runtime.block_on(async { tokio::time::sleep(time).await });
    loop {
        let of_server = || client.request_blocking(Method::GET, ROUTE, None).ok().map(|view| view["run"].clone());
        let of_helper = places.state().filter(|state| state.run.started_ms == started);
        let run =
            of_helper.and_then(|state| serde_json::to_value(state.run).ok()).or_else(of_server).unwrap_or_default();
        let step = run["step"].as_str().unwrap_or_default().to_owned();
        if step != told && run["started_ms"].as_u64() == Some(started) {
            if !output.is_json() {
                tell(&format!("{:>4} s  {}", since.elapsed().as_secs(), words(&step, &run)));
            }
            told = step;
        }
        let ended = run["started_ms"].as_u64() == Some(started) && run["state"].as_str() != Some("running");
        if ended {
            let to = run["to"].as_str().unwrap_or_default();
            if run["state"] == "done" {
                let can_go_back = places.state().is_some_and(|state| state.way_back.is_some());
                let next = if can_go_back {
                    " Keep it with `holdfast update accept`, or roll back with `holdfast update back`."
                } else {
                    ""
                };
                return output.show(&run, &format!("Version {to} is running.{next}"));
            }
            let why = run["error"]["text"].as_str().unwrap_or("it failed");
            return Err(CliError::failed(why));
        }
        // Where no service manager starts the helper, root does it here. Two of them wait for each other.
        if helper.is_none()
            && since.elapsed() >= HELPER_PATIENCE
            && places.is_wanted()
            && rustix::process::geteuid().is_root()
        {
            helper = Some(start_helper()?);
        }
        pause(LOOK);
    }
}

fn is_rolling(view: &Value) -> bool {
    matches!(view["rollout"]["phase"].as_str(), Some("preparing" | "updating" | "rolling_back"))
}

/// How far a rolling update is, in a sentence.
fn rollout_text(rollout: &Value) -> String {
    let state = match (rollout["phase"].as_str().unwrap_or_default(), rollout["node"].as_u64()) {
        ("preparing", _) => "is being checked on every node".to_owned(),
        ("updating", Some(node)) => format!("is being installed on node {node}"),
        ("updating", None) => "continues when all nodes are in sync".to_owned(),
        ("rolling_back", Some(node)) => format!("is being rolled back on node {node}"),
        ("rolling_back", None) => "is being rolled back".to_owned(),
        ("done" | "accepted", _) => "is installed on all nodes".to_owned(),
        ("rolled_back", _) => "was rolled back".to_owned(),
        _ => "failed".to_owned(),
    };
    let why =
        rollout["error"]["text"].as_str().map(|why| format!(": {}", why.trim_end_matches('.'))).unwrap_or_default();
    format!("The cluster's update to {} {state}{why}", rollout["to"].as_str().unwrap_or_default())
}

/// Tells how far a rolling update is until it has ended. It goes on if this is interrupted.
fn follow_rollout(client: &AdminClient, begun: &Value, output: &Output) -> Result<(), CliError> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().map_err(CliError::failed)?;
    let (mut view, mut told, since) = (begun.clone(), String::new(), Instant::now());
    while is_rolling(&view) {
        let text = rollout_text(&view["rollout"]);
        if text != told && !output.is_json() {
            tell(&format!("{:>4} s  {text}", since.elapsed().as_secs()));
        }
        told = text;
        runtime.block_on(async { tokio::time::sleep(LOOK).await });
        view = client.request_blocking(Method::GET, ROUTE, None).unwrap_or(view);
    }
    let (rollout, text) = (&view["rollout"], rollout_text(&view["rollout"]));
    match rollout["phase"].as_str() {
        Some("done") => output.show(
            rollout,
            &format!("{text}. Keep it with `holdfast update accept`, or roll back with `holdfast update back`."),
        ),
        Some("rolled_back") if begun["rollout"]["cancelled"] == true => output.show(rollout, &format!("{text}.")),
        _ => Err(CliError::failed(text)),
    }
}

fn start_helper() -> Result<Child, CliError> {
    let program = std::env::current_exe().map_err(CliError::failed)?;
    let mut command = std::process::Command::new(program);
    command.args(["update", "switch"]).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    command.spawn().map_err(CliError::failed)
}

fn words(step: &str, run: &Value) -> String {
    let part = |name: &str| run[name].as_str().unwrap_or_default().to_owned();
    match step {
        "checking" => "checking the file and the pair".to_owned(),
        "backing_up" => "backing up".to_owned(),
        "installing" => format!("installing version {}", part("to")),
        "switching" => "restarting the server".to_owned(),
        "watching" => format!("waiting until version {} is ready", part("to")),
        "going_back" => format!("it did not become ready: rolling back to {}", part("from")),
        other => other.to_owned(),
    }
}

fn tell(line: &str) {
    drop(writeln!(io::stderr(), "{}", line.trim_end()));
}

/// Root's helper.
fn switch(output: &Output) -> Result<(), CliError> {
    let logging = LogOptions { dir: None, stderr: true, ..LogOptions::default() };
    let _guard = logging::install(&logging).map_err(CliError::failed)?;
    let answers = |data: &Path| {
        let view = AdminClient::new(data).request_blocking(Method::GET, ROUTE, None).ok()?;
        Some((view["version"].as_str()?.to_owned(), view["build"].as_str()?.to_owned()))
    };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().map_err(CliError::failed)?;
    let pause = |time| runtime.block_on(async { tokio::time::sleep(time).await });
    let tell = |run: &Run| tracing::info!(step = ?run.step, from = run.from, to = run.to, "the update goes on");
    let helper = Helper::begin(Hands { answers: &answers, tell: &tell, pause: &pause }).map_err(CliError::failed)?;
    match helper.work() {
        None => output.show(&json!({}), "No update is requested."),
        Some(run) => {
            let why = run.error.as_ref().map(|trouble| format!(": {}", trouble.text)).unwrap_or_default();
            output.show(&run, &format!("From {} to {}: {:?}{why}", run.from, run.to, run.state))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_standby_without_a_hold_raises_the_level() {
        let (old, new) = (u64::from(LEVEL) - 1, u64::from(LEVEL));
        let after = |active: u16, other: u64, held: Option<u64>| {
            let members = json!([{ "number": 1, "level": old }, { "number": 2, "level": other }]);
            let settings = json!({ "members": members, "level": old, "level_held": held });
            level_after_upgrade(&json!({ "status": { "member": 1, "active": active }, "settings": settings }))
        };
        assert_eq!(after(2, new, None), Some(new));
        assert_eq!([after(2, old, None), after(2, new, Some(old)), after(1, new, None)], [Some(old); 3]);
    }
}
