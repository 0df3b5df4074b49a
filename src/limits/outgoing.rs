//! Bounds of what this server posts to programs: outgoing webhooks and slash commands.

/// Outgoing webhooks, and slash commands: more would be a list that nobody looks through.
pub const OUTGOING_MAX: usize = 50;
/// Slash commands that people can type.
pub const SLASH_MAX: usize = 100;
/// Channels that one outgoing webhook hears.
pub const OUTGOING_CHANNELS_MAX: usize = 50;
/// Words of which a message must have one.
pub const OUTGOING_WORDS_MAX: usize = 20;
/// Characters of such a word.
pub const OUTGOING_WORD_CHARS_MAX: usize = 80;
/// An address: the ones of chat services have some 200 characters.
pub const OUTGOING_URL_BYTES_MAX: usize = 2_000;
/// What people type behind the `/`.
pub const SLASH_NAME_CHARS_MAX: usize = 32;
/// What a command does, and what may stand behind it: one line in a list of them.
pub const SLASH_TEXT_CHARS_MAX: usize = 120;
/// Hosts and networks that are allowed.
pub const ALLOWED_ADDRESSES_MAX: usize = 200;
/// A host name has up to 253 characters, and a port follows.
pub const ADDRESS_BYTES_MAX: usize = 260;
/// Certificates of authorities: a few, of 2 KB each.
pub const ADDRESS_CA_BYTES_MAX: usize = 64 << 10;

/// How long events stay that all webhooks have delivered, so that one can be set back: as long as a receiver that is restored from last
/// week's backup needs.
pub const HEARD_KEPT_MS: u64 = 7 * 86_400_000;
/// Events that one record of the log forgets: it must not hold up those that follow it.
pub const HEARD_FORGOTTEN_AT_ONCE: usize = 1_000;
/// Events that a webhook reads at once.
pub const HEARD_READ_AT_ONCE: usize = 100;
/// Events that are counted as waiting; beyond that it is "or more".
pub const HEARD_COUNTED_MAX: usize = 1_000;

/// How long a receiver may take to answer an event. Shorter than the time after which proxies give up.
pub const OUTGOING_ANSWER_SECONDS: u64 = 20;
/// How long finding and reaching a receiver may take.
pub const OUTGOING_CONNECT_SECONDS: u64 = 5;
/// What is read of an answer: a text for people, or nothing.
pub const OUTGOING_ANSWER_BYTES_MAX: usize = 64 << 10;
/// The first pause after a failure. Each later one is twice as long.
pub const OUTGOING_PAUSE_MS: u64 = 1_000;
/// The longest pause: whoever has repaired a receiver does not wait longer for the first event.
pub const OUTGOING_PAUSE_MS_MAX: u64 = 300_000;
/// After how long without success a webhook is switched off: a long weekend passes.
pub const OUTGOING_GIVES_UP_MS: u64 = 4 * 86_400_000;
/// After how long without success an administrator is told: a restart of the receiver passes.
pub const OUTGOING_FAILING_TOLD_MS: u64 = 10 * 60_000;
/// Between two looks for new events: nobody notices it, and a look is one read.
pub const OUTGOING_LOOK_MS: u64 = 200;
/// Between two notes that a webhook has only passed over events that are not for it.
pub const OUTGOING_PASSED_MS: u64 = 60_000;

/// How long somebody waits for the answer to a command.
pub const SLASH_ANSWER_SECONDS: u64 = 8;
/// How long a program may answer later.
pub const SLASH_LATER_MS: u64 = 30 * 60_000;
/// Commands of all people that wait for an answer at once: each holds a connection.
pub const SLASH_AT_ONCE: usize = 64;
