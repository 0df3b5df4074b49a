//! Changes the settings of a pair or a cluster. Several tasks do so at once, such as a join and the removal of another node, so a change
//! that another one has overtaken is applied again to the current version.

use std::sync::Arc;
use std::time::Duration;

use holdfast_core::command::{Actor, Command, Envelope, UpdatePair};
use holdfast_core::refusal::RefusalCode;
use holdfast_core::view::ViewError;
use holdfast_store::node::{Node, ProposeError};

use crate::bootstrap::blocking;
use crate::context::Context;
use crate::limits::{SETTINGS_ATTEMPTS_MAX, SETTINGS_RETRY_MS};
use crate::settings::PairSettings;

/// Applies `change` to the current settings, and waits until the result is committed and known here. Returns false, and logs nothing, if
/// `change` does.
pub(crate) async fn edit_settings(
    (context, node): (&Context, &Node),
    actor: &Actor,
    change: impl Fn(&mut UpdatePair) -> bool + Send + Sync,
) -> Result<bool, ProposeError> {
    let mut attempts = 1;
    loop {
        let mut update = refreshed(context, node).await?.to_update();
        if !change(&mut update) {
            return Ok(false);
        }
        let envelope = Envelope { actor: Some(actor.clone()), command: Some(Command::UpdatePair(update)) };
        match node.propose(&envelope).await.and_then(|answer| answer.outcome.map_err(ProposeError::Refused)) {
            Ok(_) => break,
            Err(ProposeError::Refused(refusal))
                if refusal.code == RefusalCode::StaleVersion && attempts < SETTINGS_ATTEMPTS_MAX =>
            {
                // The other change may be logged, but not yet applied.
                tokio::time::sleep(Duration::from_millis(SETTINGS_RETRY_MS * attempts)).await;
                attempts += 1;
            }
            Err(error) => return Err(error),
        }
    }
    refreshed(context, node).await?;
    context.driver.settings_changed();
    Ok(true)
}

async fn refreshed(context: &Context, node: &Node) -> Result<Arc<PairSettings>, ProposeError> {
    let (cache, node) = (context.settings.clone(), node.clone());
    let settings = blocking(context, move || cache.refresh(&node)).await;
    settings.map_err(|error| ProposeError::State(ViewError(error.to_string())))
}
