//! Messages that others have links to, in short. What one may not read is left out like what does not exist.

use std::str::FromStr;

use axum::extract::State;
use holdfast_core::access::Readable;
use holdfast_core::chat::extras;
use holdfast_core::event::Quote;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{View, ViewError, ViewExt};
use holdfast_store::node::Node;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::extract::{Authed, Params};
use crate::limits::LINKED_MESSAGES_MAX;
use crate::page::List;
use crate::{ApiError, Problem};

/// Which messages.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct LinkedParams {
    /// Up to 70 places with commas between them: `CHANNEL-SEQ` for a message, `CHANNEL-SEQ-REPLY` for a reply in its thread.
    #[serde(default)]
    at: String,
}

/// A message that others have links to.
#[derive(Serialize, ToSchema)]
pub(crate) struct Linked {
    /// The place that was asked for.
    at: String,
    /// The message as it is now.
    message: Quote,
    /// The conversation whose members read it.
    #[schema(value_type = String)]
    channel_id: ChannelId,
    /// When it was written, in Unix milliseconds.
    created_ms: u64,
    /// Its text was changed.
    edited: bool,
}

/// Where a message stands, as a link says it.
#[derive(Clone, Copy)]
struct Spot {
    channel: ChannelId,
    seq: u64,
    reply: Option<u64>,
}

impl FromStr for Spot {
    type Err = ApiError;

    fn from_str(text: &str) -> Result<Self, ApiError> {
        let numbers: Option<Vec<u64>> = text.split('-').map(|number| number.parse().ok()).collect();
        match numbers.as_deref() {
            Some([channel, seq]) => Ok(Self { channel: ChannelId(*channel), seq: *seq, reply: None }),
            Some([channel, seq, reply]) => Ok(Self { channel: ChannelId(*channel), seq: *seq, reply: Some(*reply) }),
            _ => Err(ApiError::invalid_query(format!("at has {text:?}, which is no place of a message"))),
        }
    }
}

/// The message there; `None`: there is none, or this person may not read it.
fn look<V: View>(view: &V, readable: &mut Readable<'_, V>, spot: Spot) -> Result<Option<Linked>, ViewError> {
    let Some(channel) = readable.channel(spot.channel)? else { return Ok(None) };
    let mut place = (spot.channel, spot.seq);
    let mut at = format!("{}-{}", spot.channel, spot.seq);
    if let Some(reply) = spot.reply {
        let Some(thread) = view.row::<rows::Reference>(Key::ThreadAt(place.0, place.1))? else { return Ok(None) };
        place = (ChannelId(thread.id), reply);
        at = format!("{at}-{reply}");
    }
    let Some(row) = view.row::<rows::Message>(Key::Message(place.0, place.1))? else { return Ok(None) };
    let message = extras::in_short(view, place, &row)?;
    let edited = row.edited_ms > 0;
    Ok(Some(Linked { at, message, channel_id: ChannelId(channel.id), created_ms: row.created_ms, edited }))
}

/// Messages that others have links to, in short: those that one may read, as they are now. The rest is left out.
#[utoipa::path(get, path = "/linked", tag = "messages", params(LinkedParams), security(("bearer" = [])),
    responses((status = 200, body = List<Linked>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(node): State<Node>,
    user: Authed,
    Params(params): Params<LinkedParams>,
) -> Result<axum::Json<List<Linked>>, ApiError> {
    let places = params.at.split(',').filter(|place| !place.is_empty());
    let spots: Vec<Spot> = places.map(Spot::from_str).collect::<Result<_, _>>()?;
    if spots.len() > LINKED_MESSAGES_MAX {
        return Err(ApiError::invalid_query(format!("at has more than {LINKED_MESSAGES_MAX} places")));
    }
    let view = node.projection();
    let mut readable = Readable::new(view, (user.id(), user.role()));
    let mut items = Vec::new();
    for spot in spots {
        items.extend(look(view, &mut readable, spot)?);
    }
    Ok(axum::Json(List { items }))
}
