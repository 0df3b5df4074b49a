//! `holdfast config check`: whether a binary would start with the configuration file as it is now, and with the running server's flags
//! and environment. Changes nothing.

use std::io::ErrorKind;
use std::net::{SocketAddr, UdpSocket};
use std::os::unix::fs::MetadataExt as _;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::Args;
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::AdminClient;
use super::{CliError, Global, Output};

/// The exit code of every version for an invalid configuration.
const INVALID: i32 = 2;

#[derive(Debug, Args)]
pub(super) struct CheckArgs {
    /// Check for this binary, which may be of an earlier version [default: this one]
    #[arg(long, value_name = "FILE")]
    binary: Option<PathBuf>,
}

/// The settings that the server has from flags and its environment, as environment variables.
fn overrides(running: &Value) -> impl Iterator<Item = (&str, &str)> {
    let entries = running["entries"].as_array().into_iter().flatten();
    entries
        .filter(|entry| entry["source"] == "flag" || entry["source"] == "environment")
        .filter_map(|entry| Some((entry["variable"].as_str()?, entry["value"].as_str()?)))
}

pub(super) fn require_encryption(data: &Path) -> Result<(), CliError> {
    let encryption = holdfast_base::ops::encryption::of_path(data);
    if encryption.is_on() {
        return Ok(());
    }
    let (data, found) = (data.display(), encryption.text());
    Err(CliError::failed(format!(
        "storage.require_encrypted is set, but {data} is {found}: unlock and mount the encrypted disk"
    )))
}

/// Checks the settings that are valid, but need something of this machine.
fn check_machine(shown: &Value, data: &Path) -> Result<(), CliError> {
    for entry in shown["entries"].as_array().into_iter().flatten() {
        let [section, key, value] = ["section", "key", "value"].map(|name| entry[name].as_str().unwrap_or_default());
        if (key, value) == ("require_encrypted", "true") {
            require_encryption(data).map_err(CliError::usage)?;
        }
        // The running server has the port.
        if (section, key) == ("server", "listen")
            && let Ok(address) = value.trim_matches('"').parse::<SocketAddr>()
            && UdpSocket::bind((address.ip(), 0)).is_err_and(|error| error.kind() == ErrorKind::AddrNotAvailable)
        {
            return Err(CliError::usage(format!(
                "server.listen: this machine does not have the address {}",
                address.ip()
            )));
        }
    }
    Ok(())
}

pub(super) fn run(global: &Global, args: &CheckArgs, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    let running = client.request_blocking(Method::GET, "/api/v1/admin/configuration", None).unwrap_or_default();
    // A relative path is relative to the server's working directory.
    let named = running["file"].as_str().map(PathBuf::from).filter(|file| file.is_absolute() || file.exists());
    let default = global.data.join("holdfast.toml");
    let is_absent = default.try_exists().is_ok_and(|exists| !exists);
    let file = named.filter(|file| *file != default).unwrap_or(if is_absent { "/dev/null".into() } else { default });
    let binary = args.binary.as_deref().unwrap_or(Path::new("/proc/self/exe"));
    let mut command = Command::new(binary);
    command.args(["config", "show", "--json", "--config"]).arg(&file).envs(overrides(&running));
    // The server has named the file, and must be able to read it.
    if let Some(owner) = global.data.metadata().ok().filter(|_| rustix::process::geteuid().is_root()) {
        command.uid(owner.uid()).gid(owner.gid());
    }
    let ended =
        command.output().map_err(|error| CliError::failed(format!("cannot run {}: {error}", binary.display())))?;
    let printed = String::from_utf8_lossy(if ended.status.success() { &ended.stdout } else { &ended.stderr });
    let answer: Value = serde_json::from_str(&printed).unwrap_or_default();
    if !ended.status.success() {
        let cause = answer["error"].as_str().unwrap_or(&printed);
        return Err(if ended.status.code() == Some(INVALID) {
            CliError::usage(cause)
        } else {
            CliError::failed(cause)
        });
    }
    check_machine(&answer, &global.data)?;
    let warnings = Vec::from_iter(answer["warnings"].as_array().into_iter().flatten().filter_map(Value::as_str));
    let lines =
        warnings.iter().map(|warning| format!("Warning: {warning}")).chain(["The configuration is valid.".into()]);
    output.show(&json!({ "warnings": warnings }), &Vec::from_iter(lines).join("\n"))
}
