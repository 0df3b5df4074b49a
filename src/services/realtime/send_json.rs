//! The two JSON texts of every send, written directly: serde checks each byte of each name and ID for escapes. The bytes must equal
//! those of the `Serialize` implementations, which define the format.

use holdfast_core::event::{Event, Message};

use super::events::{DurableEvent, write_json};
use super::protocol::SentBody;

/// Appends an event. Anything but a new message of plain text goes through serde.
pub(super) fn write_event(out: &mut Vec<u8>, event: &Event, pos: u64) {
    // Every field is named, so that a new one does not compile until it is handled.
    if let Event::MessageCreated { message } = event
        && let Message {
            id,
            channel_id,
            seq,
            sender_id,
            client_id,
            body,
            version: 1,
            created_ms,
            edited_ms: None,
            deleted_ms: None,
            late: false,
            files,
            thread: None,
            root: None,
            quote: None,
            copy_of: None,
            data: None,
            automatic: None,
            forwarded: None,
            transcript: None,
            added,
            mentions,
            departments,
            everybody: None,
            receipt: None,
            reactions,
            expired: false,
            pinned: false,
            saved: false,
        } = message
        && files.len() + added.len() + mentions.len() + departments.len() + reactions.len() == 0
        && let Ok(client_id) = uuid::Uuid::from_slice(client_id)
    {
        number(out, br#"{"event":"message.created","message":{"id":""#, id.0);
        number(out, br#"","channel_id":""#, channel_id.0);
        number(out, br#"","seq":"#, *seq);
        number(out, br#","sender_id":""#, sender_id.0);
        out.extend_from_slice(br#"","client_id":""#);
        out.extend_from_slice(client_id.hyphenated().encode_lower(&mut uuid::Uuid::encode_buffer()).as_bytes());
        string(out, br#"","body":"#, body);
        number(out, br#","version":1,"created_ms":"#, *created_ms);
        number(out, br#","edited_ms":null,"deleted_ms":null},"pos":""#, pos);
        out.extend_from_slice(br#""}"#);
    } else {
        write_json(out, &DurableEvent { event, pos });
    }
}

/// Appends the response to the send with this request ID.
pub(super) fn write_sent(
    out: &mut Vec<u8>,
    request: &str,
    &SentBody { id, seq, created_ms, pos, duplicate }: &SentBody,
) {
    string(out, br#"{"id":"#, request);
    number(out, br#","ok":{"id":""#, id.0);
    number(out, br#"","seq":"#, seq);
    number(out, br#","created_ms":"#, created_ms);
    number(out, br#","pos":""#, pos);
    out.extend_from_slice(if duplicate { br#"","duplicate":true}}"# } else { br#"","duplicate":false}}"# });
}

fn number<const N: usize>(out: &mut Vec<u8>, prefix: &[u8; N], value: u64) {
    out.extend_from_slice(prefix);
    out.extend_from_slice(itoa::Buffer::new().format(value).as_bytes());
}

/// A text that needs an escape (RFC 8259, section 7) is left to serde.
fn string(out: &mut Vec<u8>, prefix: &[u8], text: &str) {
    out.extend_from_slice(prefix);
    // This fold has no branch, so the compiler vectorises it.
    if text.bytes().fold(false, |found, byte| found | (byte < b' ') | (byte == b'"') | (byte == b'\\')) {
        return write_json(out, &text);
    }
    out.push(b'"');
    out.extend_from_slice(text.as_bytes());
    out.push(b'"');
}

#[cfg(test)]
mod tests {
    use holdfast_core::ids::{ChannelId, MessageId, UserId};
    use holdfast_core::rows;

    use super::*;

    /// Each ASCII character, and some others, at several places in a text.
    fn texts() -> impl Iterator<Item = String> {
        let characters = ('\0'..='\u{80}').chain(['磐', '\u{2028}', '👍']);
        characters
            .flat_map(|one| [format!("{one}"), format!("{one:好^40}"), format!("{one:>70}")])
            .chain([String::new()])
    }

    #[test]
    fn events_are_written_as_serde_writes_them() {
        for (seq, body) in (0..).zip(texts()) {
            let client_id = vec![seq as u8; 16].into();
            let row =
                rows::Message { id: u64::MAX - seq, sender: 3, client_id, body, created_ms: 4, ..Default::default() };
            let plain = Message::of(ChannelId(2), seq, &row);
            let others = [Message { version: 2, ..plain.clone() }, Message { added: vec![UserId(5)], ..plain.clone() }];
            for message in others.into_iter().chain([plain]) {
                let (event, mut out) = (Event::MessageCreated { message }, Vec::new());
                write_event(&mut out, &event, 9);
                assert_eq!(
                    str::from_utf8(&out).unwrap(),
                    serde_json::to_string(&DurableEvent { event: &event, pos: 9 }).unwrap()
                );
            }
        }
    }

    #[test]
    fn responses_are_written_as_serde_writes_them() {
        for (seq, request) in (0..).zip(texts()) {
            let sent = SentBody { id: MessageId(u64::MAX - seq), seq, created_ms: 4, pos: 9, duplicate: seq % 2 == 0 };
            let frame = super::super::events::encode_with(|out| write_sent(out, &request, &sent));
            assert_eq!(frame, super::super::protocol::ok(&request, sent));
        }
    }
}
