//! Nothing is added to a level or format that release 0.2.0 or 0.3.0 has: its nodes would be sent what they cannot read. The numbers here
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
/// The same at level 6, and those of `user_group`, `compliance`, `retention`, `security`, `erasure` and `voice_call`.
const ACTIONS_6: [(u32, usize); 10] =
    [(167, 28), (168, 4), (169, 10), (171, 12), (180, 6), (192, 7), (193, 14), (195, 10), (196, 4), (197, 7)];
const ROWS_4_BLAKE3: &str = "1300cdc0b075651442525dee23a636eb54cdf924e21e47dd27c0fdea8b0af38a";
const ROWS_5_BLAKE3: &str = "e665835ad739dc9c701a310f2fc65e401e636b16581fed99d9388f78e78f1109";

fn encode_field(tag: u32, content: &[u8]) -> Vec<u8> {
    let mut field = Vec::new();
    bytes::encode(tag, &content.to_vec(), &mut field);
    field
}

/// The command of a payload, if a node of this level would be sent it.
fn released_command(level: u32, payload: &[u8]) -> Option<Command> {
    Envelope::decode(payload).ok()?.command.filter(|command| command.facts().level <= level)
}

/// How many commands, actions of these commands, and samples a level has. Asks the decoder for its tags, so it also finds a
/// command or action that has no sample.
fn count_level<const N: usize>(level: u32, with_actions: [(u32, usize); N]) -> (usize, [(u32, usize); N], usize) {
    let decode = |tag, content: &[u8]| released_command(level, &encode_field(tag, content));
    let commands = (1..=TAG_MAX).filter_map(|tag| decode(tag, &[]));
    let actions = with_actions.map(|(command, _)| {
        let is_action = |tag: &u32| {
            let (mut number, mut id) = (Vec::new(), Vec::new());
            fixed64::encode(*tag, &0, &mut id);
            uint64::encode(*tag, &0, &mut number);
            let decoded = [number, id, encode_field(*tag, &[])].map(|field| decode(command, &field));
            decoded.iter().any(|action| action.is_some() && *action != decode(command, &[]))
        };
        (command, (1..=TAG_MAX).filter(is_action).count())
    });
    let lines = super::lines();
    let samples =
        lines.iter().filter(|(name, bytes)| !name.ends_with("_record") && released_command(level, bytes).is_some());
    (commands.count(), actions, samples.count())
}

#[test]
fn command_level_5_is_frozen() {
    assert_eq!(count_level(5, ACTIONS), (94, ACTIONS, 152), "a new command, action or field needs a higher level");
    assert_eq!(rules_at(5), 3, "corrected rules need a higher level");
}

#[test]
fn command_level_6_is_frozen() {
    assert_eq!(count_level(6, ACTIONS_6), (111, ACTIONS_6, 229), "a new command, action or field needs a higher level");
    assert_eq!(rules_at(6), 4, "corrected rules need a higher level");
}

/// The golden test of the projection compares every row with these files.
#[test]
fn row_formats_4_and_5_are_frozen() {
    let files: [&[u8]; 2] =
        [include_bytes!("../../fixtures/rows-v4.txt"), include_bytes!("../../fixtures/rows-v5.txt")];
    let hashes = files.map(|file| blake3::hash(file).to_hex().to_string());
    let kinds = [4, 5]
        .map(|format| Key::every_kind().filter(|key| key.since() == format && key.kind_name() != "probes").count());
    assert_eq!(kinds, [50, 69], "a new kind of row needs a higher format");
    assert_eq!(hashes, [ROWS_4_BLAKE3, ROWS_5_BLAKE3], "new rows belong to a higher format, with a file of its own");
}

#[test]
fn site_packet_level_1_is_frozen() {
    // Extensions have a field of their own in a packet, which older versions skip.
    let mut kinds: Vec<i32> =
        Kind::ALL.iter().filter(|kind| **kind != Kind::Extension).map(|kind| *kind as i32).collect();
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
