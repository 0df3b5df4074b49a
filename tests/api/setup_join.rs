//! A server that was never set up becomes a standby or a witness: from its setup page, or by one command while it runs or is stopped.

use std::path::Path;

use holdfast::core::rows::PairMemberKind;
use holdfast::replication::invite::Invitation;
use serde_json::{Value, json};

use crate::support::pair::{admin_status, invite, pair_status};
use crate::support::people::log_in;
use crate::support::server::free_port;
use crate::support::{Answer, Options, PASSWORD, PairOptions, Server, until};

fn options() -> Options {
    Options { tls: true, ..PairOptions::default().server(0) }
}

/// A server that ran once and was stopped before anybody set it up.
async fn stopped() -> Server {
    let mut server = Server::start(options()).await;
    server.stop().await;
    server
}

async fn join_on_page(server: &Server, kind: &str, invitation: &str) -> Answer {
    let code = server.command(&["init", "--link", "--json"]).run().await.json()["setup_code"].clone();
    server.api().post("/setup/join", json!({"token": code, "kind": kind, "invitation": invitation})).await
}

async fn until_witness(server: &Server) {
    let is_paired = |status: &Value| status["role"] == "witness" && status["pairing"] == "paired";
    until("the witness votes", async || admin_status(server.data()).await.filter(is_paired)).await;
    assert!(!server.data().join("node.toml").exists() && !server.data().join("log").exists());
}

