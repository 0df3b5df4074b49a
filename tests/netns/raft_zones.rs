//! Five nodes in three zones, far apart, lose each zone in turn.

use std::time::{Duration, Instant};

use crate::netns::relay;
use crate::netns::rig::{Rig, on_machines, options, place};
use crate::support::files;

const ZONES: [(&str, &[usize]); 3] = [("east", &[0, 1]), ("west", &[2, 3]), ("north", &[4])];
/// In each direction, between any two nodes.
const DELAY: Duration = Duration::from_millis(20);

#[test]
fn writes_and_files_survive_the_loss_of_any_zone() {
    on_machines(5, async |lan| {
        let distant = |index: usize| {
            let [public, own] = [9444, 8444].map(|port| format!("{}:{port}", place(index).address()));
            let mut options = options(&lan, index);
            options.env.extend([
                ("HOLDFAST_PAIR_ADDRESSES".into(), public.clone()),
                ("HOLDFAST_PAIR_LISTEN".into(), own.clone()),
            ]);
            relay::start(lan.namespace(place(index)), (public, own), DELAY);
            options
        };
        let mut rig = Rig::start_with(&lan, (0..5).map(distant).collect()).await;
        for (zone, nodes) in ZONES {
            for index in nodes {
                rig.node(0).command(&["cluster", "zone", zone, &(index + 1).to_string()]).run().await.expect(0);
            }
        }
        for (zone, nodes) in ZONES {
            // The worst case: the zone has the leader.
            rig.node(0).command(&["cluster", "prefer", zone]).run().await.expect(0);
            rig.leader_among(nodes).await;
            rig.stop_traffic().await;
            let (others, begun) = (rig.without(nodes), Instant::now());
            rig.say("before the cut").await;
            assert!(begun.elapsed() >= 2 * DELAY, "the nodes bypass the relays");
            rig.part(nodes, &others);
            let cut = Instant::now();
            rig.say_at(others[0], "after the cut").await;
            eprintln!("without zone {zone}, a write was acknowledged after {} ms", cut.elapsed().as_millis());
            rig.goes_on(&others).await;
            for file in &rig.files {
                let answer = files::read(&rig.owner(others[0]).api, &rig.files_channel, &file.message).await;
                assert!(answer.body == file.content, "{} for {}", answer.status, file.message);
            }
            lan.heal();
            rig.recovered().await;
            rig.leader_among(nodes).await;
        }
        rig.finish().await;
    });
}
