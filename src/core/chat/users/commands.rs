//! Accounts, their passwords and their sessions.

use bytes::Bytes;

/// A user to be made.
#[derive(Clone, PartialEq, prost::Message)]
pub struct NewUser {
    /// The sign-in name, in lower case.
    #[prost(string, tag = "1")]
    pub username: String,
    /// The name others see.
    #[prost(string, tag = "2")]
    pub display_name: String,
    /// What the user may do.
    #[prost(enumeration = "crate::rows::Role", tag = "3")]
    pub role: i32,
    /// The argon2id hash in PHC form.
    #[prost(string, tag = "4")]
    pub password_hash: String,
    /// A BCP 47 tag, or empty.
    #[prost(string, tag = "5")]
    pub locale: String,
    /// The password was chosen by somebody else.
    #[prost(bool, tag = "6")]
    pub must_change_password: bool,
}

/// Name the organisation and make its owner.
#[derive(Clone, PartialEq, prost::Message)]
pub struct SetUp {
    /// The organisation's name.
    #[prost(string, tag = "1")]
    pub organisation: String,
    /// The language of people who chose none.
    #[prost(string, tag = "2")]
    pub default_locale: String,
    /// An IANA time zone.
    #[prost(string, tag = "3")]
    pub time_zone: String,
    /// The owner; its role is always owner.
    #[prost(message, optional, tag = "4")]
    pub owner: Option<NewUser>,
}

/// Change a user; what is absent stays.
#[derive(Clone, PartialEq, prost::Message)]
pub struct UpdateUser {
    /// Who.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// The version the editor saw.
    #[prost(uint64, tag = "2")]
    pub version: u64,
    /// The name others see.
    #[prost(string, optional, tag = "3")]
    pub display_name: Option<String>,
    /// What the user may do.
    #[prost(enumeration = "crate::rows::Role", optional, tag = "4")]
    pub role: Option<i32>,
    /// A BCP 47 tag, or empty.
    #[prost(string, optional, tag = "5")]
    pub locale: Option<String>,
    /// May not sign in.
    #[prost(bool, optional, tag = "6")]
    pub disabled: Option<bool>,
}

/// Set a password.
#[derive(Clone, PartialEq, prost::Message)]
pub struct SetPassword {
    /// Whose.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// The argon2id hash in PHC form.
    #[prost(string, tag = "2")]
    pub password_hash: String,
    /// The session that stays signed in; all others of the user end. 0: all end.
    #[prost(fixed64, tag = "3")]
    pub keep_session: u64,
    /// It was chosen by somebody else.
    #[prost(bool, tag = "4")]
    pub must_change: bool,
}

/// Sign a device in.
#[derive(Clone, PartialEq, prost::Message)]
pub struct CreateSession {
    /// Whose device.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// The lookup hash of the bearer token, 16 bytes.
    #[prost(bytes = "bytes", tag = "2")]
    pub token_hash: Bytes,
    /// What the device calls itself.
    #[prost(string, tag = "3")]
    pub device: String,
    /// It is the topic of a phone. Level 4.
    #[prost(bool, tag = "4")]
    pub phone: bool,
}

/// Sign a device out.
#[derive(Clone, PartialEq, prost::Message)]
pub struct RevokeSession {
    /// Whose device.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// Which.
    #[prost(fixed64, tag = "2")]
    pub session: u64,
}
