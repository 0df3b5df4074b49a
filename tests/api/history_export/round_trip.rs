//! Export, import and export again give the same content.

use serde_json::{Value, json};

use super::content::{react, send, write_everything};
use crate::support::files::send_file;
use crate::support::imports::zip_of;
use crate::support::random::Random;
use crate::support::{Options, Person, Server};

/// Random messages in a channel and its threads, which quote, link to and change any earlier one.
async fn chat(people: [&Person; 2], random: &mut Random) {
    let channel = people[0].channel(["public", "private"][random.next() as usize % 2], &people[1..]).await;
    people[0].say(&channel, "first").await;
    for step in 0..40 {
        let mut pick = |count: usize| random.next() as usize % count;
        let (person, all) = (people[pick(2)], people[0].history(&channel).await);
        let root = &all[pick(all.len())];
        let is_reply = pick(3) == 0 && root["body"] != "" && root["copy_of"].is_null();
        let stream = match root["thread"]["id"].as_str() {
            _ if !is_reply => channel.clone(),
            Some(thread) => thread.to_owned(),
            None => person.thread(&channel, root["seq"].as_u64().unwrap()).await,
        };
        let mut earlier = person.history(&stream).await;
        earlier.retain(|message| message["body"] != "");
        let other = earlier.get(pick(earlier.len().max(1))).unwrap_or(&Value::Null);
        let (body, seq) = (format!("消息 *{step}*"), other["seq"].as_u64());
        match (pick(9), seq) {
            (0, Some(seq)) => react(person, &stream, seq).await,
            (1, Some(_)) if other["sender_id"] == person.id && other["version"] == 1 => {
                person.change(other, Some(&body)).await
            }
            (2, Some(_)) if other["sender_id"] == person.id && other["version"] == 1 => {
                person.change(other, None).await
            }
            (3, _) => drop(send_file(person, &stream, "a.txt", body.as_bytes()).await),
            (4, _) => {
                drop(person.say(&stream, &format!("https://chat.example.lan/c/{channel}?m={}", root["seq"])).await)
            }
            (5 | 6, Some(seq)) if !is_reply || pick(2) == 0 => {
                drop(send(person, &stream, json!({"body": body, "quote_seq": seq})).await)
            }
            _ => drop(send(person, &stream, json!({"body": body, "also_to_channel": is_reply})).await),
        }
    }
}

#[tokio::test]
async fn every_kind_of_message_and_setting_survives_a_round_trip() {
    let (mut source, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    write_everything(&owner, &member).await;
    for seed in 0..4 {
        chat([&owner, &member], &mut Random::new(seed, 1)).await;
    }
    let original = source.export().await;
    source.stop().await;

    let (mut target, _) = Server::start_set_up(Options::plain()).await;
    let report = target.import_zip(&zip_of(original.parts.clone()), &["--accept", "username"]).await;
    target.finish_import().await;
    let ledger = &report["ledger"];
    // The voters of an anonymous poll are not exported.
    assert_eq!(Vec::from_iter(ledger["losses"].as_object().unwrap().keys()), ["anonymous_votes"], "{ledger}");
    assert_eq!([&ledger["dropped_fields"], &ledger["unknown_fields"]], [&json!({}); 2]);
    let is_untimed = |record: &Value| record["username"] == owner.username || record["display_name"] == "CI";
    let (wanted, found) = (original.without_ids(is_untimed), target.export().await.without_ids(is_untimed));
    wanted.iter().zip(&found).for_each(|(wanted, found)| assert_eq!(wanted, found));
    assert_eq!(wanted.len(), found.len());
    target.stop().await;
}
