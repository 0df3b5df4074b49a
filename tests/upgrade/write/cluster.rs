//! A node of a cluster of three, which then became the first site.

use rustix::process::Signal;
use serde_json::json;

use super::features::ok;
use super::{Desk, Left, add_target, last_look};
use crate::support::files::{send_file, stored_at};
use crate::support::raft::{Cluster, invite, listed};
use crate::support::{Options, Site, until};
use crate::upgrade::day::a_day;

/// The node that makes the backups, killed with the others. The leader has changed once.
pub(super) async fn cluster(desk: &Desk<'_>) -> Left {
    // No other test listens at these addresses: the node looks for the others there.
    let sites = [1, 2, 3].map(|number| Site { host: format!("127.10.21.{number}"), ..desk.site() });
    let mut cluster = Cluster::start_with(sites.map(|site| Options { site, ..Options::plain() }).into()).await;
    cluster.nodes[cluster.leader().await].command(&["cluster", "transfer"]).run().await.expect(0);
    cluster.protected().await;
    let owner = cluster.person(0, &cluster.owner);
    let day = a_day(&owner).await;
    ok(&owner.api.post("/admin/cluster/copies", json!({"copies": "all"})).await);
    let message = send_file(&owner, &day.public, "plan.txt", b"the plan").await;
    ok(&owner.api.post("/admin/cluster/zone", json!({"nodes": [1, 2, 3], "zone": "east"})).await);
    std::fs::write(desk.fixtures.join("invitation.txt"), invite(&cluster.nodes[0]).await).unwrap();
    cluster.nodes[0].command(&["site", "init", "Beijing"]).run().await.expect(0);
    add_target(&owner, &desk.folder("cluster")).await;
    let index = until("a node makes the backups", async || {
        listed(&cluster.status(0).await?).iter().position(|node| node["makes_backups"] == true)
    })
    .await;
    let file = stored_at(cluster.nodes[index].data(), &message);
    until("it has a copy of the file", async || file.exists().then_some(())).await;
    let [owner, member] = [&owner, day.person("member")].map(|person| cluster.person(index, person));
    let answers = last_look(&[("owner", &owner), ("member", &member)]).await;
    cluster.nodes.iter().for_each(|node| node.signal(Signal::KILL));
    let mut server = cluster.nodes.swap_remove(index);
    server.kill9();
    Left { server, answers }
}
