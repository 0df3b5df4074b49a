//! Simulated time as the driver last set it, and the wall clocks of the data nodes, which may be wrong and may jump.
//! One simulation has one thread, so the clocks are the thread's. Also since when a node's disk does not answer: that is a matter of
//! time, too.

use std::cell::Cell;
use std::time::Duration;

/// What the wall clocks show when a simulation begins, in Unix milliseconds.
const BEGIN_MS: u64 = 1_800_000_000_000;

/// How many data nodes a simulation can have in all.
pub(crate) const NODES: usize = 11;

/// A function for each of them.
macro_rules! for_each_node {
    ($f:ident) => {
        [|| $f(0), || $f(1), || $f(2), || $f(3), || $f(4), || $f(5), || $f(6), || $f(7), || $f(8), || $f(9), || $f(10)]
    };
}

thread_local! {
    static ELAPSED_MS: Cell<u64> = const { Cell::new(0) };
    static WRONG_MS: Cell<[i64; NODES]> = const { Cell::new([0; NODES]) };
    static HANGS_SINCE_MS: Cell<[Option<u64>; NODES]> = const { Cell::new([None; NODES]) };
}

/// The beginning of a simulation.
pub(crate) fn reset() {
    ELAPSED_MS.set(0);
    WRONG_MS.set([0; NODES]);
    HANGS_SINCE_MS.set([None; NODES]);
}

/// Simulated time went on.
pub(crate) fn set(elapsed: Duration) {
    ELAPSED_MS.set(elapsed.as_millis() as u64);
}

/// Milliseconds since the simulation began.
pub(crate) fn elapsed_ms() -> u64 {
    ELAPSED_MS.get()
}

/// The wall clock of a data node is wrong by so much from now on.
pub(crate) fn wrong_by(node: usize, ms: i64) {
    let mut all = WRONG_MS.get();
    all[node] = ms;
    WRONG_MS.set(all);
}

/// The wall clock of each data node.
pub(crate) const WALL_CLOCKS: [fn() -> u64; NODES] = for_each_node!(wall_ms);

fn wall_ms(node: usize) -> u64 {
    (BEGIN_MS + elapsed_ms()).saturating_add_signed(WRONG_MS.get()[node])
}

/// The disk of a data node does not answer from now on, or does again.
pub(crate) fn disk_hangs(node: usize, hangs: bool) {
    let mut all = HANGS_SINCE_MS.get();
    all[node] = hangs.then(elapsed_ms);
    HANGS_SINCE_MS.set(all);
}

/// For how long the disk of each data node has not answered.
pub(crate) const DISKS: [fn() -> Duration; NODES] = for_each_node!(disk_waits);

fn disk_waits(node: usize) -> Duration {
    // At least something from the first moment on: zero means that it answers.
    let since = HANGS_SINCE_MS.get()[node];
    since.map_or(Duration::ZERO, |since| Duration::from_millis(elapsed_ms() - since + 1))
}
