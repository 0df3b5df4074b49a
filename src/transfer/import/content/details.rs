//! What a message has beside its text and files: mentions, quote, source, edit history, confirmations and votes.

use std::collections::BTreeSet;

use holdfast_archive::model::{self, Everyone, Message};
use holdfast_core::assistants::row::{AnswerEnd, Automatic, AutomaticKind};
use holdfast_core::chat::buttons::MessageActions;
use holdfast_core::chat::history::commands::ImportedContent;
use holdfast_core::chat::polls::{Poll, PollKind};
use holdfast_core::command::{RestoredReceipt, RestoredVote};
use holdfast_core::limits;
use holdfast_core::rows::{self, Calls, Everybody, Extras};
use prost::Message as _;

use super::{Part, one_line};
use crate::import::limits::{ANONYMOUS_VOTES_MAX, NAME_CHARS_MAX};
use crate::import::messages::Location;
use crate::import::run::Pass;

/// The files of the source message, each with what was stored of it.
type Stored<'a> = [(&'a model::File, rows::File)];

pub(super) fn convert(
    pass: &mut Pass<'_>,
    part: &Part<'_>,
    files: &Stored<'_>,
    content: &mut ImportedContent,
    location: &Location<'_>,
) {
    let message = &part.item.message;
    let calls = mentions(pass, message);
    let mentioned = calls.people.len() + calls.departments.len();
    let source = |mark: &model::Mark| {
        Some(rows::Forwarded { sender: pass.account(&mark.person)?, created_ms: mark.at_ms, channel: 0, seq: 0 })
    };
    let extras = Extras {
        quote: part.quote,
        forwarded: message.forwarded.as_ref().and_then(source),
        calls: (calls != Calls::default()).then_some(calls),
        receipt: message.confirmations.is_some(),
        confirmed: 0,
        data: data(&with_own_users(pass, &message.data)).unwrap_or_default(),
        automatic: message.automatic.as_ref().map(automatic),
    };
    content.transcript = extras.forwarded.and_then(|_| transcript(pass, message, files));
    let people = Vec::from_iter(accounts(pass, &message.added_people).into_iter().take(limits::GROUP_PEOPLE_MAX));
    content.addition = (!people.is_empty()).then_some(rows::Addition { people });
    let receipt = |mark: &model::Mark| Some(RestoredReceipt { user: pass.account(&mark.person)?, at_ms: mark.at_ms });
    content.receipts = message.confirmations.iter().flatten().filter_map(receipt).collect();
    content.votes = (1..).zip(&message.votes).filter_map(|(order, one)| vote(pass, one, order)).collect();
    let anonymous =
        (!extras.data.is_empty()).then(|| Poll::from_data(&extras.data)).flatten().filter(|poll| poll.anonymous);
    let result = anonymous.as_ref().and_then(|poll| anonymous_votes(poll, message));
    let is_inexact = anonymous.is_some_and(|poll| result.is_none() || poll.kind == PollKind::Multiple);
    content.votes.extend(result.into_iter().flatten());
    let versions =
        message.versions.iter().skip(message.versions.len().saturating_sub(limits::EARLIER_TEXTS_MAX as usize));
    let versions = versions.filter(|old| old.text.len() <= limits::MESSAGE_BYTES_MAX);
    content.versions = versions.map(|old| rows::Earlier { body: old.text.clone(), at_ms: old.at_ms }).collect();
    let is_cut = mentioned < message.mentions.len()
        || extras.data.is_empty() != message.data.is_empty()
        || content.transcript.is_none() != message.transcript.is_empty()
        || content.versions.len() < message.versions.len();
    let losses = [
        (is_cut, "details_too_large"),
        (message.quote.is_some() && part.quote == 0, "quote_missing"),
        (is_inexact, "anonymous_votes"),
    ];
    losses.iter().filter(|(applies, _)| *applies).for_each(|(_, rule)| pass.ledger.lose(rule, location));
    content.extras = (extras != Extras::default()).then_some(extras);
}

fn accounts(pass: &Pass<'_>, people: &[String]) -> BTreeSet<u64> {
    people.iter().filter_map(|person| pass.account(person)).collect()
}

