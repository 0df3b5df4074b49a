//! A new member's role is logged before the member itself, under its future number. Machines that join through different nodes at once
//! choose the same number, so the leader reserves it for one role at a time.

use holdfast_core::failover::Member;
use tokio::time::Instant;

use crate::limits::{CLUSTER_CLAIM_MS, ms};

/// The upstreams of a read replica; `None` for a node that may vote.
pub(crate) type Role = Option<Vec<u32>>;

/// The numbers that were reserved lately, and until when.
#[derive(Default)]
pub(crate) struct Claims(Vec<(Member, Role, Instant)>);

impl Claims {
    /// Reserves a number for a role, unless it is reserved for another one.
    pub(crate) fn take(&mut self, number: Member, role: Role, now: Instant) -> bool {
        self.0.retain(|(other, held, until)| now < *until && (*other, held) != (number, &role));
        let is_free = self.0.iter().all(|(other, ..)| *other != number);
        if is_free {
            self.0.push((number, role, now + ms(CLUSTER_CLAIM_MS)));
        }
        is_free
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_has_one_role_until_its_claim_expires() {
        let (mut claims, now, whole) = (Claims::default(), Instant::now(), ms(CLUSTER_CLAIM_MS));
        assert!(claims.take(4, Some(vec![1]), now));
        assert!(!claims.take(4, None, now) && !claims.take(4, Some(vec![2]), now));
        assert!(claims.take(5, None, now) && claims.take(4, Some(vec![1]), now + whole / 2));
        assert!(!claims.take(4, None, now + whole), "it was renewed");
        assert!(claims.take(4, None, now + 2 * whole));
    }
}
