//! Retention and holds at two real sites.

use serde_json::{Value, json};

use crate::support::retention::{Clock, NO_INDEX, expire, shorten, write_everything};
use crate::support::sites::{Site, file, node, text};
use crate::support::{Server, residue, until};

async fn start(name: &'static str, clock: &Clock) -> Site {
    let (options, address) = node();
    Site { name, server: Server::start(clock.options(options.config(NO_INDEX))).await, address }
}

#[tokio::test]
async fn expired_text_and_a_lost_zone_leave_the_disks_of_another_site() {
    let (clock, expired, moved) = (Clock::new(), residue::word(), residue::word());
    let (mut first, mut second) = (start("北京", &clock).await, start("上海", &clock).await);
    let owner = first.server.set_up().await;
    first.ok(&["init", first.name]).await;
    first.admit(&second, &[]).await;
    second.dial(&first).await;
    let member = owner.invite("member", &[]).await;
    let (channel, board, held) = (
        owner.channel("public", &[&member]).await,
        owner.channel("public", &[]).await,
        owner.channel("public", &[]).await,
    );
    shorten(&first.server, &channel, 3).await;
    shorten(&first.server, "zones", 7).await;
    first.sync(&second).await;
    owner.api.post("/admin/holds", json!({"name": "Case 12", "channel_ids": [held]})).await.expect(201);
    write_everything(&owner, &member, &channel, &expired).await;
    let plan = crate::support::files::send_file(&owner, &board, &moved, moved.as_bytes()).await;
    let evidence = owner.say(&held, "evidence").await;
    first.sync(&second).await;
    let there = second.sign_in_when_filled(&owner).await;
    file(&there, &board, &plan).await;
    owner.change(&evidence, None).await;
    first.ok(&["zone", "home", "--sites", first.name, "--channel", &board]).await;
    first.sync(&second).await;
    expire(&second.server).await;
    until("both sites have the hold and its evidence", async || {
        let list = there.api.get("/admin/holds").await.expect(200);
        let is_known = list["items"][0]["sites"].as_array()?.iter().all(|site| site["since_ms"].is_number());
        (is_known && list["items"][0]["name"] == "Case 12" && list["preserved"] == 1).then_some(())
    })
    .await;
    assert!([&expired, &moved].iter().all(|word| !residue::find(second.server.data(), word).is_empty()));

    clock.set(8);
    expire(&first.server).await;
    first.sync(&second).await;
    until("the lost zone is erased", async || {
        (expire(&second.server).await["outside_zone"][1]["count"] == 0).then_some(())
    })
    .await;
    assert_eq!(there.history(&channel).await, [Value::Null; 0]);
    assert_eq!(file(&owner, &board, &plan).await, moved.as_bytes());
    for site in [&first, &second] {
        site.ok(&["verify"]).await;
        site.server.command(&["retention", "scrub", "--wait"]).run().await.expect(0);
    }
    for site in [&mut first, &mut second] {
        site.server.stop().await;
        residue::assert_erased(site.server.data(), &expired);
    }
    residue::assert_erased(second.server.data(), &moved);
}

#[tokio::test]
async fn a_server_whose_clock_is_behind_does_not_join() {
    let (right, behind, folder) = (Clock::new(), Clock::new(), tempfile::tempdir().unwrap());
    right.set(3);
    let (first, second) = (start("北京", &right).await, start("上海", &behind).await);
    first.server.set_up().await;
    first.ok(&["init", first.name]).await;
    let file = folder.path().join("invitation");
    let made = first.ok(&["invite", second.name, "--out", text(&file)]).await;
    let join = || second.server.command(&["site", "join", text(&file)]).input(made["passphrase"].as_str().unwrap());
    assert!(join().run().await.expect(1).stderr.contains("site_clock_behind"));
    behind.set(3);
    join().run().await.expect(0);
}
