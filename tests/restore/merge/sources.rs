//! Which sources a merge reads, and which it refuses.

use holdfast_store::last_copy;

use super::*;
use crate::support::backup::back_up;
use crate::support::damage::{begins, lose_end_later};
use crate::support::pair::open_offline;

async fn refusal(server: &Server, arguments: &[&str]) -> String {
    server.command(&[&["merge"], arguments].concat()).run().await.expect(1).stderr.clone()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_data_of_this_installation_and_a_known_signer_is_merged() {
    let mut machine = Machine::new(Options::plain()).await;
    let (owner, member) = (machine.owner.clone(), machine.member.clone());
    let admin = owner.invite("admin", &[]).await;
    owner.add_backup_target(&machine.path("backups")).await;
    machine.snapshot().await;
    member.say(&member.channel("private", &[]).await, "a secret").await;
    let own = newest_backup(&owner).await;
    let lost = machine.roll_back().await;
    let (server, folder) = (&machine.server, machine.path("other signer"));

    let (mut other, _) = Server::start_set_up(Options::plain()).await;
    other.stop().await;
    assert!(refusal(server, &["--data-dir", text(other.data())]).await.contains("other_installation"));
    assert!(refusal(server, &["--data-dir", text(server.data())]).await.contains("own data directory"));
    assert!(refusal(server, &["--quarantine", "unmerged-none"]).await.contains("unmerged-none"));
    server.command(&["merge", "--target", "disk"]).run().await.expect(2);
    for (data, folder, is_own) in [(other.data(), machine.path("foreign"), false), (&lost, folder, true)] {
        let name = back_up(data, &folder).await.name();
        let source = ["--from", text(&folder), "--backup", &name, "--dry-run"];
        assert!(refusal(server, &source).await.contains("manifest_wrong_signer"));
        let preview =
            crate::restore::restore(&folder, &machine.path("unused")).argument("--dry-run").run().await.json();
        let signer = preview["signer"].as_str().unwrap();
        let named = [&source[..], &["--signer", signer]].concat();
        if is_own {
            assert_eq!(merge(server, &named).await["totals"]["messages"], 1);
        } else {
            assert!(refusal(server, &named).await.contains("other_installation"));
        }
        let body = json!({"directory": folder, "backup": name, "signer": signer});
        admin.api.post("/admin/restore/merge", body).await.refused(403, "forbidden");
    }

    let body = json!({"target": "disk", "backup": own});
    member.api.post("/admin/restore/merge/preview", body.clone()).await.refused(403, "forbidden");
    admin.api.post("/admin/restore/merge/preview", body).await.expect(202);
    let ended = async || Some(admin.api.get("/admin/restore/merge").await.json()).filter(|job| job["state"] == "done");
    let job = until("the preview ends", ended).await;
    let conversation = &job["report"]["conversations"][0];
    assert_eq!((&conversation["name"], &conversation["counts"]["messages"]), (&Value::Null, &json!(1)));
    assert!(!job.to_string().contains("secret") && owner.audited("history.merge").await.is_empty());
    machine.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_waits_for_its_missing_file_unless_that_is_skipped() {
    let mut machine = Machine::new(Options::plain()).await;
    let (owner, channel) = (machine.owner.clone(), machine.channel.clone());
    machine.snapshot().await;
    let found = send_file(&owner, &channel, "found.txt", b"found again").await;
    owner.say(&owner.thread(&channel, 1).await, "about that file").await;
    let upload = crate::support::files::upload(&owner.api, "gone.txt", b"gone for good").await;
    let message = json!({"client_id": client_id(), "body": "with a text", "files": [upload]});
    let gone = owner.api.post(&format!("/channels/{channel}/messages"), message).await.expect(201);
    let lost = machine.roll_back().await;
    std::fs::rename(stored_at(&lost, &found), machine.path("aside")).unwrap();
    std::fs::write(stored_at(&lost, &gone), "damaged bytes").unwrap();

    let source = ["--data-dir", text(&lost)];
    let report = preview_and_merge(&machine.server, &source).await;
    assert_eq!((left_out(&report), &report["keep_source"]), (json!({"file_missing": 3}), &json!(true)));
    assert!(owner.history(&channel).await.is_empty());
    std::fs::rename(machine.path("aside"), stored_at(&lost, &found)).unwrap();
    let report = preview_and_merge(&machine.server, &[&source[..], &["--skip-damaged-files"]].concat()).await;
    assert_eq!((left_out(&report), &report["totals"]["messages"]), (json!({"file_skipped": 1}), &json!(3)));
    assert_eq!(read(&owner.api, &channel, &found).await.text(), "found again");
    machine.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_state_whose_records_the_log_has_lost_is_merged() {
    let mut machine = Machine::new(Options::plain()).await;
    let (owner, channel) = (machine.owner.clone(), machine.channel.clone());
    let lose_end = lose_end_later(machine.server.data());
    let file = send_file(&owner, &channel, "order.txt", b"ordered").await;
    machine.server.stop().await;
    lose_end();
    machine.server.restart().await;
    let listed = owner.api.get("/admin/restore/merge/sources").await.expect(200);
    let name = listed["quarantines"][0].as_str().unwrap();
    let alarm = until("the alarm is raised", async || owner.finding("records_unmerged").await).await;
    assert!(alarm["detail"].as_str().unwrap().contains(&format!("holdfast merge --quarantine {name}")), "{alarm}");
    assert_eq!(preview_and_merge(&machine.server, &["--quarantine", name]).await["totals"]["messages"], 1);
    assert_eq!(read(&owner.api, &channel, &file).await.text(), "ordered");
    machine.server.stop().await;
}

/// Archives a stopped node's log from `fork` on, as a returning node does.
pub(super) fn archive(data: &Path, fork: u64, dir: &Path) {
    std::fs::create_dir_all(dir).unwrap();
    let (node, mut file) = (open_offline(data), std::fs::File::create(dir.join("tail.jsonl")).unwrap());
    holdfast::oplog::archive_tail(node.log(), fork, &mut file).unwrap();
    node.stop(std::time::Duration::ZERO);
}

pub(super) fn last_index(data: &Path) -> u64 {
    holdfast::oplog::read_last_position(&data.join("log")).unwrap().index
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tails_and_logs_in_quarantine_are_merged_as_far_as_their_records_can_be_placed() {
    let mut machine = Machine::new(Options::plain()).await;
    let (owner, member, channel) = (machine.owner.clone(), machine.member.clone(), machine.channel.clone());
    machine.snapshot().await;
    owner.say(&channel, "first tail").await;
    let second_fork = last_index(machine.server.data()) + 1;
    owner.say(&channel, "second tail").await;
    member.say(&channel, "may be deleted").await;
    member.change(&member.say(&channel, "deleted").await, None).await;
    owner.say(&owner.thread(&channel, 1).await, "reply").await;
    let (lost, data) = (machine.roll_back().await, machine.server.data().to_owned());
    owner.say(&channel, "new").await;
    let preview = async |name: &str| {
        let report = merge(&machine.server, &["--quarantine", name, "--dry-run"]).await;
        (report["totals"]["messages"].as_u64().unwrap(), left_out(&report))
    };

    // Nothing has the records before this tail.
    archive(&lost, second_fork, &machine.path("later"));
    let reason = "the history was replaced again";
    last_copy::quarantine(&data, "after-7", reason, &[machine.path("later")]).unwrap();
    assert_eq!(preview("unmerged-after-7").await, (2, json!({"maybe_deleted": 2, "records_unplaced": 2})));
    // Now another tail has them, which begins in the server's own log.
    let (exact, earlier) = (json!({"deleted_in_source": 1}), data.join("quarantine/earlier-tail"));
    archive(&lost, last_index(&machine.path("snapshot")) + 1, &earlier);
    assert_eq!(preview("unmerged-after-7").await, (4, exact.clone()));
    last_copy::quarantine(&data, "refused-7-1", &format!("2 records of {} were not merged", text(&earlier)), &[])
        .unwrap();
    assert_eq!(preview("unmerged-refused-7-1").await, (4, exact.clone()));
    let sources = ["log", "state", "snapshots"].map(|name| lost.join(name));
    let kept = last_copy::quarantine(&data, "7-9", "it cannot be proven where the histories parted", &sources).unwrap();
    assert_eq!(preview("unmerged-7-9").await, (4, exact.clone()));
    std::fs::remove_dir_all(kept.join("state")).unwrap();
    assert_eq!(preview(text(&kept)).await, (4, exact));

    preview_and_merge(&machine.server, &["--quarantine", "unmerged-after-7"]).await;
    assert_eq!(texts(&owner, &channel).await, ["new", "first tail", "second tail", "may be deleted"]);
    machine.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_records_behind_damage_are_merged_and_the_damage_is_counted() {
    let mut machine = Machine::new(Options::plain()).await;
    let (owner, channel) = (machine.owner.clone(), machine.channel.clone());
    machine.snapshot().await;
    owner.say(&channel, "before").await;
    owner.say(&channel, "zqdamaged").await;
    owner.say(&channel, "after").await;
    owner.say(&channel, "zqdamaged at the end").await;
    let lost = machine.roll_back().await;
    let segment = lost.join(format!("log/{:020}.seg", 1));
    let mut bytes = std::fs::read(&segment).unwrap();
    while let Some(at) = bytes.windows(9).position(|window| window == b"zqdamaged") {
        bytes[at] ^= 0x10;
    }
    std::fs::write(segment, bytes).unwrap();
    for derived in ["state", "snapshots"] {
        drop(std::fs::remove_dir_all(lost.join(derived)));
    }
    let report = preview_and_merge(&machine.server, &["--data-dir", text(&lost)]).await;
    assert_eq!((left_out(&report), &report["keep_source"]), (json!({"unreadable": 2}), &json!(true)));
    assert_eq!(texts(&owner, &channel).await, ["before", "after"]);
    machine.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_data_that_a_restore_replaced_is_offered_before_it_is_deleted() {
    let place = tempfile::tempdir().unwrap();
    let mut machine = Machine::new(Options::plain().data(&place.path().join("data"))).await;
    let (channel, backups) = (machine.channel.clone(), machine.path("backups"));
    machine.owner.add_backup_target(&backups).await;
    machine.owner.say(&channel, "after the backup").await;
    machine.server.stop().await;
    crate::restore::restore(&backups, machine.server.data()).argument("--force").run().await.expect(0);
    machine.server.restart().await;
    let owner = machine.owner.log_in_again().await;
    let finding = owner.finding("folders_set_aside").await.unwrap();
    assert!(finding["detail"].as_str().unwrap().contains("legal hold: run `holdfast merge"), "{finding}");
    let listed = owner.api.get("/admin/restore/merge/sources").await.expect(200);
    assert_eq!(listed["data_dirs"], finding["names"]);
    preview_and_merge(&machine.server, &["--data-dir", listed["data_dirs"][0].as_str().unwrap()]).await;
    assert_eq!(texts(&owner, &channel).await, ["after the backup"]);
    machine.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_encrypted_backup_needs_its_key_and_brings_its_files() {
    let mut machine = Machine::new(Options::plain()).await;
    let (owner, channel, key) = (machine.owner.clone(), machine.channel.clone(), machine.path("key"));
    let made = machine.server.command(&["backup", "keygen", "--out", text(&key), "--json"]).run().await.json();
    let recipient = made["public_key"].as_str().unwrap();
    machine.server.command(&["backup", "set", "--recipient", recipient, "--encrypted", "true"]).run().await.expect(0);
    owner.add_backup_target(&machine.path("backups")).await;
    machine.snapshot().await;
    let file = send_file(&owner, &channel, "a.txt", b"content").await;
    let name = newest_backup(&owner).await;
    machine.roll_back().await;
    let source = ["--target", "disk", "--backup", &name];
    assert!(refusal(&machine.server, &source).await.contains("key_missing"));
    preview_and_merge(&machine.server, &[&source[..], &["--key", text(&key)]].concat()).await;
    assert_eq!(read(&owner.api, &channel, &file).await.text(), "content");
    machine.server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_trimmed_log_without_its_state_is_merged_from_its_snapshot() {
    let env = vec![("HOLDFAST_TEST_SMALL_LIMITS".to_owned(), "1".to_owned())];
    let mut machine = Machine::new(Options { env, ..Options::plain() }).await;
    let (owner, channel) = (machine.owner.clone(), machine.channel.clone());
    machine.snapshot().await;
    owner.say(&channel, "only in the snapshot").await;
    let (noise, sent) = (owner.channel("public", &[]).await, last_index(machine.server.data()));
    until("the log is trimmed", async || {
        flood(&owner, &noise, 45).await;
        begins(machine.server.data()).filter(|first| *first > sent)
    })
    .await;
    owner.say(&channel, "in the log").await;
    let lost = machine.roll_back().await;
    std::fs::remove_dir_all(lost.join("state")).unwrap();
    assert_eq!(left_out(&merge(&machine.server, &["--data-dir", text(&lost)]).await), json!({}));
    assert_eq!(texts(&owner, &channel).await, ["only in the snapshot", "in the log"]);
    machine.server.stop().await;
}
