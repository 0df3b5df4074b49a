//! Finds the sources of an answer. Automatic messages are never sources.

use std::collections::HashSet;
use std::sync::Arc;

use holdfast_api::{ApiError, App};
use holdfast_core::access;
use holdfast_core::assistants::row::Source;
use holdfast_core::assistants::scope::Scope;
use holdfast_core::assistants::{accounts, cases};
use holdfast_core::chat::{extras, senders, threads};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows;
use holdfast_core::view::{View, ViewError, ViewExt as _};
use holdfast_search::{SourceHit, SourceQuery};

use crate::failure::Failure;
use crate::job::Job;
use crate::limits::{HITS, PASSAGES, QUERY_CHARS_MAX, RECENT_MESSAGES, SOURCE_CHARS_MAX};
use crate::material::{self, Material};
use crate::prompt::{Builder, Prompt, shorten};
use crate::{Assistants, embedding, history};

pub(crate) type Place = (ChannelId, u64);

const EXPANSION_RULES: &str = "Do not answer the last question. Write one line of keywords to search a team chat for its answer: \
    its subject, also if only earlier turns name it, and common synonyms, each in both Chinese and English. Write nothing else.";

pub(crate) fn is_written_by_person(view: &dyn View, place: Place) -> bool {
    let has_no_answer = || {
        let transcript = view.row::<rows::Transcript>(Key::Transcript(place.0, place.1));
        transcript.is_ok_and(|row| row.iter().flat_map(|row| &row.entries).all(|entry| !entry.ai))
    };
    extras::of_message(view, place).is_ok_and(|row| row.is_none_or(|row| row.automatic.is_none() && has_no_answer()))
}

/// Whether a search may return a message. A question to an assistant would match its repetition best, and crowd out the answer.
pub(crate) fn is_findable(view: &dyn View, place: Place) -> bool {
    let is_question = || {
        let mut addressees = Vec::from_iter(
            extras::of_message(view, place)?
                .iter()
                .flat_map(|row| &row.calls)
                .flat_map(|calls| &calls.people)
                .map(|one| one.user),
        );
        let channel = view.row::<rows::Channel>(Key::Channel(place.0))?;
        addressees.extend(channel.iter().filter(|row| !row.is_group()).flat_map(|row| &row.direct));
        let sender = message(view, place)?.sender;
        let mut asks = cases::get(view, place.0)?.is_some_and(|case| case.visitor == sender);
        for user in addressees {
            asks |= accounts::get(view, user)?.is_some();
        }
        Ok::<_, ApiError>(asks && files(view, place)?.files.is_empty())
    };
    is_written_by_person(view, place) && matches!(is_question(), Ok(false))
}

/// Whether a message only greets or thanks, and has no file or quote.
pub(crate) fn is_courtesy(view: &dyn View, place: Place) -> bool {
    let check = || {
        let extras = extras::of_message(view, place)?.unwrap_or_default();
        let mut text = message(view, place)?.body.clone();
        for called in extras.calls.iter().flat_map(|calls| &calls.people) {
            text = text.replace(&format!("@{}", called.name), "");
        }
        Ok::<_, ApiError>(extras.quote == 0 && files(view, place)?.files.is_empty() && crate::desk::is_courtesy(&text))
    };
    matches!(check(), Ok(true))
}

/// The name of a message's author, and of whoever forwarded it.
pub(crate) fn author(view: &dyn View, place: Place, row: &rows::Message) -> Result<String, ViewError> {
    let sender = senders::name(view, UserId(row.sender))?;
    match extras::of_message(view, place)?
        .and_then(|extras| extras.forwarded)
        .filter(|from| ![0, row.sender].contains(&from.sender))
    {
        Some(from) => Ok(format!("{} (forwarded by {sender})", senders::name(view, UserId(from.sender))?)),
        None => Ok(sender),
    }
}

/// The latest replies in a message's thread, oldest first.
pub(crate) fn replies(view: &dyn View, root: Place, count: usize) -> Result<Vec<Place>, ViewError> {
    let Some(thread) = threads::of_message(view, root)? else { return Ok(Vec::new()) };
    Ok((thread.last_seq.saturating_sub(count as u64) + 1..=thread.last_seq).map(|seq| (thread.id, seq)).collect())
}

/// The messages that give the hits their meaning: first their threads, then those next to them.
fn neighbours(view: &dyn View, hits: &[SourceHit]) -> Result<Vec<Place>, ViewError> {
    let mut places = Vec::new();
    for hit in hits {
        places.extend(threads::root(view, hit.stream)?.map(|root| (root.channel_id, root.seq)));
        places.extend(replies(view, (hit.stream, hit.seq), PASSAGES)?);
    }
    places.extend(
        hits.iter()
            .filter(|hit| hit.file.is_none())
            .flat_map(|hit| [(hit.stream, hit.seq - 1), (hit.stream, hit.seq + 1)]),
    );
    places.retain(|place| is_findable(view, *place));
    Ok(places)
}

