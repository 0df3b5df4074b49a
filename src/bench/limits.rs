//! The limits of this crate, each with its unit and reason, and the shared ones.

pub use holdfast_limits::*;

// ---- bench: the load generator ----

/// How long a benchmark measures unless told otherwise: long enough for checkpoints to fall into it.
pub const BENCH_SECONDS: u64 = 10;
/// Load before the measurement, so that connections, caches and the group commit have settled.
pub const BENCH_WARMUP_MS: u64 = 2_000;
/// People in the `send` scenario: 100 pairs.
pub const BENCH_SEND_CLIENTS: usize = 200;
/// Connections in the `fanout` scenario: ten channels with a hundred members each.
pub const BENCH_FANOUT_CLIENTS: usize = 1_000;
/// Members of a channel in the `fanout` scenario: a department.
pub const BENCH_FANOUT_MEMBERS: usize = 100;
/// Connections that ask for pages in the `history` scenario.
pub const BENCH_HISTORY_CLIENTS: usize = 16;
/// Connections in the `idle` scenario.
pub const BENCH_IDLE_CONNECTIONS: usize = 10_000;
/// Messages stored before pages are asked for.
pub const BENCH_HISTORY_MESSAGES: u64 = 1_000_000;
/// Messages stored before the restart.
pub const BENCH_RESTART_MESSAGES: u64 = 10_000_000;
/// Channels that they are spread over.
pub const BENCH_RESTART_CHANNELS: usize = 1_000;
/// Bytes of a message's text: a sentence or two.
pub const BENCH_BODY_BYTES: usize = 200;
/// The same in the `restart` scenario, as the size targets are given for it.
pub const BENCH_RESTART_BODY_BYTES: usize = 150;
/// The longest text: above it frames no longer fit the read buffer.
pub const BENCH_BODY_BYTES_MAX: usize = 20_000;
/// Unanswered sends of one client in the `send` scenario: someone who types fast, or a bot.
pub const BENCH_SEND_WINDOW: usize = 8;
/// Unanswered sends of one connection when as many as possible are wanted: what the server allows.
pub const BENCH_FILL_WINDOW: usize = 64;
/// Messages of one channel that may be on their way to its members: bounds what queues in the server, so that nobody is
/// closed as slow, and with it the latency at full speed.
pub const BENCH_FANOUT_WINDOW: u64 = 512;
/// Connections that store messages before a measurement.
pub const BENCH_FILL_CONNECTIONS: usize = 8;
/// Uses of one invitation: what the API allows.
pub const BENCH_INVITE_USES: usize = 1_000;
/// People that join at the same time: enough to keep the password hashing busy, and below what may wait for it.
pub const BENCH_SETUP_CONNECTIONS: usize = 32;
/// WebSockets that are opened at the same time: below the listener's backlog.
pub const BENCH_OPENING_MAX: usize = 64;
/// Pages that connect to a standby at the same time. Any number may then wait there.
pub const BENCH_TAKEOVER_PAGES_MAX: usize = 128;
/// Connections from one loopback address: below half of the ephemeral ports (28,232 by default), which Linux tries first.
pub const BENCH_CONNECTIONS_PER_ADDRESS: usize = 10_000;
/// Bytes read at once, for all sockets of the thread: fits the second-level cache.
pub const BENCH_READ_BYTES: usize = 256 * 1024;
/// The longest frame that a server may send to the load generator.
pub const BENCH_FRAME_BYTES_MAX: usize = 256 * 1024;
/// The longest HTTP answer: a page of 200 of the longest texts fits.
pub const BENCH_RESPONSE_BYTES_MAX: usize = 16 * 1024 * 1024;
/// How long a connection and its hello may take: the idle scenario opens thousands on a busy machine.
pub const BENCH_CONNECT_SECONDS_MAX: u64 = 30;
/// How often a request is made again when the server is busy.
pub const BENCH_RETRIES_MAX: u32 = 20;
/// How long a server may take to start: ten million messages may have to be recovered.
pub const BENCH_START_SECONDS_MAX: u64 = 300;
/// How long a server may take to end: a final checkpoint, and the promise is 10 s.
pub const BENCH_END_SECONDS_MAX: u64 = 60;
/// How often the state of a server that starts or ends is looked at: the resolution of `ready_ms`.
pub const BENCH_POLL_MS: u64 = 2;
/// How long the last answers and deliveries are waited for after the last send.
pub const BENCH_DRAIN_SECONDS_MAX: u64 = 60;
/// How long memory may take to stop changing before it is read.
pub const BENCH_SETTLE_SECONDS_MAX: u64 = 10;
/// Messages in a page that a check reads: what the API allows.
pub const BENCH_PAGE_MAX: u64 = 200;
/// Pages that are compared message by message after a restart, beside the counts of all channels.
pub const BENCH_SAMPLE_PAGES: usize = 500;
/// Faults that are told in words; all are counted.
pub const BENCH_FAULTS_TOLD_MAX: usize = 5;
/// How long a command that the load generator runs may take: a switchover waits until it is done, joining fetches nothing.
pub const BENCH_COMMAND_SECONDS_MAX: u64 = 60;
/// Addresses of nodes that are remembered: a pair has two, and each may be known under a second name.
pub const BENCH_NODES_MAX: usize = 8;
/// Connections that are tried at the same time on a node of which nobody knows whether it takes any: one that hangs there
/// and one that is quick; more would take the processors from a node that is about to take over.
pub const BENCH_TRIES_MAX: usize = 2;
/// The pause after a try that failed: the resolution of a gap that is measured.
pub const BENCH_TRY_MS: u64 = 50;
/// How long a try may take: a paused machine never answers, and a loaded one needs some hundred milliseconds.
pub const BENCH_TRY_MS_MAX: u64 = 2_000;
/// How long a lost connection is tried again: longer than any takeover, and than the start of a server with much stored.
pub const BENCH_FOLLOW_SECONDS_MAX: u64 = 120;
/// Rounds of the `failover` scenario: enough to see a distribution within minutes.
pub const BENCH_FAILOVER_ROUNDS: u64 = 10;
/// People in the `failover` scenario: fifty pairs that write one message after the other.
pub const BENCH_FAILOVER_CLIENTS: usize = 100;
/// Sends a second while a disk is filled: a disk in memory has room for minutes of these, not of the full speed.
pub const BENCH_DISK_FULL_RATE: u64 = 1_000;
/// The least load before a fault; the moment is chosen at random in as much time again.
pub const BENCH_FAULT_AFTER_MS: u64 = 1_000;
/// How long a paused or cut-off active stays so, at least: longer than any takeover without a witness.
pub const BENCH_FAULT_LASTS_MS: u64 = 8_000;
/// How long the load goes on after another node took over, before the repair.
pub const BENCH_SETTLED_MS: u64 = 1_000;
/// How long a takeover may take before the round is given up.
pub const BENCH_TAKEOVER_SECONDS_MAX: u64 = 60;
/// How long a pair may take to be protected: a node that comes back may have to fetch everything.
pub const BENCH_PROTECTED_SECONDS_MAX: u64 = 300;
/// How often the state of a pair is asked for.
pub const BENCH_STATUS_MS: u64 = 100;
/// Size of the disks in memory of a run that fills them.
pub const BENCH_SMALL_DISK_MIB: u64 = 1_024;
/// What a filled disk has left: below every reserve.
pub const BENCH_FILLED_FREE_MIB: u64 = 16;
/// Bytes that a forwarder between two members reads at once.
pub const BENCH_FORWARD_BYTES: usize = 64 * 1024;
/// Times that the opener of a connection is looked up in the kernel's tables, which may miss an entry that is there.
pub const BENCH_OWNER_TRIES_MAX: usize = 10;
/// Ports that are tried for a member: each is asked for beforehand, and others may take one meanwhile.
pub const BENCH_PORT_TRIES_MAX: usize = 200;
/// Messages in the `backup` scenario: enough for a first idea within a minute or two.
pub const BENCH_BACKUP_MESSAGES: u64 = 1_000_000;
/// Bytes of files beside them.
pub const BENCH_BACKUP_FILE_BYTES: u64 = 1_000_000_000;
/// Sends a second before and during the backup: an office of thousands on a busy morning.
pub const BENCH_BACKUP_RATE: u64 = 2_000;
/// Seconds of the same load before anything is measured: for as long a virtual disk still works on what was stored, and a flush of it
/// takes up to 0.4 s.
pub const BENCH_BACKUP_WARMUP_SECONDS: u64 = 20;
/// People who send them: fifty pairs.
pub const BENCH_BACKUP_CLIENTS: usize = 100;
/// People in the `import` scenario, which has the load of `backup`: the most that one job takes.
pub const BENCH_IMPORT_PEOPLE: u64 = 10_000;
/// Messages of the larger history in `transfer`.
pub const BENCH_TRANSFER_MESSAGES: u64 = 1_000_000;
/// People in that history, at both sizes.
pub const BENCH_TRANSFER_PEOPLE: usize = 200;
/// Its channels.
pub const BENCH_TRANSFER_CHANNELS: usize = 50;
/// One of this many messages has a file.
pub const BENCH_TRANSFER_MESSAGES_PER_FILE: u64 = 500;
/// The size of each file.
pub const BENCH_TRANSFER_FILE_BYTES: u64 = 50_000;
/// Disk space per message: both archives, temporary files, the log, the state and the index.
pub const BENCH_TRANSFER_DISK_BYTES: u64 = 3_000;
/// Clients that write meanwhile.
pub const BENCH_TRANSFER_CLIENTS: usize = 20;
/// Their sends per second: enough for a p99, and few compared with the history.
pub const BENCH_TRANSFER_RATE: u64 = 200;
/// How often the `directory` scenario opens each screen.
pub const BENCH_DIRECTORY_ROUNDS: usize = 20;
/// Items in the inbox that it opens: as many as the server lists.
pub const BENCH_INBOX_MESSAGES: u64 = 500;
/// Sizes of the files, in turn: documents, screenshots, photos, a presentation, a video. Most are small, most bytes are in
/// large ones.
pub const BENCH_FILE_SIZES: [u64; 16] = [
    40_000, 40_000, 40_000, 40_000, 40_000, 40_000, 250_000, 250_000, 250_000, 250_000, 250_000, 1_500_000, 1_500_000,
    1_500_000, 8_000_000, 40_000_000,
];
/// Bytes that a message takes beside its text, for the room on the disk that a run needs.
pub const BENCH_MESSAGE_OVERHEAD_BYTES: u64 = 50;
/// How often a message is on the disk at the same time: log, state, local snapshots, backup.
pub const BENCH_MESSAGE_COPIES: u64 = 4;
/// The time between two lines of progress on a terminal.
pub const BENCH_PROGRESS_TERMINAL_MS: u64 = 500;
/// The time between two lines of progress in a file.
pub const BENCH_PROGRESS_LOG_MS: u64 = 5_000;

