//! `holdfast doctor`: looks for what would go wrong later.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use clap::Args;
use holdfast_admin::doctor::{Patient, Report, examine_all};
use holdfast_base::config::Config;
use holdfast_base::ops::check::Verdict;
use holdfast_base::ops::lockfile;
use hyper::Method;

use super::admin_client::AdminClient;
use super::serve::{load_config, no_flags};
use super::{CliError, Global, Output, output};

/// `holdfast doctor`
#[derive(Debug, Args)]
#[command(after_help = "\
Checks the machine, and the alarms of a running server. Of a stopped one it
reads the log, the state and the backups. It ends with the next step.

Exit code 0: no problems, or only warnings. 1: a problem would stop the server
or break its guarantees, or there is a critical alarm.

Examples:
  holdfast doctor --data /srv/holdfast
  holdfast doctor --json | jq '.checks[] | select(.verdict != \"ok\")'")]
pub struct DoctorArgs {
    /// The configuration file [default: DIR/holdfast.toml if it exists]
    #[arg(long, value_name = "FILE", env = "HOLDFAST_CONFIG")]
    pub config: Option<PathBuf>,
}

#[derive(serde::Serialize)]
struct Shown<'a> {
    #[serde(flatten)]
    report: &'a Report,
    next_step: Option<&'a str>,
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &DoctorArgs, output: &Output) -> Result<(), CliError> {
    let loaded = load_config(&global.data, args.config.as_deref(), no_flags())?;
    let configured = loaded.config.listen_address().map_err(CliError::usage)?;
    let patient = Patient {
        data: &global.data,
        loaded: &loaded,
        listen: running_address(&global.data).unwrap_or(configured),
        people_host: people_host(global, &loaded.config),
        log_time_ms: None,
    };
    let mut report = examine_all(patient).map_err(CliError::failed)?;
    let client = AdminClient::new(&global.data)
        .with_timeout(std::time::Duration::from_secs(crate::limits::SUPPORT_PART_SECONDS_MAX));
    if let Ok(status) = client.request_blocking(Method::GET, super::site::PATH, None) {
        report.add_sites(&status);
        report.add_calls(&client.request_blocking(Method::GET, super::calls::PATH, None).unwrap_or_default());
        report
            .add_alarms(&client.request_blocking(Method::GET, super::status::OVERVIEW_PATH, None).unwrap_or_default());
    }
    let is_restoring = super::pair_restore::plan_file(&global.data).exists() && report.has_alarm("restore_standby");
    let resume = (is_restoring && report.verdict != Verdict::Fail).then_some(super::pair_restore::RESUME);
    let next_step = resume.or(report.next_step());
    let text = format!("{}\nNext step: {}\n", text(&report), next_step.unwrap_or("none. All is well."));
    output.show(&Shown { report: &report, next_step }, &text)?;
    if report.verdict == Verdict::Fail { Err(CliError::Reported) } else { Ok(()) }
}

/// The address of the server that is running on this data directory, if any.
fn running_address(data: &Path) -> Option<SocketAddr> {
    lockfile::holder(data).ok()??;
    std::fs::read_to_string(crate::server::listen_file(data)).ok()?.parse().ok()
}

/// The host that people type: as configured, else one that the running server misses in its certificate.
fn people_host(global: &Global, config: &Config) -> Option<String> {
    if let Some(configured) = config.public_url() {
        return Some(configured.host().to_owned());
    }
    // A server that does not run has nobody who could be shut out.
    let client = AdminClient::new(&global.data);
    let certificate = client.request_blocking(Method::GET, "/api/v1/admin/certificate", None).ok()?;
    certificate["unnamed_hosts"][0].as_str().map(str::to_owned)
}

fn text(report: &Report) -> String {
    let rows: Vec<Vec<String>> = report
        .checks
        .iter()
        .flat_map(|check| {
            let mark = match check.verdict {
                Verdict::Ok => "ok",
                Verdict::Warn => "warn",
                Verdict::Fail => "FAIL",
            };
            let line = vec![mark.to_owned(), check.name.to_owned(), check.found.clone()];
            let advice = vec![String::new(), String::new(), format!("-> {}", check.advice)];
            std::iter::once(line).chain((!check.advice.is_empty()).then_some(advice))
        })
        .collect();
    output::table(&rows)
}
