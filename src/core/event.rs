//! What happened, as clients see it: the shapes of the API and the events of the WebSocket. Secrets have no field here.

mod message;

use serde::Serialize;
use utoipa::ToSchema;

use super::ids::{ChannelId, SessionId, UserId};
use super::rows::{self, ChannelKind, MemberRole, NotifyLevel, Role};

pub use crate::assistants::events::Automatic;
pub use crate::backups::events::{BackupPlaceView, BackupRetention, BackupSchedule, BackupTarget, Backups};
pub use crate::chat::audit_log::events::Audit;
pub use crate::chat::cards::events::{Card, CardMore, CardRules, NamedField, Status};
pub use crate::chat::extras::events::{ChatRules, CopyOf, DepartmentMention, Mention, Quote, Receipt, Source};
pub use crate::chat::files::events::{File, FileRules};
pub use crate::chat::groups::events::Group;
pub use crate::chat::invites::events::Invite;
pub use crate::chat::marks::events::Reaction;
pub use crate::chat::outgoing::events::AddressRules;
pub use crate::chat::planned::events::{Draft, Planned};
pub use crate::chat::polls::events::{PollResults, PollVote};
pub use crate::chat::sessions::events::Session;
pub use crate::chat::settings::events::Settings;
pub use crate::chat::sidebar::events::{Section, Sidebar, UnreadFrom};
pub use crate::chat::transcripts::events::{TranscriptAuthor, TranscriptEntry, TranscriptSummary};
pub use crate::chat::webhooks::events::Webhook;
pub use crate::chat::welcome::events::Welcome;
pub use crate::pair::conflict_events::{Conflict, ConflictField};
pub use crate::pair::events::{Pair, PairMember, PairTimings};
pub use message::Message;

/// A person or a bot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct User {
    /// The user's id.
    #[schema(value_type = String)]
    pub id: UserId,
    /// The sign-in name: lower case, unique.
    pub username: String,
    /// The name others see.
    pub display_name: String,
    /// What the user may do.
    pub role: Role,
    /// A BCP 47 tag, or empty for the organisation's.
    pub locale: String,
    /// May not sign in.
    pub disabled: bool,
    /// For `If-Match`.
    pub version: u64,
    /// When it was made, in Unix milliseconds.
    pub created_ms: u64,
    /// The password was set by somebody else and must be changed.
    pub must_change_password: bool,
    /// What names the picture: another one has another name. Absent: there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
    /// The name of the app that made the user. Absent: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub app: Option<String>,
}

impl User {
    /// The view of a row and the name of the picture.
    #[must_use]
    pub fn of(row: &rows::User, picture: Option<String>) -> Self {
        Self {
            id: UserId(row.id),
            username: row.username.clone(),
            display_name: row.display_name.clone(),
            role: row.role(),
            locale: row.locale.clone(),
            disabled: row.disabled,
            version: row.version,
            created_ms: row.created_ms,
            must_change_password: row.must_change_password,
            picture,
            app: None,
        }
    }
}

/// A conversation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Channel {
    /// The channel's id.
    #[schema(value_type = String)]
    pub id: ChannelId,
    /// What kind it is.
    pub kind: ChannelKind,
    /// Its name; empty for a direct channel.
    pub name: String,
    /// What it is about.
    pub topic: String,
    /// Who made it.
    #[schema(value_type = String)]
    pub creator_id: UserId,
    /// When it was made, in Unix milliseconds.
    pub created_ms: u64,
    /// Read-only and out of the way.
    pub archived: bool,
    /// For `If-Match`.
    pub version: u64,
    /// The two people of a direct channel; empty otherwise.
    #[schema(value_type = Vec<String>)]
    pub direct_user_ids: Vec<UserId>,
    /// The newest message's sequence number, 0 when there is none.
    pub last_seq: u64,
    /// When it was sent, in Unix milliseconds; 0 when there is none.
    pub last_ms: u64,
    /// How many members there are.
    pub member_count: u32,
    /// What names the picture: another one has another name. Absent: there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
    /// It is the conversation of several people, without a manager: its `kind` is `private`. Absent: it is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    pub group: Option<Group>,
    /// Slow mode: each person may write once in so many seconds; who manages the channel as often as needed. Absent: all may.
    #[serde(skip_serializing_if = "crate::chat::groups::events::is_zero")]
    #[schema(required = false)]
    pub slow_seconds: u32,
    /// The help desk whose case this is.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub desk_id: Option<UserId>,
    /// Its history is being imported. It is archived until the import is finished.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub importing: bool,
    /// The lowest `seq`; everything below it has expired. Absent: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_seq: Option<u64>,
    /// Only its managers may add people. Absent: all members may.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub only_managers_add: bool,
}

