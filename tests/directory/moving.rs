//! A whole move of 2,000 people from Slack, as MOVING.md describes it, with OpenLDAP and an OpenID provider.

use serde_json::{Value, json};
use tempfile::NamedTempFile;

use crate::directory::company::{Corp, Directory, SECRET, column, enter, is_in};
use crate::directory::provider::{BACK, finish, visit};
use crate::support::imports::{lost, slack_message, slack_ts, zip_of};
use crate::support::people::log_in;
use crate::support::sites::text;
use crate::support::{Options, Person, Server};

const PEOPLE: usize = 2_000;
/// Joins between the two exports.
const LATE: usize = PEOPLE - 1;
/// Has left. A newcomer has his handle and address now.
const FORMER: usize = 7;

const fn is_leaver(number: usize) -> bool {
    number % 50 == 7
}

/// Used a private address in Slack.
const fn is_doubtful(number: usize) -> bool {
    number % 400 == 5
}

fn uid(number: usize) -> String {
    format!("u{number}")
}

fn address(number: usize) -> String {
    format!("Person.{number}@corp.test")
}

/// Some pairs of people have each other's name in the directory as their handle.
fn handle(number: usize) -> String {
    match number % 100 {
        0 => uid(number + 1),
        1 => uid(number - 1),
        _ if number.is_multiple_of(3) && !is_doubtful(number) => format!("nick{number}"),
        _ => uid(number),
    }
}

/// Each person has a note to themselves with their number.
fn export(is_last: bool) -> NamedTempFile {
    let everyone = || (0..PEOPLE).filter(move |number| is_last || *number != LATE);
    let user = |number: usize| {
        let email = if is_doubtful(number) { format!("{number}@home.test") } else { address(number).to_lowercase() };
        let profile = json!({"real_name": format!("Person {}", number / 2), "email": email});
        // Slack learns of only every other leaver.
        json!({"id": format!("U{number}"), "name": handle(number), "profile": profile, "deleted": is_last && number % 100 == 7})
    };
    let note = |number| json!({"id": format!("D{number}"), "members": [format!("U{number}")]});
    let members = Vec::from_iter(everyone().map(|number| format!("U{number}")));
    let tombstone = json!({"subtype": "tombstone", "thread_ts": slack_ts(1)});
    let general = if is_last {
        json!([
            slack_message("U0", 1, "This message was deleted.", tombstone),
            slack_message("U0", 9, "We have moved", json!({}))
        ])
    } else {
        json!([slack_message("U0", 1, "The door code is 4711", json!({}))])
    };
    let lists = [
        ("users.json", everyone().map(user).collect()),
        ("dms.json", everyone().map(note).collect()),
        ("channels.json", json!([{"id": "C1", "name": "general", "members": members}])),
        ("general/2016-02-07.json", general),
    ];
    let notes = everyone().map(|number| {
        (
            format!("D{number}/2016-02-07.json"),
            json!([slack_message(&format!("U{number}"), 2, &format!("note {number}"), json!({}))]),
        )
    });
    zip_of(
        lists
            .map(|(name, list)| (name.to_owned(), list))
            .into_iter()
            .chain(notes)
            .map(|(name, list)| (name, list.to_string())),
    )
}

/// The texts of all direct messages that a person can read.
async fn notes(person: &Person) -> Vec<String> {
    let (page, mut all) = (person.api.get("/channels").await.expect(200), Vec::new());
    for entry in page["items"].as_array().unwrap().iter().filter(|entry| entry["channel"]["kind"] == "direct") {
        all.extend(person.bodies(entry["channel"]["id"].as_str().unwrap()).await);
    }
    all
}

async fn link(server: &Server, arguments: &[&str]) -> Value {
    let run = server.command(&[&["directory", "link", "Corp", "--json"], arguments].concat()).run().await;
    serde_json::from_str(&run.stdout).unwrap_or_else(|_| panic!("{run:?}"))
}

