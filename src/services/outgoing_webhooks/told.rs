//! What programs are told, as JSON: `type`, `timestamp` and `data`, as "Standard Webhooks" recommends.
//!
//! - A message is told as it is when it is delivered. One that was deleted meanwhile is not told any more.
//! - Of people only what all who read the channel see.

use bytes::Bytes;
use holdfast_core::chat::hearing::At;
use holdfast_core::chat::{files, senders};
use holdfast_core::event::Message;
use holdfast_core::ids::{ChannelId, UserId, WebhookId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, Happened, Heard, Hears, Role};
use holdfast_core::view::{View, ViewError, ViewExt as _};
use serde::Serialize;

/// Something to be posted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Post {
    /// Its `webhook-id`.
    pub id: String,
    /// JSON.
    pub body: Bytes,
}

#[derive(Serialize)]
struct Envelope<'a, T> {
    r#type: &'a str,
    timestamp: String,
    data: T,
}

/// A person, a bot, or another program that writes.
#[derive(Serialize)]
struct Person {
    id: UserId,
    username: String,
    display_name: String,
    /// It is a program.
    bot: bool,
}

#[derive(Serialize)]
struct Place {
    id: ChannelId,
    name: String,
}

#[derive(Serialize)]
struct OfMessage {
    channel: Place,
    sender: Person,
    message: Message,
}

#[derive(Serialize)]
struct OfMember {
    channel: Place,
    user: Person,
}

#[derive(Serialize)]
struct Nothing {}

fn post(kind: &str, (id, at_ms): (String, u64), data: impl Serialize) -> Post {
    let at = i64::try_from(at_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    let timestamp = at.unwrap_or_default().to_string();
    // Our own shapes have string keys, so this does not fail.
    let body = serde_json::to_vec(&Envelope { r#type: kind, timestamp, data }).unwrap_or_default();
    Post { id, body: body.into() }
}

/// A post that only shows that posts arrive.
pub fn test(webhook: WebhookId, now_ms: u64) -> Post {
    post("test", (format!("{webhook}-test-{now_ms}"), now_ms), Nothing {})
}

/// What a sender is called: a person, a webhook or a command.
pub(crate) fn sender_name(view: &(impl View + ?Sized), id: UserId) -> Result<String, ViewError> {
    senders::name(view, id)
}

fn person(view: &(impl View + ?Sized), id: UserId) -> Result<Person, ViewError> {
    if let Some(row) = view.row::<rows::User>(Key::User(id))? {
        let (username, display_name) = (row.username.clone(), row.display_name.clone());
        return Ok(Person { id, username, display_name, bot: row.role() == Role::Bot });
    }
    Ok(Person { id, username: String::new(), display_name: senders::name(view, id)?, bot: true })
}

fn place(view: &(impl View + ?Sized), id: ChannelId) -> Result<Place, ViewError> {
    let row = view.row::<rows::Channel>(Key::Channel(id))?;
    Ok(Place { id, name: row.map(|row| row.name.clone()).unwrap_or_default() })
}

/// What a webhook posts of an event; `None`: it is not for it.
pub fn event(
    view: &(impl View + ?Sized),
    (webhook, spec): (WebhookId, &rows::OutgoingSpec),
    (at, heard): (At, &Heard),
) -> Result<Option<Post>, ViewError> {
    let hears = |what: Hears| spec.hears().any(|one| one == what);
    let what = heard.what();
    let wanted = match what {
        Happened::Sent => hears(Hears::Messages) || hears(Hears::Files),
        Happened::Edited | Happened::Deleted => hears(Hears::Changes),
        Happened::Joined | Happened::Left => hears(Hears::Members),
    };
    let channel = ChannelId(heard.channel);
    if !wanted || !spec.channels.contains(&heard.channel) {
        return Ok(None);
    }
    if matches!(what, Happened::Joined | Happened::Left) {
        let kind = if what == Happened::Joined { "member.joined" } else { "member.left" };
        let data = OfMember { channel: place(view, channel)?, user: person(view, UserId(heard.user))? };
        let id = format!("{webhook}-{}-{}", at.0, at.1);
        return Ok(Some(post(kind, (id, heard.at_ms), data)));
    }
    let stream = if heard.thread > 0 { ChannelId(heard.thread) } else { channel };
    let Some(row) = view.row::<rows::Message>(Key::Message(stream, heard.seq))? else { return Ok(None) };
    if row.deleted_ms > 0 && what != Happened::Deleted {
        return Ok(None);
    }
    let message = files::message(view, (stream, heard.seq), &row)?;
    let sender = person(view, message.sender_id)?;
    let kind = match what {
        Happened::Sent if hears(Hears::Files) && !message.files.is_empty() => "file.sent",
        Happened::Sent if hears(Hears::Messages) && is_meant(spec, &sender, &message) => "message.created",
        Happened::Sent => return Ok(None),
        Happened::Edited => "message.updated",
        _ => "message.deleted",
    };
    // The same also when it comes again out of a diverged tail.
    let id = format!("{webhook}-{}-{}", message.id, heard.version);
    let data = OfMessage { channel: place(view, channel)?, sender, message };
    Ok(Some(post(kind, (id, heard.at_ms), data)))
}

/// Whether a new message is one of those that the webhook is for. Where it waits for a word or a call, programs do not count: two of them would
/// answer each other for ever.
fn is_meant(spec: &rows::OutgoingSpec, sender: &Person, message: &Message) -> bool {
    if spec.words.is_empty() && spec.calls == 0 {
        return true;
    }
    let text = message.body.to_lowercase();
    let said = spec.words.iter().any(|word| text.contains(&word.to_lowercase()));
    let called = spec.calls > 0 && message.mentions.iter().any(|mention| mention.user_id.0 == spec.calls);
    !sender.bot && (said || called)
}

/// What somebody has typed behind a command.
pub struct Asked<'a> {
    /// The command.
    pub command: &'a rows::Slash,
    /// What stands behind it.
    pub text: &'a str,
    /// Who.
    pub user: UserId,
    /// The channel, and the thread if it was in one.
    pub place: (ChannelId, Option<ChannelId>),
    /// Where later answers go.
    pub response_url: String,
    /// When, in Unix milliseconds.
    pub at_ms: u64,
}

#[derive(Serialize)]
struct OfCommand<'a> {
    command: String,
    text: &'a str,
    user: Person,
    channel: Place,
    #[serde(skip_serializing_if = "Option::is_none")]
    thread_id: Option<ChannelId>,
    response_url: &'a str,
}

/// What the program is asked that answers a command.
pub fn asked(view: &(impl View + ?Sized), asked: &Asked<'_>) -> Result<Post, ViewError> {
    let name = asked.command.spec.as_ref().map(|spec| spec.name.as_str()).unwrap_or_default();
    let data = OfCommand {
        command: format!("/{name}"),
        text: asked.text,
        user: person(view, asked.user)?,
        channel: place(view, asked.place.0)?,
        thread_id: asked.place.1,
        response_url: &asked.response_url,
    };
    let id = format!("{}-{}", WebhookId(asked.command.id), uuid::Uuid::new_v4().simple());
    Ok(post("command", (id, asked.at_ms), data))
}
