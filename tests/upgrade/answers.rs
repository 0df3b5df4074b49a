//! Every list and record that version 0.0 shows, as several people see it, and what a later version may change about it: it may
//! add fields and records, and take nothing away.

use std::collections::BTreeSet;

use serde_json::{Map, Value, json};

use crate::support::people::log_in;
use crate::support::{Api, Command, PASSWORD, Person, Site};

/// Fields that say something of the moment or the machine.
const VOLATILE: [&str; 7] =
    ["pos", "addresses", "request_id", "last_seen_ms", "last_used_ms", "next_cursor", "presence"];

/// Lists and records that do not belong to a channel.
const EVERYBODY: [&str; 7] = ["/me", "/me/sessions", "/channels", "/channels/browse", "/users", "/settings", "/server"];
/// Those for auditors and admins; the first two come in pages.
const ADMINS: [&str; 4] = ["/audit", "/admin/conflicts", "/admin/backups/settings", "/invites"];

/// All pages of a list as one, or a record.
async fn read(api: &Api, path: &str) -> (u16, Value) {
    let paged = ADMINS[..2].contains(&path);
    let first = if paged { format!("{path}?limit=200") } else { path.to_owned() };
    let answer = api.get(&first).await;
    if answer.status != 200 {
        return (answer.status, Value::Null);
    }
    let mut all = answer.json();
    if path == "/server" {
        all["version"].take(); // the program's
    }
    while let Some(cursor) = all["next_cursor"].as_str().filter(|_| paged).map(str::to_owned) {
        let mut next = api.get(&format!("{first}&cursor={cursor}")).await.expect(200);
        let more = next["items"].as_array_mut().map(std::mem::take).unwrap_or_default();
        all["items"].as_array_mut().unwrap().extend(more);
        all["next_cursor"] = next["next_cursor"].take();
    }
    (answer.status, all)
}

/// Asks for everything, and for `more_paths`: `{who: {token, answers: {path: [status, answer]}}}`.
pub(crate) async fn ask(people: &[(&str, &Person)], more_paths: &[String]) -> Value {
    let mut channels = BTreeSet::new();
    for (_, person) in people {
        let list = person.api.get("/channels").await.expect(200);
        let ids =
            list["items"].as_array().unwrap().iter().map(|entry| entry["channel"]["id"].as_str().unwrap().to_owned());
        channels.extend(ids);
    }
    let mut paths: Vec<String> = EVERYBODY.iter().chain(&ADMINS).map(|path| (*path).to_owned()).collect();
    paths.extend_from_slice(more_paths);
    for id in channels {
        let of = ["", "/members", "/messages?limit=200"];
        paths.extend(of.map(|what| format!("/channels/{id}{what}")));
    }
    let mut all = Map::new();
    for (who, person) in people {
        let mut answers = Map::new();
        for path in &paths {
            let (status, answer) = read(&person.api, path).await;
            answers.insert(path.clone(), json!([status, answer]));
        }
        all.insert((*who).to_owned(), json!({"token": person.token(), "answers": answers}));
    }
    Value::Object(all)
}

/// Whether a session outlasts the test. Most of the stored ones expire 30 days after their fixture was written.
fn is_valid(session: &Value) -> bool {
    session["expires_ms"].as_u64().unwrap() > holdfast::node::now_ms() + 3_600_000
}

/// A client of one of the people who were asked: with the stored session while it is valid, else with a new one.
pub(crate) async fn sign_in(api: &Api, person: &Value) -> Api {
    let me = &person["answers"]["/me"][1];
    if is_valid(&me["session"]) {
        return api.with_token(person["token"].as_str().unwrap());
    }
    let answer = log_in(api, me["user"]["username"].as_str().unwrap(), PASSWORD).await.expect(200);
    Person::from_answer(api, &answer).api
}

/// Asks another version the same, and gives what it lacks or has changed.
pub(crate) async fn compare(api: &Api, kept: &Value) -> Vec<String> {
    let mut found = Vec::new();
    for (who, of) in kept.as_object().unwrap() {
        let api = sign_in(api, of).await;
        let mut answers = of["answers"].as_object().unwrap().clone();
        if of["token"] != api.token() {
            answers.remove("/me/sessions");
            answers["/me"][1].as_object_mut().unwrap().remove("session");
        } else if let Some(sessions) = answers["/me/sessions"][1].get_mut("items").and_then(Value::as_array_mut) {
            sessions.retain(is_valid);
        }
        for (path, before) in &answers {
            let (status, now) = read(&api, path).await;
            let at = format!("{who} {path}");
            if before[0] != status {
                found.push(format!("{at}: {} became {status}", before[0]));
            } else {
                differences((&before[1], &now), &at, &mut found);
            }
        }
    }
    found
}

