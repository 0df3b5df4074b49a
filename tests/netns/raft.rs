//! A cluster of three loses a node or its majority. The longer cases are in the `raft_*` modules.

use crate::netns::rig::{Rig, on_machines};

#[test]
fn three_nodes_go_on_without_any_one() {
    on_machines(3, async |lan| {
        let mut rig = Rig::start(&lan, 3).await;
        // The leader first, so that both a leader and a follower are lost.
        let leader = rig.leader_among(&rig.members).await;
        for lost in [vec![leader], rig.without(&[leader])].concat() {
            rig.node(lost).kill9();
            rig.goes_on(&rig.without(&[lost])).await;
            rig.node(lost).start_again().await;
            rig.recovered().await;
        }
        rig.finish().await;
    });
}

#[test]
fn an_isolated_leader_acknowledges_nothing_and_sends_its_clients_away() {
    on_machines(3, async |lan| {
        let mut rig = Rig::start(&lan, 3).await;
        let minority = [rig.leader_among(&rig.members).await];
        let (majority, sockets) = (rig.without(&minority), rig.sockets(&minority).await);
        rig.part(&minority, &majority);
        rig.is_minority(&minority, sockets).await;
        rig.cluster.until_status(minority[0], "read only", |status| status["condition"] == "read_only").await;
        rig.goes_on(&majority).await;
        lan.heal();
        rig.finish().await;
    });
}
