//! Mail, for admins.

use crate::AdminState;
use axum::extract::State;
use holdfast_api::extract::{Admin, Auditor, IfMatch, Json};
use holdfast_api::{ApiError, App, Problem};
use holdfast_core::chat::notices;
use holdfast_core::command::{Command, UpdateMailRules};
use holdfast_core::rows::{MailRules, MailSettings, Secret};
use holdfast_services::notifications::mail::{RefusedMail, outcomes};
use holdfast_services::notifications::smtp::{self, MailTrouble};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// How mail is sent, and what became of it. The password is never told.
#[derive(Serialize, ToSchema)]
pub(crate) struct Mail {
    /// For `If-Match`.
    version: u64,
    settings: MailSettings,
    /// Why mails that are due have to wait.
    trouble: Option<MailTrouble>,
    /// When the mail server last took one, in Unix milliseconds.
    last_sent_ms: Option<u64>,
    refused: Vec<RefusedMail>,
}

fn shown(app: &AdminState) -> Result<axum::Json<Mail>, ApiError> {
    let (rules, (last_sent_ms, refused)) =
        (notices::mail_rules(app.node.projection())?, outcomes(app.node.projection())?);
    Ok(axum::Json(Mail {
        version: rules.version,
        settings: rules.settings.clone(),
        trouble: app.mailer.trouble(),
        last_sent_ms,
        refused,
    }))
}

/// How mail is sent, and what became of it.
#[utoipa::path(get, path = "/admin/mail", tag = "phones", security(("bearer" = [])),
    responses((status = 200, body = Mail), (status = "4XX", body = Problem)))]
pub(crate) async fn one(State(app): State<AdminState>, _auditor: Auditor) -> Result<axum::Json<Mail>, ApiError> {
    app.look(shown).await
}

/// How mail is to be sent.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MailBody {
    #[serde(deserialize_with = "holdfast_api::extract::object")]
    settings: MailSettings,
    /// The password at the mail server. Left out, it stays while host, port and authority do.
    secret: Option<String>,
    /// For a test: where it goes.
    to: Option<String>,
}

/// Says whether and how mail is sent.
#[utoipa::path(put, path = "/admin/mail", tag = "phones", request_body = MailBody, security(("bearer" = [])),
    params(("If-Match" = String, Header, description = "The version in quotes")),
    responses((status = 200, body = Mail), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    IfMatch(version): IfMatch,
    Json(body): Json<MailBody>,
) -> Result<axum::Json<Mail>, ApiError> {
    let (settings, secret) = (smtp::complete(body.settings)?, body.secret.as_deref().map(Secret::text));
    app.change((caller, Command::UpdateMailRules(UpdateMailRules { version, settings, secret })), shown).await
}

/// What became of a test.
#[derive(Serialize, ToSchema)]
pub(crate) struct MailTest {
    /// Null: the mail server has taken it.
    trouble: Option<MailTrouble>,
}

/// Sends a mail with these settings, without storing them.
#[utoipa::path(post, path = "/admin/mail/test", tag = "phones", request_body = MailBody, security(("bearer" = [])),
    responses((status = 200, body = MailTest), (status = "4XX", body = Problem)))]
pub(crate) async fn test(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<MailBody>,
) -> Result<axum::Json<MailTest>, ApiError> {
    let settings = smtp::complete(body.settings)?;
    let to = body.to.as_deref().and_then(smtp::address).ok_or_else(|| smtp::invalid("to", "an address"))?;
    let old = notices::mail_rules(app.node.projection())?;
    let secret = notices::secret_for(&settings, body.secret.as_deref().map(Secret::text).as_ref(), &old)?;
    let trouble = app
        .notifier(None)
        .try_mail(MailRules { settings, secret, ..MailRules::default() }, (caller.user(), to))
        .await?;
    Ok(axum::Json(MailTest { trouble }))
}
