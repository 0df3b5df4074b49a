//! The command line: one file per subcommand. Only this folder prints.
//!
//! Exit codes: 0 done, 1 failed, 2 not understood.

pub(crate) mod admin_client;
pub(crate) mod appliance;
pub(crate) mod audit;
pub mod backup;
pub mod bench;
mod broker;
mod calls;
pub(crate) mod certificate;
pub(crate) mod cluster;
mod cluster_status;
pub(crate) mod config;
mod config_check;
pub(crate) mod directory;
mod discovery;
pub(crate) mod doctor;
pub(crate) mod drill;
mod duty;
mod erasure;
pub(crate) mod export;
pub(crate) mod feed;
pub(crate) mod figures;
pub(crate) mod init;
mod join;
pub(crate) mod log;
mod log_messages;
pub(crate) mod media;
mod members;
mod merge;
mod mlps;
mod output;
pub mod pair;
mod pair_restore;
pub(crate) mod promote;
pub mod repository;
pub(crate) mod restore;
pub(crate) mod serve;
mod sign_in;
pub(crate) mod site;
pub(crate) mod status;
mod status_screen;
pub(crate) mod user;
pub(crate) mod witness;

pub(crate) mod files;
mod help;
mod hold;
mod import;
pub(crate) mod jobs;
pub(crate) mod logs;
mod restore_purpose;
mod retention;
mod scrub;
pub(crate) mod support;
pub(crate) mod update;

use std::io::{self, IsTerminal as _};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::{Args, CommandFactory as _, FromArgMatches as _, Parser, Subcommand};
use holdfast_admin::update::service_data;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::owner::Owner;

pub use output::{CliError, Output};

/// Private team chat that keeps running: one binary, no internet access, no database to maintain.
#[derive(Debug, Parser)]
#[command(name = "holdfast", version = holdfast_base::version::shown(), arg_required_else_help = true, after_help = EXAMPLES)]
pub struct Cli {
    /// Settings of every command.
    #[command(flatten)]
    pub global: Global,
    /// What to do.
    #[command(subcommand)]
    pub command: Command,
}

const EXAMPLES: &str = "\
Examples:
  holdfast serve --data /srv/holdfast       run the server
  holdfast status --data /srv/holdfast      show the server's status
  holdfast doctor --data /srv/holdfast      find problems and the next step
  holdfast config example > holdfast.toml   every setting with its default

For help on a command: holdfast help COMMAND";

/// Where the data of a program is that was started by hand, in the folder where it was started.
const DATA_HERE: &str = "./data";

/// Settings of every command.
#[derive(Clone, Debug, Args)]
pub struct Global {
    /// The data directory, where the server stores everything
    #[arg(long, global = true, value_name = "DIR", env = "HOLDFAST_DATA",
        default_value_os_t = data_found(Path::new(DATA_HERE), &service_data(Path::new("/"))))]
    pub data: PathBuf,
    /// Print one JSON object instead of text
    #[arg(long, global = true)]
    pub json: bool,
}

