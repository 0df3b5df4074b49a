//! What follows for the overview from how the company's directories and its mail server are.

use holdfast_api::App;
use holdfast_core::access;
use holdfast_core::assistants::{accounts, settings};
use holdfast_core::chat::directories;
use holdfast_core::chat::{audit_log, outgoing, sessions, sponsors};
use holdfast_core::ids::ChannelId;
use holdfast_core::ids::WebhookId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::Direction;
use holdfast_core::view::ViewError;
use holdfast_core::view::ViewExt as _;
use holdfast_services::directory::{Cause, DirectoryState};
use holdfast_services::notifications::mail;

use super::finding::{Finding, FindingCode};
use crate::AdminState;

/// The findings of all directories.
pub(crate) fn of_directories(app: &App) -> Result<Vec<Finding>, ViewError> {
    let mut all = Vec::new();
    for directory in directories::all(app.node.projection())? {
        let DirectoryState { trouble, warnings, standby_trouble, held, moved, waiting, .. } =
            app.directories.state(directory.id);
        let name = &directory.settings.name;
        let mut found = |code, text: String, since_ms| all.push(Finding::new(code, text).about([name]).since(since_ms));
        if let Some(trouble) = trouble {
            let is_refused = trouble.code == Cause::AccountRefused;
            let code = if is_refused { FindingCode::DirectoryAccountRefused } else { FindingCode::DirectoryFailing };
            let text = format!(
                "This machine cannot use the directory {name}; signed-in users stay signed in. {}",
                trouble.detail
            );
            found(code, text, Some(trouble.since_ms));
        } else if let Some(trouble) = standby_trouble {
            let text = format!(
                "After a failover the people of {name} could not sign in: the standby cannot use it. {}",
                trouble.detail
            );
            found(FindingCode::DirectoryStandby, text, Some(trouble.since_ms));
        }
        for warning in warnings {
            found(FindingCode::DirectoryStatusHidden, format!("{name}: {}", warning.detail), None);
        }
        if !held.is_empty() {
            let text = format!(
                "{} people are missing in {name} at once, so none of them is disabled. Confirm it if they have left.",
                held.len()
            );
            found(FindingCode::DirectoryHeld, text, None);
        }
        if moved.len() + waiting.len() > 0 {
            let (waiting, moved) = (waiting.len(), moved.len());
            let text = format!(
                "People of {name} cannot sign in: {waiting} whose name another account has, {moved} outside the base."
            );
            found(FindingCode::DirectoryPeople, text, None);
        }
    }
    Ok(all)
}

/// The findings of mail.
pub(super) fn of_mail(app: &AdminState) -> Result<Vec<Finding>, ViewError> {
    let failing = app.mailer.trouble().map(|trouble| {
        let text = format!(
            "The mail server is not accepting email ({}). It is sent once the server recovers.",
            trouble.detail
        );
        Finding::new(FindingCode::MailFailing, text).since(Some(trouble.since_ms))
    });
    let (_, refused) = mail::outcomes(app.node.projection())?;
    let refused = (!refused.is_empty()).then(|| {
        let text = "The mail server rejected email to some people. Its responses are shown in the email settings.";
        Finding::new(FindingCode::MailRefused, text).about(refused.into_iter().map(|one| one.username))
    });
    Ok(failing.into_iter().chain(refused).collect())
}

/// The finding of the change feed's broker.
pub(super) fn of_feed(app: &AdminState) -> Result<Vec<Finding>, ViewError> {
    let (feed, lag) =
        (holdfast_core::feed::state(app.node.projection())?, crate::feed::lag_seconds(app.node.projection())?);
    let cause = if feed.push.error.is_empty() { "the broker is too slow" } else { &feed.push.error };
    let text =
        format!("The change feed is {lag} s behind ({cause}). Events are kept for {} days.", feed.settings.keep_days);
    Ok(Vec::from_iter((lag > crate::limits::FEED_BEHIND_SECONDS).then(|| Finding::new(FindingCode::FeedBehind, text))))
}

