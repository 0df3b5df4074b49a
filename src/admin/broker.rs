//! The settings of a broker, as the API takes and shows them.

use axum::http::StatusCode;
use holdfast_api::ApiError;
use holdfast_brokers::settings::{check_options, normalise_urls, uses_tls};
use holdfast_core::broker::{Broker, BrokerOptions};
use holdfast_core::rows::Secret;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::limits::{ADDRESS_CA_BYTES_MAX, BROKER_CREDENTIAL_BYTES_MAX};

/// A NATS, Redis or Valkey server.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BrokerSettings {
    /// `redis://host[:port][/db]` or `nats://host[:port]`; with TLS, `rediss://` or `tls://`. Commas separate the servers of a NATS
    /// cluster, or the Sentinels.
    url: String,
    /// The account.
    #[serde(default)]
    username: String,
    /// Its password, or a NATS token. Never returned. If absent, the stored one is kept while `url`, `username` and
    /// `sentinel_master` stay the same.
    #[serde(skip_serializing_if = "Option::is_none")]
    password: Option<String>,
    /// The CA certificates to trust, in PEM; empty for those of the machine.
    #[serde(default)]
    ca_pem: String,
    /// The client certificate and its chain, in PEM.
    #[serde(skip_serializing_if = "Option::is_none")]
    client_cert_pem: Option<String>,
    /// Its private key, in PEM. Never returned. If absent, the stored one is kept while `url` stays the same.
    #[serde(skip_serializing_if = "Option::is_none")]
    client_key_pem: Option<String>,
    /// The text of a NATS credentials file. Never returned.
    #[serde(skip_serializing_if = "Option::is_none")]
    credentials: Option<String>,
    /// Credentials are stored. Send it back to keep them, which needs the same `url`.
    #[serde(skip_serializing_if = "Option::is_none")]
    has_credentials: Option<bool>,
    /// The replicas of NATS streams: 1 to 5. By default 3 in a cluster. Existing streams are raised to it, never lowered.
    #[serde(skip_serializing_if = "Option::is_none")]
    replicas: Option<u32>,
    /// The size limit of each NATS stream: at least 40 MiB. Existing limits are raised to it, never lowered.
    #[serde(skip_serializing_if = "Option::is_none")]
    max_bytes: Option<u64>,
    /// The name under which Redis Sentinel monitors the primary. `url` then names the Sentinels.
    #[serde(skip_serializing_if = "Option::is_none")]
    sentinel_master: Option<String>,
    /// The account at the Sentinels.
    #[serde(skip_serializing_if = "Option::is_none")]
    sentinel_username: Option<String>,
    /// Its password. Never returned.
    #[serde(skip_serializing_if = "Option::is_none")]
    sentinel_password: Option<String>,
    /// A Sentinel password is stored. Send it back to keep it, which needs the same `url`.
    #[serde(skip_serializing_if = "Option::is_none")]
    has_sentinel_password: Option<bool>,
}

pub(crate) fn invalid(field: &'static str, detail: impl Into<String>) -> ApiError {
    ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "setting_invalid", "This setting cannot be used.")
        .with_field(field)
        .with_detail(detail)
}

fn trimmed(text: Option<&str>) -> &str {
    text.unwrap_or_default().trim_start_matches('\u{feff}').trim()
}

/// The secret that was given, or else the stored one if the request keeps it.
fn secret(field: &'static str, given: &str, keeps: bool, stored: Option<Secret>) -> Result<Option<Secret>, ApiError> {
    match given {
        "" if keeps && stored.is_none() => Err(invalid(field, format!("give `{field}`: none is stored for this URL"))),
        "" => Ok(stored.filter(|_| keeps)),
        _ => Ok(Some(Secret::text(given))),
    }
}

impl BrokerSettings {
    pub(crate) fn of(row: &Broker) -> Self {
        let (options, shown) = (row.options(), |text: String| Some(text).filter(|text| !text.is_empty()));
        Self {
            url: row.url.clone(),
            username: row.username.clone(),
            password: None,
            ca_pem: row.ca_pem.clone(),
            client_cert_pem: shown(options.client_cert_pem),
            client_key_pem: None,
            credentials: None,
            has_credentials: options.credentials.map(|_| true),
            replicas: options.replicas,
            max_bytes: options.max_bytes,
            sentinel_master: shown(options.sentinel_master),
            sentinel_username: shown(options.sentinel_username),
            sentinel_password: None,
            has_sentinel_password: options.sentinel_password.map(|_| true),
        }
    }

