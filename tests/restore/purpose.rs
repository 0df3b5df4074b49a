//! Every route asks what a restore is for, and the answer arrives with the data.

use std::path::Path;

use holdfast::core::keys::Key;
use holdfast::core::rows::Reference;
use holdfast::core::view::ViewExt as _;
use holdfast_base::ops::restore_purpose::{REPLACEMENT_FILE, is_rehearsal, is_replacement};
use serde_json::{Value, json};

use super::rehearsal::sign_in;
use super::restore;
use crate::support::backup::back_up;
use crate::support::pair::{join, open_offline};
use crate::support::server::{free_port, program};
use crate::support::{Options, PairOptions, Person, Server, SmallDisk, until};

/// Whether the stopped server in `data` is a rehearsal, and whether its last restore is marked as a replacement.
fn marks(data: &Path) -> (bool, bool) {
    let node = open_offline(data);
    let id = node.projection().row::<Reference>(Key::LastRestore).unwrap().unwrap().id;
    node.stop(std::time::Duration::ZERO);
    assert_eq!(data.join(REPLACEMENT_FILE).exists(), is_replacement(data, id), "no mark of an earlier restore is left");
    (is_rehearsal(data), is_replacement(data, id))
}

/// Runs `restore --force` on a terminal, and types `input`. Returns what the terminal showed.
fn on_terminal(repository: &Path, data: &Path, input: &str) -> String {
    let script = "import os, pty, subprocess, sys\n\
                  ours, theirs = pty.openpty()\n\
                  os.write(ours, sys.argv[1].encode())\n\
                  subprocess.run(sys.argv[2:], stdin=theirs, stderr=theirs, timeout=60)\n\
                  sys.stdout.buffer.write(os.read(ours, 65536))";
    let mut command = program(&["python3", "-c", script, input].map(str::to_owned), &[]);
    let output =
        command.args(["restore", "--force", "--from"]).arg(repository).arg("--data").arg(data).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_restore_from_the_command_line_replaces_the_answer_of_the_last() {
    let place = tempfile::tempdir().unwrap();
    let (repository, data) = (place.path().join("repository"), place.path().join("data"));
    let (mut original, _) = Server::start_set_up(Options::plain()).await;
    original.stop().await;
    back_up(original.data(), &repository).await;
    let forced = |data: &Path| restore(&repository, data).argument("--force");

    forced(&data).argument("--rehearsal").argument("--replace-original").run().await.expect(2);
    let shown = on_terminal(&repository, &data, "what?\nrehearsal\n");
    assert!(shown.contains("What is this restore for?"), "{shown}");
    assert_eq!(marks(&data), (true, false));
    forced(&data).argument("--rehearsal").run().await.expect(0);
    assert_eq!(marks(&data), (true, false));
    forced(&data).argument("--replace-original").run().await.expect(0);
    assert_eq!(marks(&data), (false, true));
    let unanswered = forced(&data).run().await.json();
    assert!(unanswered["notes"].to_string().contains("holdfast backup confirm-replacement"), "{unanswered}");
    assert_eq!(marks(&data), (false, false));
    on_terminal(&repository, &data, "replace\n");
    assert_eq!(marks(&data), (false, true));

    for last in ["--yes", "--dry-run"] {
        let refused = forced(original.data()).argument("--rehearsal").argument(last).run().await;
        assert!(refused.expect(1).stderr.contains("rehearsal_over_server"), "{refused:?}");
    }
    assert!(!is_rehearsal(original.data()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_mount_point_gets_the_answer_and_keeps_its_configuration() {
    let (place, disk) = (tempfile::tempdir().unwrap(), SmallDisk::mount(512));
    let (mut original, _) = Server::start_set_up(Options::plain()).await;
    original.stop().await;
    back_up(original.data(), place.path()).await;
    let (data, config) = (disk.path(), disk.path().join("holdfast.toml"));
    std::fs::write(&config, "# this machine\n").unwrap();
    for (flag, marked) in
        [("--rehearsal", (true, false)), ("--replace-original", (false, true)), ("--yes", (false, false))]
    {
        restore(place.path(), data).argument("--force").argument(flag).run().await.expect(0);
        assert_eq!(marks(data), marked, "{flag}");
        assert_eq!(std::fs::read_to_string(&config).unwrap(), "# this machine\n");
    }
}

/// Restores the running server, and waits until it has started again.
async fn restore_running(server: &Server, owner: &Person, purpose: Value) -> Value {
    let owner = sign_in(server, owner).await;
    let asked = json!({"target": "disk", "organisation": "Tide & Sons", "purpose": purpose});
    owner.api.post("/admin/restore/server", asked).await.expect(202);
    until("the server has started again", async || {
        (owner.api.try_get("/api/v1/me").await.ok()?.status == 401).then_some(())
    })
    .await;
    server.api().get("/server").await.expect(200)["rehearsal"].clone()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_setup_page_starts_a_rehearsal_and_the_console_ends_it_only_when_told() {
    let backups = tempfile::tempdir().unwrap();
    let (mut original, owner) = Server::start_set_up(Options::plain()).await;
    owner.add_backup_target(backups.path()).await;
    let asked = json!({"target": "disk", "organisation": "Tide & Sons", "purpose": "rehearsal"});
    owner.api.post("/admin/restore/server", asked).await.refused(409, "rehearsal_over_server");
    original.stop().await;

    let mut options = Options::plain();
    options.site.port = free_port();
    let mut spare = Server::start(options).await;
    let place = json!({"kind": "directory", "path": backups.path()});
    let asked = json!({"token": spare.setup_token(), "place": place, "purpose": "rehearsal"});
    spare.api().post("/setup/restore", asked).await.expect(202);
    let info = until("the server has started again", async || {
        Some(spare.api().try_get("/api/v1/server").await.ok()?.json()).filter(|info| info["set_up"] == true)
    })
    .await;
    assert_eq!(info["rehearsal"], true);
    assert_eq!(restore_running(&spare, &owner, Value::Null).await, true);
    assert_eq!(restore_running(&spare, &owner, json!("replacement")).await, Value::Null);
    spare.stop().await;
    assert_eq!(marks(spare.data()), (false, true));
    spare.start_again().await;
    assert_eq!(restore_running(&spare, &owner, Value::Null).await, Value::Null);
    spare.stop().await;
    assert_eq!(marks(spare.data()), (false, false));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_forced_restore_of_a_node_of_a_pair_says_what_it_causes() {
    let (pair, backups) = (PairOptions::alone(), tempfile::tempdir().unwrap());
    let (mut active, owner) = Server::start_set_up(pair.server(0)).await;
    let mut standby = join(&active, pair.server(1)).await;
    owner.add_backup_target(backups.path()).await;
    standby.stop().await;
    let (forced, cause) =
        (|| restore(backups.path(), standby.data()).argument("--force"), "both sides accept messages");

    let preview = forced().argument("--dry-run").run().await.json();
    assert!(preview["warnings"].to_string().contains(cause), "{preview}");
    let shown = on_terminal(backups.path(), standby.data(), "replace\nno\n");
    assert!(shown.contains(cause) && shown.contains("nothing was done"), "{shown}");
    assert!(standby.data().join("pair/settings.bin").exists());
    let script = forced().run().await;
    assert!(script.expect(0).stderr.contains(cause), "{script:?}");
    assert!(!forced().run().await.expect(0).stderr.contains(cause), "it is a single server now");
    active.stop().await;
}
