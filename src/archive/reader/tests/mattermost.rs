//! Mattermost's bulk export.

use serde_json::json;

use super::*;
use crate::model::{ChannelKind, Everyone, PersonKind};

fn directory() -> Vec<Value> {
    vec![
        json!({"type": "version", "version": 1}),
        json!({"type": "team", "team": {"name": "a", "display_name": "Sales", "type": "O", "allow_open_invite": true}}),
        json!({"type": "team", "team": {"name": "b", "display_name": "Board", "type": "O", "allow_open_invite": false}}),
        json!({"type": "channel", "channel": {"team": "a", "name": "town", "display_name": "Town", "type": "O"}}),
        json!({"type": "channel", "channel": {"team": "b", "name": "town", "display_name": "Town", "type": "O", "deleted_at": 5}}),
        json!({"type": "user", "user": {"username": "ann", "first_name": "安", "last_name": "王", "roles": "system_admin system_user",
            "teams": [{"name": "a", "channels": [{"name": "town", "roles": "channel_admin"}]}]}}),
        json!({"type": "user", "user": {"username": "bob", "roles": "system_guest", "delete_at": 9, "teams": null}}),
        json!({"type": "bot", "bot": {"username": "ci", "owner": "ann"}}),
        json!({"type": "playbook"}),
    ]
}

fn post(fields: Value) -> Value {
    let mut line = json!({"type": "post", "post": {"team": "a", "channel": "town", "user": "ann", "create_at": 10, "message": "hi"}});
    line["post"].as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    line
}

fn export(records: &[Value]) -> String {
    lines(&directory()) + &lines(records)
}

pub(super) fn with_attachment(path: &str) -> Files {
    let posts = [post(json!({"attachments": [{"path": path}]}))];
    vec![file("import.jsonl", export(&posts)), file("data/研发/café.txt", "content")]
}

#[test]
fn nobody_gains_access() {
    let Contents { people, channels, ledger, .. } =
        read(export(&[post(json!({"channel": "lost", "user": "eve"}))])).unwrap();
    let kinds: Vec<_> = people.values().map(|person| (person.kind, person.disabled)).collect();
    assert_eq!(
        kinds,
        [(PersonKind::Member, false), (PersonKind::Guest, true), (PersonKind::Bot, false), (PersonKind::Guest, true)]
    );
    assert_eq!(people["ann"].display_name, "王安");
    let found: Vec<_> =
        channels.values().map(|one| (&*one.name, one.kind, one.members.as_ref().map(Vec::len))).collect();
    let (private, public) = (ChannelKind::Private, ChannelKind::Public);
    assert_eq!(found, [("lost", private, None), ("Town (Sales)", public, Some(1)), ("Town (Board)", private, Some(0))]);
    assert!(channels["b/town"].archived);
    assert_eq!(counts(&ledger.losses), [("admin_role", 1), ("channel_without_record", 1), ("closed_team_channel", 1)]);
    assert_eq!(counts(&ledger.other.skipped), [("format_version", 1), ("team", 2), ("unknown_record_type", 1)]);
}

#[test]
fn direct_channels_are_identified_by_their_members() {
    let records = [
        json!({"type": "direct_channel", "direct_channel": {"members": ["bob", "ann"]}}),
        json!({"type": "direct_channel", "direct_channel": {"participants": [{"username": "ann"}, {"username": "bob"}]}}),
        json!({"type": "direct_post", "direct_post": {"channel_members": ["ann", "bob"], "user": "ann", "create_at": 1, "message": "a"}}),
        json!({"type": "direct_post", "direct_post": {"channel_members": ["ann", "ann"], "user": "ann", "create_at": 2, "message": "b"}}),
        json!({"type": "direct_post", "direct_post": {"channel_members": [], "user": "ann", "create_at": 3, "message": "c", "replies": [{}]}}),
    ];
    let contents = read(export(&records)).unwrap();
    assert_eq!([contents.outline("direct:ann,bob"), contents.outline("direct:ann")], [["1/0/ann"], ["2/0/ann"]]);
    assert_eq!(counts(&contents.ledger.channels.skipped), [("duplicate", 1)]);
    assert_eq!(counts(&contents.ledger.messages.failed), [("unknown_channel", 2)]);
}

#[test]
fn replies_follow_their_roots() {
    let reply = |time: u64| json!({"user": "ann", "create_at": time, "message": "re"});
    let posts = [
        post(json!({"create_at": 20, "type": "system_join_channel", "replies": [reply(21)]})),
        post(json!({"replies": [reply(30), reply(10), reply(5)]})),
    ];
    let expected =
        ["10/0/ann", "5/0/ann<10/0/ann", "10/1/ann<10/0/ann", "(20/0/ann)", "21/0/ann<20/0/ann", "30/0/ann<10/0/ann"];
    assert_eq!(read(export(&posts)).unwrap().outline("a/town"), expected);
}

