//! The limits of this crate, each with its unit and reason, and the shared ones.

pub use holdfast_limits::*;

// ---- Operations: configuration, TLS, authentication, blobs, disk, logging, command line ----

/// Milliseconds that the clocks of two members may differ before `doctor` warns: people see it in the times of messages.
pub const DOCTOR_PEER_CLOCK_WARN_MS: u64 = 2_000;
/// Milliseconds to another member and back above which `doctor` warns: every send takes at least this long, and the
/// default timings begin to be tight.
pub const DOCTOR_PEER_RTT_WARN_MS: u64 = 400;

// ---- the pair: links between its members ----

/// The link protocol that this build speaks at most: 2 says on a control link what was heard on it.
pub const PEER_PROTOCOL: u32 = 2;
/// The first link protocol in which a member says on a control link how many messages it has heard.
pub const PEER_PROTOCOL_HEARD: u32 = 2;
/// The oldest link protocol that it still speaks: during an upgrade the other member is one version behind.
pub const PEER_PROTOCOL_MIN: u32 = 1;
/// Bytes of a hello, a welcome or a refusal: names, an address, a sentence. It is read from strangers, so it is small.
pub const PEER_HELLO_BYTES_MAX: usize = 4 << 10;
/// Bytes of a control message; the largest one has about 150.
pub const PEER_CONTROL_BYTES_MAX: usize = 4 << 10;
/// Bytes of a message on a log link: a log frame of 4 MiB, or several smaller ones, with its head.
pub const PEER_LOG_BYTES_MAX: usize = 8 << 20;
/// Bytes of a message on a snapshot link: a chunk of 1 MiB, or the manifest of a large state.
pub const PEER_SNAPSHOT_BYTES_MAX: usize = 4 << 20;
/// Bytes of a message on a blob link: a part, or a page of a list.
pub const PEER_BLOB_BYTES_MAX: usize = 1 << 20;
/// Bytes of one part of a blob: large enough for speed, small enough that parallel blobs share a slow link fairly.
pub const PEER_BLOB_PART_BYTES_MAX: usize = 256 << 10;
/// Blobs in one page of a list: 36 bytes each on the wire, 160 KiB in all.
pub const PEER_BLOB_LIST_MAX: u32 = 4_096;
/// Letters of the name of an upload that is shared with the standby: twice those that it has.
pub const PEER_UPLOAD_NAME_MAX: usize = 64;
/// Bytes of what is said about it: a file's name, its kind and a small picture of it.
pub const PEER_UPLOAD_ABOUT_MAX: usize = 16 << 10;
/// Bytes of a message on a salvage link: one record with the largest payload (1 MiB), or many small ones.
pub const PEER_SALVAGE_BYTES_MAX: usize = 2 << 20;
/// Records in one salvage batch: each is answered for itself.
pub const PEER_SALVAGE_ITEMS_MAX: usize = 1_024;
/// Bytes of a message on a join link: certificates, keys and the pair's settings. Read from strangers who may hold a token.
pub const PEER_JOIN_BYTES_MAX: usize = 64 << 10;
/// Bytes of the jobs that a data node tells the other one: the newest hundred, with what they found.
pub const PEER_JOBS_BYTES_MAX: usize = 1 << 20;
/// Jobs in that message: all that wait or run, and enough of those that ended to see how it goes.
pub const PEER_JOBS_TOLD_MAX: usize = 100;
/// How long the other node has to tell its jobs: somebody waits who wants to see the own ones as well.
pub const PEER_JOBS_MS_MAX: u64 = 2_000;
/// Bytes of a program version, as a peer tells it.
pub const PEER_VERSION_BYTES_MAX: usize = 64;
/// Bytes of a file name inside a snapshot.
pub const PEER_FILE_NAME_BYTES_MAX: usize = 128;
/// Bytes of a refusal's stable code.
pub const PEER_CODE_BYTES_MAX: usize = 64;
/// Bytes of a refusal's text.
pub const PEER_TEXT_BYTES_MAX: usize = 512;
/// Bytes of a certificate, a key or a signing request in DER; ours have about 500.
pub const PEER_DER_BYTES_MAX: usize = 4 << 10;
/// Certificates that a member shows: its own and the CA's.
pub const PEER_CHAIN_CERTIFICATES_MAX: usize = 4;
/// Bytes of the pair's settings as they are handed to a joining member.
pub const PEER_SETTINGS_BYTES_MAX: usize = 32 << 10;
/// Bytes of a diverged tail's id.
pub const PEER_TAIL_ID_BYTES_MAX: usize = 64;
/// Bytes that may wait to be written to one link: two of the largest messages, so that the next is prepared while one is
/// on its way. More is a caller that never flushes.
pub const PEER_QUEUE_BYTES_MAX: usize = 2 * PEER_LOG_BYTES_MAX;
/// Payloads from this size on are handed to the connection as they are; smaller ones are cheaper to copy beside the head.
pub const PEER_COPY_BYTES_MAX: usize = 4 << 10;
/// How long connecting may take: a LAN answers within milliseconds, a dropped SYN is sent again after 1 and 3 s. Above it
/// the other address is tried.
pub const PEER_CONNECT_MS_MAX: u64 = 3_000;
/// How long the TLS handshake, and after it the hello, may take each: slow machines take 20 ms.
pub const PEER_HANDSHAKE_MS_MAX: u64 = 5_000;
/// How long a refused peer is given to read why.
pub const PEER_REFUSAL_MS_MAX: u64 = 1_000;
/// Handshakes at once from all addresses. A member needs a handful; the rest is closed at once.
pub const PEER_HANDSHAKES_MAX: usize = 64;
/// Handshakes at once from one address, so that one stranger cannot take all.
pub const PEER_HANDSHAKES_PER_ADDRESS_MAX: usize = 16;
/// Links of one member at once: control, log, a snapshot, and four blobs, each perhaps once more while an old one dies.
pub const PEER_LINKS_PER_MEMBER_MAX: usize = 24;
/// Joining links at once: one person joins one machine.
pub const PEER_JOINS_MAX: usize = 4;
/// Milliseconds that sent bytes may stay unacknowledged before the system gives the connection up (TCP_USER_TIMEOUT): the
/// protocol notices silence itself, much earlier; this only frees what a vanished machine leaves behind.
pub const PEER_TCP_USER_TIMEOUT_MS: u32 = 15_000;
/// Seconds of silence before the system probes a connection, and between two probes.
pub const PEER_TCP_KEEPALIVE_SECONDS: u64 = 5;
/// Probes that may stay unanswered.
pub const PEER_TCP_KEEPALIVE_PROBES: u32 = 3;
/// Connections that may wait for the accept loop of the peer port.
pub const PEER_BACKLOG: u32 = 128;
/// Days that the pair's CA is valid: longer than any pair, as another CA means to join anew.
pub const PAIR_CA_DAYS: u64 = 10_950;
/// Days that a member's certificate is valid: longer than any witness, which cannot renew its own.
pub const PAIR_CERTIFICATE_DAYS: u64 = 3_650;
/// Days before its end from which on a data node renews its certificate: it waits for the other members all this time.
pub const PAIR_RENEW_DAYS: i64 = 365;
/// Days before an end that was not put off from which on people are told.
pub const PAIR_CERTIFICATE_WARN_DAYS: i64 = 90;
/// How often a node looks at its certificate.
pub const PAIR_RENEW_LOOK_SECONDS: u64 = 3_600;
/// How often it looks whether the pair's settings name the new one, and tells the active of it again.
pub const PAIR_RENEW_PENDING_MS: u64 = 1_000;
/// How long the pair's settings name a new certificate before it is shown: a witness dials again within a second when the
/// settings change, and learns of it then.
pub const PAIR_RENEW_SETTLE_MS: u64 = 3_000;
/// How often the log is told of a certificate that ends.
pub const PAIR_RENEW_WARN_SECONDS: u64 = 86_400;
/// Days that they are back-dated: a machine whose clock is some weeks behind can still join and be told of its clock.
pub const PAIR_BACKDATE_DAYS: u64 = 30;
/// Minutes for which an invitation into the pair is valid: long enough to walk to the other machine.
pub const PAIR_INVITE_MINUTES: u64 = 15;
/// Invitations into the pair that may be open: a standby, a witness, and each once more after a mistake.
pub const PAIR_INVITES_MAX: usize = 4;
/// Characters of a pasted invitation that are looked at; ours has about 300.
pub const PAIR_INVITE_CHARS_MAX: usize = 8_192;
/// Wrong tokens of one address before it must wait.
pub const PAIR_JOIN_BURST: u32 = 5;
/// Seconds until an address may try once more.
pub const PAIR_JOIN_REFILL_SECONDS: u32 = 10;
/// Wrong tokens of all addresses together before everybody must wait.
pub const PAIR_JOIN_ALL_BURST: u32 = 100;
/// Seconds until one more is allowed to all together.
pub const PAIR_JOIN_ALL_REFILL_SECONDS: u32 = 1;
/// Addresses that the limiter remembers.
pub const PAIR_JOIN_BUCKETS_MAX: usize = 1_024;
/// How long the whole joining may take on either side: the log command that admits a member waits for a sync.
pub const PAIR_JOIN_SECONDS_MAX: u64 = 30;

