//! `holdfast audit`: the audit trail as a file, through the running server.

use clap::{Args, Subcommand};
use holdfast_base::input::time::moment;
use url::form_urlencoded::Serializer;

use super::admin_client::AdminClient;
use super::{CliError, Global, Output};

/// `holdfast audit …`
#[derive(Clone, Debug, Args)]
pub struct AuditArgs {
    /// What to do with the trail.
    #[command(subcommand)]
    pub command: AuditCommand,
}

/// The commands on the audit log.
#[derive(Clone, Debug, Subcommand)]
pub enum AuditCommand {
    /// Print the audit log, newest entry first
    #[command(after_help = "\
Examples:
  holdfast audit export --csv > audit.csv
  holdfast audit export --csv --semicolon --actor lilei > audit.csv
  holdfast audit export --action user. --from '2026-12-01 00:00'")]
    Export(ExportArgs),
}

/// `holdfast audit export`
#[derive(Clone, Debug, Args)]
pub struct ExportArgs {
    /// Print CSV instead of JSON
    #[arg(long)]
    pub csv: bool,
    /// Separate cells with semicolons, as Excel expects in most of Europe
    #[arg(long, requires = "csv")]
    pub semicolon: bool,
    /// Only actions by this user; local selects the server's command line
    #[arg(long, value_name = "NAME")]
    pub actor: Option<String>,
    /// Only this action, such as user.create; user. matches every action with that prefix
    #[arg(long, value_name = "ACTION")]
    pub action: Option<String>,
    /// Only actions on this kind of record, such as channel
    #[arg(long, value_name = "KIND")]
    pub kind: Option<String>,
    /// Only actions on this user, public channel or ID
    #[arg(long, value_name = "NAME")]
    pub target: Option<String>,
    /// Only actions at or after this time
    #[arg(long, value_name = "TIME")]
    pub from: Option<String>,
    /// Only actions before this time
    #[arg(long, value_name = "TIME")]
    pub to: Option<String>,
    /// Print the copies of this site's records instead of the local log
    #[arg(long, value_name = "SITE")]
    pub site: Option<String>,
}

impl ExportArgs {
    /// The path of the route with its query.
    fn path(&self) -> Result<String, CliError> {
        let ms = |flag: &str, text: &Option<String>| -> Result<Option<String>, CliError> {
            let at = text.as_deref().map(moment).transpose();
            let at = at.map_err(|error| CliError::usage(format!("{flag}: {error}")))?;
            Ok(at.map(|at| at.as_millisecond().max(0).to_string()))
        };
        let mut query = Serializer::new(String::new());
        query.append_pair("format", if self.csv { "csv" } else { "json" });
        if self.semicolon {
            query.append_pair("separator", "semicolon");
        }
        let filters = [
            ("actor", self.actor.clone()),
            ("action", self.action.clone()),
            ("target_kind", self.kind.clone()),
            ("target", self.target.clone()),
            ("from_ms", ms("--from", &self.from)?),
            ("to_ms", ms("--to", &self.to)?),
            ("site", self.site.clone()),
        ];
        for (name, value) in filters {
            if let Some(value) = value {
                query.append_pair(name, &value);
            }
        }
        Ok(format!("/api/v1/audit/export?{}", query.finish()))
    }
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &AuditArgs, output: &Output) -> Result<(), CliError> {
    let AuditCommand::Export(export) = &args.command;
    let client = AdminClient::new(&global.data);
    client.get_pieces_blocking(&export.path()?, &mut |piece| output.piece(piece))
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Alone {
        #[command(flatten)]
        audit: AuditArgs,
    }

    fn path(line: &str) -> Result<String, CliError> {
        let AuditCommand::Export(export) = Alone::try_parse_from(line.split('|')).unwrap().audit.command;
        export.path()
    }

    #[test]
    fn filters_become_a_query() {
        assert_eq!(path("audit|export").unwrap(), "/api/v1/audit/export?format=json");
        let asked =
            path("audit|export|--csv|--semicolon|--actor|王 伟|--action|user.|--from|2026-12-18 00:00 UTC").unwrap();
        let expected = "format=csv&separator=semicolon&actor=%E7%8E%8B+%E4%BC%9F&action=user.&from_ms=1797552000000";
        assert_eq!(asked, format!("/api/v1/audit/export?{expected}"));
        assert_eq!(path("audit|export|--to|yesterday").unwrap_err().exit_code(), 2);
        assert!(Alone::try_parse_from(["audit", "export", "--semicolon"]).is_err());
    }
}
