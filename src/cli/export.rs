//! `holdfast export`: saves the running server's history as a signed archive, and verifies archives.

use std::fs::File;
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, Subcommand};
use holdfast_archive::Container;
use holdfast_archive::native::{self, Counts, Manifest, Verified};
use holdfast_base::ops::disk::size_text;
use holdfast_base::ops::durable_file::create_private_file;
use holdfast_transfer::export::{ExportJob, ExportResult, ExportState};
use hyper::Method;
use serde_json::{Value, json};
use tokio_util::sync::CancellationToken;

use super::admin_client::AdminClient;
use super::output::{Progress, counted};
use super::{CliError, Global, Output};

const CURRENT: &str = "/api/v1/exports/current";
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// `holdfast export …`
#[derive(Clone, Debug, Args)]
#[command(
    subcommand_negates_reqs = true,
    after_help = "\
Examples:
  holdfast export history.zip
  holdfast export public.zip --public
  holdfast export verify history.zip --key FINGERPRINT"
)]
pub struct ExportArgs {
    /// The zip file to write; it must not exist yet
    #[arg(required = true)]
    file: Option<PathBuf>,
    /// Export only public and announcement channels
    #[arg(long)]
    public: bool,
    #[command(subcommand)]
    command: Option<ExportCommand>,
}

#[derive(Clone, Debug, Subcommand)]
enum ExportCommand {
    /// Check an export against its signed manifest; needs no server
    Verify {
        /// The zip file or unpacked folder
        file: PathBuf,
        /// Require a signature by the key with this fingerprint
        #[arg(long, value_name = "FINGERPRINT")]
        key: Option<String>,
    },
    /// Print the fingerprint of the key that signs this server's exports
    Key,
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &ExportArgs, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    match (&args.file, &args.command) {
        (Some(path), None) => {
            let request = json!({ "scope": if args.public { "public" } else { "everything" } });
            super::restore::blocking(|cancel| save(&client, path, &request, cancel, output))
        }
        (None, Some(ExportCommand::Verify { file, key })) => verify(file, key.as_deref(), None, output),
        (None, Some(ExportCommand::Key)) => {
            let key = fingerprint(&client)?;
            output.show(&json!({ "key_fingerprint": key }), &key)
        }
        _ => Err(CliError::usage("give either a file to write or a command")),
    }
}

fn fingerprint(client: &AdminClient) -> Result<String, CliError> {
    let status = client.request_blocking(Method::GET, CURRENT, None)?;
    let key = status["key_fingerprint"].as_str().map(str::to_owned);
    key.ok_or_else(|| CliError::failed("there is no key yet: the first export creates it"))
}

pub(super) fn save(
    client: &AdminClient,
    path: &Path,
    request: &Value,
    cancel: &CancellationToken,
    output: &Output,
) -> Result<(), CliError> {
    let shown = path.display();
    // Fail early, but keep no empty file while the server works.
    create(path)?;
    std::fs::remove_file(path).map_err(CliError::failed)?;
    // An approval allows one export, so a second attempt continues with the first one's.
    let is_approved = request["approval_id"].is_string();
    let mut started = client.request_blocking(Method::GET, CURRENT, None)?["job"].take();
    if !is_approved || started["approval_id"] != request["approval_id"] || started["state"] == "failed" {
        started = client.request_blocking(Method::POST, "/api/v1/exports", Some(request))?;
    }
    let saved = wait(client, started, cancel).and_then(|(job, result)| {
        download(client, &job, create(path)?, cancel).inspect_err(|_| drop(std::fs::remove_file(path)))?;
        Ok((result, job.bytes))
    });
    if saved.is_ok() || !is_approved {
        // If this fails, the server's copy expires.
        drop(client.request_blocking(Method::DELETE, CURRENT, None));
    }
    let (result, bytes) = saved?;
    let key = fingerprint(client)?;
    let contents = describe(&result.counts, result.missing_files, result.missing_channels);
    let (size, hash) = (size_text(bytes), &result.manifest_hash);
    let protection = if is_approved { "encrypted to the recipient's key" } else { "not encrypted" };
    let text = format!(
        "Created {shown} ({size}). It is {protection}.\n{contents}\nManifest hash:   {hash}\nKey fingerprint: {key}"
    );
    output.show(&json!({ "file": shown.to_string(), "bytes": bytes, "result": result, "key_fingerprint": key }), &text)
}

fn check_interrupted(cancel: &CancellationToken) -> Result<(), CliError> {
    if cancel.is_cancelled() { Err(CliError::failed("the export was cancelled")) } else { Ok(()) }
}

pub(super) fn create(path: &Path) -> Result<File, CliError> {
    create_private_file(path).map_err(|error| match error.kind() {
        ErrorKind::AlreadyExists => CliError::failed(format!("{} already exists: choose another name", path.display())),
        _ => CliError::failed(format!("{} cannot be written: {error}", path.display())),
    })
}

