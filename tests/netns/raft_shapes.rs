//! A change of shape that is interrupted at any step finishes or is undone, and loses nothing. The steps follow each other within
//! milliseconds, so each fault comes when the status first shows the step, and each change is repeated with each fault.

use std::time::Duration;

use serde_json::Value;

use crate::netns::lan::Lan;
use crate::netns::rig::{Rig, on_machines, options, place};
use crate::raft::SENDERS;
use crate::support::raft::{self, listed};
use crate::support::{Load, Pair, PairOptions, until};

fn voters(status: &Value) -> usize {
    listed(status).iter().filter(|node| node["voter"] == true).count()
}

/// Waits for a step, or one after it, then kills the leader or cuts it off until the others have replaced it.
async fn interrupt(rig: &mut Rig, lan: &Lan, kills: bool, is_reached: impl Fn(&Value) -> bool) {
    let leader = rig.cluster.leader().await;
    rig.cluster.until_status(leader, "the step has come", is_reached).await;
    let others: Vec<usize> = (0..rig.cluster.nodes.len()).filter(|index| *index != leader).collect();
    if kills {
        rig.node(leader).kill9()
    } else {
        rig.part(&[leader], &others)
    }
    rig.say_at(usize::from(leader == 0), "without the leader").await;
    if kills { rig.node(leader).start_again().await } else { lan.heal() }
}

fn grows_and_shrinks(kills: bool) {
    on_machines(5, async move |lan| {
        let mut rig = Rig::start(&lan, 3).await;
        for index in 3..5 {
            let leader = rig.cluster.leader().await;
            let new = raft::join(&rig.cluster.nodes[leader], options(&lan, index)).await;
            rig.cluster.nodes.push(new);
            interrupt(&mut rig, &lan, kills, |status| listed(status).len() > index).await;
        }
        rig.cluster.until_status(0, "five nodes vote", |status| voters(status) == 5).await;
        rig.members.extend([3, 4]);
        rig.recovered().await;

        rig.stop_traffic().await;
        rig.members.truncate(3);
        rig.start_traffic().await;
        rig.make_leader(0).await;
        let remove = async || {
            (rig.cluster.nodes[0].command(&["cluster", "remove", "4", "5"]).run().await.code == Some(0)).then_some(())
        };
        until("the removal is accepted", remove).await;
        interrupt(&mut rig, &lan, kills, |_| true).await;
        rig.cluster.until_status(0, "three nodes are left", |status| listed(status).len() == 3).await;
        rig.cluster.nodes.truncate(3);
        rig.finish().await;
    });
}

#[test]
fn three_become_five_and_three_again_while_leaders_are_killed() {
    grows_and_shrinks(true);
}

#[test]
fn three_become_five_and_three_again_while_leaders_are_cut_off() {
    grows_and_shrinks(false);
}

/// The steps: the audit record, the standby's order, the active node's order, the learner's first record.
#[test]
fn a_conversion_that_is_partitioned_at_any_step_completes_or_leaves_a_pair() {
    for step in ["before", "pair/found.json", "pair/converting", "after"] {
        on_machines(2, async move |lan| {
            let [first, second] = [0, 1].map(|index| options(&lan, index));
            let sites = [first.site, second.site, Default::default()];
            let pair = Pair::start(PairOptions { sites, env: first.env, ..PairOptions::alone() }).await;
            let load = Load::start(&pair.endpoints(), &pair.owner, (&pair.channel, SENDERS));
            load.until_more(5).await;
            let convert = pair.nodes[0].command(&["cluster", "create", "--from-pair"]).run();
            let cut = async {
                let has = |index: usize, file: &str| pair.nodes[index].data().join(file).exists();
                while !(step == "before"
                    || has(1, step)
                    || has(1, "pair/vote") && (step != "after" || has(0, "pair/vote")))
                {
                    tokio::time::sleep(Duration::from_millis(1)).await;
                }
                lan.part(place(0), place(1));
            };
            let (converted, ()) = tokio::join!(convert, cut);
            load.until_more(5).await;
            lan.heal();
            let book = load.stop().await;
            if step != "before" {
                let Pair { nodes, owner, channel, .. } = pair;
                let cluster = raft::Cluster { nodes: nodes.into(), owner, channel };
                cluster.until_status(1, "the learner serves", |status| status["serves"] == true).await;
                cluster.person(1, &cluster.owner).say(&cluster.channel, "after all the others").await;
                book.check(&cluster.person(1, &cluster.owner), &cluster.channel).await;
                cluster.assert_same().await;
            } else {
                converted.expect(1);
                let active = pair.protected().await;
                let owner = pair.person(active, &pair.owner);
                until("a diverged tail is merged", async || {
                    (owner.history(&pair.channel).await.len() >= book.acknowledged()).then_some(())
                })
                .await;
                book.check_anywhere(&owner, &pair.channel).await;
                pair.finish().await;
            }
        });
    }
}
