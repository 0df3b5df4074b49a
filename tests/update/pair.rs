//! A pair gets a new version: the standby first, then the active, which hands over. People write all the time.

use std::fs;
use std::path::Path;
use std::process::Child;

use holdfast::core::command::LEVEL;
use serde_json::json;

use crate::support::load::Senders;
use crate::support::{Call, Load, Pair, PairOptions, Server, Site, until};
use crate::update::machine::{FIRST, ended, install, key, script, start_helper};
use crate::update::releases::{Release, small_program};

/// What a service manager does: starts the server again when the helper has stopped it.
async fn followed(node: &mut Server, mut helper: Child) {
    while helper.try_wait().unwrap().is_none() {
        if !node.runs() {
            let _ = node.wait_exit(std::time::Duration::from_secs(1)).await;
            node.start_again().await;
        }
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    assert_eq!(ended(helper).await, Some(0));
}

/// The rest of an installation, once it is known where the data is.
pub(super) fn let_restart(root: &Path, data: &Path) {
    let (restart, data) = (root.join("restart"), data.display());
    let text = format!(
        "pid=$(cat {data}/run/lock); kill -TERM $pid\n\
         while [ -e /proc/$pid/exe ] && [ \"$(cut -d' ' -f3 /proc/$pid/stat)\" != Z ]; do sleep 0.05; done\n"
    );
    script(&restart, &text);
    let settings = format!("restart={}\ndata={data}\nwindow_seconds=20\n", restart.display());
    fs::write(root.join("etc/holdfast/update.conf"), settings).unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_standby_comes_first_and_nobody_misses_a_message() {
    let place = tempfile::Builder::new().prefix("holdfast-pair-").tempdir().unwrap();
    let roots = ["a", "b"].map(|name| place.path().join(name));
    let signing = place.path().join("key");
    let line = key(&signing, "release").await;
    let mut options = PairOptions::default();
    for (root, site) in roots.iter().zip(&mut options.sites) {
        install(root, &line);
        *site = Site::default().runs(&root.join("opt/holdfast/current/bin/holdfast"));
    }
    let mut pair = Pair::start(options).await;
    for (root, node) in roots.iter().zip(&pair.nodes) {
        let_restart(root, node.data());
    }
    let bundle = place.path().join("new.tar.gz");
    Release { version: "0.2.0", program: &small_program(), keys: &line, system: None }.pack(&bundle, &[&signing]).await;
    let bytes = fs::read(&bundle).unwrap();
    let wish = json!({"version": "0.2.0", "without_backup": true});
    for index in [0, 1] {
        let upload = Call::new("PUT", "/api/v1/admin/update/bundle").raw("application/octet-stream", bytes.clone());
        pair.api(index, &pair.owner).send(upload).await.expect(200);
    }
    pair.api(0, &pair.owner).post("/admin/update", wish.clone()).await.refused(409, "update_standby_first");

    let load = Load::start(&pair.endpoints(), &pair.owner, (&pair.channel, Senders::default()));
    for index in [1, 0] {
        let api = pair.api(index, &pair.owner);
        api.post("/admin/update", wish.clone()).await.expect(202);
        until("the helper is wanted", async || {
            roots[index].join("var/lib/holdfast/update/wanted.json").exists().then_some(())
        })
        .await;
        followed(&mut pair.nodes[index], start_helper(&roots[index])).await;
        let view = pair.api(index, &pair.owner).get("/admin/update").await.expect(200);
        assert_eq!((&view["version"], &view["before"]), (&json!("0.2.0"), &json!(FIRST)), "{view}");
        load.until_more(20).await;
        pair.protected().await;
    }
    let book = load.stop().await;
    eprintln!("the longest silence: {:?}", book.silence());

    let active = pair.active().await;
    assert_eq!(active, 1, "the first one has handed over");
    let api = pair.api(active, &pair.owner);
    until("the trail tells of both nodes", async || {
        let trail = api.get("/audit?action=update.done").await.expect(200);
        let mut nodes: Vec<_> =
            trail["items"].as_array()?.iter().map(|act| act["target_id"].as_str().unwrap().to_owned()).collect();
        nodes.sort();
        (nodes == ["1", "2"]).then_some(())
    })
    .await;
    let held = || async { api.get("/admin/pair").await.expect(200)["settings"]["level_held"].clone() };
    assert_ne!(held().await, json!(null), "the way back is open");
    assert_eq!(api.post("/admin/update/accept", json!({})).await.expect(200)["accepted"], true);
    assert_eq!(held().await, json!(null));
    // A rollback leaves a hold at the running version's own level, which holds nothing back.
    pair.nodes[active].command(&["pair", "set", "--level-held", &LEVEL.to_string()]).run().await.expect(0);
    assert_eq!(held().await, json!(LEVEL));
    assert_eq!(api.get("/admin/update").await.expect(200)["accepted"], true);
    pair.finish().await;
}
