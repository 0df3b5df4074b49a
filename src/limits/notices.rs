//! Bounds of notifications on phones and by mail.

/// Phones of one person; one more ends the oldest.
pub const PHONES_PER_USER_MAX: usize = 5;
/// Connections to one topic; one more ends the oldest, which a phone that changed its network has left behind.
pub const PHONE_CONNECTIONS_MAX: usize = 2;
/// Topics of one connection.
pub const PHONE_TOPICS_MAX: usize = 8;
/// Messages that a phone is told one by one when they come together; more are one summary.
pub const PHONE_NOTICES_MAX: usize = 50;
/// What is noted for a phone between two looks; after more, it looks at everything.
pub const PHONE_NEWS_MAX: usize = 256;
/// The least time between two looks for one phone.
pub const PHONE_PAUSE_MS: u64 = 100;
/// The same while something is held back.
pub const PHONE_HOLD_PAUSE_MS: u64 = 1_000;
/// The same after a look at everything that a flood has caused.
pub const PHONE_SUMMARY_PAUSE_MS: u64 = 5_000;
/// Silence in a stream of lines: the app gives up after 77 s, proxies after 60.
pub const PHONE_KEEPALIVE_SECONDS: u64 = 55;
/// Silence on a WebSocket before the server asks: the app does by itself every 180 s. Twice as much ends it.
pub const PHONE_PING_SECONDS: u64 = 200;
/// How long a phone may take to accept what is written.
pub const PHONE_WRITE_SECONDS: u64 = 20;
/// So long after reading or writing, somebody with an open page counts as being there...
pub const PHONE_ACTIVE_MS: u64 = 60_000;
/// ...and has so long to read a message before the phone rings.
pub const PHONE_HOLD_MS: u64 = 15_000;
/// A conversation in which nothing was said for so long is not looked at.
pub const NOTICE_AGE_MS_MAX: u64 = 30 * 86_400_000;
/// People of an OpenID provider, which does not tell who has left, are notified for so long after a sign-in.
pub const NOTICE_PROVIDER_MS_MAX: u64 = 7 * 86_400_000;
/// Of the text of a message.
pub const NOTICE_CHARS_MAX: usize = 200;
/// Conversations that a summary names.
pub const NOTICE_CONVERSATIONS_MAX: usize = 20;
/// Messages of one conversation in a mail.
pub const MAIL_MESSAGES_SHOWN: usize = 3;
/// How long a message is unread before a mail, unless an admin says otherwise.
pub const MAIL_AFTER_SECONDS: u32 = 600;
/// So many times as long passes between two mails to one person.
pub const MAIL_PAUSE_TIMES: u64 = 6;
/// How long the mail server may be silent.
pub const MAIL_STEP_SECONDS: u64 = 30;
/// Mails of one connection: servers end long ones.
pub const MAIL_PER_CONNECTION_MAX: usize = 20;
