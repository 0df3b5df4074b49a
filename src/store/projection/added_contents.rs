//! The contents that recent entries referred to for the first time, so that an incremental backup need not list all files.

use std::collections::VecDeque;
use std::ops::RangeInclusive;

use holdfast_core::chat::contents::Content;
use holdfast_core::rows::Value;
use holdfast_core::view::Write;

use crate::limits::NEW_CONTENTS_MAX;

/// The content that a write refers to for the first time.
pub(crate) fn added_by(write: &Write) -> Option<Content> {
    match (&write.before, &write.after) {
        (None, Some(Value::Blob(row))) => Content::new(&row.hash, row.bytes),
        _ => None,
    }
}

#[derive(Default)]
pub(super) struct AddedContents {
    /// Those of all entries after this index are listed.
    complete_after: u64,
    /// With the index of their commit, the oldest first.
    recent: VecDeque<(u64, Content)>,
}

impl AddedContents {
    pub(super) const fn after(index: u64) -> Self {
        Self { complete_after: index, recent: VecDeque::new() }
    }

    pub(super) fn note(&mut self, index: u64, writes: &[Write]) {
        for content in writes.iter().filter_map(added_by) {
            if self.recent.len() == NEW_CONTENTS_MAX
                && let Some((dropped, _)) = self.recent.pop_front()
            {
                self.complete_after = dropped;
            }
            self.recent.push_back((index, content));
        }
    }

    pub(super) fn between(&self, entries: RangeInclusive<u64>) -> Option<Vec<Content>> {
        let newer = self.recent.range(self.recent.partition_point(|(index, _)| index < entries.start())..);
        let wanted = newer.take_while(|(index, _)| index <= entries.end());
        (*entries.start() > self.complete_after).then(|| wanted.map(|(_, content)| *content).collect())
    }
}

#[cfg(test)]
mod tests {
    use holdfast_core::keys::Key;
    use holdfast_core::rows::Blob;

    use super::*;

    #[test]
    fn a_range_is_complete_or_unknown() {
        let (mut added, last) = (AddedContents::after(10), 11 + NEW_CONTENTS_MAX as u64);
        let sizes =
            |added: &AddedContents, entries| Some(Vec::from_iter(added.between(entries)?.iter().map(|one| one.bytes)));
        assert_eq!([sizes(&added, 10..=20), sizes(&added, 11..=20)], [None, Some(vec![])]);
        for index in 11..=last {
            let row = Blob { hash: vec![7; 32].into(), bytes: index, uses: 1 };
            added.note(index, &[Write { key: Key::Blob([7; 16]), before: None, after: Some(row.into()) }]);
        }
        assert_eq!([sizes(&added, 11..=13), sizes(&added, 12..=13)], [None, Some(vec![12, 13])]);
    }
}
