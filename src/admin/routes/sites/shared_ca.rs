//! Trusted sites share one built-in CA, so a device that trusts one of them trusts all, and any that is rebuilt. The key travels only
//! in the invitation, and never to a branch.

use holdfast_api::ApiError;
use holdfast_base::clock::now_seconds;
use holdfast_base::tls;
use holdfast_core::rows::Secret;
use holdfast_core::sites::commands::SiteInfo;
use holdfast_sites::limits::TICK;

use crate::AdminState;

/// The CA for the invitation of a site.
pub(super) async fn export(app: &AdminState, invited: &SiteInfo) -> Result<Option<Secret>, ApiError> {
    if invited.branch {
        return Ok(None);
    }
    let pem = app.look(|app| tls::export_ca(&app.data.join("tls"), now_seconds()).map_err(ApiError::internal)).await?;
    Ok(Some(Secret::text(&pem)))
}

/// Replaces this server's CA. A setup page has accepted the present certificate, so that stays until the site has caught up.
pub(super) async fn adopt(app: &AdminState, ca: Secret, is_setup_page: bool) -> Result<(), ApiError> {
    app.look(move |app| tls::import_ca(&app.data.join("tls"), &ca.bytes).map_err(ApiError::internal)).await?;
    let (Some(server), sites) = (app.tls.clone(), app.sites.clone()) else { return Ok(()) };
    let reload = async move {
        while is_setup_page && sites.own().is_ok_and(|site| site.catching_up) {
            tokio::time::sleep(TICK).await;
        }
        if let Ok(Err(error)) = tokio::task::spawn_blocking(move || server.reload(now_seconds())).await {
            tracing::error!(%error, "the CA of the other sites is not in use yet; restart the server");
        }
    };
    if is_setup_page {
        tokio::spawn(reload);
    } else {
        reload.await;
    }
    Ok(())
}
