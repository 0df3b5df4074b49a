//! WebSocket frames: the result does not depend on how the bytes are split, and no message exceeds the limit.

#[path = "../../src/base/websocket_frame.rs"]
mod frame;

use bytes::BytesMut;
use frame::{Decoder, Incoming, Side};

/// Small, so that short inputs reach it.
const MESSAGE_BYTES_MAX: usize = 300;

/// The first byte of an input is the size of the reads.
pub(crate) fn run(input: &[u8]) {
    let Some((step, wire)) = input.split_first() else { return };
    for side in [Side::Server, Side::Client] {
        assert_eq!(decode(side, wire, usize::from(*step) + 1), decode(side, wire, usize::MAX));
    }
}

/// The messages, and whether the connection failed. A frame with two faults may be refused for either.
fn decode(side: Side, wire: &[u8], step: usize) -> (Vec<Incoming>, bool) {
    let (mut decoder, mut buffer, mut messages) = (Decoder::new(side, MESSAGE_BYTES_MAX), BytesMut::new(), Vec::new());
    for chunk in wire.chunks(step) {
        buffer.extend_from_slice(chunk);
        loop {
            match decoder.decode(&mut buffer) {
                Ok(Some(message)) => {
                    if let Incoming::Text(bytes) | Incoming::Binary(bytes) = &message {
                        assert!(bytes.len() <= MESSAGE_BYTES_MAX);
                    }
                    messages.push(message);
                }
                Ok(None) => break,
                Err(_) => return (messages, true),
            }
        }
        assert!(buffer.len() < MESSAGE_BYTES_MAX + frame::HEADER_BYTES_MAX + 4, "at most one frame is buffered");
    }
    (messages, false)
}
