//! The company's mail server. Must never get a password without TLS. Blocks.

use std::io;
use std::time::Duration;

use axum::http::StatusCode;
use holdfast_base::clock::now_ms;
use holdfast_base::input::{half_width, without_marks};
use holdfast_core::rows::{MailRules, MailSettings, Secret};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::letter::Letter;
use super::smtp_connection::{Connection, SmtpError};
use crate::actions::ApiError;
use crate::limits::{ADDRESS_CA_BYTES_MAX, MAIL_AFTER_SECONDS};

/// What kind of trouble it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum Cause {
    Unreachable,
    Timeout,
    Tls,
    AccountRefused,
    Refused,
    Deferred,
}

/// Why a mail was not taken.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct MailTrouble {
    /// Stable, for programs and translations.
    #[schema(inline)]
    pub(super) code: Cause,
    /// What the mail server or the system said.
    pub detail: String,
    /// Since when, in Unix milliseconds.
    pub since_ms: u64,
}

impl Cause {
    pub(super) fn of(self, said: &dyn std::fmt::Display) -> MailTrouble {
        MailTrouble {
            code: self,
            detail: said.to_string().chars().filter(|c| !c.is_control()).take(400).collect(),
            since_ms: now_ms(),
        }
    }
}

impl From<SmtpError> for MailTrouble {
    fn from(error: SmtpError) -> Self {
        match error {
            SmtpError::Io(error) if matches!(error.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut) => {
                Cause::Timeout.of(&"the server did not reply in time")
            }
            SmtpError::Io(error) => Cause::Unreachable.of(&error),
            SmtpError::Tls(why) => Cause::Tls.of(&why),
            SmtpError::NoMechanism => Cause::AccountRefused.of(&"the server offers neither AUTH PLAIN nor AUTH LOGIN"),
            SmtpError::Refused(reply) if reply.code < 500 => Cause::Deferred.of(&reply),
            SmtpError::Refused(reply) => Cause::Refused.of(&reply),
        }
    }
}

/// A checked email address, in ASCII and with its domain in lower case.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    name: String,
    domain: String,
}

impl Address {
    /// The part after the `@`.
    #[must_use]
    pub fn domain(&self) -> &str {
        &self.domain
    }
}

impl std::fmt::Display for Address {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}@{}", self.name, self.domain)
    }
}

/// An address as somebody typed it, if it is a plain one: none that a server would pass on to another domain.
pub fn address(typed: &str) -> Option<Address> {
    let text = half_width(typed);
    let (name, domain) = text.trim().split_once('@')?;
    let is_plain = name.chars().chain(domain.chars()).all(|c| c.is_ascii_alphanumeric() || "._-+'=&".contains(c));
    // The lengths are those of RFC 5321, 4.5.3.1, and of DNS.
    let is_name = name.len() <= 64 && name.split('.').all(|atom| !atom.is_empty());
    let is_label = |label: &str| {
        label.len() <= 63 && label.starts_with(char::is_alphanumeric) && label.ends_with(char::is_alphanumeric)
    };
    (is_plain && is_name && domain.len() <= 254 && domain.split('.').all(is_label))
        .then(|| Address { name: name.to_owned(), domain: domain.to_ascii_lowercase() })
}

/// The refusal of a setting.
pub fn invalid(field: &'static str, expected: &str) -> ApiError {
    let error = ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "invalid_mail", "An email setting is invalid.");
    error.with_field(field).with_detail(format!("{field}: expected {expected}"))
}

