//! The parts of a message that are stored beside its row. Deletion, restore, the merge of a diverged tail, sites and exports each destructure
//! [`MessageContent`] without `..`, so a new part does not compile until all of them handle it.

use super::{Context, Ruled, earlier, extras, files, marks, pins, transcripts};
use crate::command::{RestoredReaction, RestoredReceipt, RestoredVersion, RestoredVote};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::rows::{self, TypedRow};
use crate::view::{Direction, View, ViewError, ViewExt};

type Place = (ChannelId, u64);

/// Everything that a message has beside its row. It is never stored in this form.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MessageContent {
    /// Its files.
    pub files: Vec<rows::File>,
    /// Quote, mentions, source, data and confirmation request.
    pub extras: Option<rows::Extras>,
    /// The messages that it forwards as one, as stored.
    pub transcript: Option<rows::Transcript>,
    /// Of a notice: who was added to the group.
    pub addition: Option<rows::Addition>,
    /// The count of each emoji.
    pub emoji: Option<rows::Reactions>,
    /// Who reacted.
    pub reactions: Vec<RestoredReaction>,
    /// Who confirmed it.
    pub receipts: Vec<RestoredReceipt>,
    /// Its pin.
    pub pin: Option<rows::Pin>,
    /// Its edit history, the oldest first.
    pub versions: Vec<RestoredVersion>,
    /// The votes in its poll.
    pub votes: Vec<RestoredVote>,
}

fn owned<R: TypedRow + Clone>(view: &(impl View + ?Sized), key: Key) -> Result<Option<R>, ViewError> {
    Ok(view.row::<R>(key)?.map(|row| (*row).clone()))
}

/// The rows of one message that are keyed by user.
fn by_user<R: TypedRow, T>(
    view: &(impl View + ?Sized),
    key: impl Fn(UserId) -> Key,
    convert: impl Fn(u64, &R) -> T,
) -> Result<Vec<T>, ViewError> {
    let found = view.rows::<R>(key(UserId(0))..=key(UserId(u64::MAX)), Direction::Up, usize::MAX)?;
    Ok(found.iter().map(|(key, row)| convert(key.rank() as u64, row)).collect())
}

impl MessageContent {
    /// A message with none of these rows was sent with only a text. A transcript always comes with extras.
    pub(crate) const SENT_KEYS: [fn(ChannelId, u64) -> Key; 3] = [Key::Files, Key::Extras, Key::Addition];

    /// Reads the parts that are sent with a message, and leaves out those that are added later. Needs no scan.
    pub(crate) fn read_sent(view: &(impl View + ?Sized), (id, seq): Place) -> Result<Self, ViewError> {
        let [files, extras, addition] = Self::SENT_KEYS.map(|key| key(id, seq));
        let extras: Option<rows::Extras> = owned(view, extras)?;
        Ok(Self {
            files: owned::<rows::Files>(view, files)?.unwrap_or_default().files,
            transcript: if extras.is_some() { owned(view, Key::Transcript(id, seq))? } else { None },
            extras,
            addition: owned(view, addition)?,
            emoji: None,
            reactions: Vec::new(),
            receipts: Vec::new(),
            pin: None,
            versions: Vec::new(),
            votes: Vec::new(),
        })
    }

    /// Reads all parts of the message with this row.
    ///
    /// # Errors
    /// A failing state.
    pub fn read(view: &(impl View + ?Sized), (id, seq): Place, message: &rows::Message) -> Result<Self, ViewError> {
        let mut content = Self::read_sent(view, (id, seq))?;
        content.pin = marks::of_channel(view, id)?.pins.into_iter().find(|pin| pin.seq == seq);
        content.emoji = owned(view, Key::Reactions(id, seq))?;
        if content.emoji.is_some() {
            let reaction = |user, row: &rows::Reactor| RestoredReaction { user, slots: row.slots };
            content.reactions = by_user(view, |user| Key::Reactor(message.id, user), reaction)?;
        }
        if content.extras.as_ref().is_some_and(|extras| extras.confirmed > 0) {
            let receipt = |user, row: &rows::Confirmed| RestoredReceipt { user, at_ms: row.at_ms };
            content.receipts = by_user(view, |user| Key::Confirmed(message.id, user), receipt)?;
        }
        if content.extras.is_some() && view.get(&Key::Tally(id, seq))?.is_some() {
            let vote = |user, row: &rows::Vote| RestoredVote { user, vote: row.clone() };
            content.votes = by_user(view, |user| Key::Vote(message.id, user), vote)?;
        }
        if message.edits > 0 {
            for (version, row) in earlier::of_message(view, message.id)? {
                content.versions.push(RestoredVersion { version, body: row.body.clone(), at_ms: row.at_ms });
            }
        }
        Ok(content)
    }

    /// Removes the parts of a message that is deleted. Saved entries stay, and lists skip them: there is no index from message to user.
    pub(crate) fn remove(ctx: &mut Context<'_>, place: Place, message: &rows::Message) -> Ruled<()> {
        files::detach(ctx, place, message)?;
        Self::remove_except_files(ctx, place, message)
    }

    /// The same for a site, which sets the files by itself.
    pub(crate) fn remove_except_files(ctx: &mut Context<'_>, (id, seq): Place, message: &rows::Message) -> Ruled<()> {
        // A notice of an addition cannot be deleted.
        let Self { files: _, extras, transcript, addition: _, emoji, reactions, receipts, pin, versions, votes } =
            Self::read(&ctx.changes, (id, seq), message)?;
        let keys = (versions.iter().map(|old| Key::Earlier(message.id, old.version)))
            .chain(emoji.iter().map(|_| Key::Reactions(id, seq)))
            .chain(reactions.iter().map(|reaction| Key::Reactor(message.id, UserId(reaction.user))))
            .chain(receipts.iter().map(|receipt| Key::Confirmed(message.id, UserId(receipt.user))))
            .chain(votes.first().map(|_| Key::Tally(id, seq)))
            .chain(votes.iter().map(|one| Key::Vote(message.id, UserId(one.user))))
            .chain(votes.iter().filter(|one| one.vote.order != 0).map(|one| Key::VoteOrder(message.id, one.vote.order)))
            .chain(transcript.iter().map(|_| Key::Transcript(id, seq)));
        for key in keys {
            ctx.changes.delete(key)?;
        }
        // A restored message does not get these back: its bot would act on them again.
        super::buttons::presses::remove_all(ctx, message)?;
        if emoji.is_none() && extras.is_none() && pin.is_none() {
            return Ok(());
        }
        let mut marks = marks::of_channel(&ctx.changes, id)?;
        marks.reacted = marks.reacted.saturating_sub(emoji.is_some().into());
        if let Some(extras) = extras {
            extras::remove(ctx, ((id, seq), message.id), &extras)?;
            marks.extras = marks.extras.saturating_sub(1);
        }
        if pin.is_some() {
            marks.pins.retain(|pin| pin.seq != seq);
            pins::update_index(ctx, id, &marks)?;
        }
        marks::put_of_channel(ctx, id, marks)
    }

    /// Drops from the transcript the files that were removed from the message since it was sent.
    pub(crate) fn without_removed_files(mut self) -> Self {
        self.transcript = self.transcript.map(|transcript| transcripts::with_only(transcript, &self.files));
        self
    }
}
