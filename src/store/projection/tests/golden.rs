//! The bytes on disk, for ever. What a row can be belongs to a format: see `core::records::FORMAT`.

use data_encoding::HEXLOWER;
use holdfast_core::records::{FORMAT, FORMAT_LEAST, FORMAT_SAME_BYTES};
use holdfast_core::samples::every_row;
use holdfast_core::view::StateHash;

use super::*;
use crate::projection::store::Batch;
use crate::projection::unit::{Packer, UnitKey};

/// The rows of formats 1 to 5, which are released: these files never change.
const RELEASED: &str = concat!(
    include_str!("../../../../tests/fixtures/rows-v1.txt"),
    include_str!("../../../../tests/fixtures/rows-v3.txt"),
    include_str!("../../../../tests/fixtures/rows-v4.txt"),
    include_str!("../../../../tests/fixtures/rows-v5.txt")
);
const RELEASED_BLAKE3: &str = "5e5e1ca85c1a45de65bb1dd5370bcfcf54680e444af839d213acc50dd6282a3f";
const RELEASED_FORMAT: u32 = 5;
/// The rows of the next format. `UPDATE_GOLDEN=1` writes them anew, as long as it is not released.
const PRESENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/fixtures/rows-v6.txt");

fn present() -> String {
    let text = std::fs::read_to_string(PRESENT).unwrap();
    if std::env::var_os("UPDATE_GOLDEN").is_none() {
        return text;
    }
    let rows = every_row().into_iter().map(|(name, key, value)| {
        format!("{name} {} {}", HEXLOWER.encode(&key.encode()), HEXLOWER.encode(&value.encode()))
    });
    let new = rows.filter(|line| !RELEASED.lines().any(|released| released == line));
    let lines: Vec<String> = text.lines().filter(|line| line.starts_with('#')).map(str::to_owned).chain(new).collect();
    let text = lines.join("\n") + "\n";
    std::fs::write(PRESENT, &text).unwrap();
    text
}

fn pairs(unit: UnitKey, rows: &[(u8, Vec<u8>)], old_parts: u16) -> Vec<(String, Option<Vec<u8>>)> {
    let mut batch = Batch::new();
    let mut packer = Packer::new().unwrap();
    rows.iter().for_each(|(slot, row)| packer.push(unit, (*slot, row)));
    packer.put(&mut batch, (unit, old_parts)).unwrap();
    batch.into_iter().map(|(key, value)| (HEXLOWER.encode(&key), value)).collect()
}

/// Every sample names all its fields, so a new one does not compile without. It then has other bytes, which no released file has:
/// they go into the file of the present format, and that has to be a new one.
#[test]
fn rows_of_every_format_keep_their_bytes_and_can_be_read() {
    let present = present();
    assert!(FORMAT > RELEASED_FORMAT || present.is_empty(), "FORMAT has to grow");
    let hash = blake3::hash(RELEASED.as_bytes()).to_hex();
    assert_eq!(hash.as_str(), RELEASED_BLAKE3, "these rows are released: what is new belongs to the next FORMAT");
    let mut kinds = std::collections::BTreeSet::new();
    let mut fresh = present.lines().filter(|line| !line.starts_with('#'));
    for (name, key, value) in every_row() {
        kinds.insert(key.kind());
        let line = format!("{name} {} {}", HEXLOWER.encode(&key.encode()), HEXLOWER.encode(&value.encode()));
        if RELEASED.lines().any(|released| released == line) {
            continue;
        }
        assert_eq!(fresh.next(), Some(line.as_str()), "{name} is new, or its bytes changed");
        let known = RELEASED.lines().any(|line| line.split(' ').next() == Some(name));
        let since = key.since();
        assert!(since == FORMAT || known && FORMAT_LEAST == FORMAT, "{name}: `since`, or FORMAT_LEAST, has to grow");
    }
    assert_eq!(fresh.next(), None, "a row without a sample");
    assert_eq!(kinds.len() + 1, Key::KINDS, "each kind has a sample, but for the one of the tests");
    for line in RELEASED.lines().chain(present.lines()).filter(|line| !line.starts_with('#')) {
        let mut fields = line.split(' ').skip(1).map(|hex| HEXLOWER.decode(hex.as_bytes()).unwrap());
        let (key, bytes) = (Key::decode(&fields.next().unwrap()).unwrap(), fields.next().unwrap());
        let read = Value::decode(&key, &bytes).unwrap();
        assert!(read.encode() == bytes || FORMAT_SAME_BYTES > RELEASED_FORMAT, "FORMAT_SAME_BYTES has to grow: {line}");
    }
}

#[test]
fn the_meta_row_keeps_its_bytes() {
    let identity = open::Identity { cluster: CLUSTER, boot_id: "boot".to_owned() };
    let meta = identity.meta(at(300), StateHash::from_bytes([5; 32]));
    let bytes = meta.to_bytes();
    assert_eq!(HEXLOWER.encode(&bytes), META_HEX);
    assert_eq!(meta::Meta::from_bytes(&bytes, Path::new("x"), CLUSTER).unwrap(), meta);
    let older = HEXLOWER.decode(META_1_HEX.as_bytes()).unwrap();
    let read = meta::Meta::from_bytes(&older, Path::new("x"), CLUSTER).unwrap();
    assert_eq!(read, meta::Meta { format: 1, ..meta }, "a state of format 1 is used as it is");
}