impl Channel {
    /// The view of a channel, its head and the name of its picture.
    #[must_use]
    pub fn of(row: &rows::Channel, head: &rows::ChannelHead, picture: Option<String>) -> Self {
        Self {
            id: ChannelId(row.id),
            kind: row.kind(),
            name: row.name.clone(),
            topic: row.topic.clone(),
            creator_id: UserId(row.creator),
            created_ms: row.created_ms,
            archived: row.archived,
            version: row.version,
            direct_user_ids: if row.is_group() {
                Vec::new()
            } else {
                row.direct.iter().map(|&id| UserId(id)).collect()
            },
            last_seq: head.last_seq,
            last_ms: head.last_ms,
            member_count: head.members,
            picture,
            group: row.is_group().then(|| Group::of(row)),
            slow_seconds: 0,
            only_managers_add: false,
            desk_id: None,
            importing: false,
            first_seq: None,
        }
    }
}

/// One's own membership.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct OwnMember {
    /// What one may do here.
    pub role: MemberRole,
    /// When one joined, in Unix milliseconds.
    pub joined_ms: u64,
    /// The newest sequence number read; unread is `last_seq - read_seq`.
    pub read_seq: u64,
    /// When the channel may notify.
    pub notify: NotifyLevel,
}

impl OwnMember {
    /// The view of both sides of a membership.
    #[must_use]
    pub fn of(member: &rows::Member, membership: &rows::Membership) -> Self {
        Self {
            role: member.role(),
            joined_ms: member.joined_ms,
            read_seq: membership.read_seq,
            notify: membership.notify(),
        }
    }
}

/// A channel with one's own membership.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct ChannelEntry {
    /// The channel.
    pub channel: Channel,
    /// One's own membership; null when one is not a member.
    pub member: Option<OwnMember>,
    /// What one may do there now. It changes with one's role here and in the organisation, and when the channel is archived.
    pub may: May,
    /// The numbers of unread messages that call one by name, or everybody. Absent: none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub mention_seqs: Vec<u64>,
    /// The numbers of deleted messages among the unread ones, where these are few: nobody has to read them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub deleted_seqs: Vec<u64>,
    /// The numbers of the caller's own messages among the unread ones, where these are few.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub own_seqs: Vec<u64>,
}

/// What somebody may do in a channel: the server's rules, so that no client has to know them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
pub struct May {
    /// Read its messages.
    pub read: bool,
    /// Send messages.
    pub write: bool,
    /// Delete what others wrote.
    pub moderate: bool,
    /// Change its name and topic, archive it, remove members, give them roles.
    pub manage: bool,
    /// Add others.
    pub add: bool,
    /// Join, if one is not a member.
    pub join: bool,
}

/// A member of a channel, as others see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Member {
    /// Who.
    #[schema(value_type = String)]
    pub user_id: UserId,
    /// What it may do here.
    pub role: MemberRole,
    /// When it joined, in Unix milliseconds.
    pub joined_ms: u64,
}

impl Member {
    /// The view of a row.
    #[must_use]
    pub fn of(user: UserId, row: &rows::Member) -> Self {
        Self { user_id: user, role: row.role(), joined_ms: row.joined_ms }
    }
}

/// The answers to a message, in a stream of their own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Thread {
    /// Its id: what works on the messages of a channel works on those of a thread, by this id.
    #[schema(value_type = String)]
    pub id: ChannelId,
    /// The `seq` of the newest answer; 0: there is none yet.
    pub last_seq: u64,
    /// When that was, in Unix milliseconds.
    pub last_ms: u64,
    /// Who answered last, the latest first: up to 5.
    #[schema(value_type = Vec<String>)]
    pub people: Vec<UserId>,
    /// The lowest `seq`; everything below it has expired. Absent: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_seq: Option<u64>,
    /// The numbers of deleted replies among the newest 100. Absent: none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub deleted_seqs: Vec<u64>,
}

/// The message that a thread answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Root {
    /// Where it is.
    #[schema(value_type = String)]
    pub channel_id: ChannelId,
    /// Its place there.
    pub seq: u64,
}

impl Root {
    /// The view of a row.
    #[must_use]
    pub const fn of(row: &rows::Thread) -> Self {
        Self { channel_id: ChannelId(row.channel), seq: row.seq }
    }
}

