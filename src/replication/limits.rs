//! The limits of this crate, each with its unit and reason, and the shared ones.

pub use holdfast_peer::limits::*;

// ---- Operations: configuration, TLS, authentication, blobs, disk, logging, command line ----

/// Milliseconds that the clocks of two members may differ before `doctor` warns: people see it in the times of messages.
pub const DOCTOR_PEER_CLOCK_WARN_MS: u64 = 2_000;
/// Milliseconds to another member and back above which `doctor` warns: every send takes at least this long, and the
/// default timings begin to be tight.
pub const DOCTOR_PEER_RTT_WARN_MS: u64 = 400;

// ---- the pair: links between its members ----

/// The first link protocol in which a member says on a control link how many messages it has heard.
pub const PEER_PROTOCOL_HEARD: u32 = 2;
/// How long the other node has to tell its jobs: somebody waits who wants to see the own ones as well.
pub const PEER_JOBS_MS_MAX: u64 = 2_000;
/// How often a node looks at its certificate.
pub const PAIR_RENEW_LOOK_SECONDS: u64 = 3_600;
/// How often it looks whether the pair's settings name the new one, and tells the active of it again.
pub const PAIR_RENEW_PENDING_MS: u64 = 1_000;
/// Pause between two checks while a renewal waits for a node that is away, milliseconds.
pub const PAIR_RENEW_POSTPONED_MS: u64 = 5_000;
/// How long the pair's settings name a new certificate before it is shown: a witness dials again within a second when the
/// settings change, and learns of it then.
pub const PAIR_RENEW_SETTLE_MS: u64 = 3_000;
/// How often the log is told of a certificate that ends.
pub const PAIR_RENEW_WARN_SECONDS: u64 = 86_400;

// ---- the pair ----

