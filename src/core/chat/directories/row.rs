//! The rows of the company's directories, and of the accounts that belong to them. Shapes only.

use bytes::Bytes;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use utoipa::ToSchema;

use crate::ids::{ChannelId, DirectoryId};
use crate::rows::{Role, Secret};

/// What a directory speaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum DirectoryKind {
    /// LDAP as Windows and Samba speak it.
    ActiveDirectory = 0,
    /// LDAP as OpenLDAP and most others speak it.
    Openldap = 1,
    /// LDAP of FreeIPA and 389 Directory Server.
    Freeipa = 2,
    /// OpenID Connect.
    Oidc = 3,
}

/// What an admin says of a directory. What is left out is the preset of its kind.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct DirectorySettings {
    /// What people call it.
    #[prost(string, tag = "1")]
    pub name: String,
    /// What it speaks.
    #[prost(enumeration = "DirectoryKind", tag = "2")]
    #[serde(serialize_with = "kind_out", deserialize_with = "kind_in")]
    #[schema(value_type = DirectoryKind)]
    pub kind: i32,
    /// Its servers: `ldaps://host`, or `ldap://host` with StartTLS. OpenID: the issuer.
    #[prost(string, repeated, tag = "3")]
    pub urls: Vec<String>,
    /// CA certificates, or a server's own certificate, to trust. For LDAP they replace the system's CAs.
    #[prost(string, tag = "4")]
    pub ca_pem: String,
    /// The service account. OpenID: the client id.
    #[prost(string, tag = "5")]
    pub account: String,
    /// Where the people are.
    #[prost(string, tag = "6")]
    pub base: String,
    /// Which entries there are people.
    #[prost(string, tag = "7")]
    pub people_filter: String,
    /// Which of them are disabled.
    #[prost(string, tag = "8")]
    pub disabled_filter: String,
    /// Where the groups are.
    #[prost(string, tag = "9")]
    pub groups_base: String,
    /// Which entries there are groups.
    #[prost(string, tag = "10")]
    pub groups_filter: String,
    /// What stays when somebody is renamed or moved.
    #[prost(string, tag = "11")]
    pub id_attribute: String,
    /// The sign-in name.
    #[prost(string, tag = "12")]
    pub username_attribute: String,
    /// The name that others see.
    #[prost(string, tag = "13")]
    pub display_name_attribute: String,
    /// The members of a group. OpenID: the claim with somebody's groups.
    #[prost(string, tag = "14")]
    pub member_attribute: String,
    /// The name of a group.
    #[prost(string, tag = "15")]
    pub group_name_attribute: String,
    /// What chooses it in `DOMAIN\name` and `name@domain`. OpenID: the domains that are removed from the claim of `accounts`.
    #[prost(string, repeated, tag = "16")]
    pub domains: Vec<String>,
    /// OpenID: what is asked for.
    #[prost(string, tag = "17")]
    pub scopes: String,
    /// The group that may sign in; empty: everybody.
    #[prost(string, tag = "18")]
    pub sign_in_group: String,
    /// What the members of groups get.
    #[prost(message, repeated, tag = "19")]
    pub groups: Vec<GroupRule>,
    /// How often it is read.
    #[prost(uint32, tag = "20")]
    pub sync_seconds: u32,
    /// How many wrong passwords of one person are passed on, where the directory does not say when it locks accounts.
    #[prost(uint32, tag = "21")]
    pub tries: u32,
    /// Within how long.
    #[prost(uint32, tag = "22")]
    pub tries_minutes: u32,
    /// The address for mail.
    #[prost(string, tag = "23")]
    pub mail_attribute: String,
    /// OpenID: the LDAP directory whose accounts it signs in. Absent: it has accounts of its own.
    #[prost(message, optional, tag = "24")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub accounts: Option<AccountSource>,
}

/// How an OpenID provider finds a person in an LDAP directory. Level 7.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct AccountSource {
    /// The directory.
    #[prost(fixed64, tag = "1")]
    #[serde(serialize_with = "id_out", deserialize_with = "id_in")]
    #[schema(value_type = String)]
    pub directory_id: u64,
    /// The claim that names the person. Users must not be able to edit it. By default, `preferred_username`.
    #[prost(string, tag = "2")]
    pub claim: String,
    /// The attribute that has the same value. By default, that of the directory's usernames.
    #[prost(string, tag = "3")]
    pub attribute: String,
    /// The directory's passwords no longer sign in, except for those who hold a duty.
    #[prost(bool, tag = "4")]
    pub passwords_off: bool,
    /// The provider checks a second factor, so Holdfast asks for none.
    #[prost(bool, tag = "5")]
    pub checks_second_factor: bool,
}

