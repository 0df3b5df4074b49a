//! How long the lists of a large company take to open, and whether large conversations are as quick as small ones. Not for every day: `HOLDFAST_PROGRAM=… cargo nextest run --test server --run-ignored
//! only large --no-capture`, with the path of a release.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use holdfast::core::command::{
    Actor, BackupAct, Command, CreateChannel, Envelope, NewUser, NoteBackup, PutMember, SendMessage,
};
use holdfast::core::rows::{ChannelKind, Role};

use serde_json::json;

use crate::support::{Options, Person, Server};

const PEOPLE: usize = 50_000;
const CHANNELS: usize = 10_000;
const ACTS: usize = 1_000_000;
/// Records that are written at once.
const TOGETHER: usize = 4_000;

fn person(number: usize) -> Command {
    let role = if number.is_multiple_of(10_000) { Role::Auditor } else { Role::Member };
    Command::CreateUser(NewUser {
        username: format!("person{number}"),
        display_name: format!("王 Person {number}"),
        role: role.into(),
        password_hash: "none".to_owned(),
        ..NewUser::default()
    })
}

fn channel(number: usize) -> Command {
    Command::CreateChannel(CreateChannel {
        kind: ChannelKind::Public.into(),
        name: format!("channel {number}"),
        ..CreateChannel::default()
    })
}

fn act(number: usize) -> Command {
    let (what, target) = (BackupAct::Run.into(), format!("target{}", number % 7));
    Command::NoteBackup(NoteBackup { what, target, text: "full".to_owned() })
}

/// The middle one of five times.
async fn opens(owner: &Person, path: &str) {
    let mut took = Vec::new();
    for _ in 0..5 {
        let begun = Instant::now();
        let page = owner.api.get(path).await.expect(200);
        took.push((begun.elapsed(), page["items"].as_array().unwrap().len()));
    }
    took.sort();
    eprintln!("{:>7.1} ms  {path} ({} items)", took[2].0.as_secs_f64() * 1_000.0, took[2].1);
}

/// All pages of a list; every item once.
async fn walked(owner: &Person, path: &str) -> usize {
    let (mut seen, mut cursor) = (BTreeSet::new(), String::new());
    loop {
        let page = owner.api.get(&format!("{path}?limit=200{cursor}")).await.expect(200);
        for item in page["items"].as_array().unwrap() {
            let id = if item["channel"].is_object() { &item["channel"]["id"] } else { &item["id"] };
            assert!(seen.insert(id.to_string()), "{id} is there twice");
        }
        match page["next_cursor"].as_str() {
            Some(next) => cursor = format!("&cursor={next}"),
            None => return seen.len(),
        }
    }
}

/// The same person at the same server, after somebody has done all this there.
async fn having_done(server: &mut Server, person: &Person, commands: Vec<Command>) -> Person {
    server.stop().await;
    let by = Actor { user: person.id.parse().unwrap(), session: 0, address: "10.0.0.1".to_owned() };
    for together in commands.chunks(TOGETHER) {
        let envelopes: Vec<Envelope> = together
            .iter()
            .map(|command| Envelope { actor: Some(by.clone()), command: Some(command.clone()) })
            .collect();
        server.append_to_log(&envelopes);
    }
    server.spawn();
    while server.data().join("run/address").metadata().is_err() {
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    server.ready().await;
    at(server, person)
}

/// The same person at the server as it runs now.
fn at(server: &Server, person: &Person) -> Person {
    Person { api: server.api().with_token(person.token()), ..person.clone() }
}

/// The middle one of 51 times, in milliseconds, of each of these in turn.
async fn middle<const N: usize>(calls: [impl AsyncFn(usize); N]) -> [f64; N] {
    let mut took = [const { Vec::new() }; N];
    for number in 0..51 {
        for (call, took) in calls.iter().zip(&mut took) {
            let begun = Instant::now();
            call(number).await;
            took.push(begun.elapsed());
        }
    }
    took.map(|mut took| {
        took.sort();
        took[took.len() / 2].as_secs_f64() * 1_000.0
    })
}

#[tokio::test]
#[ignore = "measures, and takes minutes"]
async fn the_lists_of_a_large_company_open_quickly() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let commands = (1..=PEOPLE).map(person).chain((1..=CHANNELS).map(channel)).chain((1..=ACTS).map(act)).collect();
    let owner = having_done(&mut server, &owner, commands).await;
    for path in [
        "/users",
        "/users?query=person%204999",
        "/users?query=nobody",
        "/users?role=auditor",
        "/users?disabled=true",
        "/admin/channels",
        "/admin/channels?query=channel%209999",
        "/admin/channels?show=unmanaged",
        "/audit",
        "/audit?action=channel.create",
        "/audit?action=user.create",
        "/audit?actor=person77",
    ] {
        opens(&owner, path).await;
    }
    assert_eq!(walked(&owner, "/users").await, PEOPLE + 1);
    assert_eq!(walked(&owner, "/admin/channels").await, CHANNELS);
    server.stop().await;
}

