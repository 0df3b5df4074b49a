//! `holdfast logs`: the latest lines of the running server's own log, and what it writes from now on.

use std::time::Duration;

use clap::Args;
use holdfast_base::ops::log_ring::LogLine;
use hyper::Method;
use serde::Deserialize;
use serde_json::Value;
use url::form_urlencoded::Serializer;

use super::admin_client::{AdminClient, AdminError};
use super::{CliError, Global, Output};
use crate::limits::{LOGS_FOLLOW_MS, PAGE_ITEMS_MAX};

/// `holdfast logs`
#[derive(Clone, Debug, Default, Args)]
#[command(after_help = "\
The server keeps the last few megabytes of its log in memory. The full log is in
DIR/logs. With --json, each line is one JSON object.

Examples:
  holdfast logs --data /srv/holdfast --level warn
  holdfast logs --follow --text backup")]
pub struct LogsArgs {
    /// Keep printing new lines until you press Ctrl-C
    #[arg(long, short)]
    pub follow: bool,
    /// Only lines of this level or more severe: error, warn, info, debug, trace
    #[arg(long, value_name = "LEVEL")]
    pub level: Option<String>,
    /// Only lines that contain this text
    #[arg(long, value_name = "TEXT")]
    pub text: Option<String>,
}

/// What the server answers. A newer one may say more.
#[derive(Deserialize)]
struct Answer {
    items: Vec<LogLine>,
    last_seq: u64,
}

impl LogsArgs {
    /// Where the server tells it: the newest lines, or what came after this number.
    fn path(&self, after: Option<u64>) -> String {
        let mut query = Serializer::new(String::new());
        query.append_pair("limit", &PAGE_ITEMS_MAX.to_string());
        let after = after.map(|after| after.to_string());
        for (name, value) in [("after", &after), ("level", &self.level), ("text", &self.text)] {
            if let Some(value) = value {
                query.append_pair(name, value);
            }
        }
        format!("/api/v1/admin/logs?{}", query.finish())
    }
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &LogsArgs, output: &Output) -> Result<(), CliError> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(CliError::failed)?;
    let ended = runtime.block_on(show(&AdminClient::new(&global.data), args, output));
    ended.map_err(|error| match error {
        Ended::Asking(error @ AdminError::NotRunning { .. }) => {
            CliError::failed(format!("{error}; its log files are in {}", global.data.join("logs").display()))
        }
        Ended::Asking(error) => error.into(),
        Ended::Other(error) => error,
    })
}

/// Why no more lines come.
enum Ended {
    Asking(AdminError),
    Other(CliError),
}

async fn show(client: &AdminClient, args: &LogsArgs, output: &Output) -> Result<(), Ended> {
    let mut after = None;
    loop {
        let answer = client.request(Method::GET, &args.path(after), None).await.map_err(Ended::Asking)?;
        let Answer { items, last_seq } = read(answer).map_err(Ended::Other)?;
        for line in &items {
            let text =
                if output.is_json() { serde_json::to_string(line).unwrap_or_default() } else { line.to_string() };
            if !output.line(&text).map_err(Ended::Other)? {
                return Ok(()); // the reader has seen enough
            }
        }
        if !args.follow {
            return Ok(());
        }
        let is_behind = after.is_some() && items.len() >= PAGE_ITEMS_MAX;
        after = Some(last_seq);
        if !is_behind {
            tokio::time::sleep(Duration::from_millis(LOGS_FOLLOW_MS)).await;
        }
    }
}

fn read(answer: Value) -> Result<Answer, CliError> {
    serde_json::from_value(answer)
        .map_err(|error| CliError::failed(format!("invalid response from the server: {error}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_wanted_is_asked_for() {
        let args =
            LogsArgs { level: Some("warn".to_owned()), text: Some("磐 & co".to_owned()), ..LogsArgs::default() };
        assert_eq!(args.path(None), "/api/v1/admin/logs?limit=200&level=warn&text=%E7%A3%90+%26+co");
        assert_eq!(LogsArgs::default().path(Some(7)), "/api/v1/admin/logs?limit=200&after=7");
    }

    #[test]
    fn without_a_server_the_files_are_named() {
        let dir = tempfile::tempdir().unwrap();
        let global = Global { data: dir.path().to_owned(), json: false };
        let error = run(&global, &LogsArgs::default(), &Output::new(false)).unwrap_err().to_string();
        assert!(
            error.contains("holdfast serve") && error.ends_with(dir.path().join("logs").to_str().unwrap()),
            "{error}"
        );
    }
}