async fn until_protected(server: &Server) {
    until("the pair is protected", async || pair_status(server.data()).await.filter(|pair| pair["protected"] == true))
        .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_setup_page_makes_a_standby_and_a_witness_that_survive_a_restart() {
    let (first, owner) = Server::start_set_up(options()).await;
    let channel = owner.channel("public", &[]).await;
    owner.say(&channel, "before the pair").await;
    let (mut second, mut third) = (Server::start(options()).await, Server::start(options()).await);
    std::fs::write(second.data().join("notes.txt"), "the admin's").unwrap();

    let made = first.command(&["pair", "invite", "--json"]).run().await.json();
    let request = json!({"token": second.setup_token(), "kind": "standby", "invitation": made["invitation"]});
    let preview = second.api().post("/setup/join/look", request.clone()).await.expect(200);
    assert_eq!(preview, json!({"ca_fingerprint": made["ca_fingerprint"], "addresses": [first.peer_address()]}));
    let joined = second.api().post("/setup/join", request).await.expect(200);
    assert_eq!(joined, json!({"member": 2, "client_url": second.url(), "nodes": [first.url()]}));
    until_protected(&first).await;
    join_on_page(&third, "witness", &invite(&first, true).await).await.expect(200);
    until_witness(&third).await;

    for server in [&mut third, &mut second] {
        server.kill9();
        server.spawn();
    }
    until_witness(&third).await;
    assert!(third.command(&["init", "--link"]).run().await.expect(1).stderr.contains("witness"));
    second.listening().await;
    until("the standby takes over", async || {
        (first.command(&["switchover"]).run().await.code == Some(0)).then_some(())
    })
    .await;
    second.ready().await;
    // With the first server's CA: the certificate from before the join is gone.
    let ca = |server: &Server| std::fs::read(server.data().join("tls/ca.pem")).unwrap();
    assert_eq!(ca(&second), ca(&first));
    let answer = log_in(&second.api(), &owner.username, PASSWORD).await.expect(200);
    let there = crate::support::Person::from_answer(&second.api(), &answer);
    assert_eq!(there.history(&channel).await[0]["body"], "before the pair");
    assert!(second.data().join("notes.txt").exists() && !second.data().join("setup-link.txt").exists());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_refused_join_says_why_and_can_be_tried_again() {
    let (first, _) = Server::start_set_up(options()).await;
    let second = Server::start(options()).await;
    let good = invite(&first, false).await;
    let parsed = Invitation::parse(&good, PairMemberKind::Data, 0).unwrap();
    for token in ["", "AAAA-AAAA-AAAA"] {
        let request = json!({"token": token, "kind": "standby", "invitation": good});
        for route in ["/setup/join/look", "/setup/join"] {
            second.api().post(route, request.clone()).await.refused(403, "setup_token_invalid");
        }
    }
    let nobody = vec![format!("127.0.0.1:{}", free_port())];
    for (invitation, code) in [
        ("hello".to_owned(), "invite_not_one"),
        (good[..good.len() - 3].to_owned(), "invite_damaged"),
        (invite(&first, true).await, "invite_wrong_kind"),
        (Invitation { expires_ms: 1, ..parsed.clone() }.to_text(), "join_expired"),
        (Invitation { token: [7; 32], ..parsed.clone() }.to_text(), "invite_unknown"),
        (Invitation { ca_fingerprint: [7; 32], ..parsed.clone() }.to_text(), "join_wrong_server"),
        (Invitation { addresses: nobody, ..parsed.clone() }.to_text(), "join_unreachable"),
    ] {
        join_on_page(&second, "standby", &invitation).await.refused(409, code);
    }
    let squatter = std::net::TcpListener::bind(second.peer_address()).unwrap();
    join_on_page(&second, "standby", &good).await.refused(409, "pair_port");
    drop(squatter);
    join_on_page(&second, "standby", &invite(&second, false).await).await.refused(409, "join_own_invitation");
    join_on_page(&second, "standby", &good).await.expect(200);
    until_protected(&first).await;

    let third = Server::start(options()).await;
    join_on_page(&third, "standby", &good).await.refused(409, "invite_unknown");
    join_on_page(&third, "standby", &invite(&first, false).await).await.refused(409, "pair_full");
    third.set_up().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_command_converts_a_running_server() {
    let (first, _) = Server::start_set_up(options()).await;
    let (second, third) = (Server::start(options()).await, Server::start(options()).await);
    let standby = invite(&first, false).await;
    let joined = second.command(&["pair", "join", "--yes", "--json", "--name", "two", &standby]).run().await.json();
    assert_eq!((&joined["member"], &joined["server_running"]), (&json!(2), &json!(true)));
    assert_eq!(pair_status(second.data()).await.unwrap()["member"], 2, "it returns once the standby runs");
    until_protected(&first).await;
    let witness = invite(&first, true).await;
    third.command(&["witness", "--yes", "--join", &witness, "--listen", "127.0.0.1:1"]).run().await.expect(2);
    third.command(&["witness", "--yes", "--join", &witness]).run().await.expect(0);
    until_witness(&third).await;
    assert!(first.command(&["status"]).run().await.stdout.contains("two"));
    let again = second.command(&["pair", "join", "--yes", &standby]).run().await;
    assert!(again.expect(1).stderr.contains("stop it first"), "{again:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_command_converts_a_stopped_server() {
    let (first, _) = Server::start_set_up(options()).await;
    let (mut second, mut third) = (stopped().await, stopped().await);
    second.command(&["pair", "join", "--yes", &invite(&first, false).await]).run().await.expect(0);
    second.start_again().await;
    until_protected(&first).await;

    let mut witness = crate::support::server::program(&[], &[]);
    witness.args(["witness", "--yes", "--listen", &third.peer_address(), "--join", &invite(&first, true).await]);
    let mut witness = tokio::process::Command::from(witness);
    let mut witness = witness.arg("--data").arg(third.data()).kill_on_drop(true).spawn().unwrap();
    until_witness(&third).await;
    witness.kill().await.unwrap();
    third.spawn();
    until_witness(&third).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_that_was_set_up_never_joins() {
    let (first, _) = Server::start_set_up(options()).await;
    let (standby, witness) = (invite(&first, false).await, invite(&first, true).await);
    let mut other = Server::start(options()).await;
    let (token, link) = (other.setup_token(), other.data().join("setup-link.txt"));
    let link_text = std::fs::read(&link).unwrap();
    let owner = other.set_up().await;
    let request = json!({"token": token, "kind": "standby", "invitation": standby});
    other.api().post("/setup/join", request.clone()).await.refused(409, "already_set_up");
    // As after a crash between the setup and the removal of its link.
    std::fs::write(&link, link_text).unwrap();
    other.api().post("/setup/join", request).await.refused(409, "already_set_up");
    for running in [true, false] {
        if !running {
            other.stop().await;
        }
        let refused = other.command(&["pair", "join", "--yes", &standby]).run().await;
        assert!(refused.expect(1).stderr.contains("another installation"), "{refused:?}");
        other.command(&["witness", "--yes", "--join", &witness]).run().await.expect(1);
    }
    // Nor does a membership that was staged before the setup replace it.
    let donor = Server::prepare(options());
    donor.command(&["pair", "join", "--yes", &standby]).run().await.expect(0);
    std::fs::rename(donor.data().join("pair"), other.data().join("pair.joining")).unwrap();
    other.start_again().await;
    log_in(&other.api(), &owner.username, PASSWORD).await.expect(200);
    assert!(!other.data().join("pair.joining").exists());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_that_is_killed_while_it_asks_can_try_again() {
    let (first, _) = Server::start_set_up(options()).await;
    let mut second = Server::start(options()).await;
    let good = invite(&first, false).await;
    let silent = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let addresses = vec![silent.local_addr().unwrap().to_string()];
    let stalled = Invitation { addresses, ..Invitation::parse(&good, PairMemberKind::Data, 0).unwrap() }.to_text();
    let connection = tokio::select! {
        answer = join_on_page(&second, "standby", &stalled) => panic!("{answer}"),
        connection = silent.accept() => connection.unwrap(),
    };
    second.kill9();
    drop(connection);
    second.start_again().await;
    assert!(!second.data().join("pair.joining").exists());
    join_on_page(&second, "standby", &good).await.expect(200);
    until_protected(&first).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_join_that_was_cut_short_is_completed_by_the_next_start() {
    let (first, _) = Server::start_set_up(options()).await;
    // What a kill leaves: the membership staged, or committed with some of the old data removed.
    let crashes: [(&str, &[&str]); 2] = [("pair.joining", &[]), ("pair.joined", &["setup-link.txt", "log"])];
    for (staged, removed) in crashes {
        let (donor, mut second) = (Server::prepare(options()), stopped().await);
        donor.command(&["pair", "join", "--yes", &invite(&first, false).await]).run().await.expect(0);
        std::fs::remove_file(donor.data().join("pair/durable.bin")).unwrap();
        std::fs::rename(donor.data().join("pair"), second.data().join(staged)).unwrap();
        removed.iter().for_each(|name| remove(&second.data().join(name)));
        second.change(|options| options.env.push(("HOLDFAST_PAIR_LISTEN".to_owned(), donor.peer_address())));
        second.start_again().await;
        until_protected(&first).await;
        first.command(&["pair", "leave", "--yes"]).run().await.expect(0);
    }
}

fn remove(path: &Path) {
    if path.is_dir() { std::fs::remove_dir_all(path) } else { std::fs::remove_file(path) }.unwrap();
}
