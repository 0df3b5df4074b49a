//! Direct links, folders and sticks: the largest things, lost and damaged packets, and files on demand.

use holdfast::limits::MESSAGE_BYTES_MAX;
use holdfast_core::command::{Command, Envelope};
use holdfast_core::sites::commands::{Action, SiteCommand};
use holdfast_sites::stick;

use crate::support::files;
use crate::support::sites::{Site, file, send_many, text, texts};
use crate::support::wait::until;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_largest_message_and_a_file_of_many_parts_pass_each_carrier() {
    let (first, owner, channel) = Site::first().await;
    let (mut content, longest) = (vec![0; 5_000_000], "长".repeat(MESSAGE_BYTES_MAX / 3) + "x");
    blake3::Hasher::new().finalize_xof().fill(&mut content);
    owner.say(&channel, &longest).await;
    let large = files::send_file(&owner, &channel, "large.bin", &content).await;
    let empty = files::send_uploads(&owner, &channel, &[&files::begin(&owner.api, "empty", 0).await]).await.expect(201);
    let (direct, by_folder, by_hand) =
        (first.linked("direct").await, first.invite("folder", &[]).await, first.invite("stick", &[]).await);
    let folder = tempfile::tempdir().unwrap();
    for (from, to) in [(&first, &by_folder), (&by_folder, &first)] {
        from.ok(&["link", to.name, "--folder", text(folder.path())]).await;
    }
    first.sync(&by_folder).await;
    first.carry_to(&by_hand).await;
    by_hand.carry_to(&first).await;
    assert_eq!(first.carry_to(&by_hand).await["files"], 2);
    for site in [&direct, &by_folder, &by_hand] {
        let reader = site.sign_in(&owner).await;
        assert!(texts(&reader, &channel, 4).await[1] == longest, "{}", site.name);
        assert!(
            file(&reader, &channel, &large).await == content && file(&reader, &channel, &empty).await.is_empty(),
            "{}",
            site.name
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_an_outage_everything_arrives_without_another_write() {
    let (first, owner, channel) = Site::first().await;
    let second = first.linked("Guangzhou").await;
    let there = second.sign_in(&owner).await;
    second.ok(&["link", first.name, "--direct", &first.address, "--alarm-after", "1"]).await;
    first.cut(&second).await;
    owner.say(&channel, "north").await;
    there.say(&channel, "south").await;
    second.alarm("site_behind").await;
    assert!(there.finding("site_behind").await.is_some());
    assert!(
        there.api.try_get("/metrics").await.unwrap().text().contains("holdfast_site_alarms{code=\"site_behind\"} 1")
    );
    first.ok(&["link", second.name, "--direct", &second.address]).await;
    assert_eq!(texts(&owner, &channel, 3).await[1..], ["north", "south"]);
    assert_eq!(texts(&there, &channel, 3).await[1..], ["south", "north"]);
    until("the alarms end", async || second.status().await?["alarms"][0].is_null().then_some(())).await;
}

/// The commands in a site's log, except its profile, which it publishes in the background.
fn logged(site: &Site) -> Vec<Command> {
    let entries = holdfast::oplog::dump(&site.server.data().join("log"), 1).unwrap();
    let commands: Vec<_> = entries
        .filter_map(|entry| Envelope::read(&entry.unwrap().payload).ok()?.command)
        .filter(|command| !matches!(command, Command::Site(SiteCommand { action: Some(Action::Publish(_)) })))
        .collect();
    assert!(!commands.is_empty());
    commands
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_import_without_changes_says_so() {
    let (first, _, _) = Site::first().await;
    let (second, folder) = (first.invite("Guangzhou", &[]).await, tempfile::tempdir().unwrap());
    let says_so = async || {
        first.ok(&["export", second.name, text(folder.path())]).await;
        let imported = second.run(&["import", text(folder.path())]).await;
        second.carry_to(&first).await;
        let output = &imported.expect(0).stdout;
        assert_eq!(output.contains("No changes have arrived"), output.contains(": 0 changes"), "{output}");
        output.contains("No changes have arrived")
    };
    until("changes arrive", async || (!says_so().await).then_some(())).await;
    until("none are left", async || says_so().await.then_some(())).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_refused_packet_is_named_and_logs_nothing() {
    let (first, _, _) = Site::first().await;
    let (second, third, folder) =
        (first.invite("Guangzhou", &[]).await, first.invite("Chengdu", &[]).await, tempfile::tempdir().unwrap());
    second.ok(&["export", first.name, text(folder.path())]).await;
    let packet = folder.path().join(&stick::list(folder.path()).unwrap()[0]);
    let whole = std::fs::read(&packet).unwrap();
    let refuses = async |site: &Site, bytes: &[u8], code: &str| {
        let before = logged(site);
        std::fs::write(&packet, bytes).unwrap();
        let refused = site.run(&["import", text(&packet)]).await;
        assert!(refused.expect(1).stdout.contains(code), "{refused:?}");
        assert_eq!(logged(site), before);
    };
    refuses(&first, &whole[..whole.len() - 1], "packet_damaged").await;
    refuses(&first, &[whole.clone(), vec![0; 600_000]].concat(), "packet_too_large").await;
    refuses(&third, &whole, "packet_misaddressed").await;
    first.ok(&["remove", second.name, "--yes"]).await;
    refuses(&first, &whole, "packet_from_removed_site").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sticks_may_be_incomplete_and_need_no_receipt_in_between() {
    let (first, owner, channel) = Site::first().await;
    let (second, folder) = (first.invite("Guangzhou", &[]).await, tempfile::tempdir().unwrap());
    first.carry_to(&second).await;
    second.carry_to(&first).await;
    send_many(&owner, &channel, 3_000).await;
    first.ok(&["export", second.name, text(folder.path())]).await;
    std::fs::write(folder.path().join(&stick::list(folder.path()).unwrap()[20]), b"HFSP").unwrap();
    second.run(&["import", text(folder.path())]).await.expect(1);
    second.alarm("site_gap").await;
    owner.say(&channel, "last").await;
    first.ok(&["export", second.name, text(folder.path())]).await;
    second.ok(&["import", text(folder.path())]).await;
    assert!(stick::list(folder.path()).unwrap().is_empty());
    assert_eq!(texts(&second.sign_in(&owner).await, &channel, 3_002).await[3_001..], ["last"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_folder_recovers_from_a_lost_and_a_damaged_packet() {
    let (first, owner, channel) = Site::first().await;
    let (second, folder) = (first.invite("Guangzhou", &[]).await, tempfile::tempdir().unwrap());
    let sent = send_many(&owner, &channel, 600).await;
    first.ok(&["link", second.name, "--folder", text(folder.path())]).await;
    let names =
        until("packets are written", async || stick::list(folder.path()).ok().filter(|names| names.len() > 4)).await;
    std::fs::remove_file(folder.path().join(&names[1])).unwrap();
    std::fs::write(folder.path().join(&names[3]), b"HFSP").unwrap();
    second.ok(&["link", first.name, "--folder", text(folder.path())]).await;
    assert!(second.alarm("site_refused").await.contains("packet_damaged"));
    first.sync(&second).await;
    assert!(texts(&second.sign_in(&owner).await, &channel, 601).await[1..] == sent);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_on_demand_comes_when_it_is_opened_and_is_then_found_by_its_text() {
    let (first, owner, channel) = Site::first().await;
    let second = first.linked("Guangzhou").await;
    second.ok(&["link", first.name, "--direct", &first.address, "--files-up-to", "0"]).await;
    let (message, reader) =
        (files::send_file(&owner, &channel, "notes.txt", b"zyzzyva").await, second.sign_in(&owner).await);
    texts(&reader, &channel, 2).await;
    first.cut(&second).await;
    files::read(&reader.api, &channel, &message).await.refused(409, "file_not_here");
    first.ok(&["link", second.name, "--direct"]).await;
    assert_eq!(file(&reader, &channel, &message).await, b"zyzzyva");
    until("it is found", async || {
        reader.api.get("/search?q=zyzzyva").await.json()["items"][0].is_object().then_some(())
    })
    .await;
    assert!(reader.finding("files_missing").await.is_none());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_direct_link_says_why_it_is_down() {
    let (first, _, _) = Site::first().await;
    let (second, third) = (first.linked("Guangzhou").await, first.invite("Chengdu", &[]).await);
    let says = async |site: &Site, cause: &str| {
        until(cause, async || site.alarm("site_unreachable").await.contains(cause).then_some(())).await
    };
    for (address, cause) in [
        (&second.address, "another site answers"),
        (&first.server.address(), "sites.listen"),
        (&first.address, "no direct link"),
    ] {
        third.ok(&["link", first.name, "--direct", address]).await;
        says(&third, cause).await;
    }
    first.ok(&["remove", second.name, "--yes"]).await;
    says(&second, "has been removed").await;
}
