//! Nothing is added to a level or format that release 0.2.0 has: its nodes would be sent what they cannot read. The numbers here
//! never change.

use holdfast::core::command::{Command, Envelope, rules_at};
use holdfast::core::keys::Key;
use holdfast::core::sites::name::Kind;
use holdfast_services::gossip::Message;
use prost::Message as _;
use prost::encoding::{bytes, fixed64, uint64};
use serde_json::Value;

const TAG_MAX: u32 = 1_000;
/// The tags of `site`, `feed`, `app` and `assistant`, and how many actions each has at level 5.
const ACTIONS: [(u32, usize); 4] = [(167, 26), (168, 4), (169, 10), (171, 10)];
const ROWS_BLAKE3: &str = "1300cdc0b075651442525dee23a636eb54cdf924e21e47dd27c0fdea8b0af38a";

fn encode_field(tag: u32, content: &[u8]) -> Vec<u8> {
    let mut field = Vec::new();
    bytes::encode(tag, &content.to_vec(), &mut field);
    field
}

/// The command of a payload, if a node of level 5 would be sent it.
fn released_command(payload: &[u8]) -> Option<Command> {
    Envelope::decode(payload).ok()?.command.filter(|command| command.facts().level <= 5)
}

/// Asks the decoder for its tags, so it also finds a command or action that has no sample.
#[test]
fn command_level_5_is_frozen() {
    let decode = |tag, content: &[u8]| released_command(&encode_field(tag, content));
    let commands = (1..=TAG_MAX).filter_map(|tag| decode(tag, &[]));
    assert_eq!(commands.count(), 94, "a new command needs a higher level");
    for (command, count) in ACTIONS {
        let is_action = |tag: &u32| {
            let (mut number, mut id) = (Vec::new(), Vec::new());
            fixed64::encode(*tag, &0, &mut id);
            uint64::encode(*tag, &0, &mut number);
            let decoded = [number, id, encode_field(*tag, &[])].map(|field| decode(command, &field));
            decoded.iter().any(|action| action.is_some() && *action != decode(command, &[]))
        };
        assert_eq!((1..=TAG_MAX).filter(is_action).count(), count, "a new action of {command} needs a higher level");
    }
    let lines = super::lines();
    let samples = lines.iter().filter(|(name, bytes)| !name.ends_with("_record") && released_command(bytes).is_some());
    assert_eq!(samples.count(), 152, "a new field needs a higher level");
    assert_eq!(rules_at(5), 3, "corrected rules need a higher level");
}

/// The golden test of the projection compares every row with the file.
#[test]
fn row_format_4_is_frozen() {
    let hash = blake3::hash(include_bytes!("../../fixtures/rows-v4.txt")).to_hex();
    assert_eq!(hash.as_str(), ROWS_BLAKE3, "new rows belong to a higher format, with a file of its own");
    let kinds = Key::every_kind().filter(|key| key.since() == 4 && key.kind_name() != "probes");
    assert_eq!(kinds.count(), 50, "a new kind of row needs a higher format");
}

#[test]
fn site_packet_level_1_is_frozen() {
    let mut kinds: Vec<i32> = Kind::ALL.iter().map(|kind| *kind as i32).collect();
    let released: Vec<i32> = [0..=43, 64..=67, 70..=71, 80..=95].into_iter().flatten().collect();
    if holdfast_sites::envelope::LEVEL > 1 {
        kinds.retain(|kind| released.contains(kind));
    }
    assert_eq!(kinds, released, "a new kind of cell needs a higher level");
}

/// Fields and kinds may be added to gossip.
#[test]
fn gossip_of_version_1_is_read_and_written() {
    fn contains(new: &Value, old: &Value) -> bool {
        old.as_object().map_or(new == old, |fields| fields.iter().all(|(name, value)| contains(&new[name], value)))
    }
    for line in include_str!("../../fixtures/gossip-v1.txt").lines().filter(|line| !line.starts_with('#')) {
        let message = Message::decode(&[&[1], line.as_bytes()].concat()).expect(line);
        let written = serde_json::to_value(message).unwrap();
        assert!(contains(&written, &serde_json::from_str(line).unwrap()), "{line} became {written}");
    }
}