fn mentions(pass: &Pass<'_>, message: &Message) -> Calls {
    let (mut calls, mut in_groups) = (Calls::default(), 0);
    calls.set_everybody(match message.mentions_everyone {
        Some(Everyone::All) => Everybody::All,
        Some(Everyone::Online) => Everybody::Online,
        None => Everybody::Nobody,
    });
    for mention in
        message.mentions.iter().filter(|one| (1..=limits::USERNAME_BYTES_TYPED_MAX).contains(&one.name.len()))
    {
        let (name, users) = (mention.name.clone(), Vec::from_iter(accounts(pass, &mention.people)));
        if !mention.group {
            calls.people.extend(users.into_iter().map(|user| rows::Called { user, name: name.clone() }));
        } else if in_groups + users.len() <= limits::DEPARTMENT_MENTION_PEOPLE_MAX {
            in_groups += users.len();
            calls.departments.push(rows::CalledDepartment { name, users });
        }
    }
    calls.people.truncate(limits::CALLS_PER_MESSAGE_MAX);
    calls.departments.truncate(limits::DEPARTMENT_MENTIONS_MAX);
    calls
}

/// Buttons name the users who may press them.
fn with_own_users(pass: &Pass<'_>, data: &str) -> String {
    let users = (!data.is_empty()).then(|| MessageActions::from_data(data)?.user_ids).flatten().unwrap_or_default();
    users.iter().fold(data.to_owned(), |data, old| match pass.account(&old.to_string()) {
        Some(new) if !pass.target.is_dry => data.replace(&format!("\"{old}\""), &format!("\"{new}\"")),
        _ => data,
    })
}

/// The text itself, if a client could have sent it as `data`.
fn data(text: &str) -> Option<String> {
    let object =
        (1..=limits::MESSAGE_DATA_BYTES_MAX).contains(&text.len()).then(|| serde_json::from_str(text).ok())??;
    holdfast_services::actions::messages::data(Some(object)).ok().map(|_| text.to_owned())
}

/// An unknown kind keeps the AI label.
fn automatic(label: &model::Automatic) -> Box<Automatic> {
    Box::new(Automatic {
        kind: serde_json::from_value(label.kind.as_str().into()).unwrap_or(AutomaticKind::Ai).into(),
        end: serde_json::from_value(label.end.as_str().into()).unwrap_or(AnswerEnd::Done).into(),
        model: one_line(&label.model, NAME_CHARS_MAX),
        ..Default::default()
    })
}

fn vote(pass: &Pass<'_>, vote: &model::Vote, order: u64) -> Option<RestoredVote> {
    let choices = vote.options.iter().filter_map(|option| 1_u32.checked_shl(*option)).reduce(|all, one| all | one);
    // An entry in a sign-up list has no option.
    let row = rows::Vote { choices: choices.unwrap_or(1), note: vote.note.clone(), at_ms: vote.at_ms, order };
    Some(RestoredVote { user: pass.account(&vote.person)?, vote: row })
}

/// The fewest votes that give the result of an anonymous poll. Their voters have small numbers, which no account has.
fn anonymous_votes(poll: &Poll, message: &Message) -> Option<Vec<RestoredVote>> {
    let counts = &message.vote_counts;
    if counts.len() != poll.options.len()
        || counts.iter().map(|count| u64::from(*count)).sum::<u64>() > ANONYMOUS_VOTES_MAX
    {
        return None;
    }
    let mut ballots = Vec::<u32>::new();
    for (option, count) in counts.iter().map(|count| *count as usize).enumerate() {
        let first = if poll.kind == PollKind::Multiple { 0 } else { ballots.len() };
        ballots.resize(ballots.len().max(first + count), 0);
        ballots[first..first + count].iter_mut().for_each(|choices| *choices |= 1 << option);
    }
    let vote = |(user, choices)| RestoredVote {
        user,
        vote: rows::Vote { choices, order: user, at_ms: message.created_ms, note: String::new() },
    };
    Some((1..).zip(ballots).map(vote).collect())
}

/// `None` if there is none, or it is invalid. The message's text then stands for it.
fn transcript(pass: &Pass<'_>, message: &Message, files: &Stored<'_>) -> Option<rows::Transcript> {
    let (mut entries, mut depth_max) = (Vec::new(), 0);
    let stored = |file: &model::File| Some(files.iter().find(|(source, _)| *source == file)?.1.clone());
    for entry in &message.transcript {
        depth_max = (entry.depth <= depth_max).then(|| entry.depth + u32::from(entry.forwarded))?;
        entries.push(rows::TranscriptEntry {
            sender: pass.account(&entry.sender)?,
            sender_name: entry.sender_name.clone(),
            created_ms: entry.created_ms,
            body: entry.text.clone(),
            files: entry.files.iter().filter_map(stored).collect(),
            depth: entry.depth,
            forwarded: entry.forwarded,
            ai: entry.ai,
        });
    }
    Some(rows::Transcript { entries }).filter(|row| (1..=limits::TRANSCRIPT_BYTES_MAX).contains(&row.encoded_len()))
}