/// Bytes of a hook's output that go into the log.
pub const HOOK_OUTPUT_BYTES_MAX: usize = 4_096;
/// The pause before a hook is first repeated, in milliseconds. It doubles each time.
pub const HOOK_RETRY_MS_MIN: u64 = 1_000;
/// The longest such pause, in milliseconds: each failure is a line in the log.
pub const HOOK_RETRY_MS_MAX: u64 = 15_000;
/// How long a reference address or a peer may take to answer a probe, in milliseconds: well below `promote_after`. For a
/// peer the time that its packets take comes on top.
pub const PROBE_MS: u64 = 800;
/// Bytes of records that were received and are not durable yet: bounds a standby's memory, and pushes back on the active.
pub const FOLLOW_BYTES_MAX: usize = 32 << 20;
/// How long a follower waits before it connects again.
pub const FOLLOW_RETRY_MS: u64 = 100;
/// The same after it had no room or was sent what does not fit: both do not change quickly.
pub const FOLLOW_RETRY_SLOW_MS: u64 = 1_000;
/// An empty log that is further behind than this starts from a snapshot instead of the log.
pub const BOOTSTRAP_RECORDS: u64 = 10_000;
/// The longest pause before a snapshot that could not be fetched is asked for again, and before it is looked again whether there is room for
/// one.
pub const BOOTSTRAP_RETRY_MS_MAX: u64 = 30_000;
/// Bytes of records sent at once.
pub const SHIP_BYTES: usize = 1 << 20;
/// How often an open link is compared with the settings: a witness learns of a new standby within this time, and a standby
/// that it does not know has no vote.
pub const MEMBERS_LOOK_MS: u64 = 250;
/// How often the active tells a standby how far it is when there are no records to send.
pub const SHIP_BEAT_MS: u64 = 250;
/// How long a follower may take between two questions about the log.
pub const LOG_LINK_IDLE_MS: u64 = 30_000;
/// Messages that may wait for one control link: some seconds of heartbeats.
pub const CONTROL_QUEUE_MAX: usize = 64;
/// How long to wait before a control link is dialled again; doubles up to the next.
pub const CONTROL_RETRY_MS: u64 = 100;
/// The longest such wait: a peer that returns is found within it.
pub const CONTROL_RETRY_MS_MAX: u64 = 1_000;
/// How long a heartbeat may take to leave; then the link is given up and dialled again.
pub const CONTROL_SEND_MS_MAX: u64 = 1_000;
/// Happenings of the pair that the status shows, and that may wait for the audit trail.
pub const PAIR_NOTICES_MAX: usize = 64;
/// Milliseconds between two keepalives while a snapshot for another node is growing.
pub(crate) const SNAPSHOT_KEEPALIVE_MS: u64 = 5_000;
/// Bytes of a manifest in one message, which leaves space for its other fields.
pub(crate) const SNAPSHOT_MANIFEST_PART_BYTES: u64 = PEER_SNAPSHOT_BYTES_MAX as u64 - 128;
/// Milliseconds between two updates of a fill's progress while its snapshot is loaded.
pub(crate) const SNAPSHOT_LOAD_PROGRESS_MS: u64 = 1_000;
/// Seconds between two messages by which a starting node of a cluster shows its progress.
pub(crate) const START_ANNOUNCE_SECONDS: u64 = 30;
/// How long a node that makes or sends a snapshot may show no progress.
pub const SNAPSHOT_WAIT_SECONDS_MAX: u64 = 900;
/// Links over which a new standby fetches at once: enough to fill a gigabit, few enough to leave the active its cores.
pub const BOOTSTRAP_LINKS: usize = 4;
/// Bytes of a blob sent at once.
pub const BLOB_PART_BYTES: usize = 256 << 10;
/// Moments of which it is remembered how long the log was: ten minutes of quarter seconds in which it grew.
pub const LAG_SAMPLES_MAX: usize = 2_400;
/// How often a returned node looks whether it has something to propose again.
pub const SALVAGE_LOOK_MS: u64 = 1_000;
/// Records of a diverged tail in one message. They are proposed together: enough to share a sync, few enough that the sends
/// of people behind them wait some milliseconds only.
pub const SALVAGE_BATCH_ITEMS: usize = 256;
/// How often the log is told how far a tail is.
pub const SALVAGE_TELL_MS: u64 = 3_000;
/// How long a switchover or a forced promotion is waited for before the operator is told that its outcome is open.
pub const SWITCHOVER_WAIT_MS_MAX: u64 = 10_000;
/// How often it is looked at meanwhile.
pub const SWITCHOVER_LOOK_MS: u64 = 20;
/// How long a stopping node waits until its last word to the others has left: one link may be down.
pub const LEAVE_MS_MAX: u64 = 200;
/// From which difference of a member's clock on the status tells it.
pub const MEMBER_CLOCK_WARN_MS: u64 = 30_000;
/// How often a witness looks whether its disk has room.
pub const WITNESS_DISK_LOOK_MS: u64 = 1_000;
/// After how long it writes its state again although nothing has changed: only a write shows that writing works.
pub const WITNESS_WRITE_SECONDS: u64 = 10;
/// What the disk of a member must have free for its state: the old and the new file, and their entries.
pub const MEMBER_STATE_ROOM_BYTES: u64 = 32 << 10;
/// How often a node looks whether its disk and its part in the pair still move.
pub const PULSE_LOOK_MS: u64 = 100;
/// After how many times `solo_after` without an answer a disk counts as one that hangs: a busy one may take a second.
pub const PULSE_PATIENCE: u32 = 2;
/// How long the pair's part has to move again before clients are let in: what the others said meanwhile is heard first.
pub const PULSE_SETTLE_MS: u64 = 500;
/// How long the pair's part may take to say how it stands before its last word counts.
pub const PAIR_STATUS_MS_MAX: u64 = 1_000;
/// How often a node looks whether its disk takes records: a fraction of the second after which the disk is asked again.
pub const ROOM_LOOK_MS: u64 = 100;
/// How long an active whose disk is full waits before it tries again to hand over: an attempt that fails takes a second.
pub const ROOM_RETRY_MS: u64 = 5_000;
/// How long a full active node waits for its own free space to return after that of its standby has.
pub const ROOM_SETTLE_MS: u64 = 3_000;
/// How long the note of a switchover in the audit trail is waited for: the switchover does not depend on it.
pub const SWITCHOVER_NOTE_MS_MAX: u64 = 1_000;
/// Messages of other members, and happenings on this node, that may wait for the protocol: seconds of heartbeats.
pub const DRIVER_EVENTS_MAX: usize = 1_024;
/// How long a control link may take to be made: three round trips of 500 ms and the work in between, twice over. A dead
/// address costs nothing else meanwhile: every address has a link of its own.
pub const CONTROL_DIAL_MS_MAX: u64 = 3_000;
/// How much sooner one address of a member is tried than the next one: a living one answers in this time on any network
/// but the slowest, and there both are tried.
pub const DIAL_HEAD_START_MS: u64 = 250;
/// How often the active looks whether the pair's settings say of the members what these say of themselves.
pub const PAIR_TRUTH_MS: u64 = 2_000;
/// Attempts to change the settings while other changes come first. The pauses between them add up to about 2 s.
pub const SETTINGS_ATTEMPTS_MAX: u64 = 15;
/// The pause after the first of those attempts, in milliseconds. Each later one is that much longer.
pub const SETTINGS_RETRY_MS: u64 = 20;

