//! Imported history is where people can use it, with each one's own state and working links.

use serde_json::{Value, json};

use super::{plain, two_people};
use crate::support::imports::{Mattermost, OLD_MS, lost, slack_message, slack_ts, zip_of};
use crate::support::{Answer, Options, Person, Server, until};

async fn join(person: &Person, channel: &str) -> Answer {
    person.api.put(&format!("/channels/{channel}/members/{}", person.id), json!({})).await
}

async fn archives(person: &Person) -> Vec<Value> {
    person.api.get("/channels/browse?archived=true").await.expect(200)["items"].as_array().unwrap().clone()
}

#[tokio::test]
async fn members_read_an_archived_channel_but_not_the_public_copy_of_a_private_one() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let export = |kind| {
        let archived = json!({"team": "team", "name": "harbour", "type": "O", "deleted_at": OLD_MS});
        let export = two_people().line("channel", archived).channel("pay", kind).user("cy", &["pay"], json!({}));
        export.post("harbour", plain("ann", 1, "report signed")).post("pay", plain("cy", 2, "report of salaries"))
    };
    server.import(&export("O"), &[]).await;
    let copy = server.imported_person("cy").await.conversation("pay").await;
    server.import(&export("P"), &[]).await;
    assert_eq!(archives(&owner).await, [Value::Null; 0], "not before the finish");
    server.finish_import().await;

    let (bob, guest) =
        (server.imported_person("bob").await, owner.invite("guest", &[&owner.channel("public", &[]).await]).await);
    let [harbour] = &archives(&bob).await[..] else { panic!("one archive is listed") };
    let harbour = harbour["id"].as_str().unwrap();
    bob.until_found("report&include_unjoined=true", &["report signed"]).await;
    join(&bob, &copy).await.refused(409, "channel_archived");
    join(&guest, harbour).await.expect(404);
    join(&bob, harbour).await.expect(200);
    assert_eq!(bob.bodies(harbour).await, ["report signed"]);
    assert_eq!(bob.conversations().await["harbour"]["may"]["write"], false);
    server.stop().await;
}

#[tokio::test]
async fn a_closed_team_stays_public_on_an_admins_decision_also_in_later_runs() {
    let (mut server, _) = Server::start_set_up(Options::plain()).await;
    let mut export = two_people().post("hall", plain("ann", 1, "hello ~hall and ~board"));
    export.lines[1]["team"]["allow_open_invite"] = false.into();
    let preview = crate::support::imports::report(&server.try_import(export.zip().path(), &["--dry-run"]).await);
    assert_eq!(preview["closed_teams"], json!([{"id": "team", "name": "Team", "channels": 1, "is_public": false}]));
    server.try_import(export.zip().path(), &["--public-team", "other"]).await.expect(1);
    for flags in [&["--public-team", "Team"][..], &[]] {
        let report = server.import(&export, flags).await;
        assert_eq!(["closed_team_channel", "visibility_changed"].map(|rule| lost(&report, rule)), [0, 0]);
    }
    let ann = server.imported_person("ann").await;
    let all = ann.conversations().await;
    assert_eq!([&all["hall"]["channel"]["kind"], &all["board"]["channel"]["kind"]], ["public", "private"]);
    assert_eq!(ann.bodies(&ann.conversation("hall").await).await, ["hello #hall and ~board"]);
    server.stop().await;
}