/// The commands.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Run the server
    Serve(serve::ServeArgs),
    /// Create the data directory and print the setup link for the first owner
    Init(init::InitArgs),
    /// Show the status of the running server
    Status(status::StatusArgs),
    /// Show statistics: write volume, users online and disk usage
    #[command(visible_alias = "stats")]
    Figures(figures::FiguresArgs),
    /// Manage the pair: invite a standby or a witness, join, leave, restore
    Pair(pair::PairArgs),
    /// Manage a cluster of three or five nodes: create, invite, join, replace, recover
    Cluster(cluster::ClusterArgs),
    /// Manage several active sites: init, invite, join, link, zone, status
    Site(site::SiteArgs),
    /// Separate the duties of administrators: list, assign, remove, on, off
    Duty(duty::DutyArgs),
    /// Manage the rules for passwords, locks and sessions: show, set, unlock
    SignIn(sign_in::SignInArgs),
    /// Manage voice and video calls: status, enable, disable, port
    Calls(calls::CallsArgs),
    /// Check the settings against MLPS 2.0 level 3, or apply its preset
    Mlps(mlps::MlpsArgs),
    /// Manage the change feed for archives and other systems: on, off, status, token, test
    Feed(feed::FeedArgs),
    /// Make the standby active, for example before maintenance
    Switchover(promote::SwitchoverArgs),
    /// Force this node to become active without an election
    Promote(promote::PromoteArgs),
    /// Run the witness of a pair: a third vote that stores no data
    Witness(witness::WitnessArgs),
    /// Manage user accounts from the server's shell
    User(user::UserArgs),
    /// Manage sign-in with LDAP or OpenID Connect
    Directory(directory::DirectoryArgs),
    /// Export the audit log
    Audit(audit::AuditArgs),
    /// Export chat history as a signed archive, or verify one
    Export(export::ExportArgs),
    /// Set how long messages are kept, and remove them from disk
    Retention(retention::RetentionArgs),
    /// Place and release legal holds, and open e-discovery exports
    Hold(hold::HoldArgs),
    /// Verify or print the operation log
    Log(log::LogArgs),
    /// Manage backups: targets, schedules, runs, verification, pruning, keys
    Backup(backup::BackupArgs),
    /// Restore a data directory from a backup
    Restore(restore::RestoreArgs),
    /// Merge lost messages from a backup, a quarantine or a replaced data directory
    Merge(merge::MergeArgs),
    /// Run a restore drill: restore a backup to a scratch directory and verify it
    Drill(drill::DrillArgs),
    /// Benchmark this machine with real clients and connections, verifying every message
    Bench(bench::BenchArgs),
    /// Check the machine, the data and the alarms, and name the next step
    Doctor(doctor::DoctorArgs),
    /// Renew the built-in CA certificate
    Certificate(certificate::CertificateArgs),
    /// Show the configuration or print an example file
    Config(config::ConfigArgs),
    /// Show the running server's recent log lines
    Logs(logs::LogsArgs),
    /// Import history from Mattermost, Slack or another Holdfast
    Import(import::ImportArgs),
    /// List, check and remove stored files
    Files(files::FilesArgs),
    /// Show the running server's background jobs
    Jobs(jobs::JobsArgs),
    /// Create a support bundle: findings, status, settings and logs, without secrets
    Support(support::SupportArgs),
    /// Install a new version, or roll back to the previous one
    Update(update::UpdateArgs),
    /// Run the installer or console of a machine booted from the ISO
    #[command(hide = true)]
    Appliance(appliance::ApplianceArgs),
    /// Process one media file; started by the server
    #[command(hide = true)]
    Media(media::MediaArgs),
}

/// The data directory of a command that names none: the one in this folder, else the service's, else a new one in this folder.
fn data_found(here: &Path, installed: &Path) -> PathBuf {
    // One that this user may not even look for is there all the same: the command then says whose it is. Not so in the folder where
    // one happens to stand, such as root's own after `runuser`.
    let hidden =
        |path: &Path| std::fs::metadata(path).is_err_and(|error| error.kind() == io::ErrorKind::PermissionDenied);
    let is_installed = !here.is_dir() && (installed.is_dir() || hidden(installed));
    if is_installed { installed.to_owned() } else { here.to_owned() }
}

