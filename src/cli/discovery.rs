//! The e-discovery commands of `holdfast hold`.

use std::fs::File;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use holdfast_backup::crypt::{self, CryptError};
use hyper::Method;
use serde_json::json;

use super::admin_client::AdminClient;
use super::backup::{KeygenArgs, keygen};
use super::{CliError, Output, export};

#[derive(Clone, Debug, Subcommand)]
pub(super) enum DiscoveryCommand {
    /// Create the key of an e-discovery export's recipient; needs no server
    Keygen(KeygenArgs),
    /// Request an e-discovery export, which an admin approves in the console
    Request(RequestArgs),
    /// Write an approved e-discovery export
    Export {
        /// The ID that `holdfast hold request` printed
        request: u64,
        /// The encrypted file to write, such as case.zip.age
        file: PathBuf,
    },
    /// Decrypt and verify an e-discovery export; needs no server
    Decrypt {
        /// The encrypted file
        file: PathBuf,
        /// The recipient's private key
        #[arg(long, value_name = "FILE")]
        identity: PathBuf,
        /// The zip file to write [default: the name without .age]
        #[arg(long, value_name = "FILE")]
        output: Option<PathBuf>,
        /// Require a signature by the key with this fingerprint
        #[arg(long, value_name = "FINGERPRINT")]
        key: Option<String>,
    },
}

#[derive(Clone, Debug, Args)]
pub(super) struct RequestArgs {
    #[command(flatten)]
    scope: super::hold::Scope,
    /// Only messages with this word or phrase; repeat it for alternatives
    #[arg(long)]
    word: Vec<String>,
    /// The recipient's public key (age1...)
    #[arg(long, value_name = "KEY")]
    recipient: String,
    /// Shown to the approver and kept in the audit log
    #[arg(long)]
    reason: String,
}

pub(super) fn run(client: &AdminClient, command: &DiscoveryCommand, output: &Output) -> Result<(), CliError> {
    match command {
        DiscoveryCommand::Keygen(args) => keygen(args, output),
        DiscoveryCommand::Request(args) => request(client, args, output),
        DiscoveryCommand::Export { request, file } => {
            let request = json!({ "scope": "discovery", "approval_id": request.to_string() });
            super::restore::blocking(|cancel| export::save(client, file, &request, cancel, output))
        }
        DiscoveryCommand::Decrypt { file, identity, output: zip, key } => {
            let zip = zip.clone().unwrap_or_else(|| file.with_extension(""));
            decrypt(file, identity, export::create(&zip)?)
                .and_then(|()| {
                    export::verify(
                        &zip,
                        key.as_deref(),
                        Some(&format!("Created {}. Unpack it and open index.html.", zip.display())),
                        output,
                    )
                })
                .inspect_err(|_| drop(std::fs::remove_file(&zip)))
        }
    }
}

fn request(client: &AdminClient, args: &RequestArgs, output: &Output) -> Result<(), CliError> {
    let mut body = args.scope.body(client)?;
    (body["words"], body["recipient"], body["reason"]) = (json!(args.word), json!(args.recipient), json!(args.reason));
    let approval = client.request_blocking(Method::POST, "/api/v1/admin/discovery", Some(&body))?;
    let id = approval["id"].as_str().unwrap_or_default();
    output.show(&approval, &format!("An admin must approve this in the console within 72 hours. Then run:\n  holdfast hold export {id} FILE.zip.age"))
}

fn decrypt(path: &Path, identity: &Path, mut zip: File) -> Result<(), CliError> {
    let failed = |error| CliError::failed(format!("{} cannot be decrypted: {error}", path.display()));
    let identities = crypt::read_identities(identity).map_err(CliError::failed)?;
    let mut content = crypt::decrypt(File::open(path).map_err(failed)?, &identities).map_err(|error| match error {
        CryptError::Wrong => CliError::failed("the export was encrypted to another key"),
        other => CliError::failed(other),
    })?;
    std::io::copy(&mut content, &mut zip).and_then(|_| zip.sync_all()).map_err(failed)
}
