//! The result of an erasure: how far it is, and what stays until when.

use holdfast_core::erasure::{self, evidence, row::Erased};
use holdfast_core::feed::row::Feed;
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::limits::{DAY_MS, RETENTION_NOTICE_DAYS};
use holdfast_core::sites::{self, Read};
use holdfast_core::view::{View, ViewExt as _};
use serde::Serialize;
use utoipa::ToSchema;

/// An erasure at this site. Times are Unix milliseconds.
#[derive(Serialize, ToSchema)]
pub struct Erasure {
    /// The account.
    user_id: String,
    /// Its new username.
    username: String,
    /// The former display name and username, while evidence is kept. A hold or an e-discovery request can name the person by either username.
    #[schema(required = true)]
    former_name: Option<String>,
    /// When the erasure was ordered.
    erased_ms: u64,
    /// Whether the messages and files are deleted too.
    delete_messages: bool,
    /// How far it is.
    state: ErasureState,
    /// When it was done.
    #[schema(required = true)]
    finished_ms: Option<u64>,
    /// What stays. The list is complete once it is done.
    remains: Vec<ErasureRemainder>,
}

/// How far an erasure is.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum ErasureState {
    /// The history is being searched.
    Running,
    /// This site has searched all of its history.
    Done,
}

/// Something that an erasure leaves.
#[derive(Serialize, ToSchema)]
struct ErasureRemainder {
    /// What it is.
    kind: RemainderKind,
    /// When it is due to be removed. Null if no date can be given.
    #[schema(required = true)]
    until_ms: Option<u64>,
}

/// What an erasure can leave.
#[derive(Clone, Copy, Debug, Serialize, serde::Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum RemainderKind {
    /// The person's messages, until they expire.
    Messages,
    /// The names and covered versions, until after a hold is released.
    LegalHold,
    /// The names and covered versions, until after a preservation period, or the period of messages that expired early.
    Preserved,
    /// Names that other people typed.
    TypedNames,
    /// Votes, sign-up notes, confirmations, button forms, pins and reports.
    Answers,
    /// What audit records have: names, the profile fields that an admin entered, devices and network addresses.
    AuditLog,
    /// Events in the change feed.
    ChangeFeed,
    /// Old bytes, until the dates in the scrub status.
    DisksAndBackups,
    /// The copies at other sites, until the order has reached them.
    OtherSites,
    /// Email, phones, webhooks, directories and earlier exports.
    External,
    /// The account's ID, the conversations that it was in, and the hashes by which an import skips the person.
    Memberships,
}

impl Erasure {
    /// Describes the erasure of a user.
    pub fn of(view: &dyn View, user: UserId, order: Erased, now_ms: u64) -> Read<Self> {
        use RemainderKind as Kind;
        let progress = erasure::progress_of(view, user)?;
        let finished_ms = Some(progress.finished_ms).filter(|ms| *ms > 0 && progress.has_started(&order));
        let former_name = progress.identity.as_ref().map(|one| format!("{} ({})", one.display_name, one.username));
        let kept =
            progress.identity.map(|identity| evidence::retained(view, user, &identity.channels, now_ms)).transpose()?;
        let is_held = kept.is_some_and(|kept| kept.is_held);
        let preserved_ms = kept.and_then(|kept| kept.until_ms).map(|ms| ms + u64::from(RETENTION_NOTICE_DAYS) * DAY_MS);
        // While expiry is paused, the names stay without any coverage.
        let is_preserved = preserved_ms.is_some() || kept.is_some() && !is_held && finished_ms.is_some();
        let feed_days = view.row::<Feed>(Key::Feed)?.map(|feed| u64::from(feed.settings.keep_days));
        let feed_ms = feed_days.map(|days| finished_ms.unwrap_or(now_ms) + days * DAY_MS);
        let remains = [
            (!order.messages, Kind::Messages, None),
            (is_held, Kind::LegalHold, None),
            (is_preserved, Kind::Preserved, preserved_ms),
            (true, Kind::TypedNames, None),
            (true, Kind::Answers, None),
            (true, Kind::AuditLog, None),
            (feed_ms > Some(now_ms), Kind::ChangeFeed, feed_ms),
            (true, Kind::DisksAndBackups, None),
            (sites::own(view)?.is_some_and(|site| site.known != sites::bit(site.number)), Kind::OtherSites, None),
            (true, Kind::External, None),
            (true, Kind::Memberships, None),
        ];
        Ok(Self {
            user_id: user.to_string(),
            username: erasure::username(user),
            former_name: former_name.filter(|_| kept.is_some_and(evidence::Retained::is_any)),
            erased_ms: order.at_ms,
            delete_messages: order.messages,
            state: if finished_ms.is_some() { ErasureState::Done } else { ErasureState::Running },
            finished_ms,
            remains: remains
                .into_iter()
                .filter_map(|(stays, kind, until_ms)| stays.then_some(ErasureRemainder { kind, until_ms }))
                .collect(),
        })
    }
}
