//! How the own log relates to the active's: the chain hash at an index covers everything before it, so a binary search
//! finds the last record that both have. That one log ends earlier is no fork.

use holdfast_core::entry::Digest;
use holdfast_core::failover::Member;
use holdfast_store::node::Node;
use holdfast_store::oplog::{LogError, RecordPosition};
use holdfast_store::test_limits::scaled;

use super::context::Context;
use super::link::{Link, LinkError};
use super::wire::{Class, LogMessage};
use crate::limits;

/// What the comparison found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Compared {
    /// The own log is a beginning of the active's, up to and with its own last record.
    Equal {
        /// That record's index.
        index: u64,
    },
    /// Both have a record at this index, and they differ; everything before is equal.
    Fork {
        /// The first such index.
        index: u64,
    },
    /// The active cannot continue the own log: it begins later, or the own log is so far behind that a snapshot is quicker.
    TooOld,
    /// The active's log is a beginning of the own one. It will differ, or not, when the active has written more.
    NotReady,
}

/// The active's record at an index.
enum There {
    /// It, and from where on the active's log is whole.
    Chain(Digest, u64),
    Unknown {
        first: u64,
        last: u64,
    },
}

/// Compares the node's log with the one at the other end of the link, which ended with `end` when the link was made.
pub(super) async fn logs(link: &mut Link, node: &Node, end: u64) -> Result<Compared, LinkError> {
    relate(&mut Prober { link, answers: Vec::new() }, node, end).await
}

/// The same with any member. Also gives the records of its log that the result rests on.
pub(super) async fn with_member(
    context: &Context,
    node: &Node,
    member: Member,
) -> Result<(Compared, Vec<RecordPosition>), LinkError> {
    let (welcome, mut link) = context.dial(member, Class::Log).await?;
    link.receiver().set_silence_max(Some(context.silence_max()));
    let mut other = Prober { link: &mut link, answers: Vec::new() };
    Ok((relate(&mut other, node, welcome.last).await?, other.answers))
}

/// The link to the other log, and what it has answered.
struct Prober<'a> {
    link: &'a mut Link,
    answers: Vec<RecordPosition>,
}

async fn relate(other: &mut Prober<'_>, node: &Node, end: u64) -> Result<Compared, LinkError> {
    let reader = node.log();
    let own = (reader.first_index(), reader.last_durable_index());
    if own.1 == 0 && end > scaled(limits::BOOTSTRAP_RECORDS, 40) {
        return Ok(Compared::TooOld);
    }
    let there = match ask(other, own.1).await? {
        // What comes next is damaged there: only a snapshot has it.
        There::Chain(chain, whole_from) if equal(node, own.1, &chain) == Some(true) && own.1 + 1 < whole_from => {
            return Ok(Compared::TooOld);
        }
        There::Chain(chain, _) if equal(node, own.1, &chain) == Some(true) => {
            return Ok(Compared::Equal { index: own.1 });
        }
        There::Chain(..) => None,
        There::Unknown { first, last } => Some((first, last)),
    };
    if let Some((first, last)) = there {
        if own.1 == 0 {
            return Ok(if first > 1 { Compared::TooOld } else { Compared::Equal { index: 0 } });
        }
        if own.1 < first {
            // Nobody can say whether the last record differs: the active does not have it any more.
            return search(other, node, (own.0, own.1)).await.map(|_| Compared::TooOld);
        }
        // The own log is longer: is the active's a beginning of it?
        if last >= own.0 - 1
            && let There::Chain(chain, _) = ask(other, last).await?
            && equal(node, last, &chain) == Some(true)
        {
            return Ok(Compared::NotReady);
        }
        return search(other, node, (own.0.max(first), last.min(own.1))).await;
    }
    search(other, node, (own.0, own.1)).await
}

/// Finds the first index at which the two differ, between the first that both could have and the last, which differs.
async fn search(other: &mut Prober<'_>, node: &Node, (first, differs): (u64, u64)) -> Result<Compared, LinkError> {
    let before = first - 1;
    let mut low = match ask(other, before).await? {
        There::Chain(chain, _) if equal(node, before, &chain) == Some(true) => before,
        There::Chain(..) => return Ok(Compared::TooOld),
        There::Unknown { first: theirs, .. } => {
            // The active's log begins later: its first record is the first that can be compared.
            let place = theirs.max(first);
            match ask(other, place).await? {
                There::Chain(chain, _) if place <= differs && equal(node, place, &chain) == Some(true) => place,
                _ => return Ok(Compared::TooOld),
            }
        }
    };
    let (mut high, mut unsure) = (differs, false);
    while high - low > 1 {
        let middle = low + (high - low) / 2;
        match same(other, node, middle).await? {
            Same::Yes => low = middle,
            Same::No => high = middle,
            Same::Unreadable { until } => {
                // One of the logs is damaged there. Behind it the two may be equal, and then they are in it, too.
                let behind = if until < high { same(other, node, until).await? } else { Same::No };
                if matches!(behind, Same::Yes) {
                    low = until;
                } else {
                    (high, unsure) = (middle, true);
                }
            }
        }
    }
    Ok(if unsure { Compared::TooOld } else { Compared::Fork { index: high } })
}

/// Whether both logs are equal up to an index.
enum Same {
    Yes,
    No,
    /// One of them cannot be read there; from `until` on both can, as far as is known.
    Unreadable {
        until: u64,
    },
}

async fn same(other: &mut Prober<'_>, node: &Node, index: u64) -> Result<Same, LinkError> {
    Ok(match ask(other, index).await? {
        There::Chain(chain, _) => match equal(node, index, &chain) {
            Some(true) => Same::Yes,
            Some(false) => Same::No,
            None => Same::Unreadable { until: node.log().whole_from().max(index + 1) },
        },
        There::Unknown { first, .. } => Same::Unreadable { until: first.max(index + 1) },
    })
}

async fn ask(other: &mut Prober<'_>, index: u64) -> Result<There, LinkError> {
    other.link.sender().send(&LogMessage::AskPosition { index }).await?;
    loop {
        match other.link.receiver().receive().await? {
            LogMessage::PositionIs { index: about, epoch, chain, first, .. } if about == index => {
                other.answers.push(RecordPosition { index, epoch: epoch.0, chain });
                return Ok(There::Chain(chain, first));
            }
            LogMessage::PositionUnknown { index: about, first, last } if about == index => {
                return Ok(There::Unknown { first, last });
            }
            _ => {}
        }
    }
}

/// Whether the own log has this chain hash at the index; `None` when it cannot be read there.
fn equal(node: &Node, index: u64, chain: &Digest) -> Option<bool> {
    match node.log().position_at(index) {
        Ok(position) => Some(position.chain == *chain),
        Err(LogError::NotInLog { .. }) => Some(false),
        Err(error) => {
            tracing::error!(index, %error, "the own log cannot be read");
            None
        }
    }
}
