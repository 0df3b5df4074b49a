//! The rows of the second factor. Shapes only.

use crate::rows::{Role, Secret};

/// Somebody's second factor: an app that makes codes from a secret and the time.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Factor {
    /// What the app knows too.
    #[prost(message, required, tag = "1")]
    pub secret: Secret,
    /// The app's time of the last code that was used, in steps of 30 s.
    #[prost(uint64, tag = "2")]
    pub step: u64,
    /// How far the app's clock was ahead of the server's then.
    #[prost(sint32, tag = "3")]
    pub offset_steps: i32,
    /// The hashes of the recovery codes that are left.
    #[prost(message, repeated, tag = "4")]
    pub recovery: Vec<Secret>,
    /// When it was set up, in Unix milliseconds.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
    /// By which record of the log; 0: one out of a diverged tail.
    #[prost(uint64, tag = "6")]
    pub index: u64,
}

/// Who has to have a second factor.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct FactorRules {
    /// Grows with every change.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// People of these roles.
    #[prost(enumeration = "Role", repeated, tag = "2")]
    pub roles: Vec<i32>,
}
