//! Every node of a cluster serves: what a client did on one node holds on the others, and the chores run once.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::directory::company::{Corp, Directory, SECRET, enter};
use crate::notices::mail::{Smtpd, reader};
use crate::notices::phone::{Phone, put, topic, turn_on};
use crate::support::files::{self, begin, send_uploads, stored_at, upload};
use crate::support::people::{client_id, log_in};
use crate::support::raft::Cluster;
use crate::support::receiver::Receiver;
use crate::support::server::free_port;
use crate::support::ws::number;
use crate::support::{Answer, Call, PASSWORD, Person, Ws, pictures, totp, until};

/// A follower that is paused for longer may have stopped serving, and then answers as a node without a majority does.
const SHORT_PAUSE: Duration = Duration::from_millis(1_500);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_was_done_on_one_node_holds_on_the_others() {
    let mut cluster = Cluster::start(3).await;
    headers_are_checked_and_allowed_across_origins(&cluster).await;
    until("a node that is behind catches up before it answers", async || {
        cluster.protected().await;
        let begun = Instant::now();
        let (answers, paused) = (Box::pin(ask_a_node_that_is_behind(&cluster)).await, begun.elapsed());
        let is_right = answers == json!([200, 200, 200, 200, 200, 200, 200, true]);
        assert!(is_right || paused > SHORT_PAUSE, "{answers}");
        is_right.then_some(())
    })
    .await;
    cluster.protected().await;
    attempts_are_counted_across_nodes(&cluster).await;
    an_import_job_is_found_from_every_node(&cluster).await;
    an_upload_is_sent_from_another_node(&cluster).await;
    a_file_outlives_the_node_that_took_it(&mut cluster).await;
    a_minority_answers_only_from_what_it_has(&mut cluster).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_on_different_nodes_see_each_other() {
    let mut cluster = Cluster::start(3).await;
    let mut people = Vec::new();
    for node in 0..3 {
        people.push(cluster.person(node, &cluster.owner.invite("member", &[&cluster.channel]).await));
    }
    let mut sockets = Vec::new();
    for person in &people {
        sockets.push(Ws::page(&person.api).await);
    }
    until_online(&cluster, 0..3, &people).await;
    typing_mentions_and_command_answers_arrive(&cluster, &people, &mut sockets).await;

    for node in 0..3 {
        let pos = Ws::connect(&people[node].api).await.pos;
        cluster.nodes[node].stop().await;
        let next = (node + 1) % 3;
        let sent = say_until_acknowledged(&cluster.person(next, &cluster.owner), &cluster.channel).await;
        let (mut moved, hello) = Ws::hello(&cluster.person(next, &people[node]).api, Some(pos)).await;
        assert_eq!(hello["resumed"], true, "a position of node {node} on node {next}");
        while moved.event("message.created").await["message"]["id"] != sent["id"] {}
        moved.close().await;
        cluster.nodes[node].restart().await;
        // Any node may have closed its sessions during the election.
        cluster.protected().await;
        for (socket, person) in sockets.iter_mut().zip(&people) {
            if socket.try_ask(json!({"op": "ping"})).await.is_err() {
                *socket = Ws::connect(&person.api).await;
            }
        }
        until_online(&cluster, 0..3, &people).await;
    }

    let silent = cluster.follower().await;
    let (watcher, mut others) = ((silent + 1) % 3, people.clone());
    let gone = json!(others.remove(silent).id);
    sockets[watcher].drain().await;
    cluster.nodes[silent].pause();
    until_online(&cluster, (0..3).filter(|node| *node != silent), &others).await;
    while !sockets[watcher].event("presence").await["offline"].as_array().unwrap().contains(&gone) {}
    cluster.nodes[silent].resume();
    cluster.protected().await;
    sockets[silent] = Ws::connect(&people[silent].api).await;
    until_online(&cluster, 0..3, &people).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn chores_run_once_and_followers_show_their_status() {
    let (cluster, smtpd, corp) = tokio::join!(Cluster::start(3), Smtpd::start(), Corp::openldap(0));
    let follower = cluster.follower().await;
    let owner = cluster.person(follower, &cluster.owner);
    scheduled_messages_and_webhooks_go_out_once(&cluster, &owner).await;
    email_goes_once_to_those_without_a_phone(&cluster, follower, &smtpd).await;
    a_follower_shows_and_starts_the_directory_sync(&cluster, &owner, &corp).await;

    let nobody_listens = json!({"on": true, "host": "127.0.0.1", "port": free_port()});
    put(&owner.api, "/admin/syslog", nobody_listens).await.expect(200);
    until_shown(&cluster, "/admin/syslog", "/error/code", json!("syslog_unreachable")).await;
    put(&owner.api, "/admin/syslog", json!({"on": false, "host": ""})).await.expect(200);
    until_shown(&cluster, "/admin/syslog", "/error", Value::Null).await;
}

async fn get_with(person: &Person, path: &str, header: &str, value: &str) -> Answer {
    person.api.send(Call::new("GET", &format!("/api/v1{path}")).header(header, value)).await
}

fn position(answer: &Answer) -> u64 {
    answer.header("holdfast-pos").parse().unwrap_or_else(|_| panic!("no position in {answer}"))
}

/// Waits until every node shows the owner this value.
async fn until_shown(cluster: &Cluster, path: &str, pointer: &str, value: Value) {
    for node in 0..3 {
        let api = cluster.person(node, &cluster.owner).api;
        until(&format!("node {node} shows {value} at {pointer} of {path}"), async || {
            (api.get(path).await.expect(200).pointer(pointer) == Some(&value)).then_some(())
        })
        .await;
    }
}

/// Waits until exactly these people are online on each of these nodes.
async fn until_online(cluster: &Cluster, nodes: impl Iterator<Item = usize>, people: &[Person]) {
    let expected: BTreeSet<String> = people.iter().map(|person| person.id.clone()).collect();
    for node in nodes {
        let api = cluster.person(node, &cluster.owner).api;
        until(&format!("node {node} has {expected:?} online"), async || {
            let online = api.get("/presence").await.expect(200)["online"].take();
            (serde_json::from_value::<BTreeSet<String>>(online).unwrap() == expected).then_some(())
        })
        .await;
    }
}

async fn say_until_acknowledged(person: &Person, channel: &str) -> Value {
    let (path, body) =
        (format!("/channels/{channel}/messages"), json!({"client_id": client_id(), "body": "meanwhile"}));
    until("a message is acknowledged", async || {
        let answer = person.api.post(&path, body.clone()).await;
        (answer.status < 300).then(|| answer.json())
    })
    .await
}

async fn headers_are_checked_and_allowed_across_origins(cluster: &Cluster) {
    let owner = &cluster.owner;
    for (header, value) in [("holdfast-after", "soon"), ("holdfast-consistency", "linear")] {
        let answer = get_with(owner, "/me", header, value).await;
        assert!(answer.refused(400, "invalid_header")["detail"].as_str().unwrap().contains(header));
        assert!(position(&answer) > 0);
    }
    // As after a restore: the client has a position that this history does not have.
    get_with(owner, "/me", "holdfast-after", &u64::MAX.to_string()).await.expect(200);
    let answer = get_with(owner, "/me", "origin", &cluster.nodes[2].url()).await;
    assert!(answer.header("access-control-allow-headers").contains("holdfast-after, holdfast-consistency"));
    assert!(answer.header("access-control-expose-headers").contains("holdfast-pos"));
    assert_eq!(owner.api.get("/admin/work?node=3").await.expect(200)["member"], 3);
}

/// Writes while a follower is paused, and has requests waiting at that follower when it continues. Returns their statuses, and whether
/// its WebSocket resumed.
async fn ask_a_node_that_is_behind(cluster: &Cluster) -> Value {
    let (behind, channel) = (cluster.follower().await, &cluster.channel);
    let (writer, reader) = (cluster.person((behind + 1) % 3, &cluster.owner), cluster.person(behind, &cluster.owner));
    let mut socket = Ws::open(reader.api.endpoint(), None).await.unwrap();
    cluster.nodes[behind].pause();
    let signed_in = cluster.person(behind, &writer.log_in_again().await);
    let invitation = writer.invitation(json!({"role": "member"})).await;
    let webhook = writer.api.post(&format!("/channels/{channel}/webhooks"), json!({"name": "CI"})).await.expect(201);
    let ticket = writer.api.with_token(signed_in.token()).get("/files/ticket").await.expect(200)["ticket"].take();
    let with_file = files::send_file(&writer, channel, "plan.txt", client_id().as_bytes()).await;
    let sent = writer
        .api
        .post(&format!("/channels/{channel}/messages"), json!({"client_id": client_id(), "body": "new"}))
        .await;

    let (message, pos) =
        (format!("/channels/{channel}/messages/{}", sent.expect(201)["seq"]), position(&sent).to_string());
    let (url, anonymous) = (webhook["url"].as_str().unwrap(), reader.api.anonymous());
    let file = format!("{}?ticket={}", files::address(channel, &with_file), ticket.as_str().unwrap());
    let (session, strong, token, invited, posted, file, ticket, hello, ()) = tokio::join!(
        get_with(&reader, &message, "holdfast-after", &pos),
        get_with(&reader, &message, "holdfast-consistency", "strong"),
        signed_in.api.get("/me"),
        anonymous.post("/invites/check", json!({"token": invitation["token"]})),
        anonymous.send(Call::new("POST", &url[url.find("/api/").unwrap()..]).json(&json!({"text": "built"}))),
        files::read(&reader.api, channel, &with_file),
        anonymous.send(Call::new("GET", &file)),
        socket.try_ask(json!({"op": "hello", "token": signed_in.token(), "pos": pos})),
        async {
            // No synchronisation: the requests are only more likely to overtake the log.
            tokio::time::sleep(Duration::from_millis(50)).await;
            cluster.nodes[behind].resume();
        },
    );
    assert!(session.status != 200 || position(&session) >= position(&sent), "{session}");
    let resumed = hello.is_ok_and(|ok| ok["resumed"] == true && number(&ok["pos"]) >= position(&sent));
    json!([
        session.status,
        strong.status,
        token.status,
        invited.status,
        posted.status,
        file.status,
        ticket.status,
        resumed
    ])
}

/// Waits until node `to` has heard all that node `from` has told so far: typing takes the same link, in order.
async fn until_heard(cluster: &Cluster, typist: &Person, from: usize, to: usize) {
    let mut socket = Ws::connect(&cluster.person(to, &cluster.owner).api).await;
    cluster
        .person(from, typist)
        .api
        .post(&format!("/channels/{}/typing", cluster.channel), json!({}))
        .await
        .expect(204);
    socket.event("typing").await;
}

async fn attempts_are_counted_across_nodes(cluster: &Cluster) {
    let (mia, max) =
        (cluster.owner.invite("member", &[&cluster.channel]).await, cluster.owner.invite("member", &[]).await);
    let app = totp::App::enrol(&max).await;
    let with_code = async |node: usize, code: &str| {
        let body = json!({"username": max.username, "password": PASSWORD, "code": code});
        cluster.nodes[node].api().post("/login", body).await
    };
    for node in 0..2 {
        for _ in 0..holdfast::limits::FACTOR_TRIES / 2 {
            with_code(node, "no code").await.refused(403, "second_factor_wrong");
        }
        until_heard(cluster, &mia, node, 2).await;
    }
    with_code(2, &app.next_code()).await.refused(429, "rate_limited");

    // An attempt comes back every few seconds, so a slow machine may allow some more: but not as many as a node of its own would.
    let guess = async |node: usize| log_in(&cluster.nodes[node].api(), &mia.username, "a wrong password").await.status;
    until("the account is locked", async || (guess(0).await == 429).then_some(())).await;
    until_heard(cluster, &mia, 0, 1).await;
    assert!([guess(1).await, guess(1).await, guess(1).await].contains(&429));
}

async fn an_import_job_is_found_from_every_node(cluster: &Cluster) {
    const JOB: &str = "/admin/people/import/job";
    const RESULT: &str = "/admin/people/import/result";
    let on = |node| cluster.person(node, &cluster.owner).api;
    let list = |count: usize| {
        let names: String = (0..count).map(|at| format!("u{count}.{at}\n")).collect();
        let file = data_encoding::BASE64.encode(format!("Login\n{names}").as_bytes());
        json!({"name": "staff.csv", "file": file, "dry_run": false, "role": "member", "channel_ids": []})
    };
    on(0).post(JOB, list(2_000)).await.expect(202);
    on(1).post(JOB, list(1)).await.refused(409, "import_running");
    until("the job makes progress", async || (on(1).get(JOB).await.expect(200)["job"]["done"] != 0).then_some(()))
        .await;
    on(2).delete(JOB).await.expect(204);
    until_shown(cluster, JOB, "/job/state", json!("cancelled")).await;
    on(1).post(JOB, list(1)).await.refused(409, "import_passwords_unsaved");
    let result = on(1).get(RESULT).await.expect(200);
    log_in(&on(2), "u2000.0", result["people"][0]["password"].as_str().unwrap()).await.expect(200);
    on(2).delete(RESULT).await.expect(204);
    on(0).get(RESULT).await.refused(404, "not_found");
}

async fn an_upload_is_sent_from_another_node(cluster: &Cluster) {
    let (on, channel) = (|node| cluster.person(node, &cluster.owner), &cluster.channel);
    let unfinished = begin(&on(0).api, "half.bin", 10).await;
    on(1).api.get(&format!("/files/uploads/{unfinished}")).await.refused(404, "upload_not_found");

    let (id, unsent) =
        (upload(&on(0).api, "a.txt", b"sent elsewhere").await, upload(&on(0).api, "b.txt", b"kept").await);
    let (path, body) =
        (format!("/channels/{channel}/messages"), json!({"client_id": client_id(), "body": "", "files": [id]}));
    let message = on(1).api.post(&path, body.clone()).await.expect(201);
    assert_eq!(on(2).api.post(&path, body).await.expect(200)["id"], message["id"]);
    for node in 0..3 {
        assert_eq!(files::read(&on(node).api, channel, &message).await.text(), "sent elsewhere");
    }
    on(0).api.post("/admin/files/removal", json!({"ids": [message["files"][0]["id"]]})).await.expect(200);
    // A node keeps the content until it has heard that the upload was sent, so purge again.
    until("every node has deleted the file", async || {
        on(0).api.post("/admin/files/removal", json!({"ids": []})).await.expect(200);
        cluster.nodes.iter().all(|node| !stored_at(node.data(), &message).exists()).then_some(())
    })
    .await;
    send_uploads(&on(2), channel, &[&unsent]).await.expect(201);

    let given_up = format!("/files/uploads/{}", upload(&on(0).api, "c.txt", b"given up").await);
    until("the upload is known", async || (on(1).api.get(&given_up).await.status == 200).then_some(())).await;
    on(1).api.delete(&given_up).await.expect(204);
    until("the upload is gone", async || (on(0).api.get(&given_up).await.status == 404).then_some(())).await;

    let photo = files::send_file(&on(0), channel, "face.jpg", pictures::FACE).await;
    let stored = stored_at(cluster.nodes[2].data(), &photo);
    for query in ["?preview=360", ""] {
        // A node outside the file's holders has no copy at first.
        drop(std::fs::remove_file(&stored));
        let answer = on(2).api.send(Call::new("GET", &format!("{}{query}", files::address(channel, &photo)))).await;
        assert_eq!((answer.status, stored.exists()), (200, true), "{query}");
    }
}

async fn a_file_outlives_the_node_that_took_it(cluster: &mut Cluster) {
    let content = vec![7; 700_000];
    let message = files::send_file(&cluster.owner, &cluster.channel, "large.bin", &content).await;
    cluster.nodes[0].kill9();
    for node in 1..3 {
        let owner = cluster.person(node, &cluster.owner);
        say_until_acknowledged(&owner, &cluster.channel).await;
        let answer = files::read(&owner.api, &cluster.channel, &message).await;
        assert!(answer.status == 200 && answer.body == content, "node {node}: {}", answer.status);
    }
}

async fn a_minority_answers_only_from_what_it_has(cluster: &mut Cluster) {
    cluster.nodes[1].kill9();
    let owner = cluster.person(2, &cluster.owner);
    get_with(&owner, "/me", "holdfast-consistency", "strong").await.refused(503, "not_active");
    let reached = position(&owner.api.get("/me").await);
    get_with(&owner, "/me", "holdfast-after", &reached.to_string()).await.expect(200);
    get_with(&owner, "/me", "holdfast-after", &(reached + 1_000).to_string()).await.refused(503, "not_active");
    owner.api.with_token("hf_unknown").get("/me").await.refused(401, "unauthenticated");
    log_in(&owner.api, &owner.username, PASSWORD).await.refused(503, "not_active");
    let mut socket = Ws::open(owner.api.endpoint(), None).await.unwrap();
    socket.refused(json!({"op": "hello", "token": owner.token()}), "not_active").await;
}

/// A receiver that outgoing webhooks and slash commands may reach.
async fn allowed_receiver(owner: &Person) -> Receiver {
    let receiver = Receiver::start().await;
    owner.api.patch("/settings/addresses", 1, json!({"allowed": [receiver.allowed()]})).await.expect(200);
    receiver
}

/// Person `i` is connected to node `i`.
async fn typing_mentions_and_command_answers_arrive(cluster: &Cluster, people: &[Person], sockets: &mut [Ws]) {
    let channel = &cluster.channel;
    sockets[0].ask(json!({"op": "typing", "channel_id": channel})).await;
    for socket in &mut sockets[1..] {
        assert_eq!(socket.event("typing").await["user_id"], *people[0].id);
    }

    // Node 0 has no session in this channel.
    let (absent, owner) = (cluster.owner.invite("member", &[]).await, &cluster.owner);
    let private = owner.channel("private", &[&people[1], &absent]).await;
    let message = owner.say(&private, "@online lunch?").await;
    assert_eq!(sockets[1].event("notification").await["notification"]["id"], message["id"]);
    for node in 0..3 {
        for (person, expected) in [(&people[1], &message["id"]), (&absent, &Value::Null)] {
            let list =
                get_with(&cluster.person(node, person), "/notifications", "holdfast-consistency", "strong").await;
            assert_eq!(list.expect(200)["items"][0]["id"], *expected, "on node {node}");
        }
    }

    let receiver = allowed_receiver(owner).await;
    let command = json!({"name": "deploy", "description": "Deploys", "url": receiver.url()});
    receiver.trust(&owner.api.post("/commands", command).await.expect(201)["secret"]);
    people[2].api.post(&format!("/channels/{channel}/commands"), json!({"command": "deploy"})).await.expect(200);
    let url = receiver.got()[0].body["data"]["response_url"].as_str().unwrap().to_owned();
    let later = Call::new("POST", &url[url.find("/api/").unwrap()..]).raw("text/plain", "deployed");
    assert_eq!(cluster.nodes[1].api().send(later).await.status, 200);
    assert_eq!(sockets[2].event("command.answered").await["text"], "deployed");
}

async fn scheduled_messages_and_webhooks_go_out_once(cluster: &Cluster, owner: &Person) {
    let (receiver, channel) = (allowed_receiver(owner).await, &cluster.channel);
    let form = json!({"name": "CI", "url": receiver.url(), "channel_ids": [channel], "hears": ["messages"]});
    receiver.trust(&owner.api.post("/outgoing", form).await.expect(201)["secret"]);
    let (term, texts) = (cluster.status(0).await.unwrap()["term"].take(), ["first", "second", "third"]);
    for (node, text) in texts.into_iter().enumerate() {
        let api = cluster.person(node, owner).api;
        until("a time is accepted before it has passed", async || {
            let plan = json!({"body": text, "at_ms": holdfast::node::now_ms() + 500});
            (api.post(&format!("/channels/{channel}/planned"), plan).await.status == 201).then_some(())
        })
        .await;
    }
    assert_eq!(receiver.texts(3).await, texts);
    until_shown(cluster, "/outgoing", "/items/0/waiting", json!(0)).await;
    until_shown(cluster, "/planned", "/items", json!([])).await;
    let history = owner.history(channel).await;
    assert_eq!(history.iter().map(|message| message["body"].as_str().unwrap()).collect::<Vec<_>>(), texts);
    // A new leader may repeat a delivery, with the same `webhook-id`.
    let was_elected = cluster.status(0).await.unwrap()["term"] != term;
    assert!(receiver.got().len() == 3 || was_elected, "{:?}", receiver.got());
}

async fn email_goes_once_to_those_without_a_phone(cluster: &Cluster, follower: usize, smtpd: &Smtpd) {
    let owner = &cluster.person(follower, &cluster.owner);
    // Both have one mailbox, and are gone through in this order.
    let [(with_phone, first), (_, second)] = [reader(owner, "anna").await, reader(owner, "anna").await];
    turn_on(owner, "text").await;
    let (topic, made) = topic(&with_phone).await;
    assert_eq!(made["links"].as_array().unwrap().len(), 1, "every node would ring it");
    let mut phone = Phone::curl(&cluster.nodes[follower], &topic, "none").await;
    until_shown(cluster, "/admin/phones", "/items/0/connected", json!(true)).await;
    put(&owner.api, "/admin/mail", smtpd.body(json!({}))).await.expect(200);
    owner.say(&first, "by phone").await;
    owner.say(&second, "by email").await;
    phone.rings("by phone").await;
    assert!(smtpd.mail("anna", 1).await.contains("by email"));

    put(&owner.api, "/admin/mail", smtpd.body(json!({"port": free_port()}))).await.expect(200);
    drop(phone);
    until_shown(cluster, "/admin/phones", "/items/0/connected", json!(false)).await;
    until_shown(cluster, "/admin/mail", "/trouble/code", json!("unreachable")).await;
    assert!(owner.finding("mail_failing").await.is_some());
    assert!(smtpd.mail("anna", 1).await.contains("by email"), "and no other since");
}

async fn a_follower_shows_and_starts_the_directory_sync(cluster: &Cluster, owner: &Person, corp: &Corp) {
    let directory = Directory::add(&owner.api, corp.body(json!({"tries": 2}))).await;
    let people = directory.sync().await["people"].as_u64().unwrap();
    corp.hire("newcomer");
    assert_eq!(directory.sync().await["people"], people + 1);
    until_shown(cluster, "/admin/directories", "/items/0/state/people", json!(people + 1)).await;

    let newcomer = enter(&owner.api, "newcomer").await;
    owner.api.put(&format!("/channels/{}/members/{}", cluster.channel, newcomer.id), json!({})).await.expect(200);
    for node in 0..2 {
        log_in(&cluster.nodes[node].api(), "li.na", "a wrong password").await.refused(401, "login_failed");
        until_heard(cluster, &newcomer, node, 2).await;
    }
    assert_eq!(log_in(&cluster.nodes[2].api(), "li.na", SECRET).await.problem()["code"], "directory_locked");
}
