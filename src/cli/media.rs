//! `holdfast media`: looks into one file for the server, which starts it for each.

use std::fs::File;
use std::io;
use std::os::fd::AsFd as _;
use std::path::PathBuf;

use clap::Args;
use holdfast_media::child;
use holdfast_media::document::Expected;

use super::{CliError, Output};

/// `holdfast media`
#[derive(Clone, Debug, Args)]
pub struct MediaArgs {
    /// The output directory for previews and extracted text
    folder: Option<PathBuf>,
    /// The media type of the file on standard input
    media_type: Option<String>,
    /// Print the preview of a document instead; the value is what its name promises: table, office or other
    #[arg(long, conflicts_with = "folder", required_unless_present = "media_type")]
    preview: Option<Expected>,
}

/// Prints what was found as one line of JSON.
pub(crate) fn run(args: &MediaArgs, output: &Output) -> Result<(), CliError> {
    let file = File::from(io::stdin().as_fd().try_clone_to_owned().map_err(CliError::failed)?);
    let answer = if let (Some(folder), Some(media_type)) = (&args.folder, &args.media_type) {
        serde_json::to_string(&child::look(file, folder, media_type).map_err(CliError::failed)?)
    } else {
        let expected = args.preview.unwrap_or(Expected::Other);
        serde_json::to_string(&child::preview_document(file, expected).map_err(CliError::failed)?)
    };
    output.raw(&answer.map_err(CliError::failed)?)
}
