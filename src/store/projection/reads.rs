//! Counts the rows that this process reads from its state. Threads count on different cache lines.

use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

const STRIPES: usize = 64;

#[repr(align(128))]
struct Stripe(AtomicU64);

static COUNTS: [Stripe; STRIPES] = [const { Stripe(AtomicU64::new(0)) }; STRIPES];
static THREADS: AtomicUsize = AtomicUsize::new(0);

thread_local! {
    static OWN: &'static Stripe = &COUNTS[THREADS.fetch_add(1, Ordering::Relaxed) % STRIPES];
}

pub(super) fn count(rows: usize) {
    OWN.with(|own| own.0.fetch_add(rows as u64, Ordering::Relaxed));
}

/// The rows read since the process started. A read that finds nothing counts as one.
#[must_use]
pub fn rows_read() -> u64 {
    COUNTS.iter().map(|stripe| stripe.0.load(Ordering::Relaxed)).sum()
}
