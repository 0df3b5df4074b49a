//! The bounds of conversations of several people, and of what keeps conversations decent.

/// People of a conversation that has no manager: more of them need somebody who lets people in and out, which is a channel.
pub const GROUP_PEOPLE_MAX: usize = 20;

/// What somebody says about a message that it reports: a few sentences.
pub const REPORT_TEXT_CHARS_MAX: usize = 1_000;
/// Reports of one person that are open or whose answer waits for it: more are a nuisance themselves.
pub const REPORTS_PER_PERSON_MAX: usize = 50;
/// How long somebody may be kept out of a channel: a year. Whoever is to stay away for good is removed.
pub const SUSPENSION_SECONDS_MAX: u64 = 366 * 86_400;
/// The longest pause that slow mode asks for between two messages: a day.
pub const SLOW_SECONDS_MAX: u32 = 86_400;
/// The most messages a minute to which an organisation can hold each person: above it no person types.
pub const MESSAGES_PER_MINUTE_MAX: u32 = 6_000;
