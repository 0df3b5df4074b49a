//! What a cluster agrees on beside the Raft membership: its read replicas, and which nodes hold which files.

use super::ClusterSeat;
use crate::failover::Member;

/// As [`ClusterLayout::copies_wanted`]: a copy on every node.
pub const COPIES_ALL: u32 = u32::MAX;

/// A node that holds a share of the files.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct FileHolder {
    /// Its number.
    #[prost(uint32, tag = "1")]
    pub number: u32,
    /// Its zone; empty: none.
    #[prost(string, tag = "2")]
    pub zone: String,
    /// The size of its disk in MiB, to which its share is proportional.
    #[prost(uint64, tag = "3")]
    pub weight: u64,
}

/// The row. The leader keeps it in step with the membership.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ClusterLayout {
    /// Counts the changes.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// The copies of each file that an admin has asked for; 0: a majority of the voters.
    #[prost(uint32, tag = "2")]
    pub copies_wanted: u32,
    /// The copies in force.
    #[prost(uint32, tag = "3")]
    pub copies: u32,
    /// Ascending.
    #[prost(message, repeated, tag = "4")]
    pub holders: Vec<FileHolder>,
    /// The read replicas, which the Raft membership does not have.
    #[prost(message, repeated, tag = "5")]
    pub replicas: Vec<ClusterSeat>,
}

impl FileHolder {
    /// Weighted rendezvous hashing: the highest scores hold a content, so a new node takes shares from all and moves nothing else.
    fn score(&self, hash: &[u8; 32]) -> f64 {
        let mut hasher = blake3::Hasher::new();
        hasher.update(hash).update(&self.number.to_le_bytes());
        let bits = hasher.finalize().as_bytes().first_chunk().map_or(0, |bytes| u64::from_le_bytes(*bytes));
        let uniform = ((bits >> 12) as f64 + 0.5) / (1_u64 << 52) as f64;
        self.weight.max(1) as f64 / -uniform.ln()
    }

    /// Whether one zone's loss would take both. A node without a zone is a zone of its own.
    #[must_use]
    pub fn fails_with(&self, other: &Self) -> bool {
        self.number == other.number || !self.zone.is_empty() && self.zone == other.zone
    }
}

impl ClusterLayout {
    /// The read replica with this number.
    #[must_use]
    pub fn replica(&self, number: Member) -> Option<&ClusterSeat> {
        self.replicas.iter().find(|seat| seat.number == u32::from(number))
    }

    /// The node with this number, if it holds files.
    #[must_use]
    pub fn holder(&self, number: Member) -> Option<&FileHolder> {
        self.holders.iter().find(|holder| holder.number == u32::from(number))
    }

    /// All holders in their order for a content. The first [`copies`](Self::copies) hold it, and are in two zones if there are two.
    #[must_use]
    pub fn ranking(&self, hash: &[u8; 32]) -> Vec<&FileHolder> {
        let mut scored: Vec<_> = self.holders.iter().map(|holder| (holder.score(hash), holder)).collect();
        scored.sort_by(|a, b| b.0.total_cmp(&a.0));
        let mut ranked: Vec<_> = scored.into_iter().map(|(_, holder)| holder).collect();
        let elsewhere = ranked.iter().position(|holder| ranked.first().is_some_and(|first| !first.fails_with(holder)));
        let last = (self.copies as usize).max(2) - 1;
        if let Some(from_last) = elsewhere.and_then(|elsewhere| ranked.get_mut(last..=elsewhere)) {
            from_last.rotate_right(from_last.len().min(1));
        }
        ranked
    }

    /// The nodes that hold a content.
    #[must_use]
    pub fn holders_of(&self, hash: &[u8; 32]) -> Vec<Member> {
        self.ranking(hash).iter().take(self.copies as usize).map(|holder| holder.number as Member).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILES: usize = 4_000;

    fn layout(copies: u32, nodes: &[(&str, u64)]) -> ClusterLayout {
        let holder = |((zone, weight), number): (&(&str, u64), u32)| FileHolder {
            number,
            zone: (*zone).into(),
            weight: *weight,
        };
        ClusterLayout { copies, holders: nodes.iter().zip(1..).map(holder).collect(), ..ClusterLayout::default() }
    }

    fn placed(layout: &ClusterLayout) -> Vec<Vec<Member>> {
        (0..FILES).map(|file| layout.holders_of(blake3::hash(&file.to_le_bytes()).as_bytes())).collect()
    }

    fn share(placed: &[Vec<Member>], node: Member) -> f64 {
        placed.iter().filter(|holders| holders.contains(&node)).count() as f64 / FILES as f64
    }

    #[test]
    fn shares_are_even_and_follow_the_size_of_the_disks() {
        let even = placed(&layout(2, &[("", 100); 5]));
        assert!((1..=5).all(|node| (share(&even, node) - 0.4).abs() < 0.03));
        let uneven = placed(&layout(1, &[("", 100), ("", 300)]));
        assert!((share(&uneven, 2) - 0.75).abs() < 0.03);
    }

    #[test]
    fn with_the_same_number_of_copies_only_new_nodes_receive_files() {
        let (three, five) = (placed(&layout(2, &[("", 9); 3])), placed(&layout(2, &[("", 9); 5])));
        for (before, after) in three.iter().zip(&five) {
            assert!(after.iter().all(|node| *node > 3 || before.contains(node)), "{before:?} {after:?}");
        }
    }

    #[test]
    fn no_zone_has_all_copies() {
        let nodes = [("a", 9), ("a", 9), ("a", 9), ("b", 1), ("b", 1)];
        for copies in [2, 3] {
            for holders in placed(&layout(copies, &nodes)) {
                assert_eq!(holders.len(), copies as usize);
                assert!(holders.iter().any(|node| *node <= 3) && holders.iter().any(|node| *node > 3), "{holders:?}");
            }
        }
        assert_eq!(placed(&layout(1, &nodes[..1]))[0], [1]);
    }

    #[test]
    fn the_ranking_is_the_same_in_every_version() {
        let ranking = layout(2, &[("", 100); 5]).ranking(&[7; 32]).iter().map(|one| one.number).collect::<Vec<_>>();
        assert_eq!(ranking, [3, 4, 1, 5, 2]);
    }
}
