//! What an operator does with a cluster: create, inspect, transfer, grow, shrink, replace, recover, back up and restore.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use holdfast::bench::client::{Endpoint, Trust};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};

use crate::support::files::{read, send_file};
use crate::support::people::{client_id, log_in, setup_body};
use crate::support::raft::{self, Cluster, listed, with_fixed_port};
use crate::support::server::free_port_range;
use crate::support::{Api, Call, Command, Options, PASSWORD, Person, Server, Ws, pair, positions, until};

/// Runs a command that must be refused with this code.
pub(super) async fn refuse(server: &Server, arguments: &[&str], code: &str) {
    let done = server.command(arguments).run().await;
    assert!(done.expect(1).stderr.contains(code), "{arguments:?}: {done:?}");
}

/// Runs a command, and returns its text, which must not speak of a pair's roles.
async fn print(server: &Server, arguments: &[&str]) -> String {
    let text = server.command(arguments).run().await.expect(0).stdout.clone();
    assert!(!text.contains("standby") && !text.contains("witness"), "{arguments:?}: {text}");
    text
}

/// The numbers of the voters, and of all nodes.
fn membership(status: &Value) -> (Vec<u64>, Vec<u64>) {
    let numbers = |only_voters: bool| {
        let nodes = listed(status).iter().filter(|node| node["voter"] == true || !only_voters);
        nodes.map(|node| node["number"].as_u64().unwrap()).collect()
    };
    (numbers(true), numbers(false))
}

/// Waits until exactly these nodes are members, all vote, and the cluster is protected.
async fn until_members(cluster: &Cluster, index: usize, numbers: &[u64]) {
    let wanted = (numbers.to_vec(), numbers.to_vec());
    cluster.until_status(index, &format!("the voters are {numbers:?}"), |status| membership(status) == wanted).await;
    cluster.protected().await;
}

pub(super) async fn until_finding(person: &Person, code: &str) -> Value {
    until(code, async || person.finding(code).await).await
}

