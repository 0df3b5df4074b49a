//! A full disk. The others are told, so that they do not wait for this node; and an active that can take no writes any more
//! hands over to a standby that can. Must never hand over to one whose disk is full, too: the two would do nothing else.

use std::time::Duration;

use holdfast_core::failover::{Input, Role, Status, Trouble};
use tokio::time::{Instant, MissedTickBehavior, interval};

use super::desk::SwitchoverReason;
use super::service::Group;
use crate::limits;

/// Looks again and again whether the disk takes records.
pub(super) async fn watch(group: Group) {
    let mut look = interval(Duration::from_millis(limits::ROOM_LOOK_MS));
    look.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let (mut told, mut not_before) = (false, Instant::now());
    loop {
        look.tick().await;
        let full = !group.node.accepting();
        if full != told {
            told = full;
            group.context.driver.input(Input::Room { full });
        }
        if !full {
            not_before = Instant::now();
            continue;
        }
        let Some(status) = group.driver().status().await else { continue };
        if status.peer_trouble.is_some_and(|trouble| matches!(trouble, Trouble::DiskFull | Trouble::Away)) {
            // A deletion frees both disks, and the standby may notice first.
            not_before = not_before.max(Instant::now() + Duration::from_millis(limits::ROOM_SETTLE_MS));
        } else if Instant::now() >= not_before && can_hand_over(&group, &status) {
            not_before = Instant::now() + Duration::from_millis(limits::ROOM_RETRY_MS);
            hand_over(&group).await;
        }
    }
}

/// Whether the standby holds everything and has room. If not, writes are refused until there is room somewhere.
fn can_hand_over(group: &Group, status: &Status) -> bool {
    let fail_after_ms = group.context.settings.latest().timings().fail_after_ms.into();
    let heard = status.peer.as_ref().and_then(|peer| peer.heard_ms_ago);
    let lives = heard.is_some_and(|ms| ms <= fail_after_ms);
    let able = status.peer_trouble.is_none_or(Trouble::may_be_active);
    let active = group.node.role() == holdfast_store::node::Role::Active && status.role == Role::Active;
    active && status.protected && lives && able && !status.switchover
}

async fn hand_over(group: &Group) {
    let text = "the disk of this node is full: it hands over to the standby, which has room";
    tracing::warn!("{text}");
    group.context.notices.say(text.to_owned(), group.context.now_ms());
    if let Err(error) = group.switchover(SwitchoverReason::DiskFull).await {
        tracing::warn!(code = error.code, %error, "could not hand over although the disk is full; trying again");
    }
}
