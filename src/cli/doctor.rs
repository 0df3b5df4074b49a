//! `holdfast doctor`: looks for what would go wrong later.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::Args;
use holdfast_admin::doctor::{Patient, Report, examine_all};
use holdfast_base::config::Config;
use holdfast_base::ops::check::Verdict;
use holdfast_base::ops::{lockfile, startup};
use hyper::Method;

use super::admin_client::{AdminClient, AdminError};
use super::serve::{load_config, no_flags};
use super::status::{OVERVIEW_PATH, STATUS_PATH};
use super::{CliError, Global, Output, output};
use crate::limits::{DOCTOR_ANSWER_SECONDS_MAX, JOIN_POLL_MS, SUPPORT_PART_SECONDS_MAX};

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
    let client = AdminClient::new(&global.data).with_timeout(Duration::from_secs(SUPPORT_PART_SECONDS_MAX));
    let silence = silence_of(&global.data);
    let patient = Patient {
        data: &global.data,
        loaded: &loaded,
        listen: running_address(&global.data).unwrap_or(configured),
        people_host: people_host(silence.is_none().then_some(&client), &loaded.config),
        log_time_ms: None,
    };
    let (mut report, mut resume) = (examine_all(patient).map_err(CliError::failed)?, None);
    if let Some(why) = silence {
        report.add_silence(&why);
    } else {
        // Before the alarms, which mostly follow from it.
        resume = super::pair_restore::next_step(&client, &global.data).filter(|_| report.verdict != Verdict::Fail);
        report.add_sites(&client.request_blocking(Method::GET, super::site::PATH, None).unwrap_or_default());
        report.add_calls(&client.request_blocking(Method::GET, super::calls::PATH, None).unwrap_or_default());
        match client.request_blocking(Method::GET, OVERVIEW_PATH, None) {
            Ok(overview) => report.add_alarms(&overview),
            Err(AdminError::Problem(problem)) if problem.status >= 500 => report.add_silence(&problem.code),
            Err(_) => {}
        }
    }
    let next_step = resume.or(report.next_step());
    let text = format!("{}\nNext step: {}\n", text(&report), next_step.unwrap_or("none. All is well."));
    output.show(&Shown { report: &report, next_step }, &text)?;
    if report.verdict == Verdict::Fail { Err(CliError::Reported) } else { Ok(()) }
}

/// Why the process that holds the data directory does not answer; `None` if it does, is starting, or there is none.
fn silence_of(data: &Path) -> Option<String> {
    let patience = Duration::from_secs(DOCTOR_ANSWER_SECONDS_MAX);
    let (client, deadline) = (AdminClient::new(data).with_timeout(patience), Instant::now() + patience);
    loop {
        lockfile::holder(data).ok()??;
        let error = client.request_blocking(Method::GET, STATUS_PATH, None).err()?;
        if startup::read(data).is_some() {
            return None;
        }
        if Instant::now() >= deadline {
            return Some(error.to_string());
        }
        std::thread::park_timeout(Duration::from_millis(JOIN_POLL_MS));
    }
}

/// The address of the server that is running on this data directory, if any.
fn running_address(data: &Path) -> Option<SocketAddr> {
    lockfile::holder(data).ok()??;
    std::fs::read_to_string(crate::server::listen_file(data)).ok()?.parse().ok()
}

/// The host that people type: as configured, else one that the running server misses in its certificate.
fn people_host(client: Option<&AdminClient>, config: &Config) -> Option<String> {
    if let Some(configured) = config.public_url() {
        return Some(configured.host().to_owned());
    }
    // A server that does not run has nobody who could be shut out.
    let certificate = client?.request_blocking(Method::GET, "/api/v1/admin/certificate", None).ok()?;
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