fn wait(
    client: &AdminClient,
    mut status: Value,
    cancel: &CancellationToken,
) -> Result<(ExportJob, ExportResult), CliError> {
    let (mut progress, id) = (Progress::new(), status["id"].clone());
    let job = loop {
        let job: ExportJob = serde_json::from_value(status).map_err(CliError::failed)?;
        match job.state {
            ExportState::Waiting => progress.say("Waiting for another export"),
            ExportState::Running => {
                progress.say(&format!("Exporting: {}%, {}", job.done * 100 / job.total.max(1), size_text(job.bytes)))
            }
            ExportState::Done | ExportState::Failed => break job,
        }
        tokio::runtime::Handle::current().block_on(tokio::time::sleep(POLL_INTERVAL));
        check_interrupted(cancel)?;
        status = client.request_blocking(Method::GET, CURRENT, None)?["job"].take();
        if status["id"] != id {
            return Err(CliError::failed("the server restarted or deleted the export: run the command again"));
        }
    };
    let Some(result) = job.result.clone() else {
        let (code, detail) = (job.code.unwrap_or_default(), job.detail.unwrap_or_default());
        return Err(CliError::failed(format!("the export failed: {detail} [{code}]")));
    };
    Ok((job, result))
}

fn download(client: &AdminClient, job: &ExportJob, mut file: File, cancel: &CancellationToken) -> Result<(), CliError> {
    let unwritable = |error| CliError::failed(format!("the file cannot be written: {error}"));
    let (mut progress, mut saved, mut synced) = (Progress::new(), 0, 0);
    client.get_pieces_blocking(&format!("/api/v1/exports/{}/file", job.id), &mut |piece| {
        file.write_all(piece).map_err(unwritable)?;
        saved += piece.len() as u64;
        if saved - synced >= holdfast_transfer::limits::EXPORT_SYNC_BYTES {
            file.sync_data().map_err(unwritable)?;
            synced = saved;
        }
        progress.say(&format!("Saving: {} of {}", size_text(saved), size_text(job.bytes)));
        check_interrupted(cancel).map(|()| true)
    })?;
    file.sync_all().map_err(unwritable)
}

fn describe(counts: &Counts, missing_files: u64, missing_channels: u64) -> String {
    let preserved = (counts.preserved > 0).then(|| format!(", {}", counted(counts.preserved, "preserved version")));
    let counts = [
        (counts.people, "account"),
        (counts.channels, "conversation"),
        (counts.messages, "message"),
        (counts.files, "file"),
    ];
    let contents = format!("Contents:        {}", counts.map(|(count, noun)| counted(count, noun)).join(", "))
        + &preserved.unwrap_or_default();
    if missing_files + missing_channels == 0 {
        return contents;
    }
    let (files, channels) = (counted(missing_files, "file"), counted(missing_channels, "conversation"));
    format!("{contents}\nNot included:    {files} and {channels} that the server lacked; manifest.json lists them")
}

pub(super) fn verify(
    path: &Path,
    required_key: Option<&str>,
    heading: Option<&str>,
    output: &Output,
) -> Result<(), CliError> {
    let mut progress = Progress::new();
    let mut report = |done, total| {
        progress.say(&format!("Verifying: {} of {}", size_text(done), size_text(total)));
        true
    };
    let verified = Container::open(path).and_then(|mut container| native::verify(&mut container, &mut report));
    let Verified { manifest, manifest_hash, key_fingerprint } =
        verified.map_err(|error| CliError::failed(format!("{error} [{}]", error.code())))?;
    let verdict = match required_key {
        None => {
            "All parts match the signed manifest. The signer was not checked: use --key with the output of `holdfast export key`."
        }
        Some(key) if key.trim().eq_ignore_ascii_case(&key_fingerprint) => {
            "All parts match the manifest, which is signed by the required key."
        }
        Some(key) => {
            return Err(CliError::failed(format!("the export is signed by the key {key_fingerprint}, not by {key}")));
        }
    };
    let Manifest { version, provenance, counts, missing, .. } = manifest;
    // The manifest's texts are untrusted, so control characters are escaped.
    let requester = provenance
        .requested_by
        .as_ref()
        .map_or("the server's command line".to_owned(), |by| format!("{:?}", by.username));
    let approver = provenance
        .approval
        .as_ref()
        .map_or("nobody".to_owned(), |approval| format!("{:?}", approval.approved_by.username));
    let lines = [
        heading.map_or(verdict.to_owned(), |heading| format!("{heading}\n{verdict}")),
        format!("Key fingerprint: {key_fingerprint}"),
        format!("Manifest hash:   {manifest_hash}"),
        "\nAccording to the manifest:".to_owned(),
        format!("Organisation:    {:?}", provenance.organisation),
        format!(
            "Created:         {:.0}",
            jiff::Timestamp::from_millisecond(provenance.created_ms as i64).unwrap_or_default()
        ),
        format!("Scope:           {}", provenance.scope.escape_debug()),
        format!("Requested by:    {requester}"),
        format!("Approved by:     {approver}"),
        describe(&counts, missing.files.len() as u64, missing.channels.len() as u64),
    ];
    let report = json!({
        "key_fingerprint": key_fingerprint, "key_checked": required_key.is_some(), "manifest_hash": manifest_hash,
        "version": version, "provenance": provenance, "counts": counts, "missing": missing,
    });
    output.show(&report, &lines.join("\n"))
}
