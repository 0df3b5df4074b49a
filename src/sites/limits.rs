//! The bounds of the exchange between sites.

use std::time::Duration;

/// The port of direct links.
pub const DEFAULT_PORT: u16 = 8445;
/// Bytes that a packet may unpack to. It is logged as one record.
pub const UNPACKED_BYTES_MAX: usize = 512 << 10;
/// Bytes of a sealed packet whose content does not compress.
pub const SEALED_BYTES_MAX: usize = UNPACKED_BYTES_MAX + (16 << 10);
/// Bytes of facts per lane and packet: about 5 ms of the receiver's apply thread.
pub const LANE_BYTES: usize = 128 << 10;
/// Packets of a backlog that wait in the log at once. A local send may have to wait behind them.
pub const PIPELINE_PACKETS: usize = 4;
/// Bytes of a file per packet.
pub const PART_BYTES: u64 = 500 << 10;
/// Connections per direct link that carry files, so that no message waits behind one.
pub const FILE_CONNECTIONS: usize = 4;
/// Connections from one site, including those that a failover has left open.
pub const CONNECTIONS_MAX: usize = 32;
/// Connections whose sender is not yet known.
pub const HANDSHAKES_MAX: usize = 256;
/// Addresses of one link.
pub const ADDRESSES_MAX: usize = 16;
/// Files that are requested at once through a folder.
pub const FOLDER_REQUESTS_MAX: usize = 128;
/// Files that an export requests. They fit into one packet.
pub const STICK_REQUESTS_MAX: usize = 3_000;
/// Unread packets of each kind in a folder, at which writing pauses: at most 64 MB.
pub const FOLDER_FILES_MAX: usize = 128;
/// How often an earlier run of a site must be heard again to count as a clone.
pub const CLONE_CHANGES: u32 = 3;
/// Runs of a peer that are remembered for that.
pub const RUNS_MAX: usize = 8;
/// The clock difference that raises an alarm.
pub const CLOCK_MS_MAX: u64 = 60_000;
/// The default lag that raises an alarm.
pub const BEHIND_SECONDS: u64 = 60;
/// The same when packets are carried by hand.
pub const STICK_BEHIND_SECONDS: u64 = 7 * 86_400;
/// Rows that one log entry indexes after `site init`: a few milliseconds.
pub const INDEX_ROWS: u32 = 1_000;
/// How often folders, awaited files and changed links are looked for.
pub const TICK: Duration = Duration::from_millis(250);
/// The interval of empty packets on a connection.
pub const KEEPALIVE: Duration = Duration::from_secs(2);
/// A connection on which no byte arrives for this long is closed.
pub const SILENCE_MAX: Duration = Duration::from_secs(10);
/// The time for connecting, including the handshake.
pub const CONNECT_MAX: Duration = Duration::from_secs(5);
/// The pause before all addresses are tried again.
pub const REDIAL: Duration = Duration::from_millis(500);
/// The pause before files that a peer lacked are requested again.
pub const FILE_RETRY: Duration = Duration::from_secs(2);
/// Parts in a folder or broker count as lost if no receipt advances for this long.
pub const FILE_RESEND: Duration = Duration::from_secs(10);
/// The longest pause before they are sent again.
pub const FILE_RESEND_MAX: Duration = Duration::from_secs(600);
/// After this time without progress, other files are requested.
pub const REQUESTS_STALLED: Duration = Duration::from_secs(60);
/// Parts that a request can mark as received: 2 GB in 512 bytes.
pub const REQUEST_MAP_PARTS: usize = 4_096;
/// Unread messages in a broker's stream, at which sending pauses: at most 32 MB.
pub const BROKER_MESSAGES_MAX: usize = 64;
/// Messages that are read from a broker at once.
pub const BROKER_BATCH: usize = 4;
/// How long a packet in a two-way folder waits for one that it has overtaken.
pub const REORDER_MAX: Duration = Duration::from_secs(1);
/// Packets that wait behind a gap. Further ones are deleted, and come again.
pub const WAITING_PACKETS_MAX: usize = 4_096;
/// How long a send-only link collects changes for a packet.
pub const ONE_WAY_DELAY: Duration = Duration::from_secs(1);
/// The interval of its empty packets, which reveal a lost one.
pub const ONE_WAY_HEARTBEAT: Duration = Duration::from_secs(30);
/// The default times of its repeats.
pub const REPEAT_SECONDS: [u32; 4] = [30, 600, 3_600, 86_400];
/// The most repeats.
pub const REPEATS_MAX: usize = 16;
/// The latest repeat, which bounds the spool.
pub const REPEAT_SECONDS_MAX: u32 = 7 * 86_400;
/// How often changes of presence are sent.
pub const PRESENCE_EVERY: Duration = Duration::from_secs(1);
/// Changes of presence in each half of a frame: 160 KB.
pub const PRESENCE_CHANGES_MAX: usize = 20_000;
/// How long an incomplete packet in a folder may stay unchanged.
pub const GROWTH_MAX: Duration = Duration::from_secs(10);
/// How long a fault is shown after it was last seen.
pub const FAULT_SHOWN: Duration = Duration::from_secs(60);
/// The same for a refused packet, which is seen only once.
pub const REFUSAL_SHOWN: Duration = Duration::from_secs(3_600);
/// How often the journal is trimmed and abandoned parts are removed.
pub const TIDY_EVERY: Duration = Duration::from_secs(600);