    /// `stored` has the same URL, so that no secret is used at a server for which it was not entered.
    fn options(&self, stored: BrokerOptions) -> Result<BrokerOptions, ApiError> {
        let sizes = [
            ("client_cert_pem", &self.client_cert_pem, ADDRESS_CA_BYTES_MAX),
            ("client_key_pem", &self.client_key_pem, ADDRESS_CA_BYTES_MAX),
            ("credentials", &self.credentials, ADDRESS_CA_BYTES_MAX),
            ("sentinel_master", &self.sentinel_master, BROKER_CREDENTIAL_BYTES_MAX),
            ("sentinel_username", &self.sentinel_username, BROKER_CREDENTIAL_BYTES_MAX),
            ("sentinel_password", &self.sentinel_password, BROKER_CREDENTIAL_BYTES_MAX),
        ];
        for (field, text, bytes_max) in sizes {
            if text.as_ref().is_some_and(|text| text.len() > bytes_max) {
                return Err(invalid(field, format!("`{field}` has at most {bytes_max} bytes")));
            }
        }
        let [certificate, key, credentials] =
            [&self.client_cert_pem, &self.client_key_pem, &self.credentials].map(|text| trimmed(text.as_deref()));
        let (password, keeps_password) =
            (self.sentinel_password.as_deref().unwrap_or_default(), self.has_sentinel_password == Some(true));
        Ok(BrokerOptions {
            client_cert_pem: certificate.to_owned(),
            client_key_pem: secret("client_key_pem", key, !certificate.is_empty(), stored.client_key_pem)?,
            credentials: secret("credentials", credentials, self.has_credentials == Some(true), stored.credentials)?,
            replicas: self.replicas,
            max_bytes: self.max_bytes,
            sentinel_master: trimmed(self.sentinel_master.as_deref()).to_owned(),
            sentinel_username: trimmed(self.sentinel_username.as_deref()).to_owned(),
            sentinel_password: secret("sentinel_password", password, keeps_password, stored.sentinel_password)?,
        })
    }

    pub(crate) fn row(self, default_scheme: &str, stored: Option<&Broker>) -> Result<Broker, ApiError> {
        let is_sentinel = !trimmed(self.sentinel_master.as_deref()).is_empty();
        let url = normalise_urls(&self.url, default_scheme, is_sentinel).map_err(|why| invalid("url", why))?;
        let (username, ca_pem) = (self.username.trim().to_owned(), trimmed(Some(&self.ca_pem)).to_owned());
        let stored = stored.filter(|old| old.url == url);
        let options = self.options(stored.map(Broker::options).unwrap_or_default())?;
        let kept = stored
            .filter(|old| old.username == username && options.credentials.is_none())
            .filter(|old| old.options().sentinel_master == options.sentinel_master)
            .map(|old| old.password.clone());
        let row = Broker {
            url,
            username,
            password: self.password.as_deref().map(Secret::text).or(kept).unwrap_or_default(),
            ca_pem,
            options: (options != BrokerOptions::default()).then(|| Box::new(options)),
        };
        check_options(&row).map_err(|(field, why)| invalid(field, why))?;
        holdfast_base::tls::trust::check_ca_pem(&row.ca_pem).map_err(|error| invalid("ca_pem", error.to_string()))?;
        let faults = [
            (row.ca_pem.len() > ADDRESS_CA_BYTES_MAX, "ca_pem", "give only the CA certificates of the broker"),
            (!row.ca_pem.is_empty() && !uses_tls(&row), "url", "a CA certificate needs a URL with rediss:// or tls://"),
            (row.username.len() > BROKER_CREDENTIAL_BYTES_MAX, "username", "the username is too long"),
            (row.password.bytes.len() > BROKER_CREDENTIAL_BYTES_MAX, "password", "the password is too long"),
            (!row.username.is_empty() && row.password.bytes.is_empty(), "password", "a username needs a password"),
        ];
        faults
            .into_iter()
            .find(|(is_wrong, ..)| *is_wrong)
            .map_or(Ok(row), |(_, field, detail)| Err(invalid(field, detail)))
    }
}
