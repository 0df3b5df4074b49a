//! The leader's work on the membership: it takes the steps that `membership` decides, and carries out operators' orders.

use std::collections::BTreeSet;
use std::sync::Arc;

use holdfast_core::cluster::{Cluster, ClusterLayout, Leaving};
use holdfast_core::failover::Member;
use holdfast_store::last_copy::{self, Evidence};
use tokio::time::{Instant, sleep};

use crate::NodeTrouble;
use crate::engine::Engine;
use crate::layout::{self, Disks};
use crate::limits::{self, ms};
use crate::membership::{Change, Facts, OrderRefusal, Step, voters};
use crate::placement::{self, is_drained, is_preferred};
use crate::service::Shared;
use crate::wire::Order;

async fn facts(shared: &Shared, engine: &Engine) -> Option<(Facts, Arc<ClusterLayout>)> {
    let members = engine.members().await?;
    let mut listed: BTreeSet<Member> = shared.host.members().iter().map(|one| one.number).collect();
    // A replica is in the layout before the settings list it, so a layout that is read after them knows it.
    let is_known = |node: &Member| members.seat(*node).is_some() || shared.layout().replica(*node).is_some();
    let layout = if listed.iter().all(is_known) { shared.layout() } else { shared.refresh().await };
    listed.retain(|node| members.seat(*node).is_some() || layout.replica(*node).is_none());
    let nodes = || members.seats.iter().map(|seat| seat.number as Member);
    let named = layout.replicas.iter().flat_map(|seat| seat.upstreams.iter().chain([&seat.number]));
    let ready: BTreeSet<Member> = nodes().filter(|node| shared.trouble_of(*node).is_none()).collect();
    let departed = shared.vote.ballot().departed;
    let evidence = Evidence::Compared { without_copy: shares_in_doubt(shared, &layout) };
    let is_placed = last_copy::guard("a leaving node", evidence).is_ok();
    let is_needed =
        |node: &Member| (!is_placed || layout.holder(*node).is_some()) && !departed.contains(&(*node).into());
    let facts = Facts {
        me: shared.me,
        retired: nodes()
            .chain(named.map(|node| *node as Member))
            .filter(|node| shared.host.is_retired(*node))
            .collect(),
        needed: nodes().filter(|node| listed.contains(node) && is_needed(node)).collect(),
        listed,
        ready,
        backups_are_overdue: false,
        members,
    };
    Some((facts, layout))
}

/// The holders whose share may have a file that no holder has verified.
fn shares_in_doubt(shared: &Shared, layout: &ClusterLayout) -> u64 {
    let troubles: Vec<_> =
        layout.holders.iter().filter_map(|holder| shared.trouble_of(holder.number as Member)).collect();
    let down = troubles.iter().filter(|it| matches!(it, NodeTrouble::Unreachable | NodeTrouble::RolledBack)).count();
    // While fewer holders are down than a file has copies, one that responds has each file.
    (if down < layout.copies as usize { troubles.len() - down } else { troubles.len().max(1) }) as u64
}

fn disks(shared: &Shared, facts: &Facts) -> Disks {
    let size = |node: Member| {
        let peer = shared.peers.get(node);
        let told = peer.is_reached().then_some(peer.report.disk_mib);
        if node == shared.me { Some(shared.host.file_share().disk_mib) } else { told }.filter(|mib| *mib > 0)
    };
    let is_away = |node: &Member| {
        shared.silence(*node).unwrap_or_else(|| shared.started.elapsed()) >= ms(limits::CLUSTER_FILES_AWAY_MS_MAX)
    };
    Disks {
        sizes: facts.listed.iter().filter_map(|node| Some((*node, size(*node)?))).collect(),
        away: facts.listed.iter().copied().filter(is_away).collect(),
    }
}

/// Whether the leader is outside the preferred zone, and a voter there could lead.
fn should_hand_over(Facts { me, members, ready, .. }: &Facts) -> bool {
    let could_lead =
        |node: &Member| is_preferred(members, *node) && ready.contains(node) && !is_drained(members, *node);
    !is_preferred(members, *me) && voters(members).iter().any(could_lead)
}