/// Links by address, and decides the doubtful cases in a file.
async fn link_all(server: &Server) {
    let (preview, done) = (link(server, &["--by-email", "--dry-run"]).await, link(server, &["--by-email"]).await);
    assert_eq!(preview, done);
    let mut doubtful = column(&done["doubtful"], "person");
    doubtful.sort_by_key(|name| name[1..].parse::<usize>().unwrap());
    assert_eq!(
        doubtful,
        Vec::from_iter((0..PEOPLE).filter(|number| is_doubtful(*number) || *number == FORMER).map(uid))
    );

    let file = NamedTempFile::new().unwrap();
    let rows = String::from_iter(
        (0..PEOPLE)
            .filter(|number| is_doubtful(*number))
            .map(|number| format!("{};{}\r\n", uid(number), handle(number))),
    );
    std::fs::write(&file, format!("\u{feff}人员;账号\r\n{rows}u7;（新建）\r\nu8;nobody\r\n")).unwrap();
    let refused = link(server, &["--pairs", text(file.path())]).await;
    assert_eq!(
        (&refused["problems"], &refused["items"]),
        (&json!([{"line": 8, "code": "user_not_found", "value": "nobody"}]), &json!([]))
    );
    std::fs::write(&file, format!("\u{feff}人员;账号\r\n{rows}u7;（新建）\r\n")).unwrap();
    assert_eq!(link(server, &["--pairs", text(file.path())]).await["renamed"], json!([{"from": "u7", "to": "u7-2"}]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn everyone_reaches_their_own_history_and_the_admin_decides_only_the_doubtful_cases() {
    let (corp, portal) = (Corp::openldap(0).await, Corp::provider(BACK).await);
    corp.hire_all((0..PEOPLE).map(|number| [uid(number), format!("Person {}", number / 2), address(number)]));
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    server.import_zip(&export(false), &[]).await;
    for number in (0..PEOPLE).filter(|number| is_leaver(*number) && *number != FORMER) {
        corp.set(&format!("uid={},ou=people", uid(number)), "employeeType", "left");
    }
    assert_eq!(lost(&server.import_zip(&export(true), &["--complete"]).await, "removed_in_source"), 1);
    server.finish_import().await;
    let directory = Directory::add(&owner.api, corp.body(json!({"disabled_filter": "(employeeType=left)"}))).await;

    // Before linking, nobody gets a second account or a namesake's.
    log_in(&owner.api.anonymous(), &uid(3), SECRET).await.refused(409, "directory_email_taken");
    log_in(&owner.api.anonymous(), &uid(0), SECRET).await.refused(409, "directory_name_taken");
    let by_name = link(&server, &["--by-name", "--dry-run"]).await;
    assert_eq!(
        column(&by_name["items"], "email")
            .iter()
            .zip(column(&by_name["items"], "account_email"))
            .filter(|(one, other)| one.to_lowercase() != *other)
            .count(),
        0
    );

    link_all(&server).await;
    directory.sync().await;
    assert_eq!(
        server.command(&["import", "accounts"]).run().await.stdout.lines().count(),
        1,
        "nobody needs a password"
    );

    let accounts = json!({"name": "Portal", "accounts": {"directory_id": directory.id}});
    let provider = Directory::add(&owner.api, portal.body(accounts)).await;
    for number in (0..PEOPLE).filter(|number| !is_leaver(*number) || *number == FORMER) {
        let person = if number % 100 < 2 {
            Person::from_answer(
                &owner.api,
                &finish(&owner.api, visit(&portal, &provider, &uid(number)).await).await.expect(200),
            )
        } else {
            enter(&owner.api, &uid(number)).await
        };
        let own = Vec::from_iter((number != FORMER).then(|| format!("note {number}")));
        assert_eq!((notes(&person).await, &person.username), (own, &uid(number)));
    }
    finish(&owner.api, visit(&portal, &provider, &uid(57)).await).await.refused(403, "user_disabled");

    let person = Person::from_answer(
        &owner.api,
        &finish(&owner.api, visit(&portal, &provider, &uid(2)).await).await.expect(200),
    );
    assert_eq!(person.bodies(&person.conversation("general").await).await, ["", "We have moved"]);
    corp.set("uid=u2,ou=people", "employeeType", "left");
    directory.sync().await;
    assert!(!is_in(&person).await);
    server.stop().await;
}
