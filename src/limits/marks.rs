//! Bounds of what people put on messages, and of replies to them.

/// A single emoji: the longest have four people, each with a colour of skin, and what joins them.
pub const EMOJI_BYTES_MAX: usize = 48;
/// Different emoji with which people react to one message. More would not be read, and they fit into the bits of a small number.
pub const REACTIONS_PER_MESSAGE_MAX: u32 = 20;
/// Pinned messages of a channel: as many as one still looks through.
pub const PINS_PER_CHANNEL_MAX: usize = 50;
/// Messages that somebody has saved.
pub const SAVED_PER_PERSON_MAX: u32 = 1_000;

/// People whom one message calls by name: for more there is `@all`.
pub const CALLS_PER_MESSAGE_MAX: usize = 50;
/// Signs `@` of one text behind which a name is looked for.
pub const CALLS_LOOKED_AT_MAX: usize = 200;
/// Sessions in a channel that are told at once how far somebody has read: in larger ones whoever wants to know asks.
pub const READ_BY_TOLD_SESSIONS_MAX: usize = 50;
/// Members of a channel in which it is told who has read how far.
pub const READ_MARKS_MEMBERS_MAX: u32 = 1_000;
/// Messages of a channel to everybody that the list of mentions looks at.
pub const CALLS_OF_ALL_LISTED: usize = 200;
/// Characters of a quoted message that are told with the one that quotes it.
pub const QUOTE_CHARS_MAX: usize = 300;
/// Messages that one request asks for because others have links to them: as many as fit into an address.
pub const LINKED_MESSAGES_MAX: usize = 70;
/// Earlier texts of a message: who changes one more often changes single letters.
pub const EARLIER_TEXTS_MAX: u64 = 50;

/// People who are shown under a message as those who answered last.
pub const THREAD_PEOPLE_SHOWN: usize = 5;

/// Threads that one follows which a client gets at once, those with the latest answers.
pub const THREADS_FOLLOWED_SHOWN: usize = 2_000;

/// Messages and reminders that somebody has put off.
pub const PLANNED_PER_PERSON_MAX: usize = 100;
/// How far ahead something can be put off.
pub const PLANNED_DAYS_MAX: u64 = 366;
/// What is due that is looked at together: the rest comes a second later.
pub const PLANNED_DONE_AT_ONCE: usize = 50;

/// Drafts of one user.
pub const DRAFTS_PER_PERSON_MAX: usize = 200;
/// Conversations up to which a user may create, open or join another one. Others can still add the user.
pub const CONVERSATIONS_PER_PERSON_MAX: usize = 5_000;
/// Ended webhooks that a channel's list keeps.
pub const ENDED_WEBHOOKS_PER_CHANNEL_MAX: usize = 50;
