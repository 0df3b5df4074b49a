//! Hub, ring and mesh while sites are killed, and sites that are a pair or a cluster.

use crate::support::server::Server;
use crate::support::sites::{Site, node, send_many, text, texts};
use crate::support::wait::until;
use crate::support::{files, pair, raft};

async fn agree_although_both_ends_are_killed(count: usize, links: &[(usize, usize)]) {
    let (first, owner, channel) = Site::first().await;
    let mut sites = vec![first];
    for name in &["Guangzhou", "Chengdu", "Harbin"][..count - 1] {
        sites.push(sites[0].invite(name, &[]).await);
    }
    for &(one, other) in links {
        sites[other].dial(&sites[one]).await;
        sites[one].sync(&sites[other]).await;
    }
    let (mut people, mut sent) = (Vec::new(), vec!["before the sites".to_owned()]);
    for site in &sites {
        people.push(site.sign_in(&owner).await);
    }
    for &(one, other) in links {
        sent.extend(
            futures_util::future::join_all(people.iter().map(|person| send_many(person, &channel, 64))).await.concat(),
        );
        [one, other].into_iter().for_each(|at| sites[at].server.kill9());
        for at in [one, other] {
            sites[at].server.restart().await;
            people[at].api = sites[at].server.api().with_token(people[at].token());
        }
    }
    sent.sort();
    for (site, person) in sites.iter().zip(&people) {
        let mut found = texts(person, &channel, sent.len()).await;
        found.sort();
        assert!(found == sent, "{} has {} of {} messages", site.name, found.len(), sent.len());
        site.ok(&["verify"]).await;
    }
    for &(one, other) in links {
        sites[one].sync(&sites[other]).await;
        sites[one]
            .until_peer(&sites[other], "the digests are equal", |peer| {
                peer["compared_ms"].is_u64() && peer["differing"] == 0
            })
            .await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hub_agrees() {
    agree_although_both_ends_are_killed(3, &[(0, 1), (0, 2)]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_ring_agrees() {
    agree_although_both_ends_are_killed(4, &[(0, 1), (1, 2), (2, 3), (3, 0)]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_mesh_agrees() {
    agree_although_both_ends_are_killed(3, &[(0, 1), (0, 2), (1, 2)]).await;
}

/// Makes a site a pair or a cluster that its first node leads. Returns the other nodes, and the addresses of all.
async fn grow(site: &Site, is_cluster: bool) -> (Vec<Server>, String) {
    let (mut options, mut addresses): (Vec<_>, Vec<_>) = (0..=usize::from(is_cluster)).map(|_| node()).unzip();
    addresses.push(site.address.clone());
    if is_cluster {
        let others = raft::form(&site.server, options).await;
        assert_eq!(raft::cluster_status(site.server.data()).await.unwrap()["leader"], 1);
        return (others, addresses.join(","));
    }
    let standby = pair::join(&site.server, options.remove(0)).await;
    until("the pair is protected", async || {
        (pair::pair_status(site.server.data()).await?["protected"] == true).then_some(())
    })
    .await;
    (vec![standby], addresses.join(","))
}

/// The leading nodes of both sites are killed during a first fill.
async fn a_fill_survives_failovers(sender_is_cluster: bool) {
    const MESSAGES: usize = 8_000;
    let (mut first, owner, channel) = Site::first().await;
    let sent = send_many(&owner, &channel, MESSAGES).await;
    let with_file = files::send_file(&owner, &channel, "plan.txt", b"the plan").await;
    let mut second = first.invite("Guangzhou", &[]).await;
    let ((mut senders, addresses), (mut receivers, _)) =
        (grow(&first, sender_is_cluster).await, grow(&second, !sender_is_cluster).await);
    first.ok(&["link", second.name, "--direct"]).await;
    second.ok(&["link", first.name, "--direct", &addresses]).await;
    second.until_peer(&first, "the fill has begun", |peer| peer["received_facts"].as_u64() > Some(100)).await;
    drop(std::mem::replace(&mut first.server, senders.remove(0)));
    drop(std::mem::replace(&mut second.server, receivers.remove(0)));
    let interrupted = second.until_peer(&first, "it answers", |_| true).await;
    assert!(interrupted["received_facts"].as_u64() < Some(MESSAGES as u64), "the fill was over too soon");
    first.sync(&second).await;
    let reader = second.sign_in(&owner).await;
    assert!(texts(&reader, &channel, MESSAGES + 2).await[1..=MESSAGES] == sent);
    assert_eq!(crate::support::sites::file(&reader, &channel, &with_file).await, b"the plan");
    for site in [&first, &second] {
        site.ok(&["verify"]).await;
        site.server.assert_no_mismatch();
        assert!(!site.server.stderr().contains("site_cloned"));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_pair_fills_a_cluster_through_failovers() {
    a_fill_survives_failovers(false).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_fills_a_pair_through_failovers() {
    a_fill_survives_failovers(true).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sites_that_are_invited_at_the_same_time_on_any_node_get_their_own_numbers() {
    let ((first, ..), folder) = (Site::first().await, tempfile::tempdir().unwrap());
    let (others, _) = grow(&first, true).await;
    let nodes = others.iter().chain([&first.server]).cycle();
    let invite = async |(name, node): (&str, &Server)| {
        node.command(&["site", "invite", name, "--out", text(&folder.path().join(name))]).run().await.expect(0);
    };
    let names = ["Chengdu", "Guangzhou", "Harbin", "Lhasa", "Wuhan", "Xiamen"];
    futures_util::future::join_all(names.into_iter().zip(nodes).map(invite)).await;
    let status = first.status().await.unwrap();
    let numbers = status["peers"].as_array().unwrap().iter().map(|peer| peer["number"].as_u64().unwrap());
    assert_eq!(numbers.collect::<std::collections::BTreeSet<_>>().len(), names.len(), "{status}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_standby_refers_site_commands_to_the_active_node() {
    let (first, ..) = Site::first().await;
    let second = first.linked("Guangzhou").await;
    let (standbys, _) = grow(&first, false).await;
    let tested = standbys[0].command(&["site", "test", second.name, "--json"]).run().await.json();
    assert_eq!(tested["items"][0]["code"], "link_untested", "{tested}");
    let refused = standbys[0].command(&["site", "resume"]).run().await;
    let active = format!("run the command on the active node, {}", first.server.url());
    assert!(refused.expect(1).stderr.contains(&active), "{}", refused.stderr);
}