/// Takes the next step whenever this node leads, until it is dropped.
pub(crate) async fn run(shared: Arc<Shared>, engine: Arc<Engine>) {
    let (mut backups_fit_at, mut well_placed_at) = (Instant::now(), Instant::now());
    let mut layout_since = (0, Instant::now());
    loop {
        sleep(ms(limits::CLUSTER_HEALTH_MS)).await;
        if !shared.node.leads() {
            (backups_fit_at, well_placed_at) = (Instant::now(), Instant::now());
            continue;
        }
        let _changing = shared.changing.lock().await;
        let Some((mut facts, current)) = facts(&shared, &engine).await else { continue };
        let fitted = layout::fitted(&current, &facts, &disks(&shared, &facts));
        // The next step depends on where the files are to be.
        if fitted != *current && shared.write_layout(fitted).await.is_ok() {
            continue;
        }
        if facts.members.seats.iter().any(|seat| seat.backups && shared.is_fit(seat.number as Member)) {
            backups_fit_at = Instant::now();
        }
        facts.backups_are_overdue = backups_fit_at.elapsed() >= ms(limits::CLUSTER_BACKUP_PATIENCE_MS);
        if !should_hand_over(&facts) {
            well_placed_at = Instant::now();
        }
        if layout_since.0 != current.version {
            layout_since = (current.version, Instant::now());
        }
        // A file that was stored by the previous layout may not be in the holders' reports yet.
        if layout_since.1.elapsed() < ms(limits::CLUSTER_RETIRE_WAIT_MS) {
            let departed = shared.vote.ballot().departed;
            facts.needed.extend(facts.listed.iter().filter(|node| !departed.contains(&(**node).into())));
        }
        match facts.next_step() {
            None if well_placed_at.elapsed() >= ms(limits::CLUSTER_PREFERRED_WAIT_MS) => {
                _ = transfer(&shared, &engine, None).await;
                well_placed_at = Instant::now();
            }
            None => {}
            Some(Step::Retire(member)) => shared.host.retire(member).await,
            Some(Step::HandOver) => _ = transfer(&shared, &engine, None).await,
            Some(Step::Change(change)) => match engine.change(change.clone()).await {
                Ok(()) => {
                    let members = engine.view().members;
                    let (nodes, voters) = (members.seats.len(), voters(&members));
                    tracing::info!(nodes, ?voters, "the cluster's membership has changed");
                }
                Err(error) => {
                    tracing::debug!(?change, error, "the membership could not be changed yet");
                    sleep(ms(limits::CLUSTER_PAUSE_MS)).await;
                }
            },
        }
    }
}

pub(crate) async fn carry_out(shared: &Shared, engine: &Engine, order: &Order) -> Result<(), OrderRefusal> {
    let number = |node: u32| Member::try_from(node).map_err(|_| OrderRefusal::NotFound);
    if !engine.view().has_majority {
        return Err(OrderRefusal::NoLeader);
    }
    if let Some(to) = order.transfer_to {
        return transfer(shared, engine, Some(number(to)?).filter(|to| *to > 0)).await;
    }
    let nodes = order.nodes.iter().copied().map(number).collect::<Result<Vec<_>, _>>()?;
    claim(shared, order, &nodes)?;
    // Only a replica that failed to join leaves something in the layout that a new node must clear.
    if let (Some(false), &[new]) = (order.joins_as_replica, &nodes[..])
        && shared.refresh().await.replica(new).is_none()
    {
        return Ok(());
    }
    let _changing = shared.changing.lock().await;
    claim(shared, order, &nodes)?;
    shared.refresh().await;
    let (facts, current) = facts(shared, engine).await.ok_or(OrderRefusal::NoLeader)?;
    let (mut layout, all) = ((*current).clone(), layout::with_replicas(facts.members.clone(), &current));
    let (replicas, others): (Vec<Member>, Vec<Member>) =
        nodes.iter().partition(|node| current.replica(**node).is_some());
    let change = match order {
        Order { zone: Some(zone), .. } => placement::set_zone(&all, &nodes, zone)?,
        Order { preferred_zone: Some(zone), .. } => {
            // A zone of replicas alone can never lead.
            placement::prefer_zone(&facts.members, zone)?;
            placement::prefer_zone(&all, zone)?
        }
        Order { drained: Some(drained), .. } => {
            placement::set_drained(&all, &nodes, *drained, |node| shared.can_serve(&all, node))?
        }
        Order { copies: Some(_), .. } | Order { joins_as_replica: Some(_), .. } | Order { follows: true, .. } => {
            change_layout(&mut layout, order, &all)?;
            return shared.write_layout(layout::fitted(&layout, &facts, &disks(shared, &facts))).await;
        }
        _ if !replicas.is_empty() && order.leaving() != Leaving::Removed => return Err(OrderRefusal::Replica),
        _ => {
            let change = facts.mark(&others, order.leaving())?;
            for replica in replicas {
                shared.host.retire(replica).await;
                shared.host.is_retired(replica).then_some(()).ok_or(OrderRefusal::NoLeader)?;
            }
            change
        }
    };
    let Change::Seats(mut seats) = change else { return Ok(()) };
    for replica in &mut layout.replicas {
        if let Some(place) = seats.iter().position(|seat| seat.number == replica.number) {
            *replica = seats.remove(place);
        }
    }
    if layout != *current {
        shared.write_layout(layout).await?;
    }
    if seats.is_empty() {
        Ok(())
    } else {
        engine.change(Change::Seats(seats)).await.map_err(|_| OrderRefusal::NoLeader)
    }
}

