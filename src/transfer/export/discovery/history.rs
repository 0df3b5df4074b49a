//! Writes what belongs to no message: joins and leaves, and earlier names, topics and pictures.

use std::collections::BTreeSet;

use holdfast_api::ApiError;
use holdfast_archive::model::{EarlierValue, MembershipChange};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::retention::row::{Preserved, PreservedKind};
use holdfast_core::retention::scan;
use holdfast_core::rows;
use holdfast_core::view::View;

use super::csv;
use super::selection::is_membership;
use super::wording::Wording;
use crate::export::exporter::{Exporter, api_name};
use crate::export::output::Lane;

/// The time, the person, and whether they joined or left.
pub(super) type Memberships = BTreeSet<(u64, u64, bool)>;

/// The recorded joins and leaves, and the joins of the current members.
pub(super) fn memberships(view: &dyn View, id: ChannelId) -> Result<Memberships, ApiError> {
    let mut changes = Memberships::new();
    for found in scan::by_id::<rows::Member>(view, |user| Key::Member(id, UserId(user))) {
        let (user, row) = found?;
        changes.insert((row.joined_ms, user, true));
    }
    for found in scan::by_id::<Preserved>(view, |slot| Key::Preserved(id, slot)) {
        let row = found?.1;
        changes.extend(is_membership(&row).then(|| (row.written_ms, row.author, row.kind() == PreservedKind::Joined)));
    }
    Ok(changes)
}

impl Exporter<'_> {
    /// The records of some preserved names, topics and pictures, by time. A site that heard late of two changes has recorded the first
    /// value again, so a repeated one is left out.
    pub(super) fn earlier_values(
        &mut self,
        channel: ChannelId,
        mut rows: Vec<Preserved>,
    ) -> Result<Vec<EarlierValue>, ApiError> {
        let subject = |row: &Preserved| if row.kind() == PreservedKind::PersonName { row.author } else { channel.0 };
        rows.sort_by_key(|row| (subject(row), row.kind, row.written_ms));
        rows.dedup_by(|row, earlier| {
            (subject(row), row.kind, &row.body, &row.files)
                == (subject(earlier), earlier.kind, &earlier.body, &earlier.files)
        });
        rows.sort_by_key(|row| row.written_ms);
        let mut values = Vec::new();
        for row in rows {
            let names = row.body.split_once('\n').filter(|_| row.kind() == PreservedKind::PersonName);
            values.push(EarlierValue {
                kind: api_name(row.kind()),
                of: subject(&row).to_string(),
                text: names.map_or_else(|| row.body.clone(), |(name, username)| format!("{name} ({username})")),
                picture: row
                    .files
                    .iter()
                    .chain(&row.absent_files)
                    .next()
                    .map(|file| self.add_file(file))
                    .transpose()?,
                until_ms: row.written_ms,
                by: if row.removed_by == 0 { String::new() } else { self.refer_to(row.removed_by) },
            });
        }
        Ok(values)
    }

    /// Writes the joins and leaves of a conversation.
    pub(super) fn write_memberships(&mut self, channel: &rows::Channel) -> Result<(), ApiError> {
        let (id, wording) = (ChannelId(channel.id), Wording::new(self.view)?);
        let title = wording.channel(channel)?;
        for (at_ms, user, joined) in memberships(self.view, id)? {
            let record = MembershipChange { channel: id.to_string(), person: self.refer_to(user), at_ms, joined };
            let change = if joined { "joined" } else { "left" };
            let line =
                csv::line(&[&wording.time(at_ms), &format!("#{id}"), &title, &wording.person(&record.person)?, change]);
            self.output.append(Lane::Table, line.as_bytes())?;
            self.output.add_record(&record)?;
        }
        Ok(())
    }
}
