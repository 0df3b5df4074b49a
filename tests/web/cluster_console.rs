//! The console runs a cluster, while messages are sent.

use super::{run_script, with_own_servers};
use crate::raft::SENDERS;
use crate::support::files::send_file;
use crate::support::raft::{join_with, with_fixed_port};
use crate::support::{Load, Options, Pair, PairOptions, Person, Server};

#[test]
fn one_server_grows_into_a_cluster_and_is_updated_while_people_chat() {
    with_own_servers("cluster-growth.mjs", 8);
}

/// Sends so many files through a node that any two nodes hold some of them alone.
async fn send_files(node: &Server, owner: &Person) {
    let sender = Person { api: node.api().with_token(owner.token()), ..owner.clone() };
    let channel = sender.channel("public", &[]).await;
    for number in 0..30 {
        // Not a text, which every node would fetch for its search index.
        send_file(&sender, &channel, "plan.bin", &[0, 1, 2, 0, number]).await;
    }
}

#[test]
fn a_cluster_is_run_from_the_console() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let _entered = runtime.enter();
    let pair = runtime.block_on(Pair::start(PairOptions { tls: true, ..PairOptions::alone() }));
    let load = Load::start(&pair.endpoints(), &pair.owner, (&pair.channel, SENDERS));
    let Pair { nodes, owner, channel, .. } = pair;
    let (mut nodes, scratch) = (Vec::from(nodes), tempfile::tempdir().unwrap());
    let (url, orders) = (nodes[0].url(), scratch.path().join("order"));
    let variables = [
        ("HOLDFAST_URL", &*url),
        ("HOLDFAST_TOKEN", owner.token()),
        ("HOLDFAST_CLUSTER_FILE", orders.to_str().unwrap()),
    ];
    run_script("cluster-console.mjs", &variables, || {
        let Ok(order) = std::fs::read_to_string(&orders) else { return };
        match order.split_once(' ').unwrap() {
            ("kill", number) => nodes[number.parse::<usize>().unwrap() - 1].kill9(),
            ("files", number) => runtime.block_on(send_files(&nodes[number.parse::<usize>().unwrap() - 1], &owner)),
            (_, invitation) => {
                let mut node = Server::prepare(with_fixed_port(Options::default()));
                runtime.block_on(join_with(&mut node, invitation));
                nodes.push(node);
            }
        }
        std::fs::remove_file(&orders).unwrap();
    });
    runtime.block_on(async {
        load.until_more(5).await;
        load.stop().await.check(&owner, &channel).await;
    });
}