/// If the order announces a new member, reserves its number or renews that.
fn claim(shared: &Shared, order: &Order, nodes: &[Member]) -> Result<(), OrderRefusal> {
    let (Some(is_replica), &[new]) = (order.joins_as_replica, nodes) else { return Ok(()) };
    let is_used = shared.host.is_retired(new) || shared.host.members().iter().any(|member| member.number == new);
    if is_used || !shared.claims.lock().take(new, is_replica.then(|| order.upstreams.clone()), Instant::now()) {
        return Err(OrderRefusal::NumberTaken);
    }
    Ok(())
}

/// Carries out an order that is about the layout alone. `all` has every member.
fn change_layout(layout: &mut ClusterLayout, order: &Order, all: &Cluster) -> Result<(), OrderRefusal> {
    layout.copies_wanted = order.copies.unwrap_or(layout.copies_wanted);
    let is_member = |number: u32| all.seats.iter().any(|seat| seat.number == number);
    for node in order.nodes.iter().map(|node| *node as Member) {
        match order.joins_as_replica {
            Some(false) => layout.replicas.retain(|seat| seat.number != u32::from(node)),
            None if !is_member(node.into()) => return Err(OrderRefusal::NotFound),
            None if layout.replica(node).is_none() => return Err(OrderRefusal::NoReplica),
            _ => layout::set_upstreams(layout, (node, &order.upstreams), is_member)?,
        }
    }
    Ok(())
}

/// Hands the leadership to this voter, or to the fittest, and waits until it has it.
pub(crate) async fn transfer(shared: &Shared, engine: &Engine, to: Option<Member>) -> Result<(), OrderRefusal> {
    let members = shared.view().members;
    if to == Some(shared.me) {
        return Ok(());
    }
    if to.is_some_and(|to| members.seat(to).is_none()) {
        return Err(OrderRefusal::NotFound);
    }
    let is_candidate =
        |node: &Member| *node != shared.me && to.is_none_or(|to| to == *node) && shared.can_serve(&members, *node);
    // Rather not the node that makes the backups, which would have to stop them.
    let rank = |node: &Member| {
        let is_busy = members.seat(*node).is_some_and(|seat| seat.backups || seat.leaving != 0);
        (!is_preferred(&members, *node), is_busy, shared.trouble_of(*node) == Some(NodeTrouble::FilesMissing))
    };
    let to = voters(&members).into_iter().filter(is_candidate).min_by_key(rank).ok_or(OrderRefusal::NotReady)?;
    tracing::info!(to, "transferring the leadership");
    let begun = Instant::now();
    engine.transfer(to).await;
    while begun.elapsed() < ms(limits::CLUSTER_CHANGE_MS_MAX) {
        match engine.view().leader {
            Some(leader) if leader == to => return Ok(()),
            Some(leader) if leader != shared.me => break,
            _ => sleep(ms(limits::CLUSTER_RETRY_MS / 5)).await,
        }
    }
    Err(OrderRefusal::TransferFailed)
}
