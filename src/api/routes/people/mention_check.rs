//! Tells a writer which mentions of a text would reach nobody. It sends nothing.

use axum::extract::State;
use holdfast_core::access::Circle;
use holdfast_core::chat::pictures;
use holdfast_core::event::User;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows;
use holdfast_core::view::ViewExt as _;
use holdfast_services::actions::mentions::{self, ChosenMention, Text, UnreachedReason};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::{Authed, Json, Place};
use crate::routes::conversations::channels::{readable, refused};
use crate::{ApiError, App, Problem, limits};

/// A text as it would be sent.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MentionCheck {
    /// Markdown.
    body: String,
    /// The people whom the writer chose for names in the text.
    #[serde(default)]
    mentions: Vec<ChosenMention>,
}

/// A mention that reaches nobody.
#[derive(Serialize, ToSchema)]
pub(crate) struct UnreachedMention {
    /// The name as it stands in the text.
    name: String,
    /// Why.
    reason: UnreachedReason,
    /// The people who have that name; empty for a department.
    users: Vec<User>,
}

/// What the mentions of a text would do.
#[derive(Serialize, ToSchema)]
pub(crate) struct MentionReport {
    /// Those that reach nobody, in the order of the text.
    unreached: Vec<UnreachedMention>,
}

/// The mentions of a text that would reach nobody in this channel or thread. Guests learn nothing of people they do not know.
#[utoipa::path(post, path = "/channels/{channel_id}/mentions/check", tag = "messages", request_body = MentionCheck,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = MentionReport), (status = "4XX", body = Problem)))]
pub(crate) async fn check(
    State(app): State<App>,
    asking: Authed,
    Place(channel): Place<ChannelId>,
    Json(body): Json<MentionCheck>,
) -> Result<axum::Json<MentionReport>, ApiError> {
    readable(&app, &asking, channel)?;
    if body.body.len() > limits::MESSAGE_BYTES_MAX {
        return Err(refused(RefusalCode::MessageTooLong));
    }
    let work = move |app: &App| {
        let view = app.node.projection();
        let circle = Circle::of(view, &asking.identity.user)?;
        let text = Text { channel, writer: Some(asking.id()), body: &body.body, chosen: &body.mentions };
        let mut unreached = Vec::new();
        for one in mentions::resolve(&app.names, &app.node, text)?.unreached {
            let mut users = Vec::new();
            for id in one.users.into_iter().filter(|id| circle.has(*id)) {
                let Some(row) = view.row::<rows::User>(Key::User(id))? else { continue };
                users.push(pictures::user(view, &row)?);
            }
            if circle == Circle::All || !users.is_empty() || one.reason == UnreachedReason::ManagersOnly {
                unreached.push(UnreachedMention { name: one.name, reason: one.reason, users });
            }
        }
        Ok(MentionReport { unreached })
    };
    app.look(work).await.map(axum::Json)
}