// ---- the pair ----

/// Bytes of a hook's output that go into the log.
pub const HOOK_OUTPUT_BYTES_MAX: usize = 4_096;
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
/// How long the active may take to make a snapshot for a new standby: ten million messages take about a minute.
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

// ---- asking the other data node ----

/// Bytes of a message on a question link: an answer with its head, or a request with its longest header.
pub const PEER_QUESTION_BYTES_MAX: usize = PEER_ANSWER_BYTES_MAX + (64 << 10);
/// Headers of such an answer: those that belong to the body or to the request.
pub const PEER_ANSWER_HEADERS_MAX: usize = 8;
/// Bytes of a name or a value among them; the longest is that of a file's name.
pub const PEER_ANSWER_HEADER_BYTES_MAX: usize = 256;
/// Questions to the other data node at once; more wait. A page of the console asks three, and the links of a member are also for the
/// log.
pub const PEER_QUESTIONS_MAX: usize = 4;
/// How long a link for a question may take to be made: the control links work already, so this one does or something is wrong.
pub const PEER_QUESTION_DIAL_MS_MAX: u64 = 3_000;
/// How long the other data node may take to answer: its doctor writes to the disk and calls the other members.
pub const PEER_ANSWER_MS_MAX: u64 = 30_000;

// ---- files ----

/// How long a standby may take for the files of one message.
pub const FILE_TAKE_SECONDS_MAX: u64 = 600;
/// Between two complete comparisons of the files of a pair.
pub const FILE_COMPARE_SECONDS: u64 = 300;
/// How long a switchover or a removal waits for the files of a pair before it is refused, in milliseconds.
pub const FILE_COMPARE_WAIT_MS: u64 = 2_000;
