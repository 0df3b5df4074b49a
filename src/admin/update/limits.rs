//! The bounds of updates, each with its unit and a why.

use std::time::Duration;

/// A bundle: the program, its manuals and licences have 15 MB, a system part for the appliance some 120.
pub(crate) const BUNDLE_BYTES_MAX: u64 = 200 << 20;
/// What a bundle may unpack to: a small file can become a full disk.
pub(crate) const UNPACKED_BYTES_MAX: u64 = 1 << 30;
/// Files and folders in a bundle.
pub(crate) const ENTRIES_MAX: usize = 4_000;
/// Small texts in a bundle and beside it: `VERSION`, lists of keys, what is wanted.
pub(crate) const TEXT_BYTES_MAX: u64 = 64 << 10;
/// What stays free on the disk of the program, in bytes: others write there too.
pub(crate) const ROOM_BYTES_MIN: u64 = 32 << 20;
/// Keys that may sign.
pub(crate) const KEYS_MAX: usize = 16;

/// How long a new version may take to get ready when nothing shows that it is at work.
pub(crate) const WINDOW_SECONDS: u64 = 60;
/// How long it may use the processor without reporting progress. With progress there is no limit.
pub(crate) const WORKING_SECONDS_MAX: u64 = 1_800;
/// What a process at work takes of a processor between two looks that count, in hundredths of a second: waiting alone takes less.
pub(crate) const WORK_TICKS: u64 = 100;
/// So long it must stay ready: some fail with their first request.
pub(crate) const STEADY: Duration = Duration::from_secs(3);
/// After so many processes that ended, no further one will do.
pub(crate) const DEATHS_MAX: usize = 4;
/// How often the helper looks.
pub(crate) const LOOK: Duration = Duration::from_millis(250);

/// How long the server waits for the helper to begin.
pub(crate) const HELPER_SECONDS_MAX: u64 = 60;
/// How long `accept` waits for the new rules, which are raised once a second unless the disk is full.
pub(crate) const RULES_WAIT: Duration = Duration::from_secs(5);
/// How often the active node looks at what became of updates, its own and the other node's.
pub(crate) const TRAIL: Duration = Duration::from_secs(10);
/// Acts of the audit trail that are searched for one that is there already.
pub(crate) const TRAIL_ROWS_MAX: usize = 5_000;
/// How often a running backup is looked at.
pub(crate) const BACKUP_LOOK: Duration = Duration::from_millis(300);

/// How often a node of a cluster looks at the rolling update, and its leader at the nodes.
pub(crate) const ROLLOUT_LOOK: Duration = Duration::from_millis(500);
/// How long the leader waits for a node's answer.
pub(crate) const ROLLOUT_ANSWER: Duration = Duration::from_secs(5);
/// Milliseconds that a node may show no progress in its turn: a little longer than its own helper waits.
pub(crate) const ROLLOUT_TURN_MS_MAX: u64 = (WORKING_SECONDS_MAX + 300) * 1_000;
/// Where a bundle is sent to.
pub(crate) const UPLOAD_PATH: &str = "/api/v1/admin/update/bundle";
/// How long that may take: the largest bundle over a line of 1 Mbit/s.
pub(crate) const UPLOAD_SECONDS_MAX: u64 = 1_800;