#[test]
fn text_reactions_and_webhooks_are_converted() {
    let names = ["+1", "thumbsup", "wave_medium_dark_skin_tone", "flag-cn", "woman-shrugging", "parrot_of_ours"];
    let reactions = names.map(|name| json!({"user": "bob", "emoji_name": name}));
    let posts = [
        post(json!({"message": "*a*\0 :tada: `:tada: @ci` @Bob. @here", "is_pinned": true, "reactions": reactions})),
        post(
            json!({"create_at": 11, "message": "", "props": {"override_username": "Jenkins", "attachments": [{"title": "Built"}]}}),
        ),
    ];
    let contents = read(export(&posts)).unwrap();
    let [first, hook] = contents.messages("a/town")[..] else { panic!("{contents:?}") };
    assert_eq!(first.text, "*a* 🎉 `:tada: @ci` @Bob. @here");
    assert_eq!(json!(first.mentions), json!([{"name": "Bob", "people": ["bob"]}]));
    assert!(first.pin.is_some() && first.mentions_everyone == Some(Everyone::Online));
    let found: Vec<_> = first.reactions.iter().map(|reaction| (&*reaction.emoji, reaction.people.len())).collect();
    assert_eq!(found, [("👍", 1), ("👋🏾", 1), ("🇨🇳", 1), ("🤷‍♀️", 1)]);
    assert_eq!(contents.ledger.losses["custom_emoji"].count, 1);
    assert_eq!((&*hook.text, contents.people[&hook.sender].kind), ("**Built**", PersonKind::Bot));
}

#[test]
fn a_bad_record_fails_alone_and_a_cut_one_refuses_the_archive() {
    let good = lines(&[post(json!({"message": "half"}))]).replace("half", "a\\ud83d");
    let long = "x".repeat(crate::limits::ARCHIVE_MESSAGE_BYTES_MAX);
    let bad = export(&[post(json!({"create_at": -1})), post(json!({"message": 5})), post(json!({"message": long}))]);
    let contents = read([bad.as_bytes(), b"{\"type\":\"post\",\xff\n\n", good.as_bytes()].concat()).unwrap();
    assert!(contents.messages("a/town")[0].text.starts_with("a\u{fffd}"));
    assert_eq!(
        counts(&contents.ledger.messages.failed),
        [("invalid_utf8", 1), ("malformed_record", 2), ("message_too_large", 1)]
    );
    for end in 1..good.len() - 1 {
        assert_refused(export(&[]) + &good[..end], "archive_truncated", "import.jsonl:10");
    }
}

#[test]
fn attachments_stay_inside_the_archive() {
    let attachment = |path| read(pack(&with_attachment(path))).unwrap().messages("a/town")[0].files[0].clone();
    assert_eq!(
        json!(attachment("研发/cafe\u{301}.txt")),
        json!({"name": "café.txt", "path": "data/研发/café.txt", "bytes": 7})
    );
    assert_eq!(json!(attachment("https://files.example/a.txt?token=1")), json!({"name": "a.txt"}));
    assert_eq!(attachment("import.jsonl").path, None);
    for path in ["../outside.txt", "/outside.txt", "C:\\outside.txt"] {
        assert_refused(pack(&with_attachment(path)), "archive_unsafe_path", "outside.txt");
    }
}

fn two_orders() -> impl Strategy<Value = (Vec<Value>, Vec<Value>)> {
    let message = || {
        (1..4_u64, "ann|eve", "[ab]?")
            .prop_map(|(time, user, text)| json!({"create_at": time, "user": user, "message": text}))
    };
    let thread = (message(), vec(message(), 0..3)).prop_map(|(mut root, replies)| {
        root["replies"] = replies.into();
        post(root)
    });
    vec(thread, 0..12)
        .prop_map(|posts| [directory(), posts].concat())
        .prop_flat_map(|all| (Just(all.clone()), Just(all).prop_shuffle()))
}

proptest! {
    #[test]
    fn ids_do_not_depend_on_the_order_of_lines((ordered, shuffled) in two_orders()) {
        let (one, other) = (read(lines(&ordered)).unwrap(), read(lines(&shuffled)).unwrap());
        prop_assert_eq!((one.people, one.channels, one.items), (other.people, other.channels, other.items));
    }
}
