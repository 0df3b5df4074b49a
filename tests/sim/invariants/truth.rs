//! P7: an active that says "protected" is right. What it has committed is in the standby's log, and when nothing else goes wrong
//! somebody acknowledges again soon after it has died. It does not say so for long while another member cannot do its part.

use holdfast::core::failover::{Role, Status};
use holdfast::limits;
use holdfast::node::Node;

use super::{chain_at, is_trimmed, short};
use crate::sim::clock;
use crate::sim::troubles::Trouble;
use crate::sim::world::World;

/// How long it may take until somebody acknowledges: the election, and the three seconds that people wait for a dead machine before
/// they ask the other one.
const TAKES_OVER_MS_MAX: u64 = 8_000;

/// Whether the node says that it is active, and that the other one would take over by itself.
pub(crate) fn says_protected(status: &Status) -> bool {
    status.role == Role::Active && status.protected && status.not_automatic.is_none()
}

/// What an active says of itself, and what the other node holds.
pub(crate) fn check(status: &Status, (active, standby): (&Node, &Node)) -> Result<(), String> {
    let index = status.commit;
    if !says_protected(status) || index == 0 || is_trimmed(standby, index) || is_trimmed(active, index) {
        return Ok(());
    }
    let (here, there) = (chain_at(active, index), chain_at(standby, index));
    if here == there {
        return Ok(());
    }
    let (here, there) = (short(here), short(there));
    Err(format!("P7: it said protected with record {index} committed ({here}), and the standby has {there} there"))
}

/// An active that said so has died, and nothing else was wrong: until when somebody has to acknowledge something.
pub(crate) fn promise(world: &World) {
    let now_ms = clock::elapsed_ms();
    *world.promised_ms.lock() = Some((now_ms, now_ms + TAKES_OVER_MS_MAX));
}

/// Whether the promise is kept, or still may be.
pub(crate) fn kept(world: &World) -> Result<(), String> {
    let mut promised = world.promised_ms.lock();
    let Some((since_ms, until_ms)) = *promised else { return Ok(()) };
    let acknowledged_ms = *world.acknowledged_ms.lock();
    if acknowledged_ms > since_ms {
        *promised = None;
    } else if clock::elapsed_ms() > until_ms {
        *promised = None;
        return Err(format!(
            "P7: it said protected and died at {since_ms} ms; nothing was acknowledged until {until_ms} ms"
        ));
    }
    Ok(())
}

/// How long it may take until an active knows what is wrong with another member: it is noticed there, and told, on links that may be
/// slow.
const TOLD_MS_MAX: u64 = 6_000;
/// A witness learns only by writing that it cannot write.
const MUTE_TOLD_MS_MAX: u64 = limits::WITNESS_WRITE_SECONDS * 1_000 + TOLD_MS_MAX;

/// Whether no active says that somebody would take over who cannot.
pub(crate) fn tells_troubles(world: &World) -> Result<(), String> {
    let now_ms = clock::elapsed_ms();
    for (trouble, since_ms) in &world.troubles.lock().all {
        let patience = if *trouble == Trouble::Mute { MUTE_TOLD_MS_MAX } else { TOLD_MS_MAX };
        for node in (0..2).filter(|node| *node != trouble.member()) {
            let says = world.running(node).and_then(|one| one.status).is_some_and(|status| says_protected(&status));
            if says && now_ms > since_ms + patience {
                return Err(format!("P7: node{} says protected, and {trouble:?} since {since_ms} ms", node + 1));
            }
        }
    }
    Ok(())
}
