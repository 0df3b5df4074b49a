//! `holdfast certificate`: the built-in CA of the running server.

use clap::{Args, Subcommand};
use hyper::Method;

use super::admin_client::AdminClient;
use super::{CliError, Global, Output};

/// `holdfast certificate`
#[derive(Clone, Debug, Args)]
pub struct CertificateArgs {
    #[command(subcommand)]
    command: CertificateCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum CertificateCommand {
    /// Renew the built-in CA certificate for ten years
    #[command(after_help = "\
The key stays the same. Devices keep working with the old CA certificate until
it expires, and must import the new one before then. The other nodes of a pair
or cluster take it over by themselves.")]
    RenewCa,
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &CertificateArgs, output: &Output) -> Result<(), CliError> {
    let CertificateCommand::RenewCa = args.command;
    let ca = AdminClient::new(&global.data).request_blocking(Method::POST, "/api/v1/admin/certificate/ca", None)?;
    let field = |name: &str| ca[name].as_str().unwrap_or_default();
    let text = format!(
        "The CA certificate is now valid until {}.\nFingerprint (SHA-256): {}\nImport it on every device before the old one \
         expires. It is on the sign-in page and in {}.",
        field("not_after"),
        field("sha256_fingerprint"),
        global.data.join("tls/ca.pem").display(),
    );
    output.show(&ca, &text)
}
