//! Packets on a TCP stream, each after its length in two bytes (RFC 4571).

use std::io;

/// The largest packet. WebRTC stays below the MTU of Ethernet.
pub const PACKET_BYTES_MAX: usize = 2_000;

/// Appends a packet of at most [`PACKET_BYTES_MAX`] to a stream's bytes.
pub fn encode(packet: &[u8], stream: &mut Vec<u8>) {
    stream.extend((packet.len() as u16).to_be_bytes());
    stream.extend(packet);
}

/// Takes the first packet off a stream's bytes; `None`: it is incomplete.
///
/// # Errors
/// The packet is too large.
pub fn decode(stream: &mut Vec<u8>) -> io::Result<Option<Vec<u8>>> {
    let Some((length, rest)) = stream.split_first_chunk() else { return Ok(None) };
    let length = usize::from(u16::from_be_bytes(*length));
    if length > PACKET_BYTES_MAX {
        return Err(io::Error::new(io::ErrorKind::InvalidData, "the packet is too large"));
    }
    let Some(packet) = rest.get(..length).map(<[u8]>::to_vec) else { return Ok(None) };
    stream.drain(..2 + length);
    Ok(Some(packet))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packets_arrive_whole_however_the_stream_is_cut() {
        let (packets, mut bytes) = (vec![vec![1; 300], Vec::new(), vec![2; PACKET_BYTES_MAX]], Vec::new());
        packets.iter().for_each(|packet| encode(packet, &mut bytes));
        for size in [1, 7, bytes.len()] {
            let (mut stream, mut found) = (Vec::new(), Vec::new());
            for part in bytes.chunks(size) {
                stream.extend(part);
                found.extend(std::iter::from_fn(|| decode(&mut stream).unwrap()));
            }
            assert_eq!(found, packets);
        }
        assert!(decode(&mut b"GET /".to_vec()).is_err());
    }
}
