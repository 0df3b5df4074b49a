//! The background tasks of a pair's or a cluster's node.

use futures_util::FutureExt as _;
use futures_util::future::BoxFuture;
use holdfast_store::node::Role;
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::service::Group;
use super::{addresses, cluster, copies, pulse, renewal, room, salvage, soundness, uploads, virtual_ip};

/// Starts them in `tasks`, each restarted after a panic. In a cluster, `leads` is told whether this node leads.
pub(super) fn start(tasks: &mut JoinSet<()>, group: &Group, leads: watch::Sender<Role>) {
    let mut spawn = |name, start: Box<dyn Fn(Group) -> BoxFuture<'static, ()> + Send>| {
        let (context, group) = (&group.context, group.clone());
        tasks.spawn(context.work.tasks().supervise(name, &context.ending, move || start(group.clone())));
    };
    spawn("tail_merge", Box::new(|group| salvage::keep_sending(group.context, group.node).boxed()));
    spawn("quarantine", Box::new(|group| soundness::watch_quarantine(group.context, group.node).boxed()));
    spawn("peer_certificate", Box::new(|group| renewal::keep_valid(group.context, group.node).boxed()));
    spawn("member_settings", Box::new(|group| group.desk.keep_settings_true().boxed()));
    spawn("virtual_ip_alarms", Box::new(|group| virtual_ip::write_alarms(group).boxed()));
    spawn("split_watch", Box::new(|group| cluster::split::watch(group.context).boxed()));
    let Some(cluster) = group.context.cluster.get() else {
        spawn("disk_handover", Box::new(|group| room::watch(group).boxed()));
        spawn("file_copies", Box::new(|group| copies::keep_complete(group.context, group.node).boxed()));
        spawn("upload_copies", Box::new(|group| uploads::share(group.context).boxed()));
        if group.node.is_inline() {
            spawn("stall_watch", Box::new(|group| pulse::look_along(group.context, group.node).boxed()));
        }
        return;
    };
    let [settings, files, conversion] = [cluster; 3].map(Clone::clone);
    let follow =
        move |group: Group| cluster::follow_settings(group.context, group.node, settings.clone(), leads.clone());
    spawn("cluster_settings", Box::new(move |group| follow(group).boxed()));
    spawn(
        "file_copies",
        Box::new(move |group| cluster::share::keep_complete(group.context, group.node, files.clone()).boxed()),
    );
    spawn("member_addresses", Box::new(|group| addresses::record_moves(group.context, group.node).boxed()));
    spawn(
        "cluster_conversion",
        Box::new(move |group| cluster::conversion::complete(group.context, conversion.clone()).boxed()),
    );
}