/// A message that must still exist.
pub(crate) fn message(view: &dyn View, (stream, seq): Place) -> Result<Arc<rows::Message>, ApiError> {
    let row = view.row::<rows::Message>(Key::Message(stream, seq))?.filter(|row| row.deleted_ms == 0);
    Ok(row.ok_or(Refusal::from(RefusalCode::MessageNotFound))?)
}

pub(crate) fn files(view: &dyn View, (stream, seq): Place) -> Result<Arc<rows::Files>, ViewError> {
    Ok(view.row(Key::Files(stream, seq))?.unwrap_or_default())
}

/// How a prompt names the conversation of a stream.
pub(crate) fn channel_label(view: &dyn View, stream: ChannelId) -> Result<String, ViewError> {
    let channel = access::find_stream(view, stream)?.map(|found| found.channel).unwrap_or_default();
    Ok(match &*channel.name {
        _ if cases::get(view, ChannelId(channel.id))?.is_some() => "a help desk case".to_owned(),
        "" if channel.is_group() => "a group message".to_owned(),
        "" => "a direct message".to_owned(),
        name => format!("#{name}"),
    })
}

/// A message's text. The body of a long forwarded chat history has only its start.
pub(crate) fn whole_body(view: &dyn View, place: Place, row: &rows::Message) -> Result<String, ViewError> {
    if row.body.ends_with('…')
        && let Some(transcript) = view.row::<rows::Transcript>(Key::Transcript(place.0, place.1))?
    {
        let line =
            |entry: &rows::TranscriptEntry| format!("\n{}: {}", entry.sender_name, entry.body.replace('\n', "\n  "));
        return Ok(format!("[Chat history]{}", transcript.entries.iter().map(line).collect::<String>()));
    }
    Ok(row.body.clone())
}

/// A message as a source: its text, or the names of its files.
pub(crate) fn read(view: &dyn View, (stream, seq): Place) -> Result<Option<SourceHit>, ViewError> {
    let row = view.row::<rows::Message>(Key::Message(stream, seq))?;
    let Some(message) = row.filter(|row| row.deleted_ms == 0 && is_written_by_person(view, (stream, seq))) else {
        return Ok(None);
    };
    let mut text = whole_body(view, (stream, seq), &message)?;
    if text.trim().is_empty() {
        text = files(view, (stream, seq))?.files.iter().map(|file| &*file.name).collect::<Vec<_>>().join(", ");
    }
    Ok((!text.is_empty()).then_some(SourceHit { stream, seq, message, file: None, text }))
}

pub(crate) fn source_of(view: &dyn View, hit: &SourceHit) -> Result<Source, ViewError> {
    let file = match &hit.file {
        Some((index, _)) => files(view, (hit.stream, hit.seq))?.files.get(*index).and_then(Source::file_tag),
        None => None,
    };
    Ok(Source { file, ..Source::of(hit.stream, hit.seq, &hit.message) })
}

/// What is searched for.
pub(crate) struct Query {
    pub(crate) place: Place,
    pub(crate) text: String,
    /// The model's identity and the vector.
    pub(crate) embedding: Option<(String, Vec<f32>)>,
}

impl Query {
    pub(crate) async fn of(service: &Assistants, place: Place) -> Result<Self, ApiError> {
        let mut text = message(service.view(), place)?.body.clone();
        // "Try again" means the question that failed.
        for failed in history::exchanges(service.view(), place)?.iter().take_while(|one| !one.is_answered()) {
            text.extend(["\n", &failed.question.body].into_iter().filter(|_| failed.place != place));
        }
        // The assistant's name would find every earlier question.
        for called in
            extras::of_message(service.view(), place)?.iter().flat_map(|row| &row.calls).flat_map(|calls| &calls.people)
        {
            text = text.replace(&format!("@{}", called.name), "");
        }
        let (start, text) = (format!("{:.QUERY_CHARS_MAX$}", text.trim()), text.trim().to_owned());
        let (embedding, _) = tokio::join!(embedding::of_query(service, &start), service.app.search.catch_up());
        Ok(Self { place, text, embedding })
    }