#[tokio::test]
async fn mutes_favourites_closed_conversations_and_unread_marks_follow_the_last_export() {
    let (mut server, _) = Server::start_set_up(Options::plain()).await;
    let export = |hall: Value, viewed: u64| {
        let direct = |other: &str, shown_by: &[&str]| {
            let participants =
                json!([{"username": "ann", "last_viewed_at": OLD_MS + viewed * 1_000}, {"username": other}]);
            json!({"participants": participants, "shown_by": shown_by, "favorited_by": []})
        };
        let board = json!({"name": "board", "favorite": true});
        let export = Mattermost::new().user(
            "ann",
            &[],
            json!({"teams": [{"name": "team", "channels": [hall, board]}], "theme": "dark", "aura": 1}),
        );
        let export =
            ["bob", "cy", "dan"].into_iter().fold(export, |export, name| export.user(name, &["hall"], json!({})));
        let export = [direct("bob", &[]), direct("cy", &["cy"]), direct("dan", &["ann"])]
            .into_iter()
            .fold(export, |export, line| export.line("direct_channel", line));
        let export =
            (1..=4).fold(export, |export, second| export.direct(&["ann", "bob"], plain("bob", second, "news")));
        export.direct(&["ann", "cy"], plain("cy", 1, "old")).post("hall", plain("bob", 1, "disk at 91 %"))
    };
    server.import(&export(json!({"name": "hall", "favorite": true}), 1), &[]).await;
    let report =
        server.import(&export(json!({"name": "hall", "notify_props": {"mark_unread": "mention"}}), 2), &[]).await;
    assert_eq!(
        [&report["ledger"]["dropped_fields"], &report["ledger"]["unknown_fields"]],
        [&json!({"user.theme": 1}), &json!({"user.aura": 1})]
    );
    server.finish_import().await;

    let ann = server.imported_person("ann").await;
    let all = ann.conversations().await;
    assert_eq!((&all["hall"]["member"]["notify"], &all["hall"]["member"]["read_seq"]), (&json!("muted"), &json!(1)));
    let sidebar = ann.api.get("/me/sidebar").await.expect(200);
    assert_eq!(sidebar["sections"][0]["channel_ids"], json!([all["board"]["channel"]["id"]]));
    let closed = ann.api.get("/me/closed-conversations").await.text();
    let page = ann.api.get("/channels").await.expect(200);
    let direct = page["items"].as_array().unwrap().iter().filter(|entry| entry["channel"]["kind"] == "direct");
    let state = |entry: &Value| {
        let is_closed = closed.contains(entry["channel"]["id"].as_str().unwrap());
        (entry["channel"]["last_seq"].as_u64().unwrap(), entry["member"]["read_seq"].as_u64().unwrap(), is_closed)
    };
    let mut states = Vec::from_iter(direct.map(state));
    states.sort_unstable();
    assert_eq!(states, [(0, 0, true), (1, 1, true), (4, 2, false)]);
    server.stop().await;
}

#[tokio::test]
async fn links_lead_to_the_imported_messages_also_in_a_later_channel() {
    let (mut server, _) = Server::start_set_up(Options::plain()).await;
    let url = |second| format!("https://corp.slack.com/archives/C2/p{}", slack_ts(second).replace('.', ""));
    let text = format!(
        "<{}> <{}?thread_ts={}&amp;cid=C2|the reply> <{}> <https://corp.slack.com/archives/C2>",
        url(1),
        url(2),
        slack_ts(1),
        url(7)
    );
    let channels =
        json!([{"id": "C1", "name": "ops", "members": ["U1"]}, {"id": "C2", "name": "dev", "members": ["U1"]}]);
    let dev =
        [slack_message("U1", 1, "root", json!({})), slack_message("U1", 2, "reply", json!({"thread_ts": slack_ts(1)}))];
    let files = [
        ("users.json", json!([{"id": "U1", "name": "ann"}])),
        ("channels.json", channels),
        ("ops/2016-02-07.json", json!([slack_message("U1", 9, &text, json!({}))])),
        ("dev/2016-02-07.json", json!(dev)),
    ];
    let zip = zip_of(files.map(|(name, content)| (name.to_owned(), content.to_string())));
    for _ in 0..2 {
        assert_eq!(lost(&server.import_zip(&zip, &[]).await, "message_link"), 1);
    }
    let ann = server.imported_person("ann").await;
    let (ops, dev) = (ann.conversation("ops").await, ann.conversation("dev").await);
    let message = until("the message", async || ann.history(&ops).await.pop()).await;
    let body = message["body"].as_str().unwrap();
    for part in [format!("/c/{dev}?m=1"), format!("/c/{dev}?m=1&panel=thread-1-1)"), url(7), "#dev".to_owned()] {
        assert!(body.contains(&part), "{part} in {body}");
    }
    assert!(
        !body.contains(&url(1)) && !body.contains(&url(2)) && message["edited_ms"].as_u64().unwrap_or(0) == 0,
        "{message}"
    );
    server.stop().await;
}
