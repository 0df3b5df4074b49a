//! The frames of peer protocol 2 keep their bytes. A field that is added later stays at its default in these samples.

use super::*;

fn report() -> Report {
    Report {
        applied_epoch: 0,
        last: None,
        lost_end: None,
        applied: 1,
        trouble: Some(2),
        files_missing: 3,
        is_full: true,
        chain_index: 5,
        chain: "chain".into(),
        connections: 7,
        path: vec![8, 9],
        layout: 10,
        disk_mib: 11,
        files: 12,
        file_bytes: 13,
        is_replica: true,
        files_lost: 14,
        files_unavailable: 15,
        unreached: Vec::new(),
        lacks_media_port: false,
    }
}

fn order() -> Order {
    Order {
        transfer_to: Some(1),
        nodes: vec![2, 3],
        leaving: 1,
        zone: Some("a".into()),
        preferred_zone: Some("b".into()),
        drained: Some(true),
        copies: Some(4),
        joins_as_replica: Some(false),
        follows: true,
        upstreams: vec![5, 6],
    }
}

fn samples() -> Vec<Body> {
    let vote = Vote { epoch: 7, committed: true };
    let at = |index| Some(Position { epoch: 6, index });
    let record = Record { index: 301, epoch: 7, hlc: 8, origin: 9, kind: 1, payload: "command".into() };
    let ticketed = Ticketed { ticket: 1, ids: 2, payload: "command".into() };
    vec![
        Body::Greeting(Greeting { starts: 1, nonce: 2, last_index: 3, settings: "settings".into(), last_epoch: 0 }),
        Body::Rejection(Rejection { rolled_back: true }),
        Body::Append(Append { vote, previous: at(300), committed: at(299), records: vec![record] }),
        Body::Heartbeat(Append { vote, previous: None, committed: at(299), records: Vec::new() }),
        Body::Appended(Appended { matching: at(300), conflict: at(301), higher_vote: Some(vote) }),
        Body::Canvass(Canvass { vote, last: at(300), is_transfer: true, is_pre_vote: false }),
        Body::Canvass(Canvass { vote, last: at(300), is_transfer: false, is_pre_vote: true }),
        Body::Voted(Voted { vote, last: at(300), granted: true }),
        Body::Transfer(Directive { vote, position: at(300), to: 2 }),
        Body::Fill(Directive { vote, position: at(300), to: 3 }),
        Body::AskReadIndex(()),
        Body::ReadIndex(300),
        Body::Forward(Forward { epoch: 7, commands: vec![ticketed], replica: 4 }),
        Body::Report(report()),
        Body::Gossip("gossip".into()),
        Body::Order(order()),
        Body::Outcome(2),
        Body::Follow(Follow { index: 300, chain: "chain".into() }),
        Body::RelayReadIndex(4),
    ]
}

#[test]
fn released_frames_keep_their_bytes() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/fixtures/raft-frames-v2.txt");
    let mut lines = Vec::new();
    for body in samples() {
        let (frame, mut bytes) = (Frame { id: 5, body: Some(body) }, BytesMut::new());
        Wire::encode(&frame, &mut bytes);
        lines.push(format!("{bytes:x}"));
        assert_eq!(<Frame as Wire>::decode(bytes.freeze()).unwrap(), Some(frame));
    }
    assert_eq!(lines, std::fs::read_to_string(path).unwrap().lines().collect::<Vec<_>>());
}
