//! Bounds of webhooks and what programs post to them, and of bots with tokens.

/// Webhooks of a channel that have an address: more would be a list that nobody looks through.
pub const WEBHOOKS_PER_CHANNEL_MAX: usize = 50;
/// What a program may post at once: an event of GitLab with the jobs of a large pipeline has some 100 KB.
pub const WEBHOOK_BODY_BYTES_MAX: usize = 1 << 20;
/// The start of a refused post that is searched for its form, so that the refusal has that form too. The robots of WeCom, DingTalk and
/// Feishu take at most 30 KB.
pub const WEBHOOK_SNIFF_BYTES_MAX: usize = 64 << 10;
/// The largest post that is parsed on a serving thread: an ordinary alert never waits behind large posts.
pub const WEBHOOK_INLINE_BYTES_MAX: usize = 8 << 10;
/// Larger posts that are parsed at once, each on a thread of its own.
pub const WEBHOOK_PARSES_AT_ONCE: usize = 1;
/// Levels of JSON that are kept. A Feishu card with columns in columns has about 15.
pub const WEBHOOK_JSON_DEPTH_MAX: usize = 32;
/// JSON values that are kept of a post, at about 64 bytes each: enough for 1 MiB of alerts or of GitLab jobs.
pub const WEBHOOK_JSON_VALUES_MAX: usize = 120_000;
/// The last of those go to fields of objects only: the fields that identify a form may follow a long array.
pub const WEBHOOK_JSON_VALUES_RESERVED: usize = 20_000;
/// How many values an object counts as beside its fields: even a small one allocates a whole tree node.
pub const WEBHOOK_JSON_OBJECT_VALUES: usize = 10;
/// Where a string, and text that is being put together, is cut. More than a message, as markup is still to be removed.
pub const WEBHOOK_TEXT_BYTES_MAX: usize = 4 * super::MESSAGE_BYTES_MAX;
/// Posts that a webhook may make each second, and [`SENDS_BURST_SECONDS`](super::SENDS_BURST_SECONDS) times as many at once: what comes
/// faster is read by nobody, and hides what people write.
pub const WEBHOOK_POSTS_PER_SECOND: u32 = 2;
/// After how many seconds a program tries again when the server does not take anything: a failover takes two.
pub const WEBHOOK_RETRY_SECONDS: u64 = 5;

/// Between two notes that a bot's token is in use: whoever looks wants to know the day, and each note is a record of the log.
pub const BOT_NOTED_MS: u64 = 3_600_000;
/// Channels that are named for a bot: as many as for an invitation.
pub const BOT_CHANNELS_MAX: usize = 50;
/// Bots of one name that get a number behind it.
pub const BOT_NAMES_TRIED_MAX: usize = 100;
