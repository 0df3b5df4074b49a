//! The rows of duties and sign-in rules. Times are Unix milliseconds.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::rows::Secret;

/// An area of administration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum Duty {
    /// Servers, backups, settings and integrations.
    System = 1,
    /// Accounts and sign-in.
    Security = 2,
    /// The audit log.
    Audit = 3,
    /// Retention, legal holds, exports and erasure.
    Compliance = 4,
}

/// A user's one duty.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct AssignedDuty {
    /// The duty.
    #[prost(enumeration = "Duty", required, tag = "1")]
    pub duty: i32,
}

/// The sign-in rules. 0 or an empty list turns a rule off.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct SignInRules {
    /// Counts the changes.
    #[prost(uint64, tag = "1")]
    #[serde(skip)]
    pub version: u64,
    /// How many of lower case, upper case, digits and other characters a new password needs.
    #[prost(uint32, tag = "2")]
    pub password_classes: u32,
    /// An older password must be changed at the next sign-in.
    #[prost(uint32, tag = "3")]
    pub password_days: u32,
    /// How many of a user's last passwords cannot be chosen again, including the current one.
    #[prost(uint32, tag = "4")]
    pub password_history: u32,
    /// How many failed sign-ins in a row lock an account.
    #[prost(uint32, tag = "5")]
    pub lock_failures: u32,
    /// For how long.
    #[prost(uint32, tag = "6")]
    pub lock_minutes: u32,
    /// A session ends after this time without activity.
    #[prost(uint32, tag = "7")]
    pub idle_minutes: u32,
    /// An account is disabled after this time without a session.
    #[prost(uint32, tag = "8")]
    pub unused_days: u32,
    /// Each data node keeps its log files at least this long.
    #[prost(uint32, tag = "9")]
    pub log_days: u32,
    /// The addresses and networks that may use the admin API, such as `10.0.0.0/8`.
    #[prost(string, repeated, tag = "10")]
    pub admin_networks: Vec<String>,
}

/// Since when this site has tracked what each timed rule needs; 0 while the rule is off. No period starts earlier.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct SignInPeriods {
    /// For the age of passwords.
    #[prost(uint64, tag = "1")]
    pub passwords_ms: u64,
    /// For idle sessions.
    #[prost(uint64, tag = "2")]
    pub idle_ms: u64,
    /// For unused accounts.
    #[prost(uint64, tag = "3")]
    pub unused_ms: u64,
    /// The last check for unused accounts.
    #[prost(uint64, tag = "4")]
    pub checked_ms: u64,
}

/// A user's password changes.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PasswordHistory {
    /// When this site applied the last one.
    #[prost(uint64, tag = "1")]
    pub changed_ms: u64,
    /// The hashes of earlier passwords, newest first.
    #[prost(message, repeated, tag = "2")]
    pub earlier: Vec<Secret>,
}

/// An account's failed sign-ins in a row.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct SignInFailures {
    /// How many.
    #[prost(uint32, tag = "1")]
    pub count: u32,
    /// The time of the last one.
    #[prost(uint64, tag = "2")]
    pub last_ms: u64,
}

/// One request to the admin API that a second person is to approve.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, ToSchema)]
pub struct AdminRequest {
    /// The HTTP method.
    #[prost(string, tag = "1")]
    pub method: String,
    /// The path below `/api/v1`, with its query.
    #[prost(string, tag = "2")]
    pub path: String,
    /// The JSON body with `***` for each secret; empty if there is none.
    #[prost(string, tag = "3")]
    pub body: String,
}

/// Which session tickets are valid.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct TicketRules {
    /// When all earlier tickets were ended, in Unix milliseconds; 0: never. It is part of each later ticket's key.
    #[prost(uint64, tag = "1")]
    pub ended_ms: u64,
    /// How often they were turned off or on. They are off at odd numbers.
    #[prost(uint64, tag = "2")]
    pub switches: u64,
}