// ---- asking the other data node ----

/// Questions to the other data node at once; more wait. A page of the console asks three, and the links of a member are also for the
/// log.
pub const PEER_QUESTIONS_MAX: usize = 4;
/// How long a link for a question may take to be made: the control links work already, so this one does or something is wrong.
pub const PEER_QUESTION_DIAL_MS_MAX: u64 = 3_000;
/// How long the other data node may take to answer: its doctor writes to the disk and calls the other members.
pub const PEER_ANSWER_MS_MAX: u64 = 30_000;
/// Milliseconds that a node may take to give its status, report or invitations: an admin or a backup waits for it.
pub const PEER_SURVEY_MS_MAX: u64 = 3_000;
/// Findings of damage on backup targets that a node sends to the others, the newest first. Each backup and each disk adds at most one.
pub(crate) const FINDINGS_SHARED_MAX: usize = 256;
/// Milliseconds between two exchanges of the nodes' reports: an admin who has corrected a node waits for the alarm to end.
pub const NODE_EXCHANGE_MS: u64 = 5_000;
/// Milliseconds between two checks for a node that has come or gone, which starts an exchange early.
pub const NODE_EXCHANGE_LOOK_MS: u64 = 500;
/// Milliseconds for which a hook's output is awaited after it has exited.
pub(crate) const HOOK_OUTPUT_MS_MAX: u64 = 200;
/// Milliseconds between two probes for another machine with the virtual IP address; longer than it outlives a killed server.
pub(crate) const RIVAL_PROBE_MS: u64 = 5_000;
/// Milliseconds that a pause of the process lasts at least, and in which messages from before it have been read afterwards.
pub const PAUSE_MS_MIN: u64 = 500;
/// Milliseconds for which a clone of a pair's node is reported and refused after it was last heard: longer than it takes to dial again.
pub const CLONE_SHOWN_MS: u64 = 10_000;
/// Processes that are watched as possible clones. Further ones are refused all the same.
pub const CLONES_MAX: usize = 16;
/// Milliseconds for which a split brain is reported after it was last seen: longer than a survey with silent nodes.
pub const SPLIT_SHOWN_MS: u64 = 30_000;
/// Days after a forced recovery for which the removed nodes are watched: longer than a machine's repair.
pub const SPLIT_WATCH_DAYS: u64 = 90;

// ---- files ----

/// How long a standby may take for the files of one message.
pub const FILE_TAKE_SECONDS_MAX: u64 = 600;
/// Files that one periodic comparison covers: some tens of milliseconds.
pub(crate) const FILE_COMPARE_SLICE_FILES: u64 = 10_000;
/// Between two periodic comparisons.
pub const FILE_COMPARE_SECONDS: u64 = 300;
/// How long a switchover or a removal waits for the files of a pair before it is refused, in milliseconds.
pub const FILE_COMPARE_WAIT_MS: u64 = 2_000;
/// Seconds that another node of a cluster may be silent while it is asked for a file.
pub const FILE_SILENCE_SECONDS_MAX: u64 = 30;
/// The smallest cluster that survives the loss of a node.
pub const CLUSTER_NODES_PROTECTED_MIN: usize = 3;
/// Characters in the name of a zone.
pub const CLUSTER_ZONE_CHARS_MAX: usize = 40;
/// Milliseconds, plus the time at [`FILE_SLOW_BYTES_PER_MS`], after which the next node in rank stands in for a holder that has not
/// stored a file yet.
pub const FILE_STAND_IN_MS: u64 = 1_000;
/// Bytes a millisecond below which a holder counts as slow.
pub const FILE_SLOW_BYTES_PER_MS: u64 = 5_000;
/// How much longer than copying a file the rebalancing rests after it, while people write.
pub const FILE_REST_FACTOR: u32 = 3;
/// Milliseconds that it rests at most.
pub const FILE_REST_MS_MAX: u64 = 2_000;
/// Milliseconds for which pages that were loaded from a removed node may talk to the others: 30 days.
pub const FORMER_MEMBER_MS_MAX: u64 = 30 * 86_400_000;
/// Milliseconds between two looks at unmerged data in quarantine, whose alarm ends when it is gone.
pub const QUARANTINE_LOOK_MS: u64 = 2_000;
/// A longer gap between two readings of the clock may be a machine snapshot that was resumed, so the backup targets are compared again.
pub const CLOCK_JUMP_MS: u64 = 30_000;
