//! One row of every kind that sites add, for the tests of stored bytes.

use super::name::Name;
use super::packet::{Cursor, Fact, FileRequest, Mark, Packet, Position, Receipt, ScopeDigest};
use super::row::{AwaitedFile, Fault, Holders, Item, JournalRow, Link, Origin, Reached, SignOut, Source};
use super::row::{Site, SiteCell, SiteDrill, SiteIndexing, SiteKeys, SitePeer, SiteScope};
use super::{Cell, Stamp, Version};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::rows::{Message, Reference, Secret};
use crate::samples::Sample;

const MARK: Mark = Mark { index: 300, hash: 7 };
const CURSOR: Cursor = Cursor { row: 1, item: 2, scope: 3, seq: 4, reply: 5, slot: 6 };
const POSITION: Position = Position { chat: CURSOR, control: Cursor { row: 9, ..CURSOR }, head: MARK };
const SITE: Site = Site {
    number: 2,
    first_number: 1,
    known: 15,
    branches: 8,
    removed: 2,
    head: MARK,
    trimmed: 5,
    rezoned: 6,
    indexing: true,
    paused: true,
    catching_up: true,
    no_owner: true,
};

fn name() -> Name {
    Name { scope: 8, kind: 83, root: 10, id: 11, user: 9, text: "👍".into(), life: 2 }
}

fn cell() -> Cell {
    let stamp = Stamp { ms: 4, site: 2, hash: 7 };
    Cell {
        life: 2,
        versions: vec![Version { stamp, value: "值".into(), user: 9 }],
        replaced: vec![stamp],
        marks: [(1, 2)].into(),
    }
}

fn files() -> Vec<FileRequest> {
    vec![FileRequest { hash: vec![7; 32].into(), cell: name(), offset: 300, have: vec![6].into() }]
}

/// A packet with every field set.
#[must_use]
pub fn packet() -> Packet {
    Packet {
        round: 3,
        after: Some(POSITION),
        upto: POSITION,
        facts: vec![Fact { name: name(), cell: cell(), begins_fill: true }],
        left_out: vec![MARK],
        extensions: Vec::new(),
        receipt: Receipt {
            reached: vec![POSITION],
            fills: vec![8],
            stuck: 2,
            wants_echoes: true,
            files: files(),
            recovery: 14,
        },
        digests: vec![ScopeDigest { scope: 8, digest: 7 }],
    }
}

fn peer() -> SitePeer {
    let link = Link {
        direct: true,
        addresses: vec!["gz:8445".into()],
        folder: "/mnt/gz".into(),
        unencrypted: true,
        file_bytes_max: Some(300),
        behind_seconds: 60,
        broker: Some(crate::feed::samples::broker()),
        incoming_folder: "/mnt/in".into(),
        one_way: Some(1),
        repeat_seconds: vec![30],
    };
    SitePeer {
        link: Some(link),
        reached: vec![Reached { position: POSITION, holes: vec![8], serial: 3, round: 2 }],
        acked: Some(POSITION),
        filled: 1,
        stuck: 2,
        peer_stuck: 3,
        wants_echoes: true,
        echo_until: 4,
        differing: vec![5],
        unrepaired: vec![6],
        repairs: vec![7],
        compared_ms: 8,
        heard_ms: 9,
        dropped: 10,
        dropped_ms: 11,
        rewound_ms: 12,
        files: files(),
        fault: Some(Fault { code: "site_clock".into(), text: "ahead".into() }),
        facts: 13,
        sent_round: 15,
        recovery: 14,
    }
}

pub(crate) fn rows() -> Vec<Sample> {
    let keys =
        SiteKeys { organisation: vec![7; 16].into(), signing: Secret::text("sign"), decryption: Secret::text("age") };
    let scope = SiteScope {
        digest: 7,
        changed: 300,
        holders: Some(Holders { trusted: true, sites: 8 }),
        filled: [(1, 2)].into(),
        origins: vec![Origin { site: 2, id: 11, seq: 70, anchor: 65 }],
    };
    let item = Item {
        scope: 8,
        slot: 7,
        thread: 10,
        first: 3,
        count: 2,
        plain: true,
        edited: true,
        echo: true,
        fill_for: Some(2),
        sort: 0,
    };
    let row = JournalRow { hash: 7, at_ms: 4, source: Some(Source { site: 2, head: MARK }), items: vec![item] };
    let file = AwaitedFile {
        hash: vec![7; 32].into(),
        bytes: 300,
        uses: 2,
        cells: vec![name()],
        demanded: true,
        rejected: true,
        site: 2,
        row: 9,
    };
    vec![
        ("site", Key::Site, SITE.into()),
        (
            "received_message",
            Key::Message(ChannelId(8), 999),
            Message { id: 11, received_ms: 4, ..Message::default() }.into(),
        ),
        ("site_keys", Key::SiteKeys, keys.into()),
        (
            "site_indexing",
            Key::SiteIndexing,
            SiteIndexing { messages_done: true, after: "key".into(), rows: 300 }.into(),
        ),
        ("site_peer", Key::SitePeer(2), peer().into()),
        ("site_cell", Key::SiteCell(8, 7), SiteCell { name: name(), cell: cell(), created: 300 }.into()),
        ("site_scope", Key::SiteScope(8), scope.into()),
        ("site_journal", Key::Journal(1, 300), row.into()),
        ("message_anchor", Key::MessageAnchor(ChannelId(8), 11), Reference { id: 65 }.into()),
        ("stray_message", Key::StrayMessage(ChannelId(8), 11), Reference { id: 66 }.into()),
        ("site_conflict", Key::SiteConflict(8, 7), Reference { id: 7 }.into()),
        ("audit_copy", Key::AuditCopy(2, 9), Reference { id: 7 }.into()),
        ("zone_exit", Key::ZoneExit(2, 8), Reference { id: 300 }.into()),
        ("site_upgrade", Key::SiteUpgrade(1), Reference { id: 300 }.into()),
        ("name_clash", Key::NameClash(9), Reference { id: 9 }.into()),
        ("awaited_file", Key::AwaitedFile([7; 16]), file.into()),
        ("site_drill", Key::SiteDrill(300), SiteDrill { site: 2, good: true, report: "{}".into() }.into()),
        ("sign_out", Key::SignOut(UserId(9)), SignOut { id: 12, spared: 13 }.into()),
    ]
}
