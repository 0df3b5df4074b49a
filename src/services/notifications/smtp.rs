//! The company's mail server. Must never get a password or a mail without TLS. Blocks.

use std::error::Error as _;
use std::io;
use std::time::Duration;

use axum::http::StatusCode;
use holdfast_base::clock::now_ms;
use holdfast_base::input::{half_width, without_marks};
use holdfast_core::rows::{MailRules, MailSettings, Secret};
use lettre::Address;
use lettre::transport::smtp::Error;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS};
use lettre::transport::smtp::client::{Certificate, CertificateStore, SmtpConnection, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt, Rset};
use lettre::transport::smtp::extension::ClientId;
use serde::Serialize;
use utoipa::ToSchema;

use super::letter::Letter;
use crate::actions::ApiError;
use crate::limits::{ADDRESS_CA_BYTES_MAX, MAIL_AFTER_SECONDS, MAIL_STEP_SECONDS};

/// What kind of trouble it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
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
#[derive(Clone, Debug, Serialize, ToSchema)]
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
    fn of(self, said: &dyn std::fmt::Display) -> MailTrouble {
        MailTrouble {
            code: self,
            detail: said.to_string().chars().filter(|c| !c.is_control()).take(300).collect(),
            since_ms: now_ms(),
        }
    }
}

impl From<Error> for MailTrouble {
    fn from(error: Error) -> Self {
        match error.source().and_then(|inner| inner.downcast_ref::<io::Error>()).map(io::Error::kind) {
            Some(io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut) => {
                Cause::Timeout.of(&format!("silent for {MAIL_STEP_SECONDS} s"))
            }
            Some(io::ErrorKind::InvalidData) => Cause::Tls.of(&error),
            _ if error.is_tls() || error.is_client() => Cause::Tls.of(&error),
            _ if error.is_permanent() => Cause::Refused.of(&error),
            _ if error.is_transient() => Cause::Deferred.of(&error),
            _ => Cause::Unreachable.of(&error),
        }
    }
}

/// An address as somebody typed it, if it is a plain one: none that a server would pass on to another domain.
pub fn address(typed: &str) -> Option<Address> {
    let text = half_width(typed);
    let (name, domain) = text.trim().split_once('@')?;
    let is_plain = name.chars().chain(domain.chars()).all(|c| c.is_ascii_alphanumeric() || "._-+'=&".contains(c));
    Address::new(name, domain.to_ascii_lowercase()).ok().filter(|_| is_plain)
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
        port: Some(said.port).filter(|port| *port > 0).unwrap_or(if said.tls_at_once { 465 } else { 587 }),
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
        (new.after_seconds <= 86_400, "after_seconds", "at most a day"),
    ];
    checks.into_iter().find(|check| !check.0).map_or(Ok(new), |(_, field, expected)| Err(invalid(field, expected)))
}

/// A connection that is ready for mails.
pub(super) struct Smtp<'a> {
    connection: SmtpConnection,
    settings: &'a MailSettings,
}

impl<'a> Smtp<'a> {
    pub(super) fn open(MailRules { settings, secret, .. }: &'a MailRules, site: &str) -> Result<Self, MailTrouble> {
        let mut tls = TlsParameters::builder(settings.host.clone());
        if !settings.ca_pem.is_empty() {
            tls = tls
                .certificate_store(CertificateStore::None)
                .add_root_certificate(Certificate::from_pem(settings.ca_pem.as_bytes())?);
        }
        let name = match url::Url::parse(site).ok().as_ref().and_then(url::Url::host) {
            Some(url::Host::Domain(name)) => ClientId::Domain(name.to_owned()),
            Some(url::Host::Ipv4(address)) => ClientId::Ipv4(address),
            _ => ClientId::default(),
        };
        let (tls, server, patience) =
            (tls.build_rustls()?, (&*settings.host, settings.port as u16), Duration::from_secs(MAIL_STEP_SECONDS));
        let mut connection =
            SmtpConnection::connect(server, Some(patience), &name, settings.tls_at_once.then_some(&tls), None)?;
        if !settings.tls_at_once {
            connection.starttls(&tls, &name)?;
        }
        if !settings.account.is_empty() {
            let credentials = Credentials::new(settings.account.clone(), Secret::as_text(secret.as_ref()).to_owned());
            let refused = |error: Error| {
                if error.is_permanent() || error.is_client() { Cause::AccountRefused.of(&error) } else { error.into() }
            };
            connection.auth(DEFAULT_MECHANISMS, &credentials).map_err(refused)?;
        }
        Ok(Self { connection, settings })
    }

    /// Sends what `write` gives when the server is ready for it. The inner error is of this mail alone.
    pub(super) fn send(
        &mut self,
        to: &Address,
        write: &mut dyn FnMut() -> Option<Letter>,
    ) -> Result<Result<(), MailTrouble>, MailTrouble> {
        let Self { connection, settings } = self;
        connection.command(Mail::new(address(&settings.bounces_to), Vec::new()))?;
        let sent = connection.command(Rcpt::new(to.clone(), Vec::new())).and_then(|_| match write() {
            Some(letter) => {
                connection.command(Data).and_then(|_| connection.message(&letter.bytes(&settings.from, to.as_ref())))
            }
            None => connection.command(Rset),
        });
        match sent {
            Err(error) if error.status().is_none() => Err(error.into()),
            sent => Ok(sent.map(drop).map_err(MailTrouble::from)),
        }
    }
}

impl Drop for Smtp<'_> {
    fn drop(&mut self) {
        // The goodbye is a courtesy.
        drop(self.connection.set_timeout(Some(Duration::from_secs(1))));
        self.connection.abort();
    }
}
