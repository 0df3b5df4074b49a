//! Home sites, a lost and a rebuilt site, drills, a balancer, presence and typing.

use holdfast::bench::client::{Endpoint, Trust};
use serde_json::{Value, json};

use crate::support::brokers::manual_block;
use crate::support::http::Call;
use crate::support::server::free_port;
use crate::support::sites::{Site, text, texts};
use crate::support::ws::Ws;
use crate::support::{Api, Person, files, until};

/// The names of a user's sites, as one site lists them.
async fn sites_of(person: &Person, at: &Site) -> String {
    let number = at.status().await.unwrap()["site"]["number"].to_string();
    let call = Call::new("GET", "/api/v1/me/sites").header("holdfast-site", &number);
    let listed = at.server.api().with_token(person.token()).send(call).await.expect(200);
    Vec::from_iter(listed["items"].as_array().unwrap().iter().map(|site| site["name"].as_str().unwrap())).join(" ")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lost_site_is_taken_over_and_rebuilt_and_its_users_return() {
    let (mut first, owner, channel) = Site::first().await;
    let (second, anna) = (first.linked("Guangzhou").await, owner.invite("member", &[&channel]).await);
    first.ok(&["zone", "both", "--sites", first.name, second.name, "--channel", &channel]).await;
    first.ok(&["home", second.name, "--user", &anna.username]).await;
    assert_eq!([sites_of(&owner, &first).await, sites_of(&anna, &first).await], ["北京 Guangzhou", "Guangzhou 北京"]);
    let later = json!({"body": "scheduled", "at_ms": holdfast_base::clock::now_ms() + 5_000});
    owner.api.post(&format!("/channels/{channel}/planned"), later).await.expect(201);
    first.sync(&second).await;
    first.server.kill9();

    let there = second.sign_in(&owner).await;
    let rebuild = json!({"site": first.name, "replace": true});
    there.api.post("/admin/sites/invitations", rebuild).await.refused(422, "site_setting_invalid");
    there.api.post("/admin/sites/lost", json!({"site": second.name})).await.refused(409, "site_cannot_take_over");
    second.ok(&["lost", first.name]).await;
    assert_eq!(texts(&there, &channel, 2).await[1..], ["scheduled"]);
    assert_eq!(sites_of(&owner, &second).await, "Guangzhou");
    second.alarm("site_lost").await;

    let rebuilt = second.invite(first.name, &["--replace"]).await;
    assert_eq!(
        rebuilt.server.api().try_get("/readyz?site").await.unwrap().json()["reasons"],
        json!(["site_catching_up"])
    );
    rebuilt.ok(&["link", second.name, "--direct", &second.address]).await;
    rebuilt.sync(&second).await;
    assert_eq!(
        [sites_of(&owner, &rebuilt).await, sites_of(&anna, &second).await],
        ["北京 Guangzhou", "Guangzhou 北京"]
    );
    assert_eq!(texts(&rebuilt.sign_in(&anna).await, &channel, 2).await[1..], ["scheduled"]);

    first.server.restart().await;
    first.ok(&["link", second.name, "--direct", &second.address]).await;
    let reasons = async || first.server.api().try_get("/readyz?site").await.unwrap().json()["reasons"].take();
    until("the old site knows of its removal", async || (reasons().await == json!(["site_removed"])).then_some(()))
        .await;
}

/// The checks that did not pass, with what they name.
pub(super) fn findings(report: &Value) -> Value {
    let checks = report["checks"].as_array().unwrap().iter().filter(|check| check["result"] != "pass");
    checks.map(|check| (check["code"].as_str().unwrap(), check["items"].clone())).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_drill_names_what_is_missing_and_its_report_is_signed() {
    let (first, owner, channel) = Site::first().await;
    let (mut second, folder) = (first.linked("Guangzhou").await, tempfile::tempdir().unwrap());
    let path = folder.path().join("report.json");
    let good = first.ok(&["drill", second.name, "--out", text(&path)]).await;
    assert_eq!(
        (findings(&good), good["checks"].as_array().unwrap().len()),
        (json!({"certificates": ["no_tls"], "alarms": ["no_backups"]}), 10)
    );
    assert_eq!(second.ok(&["drill", "--check", text(&path)]).await, good);
    std::fs::write(&path, good.to_string().replace("warn", "pass")).unwrap();
    assert!(
        second.run(&["drill", "--check", text(&path)]).await.expect(1).stderr.contains("changed after it was signed")
    );

    let (anna, secret) = (owner.invite("member", &[]).await, owner.channel("private", &[]).await);
    first.ok(&["zone", "north", "--sites", first.name, "--user", &anna.username, "--channel", &secret]).await;
    assert_eq!(sites_of(&anna, &first).await, first.name);
    first.run(&["home", second.name, "--user", &anna.username]).await.expect(1);
    second.ok(&["link", first.name, "--direct", &first.address, "--files-up-to", "0"]).await;
    files::send_file(&owner, &channel, "plan.txt", b"the plan").await;
    let mut page = Ws::connect(&owner.api).await;
    let drill = async || owner.api.post("/admin/sites/drills", json!({"site": "Guangzhou"})).await.expect(200);
    let bad = drill().await;
    assert_eq!(
        findings(&bad),
        json!({"people": [anna.username], "channels": [secret], "files": [], "certificates": ["no_tls"], "alarms": ["no_backups"]})
    );
    assert!(bad["good"] == false && page.drain().await.iter().all(|event| event["event"] == "presence"));
    second.server.kill9();
    assert_eq!(findings(&drill().await)["sync"], json!(["no_answer"]));
    assert_eq!((first.ok(&["drill"]).await["items"][2].take(), owner.audited("site.drill").await.len()), (good, 3));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn presence_and_typing_cross_a_relay_but_no_zone() {
    let (hub, owner, channel) = Site::first().await;
    let (anna, bo) = (owner.invite("member", &[&channel]).await, owner.invite("member", &[&channel]).await);
    let secret = owner.channel("private", &[&anna, &bo]).await;
    let (mut south, west, shop) = (
        hub.linked("Guangzhou").await,
        hub.linked("Chengdu").await,
        hub.invite("Shop", &["--branch", "--zone", "shops"]).await,
    );
    hub.ok(&["zone", "shops", "--user", &bo.username, "--channel", &channel]).await;
    shop.dial(&hub).await;
    let (typist, reader, clerk) =
        (south.sign_in(&anna).await, west.sign_in(&owner).await, shop.sign_in_when_filled(&bo).await);
    let (_open, mut far, mut branch) =
        tokio::join!(Ws::connect(&typist.api), Ws::connect(&reader.api), Ws::connect(&clerk.api));
    let sees = async |who: &Person, whom: &Person| who.api.get("/presence").await.text().contains(&whom.id);
    until("both are online behind the hub", async || {
        (sees(&reader, &anna).await && sees(&reader, &bo).await).then_some(())
    })
    .await;
    for place in [&secret, &channel] {
        typist.api.post(&format!("/channels/{place}/typing"), json!({})).await.expect(204);
        assert_eq!(far.event("typing").await["channel_id"], **place);
    }
    assert_eq!(branch.event("typing").await["channel_id"], channel);
    assert!(!sees(&clerk, &anna).await);
    south.server.kill9();
    until("she is offline", async || (!sees(&reader, &anna).await).then_some(())).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_balancer_of_the_manual_avoids_a_lost_site_and_a_dead_one() {
    let (first, owner, _) = Site::first().await;
    let (second, port, folder) = (first.linked("Guangzhou").await, free_port(), tempfile::tempdir().unwrap());
    let (mut sites, url, mut authorities) = ([first, second], format!("https://127.0.0.1:{port}"), String::new());
    let mut settings =
        manual_block("TAKEOVER", "defaults").replace("/etc/haproxy", text(folder.path())).replace(":443", &url[8..]);
    for (site, example) in sites.iter_mut().zip(["10.1.0.11:8443", "10.2.0.11:8443"]) {
        site.server.change(|options| {
            options.tls = true;
            options.env.extend(
                [("BEHIND_PROXY", "true"), ("PUBLIC_URL", &url)]
                    .map(|(name, value)| (format!("HOLDFAST_SERVER_{name}"), value.into())),
            );
        });
        site.server.stop().await;
        site.server.restart().await;
        settings = settings.replace(example, &site.server.address());
        authorities += &std::fs::read_to_string(site.server.data().join("tls/ca.pem")).unwrap();
    }
    assert!(!settings.contains(" 10."), "{settings}");
    std::fs::write(folder.path().join("sites-ca.pem"), authorities).unwrap();
    std::fs::write(folder.path().join("conf"), settings).unwrap();
    std::fs::copy(sites[0].server.data().join("tls/node.pem"), folder.path().join("chat.pem")).unwrap();
    let mut haproxy = tokio::process::Command::new("/usr/sbin/haproxy");
    let _running = haproxy.args(["-db", "-f"]).arg(folder.path().join("conf")).kill_on_drop(true).spawn().unwrap();
    let api = || Api::new(Endpoint::new(&url, &Trust::AnyCertificate).unwrap()).with_token(owner.token());
    let serving = async || {
        api().try_get("/api/v1/server").await.ok().filter(|answer| answer.status == 200)?.json()["site"].as_u64()
    };
    let reaches = async |site: usize| {
        until("the balancer has moved", async || serving().await.filter(|found| *found == site as u64)).await;
        api().send(Call::new("GET", "/api/v1/me").header("holdfast-site", &site.to_string())).await.expect(200);
    };
    let usual = until("the balancer answers", serving).await as usize;
    for (flags, serves) in [(&[][..], 1 - usual), (&["--undo"], usual)] {
        sites[1 - usual].ok(&[&["lost", sites[usual].name], flags].concat()).await;
        reaches(serves).await;
    }
    sites[usual].server.kill9();
    reaches(1 - usual).await;
}
