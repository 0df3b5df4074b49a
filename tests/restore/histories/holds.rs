//! Legal holds and erasures after a machine is rolled back.

use super::*;
use crate::api::discovery::Counsel;
use crate::support::raft::Cluster;
use crate::support::retention::{Clock, shorten};

/// Rolls back to before a hold and an erasure. Returns the erased user's name.
async fn lose_a_hold_and_an_erasure(office: &mut Office) -> String {
    let user = office.owner.invite("member", &[]).await;
    office.snapshot(false).await;
    run(&office.server, &format!("hold place Case --channel {}", office.channel)).await;
    crate::api::discovery::erase(&office.owner, &user.id, true).await;
    office.back_up(false).await;
    office.snapshot(true).await;
    user.username
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_and_an_erasure_are_applied_again_from_the_target() {
    let mut office = Office::open().await;
    let erased = lose_a_hold_and_an_erasure(&mut office).await;
    until("the hold is back", async || run(&office.server, "hold").await.contains("Case").then_some(())).await;
    let is_refused = async || log_in(&office.server.api(), &erased, PASSWORD).await.status == 401;
    until("the erased user cannot sign in", async || is_refused().await.then_some(())).await;
    assert_eq!(office.owner.api.get("/admin/retention").await.expect(200)["paused"], "restore");
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_rollback_nothing_expires_before_the_hold_is_back_and_no_export_is_called_complete() {
    let clock = Clock::new();
    let mut office = Office::open_with(clock.options(options())).await;
    shorten(&office.server, "channels", 3).await;
    office.snapshot(false).await;
    run(&office.server, &format!("hold place Case --channel {}", office.channel)).await;
    office.back_up(false).await;
    let away = office.place.path().join("away");
    office.server.stop().await;
    std::fs::rename(office.folder(), &away).unwrap();
    // Only the mount point is left.
    std::fs::create_dir(office.folder()).unwrap();
    copy(&office.place.path().join("image"), office.server.data());
    // A longer step would pause expiry by itself.
    for days in 1..=8 {
        clock.set(days);
        office.server.start_again().await;
        until("the date is verified", async || {
            let status = admin_get(office.server.data(), "/api/v1/admin/retention").await?;
            let is_verified = status["now_ms"].as_u64()?.abs_diff(status["verified_ms"].as_u64()?) < 60_000;
            (is_verified && status["paused"] == "backup_target").then_some(())
        })
        .await;
        if days == 8 {
            run(&office.server, "backup now").await;
            let owner = office.sign_in(&office.server).await;
            assert_eq!(owner.api.get("/admin/retention").await.expect(200)["paused"], "backup_target");
        }
        office.server.stop().await;
    }
    std::fs::remove_dir_all(office.folder()).unwrap();
    std::fs::rename(away, office.folder()).unwrap();
    let returned_ms = holdfast_base::clock::now_ms() + 8 * 86_400_000;
    office.server.start_again().await;
    until("the hold is back", async || run(&office.server, "hold").await.contains("Case").then_some(())).await;
    let owner = office.sign_in(&office.server).await;
    assert_eq!(texts(&owner, &office.channel).await, ["first"]);
    let counsel = Counsel::new().await;
    // It is null until the retention job has seen that every target was compared.
    let claimed =
        async || counsel.obtain(&office.server, &owner, &[]).await.records("coverage")[0]["complete_from_ms"].as_u64();
    let complete_from_ms = until("an export is called complete", claimed).await;
    assert!(complete_from_ms >= returned_ms, "{complete_from_ms} is before {returned_ms}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_that_cannot_be_decrypted_raises_an_alarm_until_an_admin_confirms() {
    let mut office = Office::open().await;
    let key = holdfast_backup::crypt::Identity::generate().recipient();
    run(&office.server, &format!("backup set --recipient {key} --encrypted true")).await;
    lose_a_hold_and_an_erasure(&mut office).await;
    let alarm = async || office.owner.finding("retention_list_unapplied").await;
    assert_eq!(until("the alarm is raised", alarm).await["level"], "critical");
    assert_eq!(office.owner.api.get("/admin/retention").await.expect(200)["paused"], "restore");
    run(&office.server, "retention run --confirm").await;
    until("the alarm ends", async || alarm().await.is_none().then_some(())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_that_was_lost_with_its_list_is_named_and_must_be_placed_again() {
    let mut office = Office::open().await;
    let place = format!("hold place Case --channel {}", office.channel);
    office.snapshot(false).await;
    run(&office.server, &place).await;
    office.owner.change(&office.owner.say(&office.channel, "evidence").await, None).await;
    let last = office.back_up(false).await;
    std::fs::remove_dir_all(office.folder().join("retention")).unwrap();
    office.snapshot(true).await;
    office.back_up(false).await;

    let alarm = office.owner.finding("backup_last_copy").await.unwrap();
    assert!(alarm["detail"].as_str().unwrap().contains("lacks 1 legal holds"), "{alarm}");
    let accept = accept(&office.history("lost").await);
    assert!(refused(&office.server, &accept).await.contains("Place the hold again"));
    run(&office.server, &place).await;
    run(&office.server, &accept).await;
    office.back_up(true).await;
    // The new hold is lost as well.
    office.snapshot(true).await;
    office.back_up(true).await;
    run(&office.server, &format!("backup prune --from {} --keep-last 1", office.folder().display())).await;
    assert!(office.keeps(&last).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_that_no_backup_has_is_missed_after_a_rollback() {
    let mut office = Office::open().await;
    let place = format!("hold place Case --channel {}", office.channel);
    office.snapshot(false).await;
    run(&office.server, &place).await;
    run(&office.server, "backup verify disk").await;
    assert_eq!(office.alarms().await, [""; 0]);
    office.server.stop().await;
    // The list, if it has reached the target, would bring the hold back.
    drop(std::fs::remove_dir_all(office.folder().join("retention")));
    copy(&office.place.path().join("image"), office.server.data());
    office.server.start_again().await;
    office.owner = office.sign_in(&office.server).await;
    office.back_up(true).await;
    assert_eq!(office.owner.finding("hold_lost").await.unwrap()["level"], "critical");
    run(&office.server, &place).await;
    office.back_up(false).await;
    assert_eq!(office.alarms().await, [""; 0]);
    let pause = async || office.owner.api.get("/admin/retention").await.json()["paused"].take();
    until("the rollback is recorded", async || (pause().await == "restore").then_some(())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_is_not_called_complete_before_a_rollback_that_kept_its_hold() {
    for is_manifest_damaged in [false, true] {
        let mut office = Office::open().await;
        run(&office.server, &format!("hold place Case --channel {}", office.channel)).await;
        office.back_up(true).await;
        office.snapshot(false).await;
        let lost = office.owner.say(&office.channel, "lost").await;
        let manifest = office.folder().join(format!("manifests/{}.json", office.back_up(false).await));
        if is_manifest_damaged {
            std::fs::write(manifest, "{").unwrap();
        }
        office.snapshot(true).await;
        until("expiry pauses", async || {
            (office.owner.api.get("/admin/retention").await.json()["paused"] == "restore").then_some(())
        })
        .await;
        let export = Counsel::new().await.obtain(&office.server, &office.owner, &[]).await;
        // It is null for as long as the server has not compared itself with every target.
        let complete_from_ms = export.records("coverage")[0]["complete_from_ms"].as_u64();
        assert!(complete_from_ms.is_none() || complete_from_ms > lost["created_ms"].as_u64(), "{complete_from_ms:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_node_of_a_cluster_calls_an_export_complete_before_the_leader_has_compared_the_target() {
    let (mut cluster, place, counsel) = (Cluster::start(3).await, tempfile::tempdir().unwrap(), Counsel::new().await);
    let [disk, away] = ["disk", "away"].map(|name| place.path().join(name));
    std::fs::create_dir(&disk).unwrap();
    cluster.owner.say(&cluster.channel, "first").await;
    run(&cluster.nodes[0], &format!("hold place Case --channel {}", cluster.channel)).await;
    cluster.owner.add_backup_target(&disk).await;
    back_up_on(&cluster.owner.api, "disk", true).await;
    cluster.nodes.iter_mut().for_each(Server::kill9);
    std::fs::rename(&disk, &away).unwrap();
    futures_util::future::join_all(cluster.nodes.iter_mut().map(Server::start_again)).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    let is_complete = async |node: usize| {
        let export = counsel.obtain(&cluster.nodes[node], &cluster.person(node, &cluster.owner), &[]).await;
        !export.records("coverage")[0]["complete_from_ms"].is_null()
    };
    assert_eq!((is_complete(leader).await, is_complete(follower).await), (false, false));
    std::fs::rename(&away, &disk).unwrap();
    run(&cluster.nodes[leader], "backup now disk").await;
    until("the follower calls an export complete", async || is_complete(follower).await.then_some(())).await;
    // The other nodes may have been rolled back since, so each new leader compares again.
    run(&cluster.nodes[leader], "retention run --confirm").await;
    // The request must be older than the node's last tick as a follower.
    tokio::time::sleep(std::time::Duration::from_secs(3)).await;
    std::fs::rename(&disk, &away).unwrap();
    run(&cluster.nodes[leader], &format!("cluster transfer {}", follower + 1)).await;
    let is_paused = async || {
        cluster.person(follower, &cluster.owner).api.get("/admin/retention").await.json()["paused"] == "backup_target"
    };
    until("expiry pauses", async || is_paused().await.then_some(())).await;
    assert_eq!((is_complete(leader).await, is_complete(follower).await), (false, false));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_manifest_of_the_servers_own_history_is_no_rollback() {
    let mut office = Office::open().await;
    run(&office.server, &format!("hold place Case --channel {}", office.channel)).await;
    office.back_up(true).await;
    office.say("second").await;
    let manifest = office.folder().join(format!("manifests/{}.json", office.back_up(false).await));
    std::fs::write(manifest, "{").unwrap();
    // It stays damaged after the next backup, which must not count as an unmounted disk.
    refused(&office.server, "backup verify disk").await;
    office.back_up(true).await;
    office.snapshot(false).await;
    let counsel = Counsel::new().await;
    until("an export is called complete", async || {
        counsel.obtain(&office.server, &office.owner, &[]).await.records("coverage")[0]["complete_from_ms"].as_u64()
    })
    .await;
    assert_eq!(office.owner.api.get("/admin/retention").await.expect(200)["paused"], Value::Null);
}