async fn bodies(person: &Person, channel: &str) -> Vec<Value> {
    person.history(channel).await.into_iter().map(|mut message| message["body"].take()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_is_inspected_grown_shrunk_and_repaired() {
    let mut cluster = Cluster::start(3).await;
    let file = send_file(&cluster.owner, &cluster.channel, "plan.txt", b"the plan").await;
    status_and_monitoring_know_the_cluster(&cluster).await;
    impossible_requests_change_nothing(&cluster).await;
    invitations_are_listed_and_revoked_on_any_node(&cluster).await;
    the_leadership_is_transferred(&cluster).await;
    it_grows_to_five_and_shrinks_to_three(&mut cluster).await;
    a_dead_node_is_replaced(&mut cluster).await;
    let newest = cluster.person(cluster.nodes.len() - 1, &cluster.owner);
    assert_eq!(read(&newest.api, &cluster.channel, &file).await.text(), "the plan");
    for action in ["pair.invited", "pair.joined", "pair.switchover", "pair.left"] {
        until(action, async || newest.audited(action).await.pop()).await;
    }
    let invited = newest.audited("pair.invited").await;
    assert!(invited.iter().all(|act| act["address"] != "system"), "{invited:?}");
    cluster.assert_same().await;
}

async fn status_and_monitoring_know_the_cluster(cluster: &Cluster) {
    let follower = cluster.follower().await;
    let (node, owner) = (&cluster.nodes[follower], cluster.person(follower, &cluster.owner));
    for arguments in [&["cluster", "status"][..], &["status"]] {
        let is_protected = |text: &String| text.starts_with("Protected");
        let text = until("it is protected", async || Some(print(node, arguments).await).filter(is_protected)).await;
        assert_eq!((text.matches(" leader").count(), text.matches(" follower").count()), (1, 2), "{text}");
    }
    let checks = print(node, &["doctor"]).await;
    assert_eq!(checks.matches("cluster_node").count(), 2, "{checks}");
    assert!(checks.contains("3 of 3 nodes"), "{checks}");
    let metrics = owner.api.try_get("/metrics").await.unwrap().text();
    assert!(metrics.contains("\nholdfast_cluster_voters 3\n"), "{metrics}");
    let overview = owner.api.get("/admin/overview").await.expect(200);
    assert!(!overview["findings"].to_string().contains("standby"), "{overview}");
    let bundle = String::from_utf8_lossy(&owner.api.get("/admin/support").await.body).into_owned();
    for number in 1..=3 {
        let status = owner.api.get(&format!("/admin/cluster?node={number}")).await.expect(200);
        assert_eq!(status["member"], number);
        assert!(bundle.contains(&format!("node-{number}/status.json")), "the support bundle lacks node {number}");
    }
    owner.api.get("/admin/cluster?node=9").await.refused(404, "pair_member_not_found");
}

async fn impossible_requests_change_nothing(cluster: &Cluster) {
    let node = &cluster.nodes[cluster.follower().await];
    let settings = async || cluster.owner.api.get("/admin/pair").await.expect(200)["settings"].clone();
    let before = settings().await;
    let requests: [(&[&str], &str); 12] = [
        (&["cluster", "create"], "cluster_exists"),
        (&["cluster", "remove", "3"], "cluster_even_voters"),
        (&["cluster", "remove", "8", "9"], "cluster_node_not_found"),
        (&["cluster", "replace", "9"], "cluster_node_not_found"),
        (&["cluster", "transfer", "9"], "cluster_node_not_found"),
        (&["cluster", "recover", "--force"], "cluster_has_majority"),
        (&["pair", "invite", "--witness"], "cluster_no_witness"),
        (&["pair", "invite"], "cluster_not_pair"),
        (&["pair", "leave", "--yes", "--force", "3"], "cluster_not_pair"),
        (&["pair", "set", "--auto-promote", "false"], "cluster_not_pair"),
        (&["switchover"], "cluster_not_pair"),
        (&["promote", "--force", "--yes"], "cluster_not_pair"),
    ];
    for (arguments, code) in requests {
        refuse(node, arguments, code).await;
    }
    let api = &cluster.owner.api;
    api.post("/admin/cluster/recovery", json!({"force": true})).await.refused(409, "cluster_has_majority");
    api.post("/admin/cluster/remove", json!({"nodes": []})).await.refused(400, "invalid_body");
    api.post("/admin/cluster/zone", json!({"nodes": [1], "zone": "2"})).await.refused(400, "invalid_body");
    api.post("/admin/update", json!({"version": "9.0.0"})).await.refused(409, "update_not_managed");
    assert_eq!(settings().await, before);
    until_members(cluster, 0, &[1, 2, 3]).await;
}

async fn invitations_are_listed_and_revoked_on_any_node(cluster: &Cluster) {
    let made = cluster.nodes[1].command(&["cluster", "replace", "3", "--json"]).run().await.json();
    let (id, owner) = (made["id"].as_str().unwrap(), &cluster.owner);
    let open = json!({"id": id, "node": 2, "role": "node", "replaces": 3, "expires_ms": made["expires_ms"]});
    assert_eq!(
        owner.api.get("/admin/cluster/invitations").await.expect(200),
        json!({"items": [open], "unanswered": []})
    );
    assert!(print(&cluster.nodes[2], &["cluster", "invitations"]).await.contains("replacement of node 3"));
    print(&cluster.nodes[2], &["cluster", "revoke", id]).await;
    refuse(&cluster.nodes[1], &["cluster", "revoke", id], "invitation_not_found").await;
    let join = ["cluster", "join", "--yes", made["invitation"].as_str().unwrap()];
    refuse(&Server::prepare(with_fixed_port(Options::plain())), &join, "invitation").await;
    cluster.protected().await;
    for (action, member, text) in [
        ("pair.invited", 3, format!("invitation {id} for the replacement of node 3")),
        ("pair.cluster_changed", 2, format!("invitation {id} of node 2 is revoked")),
        ("pair.cluster_changed", 3, "node 3 is no longer to be replaced".to_owned()),
    ] {
        let record =
            until(&text, async || owner.audited(action).await.into_iter().find(|act| act["after"]["text"] == text))
                .await;
        assert_eq!(record["after"]["member"], member);
    }
}

async fn the_leadership_is_transferred(cluster: &Cluster) {
    let follower = cluster.follower().await;
    let number = follower + 1;
    let api = cluster.person(follower, &cluster.owner).api;
    let mut socket = Ws::open_at(api.endpoint(), Some(api.token()), "?history=").await.unwrap();
    let before = socket.ask(json!({"op": "hello"})).await;
    let answer = cluster.nodes[follower].command(&["cluster", "transfer", "--json", &number.to_string()]).run().await;
    assert_eq!(answer.json()["leader"], number);
    cluster.protected().await;
    let mut after = socket.event("history").await;
    after["pos"] = socket.ask(json!({"op": "ping"})).await["pos"].take();
    assert_ne!(after["history"], before["history"]);
    for node in 0..3 {
        for cursor in [&before, &after] {
            positions::expect(&cluster.person(node, &cluster.owner).api, cursor, true).await;
        }
    }
    let answer = cluster.owner.api.post("/admin/cluster/transfer", json!({})).await.expect(200);
    assert!((1..=3).contains(&answer["leader"].as_u64().unwrap()), "{answer}");
    cluster.protected().await;
}

async fn it_grows_to_five_and_shrinks_to_three(cluster: &mut Cluster) {
    // A replacement that nobody joins for is cancelled by the next invitation.
    print(&cluster.nodes[1], &["cluster", "replace", "3"]).await;
    cluster.until_status(1, "node 3 is leaving", |status| listed(status)[2]["leaving"] == true).await;
    // The fourth joins on its setup page, and stays a learner.
    let fourth = Server::start(with_fixed_port(Options::plain())).await;
    let invitation = raft::invite(&cluster.nodes[1]).await;
    let request = json!({"token": fourth.setup_token(), "kind": "standby", "invitation": invitation});
    assert_eq!(fourth.api().post("/setup/join", request).await.expect(200)["member"], 4);
    cluster.nodes.push(fourth);
    let status = cluster.until_status(3, "the learner serves", |status| status["serves"] == true).await;
    assert_eq!(membership(&status), (vec![1, 2, 3], vec![1, 2, 3, 4]));
    cluster.nodes.push(raft::join(&cluster.nodes[2], Options::plain()).await);
    until_members(cluster, 0, &[1, 2, 3, 4, 5]).await;

    print(&cluster.nodes[0], &["cluster", "remove", "2", "5"]).await;
    until_members(cluster, 0, &[1, 3, 4]).await;
    cluster.until_status(1, "the removed node knows it", |status| status["condition"] == "refused").await;
    let ready = cluster.nodes[1].api().try_get("/readyz").await.unwrap().expect(503);
    assert_eq!(ready["reasons"], json!(["not_active", "cluster_refused"]));
    let removed = cluster.person(1, &cluster.owner);
    until("it serves no reads", async || (removed.api.get("/me").await.status == 503).then_some(())).await;
    refuse(&cluster.nodes[1], &["cluster", "recover"], "this node was removed").await;
    cluster.nodes[1].stop().await;
    refuse(&cluster.nodes[1], &["cluster", "recover"], "this node was removed").await;
    cluster.nodes[4].stop().await;
}

async fn a_dead_node_is_replaced(cluster: &mut Cluster) {
    cluster.nodes[2].kill9();
    let finding = until_finding(&cluster.owner, "cluster_node_down").await;
    assert!(finding["names"].to_string().contains("(3)"), "{finding}");
    let checks = print(&cluster.nodes[2], &["doctor"]).await;
    assert_eq!(checks.matches("answers in").count(), 2, "the stopped node reaches the others: {checks}");
    cluster.leader().await;
    cluster.until_status(0, "it serves", |status| status["serves"] == true).await;
    let made = cluster.nodes[0].command(&["cluster", "replace", "3", "--json"]).run().await.json();
    // The machine that was removed returns with its old data.
    raft::join_with(&mut cluster.nodes[4], made["invitation"].as_str().unwrap()).await;
    until_members(cluster, 0, &[1, 4, 6]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_a_majority_reading_goes_on_and_a_forced_recovery_takes_the_old_nodes_back() {
    let mut cluster = Cluster::start(3).await;
    let (channel, owner) = (cluster.channel.clone(), cluster.owner.clone());
    owner.say(&channel, "on all three").await;
    cluster.nodes[0].stop().await;
    refuse(&cluster.nodes[0], &["cluster", "recover", "--force"], "nothing needs to be forced").await;
    let second = cluster.leader().await;
    cluster.person(second, &owner).say(&channel, "on the lost majority").await;
    let lost = positions::current(&cluster.person(second, &owner).api).await;
    // The lost majority's settings get a higher version than the recovered cluster's will have.
    for _ in 0..3 {
        let learner = raft::join(&cluster.nodes[second], Options::plain()).await;
        let number = raft::cluster_status(learner.data()).await.unwrap()["member"].to_string();
        cluster.until_status(second, "it is a learner", |status| listed(status).len() == 4).await;
        let remove = async || cluster.nodes[second].command(&["cluster", "remove", &number]).run().await;
        until("it is marked", async || remove().await.stderr.is_empty().then_some(())).await;
        cluster.until_status(second, "it is removed", |status| listed(status).len() == 3).await;
    }
    cluster.nodes[1].kill9();
    cluster.nodes[2].kill9();

    let stopped = cluster.nodes[0].command(&["cluster", "recover", "--json"]).run().await.json();
    assert_eq!(stopped["removed"], json!([2, 3]), "{stopped}");
    cluster.nodes[0].start_again().await;
    cluster.until_status(0, "it is read only", |status| status["condition"] == "read_only").await;
    assert_eq!(bodies(&owner, &channel).await, ["on all three"]);
    let message = pair::message(&client_id(), "refused");
    owner.api.post(&format!("/channels/{channel}/messages"), message).await.refused(503, "not_active");
    assert_eq!(
        owner.api.try_get("/readyz").await.unwrap().expect(503)["reasons"],
        json!(["not_active", "cluster_read_only"])
    );
    assert_eq!(until_finding(&owner, "cluster_read_only").await["level"], "critical");

    let preview = print(&cluster.nodes[0], &["cluster", "recover"]).await;
    assert!(preview.contains("lost") && preview.contains("--force"), "{preview}");
    assert_eq!(cluster.status(0).await.unwrap()["condition"], "read_only", "a preview changes nothing");
    print(&cluster.nodes[0], &["cluster", "recover", "--force"]).await;
    owner.say(&channel, "after the recovery").await;
    positions::overtake(&owner, &owner.channel("public", &[]).await, &lost).await;
    positions::expect(&owner.api, &lost, false).await;
    until_finding(&owner, "cluster_too_small").await;
    until("the recovery is audited", async || owner.audited("pair.promoted_by_force").await.pop()).await;
    the_old_majority_raises_an_alarm_on_both_sides(&mut cluster).await;

    for index in [1, 2] {
        let invitation = raft::invite(&cluster.nodes[0]).await;
        raft::join_with(&mut cluster.nodes[index], &invitation).await;
    }
    until_members(&cluster, 0, &[1, 4, 5]).await;
    until("the alarm ends", async || owner.finding("cluster_split").await.is_none().then_some(())).await;
    until("the lost message is resubmitted", async || (bodies(&owner, &channel).await.len() >= 3).then_some(())).await;
    assert_eq!(bodies(&owner, &channel).await, ["on all three", "after the recovery", "on the lost majority"]);
    its_backup_restores_to_a_single_server(&cluster).await;
    cluster.assert_same().await;
}

async fn the_old_majority_raises_an_alarm_on_both_sides(cluster: &mut Cluster) {
    for node in &mut cluster.nodes[1..] {
        node.start_again().await;
    }
    for (index, others) in [(0, json!(["2", "3"])), (2, json!(["1"]))] {
        cluster.until_status(index, "it serves", |status| status["serves"] == true).await;
        let finding = until_finding(&cluster.person(index, &cluster.owner), "cluster_split").await;
        assert_eq!((&finding["level"], &finding["names"]), (&json!("critical"), &others));
    }
    cluster.nodes[1..].iter_mut().for_each(Server::kill9);
}

async fn its_backup_restores_to_a_single_server(cluster: &Cluster) {
    let (channel, place) = (&cluster.channel, tempfile::tempdir().unwrap());
    let file = send_file(&cluster.owner, channel, "plan.txt", b"the plan").await;
    let (folder, data) = (place.path().join("backups"), place.path().join("restored"));
    std::fs::create_dir(&folder).unwrap();
    cluster.owner.add_backup_target(&folder).await;
    cluster.owner.channel("public", &[]).await;
    let lost = positions::current(&cluster.owner.api).await;
    let arguments = ["restore", "--from", folder.to_str().unwrap(), "--data", data.to_str().unwrap()];
    Command::new(&arguments).run().await.expect(0);

    let mut single = Server::start(with_fixed_port(Options::plain().data(&data))).await;
    let signed_in = log_in(&single.api(), &cluster.owner.username, PASSWORD).await.expect(200);
    let owner = Person::from_answer(&single.api(), &signed_in);
    owner.api.get("/admin/cluster").await.refused(404, "cluster_none");
    assert_eq!(bodies(&owner, channel).await, bodies(&cluster.owner, channel).await);
    assert_eq!(read(&owner.api, channel, &file).await.text(), "the plan");
    owner.say(channel, "alone").await;
    positions::overtake(&owner, channel, &lost).await;
    positions::expect(&owner.api, &lost, false).await;
    print(&single, &["cluster", "create"]).await;
    owner.say(channel, "a cluster again").await;
    single.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_single_server_a_pair_and_another_cluster_refuse_what_is_not_theirs() {
    let (first, owner) = Server::start_set_up(with_fixed_port(Options::plain())).await;
    for command in ["status", "invite", "transfer", "recover"] {
        refuse(&first, &["cluster", command], "cluster_none").await;
    }
    assert_eq!(owner.api.get("/admin/pair").await.expect(200)["settings"], Value::Null, "no pair was started");
    let mut standby = pair::join(&first, with_fixed_port(Options::plain())).await;
    refuse(&first, &["cluster", "create"], "cluster_from_pair").await;
    standby.kill9();
    first.command(&["pair", "leave", "--yes", "--force"]).run().await.expect(0);
    print(&first, &["cluster", "create"]).await;

    let (mut other, _) = Server::start_set_up(with_fixed_port(Options::plain())).await;
    print(&other, &["cluster", "create"]).await;
    let invitation = raft::invite(&first).await;
    let join = ["cluster", "join", "--yes", &invitation];
    refuse(&other, &join, "another installation").await;
    other.stop().await;
    refuse(&other, &join, "another installation").await;
    other.restart().await;
    for server in [&first, &other] {
        assert_eq!(membership(&raft::cluster_status(server.data()).await.unwrap()), (vec![1], vec![1]));
    }
}

/// The demo's process, which is interrupted when this is dropped.
struct Demo(std::process::Child);

impl Drop for Demo {
    fn drop(&mut self) {
        let _ = kill_process(Pid::from_child(&self.0), Signal::INT);
        let _ = self.0.wait();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_demo_prints_a_setup_link_that_works_and_leaves_nothing_behind() {
    let is_free = |port: u16| std::net::TcpListener::bind(("127.0.0.1", port)).is_ok();
    let base = free_port_range(6);
    let scratch = tempfile::tempdir().unwrap();
    let mut command = std::process::Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/packaging/demo-cluster.sh"));
    command.args([env!("CARGO_BIN_EXE_holdfast"), &base.to_string()]).env("TMPDIR", scratch.path());
    let mut demo = Demo(command.stdout(Stdio::piped()).spawn().unwrap());
    // The script has its own deadline.
    let lines = BufReader::new(demo.0.stdout.as_mut().unwrap()).lines().map(Result::unwrap);
    let printed: Vec<String> = lines.take_while(|line| !line.starts_with("Ctrl-C")).collect();
    let link = printed.iter().find(|line| line.contains("/setup#")).unwrap_or_else(|| panic!("{printed:#?}"));
    let (url, token) = link.trim().split_once("/setup#").unwrap();

    let api = |url: &str| Api::new(Endpoint::new(url, &Trust::AnyCertificate).unwrap());
    let owner = Person::from_answer(&api(url), &api(url).post("/setup", setup_body(token)).await.expect(201));
    let third = api(&format!("http://127.0.0.1:{}", base + 2)).with_token(owner.token());
    let me = third.send(Call::new("GET", "/api/v1/me").header("holdfast-consistency", "strong")).await.expect(200);
    assert_eq!(me["user"]["id"], owner.id);
    drop(demo);
    assert!((base..base + 6).all(is_free), "a node still runs");
    assert_eq!(std::fs::read_dir(scratch.path()).unwrap().count(), 0);
}
