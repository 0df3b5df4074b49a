//! What only one node has, a policy or a backup target, is named, backed up and not lost with that node.

use std::path::Path;

use serde_json::{Value, json};

use super::operation::refuse;
use crate::support::pair::{self, admin_get};
use crate::support::raft::{self, Cluster, listed, with_fixed_port};
use crate::support::{Command, Options, Server, until};

const STRICT: &str = "[auth]\npassword_chars_min = 18\n";

/// Waits until the text of an alarm, which is empty without the alarm, is as wanted.
async fn until_alarm(node: &Server, code: &str, is_wanted: impl Fn(&str) -> bool) {
    until(code, async || {
        let overview = admin_get(node.data(), "/api/v1/admin/overview").await?;
        assert!(!overview.to_string().contains("PRIVATE KEY"));
        let found = overview["findings"].as_array()?.iter().find(|finding| finding["code"] == code);
        is_wanted(found.map_or("", |finding| finding["detail"].as_str().unwrap())).then_some(())
    })
    .await;
}

fn names_both(text: &str) -> bool {
    text.contains("18 on node 1") && text.contains("tls/installed.pem is not set on nodes 2, 3")
}

pub(super) async fn run(node: &Server, arguments: &[&str]) -> String {
    node.command(arguments).run().await.expect(0).stdout.clone()
}

fn assert_has_policy(data: &Path, first: &Server) {
    let installed = |data: &Path| std::fs::read(data.join("tls/installed.pem")).unwrap();
    assert!(installed(data) == installed(first.data()));
    assert_eq!(std::fs::read_to_string(data.join("holdfast.toml")).unwrap(), STRICT);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_policy_of_a_replaced_node_is_named_backed_up_and_adopted() {
    let mut cluster =
        Cluster::start_with(vec![Options::default().config(STRICT), Options::default(), Options::default()]).await;
    let made = rcgen::generate_simple_self_signed(["chat.test".to_owned()]).unwrap();
    let upload = json!({"chain_pem": made.cert.pem(), "key_pem": made.signing_key.serialize_pem()});
    cluster.owner.api.put("/admin/certificate", upload).await.expect(200);
    for node in &cluster.nodes {
        until_alarm(node, "policy_differs", names_both).await;
    }
    refuse(&cluster.nodes[1], &["config", "discard", "1"], "policy_not_found").await;

    // The new node never meets node 1.
    cluster.nodes[0].kill9();
    let leader = cluster.leader().await;
    let made = cluster.nodes[leader].command(&["cluster", "replace", "1", "--json"]).run().await.json();
    cluster.nodes.push(Server::prepare(with_fixed_port(Options::default())));
    raft::join_with(&mut cluster.nodes[3], made["invitation"].as_str().unwrap()).await;
    until_alarm(&cluster.nodes[3], "policy_left_behind", names_both).await;
    cluster.protected().await;
    a_backup_has_it(&cluster.nodes[3], &cluster.nodes[0]).await;

    run(&cluster.nodes[3], &["config", "adopt", "1"]).await;
    assert_has_policy(cluster.nodes[3].data(), &cluster.nodes[0]);
    run(&cluster.nodes[1], &["config", "discard", "1"]).await;
    until_alarm(&cluster.nodes[2], "policy_left_behind", str::is_empty).await;
}

async fn a_backup_has_it(maker: &Server, first: &Server) {
    let place = tempfile::tempdir().unwrap();
    let [folder, key, data] = ["backups", "key", "restored"].map(|name| place.path().join(name).display().to_string());
    std::fs::create_dir(&folder).unwrap();
    let printed = run(maker, &["backup", "keygen", "--out", &key]).await;
    let public = printed.split_whitespace().find(|word| word.starts_with("age1")).unwrap();
    run(maker, &["backup", "set", "--recipient", public, "--encrypted", "true"]).await;
    run(maker, &["backup", "target", "add", "share", "--directory", &folder]).await;
    run(maker, &["backup", "now"]).await;
    let restored = Command::new(&["restore", "--from", &folder, "--key", &key, "--data", &data]).run().await;
    assert!(restored.expect(0).stdout.contains("auth.password_chars_min = 18"), "{restored:?}");
    assert_has_policy(Path::new(&data), first);

    // A machine that keeps its own configuration says what it lacks.
    let mut single = Server::prepare(Options::default().data(Path::new(&data)).config("[auth]\n"));
    single.start_again().await;
    until_alarm(&single, "policy_left_behind", |text| text.contains("18 on node 1")).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_standby_adopts_the_policy_and_revokes_an_invitation() {
    let (active, _) = Server::start_set_up(with_fixed_port(Options::plain().config(STRICT))).await;
    let mut standby = pair::join(&active, with_fixed_port(Options::plain())).await;
    for node in [&active, &standby] {
        until_alarm(node, "policy_differs", |text| text.contains("on node 2 but 18 on node 1")).await;
    }
    let made = active.command(&["pair", "invite", "--witness", "--json"]).run().await.json();
    run(&standby, &["pair", "revoke", made["id"].as_str().unwrap()]).await;
    assert!(run(&active, &["pair", "invitations"]).await.starts_with("No open invitations."));
    run(&standby, &["config", "adopt", "1"]).await;
    standby.stop().await;
    standby.start_again().await;
    until_alarm(&active, "policy_differs", str::is_empty).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_target_that_only_one_node_reaches_is_served_by_it() {
    // Each node has its own working directory, so that one path leads to different folders.
    let homes = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let in_home = |home: &tempfile::TempDir| {
        let mut options = Options::plain();
        options.site.launcher = ["env", "-C", home.path().to_str().unwrap()].map(str::to_owned).into();
        options
    };
    let cluster = Cluster::start_with(homes.iter().map(in_home).collect()).await;
    let is_named = |status: &Value| listed(status)[1]["makes_backups"] == true;
    cluster.until_status(0, "node 2 makes the backups", is_named).await;
    std::fs::create_dir(homes[0].path().join("share")).unwrap();
    let (api, target) = (&cluster.owner.api, json!({"place": {"kind": "directory", "path": "/proc/self/cwd/share"}}));
    api.put("/admin/backups/targets/share", target).await.expect(200);
    run(&cluster.nodes[0], &["backup", "set", "--full", "weekly sun 02:00"]).await;
    let maker =
        async || api.get("/admin/backups/targets/share/backups").await.expect(200)["backups"][0]["node"].as_u64();
    assert_eq!(until("a scheduled backup is made", maker).await, 1);
    until_alarm(&cluster.nodes[1], "target_unreachable", |text| text.contains("node 1 reaches the target")).await;
}