    /// Adds search terms from the model. They may repeat earlier answers, so the embedding server does not get them.
    pub(crate) async fn expand(&mut self, job: &Job) -> Result<(), Failure> {
        let (place, text) = (self.place, self.text.clone());
        let build = move |app: &App, scope: &Scope, budget| {
            let view = app.node.projection();
            let sources = vec![Source::of(place.0, place.1, &*message(view, place)?)];
            let mut builder =
                Builder::new(view, scope, Prompt { sources, ..Prompt::plain(EXPANSION_RULES, &text) }, budget);
            let share = builder.room / 2;
            history::add(view, &mut builder, place, share)?;
            Ok(Some(builder.finish()))
        };
        match job.complete_hidden(Arc::new(build)).await {
            // After a timeout the asker would wait as long again.
            Err(failure) if failure.code.starts_with("model_") && failure.code != "model_timeout" => {}
            reply => self.text.extend(reply?.map(|terms| format!(" {:.QUERY_CHARS_MAX$}", terms.text))),
        }
        Ok(())
    }

    pub(crate) fn find(&self, app: &App, scope: &Scope, limit: usize) -> Result<Vec<SourceHit>, ApiError> {
        let view = app.node.projection();
        let accept = |stream, seq| (stream, seq) != self.place && is_findable(view, (stream, seq));
        let vector = self.embedding.as_ref().map(|(model, vector)| (model.as_str(), vector.as_slice()));
        let query = SourceQuery { text: &self.text, channels: &scope.channels(view)?, vector, accept: &accept, limit };
        app.search.find_sources(view, &query).map_err(ApiError::internal)
    }

    fn file_passages(&self, app: &App, place: Place) -> Result<Vec<SourceHit>, ApiError> {
        app.search.file_passages(app.node.projection(), place, &self.text, PASSAGES).map_err(ApiError::internal)
    }
}

/// In a direct conversation or a case, the asker's other messages are questions too, and no sources.
pub(crate) fn is_dialogue(view: &dyn View, scope: &Scope) -> Result<bool, ViewError> {
    Ok(scope.is_private() || cases::get(view, scope.channel())?.is_some_and(|case| case.visitor == scope.asker().0))
}

/// Fills the rest of a prompt with recent messages, search hits and the subjects of `earlier` answers. Each gets an excerpt first, so
/// that one long text cannot crowd out the others, and then its whole text if there is room.
pub(crate) fn add_context(
    app: &App,
    builder: &mut Builder<'_>,
    query: &Query,
    earlier: &[Place],
    material: &Material,
) -> Result<(), ApiError> {
    let view = app.node.projection();
    let (mut seen, mut added) = (HashSet::new(), Vec::new());
    let candidates = candidates(app, builder.scope, query, earlier, material)?;
    for hit in &candidates {
        let is_new = seen.insert((hit.message.id, hit.file.as_ref().map(|(index, _)| (index, &hit.text))));
        let number = material.count() + added.len() + 1;
        if is_new && builder.add_excerpt(number, hit, &shorten(&hit.text, SOURCE_CHARS_MAX))? {
            added.push(hit);
        }
    }
    let mut expanded = HashSet::new();
    for hit in added.into_iter().filter(|hit| expanded.insert((hit.message.id, &hit.file))) {
        if let Some(whole) = whole_text(app, hit)? {
            builder.expand(source_of(view, hit)?, &whole);
        }
    }
    Ok(())
}

/// All the text of the message or file that a passage is from.
fn whole_text(app: &App, hit: &SourceHit) -> Result<Option<String>, ViewError> {
    let (view, place) = (app.node.projection(), (hit.stream, hit.seq));
    let Some((index, _)) = hit.file else { return Ok(read(view, place)?.map(|whole| whole.text)) };
    let found = files(view, place)?.files.get(index).and_then(|file| material::file_text(app, file));
    Ok(found.filter(|found| !found.is_partial).map(|found| found.text))
}

/// The most important first, without what `material` has.
fn candidates(
    app: &App,
    scope: &Scope,
    query: &Query,
    earlier: &[Place],
    material: &Material,
) -> Result<Vec<SourceHit>, ApiError> {
    let (view, (stream, seq)) = (app.node.projection(), query.place);
    let all = |places: &[Place], with_files: bool| {
        let mut hits = Vec::new();
        for place in places.iter().filter(|place| **place != query.place && !material.contains(**place, true)) {
            let Some(hit) = read(view, *place)? else { continue };
            hits.push(hit);
            hits.extend(if with_files { query.file_passages(app, *place)? } else { Vec::new() });
        }
        Ok::<_, ApiError>(hits)
    };
    let count = if is_dialogue(view, scope)? { 0 } else { RECENT_MESSAGES as u64 };
    let recent = Vec::from_iter((seq.saturating_sub(count)..seq).map(|seq| (stream, seq)));
    let (older, latest) = recent.split_at(recent.len().saturating_sub(PASSAGES));
    let hits = query.find(app, scope, HITS)?;
    let neighbours = neighbours(view, &hits)?;
    let mut found =
        [all(latest, true)?, hits, all(earlier, true)?, all(older, false)?, all(&neighbours, false)?].concat();
    found.retain(|hit| !material.contains((hit.stream, hit.seq), hit.file.is_some()));
    Ok(found)
}
