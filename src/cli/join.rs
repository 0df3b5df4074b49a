//! What `holdfast pair join` and `holdfast witness --join` share: joining with a data directory that was never set up, whether or not
//! its server is running.

use std::path::Path;
use std::time::{Duration, Instant};

use holdfast_admin::joining::{self, Finished, JoinFailure, MemberOptions};
use holdfast_base::config::Config;
use holdfast_base::ops::lockfile::{self, DataLock};
use holdfast_core::rows::PairMemberKind;
use holdfast_replication::invite::Invitation;
use hyper::Method;
use serde::Deserialize;
use serde_json::{Value, json};

use super::CliError;
use super::admin_client::{AdminClient, AdminError};
use crate::limits::{JOIN_POLL_MS, JOIN_START_SECONDS_MAX};

/// The member that this machine has become.
#[derive(Debug, Deserialize)]
pub(super) struct NewMember {
    pub(super) member: u16,
    /// Empty for a witness.
    pub(super) client_url: String,
}

/// Whether a process is running on the data directory of a data node.
pub(super) fn is_server_running(data: &Path) -> bool {
    data.join("node.toml").exists() && matches!(lockfile::holder(data), Ok(Some(_)))
}

/// Asks the running server to join, and waits until it has restarted as the new member.
pub(super) fn through_server(
    data: &Path,
    invitation: &Invitation,
    options: &MemberOptions,
) -> Result<NewMember, CliError> {
    let client = AdminClient::new(data);
    let stop_first = || CliError::failed(format!("a server is running on {}: stop it first", data.display()));
    // A service that was just installed may still be starting. A standby would forward the request to its active node.
    if wait_for_status(&client, || true)?["role"] != "active" {
        return Err(stop_first());
    }
    let body = json!({
        "kind": if invitation.kind == PairMemberKind::Witness { "witness" } else { "standby" },
        "invitation": invitation.to_text(),
        "name": options.name,
        "public_url": options.public_url.as_ref().map(ToString::to_string),
    });
    let joined: Value = match client.request_blocking(Method::POST, "/api/v1/setup/join", Some(&body)) {
        // A version without this route.
        Err(AdminError::Problem(problem)) if problem.status == 404 => return Err(stop_first()),
        answer => answer?,
    };
    let joined: NewMember = serde_json::from_value(joined).map_err(CliError::failed)?;
    wait_for_status(&client, || !joining::is_pending(data)).map_err(|error| {
        CliError::failed(format!("this machine joined as member {}, but did not restart: {error}", joined.member))
    })?;
    Ok(joined)
}

/// Waits until `is_due` holds and the server then answers; returns its status.
fn wait_for_status(client: &AdminClient, is_due: impl Fn() -> bool) -> Result<Value, CliError> {
    let deadline = Instant::now() + Duration::from_secs(JOIN_START_SECONDS_MAX);
    loop {
        match is_due().then(|| client.request_blocking(Method::GET, "/admin/v1/status", None)) {
            Some(Ok(status)) => return Ok(status),
            Some(Err(error @ AdminError::Forbidden { .. })) => return Err(error.into()),
            _ if Instant::now() < deadline => std::thread::park_timeout(Duration::from_millis(JOIN_POLL_MS)),
            _ => {
                let text = format!("the server did not answer within {JOIN_START_SECONDS_MAX} s; see its log");
                return Err(CliError::failed(text));
            }
        }
    }
}

/// Joins with the data directory of a stopped server that was never set up.
pub(super) fn while_stopped(
    data: &Path,
    config: &Config,
    invitation: &Invitation,
    options: &MemberOptions,
) -> Result<NewMember, CliError> {
    let lock = DataLock::acquire(data).map_err(CliError::failed)?;
    let applicant = joining::applicant(config, invitation, options)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(CliError::failed)?;
    let pki = runtime.block_on(Box::pin(joining::stage(data, invitation, &applicant, options.public_url.as_ref())))?;
    drop(lock);
    if let Finished::Abandoned(reason) = joining::finish(data)? {
        return Err(reason.into());
    }
    Ok(NewMember { member: pki.membership().member, client_url: applicant.client_url })
}

impl From<JoinFailure> for CliError {
    fn from(failure: JoinFailure) -> Self {
        Self::failed(failure)
    }
}
