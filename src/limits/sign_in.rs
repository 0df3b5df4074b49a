//! Bounds of the company's directories and of the second factor.

/// Directories side by side: an unknown name is looked for in each.
pub const DIRECTORIES_MAX: usize = 8;
/// Servers of one directory: one more is tried each second, within one step.
pub const DIRECTORY_URLS_MAX: usize = 4;
/// Groups that give a role or channels, and channels that they give in all.
pub const DIRECTORY_RULES_MAX: usize = 200;
/// A filter, a distinguished name, the id of a person.
pub const DIRECTORY_TEXT_BYTES_MAX: usize = 2_048;
/// Accounts that one record of the log changes.
pub const DIRECTORY_CHANGES_MAX: usize = 256;
/// People, and groups, that are read of one directory.
pub const DIRECTORY_ENTRIES_MAX: usize = 50_000;
/// Entries of one page: the usual limit of OpenLDAP, half of that of Windows.
pub const DIRECTORY_PAGE_ENTRIES: i32 = 500;
/// Alternatives in one filter.
pub const DIRECTORY_FILTER_TERMS: usize = 100;
/// How long a directory may be silent.
pub const DIRECTORY_STEP_SECONDS: u64 = 5;
/// How long somebody who signs in waits for it in all.
pub const DIRECTORY_SIGN_IN_SECONDS: u64 = 8;
/// How long reading all of it may take: less than a request.
pub const DIRECTORY_READ_SECONDS: u64 = 50;
/// Sign-ins that talk to one directory at once.
pub const DIRECTORY_EXCHANGES_MAX: usize = 32;
/// After so many in a row only one sign-in at a time waits for it.
pub const DIRECTORY_TIMEOUTS_MAX: u32 = 3;
/// Memory for its answers in one sign-in: some thousand groups.
pub const DIRECTORY_SIGN_IN_BYTES_MAX: usize = 2 << 20;
/// The same in reading all of it, of which a part is held at a time.
pub const DIRECTORY_READ_BYTES_MAX: usize = 256 << 20;
/// The same of one entry: a group of everybody.
pub const DIRECTORY_ANSWER_BYTES_MAX: usize = 12 << 20;
/// Parts within parts of an answer. LDAP needs six, and the library reads them by recursion.
pub const DIRECTORY_ANSWER_DEPTH_MAX: usize = 16;
/// When more accounts than this, and more than a tenth, are missing, an admin has to confirm it.
pub const DIRECTORY_GONE_AT_ONCE: usize = 5;
/// People who are listed as left out, or as waiting for an admin.
pub const DIRECTORY_LISTED_MAX: usize = 200;
/// Groups that a test lists.
pub const DIRECTORY_GROUPS_LISTED_MAX: usize = 2_000;
/// People whom a test shows.
pub const DIRECTORY_SAMPLE_PEOPLE: usize = 10;
/// How often a standby tries a directory, at least.
pub const DIRECTORY_STANDBY_SECONDS: u32 = 600;
/// How often the active node asks what came of that.
pub const DIRECTORY_STANDBY_ASKED_SECONDS: u64 = 10;
/// How far the clock of an OpenID provider may be off: closed networks have no common time.
pub const PROVIDER_CLOCK_SECONDS: u64 = 600;
/// How far a phone's clock is looked for, in steps of 30 s.
pub const FACTOR_CLOCK_STEPS: u64 = 20;
/// Recovery codes of one person.
pub const FACTOR_RECOVERY_CODES: usize = 10;
/// Wrong codes of one person...
pub const FACTOR_TRIES: u32 = 10;
/// ...within so long.
pub const FACTOR_TRIES_MINUTES: u32 = 30;
/// People whose wrong tries are remembered.
pub const TRIES_COUNTED_MAX: usize = 100_000;
/// How soon after the last time a sign-in may have a directory read before it is due.
pub const DIRECTORY_REST_MS: u64 = 60_000;
