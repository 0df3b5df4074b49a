//! A server that is alone: one with its whole log, one whose log was trimmed, one that was restored.

use holdfast::limits::MESSAGE_BYTES_MAX;
use serde_json::{Value, json};

use super::{Desk, ENOUGH, Left, add_target, last_look};
use crate::support::backup::back_up_on;
use crate::support::load::flood;
use crate::support::people::log_in;
use crate::support::{Command, Options, PASSWORD, Person, Server, until};
use crate::upgrade::day::{Day, a_day};

/// The same person, after the server has started again.
fn on(server: &Server, person: &Person) -> Person {
    Person { api: server.api().with_token(person.token()), ..person.clone() }
}

/// Everything that happens on a server without a pair.
pub(super) async fn whole(desk: &Desk<'_>) -> Left {
    let (mut server, owner) = Server::start_set_up(Options { site: desk.site(), ..Options::default() }).await;
    let own = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let body = json!({"chain_pem": own.cert.pem(), "key_pem": own.signing_key.serialize_pem()});
    owner.api.put("/admin/certificate", body).await.expect(200);
    server.stop().await;
    server.change(|options| options.tls = false);
    server.restart().await;
    let owner = on(&server, &owner);
    let day = a_day(&owner).await;
    flood(&owner, &day.public, ENOUGH).await;
    super::features::use_all(&owner).await;
    let named = ["user", "add", "olaf", "--role", "admin", "--json"];
    server.command(&named).run().await.expect(0);
    server.command(&["user", "disable", "olaf"]).run().await.expect(0);
    add_target(&owner, &desk.folder("whole")).await;
    places(&owner).await;
    backups(&owner, &day).await;
    let people = ["member", "guest", "auditor", "bot"].map(|role| (role, day.person(role)));
    let answers = last_look(&[&[("owner", &owner)], &people[..]].concat()).await;
    server.stop().await;
    Left { server, answers }
}

/// Targets of other kinds come and go. They are never switched on, so that nobody asks for them.
async fn places(owner: &Person) {
    let s3 =
        json!({"kind": "s3", "endpoint": "https://127.0.0.1:9", "bucket": "chat", "access_key": "AK", "secret": "s"});
    let webdav = json!({"kind": "webdav", "url": "https://127.0.0.1:9/dav", "user": "backup", "password": "p"});
    for (name, place) in [("store", s3), ("nas", webdav)] {
        let body = json!({"place": place, "enabled": false});
        let path = format!("/admin/backups/targets/{name}");
        owner.api.put(&path, body).await.expect(200);
        owner.api.delete(&path).await.expect(200);
    }
}

/// Begins a job and gives its number.
async fn begin(owner: &Person, work: Value) -> u64 {
    let begun = owner.api.post("/admin/backups/jobs", json!({"work": work, "target": "disk"})).await.expect(201);
    begun["jobs"][0]["id"].as_u64().unwrap()
}

/// Every act on backups, and texts that come back out of one.
async fn backups(owner: &Person, day: &Day) {
    let lost = owner.say(&day.private, "do not lose me").await;
    let backup = back_up_on(&owner.api, "disk", true).await["outcome"]["backup"].as_str().unwrap().to_owned();
    let as_of_ms = jiff::Timestamp::now().as_millisecond();
    owner.api.delete_version(&format!("/channels/{}/messages/{}", day.private, lost["seq"]), 1).await.expect(200);
    let body = json!({"target": "disk", "channel_id": day.private, "as_of_ms": as_of_ms, "message_ids": [lost["id"]]});
    owner.api.post("/admin/restore/messages", body).await.expect(202);
    until("the text is back", async || {
        let job = owner.api.get("/admin/restore/messages").await.expect(200);
        (job["state"] == "done").then_some(())
    })
    .await;
    let pin = format!("/admin/backups/targets/disk/backups/{backup}/pin");
    owner.api.put(&pin, json!({})).await.expect(204);
    owner.api.delete(&pin).await.expect(204);
    let mut last = 0;
    for work in [
        json!({"kind": "verify", "backup": null}),
        json!({"kind": "prune", "dry_run": true}),
        json!({"kind": "drill", "backup": null}),
    ] {
        last = begin(owner, work).await;
    }
    until("a job is cancelled before it is done", async || {
        let cancelled = owner.api.delete(&format!("/admin/backups/jobs/{last}")).await;
        if cancelled.status == 200 {
            return Some(());
        }
        last = begin(owner, json!({"kind": "drill", "backup": null})).await;
        None
    })
    .await;
}

