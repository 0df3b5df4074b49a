//! The command that sets slow mode.

/// Let each person write in a channel only once in so many seconds. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct SetSlowMode {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// How many; 0: as often as one likes.
    #[prost(uint32, tag = "2")]
    pub seconds: u32,
}