// ---- comparing a cluster ----

/// How long each case of a comparison is measured in a round: three rounds of all take about five minutes.
pub const BENCH_COMPARISON_SECONDS: u64 = 5;
/// Rounds of `send` in a comparison: the fewest whose median drops an outlier.
pub const BENCH_COMPARISON_ROUNDS: u64 = 3;
/// How often the memory of the servers is read during a measurement.
pub const BENCH_MEMORY_SAMPLE_MS: u64 = 100;
/// Writes a second while a cluster fails over: the gap has a resolution of 1 ms, and the processors are mostly idle.
pub const BENCH_CLUSTER_FAILOVER_RATE: u64 = 1_000;
/// The least load before a leader fails; a random time up to as much is added, which spans two heartbeats.
pub const BENCH_CLUSTER_FAULT_AFTER_MS: u64 = 200;
/// How long the gap is still watched after writes have resumed.
pub const BENCH_CLUSTER_SETTLED_MS: u64 = 100;
/// Leadership transfers that follow the kills, at most.
pub const BENCH_TRANSFERS_MAX: u64 = 20;
/// Nodes of etcd and of NATS.
pub const BENCH_REFERENCE_NODES: usize = 3;
/// Connections that share the writes to etcd or NATS: few, so that many writes share a system call.
pub const BENCH_REFERENCE_CONNECTIONS: usize = 4;
/// JetStream clusters that fail over at the same time: a round takes about 9 s, nearly all of it waiting for timers.
pub const BENCH_JETSTREAM_CLUSTERS: u64 = 3;
/// The HTTP/2 receive window towards etcd: flow control never holds back a response.
pub const BENCH_GRPC_WINDOW_BYTES: u32 = 16 * 1024 * 1024;

