//! What people have begun or put off: drafts, messages that are sent later, reminders.

use crate::command::facts::{Facts, Late, calls, extras, facts, file, highest};
use crate::ids::ChannelId;
use crate::rows::{Calls, PlanContent};

/// Keep what one is writing in a conversation; an empty text: nothing. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SaveDraft {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The text.
    #[prost(string, tag = "2")]
    pub body: String,
    /// When the draft was kept that this text goes on from; 0: there was none. Absent: whatever is there is replaced.
    #[prost(uint64, optional, tag = "3")]
    pub seen_ms: Option<u64>,
}

/// Send a message later, or be reminded of one. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Plan {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The message to be reminded of; 0: the text is to be sent.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// The text.
    #[prost(string, tag = "3")]
    pub body: String,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "4")]
    pub at_ms: u64,
}

/// The time of something planned has come, or it is not wanted any more. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct EndPlan {
    /// Which.
    #[prost(fixed64, tag = "1")]
    pub plan: u64,
    /// It stays for whoever planned it to see: a reminder, or a text that was refused.
    #[prost(bool, tag = "2")]
    pub due: bool,
    /// Why the text was refused: a stable code.
    #[prost(string, tag = "3")]
    pub refused: String,
}

/// Schedule a message that has more than a text. Level 5.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ScheduleMessage {
    /// The channel or thread.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "2")]
    pub at_ms: u64,
    /// Markdown; may be empty when there are files.
    #[prost(string, tag = "3")]
    pub body: String,
    /// What it has beside the text. Every node that needs the files has them already.
    #[prost(message, optional, tag = "4")]
    pub content: Option<PlanContent>,
}

/// Edit or reschedule a scheduled message, or snooze a reminder. Level 5.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UpdatePlan {
    /// Which.
    #[prost(fixed64, tag = "1")]
    pub plan: u64,
    /// The new time, in Unix milliseconds; absent: it stays.
    #[prost(uint64, optional, tag = "2")]
    pub at_ms: Option<u64>,
    /// With `content`: the version that the author saw.
    #[prost(uint64, tag = "3")]
    pub version: u64,
    /// With `content`: the new text.
    #[prost(string, tag = "4")]
    pub body: String,
    /// What it has beside the text from now on; absent: both stay.
    #[prost(message, optional, tag = "5")]
    pub content: Option<PlanContent>,
}

/// Send a scheduled message and remove its plan. Level 5.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SendPlan {
    /// Which.
    #[prost(fixed64, tag = "1")]
    pub plan: u64,
    /// Its channel or thread, so that the log says where a message was added.
    #[prost(fixed64, tag = "2")]
    pub channel: u64,
    /// From the timer: the time that has come. It is refused if the plan was rescheduled since. Absent: the author sends it now.
    #[prost(uint64, optional, tag = "3")]
    pub due_ms: Option<u64>,
    /// Whom the text mentions. Used only for a plan that has nothing but its text.
    #[prost(message, optional, tag = "4")]
    pub calls: Option<Calls>,
}

fn content(PlanContent { files, extras: beside, also_to_channel: _, edits: _ }: &PlanContent) -> u32 {
    highest(files, file).max(highest(beside, extras))
}

pub(crate) fn schedule(ScheduleMessage { channel, at_ms: _, body: _, content: held }: &ScheduleMessage) -> Facts {
    let level = highest(held, content).max(5);
    Facts { channel: Some(ChannelId(*channel)), ..facts("schedule_message", level, Late::Gone) }
}

/// Of two edits on both sides of a fork, the active node's stays.
pub(crate) fn update(UpdatePlan { plan: _, at_ms: _, version: _, body: _, content: held }: &UpdatePlan) -> Facts {
    facts("update_plan", highest(held, content).max(5), Late::Gone)
}

/// The second ID is for a reply's copy in the channel. It never arrives late: a tail yields the message and an `EndPlan`.
pub(crate) fn send(SendPlan { plan: _, channel, due_ms: _, calls: called }: &SendPlan) -> Facts {
    let level = highest(called, calls).max(5);
    Facts { channel: Some(ChannelId(*channel)), ids: 2, ..facts("send_plan", level, Late::Gone) }
}