/// A server that came out of a backup.
pub(super) async fn restored(desk: &Desk<'_>) -> Left {
    let options = || Options { site: desk.site(), ..Options::plain() };
    let (mut lost, owner) = Server::start_set_up(options()).await;
    let repository = desk.folder("lost");
    add_target(&owner, &repository).await;
    a_day(&owner).await;
    // Two tasks for the checklist of the restore.
    owner.api.post("/bots", json!({"name": "Night shift", "channel_ids": []})).await.expect(201);
    super::features::change(&owner, ("PUT", "/admin/phones"), json!({"on": true, "shows": "text"})).await;
    owner.api.post("/me/phones", json!({"device": "Pixel"})).await.expect(201);
    back_up_on(&owner.api, "disk", true).await;
    lost.stop().await;
    let mut server = Server::prepare(options());
    let restore = Command::new(&["restore", "--json"]).at(&desk.site());
    let restore = restore.argument("--from").argument(&repository.display().to_string());
    restore.argument("--data").argument(&server.data().display().to_string()).run().await.expect(0);
    server.restart().await;
    let answer = log_in(&server.api(), &owner.username, PASSWORD).await.expect(200);
    let owner = Person::from_answer(&server.api(), &answer);
    owner.api.delete("/admin/restore/checklist/phones").await.expect(204);
    owner.api.delete("/admin/backups/targets/disk").await.expect(200);
    add_target(&owner, &desk.folder("restored")).await;
    let day = a_day(&owner).await;
    flood(&owner, &day.public, ENOUGH).await;
    let answers = last_look(&[("owner", &owner), ("member", day.person("member"))]).await;
    server.stop().await;
    Left { server, answers }
}

/// A server whose log was trimmed, with two snapshots.
pub(super) async fn trimmed(desk: &Desk<'_>) -> Left {
    let (mut server, owner) = Server::start_set_up(Options { site: desk.site(), ..Options::plain() }).await;
    add_target(&owner, &desk.folder("trimmed")).await;
    let day = a_day(&owner).await;
    fill_a_segment(&server, &owner).await;
    flood(&owner, &day.public, ENOUGH).await;
    for _ in 0..2 {
        back_up_on(&owner.api, "disk", true).await;
        owner.say(&day.public, "between two snapshots").await;
    }
    server.trims_its_log().await;
    // The state is made anew: what was in the long texts is not kept in its files.
    server.stop().await;
    std::fs::remove_dir_all(server.data().join("state")).unwrap();
    server.restart().await;
    let owner = on(&server, &owner);
    let people = ["member", "guest"].map(|role| (role, on(&server, day.person(role))));
    let people = people.each_ref().map(|(role, person)| (*role, person));
    let answers = last_look(&[&[("owner", &owner)], &people[..]].concat()).await;
    server.stop().await;
    Left { server, answers }
}

/// Edits a message with long texts that do not compress, until the log goes on in another segment. The texts are gone again
/// in the end.
async fn fill_a_segment(server: &Server, owner: &Person) {
    let segments = || {
        let files = std::fs::read_dir(server.data().join("log")).unwrap().map(|entry| entry.unwrap().path());
        files.filter(|path| path.extension().is_some_and(|extension| extension == "seg")).count()
    };
    let (channel, before) = (owner.channel("private", &[]).await, segments());
    let mut noise = blake3::Hasher::new().finalize_xof();
    let mut version = 1;
    owner.say(&channel, "one that is edited often").await;
    let path = format!("/channels/{channel}/messages/1");
    while segments() == before {
        let mut bytes = vec![0; MESSAGE_BYTES_MAX];
        noise.fill(&mut bytes);
        // Printable, and neither a quote nor a backslash.
        let text: String = bytes.iter().map(|byte| char::from(b'#' + byte % 57)).collect();
        owner.api.patch(&path, version, json!({"body": text})).await.expect(200);
        version += 1;
    }
    owner.api.delete_version(&path, version).await.expect(200);
}
