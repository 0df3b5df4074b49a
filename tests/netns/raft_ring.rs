//! A ring of read replicas survives a break at any place.

use serde_json::Value;

use crate::netns::rig::{Rig, on_machines, options};
use crate::support::raft::{self, listed};

/// The node that this one follows.
fn upstream(status: &Value) -> Option<u64> {
    listed(status).iter().find(|node| node["this"] == true)?["upstream"].as_u64()
}

#[test]
fn a_ring_of_replicas_turns_round_at_a_break() {
    on_machines(6, async |lan| {
        let mut rig = Rig::start(&lan, 3).await;
        for index in 3..6 {
            let replica = raft::join_replica(&rig.cluster.nodes[0], options(&lan, index), &[]).await;
            rig.cluster.nodes.push(replica);
        }
        // Node 1, 4, 5, 6, node 2.
        for follow in [["4", "1", "5"], ["5", "4", "6"], ["6", "5", "2"]] {
            rig.node(0).command(&[&["cluster", "follow"], &follow[..]].concat()).run().await.expect(0);
        }
        let follows = async |rig: &Rig, wanted: [u64; 3]| {
            for (index, wanted) in (3..).zip(wanted) {
                let is_so = |status: &Value| upstream(status) == Some(wanted) && status["serves"] == true;
                rig.cluster.until_status(index, "it follows as expected", is_so).await;
            }
        };
        follows(&rig, [1, 4, 5]).await;
        // The first break leaves node 4 no link to any voter.
        for (one, others, turned) in [(3, &[0, 1, 2][..], [5, 6, 2]), (4, &[3], [1, 6, 2]), (5, &[4], [1, 4, 2])] {
            rig.part(&[one], others);
            follows(&rig, turned).await;
            for index in 3..6 {
                rig.say_at(index, "across the break").await;
            }
            lan.heal();
            follows(&rig, [1, 4, 5]).await;
        }
        rig.make_leader(2).await;
        rig.goes_on(&[5]).await;
        rig.finish().await;
    });
}
