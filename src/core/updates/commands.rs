//! The command about updates of the program. Shapes only; `core::updates` has the rule.

/// What happened with an update.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, prost::Enumeration)]
#[repr(i32)]
pub enum UpdateAct {
    /// Somebody began it.
    Begin = 1,
    /// The new version runs.
    Done = 2,
    /// It was not done.
    Failed = 3,
    /// The new version did not get ready, and the one before runs again.
    WentBack = 4,
    /// Somebody is content: the way back is closed.
    Accept = 5,
    /// Somebody wants the version before again.
    Back = 6,
}

impl UpdateAct {
    /// The name in the audit trail.
    #[must_use]
    pub const fn action(self) -> &'static str {
        match self {
            Self::Begin => "update.begin",
            Self::Done => "update.done",
            Self::Failed => "update.failed",
            Self::WentBack => "update.went_back",
            Self::Accept => "update.accept",
            Self::Back => "update.back",
        }
    }
}

/// Note what happened with an update.
#[derive(Clone, PartialEq, prost::Message)]
pub struct NoteUpdate {
    /// What.
    #[prost(enumeration = "UpdateAct", tag = "1")]
    pub what: i32,
    /// On which node.
    #[prost(uint32, tag = "2")]
    pub member: u32,
    /// When the update began, in Unix milliseconds: what belongs to one has the same.
    #[prost(uint64, tag = "3")]
    pub run: u64,
    /// The version before.
    #[prost(string, tag = "4")]
    pub from: String,
    /// The version that was wanted.
    #[prost(string, tag = "5")]
    pub to: String,
    /// Why it failed.
    #[prost(string, tag = "6")]
    pub text: String,
}