/// Who gets an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Audience {
    /// Every member of a channel.
    Channel(ChannelId),
    /// One user, on all devices.
    User(UserId),
    /// Everyone signed in, guests aside.
    Everyone,
    /// Admins and owners.
    Admins,
    /// Nobody outside: the node itself acts on it.
    Node,
}

/// What happened. The JSON form is what a WebSocket carries, with the log position added.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(tag = "event")]
pub enum Event {
    /// A message was sent.
    #[serde(rename = "message.created")]
    MessageCreated {
        /// The message.
        message: Message,
    },
    /// A message was edited or deleted.
    #[serde(rename = "message.updated")]
    MessageUpdated {
        /// The message as it is now.
        message: Message,
    },
    /// Somebody reacted to a message, or took that back.
    #[serde(rename = "message.reacted")]
    MessageReacted {
        /// Where.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// To which message.
        seq: u64,
        /// Who.
        #[schema(value_type = String)]
        user_id: UserId,
        /// With what.
        emoji: String,
        /// How many people reacted with it now.
        count: u32,
        /// Whether it was added; else it was taken back.
        added: bool,
        /// The channel whose members may read it.
        #[serde(skip)]
        heard_in: ChannelId,
    },
    /// Somebody has confirmed a message that asks for it.
    #[serde(rename = "message.confirmed")]
    MessageConfirmed {
        /// Where.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// Which.
        seq: u64,
        /// Who.
        #[schema(value_type = String)]
        user_id: UserId,
        /// How many have now.
        confirmed: u32,
        /// The channel whose members may read it.
        #[serde(skip)]
        heard_in: ChannelId,
    },
    /// A message was pinned or unpinned.
    #[serde(rename = "message.pinned")]
    MessagePinned {
        /// Where.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// Which.
        seq: u64,
        /// By whom.
        #[schema(value_type = String)]
        user_id: UserId,
        /// Whether it is pinned now.
        pinned: bool,
    },
    /// A reply in a thread was pinned or unpinned.
    #[serde(rename = "reply.pinned")]
    ReplyPinned {
        /// The thread.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// The reply's number in the thread.
        seq: u64,
        /// The message that the thread replies to. The reply is among the pins of its channel.
        root: Root,
        /// By whom.
        #[schema(value_type = String)]
        user_id: UserId,
        /// Whether it is pinned now.
        pinned: bool,
    },
    /// Replies by all members were turned on or off in an announcement channel.
    #[serde(rename = "replies.updated")]
    RepliesUpdated {
        /// The channel.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// Whether all members may reply now.
        allowed: bool,
    },
    /// One has saved a message, or forgotten it, perhaps on another device.
    #[serde(rename = "message.saved")]
    MessageSaved {
        /// Where.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// Which.
        seq: u64,
        /// Who.
        #[serde(skip)]
        user: UserId,
        /// Whether it is saved now.
        saved: bool,
    },
    /// A channel is new to this user: it was made, or the user was added.
    #[serde(rename = "channel.created")]
    ChannelCreated {
        /// To whom it is new.
        #[serde(skip)]
        user: UserId,
        /// The channel and the user's membership.
        entry: ChannelEntry,
    },
    /// A channel changed.
    #[serde(rename = "channel.updated")]
    ChannelUpdated {
        /// The channel as it is now.
        channel: Channel,
    },
    /// Somebody joined or was added.
    #[serde(rename = "member.added")]
    MemberAdded {
        /// Where.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// Who.
        member: Member,
    },
    /// A member's role changed.
    #[serde(rename = "member.updated")]
    MemberUpdated {
        /// Where.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// Who, as it is now.
        member: Member,
    },
    /// Somebody left or was removed.
    #[serde(rename = "member.removed")]
    MemberRemoved {
        /// From where.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// Who.
        #[schema(value_type = String)]
        user_id: UserId,
    },
    /// One's own read mark moved, perhaps on another device.
    #[serde(rename = "read")]
    Read {
        /// Where.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// Whose mark.
        #[schema(value_type = String)]
        user_id: UserId,
        /// How far.
        read_seq: u64,
    },
    /// One follows a thread, or does not any more.
    #[serde(rename = "following.updated")]
    FollowingUpdated {
        /// Who.
        #[serde(skip)]
        user: UserId,
        /// Which.
        #[schema(value_type = String)]
        thread_id: ChannelId,
        /// How far one has read in it; null: one does not follow it any more.
        read_seq: Option<u64>,
        /// One is not notified of answers.
        quiet: bool,
    },
    /// What one is writing in a conversation changed, perhaps on another device.
    #[serde(rename = "draft.updated")]
    DraftUpdated {
        /// Who.
        #[serde(skip)]
        user: UserId,
        /// The draft as it is now.
        draft: Draft,
    },
    /// Something was put off, its time has come, or it was taken back or done.
    #[serde(rename = "planned.updated")]
    PlannedUpdated {
        /// Who.
        #[serde(skip)]
        user: UserId,
        /// As it is now.
        planned: Planned,
        /// It is not there any more.
        ended: bool,
    },
    /// One's own side of a membership changed.
    #[serde(rename = "membership.updated")]
    MembershipUpdated {
        /// Whose.
        #[serde(skip)]
        user: UserId,
        /// Where.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// The membership as it is now.
        member: OwnMember,
    },
    /// One has arranged the list of conversations, perhaps on another device.
    #[serde(rename = "sidebar.updated")]
    SidebarUpdated {
        /// Whose.
        #[serde(skip)]
        user: UserId,
        /// How it is now.
        sidebar: Sidebar,
    },
    /// One wants to read a conversation again, or does not any more.
    #[serde(rename = "unread.marked")]
    UnreadMarked {
        /// Who.
        #[serde(skip)]
        user: UserId,
        /// Where.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// From where on; null: it is as read as the read mark says.
        from: Option<UnreadFrom>,
    },
    /// A user was made.
    #[serde(rename = "user.created")]
    UserCreated {
        /// The user.
        user: User,
    },
    /// A user changed.
    #[serde(rename = "user.updated")]
    UserUpdated {
        /// The user as it is now.
        user: User,
    },
    /// Somebody said what it does just now, or that this is over.
    #[serde(rename = "status.updated")]
    StatusUpdated {
        /// Who.
        #[schema(value_type = String)]
        user_id: UserId,
        /// What; null: nothing.
        status: Option<Status>,
    },
    /// What writes in a channel by a webhook is called otherwise.
    #[serde(rename = "webhook.updated")]
    WebhookUpdated {
        /// Where it writes.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// As what it writes.
        user: User,
    },
    /// The settings changed.
    #[serde(rename = "settings.updated")]
    SettingsUpdated {
        /// The settings as they are now.
        settings: Settings,
    },
    /// How people are to chat changed.
    #[serde(rename = "chat_rules.updated")]
    ChatRulesUpdated {
        /// How it is now.
        rules: ChatRules,
    },
    /// There are other reports to decide than before, one's own report was looked at, or one is kept out of a channel for a time or no
    /// longer: `GET /moderation` says which.
    #[serde(rename = "moderation.changed")]
    ModerationChanged {
        /// Whom it concerns.
        #[serde(skip)]
        audience: Audience,
    },
    /// A help desk case has changed. Its members and the staff fetch it again.
    #[serde(rename = "case.updated")]
    CaseUpdated {
        /// The case.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// Its desk.
        #[schema(value_type = String)]
        desk_id: UserId,
        /// Who is told.
        #[serde(skip)]
        audience: Audience,
    },
    /// A press waits in the bot's queue.
    #[serde(rename = "press.created")]
    PressCreated {
        /// The bot.
        #[serde(skip)]
        user: UserId,
    },
    /// A button of a message was pressed, or its bot has completed a press.
    #[serde(rename = "press.updated")]
    PressUpdated {
        /// The channel or thread.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// The message.
        seq: u64,
        /// The channel whose members are told.
        #[serde(skip)]
        heard_in: ChannelId,
        /// The user who is told instead.
        #[serde(skip)]
        only: Option<UserId>,
    },
    /// The results of a poll have changed.
    #[serde(rename = "poll.updated")]
    PollUpdated {
        /// The channel or thread.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// The poll's message.
        seq: u64,
        /// The results now.
        results: PollResults,
        /// The channel whose members may read it.
        #[serde(skip)]
        heard_in: ChannelId,
    },
    /// The user's own answer to a poll has changed.
    #[serde(rename = "poll.voted")]
    PollVoted {
        /// The channel or thread.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// The poll's message.
        seq: u64,
        /// The answer; null: withdrawn.
        vote: Option<PollVote>,
        /// Who is told.
        #[serde(skip)]
        user: UserId,
    },
    /// A call has started or ended, or a user has joined or declined it.
    #[serde(rename = "call.updated")]
    CallUpdated {
        /// The call as it is now.
        call: crate::voice_calls::VoiceCall,
    },
    /// The user has closed or reopened a direct or group conversation.
    #[serde(rename = "conversation.closed")]
    ConversationClosed {
        /// The conversation.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// A message after this one reopens it; null: it is open.
        last_seq: Option<u64>,
        /// Who is told.
        #[serde(skip)]
        user: UserId,
    },
    /// The user's keywords have changed, and with them the inbox.
    #[serde(rename = "keywords.updated")]
    KeywordsUpdated {
        /// Who is told.
        #[serde(skip)]
        user: UserId,
    },
    /// Messages of a conversation and its threads have expired. Clients discard their copies and load what they show again.
    #[serde(rename = "messages.expired")]
    MessagesExpired {
        /// The conversation.
        #[schema(value_type = String)]
        channel_id: ChannelId,
        /// Its lowest `seq` now.
        first_seq: u64,
        /// Only messages from before this time have expired, in Unix milliseconds.
        before_ms: u64,
    },
    /// One message has expired. Only the node hears of it.
    #[serde(skip)]
    MessagePurged {
        /// Its channel.
        channel: ChannelId,
        /// Its channel or thread.
        stream: ChannelId,
        /// Its place there.
        seq: u64,
        /// Its ID.
        id: u64,
    },
    /// A profile changed; the node updates its staff directory.
    #[serde(skip)]
    CardUpdated {
        /// Whose.
        user: UserId,
        /// The profile as it is now.
        card: rows::Card,
    },
    /// A message was imported; the node indexes it.
    #[serde(skip)]
    MessageImported {
        /// Its channel.
        channel: ChannelId,
        /// The channel or thread that numbers it.
        stream: ChannelId,
        /// Its place there.
        seq: u64,
        /// It has files.
        has_files: bool,
    },
    /// A session ended; the node closes its sockets.
    #[serde(skip)]
    SessionEnded {
        /// Whose.
        user: UserId,
        /// Which.
        session: SessionId,
    },
}