// ---- a cluster that grows ----

/// Nodes at the start of `grow`.
pub const BENCH_GROW_NODES_BEFORE: usize = 3;
/// Nodes at its end.
pub const BENCH_GROW_NODES_AFTER: usize = 5;
/// Replicas in the chain whose lag is measured.
pub const BENCH_GROW_REPLICAS: usize = 2;
/// Messages stored before a node joins.
pub const BENCH_GROW_MESSAGES: u64 = 1_000_000;
/// Bytes of files beside them.
pub const BENCH_GROW_FILE_BYTES: u64 = 1_000_000_000;
/// Bytes of each file: a photo, and so many of them that the shares are even.
pub const BENCH_GROW_FILE_SIZE: u64 = 1_000_000;
/// Sends a second meanwhile: an office of thousands on a busy morning.
pub const BENCH_GROW_RATE: u64 = 2_000;
/// People who send them: fifty pairs.
pub const BENCH_GROW_CLIENTS: usize = 100;
/// How long files may take to reach their holders: the job is paced, and a run may have hundreds of gigabytes.
pub const BENCH_REBALANCE_SECONDS_MAX: u64 = 3_600;
/// The pause between two requests to a new node: the resolution of its first answer and of its gaps.
pub const BENCH_PROBE_MS: u64 = 20;
/// The time between two looks at the nodes' files: well below the 10 s for which a node keeps any copy.
pub const BENCH_DISK_LOOK_MS: u64 = 2_000;

