//! The leader's work on the membership: it takes the steps that `membership` decides, and carries out operators' orders.

use std::sync::Arc;

use holdfast_core::failover::Member;
use tokio::time::{Instant, sleep};

use crate::NodeTrouble;
use crate::engine::Engine;
use crate::limits::{self, ms};
use crate::membership::{Facts, OrderRefusal, Step, voters};
use crate::placement::{self, is_drained, is_preferred};
use crate::service::Shared;
use crate::wire::Order;

async fn facts(shared: &Shared, engine: &Engine) -> Option<Facts> {
    let members = engine.members().await?;
    let nodes = || members.seats.iter().map(|seat| seat.number as Member);
    Some(Facts {
        me: shared.me,
        listed: shared.host.members().iter().map(|one| one.number).collect(),
        retired: nodes().filter(|node| shared.host.is_retired(*node)).collect(),
        ready: nodes().filter(|node| shared.trouble_of(*node).is_none()).collect(),
        backups_are_overdue: false,
        members,
    })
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
    loop {
        sleep(ms(limits::CLUSTER_HEALTH_MS)).await;
        if !shared.node.leads() {
            (backups_fit_at, well_placed_at) = (Instant::now(), Instant::now());
            continue;
        }
        let _changing = shared.changing.lock().await;
        let Some(mut facts) = facts(&shared, &engine).await else { continue };
        if facts.members.seats.iter().any(|seat| seat.backups && shared.is_fit(seat.number as Member)) {
            backups_fit_at = Instant::now();
        }
        facts.backups_are_overdue = backups_fit_at.elapsed() >= ms(limits::CLUSTER_BACKUP_PATIENCE_MS);
        if !should_hand_over(&facts) {
            well_placed_at = Instant::now();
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
    let _changing = shared.changing.lock().await;
    let facts = facts(shared, engine).await.ok_or(OrderRefusal::NoLeader)?;
    let change = match order {
        Order { zone: Some(zone), .. } => placement::set_zone(&facts.members, &nodes, zone),
        Order { preferred_zone: Some(zone), .. } => placement::prefer_zone(&facts.members, zone),
        Order { drained: Some(drained), .. } => {
            placement::set_drained(&facts.members, &nodes, *drained, |node| shared.can_serve(&facts.members, node))
        }
        _ => facts.mark(&nodes, order.leaving()),
    };
    engine.change(change?).await.map_err(|_| OrderRefusal::NoLeader)
}

/// Hands the leadership to this voter, or to the fittest, and waits until it has it.
pub(crate) async fn transfer(shared: &Shared, engine: &Engine, to: Option<Member>) -> Result<(), OrderRefusal> {
    let members = engine.view().members;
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