/// What the members of a group get.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct GroupRule {
    /// Its distinguished name. OpenID: as it stands in the claim.
    #[prost(string, tag = "1")]
    pub group: String,
    /// Of several the highest counts; without any, people are members.
    #[prost(enumeration = "Role", optional, tag = "2")]
    #[serde(serialize_with = "role_out", deserialize_with = "role_in")]
    #[schema(value_type = Option<Role>)]
    pub role: Option<i32>,
    /// Where they are taken in.
    #[prost(fixed64, repeated, tag = "3")]
    #[serde(serialize_with = "ids_out", deserialize_with = "ids_in")]
    #[schema(value_type = Vec<String>)]
    pub channel_ids: Vec<u64>,
}

fn kind_out<S: Serializer>(kind: &i32, to: S) -> Result<S::Ok, S::Error> {
    DirectoryKind::try_from(*kind).unwrap_or_default().serialize(to)
}

fn kind_in<'de, D: Deserializer<'de>>(from: D) -> Result<i32, D::Error> {
    DirectoryKind::deserialize(from).map(i32::from)
}

fn role_out<S: Serializer>(role: &Option<i32>, to: S) -> Result<S::Ok, S::Error> {
    role.and_then(|role| Role::try_from(role).ok()).serialize(to)
}

fn role_in<'de, D: Deserializer<'de>>(from: D) -> Result<Option<i32>, D::Error> {
    Ok(Option::<Role>::deserialize(from)?.map(i32::from))
}

fn id_out<S: Serializer>(id: &u64, to: S) -> Result<S::Ok, S::Error> {
    DirectoryId(*id).serialize(to)
}

fn id_in<'de, D: Deserializer<'de>>(from: D) -> Result<u64, D::Error> {
    DirectoryId::deserialize(from).map(|id| id.0)
}

fn ids_out<S: Serializer>(ids: &[u64], to: S) -> Result<S::Ok, S::Error> {
    to.collect_seq(ids.iter().copied().map(ChannelId))
}

fn ids_in<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<u64>, D::Error> {
    Ok(Vec::<ChannelId>::deserialize(from)?.into_iter().map(|id| id.0).collect())
}

/// A directory.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Directory {
    /// Its id.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// Grows with every change.
    #[prost(uint64, tag = "2")]
    pub version: u64,
    /// What was said of it.
    #[prost(message, required, tag = "3")]
    pub settings: DirectorySettings,
    /// The password of the service account, or the client's secret.
    #[prost(message, optional, tag = "4")]
    pub secret: Option<Secret>,
}

impl Directory {
    /// Whether people sign in on its own page.
    #[must_use]
    pub fn is_provider(&self) -> bool {
        self.settings.kind() == DirectoryKind::Oidc
    }
}

/// What follows for an account from what a directory says.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Told {
    /// The sign-in name.
    #[prost(string, tag = "1")]
    pub username: String,
    /// The name that others see.
    #[prost(string, tag = "2")]
    pub display_name: String,
    /// The role.
    #[prost(enumeration = "Role", tag = "3")]
    pub role: i32,
    /// The channels, in the order of their ids.
    #[prost(fixed64, repeated, tag = "4")]
    pub channels: Vec<u64>,
    /// The person may not sign in.
    #[prost(bool, tag = "5")]
    pub out: bool,
    /// The address for mail.
    #[prost(string, tag = "6")]
    pub mail: String,
    /// The job title, for the profile. Level 5.
    #[prost(string, tag = "7")]
    pub title: String,
    /// The department, likewise.
    #[prost(string, tag = "8")]
    pub department: String,
    /// The work phone, likewise.
    #[prost(string, tag = "9")]
    pub phone: String,
}

impl Told {
    /// The same without the profile fields.
    #[must_use]
    pub fn without_profile(self) -> Self {
        Self { title: String::new(), department: String::new(), phone: String::new(), ..self }
    }
}

/// That an account is somebody's of a directory.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Link {
    /// Which directory.
    #[prost(fixed64, tag = "1")]
    pub directory: u64,
    /// Who it is there.
    #[prost(bytes = "bytes", tag = "2")]
    pub person: Bytes,
    /// Grows with every change.
    #[prost(uint64, tag = "3")]
    pub version: u64,
    /// What the directory said last. Only a difference from this changes the account.
    #[prost(message, required, tag = "4")]
    pub told: Told,
    /// It was the directory that disabled the account.
    #[prost(bool, tag = "5")]
    pub shut_out: bool,
    /// The channels that the directory took the person into.
    #[prost(fixed64, repeated, tag = "6")]
    pub joined: Vec<u64>,
    /// What undoing the link restores; absent if the directory created the account. Level 7.
    #[prost(message, optional, tag = "7")]
    pub former: Option<FormerNames>,
}

/// An account's names before an admin linked it.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct FormerNames {
    /// Its username.
    #[prost(string, tag = "1")]
    pub username: String,
    /// Its display name.
    #[prost(string, tag = "2")]
    pub display_name: String,
    /// When it was linked, in Unix milliseconds.
    #[prost(uint64, tag = "3")]
    pub until_ms: u64,
}