const MEMBERS: usize = 10_000;
const REPLIES: usize = 50_000;
const OWN_CHANNELS: usize = 2_000;
const EMOJI: [&str; 3] = ["%F0%9F%8D%9C", "%F0%9F%91%8D", "%F0%9F%8E%89"];

fn reply(thread: &str, number: usize) -> Command {
    let client_id = uuid::Uuid::new_v4().into_bytes().to_vec().into();
    let body = format!("reply {number}, 收到");
    Command::SendMessage(SendMessage { channel: thread.parse().unwrap(), client_id, body, ..SendMessage::default() })
}

/// What somebody does all day, here and there; with each the time at the first and at the second place.
async fn used(person: &Person, what: &str, places: [&str; 2]) {
    let path = |place: &str| format!("/channels/{place}/messages");
    let opened = middle(places.map(|place| async move |_| drop(person.api.get(&path(place)).await.expect(200)))).await;
    let sent = middle(places.map(|place| async move |_| drop(person.say(place, "收到, thank you").await))).await;
    let reacted = middle(places.map(|place| {
        async move |number: usize| {
            let emoji = EMOJI[number % EMOJI.len()];
            person
                .api
                .put(&format!("{}/{}/reactions/{emoji}", path(place), number / EMOJI.len() + 1), json!({}))
                .await
                .expect(200);
        }
    }))
    .await;
    let read = middle(places.map(|place| {
        async move |number: usize| {
            person.api.post(&format!("/channels/{place}/read"), json!({"seq": number + 1})).await.expect(202);
        }
    }))
    .await;
    for (act, [few, many]) in [("open", opened), ("send", sent), ("react", reacted), ("mark as read", read)] {
        eprintln!("{few:>7.2} ms and {many:>7.2} ms  {act}, {what}");
    }
}

#[tokio::test]
#[ignore = "measures, and takes minutes"]
async fn large_conversations_are_as_quick_as_small_ones() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (mia, max) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let (small, large) = (owner.channel("private", &[&mia, &max]).await, owner.channel("private", &[&mia, &max]).await);
    let mut threads = Vec::new();
    for place in [&small, &large] {
        for _ in 0..20 {
            owner.say(place, "Who comes along?").await;
        }
        threads.push(owner.thread(place, 1).await);
    }
    let mut commands: Vec<Command> = (1..=MEMBERS).map(person).collect();
    commands.extend((1..=20).map(|number| reply(&threads[0], number)));
    commands.extend((1..=REPLIES).map(|number| reply(&threads[1], number)));
    commands.extend((1..=OWN_CHANNELS).map(|number| {
        let Command::CreateChannel(made) = channel(number) else { unreachable!("that is what it makes") };
        Command::CreateChannel(CreateChannel { members: vec![mia.id.parse().unwrap()], ..made })
    }));
    let owner = having_done(&mut server, &owner, commands).await;
    let (mut members, mut cursor) = (Vec::<u64>::new(), String::new());
    loop {
        let page = owner.api.get(&format!("/users?limit=200{cursor}")).await.expect(200);
        members.extend(
            page["items"].as_array().unwrap().iter().map(|user| user["id"].as_str().unwrap().parse::<u64>().unwrap()),
        );
        let Some(next) = page["next_cursor"].as_str() else { break };
        cursor = format!("&cursor={next}");
    }
    let channel = large.parse().unwrap();
    let joined = members.into_iter().filter(|user| ![&owner.id, &mia.id, &max.id].contains(&&format!("{user}")));
    let joined = joined.map(|user| Command::PutMember(PutMember { channel, user, role: None })).collect();
    let owner = having_done(&mut server, &owner, joined).await;
    let (mia, max) = (at(&server, &mia), at(&server, &max));
    let found = owner.api.get(&format!("/channels/{large}")).await.expect(200);
    assert_eq!(found["channel"]["member_count"], MEMBERS + 3, "{found}");

    used(&owner, "a channel of 3 and one of 10,000 members", [&small, &large]).await;
    used(&owner, "a thread of 20 and one of 50,000 replies", [&threads[0], &threads[1]]).await;
    let lists = [&max, &mia].map(|one| async move |_| drop(one.api.get("/channels?limit=200").await.expect(200)));
    let [few, many] = middle(lists).await;
    eprintln!("{few:>7.2} ms and {many:>7.2} ms  list one's conversations, 2 and 2,002 of them");
    for (one, what) in [(&max, "by somebody in 2 channels"), (&mia, "by somebody in 2,002 channels")] {
        used(one, what, [&small, &small]).await;
    }
    server.stop().await;
}
