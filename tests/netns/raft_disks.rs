//! The disk of a cluster's leader hangs or fills up.

use std::path::Path;
use std::rc::Rc;

use crate::netns::disk::{DISK_MIB, Freezable, LEFT_MIB, RESERVE_MIB, Thawed};
use crate::netns::lan::Lan;
use crate::netns::rig::{Rig, on_machines, options};
use crate::support::SmallDisk;
use crate::support::pair::message;
use crate::support::people::client_id;

/// Three nodes, of which the first has its data on `disk` and leads.
async fn leader_on(lan: &Rc<Lan>, disk: &Path) -> Rig {
    let config = format!("[storage]\ndisk_reserve_mib = {RESERVE_MIB}\n");
    let first = options(lan, 0).config(&config).data(&disk.join("data"));
    let rig = Rig::start_with(lan, vec![first, options(lan, 1), options(lan, 2)]).await;
    rig.make_leader(0).await;
    rig
}

#[test]
fn a_leader_with_a_hung_disk_sends_its_clients_away_and_another_takes_over() {
    on_machines(3, async |lan| {
        let disk = Freezable::mount(DISK_MIB);
        let mut rig = leader_on(&lan, disk.path()).await;
        let thawed = Thawed(&disk);
        let mut socket = rig.sockets(&[0]).await.remove(0);
        disk.fsfreeze("--freeze");
        assert_eq!(socket.closed().await, Some(4010));
        let (api, path) = (rig.owner(0).api, format!("/channels/{}/messages", rig.cluster.channel));
        assert_eq!(api.try_get("/readyz").await.unwrap().status, 503);
        api.post(&path, message(&client_id(), "to a hung disk")).await.refused(503, "not_active");
        let leader = rig.leader_among(&[1, 2]).await;
        rig.goes_on(&[1, 2]).await;
        rig.reports(leader, 0, "disk_hangs").await;
        drop(thawed);
        rig.recovered().await;
        rig.finish().await;
    });
}

#[test]
fn a_leader_with_a_full_disk_gives_way_and_catches_up_when_there_is_room() {
    on_machines(3, async |lan| {
        let disk = SmallDisk::mount(DISK_MIB);
        let mut rig = leader_on(&lan, disk.path()).await;
        let filler = disk.leave(LEFT_MIB);
        let leader = rig.leader_among(&[1, 2]).await;
        rig.reports(leader, 0, "disk_full").await;
        rig.goes_on(&[1, 2]).await;
        assert_eq!(rig.owner(0).api.try_get("/readyz").await.unwrap().status, 503);
        rig.node(leader).command(&["cluster", "transfer", "1"]).run().await.expect(1);
        std::fs::remove_file(filler).unwrap();
        rig.recovered().await;
        rig.finish().await;
    });
}
