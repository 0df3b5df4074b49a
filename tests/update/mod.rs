//! Updates with the real program on a machine as the installer leaves it: a new version and the way back, every kind of wrong file, a
//! version that does not start, root's helper killed at each of its steps, a pair. Needs root.

mod cluster;
mod machine;
mod pair;
mod releases;

use std::fs::{self, File};
use std::path::Path;
use std::sync::Arc;

use serde_json::json;

use crate::support::{Call, SmallDisk, until};
use machine::{FIRST, Machine, ended, key};
use releases::{Release, small_program};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_version_is_installed_and_the_one_before_can_come_back() {
    let machine = Machine::start().await;
    let channel = machine.owner.channel("public", &[]).await;
    // Keys are replaced by a bundle that an old one has signed.
    let next = machine.path("next-key");
    let keys = format!("{}\n{}\n", machine.line, key(&next, "next").await);
    let bundle = machine.path("holdfast (1).tar.gz");
    let release = Release { version: "0.2.0", program: &small_program(), keys: &keys, system: Some("a kernel") };
    release.pack(&bundle, &[&machine.path("key"), &next]).await;
    let file = bundle.to_str().unwrap();

    // This machine is an appliance: what writes a new system is there.
    let (steps, written) = (machine.path("usr/lib/holdfast/appliance"), machine.path("slot-b"));
    fs::create_dir_all(&steps).unwrap();
    machine::script(&steps.join("system-update"), &format!("cp $1/vmlinuz {}\n", written.display()));

    let refused = machine.holdfast(&["update", "apply", file, "--yes"]).await;
    assert!(refused.expect(1).stderr.contains("update_no_backup"), "{refused:?}");
    let done = machine.holdfast(&["update", "apply", file, "--yes", "--without-backup"]).await;
    assert!(done.expect(0).stdout.contains("0.2.0 is running"), "{done:?}");
    let view = machine.runs("0.2.0").await;
    assert_eq!(
        (&view["before"], &view["accepted"], &view["offered"]),
        (&json!(FIRST), &json!(false), &json!(null)),
        "{view}"
    );
    assert_eq!(fs::read_to_string(machine.path("etc/holdfast/update-keys")).unwrap(), keys);
    assert_eq!((&view["run"]["system"], fs::read_to_string(&written).unwrap().as_str()), (&json!("waits"), "a kernel"));
    assert!(!machine.path("opt/holdfast/0.2.0/system").exists(), "it takes no room twice");
    machine.owner.api.get(&format!("/channels/{channel}")).await.expect(200);
    until("the trail tells of it", async || {
        let trail = machine.owner.api.get("/audit?action=update.").await.expect(200);
        let acts: Vec<_> =
            trail["items"].as_array()?.iter().map(|act| act["action"].as_str().unwrap().to_owned()).collect();
        (acts == ["update.done", "update.begin"]).then_some(())
    })
    .await;

    machine.holdfast(&["update", "rollback", "--yes"]).await.expect(0);
    let view = machine.runs(FIRST).await;
    assert_eq!((&view["before"], &view["accepted"]), (&json!(null), &json!(true)), "{view}");

    // Where there is a place for backups, one is made before.
    let disk = machine.folder("backups");
    let place = json!({"place": {"kind": "directory", "path": disk}});
    machine.owner.api.put("/admin/backups/targets/disk", place).await.expect(200);
    machine.holdfast(&["update", "apply", file, "--yes"]).await.expect(0);
    machine.runs("0.2.0").await;
    let list = machine.owner.api.get("/admin/backups/targets/disk/backups").await.expect(200);
    assert_eq!(list["backups"].as_array().unwrap().len(), 1, "{list}");
    machine.holdfast(&["update", "accept"]).await.expect(0);
    let view = machine.runs("0.2.0").await;
    assert_eq!((&view["before"], &view["accepted"]), (&json!(null), &json!(true)), "{view}");
    machine.owner.api.post("/admin/update/back", json!({})).await.refused(409, "update_no_way_back");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wrong_file_is_refused_and_changes_nothing() {
    let machine = Machine::start().await;
    let good = fs::read(machine.release("0.2.0").await).unwrap();
    let stranger = machine.path("stranger");
    key(&stranger, "release").await;
    let foreign = machine.path("foreign.tar.gz");
    Release { version: "0.2.0", program: Path::new("/bin/true"), keys: &machine.line, system: None }
        .pack(&foreign, &[&stranger])
        .await;
    let mut elsewhere = fs::read("/bin/true").unwrap();
    elsewhere[18] = 0xb7;
    fs::write(machine.path("aarch64"), elsewhere).unwrap();
    let other = machine.release_of("0.3.0", &machine.path("aarch64")).await;
    let text = machine.release_of("0.3.1", Path::new("/etc/passwd")).await;
    let (older, same) = (machine.release("0.0.9").await, machine.release_of(FIRST, Path::new("/bin/true")).await);
    let mut changed = good.clone();
    changed[good.len() / 2] ^= 1;
    let read = |path: &Path| fs::read(path).unwrap();
    let uploads = [
        ("update_signature", read(&foreign)),
        ("update_signature", changed),
        ("update_signature", good[..good.len() * 9 / 10].to_vec()),
        ("update_signature", b"no archive at all".to_vec()),
        ("update_signature", Vec::new()),
        ("update_other_machine", read(&other)),
        ("update_bundle_damaged", read(&text)),
    ];
    for (code, bytes) in uploads {
        let upload = Call::new("PUT", "/api/v1/admin/update/bundle").raw("application/octet-stream", bytes);
        machine.owner.api.send(upload).await.refused(422, code);
        assert_eq!(machine.view().await.unwrap()["offered"], json!(null), "{code}");
    }
    for (code, file) in [("update_older", &older), ("update_same", &same)] {
        let refused = machine.holdfast(&["update", "apply", file.to_str().unwrap(), "--yes", "--without-backup"]).await;
        assert!(refused.expect(1).stderr.contains(code), "{refused:?}");
    }
    let (config, good) = (machine.path("var/lib/holdfast/data/holdfast.toml"), machine.release("0.2.0").await);
    fs::write(&config, fs::read_to_string(&config).unwrap_or_default() + "[sever]\n").unwrap();
    let refused = machine.holdfast(&["update", "apply", good.to_str().unwrap(), "--yes", "--without-backup"]).await;
    assert!(refused.expect(1).stderr.contains("there is no section [sever]"), "{refused:?}");
    // Larger than any bundle, on paper.
    let large = machine.path("large.tar.gz");
    File::create(&large).unwrap().set_len((200 << 20) + 1).unwrap();
    let refused = machine.holdfast(&["update", "apply", large.to_str().unwrap(), "--yes"]).await;
    assert!(refused.expect(1).stderr.contains("at most 200 MB"), "{refused:?}");
    assert_eq!(machine.current(), FIRST);
    machine.runs(FIRST).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_disk_refuses_an_update_or_ends_it_and_nothing_is_changed() {
    let disk = SmallDisk::mount(1_500);
    let root = disk.path().join("root");
    fs::create_dir(&root).unwrap();
    let disk = Arc::new(disk);
    let machine = Machine::start_in(root, Box::new(disk.clone())).await;
    let away = tempfile::tempdir().unwrap();
    let bundle = away.path().join("holdfast-0.2.0.tar.gz");
    let made = machine.release("0.2.0").await;
    fs::copy(&made, &bundle).unwrap();
    fs::remove_file(made).unwrap();
    let upload =
        || Call::new("PUT", "/api/v1/admin/update/bundle").raw("application/octet-stream", fs::read(&bundle).unwrap());
    let nothing_changed = async || {
        assert_eq!(machine.current(), FIRST);
        assert!(!machine.path("opt/holdfast/0.2.0").exists() && !machine.path("opt/holdfast/incoming").exists());
        machine.runs(FIRST).await
    };
    // No room for the file.
    let filler = disk.leave(10);
    machine.owner.api.send(upload()).await.refused(507, "update_no_room");
    assert_eq!(nothing_changed().await["offered"], json!(null));
    // Room for the file, none for what is in it.
    fs::remove_file(&filler).unwrap();
    machine.owner.api.send(upload()).await.expect(200);
    disk.leave(40);
    let wish = json!({"version": "0.2.0", "without_backup": true});
    machine.owner.api.post("/admin/update", wish).await.refused(507, "update_no_room");
    nothing_changed().await;
    // The disk fills up between the check and the work.
    fs::remove_file(&filler).unwrap();
    machine.ask_for("0.2.0", &bundle).await;
    disk.leave(40);
    assert_eq!(ended(machine.helper()).await, Some(0));
    let view = nothing_changed().await;
    assert_eq!(
        (&view["run"]["state"], &view["run"]["error"]["code"]),
        (&json!("failed"), &json!("update_no_room")),
        "{view}"
    );
    // With room it goes on as if nothing had been.
    fs::remove_file(&filler).unwrap();
    machine.ask_for("0.2.0", &bundle).await;
    assert_eq!(ended(machine.helper()).await, Some(0));
    machine.runs("0.2.0").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_version_that_does_not_start_is_left_again() {
    let machine = Machine::start().await;
    let bundle = machine.release_of("0.2.0", Path::new("/bin/false")).await;
    let back = machine.holdfast(&["update", "apply", bundle.to_str().unwrap(), "--yes", "--without-backup"]).await;
    assert!(back.expect(1).stderr.contains("0.2.0 did not become ready"), "{back:?}");
    assert_eq!(machine.current(), FIRST);
    let view = machine.runs(FIRST).await;
    assert_eq!((&view["run"]["state"], &view["before"]), (&json!("went_back"), &json!(null)), "{view}");
    assert!(!machine.path("opt/holdfast/0.2.0").exists(), "nothing of it stays");
    // The next one may be better.
    machine.ask_for("0.2.1", &machine.release("0.2.1").await).await;
    assert_eq!(ended(machine.helper()).await, Some(0));
    machine.runs("0.2.1").await;
    // Also what was followed by the next one within seconds.
    let trail = machine.owner.api.get("/audit?action=update.went_back").await.expect(200);
    assert_eq!(trail["items"].as_array().unwrap().len(), 1, "{trail}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_helper_that_is_killed_at_any_step_is_followed_by_one_that_finishes() {
    let machine = Machine::start().await;
    for (number, step) in ["installing", "switching", "watching"].into_iter().enumerate() {
        let version = format!("0.2.{number}");
        machine.ask_for(&version, &machine.release(&version).await).await;
        if step == "switching" {
            // Between the new link and the restart.
            fs::write(machine.path("kill-helper"), "").unwrap();
        }
        let mut helper = machine.helper();
        if step == "switching" {
            until("the helper was killed", async || helper.try_wait().unwrap()).await;
        } else {
            until("the helper is there", async || (machine.step() == step).then_some(())).await;
            helper.kill().unwrap();
            helper.wait().unwrap();
        }
        assert_eq!(machine.step(), step);
        assert!(machine.path("opt/holdfast/current/bin/holdfast").is_file(), "what is current is whole");
        assert_eq!(ended(machine.helper()).await, Some(0), "after {step}");
        let view = machine.runs(&version).await;
        assert_eq!(view["run"]["state"], "done", "after {step}: {view}");
        assert_eq!(ended(machine.helper()).await, Some(0), "nothing is left to do");
    }
    // On the way back from a version that does not start.
    machine.ask_for("0.3.0", &machine.release_of("0.3.0", Path::new("/bin/false")).await).await;
    let mut helper = machine.helper();
    until("it goes back", async || (machine.step() == "going_back").then_some(())).await;
    helper.kill().unwrap();
    helper.wait().unwrap();
    assert_eq!(ended(machine.helper()).await, Some(0));
    assert_eq!(machine.runs("0.2.2").await["run"]["state"], "went_back");
}