// ---- measuring it ----

/// Messages in the `search` scenario: enough for a first idea within a minute.
pub const BENCH_SEARCH_MESSAGES: u64 = 100_000;
/// People who search at once.
pub const BENCH_SEARCH_CLIENTS: usize = 20;
/// Searches a second of all of them: what ten thousand people ask in a busy minute.
pub const BENCH_SEARCH_RATE: u64 = 200;
/// People who write meanwhile.
pub const BENCH_SEARCH_SEND_CLIENTS: usize = 100;
/// Messages a second of all of them.
pub const BENCH_SEARCH_SEND_RATE: u64 = 2_000;
/// Messages that SQLite stores at once: about a second of its work, as between two commits of the server's index.
pub const BENCH_SQLITE_ROWS: u64 = 20_000;
/// How long it waits at most for the merges of a new index.
pub const BENCH_SEARCH_MERGE_SECONDS: u64 = 600;
/// Files that a process has open beside its WebSockets, with room to spare.
pub const BENCH_OTHER_FILES: u64 = 500;
/// People in the `company` scenario: creating them takes about ten seconds.
pub const BENCH_COMPANY_PEOPLE: u64 = 1_000;
/// The fewest: a tenth of them must have somebody to write to.
pub const BENCH_COMPANY_PEOPLE_MIN: u64 = 100;
/// How long they work.
pub const BENCH_COMPANY_SECONDS: u64 = 60;
/// How long their pages may make no progress: longer than a takeover, or than a page puts its fetches off.
pub const BENCH_COMPANY_STALL_SECONDS: u64 = 150;
/// Rounds of the `peers` scenario.
pub const BENCH_PEERS_ROUNDS: u64 = 5;
/// Its clients that send one message at a time: ten pairs.
pub const BENCH_LONE_CLIENTS: usize = 20;
/// How long the search index may make no progress before the run fails.
pub const BENCH_INDEXED_SECONDS_MAX: u64 = 300;

/// Messages in the backlog of `sites`.
pub const BENCH_SITE_BACKLOG: u64 = 1_000_000;
/// Sends per second while the lag between sites is measured.
pub const BENCH_SITE_LAG_RATE: u64 = 1_000;
/// The share of a send rate that must arrive at the other site meanwhile, for the rate to count as sustained.
pub const BENCH_SITE_SUSTAINED_SHARE: f64 = 0.97;
/// Steps of the search for that rate. Six find it to 2 % of the peak rate.
pub const BENCH_SITE_SEARCH_STEPS_MAX: u64 = 6;
/// The round trip of the line between sites, in milliseconds.
pub const BENCH_SITE_ROUND_TRIP_MS: u64 = 100;
/// Milliseconds between looks at a site.
pub const BENCH_SITE_POLL_MS: u64 = 50;
/// Seconds in which a site must have caught up.
pub const BENCH_SITE_SYNC_SECONDS_MAX: u64 = 900;

