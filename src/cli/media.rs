//! `holdfast media`: looks into one file for the server, which starts it for each.

use std::fs::File;
use std::io;
use std::os::fd::AsFd as _;
use std::path::PathBuf;

use clap::Args;
use holdfast_media::child;

use super::{CliError, Output};

/// `holdfast media`
#[derive(Clone, Debug, Args)]
pub struct MediaArgs {
    /// The output directory for previews and extracted text
    folder: PathBuf,
    /// The media type of the file on standard input
    media_type: String,
}

/// Prints what was found as one line of JSON.
pub(crate) fn run(args: &MediaArgs, output: &Output) -> Result<(), CliError> {
    let file = io::stdin().as_fd().try_clone_to_owned().map_err(CliError::failed)?;
    let answer = child::look(File::from(file), &args.folder, &args.media_type).map_err(CliError::failed)?;
    output.raw(&serde_json::to_string(&answer).map_err(CliError::failed)?)
}
