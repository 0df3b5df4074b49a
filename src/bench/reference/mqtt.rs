//! The part of MQTT 3.1.1 that publishes and receives with QoS 1. Section numbers are those of the OASIS standard.

use bytes::{Buf, BufMut, BytesMut};

use super::pubsub::{Incoming, Protocol};

// The first byte of each packet (2.2), with the flags that are used here.
const CONNECT: u8 = 0x10;
const CONNACK: u8 = 0x20;
const PUBLISH_QOS_1: u8 = 0x32;
const PUBACK: u8 = 0x40;
const SUBSCRIBE: u8 = 0x82;
const SUBACK: u8 = 0x90;

pub(super) struct Mqtt;

/// The remaining length is encoded like a protobuf varint (2.2.3).
fn packet(out: &mut Vec<u8>, kind: u8, parts: &[&[u8]]) {
    out.push(kind);
    prost::encoding::encode_varint(parts.iter().map(|part| part.len() as u64).sum(), out);
    parts.iter().for_each(|part| out.put_slice(part));
}

/// A client's or topic's name, with its length before it (1.5.3).
fn name(number: usize) -> [u8; 10] {
    let digit = |place: usize| b"0123456789abcdef"[number >> (4 * place) & 15];
    std::array::from_fn(|at| if at < 2 { [0, 8][at] } else { digit(9 - at) })
}

impl Protocol for Mqtt {
    fn greet(&self, out: &mut Vec<u8>, client: usize, topic: usize) {
        // Level 4, a persistent session, no keep-alive.
        packet(out, CONNECT, &[b"\0\x04MQTT\x04\0\0\0", &name(client)]);
        packet(out, SUBSCRIBE, &[&[0, 1], &name(topic), &[1]]);
    }

    fn publish(&self, out: &mut Vec<u8>, (_, topic, number): (usize, usize, u32), text: &str) {
        let id = (number % u32::from(u16::MAX)) as u16 + 1;
        packet(out, PUBLISH_QOS_1, &[&name(topic), &id.to_be_bytes(), text.as_bytes()]);
    }

    fn take(&self, input: &mut BytesMut, out: &mut Vec<u8>) -> Option<Incoming> {
        let (&kind, mut rest) = input.split_first()?;
        let length = prost::decode_length_delimiter(&mut rest).ok().filter(|length| *length <= rest.len())?;
        input.advance(input.len() - rest.len());
        let body = input.split_to(length).freeze();
        let id_at = name(0).len();
        Some(match (kind, &body[..]) {
            (PUBLISH_QOS_1, _) if length >= id_at + 2 => {
                packet(out, PUBACK, &[&body[id_at..id_at + 2]]);
                Incoming::Message(body.slice(id_at + 2..))
            }
            (PUBACK, _) => Incoming::Stored,
            (SUBACK, [_, _, 1]) => Incoming::Subscribed,
            (CONNACK, [_, 0]) => Incoming::Other,
            _ => Incoming::Refused(format!("MQTT packet {kind:#x}: {body:?}")),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_is_taken_and_acknowledged_once_it_is_complete() {
        let (text, mut sent) = ("x".repeat(200), Vec::new());
        Mqtt.publish(&mut sent, (0, 0x1f, 6), &text);
        assert_eq!(sent[..15], *b"\x32\xd4\x01\0\x080000001f\0\x07");
        let (mut input, mut out, mut taken) = (BytesMut::new(), Vec::new(), Vec::new());
        for byte in sent {
            input.put_u8(byte);
            taken.extend(Mqtt.take(&mut input, &mut out));
        }
        assert!(matches!(&taken[..], [Incoming::Message(body)] if *body == text));
        assert_eq!(out, [0x40, 2, 0, 7]);
    }
}
