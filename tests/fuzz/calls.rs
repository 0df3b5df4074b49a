//! What calls parse without a library: the lines of an SDP offer, and packets on a TCP stream.

#[path = "../../src/sfu/framing.rs"]
mod framing;
#[path = "../../src/sfu/sdp.rs"]
mod sdp;

pub(crate) fn run(input: &[u8]) {
    let text = String::from_utf8_lossy(input);
    if let Ok(offer) = sdp::prepare_offer(&text) {
        assert!(offer.mids.len() <= 16 && !offer.text.contains("\na=candidate:"));
        assert_eq!(offer.text.lines().filter(|line| line.starts_with("m=")).count(), offer.mids.len());
        assert_eq!(sdp::prepare_offer(&offer.text).map(|again| again.text), Ok(offer.text));
    }
    assert_eq!(sdp::add_candidates(&text, &[]), text);
    if let Some((step, wire)) = input.split_first() {
        let packets = reframe(wire, usize::from(*step) + 1);
        assert!(wire.starts_with(&packets) && packets == reframe(wire, usize::MAX));
    }
}

/// Decodes a stream that arrives in steps, and encodes its packets again.
fn reframe(wire: &[u8], step: usize) -> Vec<u8> {
    let (mut buffer, mut encoded) = (Vec::new(), Vec::new());
    for chunk in wire.chunks(step) {
        buffer.extend(chunk);
        while let Some(packet) = framing::decode(&mut buffer).transpose() {
            let Ok(packet) = packet else { return encoded };
            framing::encode(&packet, &mut encoded);
        }
        assert!(buffer.len() < framing::PACKET_BYTES_MAX + 2, "at most one packet is buffered");
    }
    encoded
}