impl Event {
    /// Who gets it.
    #[must_use]
    pub const fn audience(&self) -> Audience {
        match self {
            Self::MessageCreated { message } | Self::MessageUpdated { message } => {
                Audience::Channel(message.heard_in())
            }
            Self::MessageReacted { heard_in, .. }
            | Self::MessageConfirmed { heard_in, .. }
            | Self::PressUpdated { heard_in, only: None, .. }
            | Self::PollUpdated { heard_in, .. } => Audience::Channel(*heard_in),
            Self::MessagePinned { channel_id, .. }
            | Self::ReplyPinned { root: Root { channel_id, .. }, .. }
            | Self::RepliesUpdated { channel_id, .. }
            | Self::MessagesExpired { channel_id, .. }
            | Self::WebhookUpdated { channel_id, .. } => Audience::Channel(*channel_id),
            Self::ChannelCreated { user, .. }
            | Self::MembershipUpdated { user, .. }
            | Self::FollowingUpdated { user, .. }
            | Self::DraftUpdated { user, .. }
            | Self::PlannedUpdated { user, .. }
            | Self::SidebarUpdated { user, .. }
            | Self::UnreadMarked { user, .. }
            | Self::PressCreated { user }
            | Self::PressUpdated { only: Some(user), .. }
            | Self::PollVoted { user, .. }
            | Self::ConversationClosed { user, .. }
            | Self::KeywordsUpdated { user }
            | Self::MessageSaved { user, .. } => Audience::User(*user),
            Self::ChannelUpdated { channel } => Audience::Channel(channel.id),
            Self::CallUpdated { call } => Audience::Channel(call.channel_id),
            Self::MemberAdded { channel_id, .. }
            | Self::MemberUpdated { channel_id, .. }
            | Self::MemberRemoved { channel_id, .. } => Audience::Channel(*channel_id),
            Self::Read { user_id, .. } => Audience::User(*user_id),
            Self::UserCreated { .. }
            | Self::UserUpdated { .. }
            | Self::SettingsUpdated { .. }
            | Self::StatusUpdated { .. }
            | Self::ChatRulesUpdated { .. } => Audience::Everyone,
            Self::ModerationChanged { audience } | Self::CaseUpdated { audience, .. } => *audience,
            Self::CardUpdated { .. }
            | Self::MessageImported { .. }
            | Self::MessagePurged { .. }
            | Self::SessionEnded { .. } => Audience::Node,
        }
    }
}

/// The event, only in the change feed, of a text that another site replaced before it could be shown here.
pub(crate) fn superseded(message: &Message) -> String {
    format!(r#"{{"event":"message.superseded","message":{}}}"#, serde_json::to_string(message).unwrap_or_default())
}