#[test]
fn units_keep_their_bytes() {
    let key = |seq| Key::Message(ChannelId(1), seq);
    let small = UnitKey::of(&Key::ChannelHead(ChannelId(1)));
    assert_eq!(pairs(small, &[(0, vec![1, 8, 3])], 1), [("0c0000000000000001".to_owned(), Some(vec![0, 1, 8, 3]))]);

    let block = UnitKey::of(&key(70));
    assert_eq!(block, UnitKey::of(&key(64)));
    let rows = [(0, vec![1, 2]), (6, vec![3])];
    let name = "0f00000000000000010000000000000002".to_owned();
    assert_eq!(pairs(block, &rows, 1), [(name.clone(), Some(vec![0, 0, 2, 1, 2, 6, 1, 3]))]);
    assert_eq!(pairs(block, &[], 2), [(name.clone(), None), (format!("{name}0001"), None)], "no rows: all parts go");

    // A fixed frame of an earlier build, since a newer zstd may compress otherwise.
    let frame = HEXLOWER.decode(BLOCK_HEX.as_bytes()).unwrap();
    let content = unit::join_parts(block, &[frame]).unwrap().unwrap();
    let read = unit::decode_rows(block, &content).unwrap();
    let expected: Vec<_> = (64..96).map(|seq| (key(seq), message(seq, "the same words again"))).collect();
    assert_eq!(&read[..], &expected[..]);
}

#[test]
fn long_units_are_split_into_small_values_and_joined_again() {
    let noise: Vec<u8> = (0..400u32).flat_map(|i| *blake3::hash(&i.to_le_bytes()).as_bytes()).collect();
    let unit = UnitKey::of(&Key::Audit(1));
    let parts = pairs(unit, &[(0, noise.clone())], 0);
    assert_eq!(parts.len(), 4);
    let values: Vec<_> = parts.into_iter().map(|(_, value)| value.unwrap()).collect();
    assert!(values.iter().all(|value| value.len() <= crate::limits::STATE_VALUE_BYTES_MAX));
    assert_eq!(HEXLOWER.encode(&values[0][..7]), "020004e551208d".to_owned());
    assert_eq!(unit::join_parts(unit, &values).unwrap().unwrap(), noise);
    let mut torn = values.clone();
    torn[2][0] ^= 1;
    assert_eq!(unit::join_parts(unit, &torn).unwrap(), None, "parts of different writes do not join");
    let shorter = pairs(unit, &[(0, noise[..5_000].to_vec())], 4);
    assert_eq!(shorter.iter().filter(|(_, value)| value.is_none()).count(), 2, "parts no longer used go");
}

proptest::proptest! {
    #[test]
    fn foreign_bytes_never_panic(bytes in proptest::collection::vec(proptest::prelude::any::<u8>(), 0..200)) {
        for unit in [UnitKey::of(&Key::Message(ChannelId(1), 5)), UnitKey::of(&Key::Audit(1))] {
            if unit::part_count(unit, &bytes).is_ok()
                && let Ok(Some(content)) = unit::join_parts(unit, std::slice::from_ref(&bytes))
            {
                let _ = unit::decode_rows(unit, &content);
            }
        }
        let _ = UnitKey::parse(&bytes);
        let _ = meta::Meta::from_bytes(&bytes, Path::new("x"), CLUSTER);
    }
}

/// The meta row of format 1, and of the present one.
const META_1_HEX: &str = "0108011210746865207465737420636c757374657218ac02208180042a2005050505050505050505050505050505050505050505050505050505050505053204626f6f742b9ec44a";
const META_HEX: &str = "0108021210746865207465737420636c757374657218ac02208180042a2005050505050505050505050505050505050505050505050505050505050505053204626f6f74b89983e1";
/// 32 messages of 20 characters, flags and length in front.
const BLOCK_HEX: &str = "010000068028b52ffd608005dd0700a24e312b00f1a403fcffffffff3b077ec1aa82b64cf5d7dfdaebafbffecefff096fe3086f266360cc2ed4f10ae2dc9999d7511c260ee2f5e2ff7162e97fb8a18dd53b45aee27582cf712ab95fb0895ca7d974ab98740a1dc3f9c4eee1d4c26f75ca9e4be814472cf301ab9df2074bf2012b9570885dc278040ee113e1ff7071e8f7b834ec77d0187e3de9b8d7b028dc6bd96c9b81fc060dc0b5c2eee032c16f700958a7b092529ee9bd95917e124e3a3e3dbf83c994608c88817f3f8645e8c4384c3486dcb89fb0c40a821800111f0f6efe0370312f0f00bffbf43981fd6386bc412508a28016544092845948032a204947e64ef070a9581d3a706";
