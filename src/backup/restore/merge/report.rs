//! The report of a merge. It has counts and names, and never a message's text.

use holdfast_core::access::is_open;
use holdfast_core::chat::groups;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::rows::ChannelKind;
use holdfast_core::view::{View, ViewError};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::Result;
use super::compare::Difference;

/// Why something is not merged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MergeReason {
    /// Messages that are deleted on this server.
    DeletedHere,
    /// Messages that were deleted in the source. They appear as deleted.
    DeletedInSource,
    /// Messages of erased people.
    Erased,
    /// Messages that have expired.
    Expired,
    /// Edits and deletions of messages that were changed later on this server.
    ChangedHere,
    /// Edits and deletions, because only additions were asked for.
    OnlyAdd,
    /// Messages that this server has, with reactions, votes, confirmations or a pin that it lacks.
    Marks,
    /// Messages and edits in a private conversation that still has a member who left it in the source.
    FormerMembers,
    /// Messages and evidence with a missing or damaged file, and the replies to such messages.
    FileMissing,
    /// Missing or damaged files that were skipped.
    FileSkipped,
    /// Messages, or their edit histories, that do not fit into a log record.
    TooLarge,
    /// Evidence that only a hold or a preservation period of the source covers.
    EvidenceUncovered,
    /// Evidence that nothing covers any more.
    EvidenceReleased,
    /// Messages that an unplaced record may have deleted, and the replies to them.
    MaybeDeleted,
    /// Log records whose message or conversation cannot be identified.
    RecordsUnplaced,
    /// Log records, states and lists that are damaged.
    Unreadable,
    /// Legal holds that were placed or extended only in the source.
    HoldsMissing,
    /// Erasures that were ordered only in the source.
    ErasuresMissing,
    /// Retention policies of the source that keep messages longer than this server's.
    PoliciesMissing,
}

impl MergeReason {
    /// Whether the source may be the last copy of something that was not meant to go.
    #[must_use]
    pub const fn keeps_source(self) -> bool {
        matches!(
            self,
            Self::FormerMembers
                | Self::FileMissing
                | Self::TooLarge
                | Self::EvidenceUncovered
                | Self::MaybeDeleted
                | Self::RecordsUnplaced
                | Self::Unreadable
                | Self::PoliciesMissing
        )
    }
}

/// How often one reason applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = MergeLeftOut)]
pub struct LeftOut {
    /// The reason.
    pub reason: MergeReason,
    /// The count.
    pub count: u64,
    /// The source must be kept because of it.
    pub keeps_source: bool,
}

/// What is merged; with a dry run, what would be.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MergeCounts {
    /// Added messages.
    pub messages: u64,
    /// Their files.
    pub files: u64,
    /// Messages of this server that get a newer text.
    pub edits: u64,
    /// Messages of this server that are deleted, because they were deleted in the source.
    pub deletions: u64,
    /// Versions, votes and other evidence that are added to e-discovery.
    pub evidence: u64,
    /// Messages that this server has already.
    pub present: u64,
    /// What is not merged.
    pub left_out: Vec<LeftOut>,
}

impl MergeCounts {
    pub(super) fn leave_out(&mut self, reason: MergeReason, count: u64) {
        match self.left_out.binary_search_by_key(&reason, |one| one.reason) {
            Ok(at) => self.left_out[at].count += count,
            Err(_) if count == 0 => {}
            Err(at) => self.left_out.insert(at, LeftOut { reason, count, keeps_source: reason.keeps_source() }),
        }
    }

    fn add(&mut self, other: &Self) {
        let Self { messages, files, edits, deletions, evidence, present, left_out } = other;
        self.messages += messages;
        self.files += files;
        self.edits += edits;
        self.deletions += deletions;
        self.evidence += evidence;
        self.present += present;
        left_out.iter().for_each(|one| self.leave_out(one.reason, one.count));
    }

    /// How many messages and how much evidence are added or changed.
    #[must_use]
    pub const fn changes(&self) -> u64 {
        self.messages + self.edits + self.deletions + self.evidence
    }
}

/// The counts of one conversation and its threads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MergedConversation {
    /// Its ID on this server.
    #[schema(value_type = String)]
    pub id: ChannelId,
    /// Its kind. A group is private.
    pub kind: ChannelKind,
    /// Its name in the source, or its people; null for a private conversation of others.
    pub name: Option<String>,
    /// Only the source has it.
    pub is_new: bool,
    /// Members of a private conversation who are none in the source, and can read the added messages.
    pub other_readers: u64,
    /// The counts.
    pub counts: MergeCounts,
}

/// What a merge has done, or would do.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MergeReport {
    /// The backup's name, or the directory.
    pub source: String,
    /// The counts of all conversations, and of what belongs to none.
    pub totals: MergeCounts,
    /// The conversations in which something is merged or left out, those with the most messages first.
    pub conversations: Vec<MergedConversation>,
    /// The usernames in the source of the accounts that are added. They are disabled and have no password.
    pub accounts: Vec<String>,
    /// The source has something that could not be merged, and must be kept.
    pub keep_source: bool,
}

impl MergeReport {
    /// Removes the names of the private conversations that this user is not in.
    ///
    /// # Errors
    /// A failing state.
    pub fn hide_names(&mut self, live: &dyn View, reader: UserId) -> std::result::Result<(), ViewError> {
        for conversation in self.conversations.iter_mut().filter(|one| !is_open(one.kind)) {
            if !holdfast_core::access::may_know(live, conversation.id, holdfast_core::access::Viewer::User(reader))? {
                conversation.name = None;
            }
        }
        Ok(())
    }

    /// Removes the counts that would reveal a legal hold. Whether to keep the source stays.
    pub fn hide_evidence(&mut self) {
        use MergeReason::{EvidenceReleased, EvidenceUncovered, HoldsMissing};
        for counts in self.conversations.iter_mut().map(|one| &mut one.counts).chain([&mut self.totals]) {
            counts.evidence = 0;
            counts.left_out.retain(|one| !matches!(one.reason, EvidenceReleased | EvidenceUncovered | HoldsMissing));
        }
        self.conversations.retain(|one| one.counts.changes() > 0 || !one.counts.left_out.is_empty());
        self.sort();
    }

    fn sort(&mut self) {
        self.conversations.sort_by_key(|one| (std::cmp::Reverse((one.counts.messages, one.counts.changes())), one.id));
    }

    pub(super) fn add(&mut self, conversation: MergedConversation) {
        self.totals.add(&conversation.counts);
        if conversation.counts.changes() == 0 && conversation.counts.left_out.is_empty() {
            return;
        }
        match self.conversations.binary_search_by_key(&conversation.id, |other| other.id) {
            Ok(at) => self.conversations[at].counts.add(&conversation.counts),
            Err(at) => self.conversations.insert(at, conversation),
        }
    }

    pub(super) fn conclude(&mut self) {
        self.sort();
        self.keep_source = self.totals.left_out.iter().any(|one| one.keeps_source);
    }
}

pub(super) fn describe(source: &dyn View, difference: &Difference) -> Result<MergedConversation> {
    let lost = &difference.lost;
    Ok(MergedConversation {
        id: difference.target.unwrap_or(ChannelId(lost.id)),
        kind: lost.kind(),
        name: Some(groups::title(source, lost)?),
        is_new: difference.target.is_none(),
        other_readers: difference.other_readers,
        counts: difference.counts.clone(),
    })
}
