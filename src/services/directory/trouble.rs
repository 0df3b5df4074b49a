//! What goes wrong with a directory, for admins; and what people hear who wanted to sign in.

use axum::http::StatusCode;
use holdfast_base::clock::now_ms;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::actions::ApiError;

/// What kind of trouble it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[expect(missing_docs, reason = "the manual describes each code")]
pub enum Cause {
    Unreachable,
    Timeout,
    Certificate,
    NoTls,
    AccountRefused,
    SizeLimit,
    BaseMissing,
    GroupMissing,
    Nobody,
    TooMuch,
    IssuerDiffers,
    TlsHandshake,
    Unavailable,
    Signature,
    #[serde(other)]
    Broken,
}

/// Why a directory cannot be used.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = DirectoryTrouble)]
pub struct Trouble {
    /// Stable, for programs and translations.
    #[schema(inline)]
    pub code: Cause,
    /// What happened and what to do, in English.
    pub detail: String,
    /// Since when, in Unix milliseconds.
    pub since_ms: u64,
}

impl Cause {
    /// The trouble, with what is known of this case.
    pub(super) fn of(self, said: impl std::fmt::Display) -> Trouble {
        self.told(&said.to_string())
    }

    fn told(self, said: &str) -> Trouble {
        let (what, help) = match self {
            Self::Unreachable => ("The directory cannot be reached", "Check its address, DNS and the firewall."),
            Self::Timeout => ("The directory did not respond in time", "See whether it runs, and check the firewall."),
            // Their explanations come with advice.
            Self::Certificate => ("Its certificate is not trusted", ""),
            Self::TlsHandshake => ("No encrypted connection could be established", ""),
            Self::Unavailable => ("The directory is busy or unavailable", "Check its log, or enter a second server."),
            Self::Signature => (
                "Its ID tokens cannot be verified",
                "Give the client a signing key at the provider, such as RSA with 2048 bits for RS256.",
            ),
            Self::NoTls => (
                "The directory does not offer TLS on this port",
                "Use ldaps:// with port 636, or give it a certificate for StartTLS.",
            ),
            Self::AccountRefused => {
                ("The directory refused the service account", "Check name and password, and whether they have expired.")
            }
            Self::SizeLimit => (
                "The directory returned only some of its entries",
                "Lift the limit of the service account. OpenLDAP: limits dn.exact=\"ACCOUNT\" size.prtotal=unlimited",
            ),
            Self::BaseMissing => {
                ("The base DN does not exist", "Check the base, and that the service account may read it.")
            }
            Self::GroupMissing => {
                ("A group cannot be read", "Choose it again if it was renamed, or let the service account read it.")
            }
            Self::Nobody => {
                ("No users were found", "Check base, filter and attributes, and what the service account may read.")
            }
            Self::TooMuch => ("The directory returned too much data", "Narrow the base or the filter."),
            Self::IssuerDiffers => ("The provider reports a different issuer", "Enter it exactly as reported."),
            Self::Broken => ("The response is invalid", "Check the directory's log."),
        };
        let said: String = said.chars().filter(|c| !c.is_control()).take(500).collect();
        let detail = format!("{what} ({}). {help}", said.trim()).trim_end().to_owned();
        Trouble { code: self, detail, since_ms: now_ms() }
    }
}

impl Trouble {
    /// The answer to an admin, who may know why.
    pub(crate) fn explained(self) -> ApiError {
        let detail = self.detail.clone();
        ApiError::from(self).with_detail(detail)
    }
}

impl From<Trouble> for ApiError {
    fn from(trouble: Trouble) -> Self {
        tracing::warn!(why = trouble.detail, "a directory cannot be asked");
        let title = "The company directory is not responding. Try again later.";
        Self::new(StatusCode::SERVICE_UNAVAILABLE, "directory_unavailable", title)
            .with_hint("`holdfast directory list` says why")
    }
}

/// Why somebody does not get in although the directory works.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Denial {
    Wrong,
    Expired,
    /// For so many seconds, if that is known.
    Locked(Option<u64>),
    Disabled,
    NotAllowed,
    NameTaken,
    EmailTaken,
    Ambiguous,
}

impl From<Denial> for ApiError {
    fn from(denial: Denial) -> Self {
        let (status, code, title) = match denial {
            Denial::Wrong => return Self::login_failed(),
            Denial::Disabled => return crate::auth::AuthError::Disabled.into(),
            Denial::Expired => (
                StatusCode::FORBIDDEN,
                "password_expired",
                "Your password has expired. Change it in the company directory.",
            ),
            Denial::Locked(_) => (
                StatusCode::TOO_MANY_REQUESTS,
                "directory_locked",
                "Too many incorrect passwords: this account is temporarily locked.",
            ),
            Denial::NotAllowed => {
                (StatusCode::FORBIDDEN, "directory_not_allowed", "You are not allowed to sign in to this server.")
            }
            Denial::NameTaken => (
                StatusCode::CONFLICT,
                "directory_name_taken",
                "Another account has your username. Ask an admin to link yours.",
            ),
            Denial::EmailTaken => (
                StatusCode::CONFLICT,
                "directory_email_taken",
                "An existing account has your email address. Ask an admin to link it.",
            ),
            Denial::Ambiguous => {
                (StatusCode::CONFLICT, "directory_ambiguous", "Several users have this name: enter DOMAIN\\name.")
            }
        };
        let error = Self::new(status, code, title);
        if let Denial::Locked(Some(seconds)) = denial { error.with_retry(seconds) } else { error }
    }
}