/// What a record of a list is known by: lists may grow and change their order.
fn name(item: &Value) -> Option<String> {
    let part = ["channel", "user", "member"].iter().find(|part| item[**part]["id"].is_string());
    let item = part.map_or(item, |part| &item[*part]);
    let key = ["id", "user_id", "seq", "index", "number", "name"].iter().find(|key| !item[**key].is_null())?;
    Some(format!("{key} {}", item[*key]))
}

/// Whether `new` has all that `old` has: an item without a name may gain fields too.
fn only_adds(old: &Value, new: &Value) -> bool {
    let mut found = Vec::new();
    differences((old, new), "", &mut found);
    found.is_empty()
}

fn is_archive_opened(entry: &serde_json::Map<String, Value>, old: &Value, new: &Value) -> bool {
    let mut opened = old.clone();
    opened["join"] = true.into();
    entry.get("channel").is_some_and(|channel| channel["archived"] == true && channel["kind"] != "private")
        && only_adds(&opened, new)
}

fn differences((old, new): (&Value, &Value), at: &str, found: &mut Vec<String>) {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            for (key, value) in old.iter().filter(|(key, _)| !VOLATILE.contains(&key.as_str())) {
                match new.get(key) {
                    None => found.push(format!("{at}.{key} is gone")),
                    // It belongs to `pos`, and each start begins another.
                    Some(_) if key == "history" && at.ends_with(" /channels") => {}
                    // Since 0.4, an archived public channel can be joined.
                    Some(now) if key == "may" && is_archive_opened(old, value, now) => {}
                    // Corrected in 0.2: the audit log showed these of a private channel to non-members.
                    Some(now)
                        if now == ""
                            && at.contains("/audit")
                            && old.get("kind").is_some_and(|kind| kind == "private")
                            && ["name", "topic", "picture"].contains(&key.as_str()) => {}
                    Some(now) => differences((value, now), &format!("{at}.{key}"), found),
                }
            }
        }
        (Value::Array(old), Value::Array(new)) => {
            // Unchanged items need no name, and in some lists several have the same one.
            for value in old.iter().filter(|value| !new.contains(value)) {
                let wanted = name(value);
                let now = new.iter().find(|item| wanted.is_some() && name(item) == wanted);
                let what = wanted.unwrap_or_else(|| value.to_string());
                match now {
                    None if new.iter().any(|item| only_adds(value, item)) => {}
                    None => found.push(format!("{at}: the one with {what} is gone")),
                    Some(now) => differences((value, now), &format!("{at}[{what}]"), found),
                }
            }
        }
        _ if old == new => {}
        _ => found.push(format!("{at}: {old} became {new}")),
    }
}

/// Every command of a program with its flags, one per line, as its help tells them.
pub(crate) async fn command_line(site: &Site) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    let mut waiting = vec![Vec::new()];
    while let Some(command) = waiting.pop() {
        let arguments: Vec<&str> = command.iter().map(String::as_str).chain(["--help"]).collect();
        let help = Command::new(&arguments).at(site).run().await.expect(0).stdout.clone();
        found.insert(command.join(" "));
        let word = |c: char| c.is_ascii_alphanumeric() || c == '-';
        // `      --json` or `  -h, --help` below `Options:`, each followed by what it is.
        let options = help.lines().skip_while(|line| *line != "Options:").skip(1);
        let options = options.take_while(|line| line.is_empty() || line.starts_with(' ')).map(str::trim_start);
        for line in options.filter(|line| line.starts_with('-')) {
            let flag = line.split([' ', ',']).find(|part| part.starts_with("--") && part.chars().all(word));
            found.extend(flag.map(|flag| format!("{} {flag}", command.join(" "))));
        }
        let listed = help.split_once("\nCommands:\n").map_or("", |(_, rest)| rest.split("\n\n").next().unwrap());
        for line in listed.lines().filter_map(|line| line.strip_prefix("  ")) {
            let name: String = line.chars().take_while(|c| word(*c)).collect();
            if !name.is_empty() && name != "help" {
                waiting.push([&command[..], &[name]].concat());
            }
        }
    }
    found
}

#[test]
fn what_is_gone_or_changed_is_found_and_what_is_new_is_not() {
    let old = json!({"items": [{"id": "1", "name": "a"}, {"id": "2", "name": "b"}], "pos": "1"});
    let seen = |new: Value| {
        let mut found = Vec::new();
        differences((&old, &new), "list", &mut found);
        found
    };
    let more = json!({"items": [{"id": "3"}, {"id": "2", "name": "b", "x": 1}, {"id": "1", "name": "a"}]});
    assert_eq!(seen(more), Vec::<String>::new());
    let less = json!({"items": [{"id": "1"}]});
    assert_eq!(seen(less), ["list.items[id \"1\"].name is gone", "list.items: the one with id \"2\" is gone"]);
    let other = json!({"items": [{"id": "1", "name": "c"}, {"id": "2", "name": "b"}]});
    assert_eq!(seen(other), ["list.items[id \"1\"].name: \"a\" became \"c\""]);
}