/// Parses the arguments of this process and runs the command.
pub fn run() -> ExitCode {
    let command = if io::stdout().is_terminal() { help::grouped(Cli::command()) } else { Cli::command() };
    let cli = Cli::from_arg_matches(&command.get_matches()).unwrap_or_else(|error| error.exit());
    let output = Output::new(cli.global.json);
    let result = match cli.command {
        Command::Serve(args) => serve::run(&cli.global, &args, &output),
        Command::Status(args) => status::run(&cli.global, &args, &output),
        Command::Figures(args) => figures::run(&cli.global, &args, &output),
        Command::Pair(args) => pair::run(&cli.global, &args, &output),
        Command::Duty(args) => duty::run(&cli.global, &args, &output),
        Command::Calls(args) => calls::run(&cli.global, &args, &output),
        Command::SignIn(args) => sign_in::run(&cli.global, &args, &output),
        Command::Mlps(args) => mlps::run(&cli.global, &args, &output),
        Command::Cluster(args) => cluster::run(&cli.global, &args, &output),
        Command::Feed(args) => feed::run(&cli.global, &args, &output),
        Command::Site(args) => site::run(&cli.global, &args, &output),
        Command::Switchover(args) => promote::switchover(&cli.global, &args, &output),
        Command::Promote(args) => promote::promote(&cli.global, &args, &output),
        Command::Witness(args) => witness::run(&cli.global, &args, &output),
        Command::Directory(args) => directory::run(&cli.global, &args, &output),
        Command::User(args) => user::run(&cli.global, &args, &output),
        Command::Audit(args) => audit::run(&cli.global, &args, &output),
        Command::Export(args) => export::run(&cli.global, &args, &output),
        Command::Retention(args) => retention::run(&cli.global, &args, &output),
        Command::Hold(args) => hold::run(&cli.global, &args, &output),
        Command::Log(args) => log::run(&cli.global, &args, &output),
        Command::Backup(args) => backup::run(&cli.global, &args, &output),
        Command::Restore(args) => restore::run(&cli.global, &args, &output),
        Command::Merge(args) => merge::run(&cli.global, &args, &output),
        Command::Drill(args) => drill::run(&cli.global, &args, &output),
        Command::Bench(args) => bench::run(&args, &output),
        Command::Init(args) => init::run(&cli.global, &args, &output),
        Command::Doctor(args) => doctor::run(&cli.global, &args, &output),
        Command::Certificate(args) => certificate::run(&cli.global, &args, &output),
        Command::Config(args) => config::run(&cli.global, &args, &output),
        Command::Logs(args) => logs::run(&cli.global, &args, &output),
        Command::Import(args) => import::run(&cli.global, &args, &output),
        Command::Files(args) => files::run(&cli.global, &args, &output),
        Command::Jobs(args) => jobs::run(&cli.global, &args, &output),
        Command::Support(args) => support::run(&cli.global, &args, &output),
        Command::Update(args) => update::run(&cli.global, &args, &output),
        Command::Appliance(args) => appliance::run(&cli.global, &args),
        Command::Media(args) => media::run(&args, &output),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            output.error(&error);
            ExitCode::from(error.exit_code())
        }
    }
}