/// The settings as they are stored.
pub fn complete(said: MailSettings) -> Result<MailSettings, ApiError> {
    let plain = |text: &str| half_width(text).trim().trim_start_matches('@').to_lowercase();
    let from = address(&said.from).ok_or_else(|| invalid("from", "an address"))?;
    let bounces_to = if said.bounces_to.trim().is_empty() { Some(from.clone()) } else { address(&said.bounces_to) };
    let mut new = MailSettings {
        host: plain(&said.host),
        port: Some(said.port).filter(|port| *port > 0).unwrap_or(match (said.unencrypted, said.tls_at_once) {
            (true, _) => 25,
            (_, true) => 465,
            _ => 587,
        }),
        ca_pem: without_marks(&said.ca_pem).trim().replace("\r\n", "\n"),
        account: said.account.trim().to_owned(),
        from: from.to_string(),
        bounces_to: bounces_to.ok_or_else(|| invalid("bounces_to", "an address"))?.to_string(),
        domains: said.domains.iter().map(|domain| plain(domain)).filter(|domain| !domain.is_empty()).collect(),
        after_seconds: if said.after_seconds == 0 { MAIL_AFTER_SECONDS } else { said.after_seconds },
        ..said
    };
    if new.domains.is_empty() {
        new.domains.push(from.domain().to_owned());
    }
    let checks = [
        (
            rustls::pki_types::ServerName::try_from(new.host.as_str()).is_ok(),
            "host",
            "a name or an address, without a port",
        ),
        (u16::try_from(new.port).is_ok(), "port", "1 to 65535"),
        (
            new.ca_pem.len() <= ADDRESS_CA_BYTES_MAX && holdfast_base::tls::trust::check_ca_pem(&new.ca_pem).is_ok(),
            "ca_pem",
            "certificates in PEM",
        ),
        (
            new.domains.iter().all(|domain| address(&format!("a@{domain}")).is_some()),
            "domains",
            "names such as corp.example",
        ),
        (!new.unencrypted || !new.tls_at_once, "tls_at_once", "false with unencrypted"),
        (!new.unencrypted || new.account.is_empty(), "account", "none, because a password is never sent without TLS"),
        (new.after_seconds <= 86_400, "after_seconds", "at most a day"),
    ];
    checks.into_iter().find(|check| !check.0).map_or(Ok(new), |(_, field, expected)| Err(invalid(field, expected)))
}

/// What became of one email on a connection that worked.
pub(super) enum Outcome {
    /// The server accepted it, or there was nothing left to send.
    Accepted,
    /// The server refused it for this recipient.
    Rejected(MailTrouble),
    /// The server cannot accept it now, or refuses the sender. It is tried again later.
    Postponed(MailTrouble),
}

impl Outcome {
    pub(super) fn trouble(self) -> Option<MailTrouble> {
        match self {
            Self::Accepted => None,
            Self::Rejected(trouble) | Self::Postponed(trouble) => Some(trouble),
        }
    }
}

/// A connection that is ready for mails.
pub(super) struct Smtp<'a> {
    connection: Connection,
    settings: &'a MailSettings,
}

impl<'a> Smtp<'a> {
    pub(super) fn open(
        MailRules { settings, secret, .. }: &'a MailRules,
        site: &str,
        timeout: Duration,
    ) -> Result<Self, MailTrouble> {
        let name = match url::Url::parse(site).ok().as_ref().and_then(url::Url::host) {
            Some(url::Host::Domain(name)) => name.to_owned(),
            Some(url::Host::Ipv4(address)) => format!("[{address}]"),
            Some(url::Host::Ipv6(address)) => format!("[IPv6:{address}]"),
            None => "[127.0.0.1]".to_owned(),
        };
        let mut connection = Connection::open(settings, &name, timeout)?;
        if !settings.account.is_empty() {
            connection.authenticate(&settings.account, Secret::as_text(secret.as_ref())).map_err(
                |error| match error {
                    SmtpError::Refused(reply) if reply.code >= 500 => Cause::AccountRefused.of(&reply),
                    other => other.into(),
                },
            )?;
        }
        Ok(Self { connection, settings })
    }

    /// Sends what `write` gives when the server is ready for it.
    pub(super) fn send(
        &mut self,
        to: &Address,
        write: &mut dyn FnMut() -> Option<Letter>,
    ) -> Result<Outcome, MailTrouble> {
        let Self { connection, settings } = self;
        let sender = address(&settings.bounces_to).map(|address| address.to_string()).unwrap_or_default();
        connection.command(&format!("MAIL FROM:<{sender}>"))?;
        let sent = connection.command(&format!("RCPT TO:<{to}>")).and_then(|()| match write() {
            Some(letter) => connection.data(&letter.bytes(&settings.from, &to.to_string())),
            None => connection.command("RSET"),
        });
        match sent {
            Ok(()) => Ok(Outcome::Accepted),
            Err(SmtpError::Refused(reply)) if reply.code >= 500 && !reply.concerns_sender() => {
                Ok(Outcome::Rejected(Cause::Refused.of(&reply)))
            }
            Err(error @ SmtpError::Refused(_)) => Ok(Outcome::Postponed(error.into())),
            Err(error) => Err(error.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_plain_addresses_are_accepted() {
        assert_eq!(address(" O'Brien+chat＠Corp.test").unwrap().to_string(), "O'Brien+chat@corp.test");
        let long = format!("{}@corp.test", "a".repeat(65));
        for wrong in
            ["a", "@corp.test", "a@", "a..b@corp.test", "a@corp..test", "a@-corp.test", "a@b@c", "a>\r\n@c", &long]
        {
            assert_eq!(address(wrong), None, "{wrong}");
        }
    }
}
