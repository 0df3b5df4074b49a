//! Flipped bits on a minority of a cluster, and nodes that are filled from a snapshot.

use holdfast::limits::MESSAGE_BYTES_MAX;
use serde_json::json;

use crate::netns::disk::RESERVE_MIB;
use crate::netns::rig::{Rig, on_machines, options, place};
use crate::support::damage::{begins, flip, rot_later};
use crate::support::files::stored_at;
use crate::support::long_log::make_logs_long;
use crate::support::{SmallDisk, until};

/// Waits until a node's log no longer begins with the first record: it was filled from a snapshot.
async fn is_filled(rig: &Rig, index: usize) {
    let data = rig.cluster.nodes[index].data();
    until("the node is filled from a snapshot", async || begins(data).filter(|first| *first > 1)).await;
}

/// Sends three megabytes that do not compress well: more than a leader keeps in memory for its followers.
async fn send_noise(rig: &Rig) {
    let mut noise = blake3::Hasher::new().finalize_xof();
    for _ in 0..(3 << 20) / MESSAGE_BYTES_MAX {
        let mut bytes = [0; MESSAGE_BYTES_MAX / 2];
        noise.fill(&mut bytes);
        rig.say(&data_encoding::HEXLOWER.encode(&bytes)).await;
    }
}

#[test]
fn a_leader_with_a_flipped_bit_in_its_log_gives_way_when_a_node_joins_and_is_filled_again() {
    on_machines(4, async |lan| {
        let mut rig = Rig::start(&lan, 3).await;
        let rot = rot_later(rig.node(0).data());
        send_noise(&rig).await;
        rig.make_leader(0).await;
        rot();
        let new = rig.replace(2).await;
        rig.leader_among(&[1, 2, new]).await;
        is_filled(&rig, 0).await;
        rig.recovered().await;
        rig.finish().await;
    });
}

#[test]
fn flipped_bits_in_the_files_log_and_snapshots_of_one_node_lose_nothing() {
    on_machines(4, async |lan| {
        let mut rig = Rig::start(&lan, 3).await;
        rig.node(0).command(&["cluster", "copies", "all"]).run().await.expect(0);
        rig.goes_on(&[0, 1, 2]).await;
        let data = rig.node(2).data().to_owned();
        let files = rig.files.iter().filter(|file| !file.content.is_empty());
        let files: Vec<_> = files.map(|file| (stored_at(&data, &file.message), file.content.clone())).collect();
        let has_files =
            async || files.iter().all(|(path, sent)| std::fs::read(path).is_ok_and(|now| now == *sent)).then_some(());
        until("the node has the files", has_files).await;
        let rot = rot_later(&data);
        rig.node(2).stop().await;
        rot();
        files.iter().for_each(|(path, _)| flip(path));
        rig.node(2).start_again().await;
        is_filled(&rig, 2).await;
        rig.recovered().await;
        rig.owner(2).api.post("/admin/files/check", json!({"key": null})).await.expect(202);
        until("the files are repaired", has_files).await;

        rig.node(2).kill9();
        let snapshots = std::fs::read_dir(data.join("snapshots")).unwrap().map(|entry| entry.unwrap().path());
        let parts: Vec<_> = snapshots.flat_map(|snapshot| std::fs::read_dir(snapshot).unwrap()).collect();
        assert!(!parts.is_empty());
        parts.into_iter().for_each(|part| flip(&part.unwrap().path()));
        rig.node(2).start_again().await;
        rig.goes_on(&[2]).await;

        // Its log begins after the damaged snapshot, which it reads only when it has lost its state as well.
        rig.node(2).kill9();
        std::fs::remove_dir_all(data.join("state")).unwrap();
        rig.does_not_start(2, "no snapshot is good").await;
        rig.replace(2).await;
        rig.recovered().await;
        rig.finish().await;
    });
}

#[test]
fn a_follower_behind_the_trimmed_log_is_filled_over_a_slow_link_under_load() {
    on_machines(3, async |lan| {
        let disk = SmallDisk::mount(1_000);
        let directories = ["one", "two"].map(|name| disk.path().join(name));
        let config = format!("[storage]\ndisk_reserve_mib = {RESERVE_MIB}\n");
        let on_disk = |index: usize| options(&lan, index).config(&config).data(&directories[index]);
        let mut rig = Rig::start_with(&lan, vec![on_disk(0), on_disk(1), options(&lan, 2)]).await;
        rig.node(2).kill9();
        send_noise(&rig).await;
        rig.stop_traffic().await;
        (0..2).for_each(|index| rig.node(index).kill9());
        make_logs_long(&directories);
        for index in 0..2 {
            rig.node(index).start_again().await;
        }
        rig.goes_on(&[0, 1]).await;
        // Only a disk near its reserve ends the wait for a node that has been away for less than a day.
        let filler = disk.leave(u64::from(RESERVE_MIB) * 5 / 4);
        for index in 0..2 {
            rig.node(index).trims_its_log().await;
        }
        std::fs::remove_file(filler).unwrap();

        rig.start_traffic().await;
        lan.throttle(place(2), 8_000);
        rig.node(2).start_again().await;
        is_filled(&rig, 2).await;
        rig.goes_on(&[2]).await;
        rig.finish().await;
    });
}
