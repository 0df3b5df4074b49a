//! The keys that identify source records in later runs. They are stored, so their derivation must never change.

use holdfast_archive::{Archive, Format};

/// A hash of a key and some parts.
pub(super) fn derive(parent: u64, parts: &[&[u8]]) -> u64 {
    let mut hasher = blake3::Hasher::new();
    hasher.update(&parent.to_be_bytes());
    for part in parts {
        hasher.update(&(part.len() as u32).to_be_bytes()).update(part);
    }
    hasher.finalize().as_bytes().first_chunk().copied().map_or(0, u64::from_be_bytes)
}

/// The key of the system that wrote an archive.
pub(super) fn source(archive: &Archive, name: &str) -> u64 {
    // Slack's IDs are unique among all workspaces, and a partial export may not name its workspace.
    let (format, id) = match archive.format {
        Format::Holdfast => ("holdfast", archive.source.as_str()),
        Format::Mattermost => ("mattermost", ""),
        Format::Slack => ("slack", ""),
    };
    derive(0, &[format.as_bytes(), id.as_bytes(), name.trim().to_lowercase().as_bytes()])
}

/// The key of a further part of a message that was split; part 0 has the message's key.
pub(super) fn part(message: u64, number: usize) -> u64 {
    if number == 0 { message } else { derive(message, &[b"part", &(number as u64).to_be_bytes(), b""]) }
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_hash_of_an_address_is_the_stored_one() {
        let hash = holdfast_services::identity::address_hash(" Wei@Corp.test");
        assert_eq!(hash, super::derive(0, &[b"wei@corp.test"]));
    }
}
