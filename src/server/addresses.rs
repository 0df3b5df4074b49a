//! Keeps true what is told of this server's addresses: to clients, to the other members of the pair, by the own certificate.
//! The machine gets other addresses, the organisation another name, while the server runs.

use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_admin::AdminState;
use holdfast_api::App;
use holdfast_base::address::{Home, WebAddress, home_of, is_virtual, same_home, virtual_addresses};
use holdfast_base::clock::now_seconds;
use holdfast_base::ops::durable_file::write_private;

use crate::limits::{ADDRESSES_COMPARE_SECONDS, ADDRESSES_LOOK_SECONDS};

/// Where a running server writes the addresses that people use, one a line, for commands on the same machine.
pub(crate) fn file(data: &Path) -> PathBuf {
    data.join("run").join("urls")
}

/// Where a running server writes the address that it listens on: `--listen` may differ from the configuration.
pub(crate) fn listen_file(data: &Path) -> PathBuf {
    data.join("run").join("listen")
}

/// Where `pair join --public-url` keeps the address that people type for this node: it counts as if it were configured, as long as
/// the configuration has none.
pub(crate) fn joined_file(data: &Path) -> PathBuf {
    data.join("pair").join(holdfast_admin::joining::CLIENT_URL_FILE)
}

/// That address.
pub(super) fn joined(data: &Path) -> Option<WebAddress> {
    std::fs::read_to_string(joined_file(data)).ok()?.parse().ok()
}

/// Writes them down and returns them. Only commands of the operator read it, and they do without.
pub(super) fn write(app: &AdminState) -> Vec<String> {
    let urls = app.reach.urls();
    let text: String = urls.iter().map(|url| format!("{url}\n")).collect();
    let written = write_private(&file(&app.data), text.as_bytes())
        .and_then(|()| write_private(&listen_file(&app.data), app.reach.listen().to_string().as_bytes()));
    if let Err(error) = written {
        tracing::warn!(%error, "the server's addresses could not be written to run/");
    }
    urls
}

/// Looks every second whether the organisation says another address, and now and then whether the machine has others.
/// `written` is what `run/urls` holds.
pub(super) async fn keep_true(app: AdminState, mut written: Vec<String>) {
    let mut second = tokio::time::interval(Duration::from_secs(1));
    second.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let (mut known, mut ticks) = (<(String, Vec<std::net::IpAddr>)>::default(), 0_u64);
    loop {
        second.tick().await;
        ticks += 1;
        let said = (app.said_url(), virtual_addresses());
        let has_moved = ticks.is_multiple_of(ADDRESSES_COMPARE_SECONDS) && app.reach.urls() != written;
        if said != known || has_moved || ticks.is_multiple_of(ADDRESSES_LOOK_SECONDS) {
            refresh(&app, &said.0, &mut written).await;
            known = said;
        }
    }
}

async fn refresh(app: &AdminState, said: &str, written: &mut Vec<String>) {
    match said.parse::<WebAddress>() {
        Ok(said) if is_virtual(&said).await => app.reach.set_shared(said),
        // Every node of a cluster serves, so the address is all of theirs.
        Ok(said) if app.node.is_clustered() && home_of(&said).await != Home::Here => app.reach.set_shared(said),
        Ok(said) if !is_of_other(app, &said).await => app.reach.set_said(Some(said)),
        _ => app.reach.set_said(None),
    }
    app.group.set_client_url(app.reach.of_node().to_string());
    if app.reach.urls() != *written {
        *written = write(app);
    }
    let Some(tls) = app.tls.clone() else { return };
    let hosts = app.reach.hosts();
    match tokio::task::spawn_blocking(move || tls.name(&hosts, now_seconds())).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => tracing::error!(%error, "no certificate could be issued for the new addresses"),
        Err(error) => tracing::error!(%error, "no certificate could be issued for the new addresses"),
    }
}

/// Whether an address leads to the other data node of the pair: then this one is where it was.
async fn is_of_other(app: &App, address: &WebAddress) -> bool {
    let settings = app.group.settings();
    let own = u32::from(app.group.member());
    let others = settings.0.members.iter().filter(|member| member.number != own && !member.client_url.is_empty());
    let urls = others.clone().map(|member| member.client_url.as_str());
    let peers = others.flat_map(|member| member.addresses.iter().map(String::as_str));
    let hosts: Vec<String> =
        urls.chain(peers).filter_map(|text| Some(text.parse::<WebAddress>().ok()?.host().to_owned())).collect();
    !hosts.is_empty() && home_of(address).await != Home::Here && same_home(address, &hosts).await
}