/// The finding of the media port.
pub(super) fn of_calls(app: &AdminState) -> Vec<Finding> {
    Vec::from_iter(app.calls.port.failure().map(|(listen, error)| {
        let text = format!("Calls fail on this node: the media port {listen} cannot be opened ({error}).");
        Finding::new(FindingCode::CallsPort, text).about([&listen.to_string()])
    }))
}

/// The finding of the syslog server.
pub(super) fn of_syslog(app: &AdminState) -> Result<Vec<Finding>, ViewError> {
    let host = audit_log::syslog(app.node.projection())?.host_name().to_owned();
    let failing = app.syslog.error().map(|error| {
        let text = format!(
            "The syslog server {host} does not take the audit log ({}). The records are sent once it recovers.",
            error.detail
        );
        Finding::new(FindingCode::SyslogFailing, text).about([&host]).since(Some(error.since_ms))
    });
    Ok(failing.into_iter().collect())
}

/// The finding of bots, apps and webhooks whose sponsor has lost access. Incoming webhooks of private channels are their managers' to take over.
pub(super) fn of_integrations(app: &App) -> Result<Vec<Finding>, ViewError> {
    let (view, mut names) = (app.node.projection(), Vec::new());
    for (id, bot) in sponsors::bots(view)? {
        if !sponsors::is_admin(view, bot.creator)? && !sessions::of_user(view, id)?.is_empty() {
            names.extend(view.row::<rows::User>(Key::User(id))?.map(|user| user.display_name.clone()));
        }
    }
    for row in holdfast_core::chat::apps::all(view)? {
        let key = view.row::<rows::AppKey>(Key::AppKey(row.id))?.unwrap_or_default();
        if !key.hash.is_empty() && !sponsors::is_admin(view, key.sponsor)? {
            names.push(row.settings.name.clone());
        }
    }
    for webhook in outgoing::all(view)?.iter().filter(|webhook| !webhook.off) {
        if !sponsors::paused_channels(view, webhook)?.is_empty() {
            names.extend(webhook.spec.as_ref().map(|spec| spec.name.clone()));
        }
    }
    let all = Key::Webhook(WebhookId(0))..=Key::Webhook(WebhookId(u64::MAX));
    for (_, webhook) in view.rows::<rows::Webhook>(all, Direction::Up, usize::MAX)? {
        let id = ChannelId(webhook.channel);
        let is_open = access::known_channel(view, id, access::Viewer::Staff)?.is_some_and(|row| !row.archived);
        if is_open && !webhook.token_hash.is_empty() && !sponsors::has_access(view, webhook.creator, id)? {
            names.push(webhook.name.clone());
        }
    }
    let text = format!(
        "These integrations are paused, because the user who set them up has lost access: {}. Create a new token for a bot or app, or a new address \
         for an incoming webhook, or save an outgoing webhook again.",
        names.join(", ")
    );
    Ok((!names.is_empty())
        .then(|| Finding::new(FindingCode::IntegrationsPaused, text).about(names))
        .into_iter()
        .collect())
}

/// The finding of assistants and desks with a knowledge channel whose sponsor has lost access.
pub(super) fn of_knowledge(app: &App) -> Result<Vec<Finding>, ViewError> {
    let (view, mut names) = (app.node.projection(), Vec::new());
    for (assistant, user) in accounts::enabled(view)? {
        for named in &assistant.knowledge {
            if settings::allows_ai(view, ChannelId(named.channel))? && !settings::is_active(view, *named)? {
                names.push(user.display_name.clone());
                break;
            }
        }
    }
    let text = format!(
        "These assistants or help desks have paused knowledge channels, because the administrator who published them has lost access: {}. \
         An administrator who manages the channels can save them again. Otherwise remove the paused channels.",
        names.join(", ")
    );
    Ok(Vec::from_iter((!names.is_empty()).then(|| Finding::new(FindingCode::KnowledgePaused, text).about(names))))
}
