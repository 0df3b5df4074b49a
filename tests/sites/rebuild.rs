//! What a rebuilt site inherits: bots, the CA, and the links of sites that know nothing of the rebuild.

use serde_json::json;

use super::brokers;
use crate::support::brokers::Broker;
use crate::support::http::Call;
use crate::support::people::client_id;
use crate::support::server::Server;
use crate::support::sites::{Site, node, text, texts};
use crate::support::{Api, until};

fn ca_key(site: &Site) -> Option<Vec<u8>> {
    std::fs::read(site.server.data().join("tls/ca-key.pem")).ok()
}

/// An empty server at the link address of a lost site, which has joined in its place.
async fn rebuild(lost: &Site, survivor: &Site) -> Site {
    let (mut options, _) = node();
    options.env.retain(|(name, _)| name != "HOLDFAST_SITES_LISTEN");
    options.env.push(("HOLDFAST_SITES_LISTEN".into(), lost.address.clone()));
    let site = Site { name: lost.name, server: Server::start(options).await, address: lost.address.clone() };
    survivor.ok(&["lost", lost.name]).await;
    survivor.admit(&site, &["--replace"]).await;
    site.ok(&["link", survivor.name, "--direct"]).await;
    site
}

async fn bot_posts_but_uses_no_seq(bot: &Api, channel: &str) {
    let path = format!("/channels/{channel}/messages");
    bot.post(&path, json!({"client_id": client_id(), "body": "Batch failed"})).await.expect(201);
    bot.get(&format!("{path}?limit=1")).await.expect(200);
    bot.get(&format!("{path}?after=1")).await.refused(409, "wrong_site");
    bot.send(Call::new("DELETE", &format!("/api/v1{path}/2")).if_match(1)).await.refused(409, "wrong_site");
    for body in [
        json!({"client_id": client_id(), "body": "a quote", "quote_seq": 1}),
        json!({"client_id": client_id(), "forward": {"channel_id": channel, "seq": 1}}),
    ] {
        bot.post(&path, body).await.refused(409, "wrong_site");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn bots_and_branches_on_every_carrier_accept_a_rebuilt_site() {
    let (broker, (mut first, owner, channel)) = tokio::join!(Broker::start("redis"), Site::first());
    let (second, folder) = (first.linked("Guangzhou").await, tempfile::tempdir().unwrap());
    let clerk = owner.invite("member", &[&channel]).await;
    let bot = owner.api.post("/bots", json!({"name": "nightwatch", "channel_ids": [channel]})).await.expect(201);
    let mut shops = Vec::new();
    for name in ["Dials", "Listens", "Folder", "Broker"] {
        shops.push(first.invite(name, &["--branch", "--zone", "shops"]).await);
    }
    first.ok(&["zone", "shops", "--user", &clerk.username, "--channel", &channel]).await;
    let link_hub = async |hub: &Site| {
        hub.ok(&["link", "Dials", "--direct"]).await;
        hub.ok(&["link", "Listens", "--direct", &shops[1].address]).await;
        hub.ok(&["link", "Folder", "--folder", text(folder.path())]).await;
        brokers::link(hub, &shops[3], &broker).await;
    };
    link_hub(&first).await;
    shops[0].ok(&["link", first.name, "--direct", &first.address]).await;
    shops[1].ok(&["link", first.name, "--direct"]).await;
    shops[2].ok(&["link", first.name, "--folder", text(folder.path())]).await;
    brokers::link(&shops[3], &first, &broker).await;
    let mut clerks = Vec::new();
    for shop in &shops {
        clerks.push(shop.sign_in_when_filled(&clerk).await);
    }
    first.sync(&second).await;
    first.server.kill9();
    for clerk in &clerks {
        clerk.say(&channel, "written while the hub was gone").await;
    }

    let rebuilt = rebuild(&first, &second).await;
    link_hub(&rebuilt).await;
    until("it has caught up", async || (rebuilt.status().await?["site"]["catching_up"] == false).then_some(())).await;
    for site in [&second, &rebuilt] {
        bot_posts_but_uses_no_seq(&site.server.api().with_token(bot["token"].as_str().unwrap()), &channel).await;
        assert!(ca_key(site).is_some() && ca_key(site) == ca_key(&first));
    }
    for (shop, clerk) in shops.iter().zip(&clerks) {
        assert_eq!(texts(clerk, &channel, 7).await.len(), 7, "{}", shop.name);
        assert!(ca_key(shop) != ca_key(&first));
        rebuilt.sync(shop).await;
    }
    for site in shops.iter().chain([&rebuilt]) {
        assert!(!site.status().await.unwrap()["alarms"].to_string().contains("site_refused"), "{}", site.name);
    }
}
