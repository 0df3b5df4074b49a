//! `holdfast config`: what can be configured, and what is.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::{AdminClient, AdminError};
use super::serve::{load_config, no_flags};
use super::{CliError, Global, Output, output};

/// `holdfast config …`
#[derive(Debug, Args)]
pub struct ConfigArgs {
    #[command(subcommand)]
    command: ConfigCommand,
}

#[derive(Debug, Subcommand)]
enum ConfigCommand {
    /// Print an example configuration file with every setting, its default and a description
    #[command(after_help = "\
Examples:
  holdfast config example > /srv/holdfast/holdfast.toml
  HOLDFAST_SERVER_LISTEN=0.0.0.0:443 holdfast serve
      environment variables override the file; flags override both")]
    Example,
    /// Show the effective value and source of every setting
    #[command(after_help = "\
Shows the running server's settings or, if it is stopped, those of its next
start.

Examples:
  holdfast config show --data /srv/holdfast
  holdfast config show --json | jq '.entries[] | select(.source != \"default\")'")]
    Show(ShowArgs),
    /// Check that the server would start with its configuration, before a restart or an update
    Check(super::config_check::CheckArgs),
    /// Copy another node's policy settings and installed certificate to this node, for its next start
    Adopt {
        /// The number of that node, which may have been removed
        #[arg(value_parser = super::cluster::node_number)]
        node: u16,
    },
    /// Discard the policy settings and the certificate that all nodes keep of a removed node
    Discard {
        /// The number of the removed node
        #[arg(value_parser = super::cluster::node_number)]
        node: u16,
    },
}

/// `holdfast config show`
#[derive(Debug, Args)]
struct ShowArgs {
    /// Show the settings this file would produce instead of the running server's
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &ConfigArgs, output: &Output) -> Result<(), CliError> {
    match &args.command {
        ConfigCommand::Example => output.raw(&holdfast_base::config::example_file()),
        ConfigCommand::Show(args) => show(global, args, output),
        ConfigCommand::Check(args) => super::config_check::run(global, args, output),
        ConfigCommand::Adopt { node } => adopt(global, *node, output),
        ConfigCommand::Discard { node } => {
            let path = format!("/api/v1/admin/policies/{node}");
            AdminClient::new(&global.data).request_blocking(Method::DELETE, &path, None)?;
            output.show(&json!({ "discarded": node }), &format!("The policy of node {node} is discarded."))
        }
    }
}

fn adopt(global: &Global, node: u16, output: &Output) -> Result<(), CliError> {
    super::as_owner(&global.data)?;
    let changed = holdfast_replication::adopt_policy(&global.data, node).map_err(CliError::failed)?;
    let data = global.data.display();
    let outcome = match changed.is_empty() {
        true => format!("{data} already has the policy of node {node}."),
        false => format!("Changed in {data}:\n  {}\nRestart the server to apply this.", changed.join("\n  ")),
    };
    let text = format!("{outcome} Environment variables and a --config file take precedence over its holdfast.toml.");
    output.show(&json!({ "changed": changed }), &text)
}

fn show(global: &Global, args: &ShowArgs, output: &Output) -> Result<(), CliError> {
    let asked = match &args.config {
        Some(_) => None,
        None => match AdminClient::new(&global.data).request_blocking(Method::GET, "/api/v1/admin/configuration", None)
        {
            Ok(answer) => Some(answer),
            Err(AdminError::NotRunning { .. }) => None,
            Err(error) => return Err(error.into()),
        },
    };
    let (runs, configuration) = match asked {
        Some(answer) => (true, answer),
        None => {
            let loaded = load_config(&global.data, args.config.as_deref(), no_flags())?;
            (false, json!({ "file": loaded.file, "entries": loaded.settings, "warnings": loaded.warnings }))
        }
    };
    output.show(&configuration, &text(&configuration, runs))
}

fn text(configuration: &Value, runs: bool) -> String {
    let whose = if runs { "Settings of the running server" } else { "Settings for the next start" };
    let file = configuration["file"].as_str().map_or("without a file".to_owned(), |file| format!("from {file}"));
    let part = |entry: &Value, name: &str| entry[name].as_str().unwrap_or_default().to_owned();
    let row = |entry: &Value| {
        let from = entry["source_name"].as_str().or(entry["source"].as_str()).unwrap_or_default();
        vec![format!("{}.{}", part(entry, "section"), part(entry, "key")), part(entry, "value"), from.to_owned()]
    };
    let mut rows = vec![["SETTING", "VALUE", "FROM"].map(str::to_owned).to_vec()];
    rows.extend(configuration["entries"].as_array().into_iter().flatten().map(row));
    format!("{whose}, {file}.\n\n{}", output::table(&rows))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_setting_is_a_line_with_its_value_and_where_it_comes_from() {
        let entry = |key: &str, source_name: Value| json!({ "section": "server", "key": key, "value": "1", "source": "default", "source_name": source_name });
        let shown = json!({ "file": null, "entries": [entry("a", Value::Null), entry("b", json!("--b"))] });
        let text = text(&shown, false);
        assert!(text.starts_with("Settings for the next start, without a file."), "{text}");
        assert!(text.ends_with("server.a  1      default\nserver.b  1      --b\n"), "{text}");
    }
}
