//! The bounds of the audit log and of its export by syslog.

/// Failed sign-ins are summed, and written at most this often, so that strangers cannot fill the log.
pub const SIGN_IN_FAILURES_SECONDS: u64 = 60;
/// Pairs of account and address in one such record; the others are only counted.
pub const SIGN_IN_FAILURES_LISTED_MAX: usize = 50;
/// Audit records that wait in memory for an active node.
pub const AUDIT_NOTES_WAITING_MAX: usize = 1_000;
/// How long a request waits for its audit record before that is queued, in milliseconds.
pub const AUDIT_NOTE_MS_MAX: u64 = 2_000;
/// Bytes of what such a record says about its request.
pub const AUDIT_DETAIL_BYTES_MAX: usize = 2_048;
/// Audit records that are sent to the syslog server over one connection.
pub const SYSLOG_BATCH_RECORDS: usize = 500;
/// Bytes of one syslog message: RFC 5425 recommends that receivers take 8,192, and rsyslog takes 8,096 by default.
pub const SYSLOG_MESSAGE_BYTES_MAX: usize = 8_000;
/// How long one connection to the syslog server may take.
pub const SYSLOG_SECONDS_MAX: u64 = 20;
/// Before a syslog server that failed is tried again.
pub const SYSLOG_RETRY_SECONDS: u64 = 5;
/// Between two messages with the log's chain hash.
pub const SYSLOG_CHAIN_SECONDS: u64 = 60;