// ---- assistants ----

/// Questions that are timed, and questions that wait for the hanging model: as many as the server queues.
pub const BENCH_QUESTIONS: usize = 100;
/// People who ask the waiting questions. One person may have at most ten open.
pub const BENCH_ASKERS: usize = 20;
/// Requests at the model at once: the server's default.
pub const BENCH_MODEL_CONCURRENCY: usize = 2;
/// Milliseconds between two tokens of the scripted model, about as on a small GPU.
pub const BENCH_MODEL_TOKEN_MS: u64 = 30;
/// Seconds after which a question that makes no progress fails the run.
pub const BENCH_QUESTION_SECONDS_MAX: u64 = 60;
/// Seconds of light use in which a new process returns the memory that only its start needed, up to 50 MB.
pub const BENCH_START_MEMORY_SECONDS: u64 = 4;

// ---- years of history ----

/// Messages in the `years` scenario: about two years of 50 people.
pub const BENCH_YEARS_MESSAGES: u64 = 1_000_000;
/// People who write them. With few, each has a long history.
pub const BENCH_YEARS_PEOPLE: u64 = 50;
/// The fewest for whom there are direct conversations.
pub const BENCH_YEARS_PEOPLE_MIN: u64 = 3;
/// The most: each must write in nearly every round, because only then is their WebSocket read.
pub const BENCH_YEARS_PEOPLE_MAX: u64 = 1_000;
/// Messages in one round of writing: their events fit into a session's queue in the server.
pub const BENCH_YEARS_ROUND_MESSAGES: u64 = 5_000;
/// Connections for reactions, threads and files: a round's requests take about seven fsyncs.
pub const BENCH_YEARS_HTTP_CONNECTIONS: usize = 128;
/// Messages, and files, that are read back after each step.
pub const BENCH_YEARS_SAMPLES: u64 = 100;
/// How often each person requests each list: CPU time has a resolution of 10 ms.
pub const BENCH_YEARS_ROUNDS: u64 = 20;
/// The most messages with which sends are measured: several checkpoints and index commits.
pub const BENCH_YEARS_SENDS_MAX: u64 = 100_000;
/// How long the idle server is measured: one round of its maintenance.
pub const BENCH_YEARS_IDLE_SECONDS: u64 = 60;
/// The wait before that. A minute after its start, a server catches up on maintenance that earlier writes have made due.
pub const BENCH_YEARS_WARMUP_SECONDS: u64 = 65;
/// Scratch space per message: the data directory, a backup, and a restore or a standby.
pub const BENCH_YEARS_DISK_BYTES: u64 = 1_500;
/// The time between two samples of a process's counters and memory.
pub const BENCH_METER_MS: u64 = 20;
/// The load, in cores, below which a server has finished its background work.
pub const BENCH_SETTLED_CORES: f64 = 0.1;

/// Simultaneous calls under load.
pub const BENCH_CALLS: usize = 20;
/// The participants of each.
pub const BENCH_CALL_PARTICIPANTS: usize = 10;
/// Those who speak: the first of each call.
pub const BENCH_CALL_SPEAKERS: usize = 2;
/// The highest limit on calls that the server accepts.
pub const BENCH_CALLS_MAX: usize = 500;
/// The same for the participants of one call.
pub const BENCH_CALL_PARTICIPANTS_MAX: usize = 100;
/// The rounds of each join and failover.
pub const BENCH_CALL_ROUNDS: u64 = 5;
/// The share of the speech that a server must deliver under load, or the run fails.
pub const BENCH_CALL_DELIVERED_MIN: f64 = 0.99;
/// Media that has not arrived this long after a measurement counts as lost.
pub const BENCH_CALL_DRAIN_MS: u64 = 500;
/// The longest wait for sound or a picture.
pub const BENCH_CALL_WAIT_SECONDS_MAX: u64 = 60;
