//! Holdfast's own format.

use serde_json::json;

use super::*;

fn export(version: u32, messages: &[Value]) -> Vec<u8> {
    pack(&[
        file("manifest.json", json!({"format": "holdfast-export", "version": version, "source": "org"})),
        file("people.jsonl", json!({"id": "1", "kind": "member", "username": "ann"})),
        file("channels.jsonl", json!({"id": "7", "kind": "public", "name": "general"})),
        file("messages/7.jsonl", lines(messages)),
        file("files/ab", "abc"),
    ])
}

#[test]
fn messages_keep_their_file_order_and_replies_get_a_root() {
    let messages = [
        json!({"id": "r", "sender": "1", "created_ms": 9, "text": "early", "thread": "b"}),
        json!({"id": "b", "sender": "2", "created_ms": 8, "files": [{"name": "x", "path": "files/ab"}, {"name": "y", "path": "files/cd"}]}),
        json!({"id": "a", "sender": "1", "created_ms": 1, "deleted_ms": 2}),
        json!({"id": "s", "sender": "1", "created_ms": 5, "text": "orphan", "thread": "c"}),
        json!({"id": "a", "sender": "1", "created_ms": 1, "text": "again"}),
        json!({"id": 5}),
    ];
    let contents = read(export(1, &messages)).unwrap();
    assert_eq!(contents.source, "org");
    assert_eq!(contents.outline("7"), ["b", "r<b", "a", "(c)", "s<c"]);
    let files = &contents.messages("7")[0].files;
    assert_eq!((files[0].bytes, &files[1].path), (3, &None));
    assert_eq!(contents.ledger.messages.failed["malformed_record"].examples, ["messages/7.jsonl:6"]);
}

#[test]
fn a_newer_version_is_refused() {
    assert_refused(export(2, &[]), "archive_unsupported", "version 2");
}
