//! The command that opens the threads of an announcement channel to all its members.

use crate::command::facts::{Facts, Late, facts};
use crate::ids::ChannelId;

/// Allow all members of an announcement channel to reply in threads, or only its managers. Level 5.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct AllowReplies {
    /// The channel.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// All members may reply.
    #[prost(bool, tag = "2")]
    pub allowed: bool,
}

pub(crate) const fn allow_replies(AllowReplies { channel, allowed: _ }: &AllowReplies) -> Facts {
    Facts { channel: Some(ChannelId(*channel)), ..facts("allow_replies", 5, Late::Gone) }
}
