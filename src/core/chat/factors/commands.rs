//! What people and admins do with a second factor. Codes are checked before a command is built.

use crate::command::Late;
use crate::command::facts::{Facts, facts, highest, moot};
use crate::refusal::RefusalCode;
use crate::rows::{ConflictKind, Factor, FactorRules, Secret};

/// Set up a second factor, renew its recovery codes, or end it. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SetFactor {
    /// Whose.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// How it is to be; with the secret that is there only its recovery codes count. Absent: it ends.
    #[prost(message, optional, tag = "2")]
    pub factor: Option<Factor>,
}

/// Use up one of one's own codes. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UseFactor {
    /// The app's time of the code.
    #[prost(uint64, tag = "1")]
    pub step: u64,
    /// How far that is ahead of the server's.
    #[prost(sint32, tag = "2")]
    pub offset_steps: i32,
    /// Instead: the hash of a recovery code.
    #[prost(message, optional, tag = "3")]
    pub recovery: Option<Secret>,
}

/// Say who has to have a second factor. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UpdateFactorRules {
    /// As they are to be, with the version that this is based on.
    #[prost(message, required, tag = "1")]
    pub rules: FactorRules,
}

/// What is known of [`SetFactor`].
pub(crate) fn set(SetFactor { user, factor }: &SetFactor) -> Facts {
    let shape = |Factor { secret: _, step: _, offset_steps: _, recovery: _, created_ms: _, index: _ }: &Factor| 4;
    facts("set_factor", 4.max(highest(factor, shape)), moot(ConflictKind::Other, *user, RefusalCode::FactorNotFound))
}

/// What is known of [`UseFactor`].
pub(crate) const fn used(UseFactor { step: _, offset_steps: _, recovery: _ }: &UseFactor) -> Facts {
    facts("use_factor", 4, Late::Gone)
}

/// What is known of [`UpdateFactorRules`].
pub(crate) const fn rules(
    UpdateFactorRules { rules: FactorRules { version: _, roles: _ } }: &UpdateFactorRules,
) -> Facts {
    facts("update_factor_rules", 4, Late::Overruled("who has to have a second factor is what the active says"))
}
