//! The rows of how people hear of messages while no page is open: on a phone, or by mail. Shapes only.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use utoipa::ToSchema;

use crate::rows::{File, Secret};

/// How much of a message leaves the chat.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum Shows {
    /// Who wrote, and where.
    Sender = 0,
    /// The beginning of the text, too.
    Text = 1,
    /// Only that there is one.
    Nothing = 2,
}

fn shows_out<S: Serializer>(shows: &i32, to: S) -> Result<S::Ok, S::Error> {
    Shows::try_from(*shows).unwrap_or_default().serialize(to)
}

fn shows_in<'de, D: Deserializer<'de>>(from: D) -> Result<i32, D::Error> {
    Shows::deserialize(from).map(i32::from)
}

/// What the organisation says of phones.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PhoneRules {
    /// Counts the changes.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// Phones are notified.
    #[prost(bool, tag = "2")]
    pub on: bool,
    /// How much they show.
    #[prost(enumeration = "Shows", tag = "3")]
    pub shows: i32,
    /// The app that people install.
    #[prost(message, optional, tag = "4")]
    pub app: Option<File>,
}

/// What an admin says of mail.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct MailSettings {
    /// Mail is sent.
    #[prost(bool, tag = "1")]
    pub on: bool,
    /// The company's mail server.
    #[prost(string, tag = "2")]
    pub host: String,
    /// Its port; 0: 587, 465 with `tls_at_once`, or 25 with `unencrypted`.
    #[prost(uint32, tag = "3")]
    pub port: u32,
    /// It speaks TLS from the first byte; else after STARTTLS.
    #[prost(bool, tag = "4")]
    pub tls_at_once: bool,
    /// CA certificates, or the server's own certificate, to trust instead of the system's CAs.
    #[prost(string, tag = "5")]
    pub ca_pem: String,
    /// As whom to sign in there; empty: not at all.
    #[prost(string, tag = "6")]
    pub account: String,
    /// The sender's address.
    #[prost(string, tag = "7")]
    pub from: String,
    /// Where mails return that bounce after the server took them; empty: to `from`.
    #[prost(string, tag = "8")]
    pub bounces_to: String,
    /// Where mail may go; empty: the domain of `from`.
    #[prost(string, repeated, tag = "9")]
    pub domains: Vec<String>,
    /// Who has no other address, and is no guest, has the sign-in name at the first domain.
    #[prost(bool, tag = "10")]
    pub by_username: bool,
    /// How long a message is unread before a mail tells of it; 0: ten minutes.
    #[prost(uint32, tag = "11")]
    pub after_seconds: u32,
    /// How much a mail shows.
    #[prost(enumeration = "Shows", tag = "12")]
    #[serde(serialize_with = "shows_out", deserialize_with = "shows_in")]
    #[schema(value_type = Shows)]
    pub shows: i32,
    /// A relay without TLS and without an account: the network can read the emails.
    #[prost(bool, tag = "13")]
    pub unencrypted: bool,
}

/// What the organisation says of mail.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct MailRules {
    /// Counts the changes.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// What was said.
    #[prost(message, required, tag = "2")]
    pub settings: MailSettings,
    /// The password at the mail server.
    #[prost(message, optional, tag = "3")]
    pub secret: Option<Secret>,
    /// The id of the entry that turned it on: nothing older is mailed.
    #[prost(fixed64, tag = "4")]
    pub since: u64,
}

/// How somebody wants to be notified.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct NoticeWishes {
    /// From this minute of the day on, pages are silent and phone and mail wait...
    #[prost(uint32, tag = "1")]
    pub quiet_from: u32,
    /// ...until this one. Equal: they never do.
    #[prost(uint32, tag = "2")]
    pub quiet_to: u32,
    /// The IANA time zone of these; empty: the organisation's.
    #[prost(string, tag = "3")]
    pub time_zone: String,
    /// No mail.
    #[prost(bool, tag = "4")]
    pub mail_off: bool,
    /// Where mail goes; empty: to the usual address.
    #[prost(string, tag = "5")]
    pub mail_address: String,
}

/// The last mail to somebody.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Mailed {
    /// It told of the messages up to this one.
    #[prost(fixed64, tag = "1")]
    pub mark: u64,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "2")]
    pub at_ms: u64,
    /// Where it went.
    #[prost(string, tag = "3")]
    pub address: String,
    /// What the mail server said against it; empty: it took it.
    #[prost(string, tag = "4")]
    pub refusal: String,
}
