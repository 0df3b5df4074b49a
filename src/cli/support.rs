//! `holdfast support`: writes the bundle for whoever helps. Without a running server it has what the data directory tells.

use std::io::Write as _;
use std::path::PathBuf;

use clap::Args;
use holdfast_admin::doctor::{Patient, examine_all};
use holdfast_base::ops::datadir::read_identity;
use holdfast_base::ops::durable_file::create_private_file;
use holdfast_base::ops::support::{Bundle, Item, end_of_files, system};
use serde_json::json;

use super::admin_client::{AdminClient, AdminError};
use super::serve::{load_config, no_flags};
use super::{CliError, Global, Output, now_ms};

/// `holdfast support`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
The bundle is a zip archive of text files, listed in its README.txt. It contains
no messages; passwords, tokens, keys and invitation links are removed. If the
server is not running, the bundle shows what may prevent it from starting.

Example:
  holdfast support --data /srv/holdfast --out support.zip")]
pub struct SupportArgs {
    /// The file to write; it must not exist yet
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &SupportArgs, output: &Output) -> Result<(), CliError> {
    let shown = args.out.display();
    // Before the work, so that nobody waits for nothing.
    let mut file = create_private_file(&args.out).map_err(|error| match error.kind() {
        std::io::ErrorKind::AlreadyExists => CliError::failed(format!("{shown} already exists: choose another name")),
        _ => CliError::failed(format!("{shown} cannot be written: {error}")),
    })?;
    let made = match AdminClient::new(&global.data).get_bytes_blocking("/api/v1/admin/support") {
        Ok(bytes) => Ok((bytes.to_vec(), true)),
        Err(AdminError::NotRunning { .. }) => without_server(global).map(|bytes| (bytes, false)),
        Err(error) => Err(error.into()),
    };
    let written = made.and_then(|(bytes, runs)| {
        file.write_all(&bytes).and_then(|()| file.sync_all()).map_err(CliError::failed)?;
        Ok((bytes.len(), runs))
    });
    let (bytes, runs) = written.inspect_err(|_| drop(std::fs::remove_file(&args.out)))?;
    let from = if runs { "" } else { "No server is running: the bundle contains only offline checks.\n" };
    let text = format!("Created {shown}. {from}Review it before sharing: logs may contain names and addresses.");
    output.show(&json!({ "file": args.out, "bytes": bytes, "server_runs": runs }), &text)
}

/// What can be told of a server that does not run.
fn without_server(global: &Global) -> Result<Vec<u8>, CliError> {
    let folder = read_identity(&global.data).map_or("node".to_owned(), |identity| format!("node-{}", identity.node));
    let mut bundle = Bundle::new(now_ms());
    let about = json!({ "version": env!("CARGO_PKG_VERSION"), "system": system(), "runs": false });
    let mut parts = vec![(Item::About, about)];
    let mut missing = String::new();
    match load_config(&global.data, None, no_flags()) {
        Ok(loaded) => {
            let listen = loaded.config.listen_address().map_err(CliError::usage)?;
            let patient = Patient { data: &global.data, loaded: &loaded, listen, people_host: None, log_time_ms: None };
            match examine_all(patient) {
                Ok(report) => parts.push((Item::Doctor, json!(report))),
                Err(error) => missing.push_str(&format!("The doctor checks could not run: {error}\n")),
            }
            parts.push((Item::Configuration, json!({ "file": loaded.file, "entries": loaded.settings })));
        }
        Err(error) => {
            missing.push_str(&format!("The configuration cannot be used, so the server does not start: {error}\n"))
        }
    }
    for part in parts {
        bundle.json(&folder, part).map_err(CliError::failed)?;
    }
    match end_of_files(&global.data.join("logs")) {
        Ok(lines) => bundle.text(&folder, (Item::Log, &lines)).map_err(CliError::failed)?,
        Err(error) => missing.push_str(&format!("The log files cannot be read: {error}\n")),
    }
    if !missing.is_empty() {
        bundle.text(&folder, (Item::Missing, &missing)).map_err(CliError::failed)?;
    }
    bundle.finish().map_err(CliError::failed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_a_server_it_has_what_the_directory_tells_and_overwrites_nothing() {
        let dir = tempfile::tempdir().unwrap();
        let global = Global { data: dir.path().join("data"), json: false };
        std::fs::create_dir_all(global.data.join("logs")).unwrap();
        std::fs::write(global.data.join("logs/holdfast.2026-11-21.log"), "the last word\n").unwrap();
        let args = SupportArgs { out: dir.path().join("support.zip") };
        run(&global, &args, &Output::new(false)).unwrap();
        let bytes = std::fs::read(&args.out).unwrap();
        let names = String::from_utf8_lossy(&bytes).into_owned();
        for file in ["README.txt", "node/doctor.json", "node/configuration.json", "node/log.txt"] {
            assert!(names.contains(file), "{file}");
        }
        assert!(!names.contains("missing.txt"));
        let again = run(&global, &args, &Output::new(false)).unwrap_err().to_string();
        assert!(again.contains("already exists"), "{again}");
        assert_eq!(std::fs::read(&args.out).unwrap(), bytes);

        std::fs::write(global.data.join("holdfast.toml"), "[sever]\n").unwrap();
        let args = SupportArgs { out: dir.path().join("second.zip") };
        run(&global, &args, &Output::new(false)).unwrap();
        assert!(String::from_utf8_lossy(&std::fs::read(&args.out).unwrap()).contains("node/missing.txt"));
    }
}
