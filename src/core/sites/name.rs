//! The kinds of cells, how each merges, and how a cell is named between sites. A name never contains a `seq`, which is local.

use holdfast_cells::{Cell, Merge};
use prost::Message as _;
use xxhash_rust::xxh3::xxh3_64;

/// The scope of the cells that every site holds. Every other scope is the ID of a channel or a user.
pub const ORGANISATION: u64 = 0;

/// The kind of the cells that carry audit records, superseded texts and preferences, told apart by their `text`. Version 0.2 stores and relays them unseen.
pub(super) const ANNEX: Kind = Kind::DrillAnswer;

/// The two queues of a journal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lane {
    /// Accounts, permissions and settings. They overtake any backlog.
    Control = 0,
    /// Messages and everything else.
    Chat = 1,
}

/// Which sites hold a cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Home {
    Everywhere,
    /// The zone of a user.
    User,
    /// The zone of a channel.
    Channel,
}

macro_rules! kinds {
    ($($(#[doc = $doc:literal])+ $number:literal $name:ident: $home:ident, $merge:ident;)+) => {
        /// What a cell holds. A fill sends kinds in this order, so a kind comes after those that it needs.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, prost::Enumeration, serde::Serialize)]
        #[serde(rename_all = "snake_case")]
        #[repr(i32)]
        pub enum Kind {
            $($(#[doc = $doc])+ $name = $number,)+
        }

        impl Kind {
            /// Every kind.
            pub const ALL: &'static [Self] = &[$(Self::$name),+];

            /// How its cells merge. `values::shown` chooses among concurrent versions.
            #[must_use]
            pub const fn merge(self) -> Merge {
                match self { $(Self::$name => Merge::$merge,)+ }
            }

            pub(super) const fn home(self) -> Home {
                match self { $(Self::$name => Home::$home,)+ }
            }
        }
    };
}

kinds! {
    /// A message with its files and extras.
    0 Message: Channel, Versions;
    /// A site has been removed.
    1 SiteRemoved: Everywhere, Once;
    /// The name and public keys of a site.
    2 Site: Everywhere, Once;
    /// The sites of a zone.
    3 Zone: Everywhere, Versions;
    /// The zone of a channel or a user.
    4 Placement: Everywhere, Versions;
    /// The users whose zones hold a direct or group conversation.
    5 Participants: Everywhere, Rising;
    /// One field of the organisation's settings.
    6 Setting: Everywhere, Versions;
    /// A directory, without its servers and secret.
    7 Directory: Everywhere, Versions;
    /// The name under which a slash command posts.
    8 SlashCommand: Everywhere, Latest;
    /// The site that has taken over from a lost one.
    9 SiteLost: Everywhere, Latest;
    /// The username that an account claims.
    10 Username: Everywhere, Versions;
    /// A display name.
    11 DisplayName: Everywhere, Versions;
    /// A user's language.
    12 Locale: Everywhere, Latest;
    /// A user's role.
    13 Role: Everywhere, Versions;
    /// Whether an account is disabled.
    14 Disabled: Everywhere, Versions;
    /// The directory entry of an account.
    15 DirectoryLink: Everywhere, Latest;
    /// The sponsor of a bot with a token.
    16 Bot: Everywhere, Latest;
    /// All sessions of a user were ended, except the one named.
    17 SignOut: Everywhere, Versions;
    /// An account exists.
    18 Account: Everywhere, Once;
    /// The home site of a user.
    19 HomeSite: Everywhere, Latest;
    /// The last used two-factor code.
    20 FactorStep: User, Rising;
    /// A recovery code; deleted when used.
    21 RecoveryCode: User, Latest;
    /// A two-factor secret.
    22 Factor: User, Versions;
    /// A password hash.
    23 Password: User, Versions;
    /// A session; deleted when ended.
    24 Session: User, Latest;
    /// The addresses and links of a site.
    25 SiteProfile: Everywhere, Latest;
    /// The settings of an app.
    26 App: Everywhere, Latest;
    /// The hash of an app's key.
    27 AppKey: Everywhere, Latest;
    /// A user or channel belongs to an app.
    28 AppRecord: Everywhere, Latest;
    /// People may write to a bot and add it.
    29 OpenBot: Everywhere, Latest;
    /// The name that a channel claims.
    30 ChannelName: Channel, Versions;
    /// A channel's topic.
    31 Topic: Channel, Versions;
    /// Whether a channel is archived.
    32 Archived: Channel, Versions;
    /// The slow mode of a channel.
    33 SlowMode: Channel, Versions;
    /// Whether members may reply to announcements.
    34 Replies: Channel, Versions;
    /// The ID of a thread that is older than the sites.
    35 ThreadId: Channel, Once;
    /// A channel exists.
    36 Channel: Channel, Once;
    /// A user's suspension from a channel.
    37 Suspension: Channel, Versions;
    /// A membership.
    38 Member: Channel, Versions;
    /// An incoming webhook.
    39 Webhook: Channel, Versions;
    /// An assistant or a help desk.
    40 Assistant: Everywhere, Latest;
    /// A conversation is closed to AI.
    41 ClosedToAi: Channel, Latest;
    /// A channel's keyword rules.
    42 KeywordReplies: Channel, Latest;
    /// The state of a help desk case.
    43 Case: Channel, Latest;
    /// One field of a profile.
    64 Profile: Everywhere, Latest;
    /// A user's status.
    65 Status: Everywhere, Latest;
    /// A user's picture.
    66 Avatar: Everywhere, Latest;
    /// A user's away reply.
    67 AwayReply: Everywhere, Latest;
    /// A user's sidebar sections.
    70 Sidebar: User, Latest;
    /// A user's notification settings.
    71 Notifications: User, Latest;
    /// A channel's picture.
    80 ChannelPicture: Channel, Latest;
    /// The channel message that is a copy of a reply.
    81 Copy: Channel, Once;
    /// The same message was also sent under another ID, so this one is hidden.
    82 Duplicate: Channel, Once;
    /// One user's reaction with one emoji.
    83 Reaction: Channel, Latest;
    /// A pin.
    84 Pin: Channel, Latest;
    /// A saved message.
    85 Saved: Channel, Latest;
    /// A user has confirmed a message.
    86 Confirmation: Channel, Once;
    /// A member's notification level.
    87 Notify: Channel, Latest;
    /// Whether a user follows a thread.
    88 Following: Channel, Latest;
    /// The highest message ID that a user has read, for each site of origin.
    89 Read: Channel, Rising;
    /// A "mark as unread".
    90 Unread: Channel, Latest;
    /// A scheduled message or reminder; deleted when ended.
    91 Plan: Channel, Latest;
    /// The reporter has seen the decision.
    92 ReportClosed: Channel, Once;
    /// A report. Deciding it begins a new life, without the reported text.
    93 Report: Channel, Latest;
    /// A site asks another whether it could take over. It travels behind all earlier changes.
    94 DrillRequest: Everywhere, Latest;
    /// The answer.
    95 DrillAnswer: Everywhere, Latest;
    /// Any newer sort of data, named by `text`. `extension/` has the rules.
    96 Extension: Everywhere, Versions;
}

/// Bits of a slot that come from the hash of the name. The kind is above them.
const HASH_BITS: u32 = 56;

impl Kind {
    /// The lane in which it travels.
    #[must_use]
    pub fn lane(self) -> Lane {
        if self == Self::Message || self >= Self::Profile { Lane::Chat } else { Lane::Control }
    }

    /// The slots of its cells within a scope.
    pub(super) const fn slots(self) -> std::ops::RangeInclusive<u64> {
        (self as u64) << HASH_BITS..=((self as u64 + 1) << HASH_BITS) - 1
    }
}

impl Lane {
    /// The slots of its cells within a scope, without messages.
    pub(super) const fn slots(self) -> std::ops::RangeInclusive<u64> {
        let border = *Kind::Profile.slots().start();
        match self {
            Self::Control => *Kind::SiteRemoved.slots().start()..=border - 1,
            Self::Chat => border..=u64::MAX,
        }
    }
}

/// Names a cell. Fields that its kind does not need are empty.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, prost::Message)]
pub struct Name {
    /// [`ORGANISATION`], a channel or a user.
    #[prost(fixed64, tag = "1")]
    pub scope: u64,
    /// What the cell holds.
    #[prost(enumeration = "Kind", tag = "2")]
    pub kind: i32,
    /// In a thread: the ID of its root message.
    #[prost(fixed64, tag = "3")]
    pub root: u64,
    /// The ID of the message or other record.
    #[prost(fixed64, tag = "4")]
    pub id: u64,
    /// The user that it is about.
    #[prost(fixed64, tag = "5")]
    pub user: u64,
    /// An emoji, or the name of a setting or zone.
    #[prost(string, tag = "6")]
    pub text: String,
    /// For what is deleted with its message: the life of that message.
    #[prost(uint64, tag = "7")]
    pub life: u64,
}

impl Name {
    /// The cell of a scope.
    #[must_use]
    pub fn new(kind: Kind, scope: u64) -> Self {
        Self { kind: kind.into(), scope, ..Self::default() }
    }

    /// The cell of a record that every site holds.
    #[must_use]
    pub fn global(kind: Kind, id: u64) -> Self {
        Self { id, ..Self::new(kind, ORGANISATION) }
    }

    /// A cell of an account.
    #[must_use]
    pub fn of_user(kind: Kind, user: u64) -> Self {
        Self { user, ..Self::new(kind, if kind.home() == Home::User { user } else { ORGANISATION }) }
    }

    /// The cell of another kind about the same thing.
    #[must_use]
    pub fn with_kind(&self, kind: Kind) -> Self {
        Self { kind: kind.into(), ..self.clone() }
    }

    /// The message that this cell is about.
    pub(super) fn message(&self) -> Self {
        Self { root: self.root, id: self.id, ..Self::new(Kind::Message, self.scope) }
    }

    /// Where the search for its row begins.
    pub(super) fn first_slot(&self) -> u64 {
        // One bit is left free, so that probing stays within the kind.
        self.kind().slots().start() | hash(&self.encode_to_vec()) >> (u64::BITS - HASH_BITS + 1)
    }

    /// What a cell of this name adds to the digest of its scope.
    pub(super) fn digest(&self, cell: &Cell) -> u64 {
        match &cell.versions[..] {
            [] if *cell == Cell::default() => return 0,
            // Not every holder of the scope gets it.
            _ if self.kind() == Kind::Extension => return 0,
            [only] if self.kind() == Kind::Message && cell.is_initial() => {
                return self.digest_of_unchanged(&only.value);
            }
            _ => {}
        }
        let mut bytes = Vec::with_capacity(self.encoded_len() + cell.encoded_len());
        self.encode_raw(&mut bytes);
        cell.encode_raw(&mut bytes);
        xxh3_64(&bytes)
    }

    /// The same for a message that has never been changed.
    pub(super) fn digest_of_unchanged(&self, value: &[u8]) -> u64 {
        checksum([self.scope, self.root, self.id, xxh3_64(value)])
    }
}

/// The first 8 bytes of BLAKE3.
pub(crate) fn hash(bytes: &[u8]) -> u64 {
    blake3::hash(bytes).as_bytes().first_chunk().copied().map_or(0, u64::from_le_bytes)
}

/// The hash of some numbers.
pub(crate) fn hash_numbers<const N: usize>(numbers: [u64; N]) -> u64 {
    hash(numbers.map(u64::to_le_bytes).as_flattened())
}

/// A faster hash of some numbers, for where nobody gains from a collision.
pub(crate) fn checksum<const N: usize>(numbers: [u64; N]) -> u64 {
    xxh3_64(numbers.map(u64::to_le_bytes).as_flattened())
}