/// Root works on the data of another user as that user does: what it writes there has to be readable for the service.
fn as_owner(data: &Path) -> Result<(), CliError> {
    let Some(owner) = Owner::other_than_root(data) else { return Ok(()) };
    owner
        .take_on(data)
        .map_err(|error| CliError::failed(format!("cannot change the owner of {}: {error}", data.display())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        Cli::command().debug_assert();
    }

    #[test]
    fn data_and_json_stand_anywhere() {
        for line in ["holdfast --data /x --json doctor", "holdfast doctor --json --data /x"] {
            let cli = Cli::try_parse_from(line.split(' ')).unwrap();
            assert_eq!((cli.global.data.to_str(), cli.global.json), (Some("/x"), true));
        }
    }

    #[test]
    fn the_data_is_found_without_naming_it() {
        let dir = tempfile::tempdir().unwrap();
        let (here, installed) = (dir.path().join("here/data"), dir.path().join("lib/data"));
        assert_eq!(data_found(&here, &installed), here, "a first start makes it here");
        std::fs::create_dir_all(&installed).unwrap();
        assert_eq!(data_found(&here, &installed), installed);
        std::fs::create_dir_all(here.parent().unwrap()).unwrap();
        std::fs::write(&here, "a file of that name is no data directory").unwrap();
        assert_eq!(data_found(&here, &installed), installed);
        std::fs::remove_file(&here).unwrap();
        std::fs::create_dir(&here).unwrap();
        assert_eq!(data_found(&here, &installed), here, "what is here comes first");
    }

    #[test]
    fn every_command_and_flag_says_what_it_is() {
        fn visit(command: &clap::Command) {
            assert!(command.get_about().is_some(), "{} has no help", command.get_name());
            for argument in command.get_arguments() {
                assert!(argument.get_help().is_some(), "{} {} has no help", command.get_name(), argument.get_id());
            }
            let after = command.get_after_help().map(ToString::to_string).unwrap_or_default();
            let wide = after.lines().find(|line| line.chars().count() > 80);
            assert_eq!(wide, None, "{} is too wide", command.get_name());
            command.get_subcommands().for_each(visit);
        }
        visit(&Cli::command());
    }

    /// The words of a shell's command line, up to a comment, a pipe or a redirection. A placeholder for an ID becomes a number.
    fn words(line: &str) -> Vec<String> {
        let mut words = vec![String::new()];
        let mut quote = None;
        for letter in line.chars() {
            match letter {
                '\'' | '"' if quote.is_none_or(|open| open == letter) => quote = quote.xor(Some(letter)),
                '#' | '|' | '>' | '&' if quote.is_none() && words.last().is_some_and(String::is_empty) => break,
                ' ' if quote.is_none() => words.push(String::new()),
                other => words.last_mut().unwrap().push(other),
            }
        }
        words.retain(|word| !word.is_empty());
        words
            .iter_mut()
            .filter(|word| ["ID", "REQUEST_ID"].contains(&word.as_str()))
            .for_each(|word| *word = "7".to_owned());
        words
    }

    #[test]
    fn every_command_that_the_documents_show_is_one() {
        let documents = [
            include_str!("../../README.md"),
            include_str!("../../README.zh-CN.md"),
            include_str!("../../docs/OPERATIONS.md"),
            include_str!("../../docs/OPERATIONS.zh-CN.md"),
            include_str!("../../docs/REFERENCE.md"),
            include_str!("../../docs/REFERENCE.zh-CN.md"),
            include_str!("../../docs/BACKUPS.md"),
            include_str!("../../docs/BACKUPS.zh-CN.md"),
            include_str!("../../docs/PAIR.md"),
            include_str!("../../docs/PAIR.zh-CN.md"),
            include_str!("../../docs/RETENTION.md"),
            include_str!("../../docs/RETENTION.zh-CN.md"),
            include_str!("../../docs/DISCOVERY.md"),
            include_str!("../../docs/DISCOVERY.zh-CN.md"),
            include_str!("../../docs/ERASURE.md"),
            include_str!("../../docs/ERASURE.zh-CN.md"),
            include_str!("../../docs/MLPS.md"),
            include_str!("../../docs/MLPS.zh-CN.md"),
            include_str!("../../docs/FEED.md"),
            include_str!("../../docs/FEED.zh-CN.md"),
            include_str!("../../docs/SITE-LINKS.md"),
            include_str!("../../docs/SITE-LINKS.zh-CN.md"),
            include_str!("../../docs/TAKEOVER.md"),
            include_str!("../../docs/TAKEOVER.zh-CN.md"),
            include_str!("../../docs/SITES.md"),
            include_str!("../../docs/SITES.zh-CN.md"),
            include_str!("../../docs/CLUSTER.md"),
            include_str!("../../docs/CLUSTER.zh-CN.md"),
            include_str!("../../docs/UPDATES.md"),
            include_str!("../../docs/UPDATES.zh-CN.md"),
            include_str!("../../docs/CONSOLE.md"),
            include_str!("../../docs/CONSOLE.zh-CN.md"),
            include_str!("../../docs/API.md"),
            include_str!("../../docs/PERFORMANCE.md"),
            include_str!("../../docs/BENCHMARKS.md"),
        ];
        let mut shown = 0;
        for document in documents {
            for block in document.split("```").skip(1).step_by(2) {
                let block = block.replace("\\\n", " ");
                for line in block.lines().filter(|line| line.trim_start().starts_with("holdfast ")) {
                    let parsed = Cli::try_parse_from(words(line.split(" < ").next().unwrap()));
                    assert!(parsed.is_ok(), "{line}: {}", parsed.err().unwrap());
                    shown += 1;
                }
            }
        }
        assert!(shown > 50, "only {shown} were found");
    }

    #[test]
    fn a_wrong_flag_is_a_usage_error() {
        let error = Cli::try_parse_from(["holdfast", "doctor", "--nonsense"]).unwrap_err();
        assert_eq!(error.exit_code(), 2);
    }
}
