//! An e-discovery export: the messages that an approval selects, with their preserved versions, as records, HTML and CSV.

mod attachments;
mod coverage;
mod csv;
mod history;
mod html;
mod readable;
mod records;
mod selection;
mod timeline;
mod wording;

use std::collections::BTreeMap;
use std::sync::Arc;

use holdfast_api::ApiError;
use holdfast_archive::model::{Coverage, EarlierValue};
use holdfast_archive::native::{Provenance, messages_part};
use holdfast_base::clock::now_ms;
use holdfast_core::compliance::discovery;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::retention::changes::PEOPLE;
use holdfast_core::retention::row::Preserved;
use holdfast_core::retention::scan;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewExt as _};
use html::Pages;
use selection::{Selection, is_membership};
use timeline::Timeline;
use wording::Wording;

use super::exporter::Exporter;
use super::output::Lane;

pub(super) struct Discovery<'a> {
    pub(super) selection: Selection,
    pub(super) timeline: Timeline,
    wording: Wording<'a>,
    pages: Pages,
    /// By the ID of their message.
    reports: BTreeMap<u64, Vec<Arc<rows::Report>>>,
    /// Of the conversations so far.
    coverages: Vec<Coverage>,
    earlier_values: Vec<EarlierValue>,
}

impl<'a> Discovery<'a> {
    pub(super) fn new(view: &'a dyn View, approval: u64) -> Result<Self, ApiError> {
        let (selection, wording) = (Selection::new(discovery::terms(view, approval)?), Wording::new(view)?);
        let mut reports = BTreeMap::<_, Vec<_>>::new();
        for found in scan::by_id::<rows::Report>(view, Key::Report) {
            let row = found?.1;
            reports.entry(row.message).or_default().push(row);
        }
        let (timeline, pages, coverages, earlier_values) = Default::default();
        Ok(Self { selection, timeline, wording, pages, reports, coverages, earlier_values })
    }
}

impl<'a> Exporter<'a> {
    fn discovery(&mut self) -> Result<&mut Discovery<'a>, ApiError> {
        self.discovery.as_mut().ok_or_else(|| ApiError::internal("this is no e-discovery export"))
    }

    pub(super) fn write_discovery(&mut self, provenance: &Provenance) -> Result<(), ApiError> {
        let (mut written, mut links) = (Vec::new(), String::new());
        self.missing.sites = coverage::sites_with_gaps(self.view)?;
        for (id, last_seq) in self.plan_discovery()? {
            let hidden = || {
                Arc::new(rows::Channel {
                    id: id.0,
                    kind: rows::ChannelKind::Private.into(),
                    name: id.to_string(),
                    ..Default::default()
                })
            };
            let row = self.view.row(Key::Channel(id))?.unwrap_or_else(hidden);
            if let Some(link) = self.write_conversation(&row, last_seq)? {
                links += &link;
                written.push(row);
            }
        }
        self.write_channel_list(&written)?;
        self.output.append(Lane::Table, csv::header(&csv::MEMBERSHIP_COLUMNS).as_bytes())?;
        written.iter().try_for_each(|row| self.write_memberships(row))?;
        self.output.end_records("memberships.jsonl")?;
        self.output.end(Lane::Table, "csv/memberships.csv")?;
        std::mem::take(&mut self.discovery()?.coverages).iter().try_for_each(|one| self.output.add_record(one))?;
        self.output.end_records("coverage.jsonl")?;
        let names = self.earlier_names()?;
        let values = std::mem::take(&mut self.discovery()?.earlier_values);
        values.iter().chain(&names).try_for_each(|value| self.output.add_record(value))?;
        self.output.end_records("changes.jsonl")?;
        self.write_people()?;
        let index = html::index(&Wording::new(self.view)?, provenance, (&self.counts, &self.missing), &links, &names)?;
        self.output.add_part("index.html", index.as_bytes())
    }

    /// Those of the people whom the export refers to, or the request names.
    fn earlier_names(&mut self) -> Result<Vec<EarlierValue>, ApiError> {
        let (mut rows, requested) = (Vec::new(), self.discovery()?.selection.terms.users.clone());
        for found in scan::by_id::<Preserved>(self.view, |slot| Key::Preserved(PEOPLE, slot)) {
            let row = Arc::unwrap_or_clone(found?.1);
            if self.people.contains(&row.author) || requested.contains(&row.author) {
                self.refer_to(row.author);
                rows.push(row);
            }
        }
        self.earlier_values(PEOPLE, rows)
    }

    /// The conversations to read, each with its last `seq`. Of one that has left this site's zones, only preserved rows are read.
    fn plan_discovery(&mut self) -> Result<BTreeMap<ChannelId, u64>, ApiError> {
        let (view, mut planned, mut next) = (self.view, BTreeMap::new(), Some(PEOPLE.0 + 1));
        let last = Key::Preserved(ChannelId(u64::MAX), u64::MAX);
        while let Some(first) = next
            && let Some((Key::Preserved(id, _), _)) =
                view.scan(Key::Preserved(ChannelId(first), 0)..=last, Direction::Up, 1)?.pop()
        {
            planned.extend(self.discovery()?.selection.may_include(view, id.0)?.then_some((id, 0)));
            next = id.0.checked_add(1);
        }
        for found in scan::by_id::<rows::Channel>(view, |id| Key::Channel(ChannelId(id))) {
            let id = ChannelId(found?.0);
            if self.discovery()?.selection.may_include(view, id.0)? {
                planned.insert(id, self.plan_channel(id)?);
            }
        }
        Ok(planned)
    }

    /// Whether a backup target may show a rollback that the state does not record.
    fn may_be_rolled_back(&self) -> Result<bool, ApiError> {
        let (backups, group) = (self.view.row::<rows::Backups>(Key::Backups)?, &self.app.group);
        let has_target = backups.is_some_and(|backups| backups.targets.iter().any(|target| target.enabled));
        Ok((has_target || !group.rollback_doubts().uncompared.is_empty()) && !group.is_rollback_excluded())
    }

    /// Returns its line in the index, if the conversation is part of the export.
    fn write_conversation(&mut self, channel: &rows::Channel, last_seq: u64) -> Result<Option<String>, ApiError> {
        let (view, id, discovery) = (self.view, ChannelId(channel.id), self.discovery()?);
        discovery.selection.enter(view, id)?;
        discovery.timeline = Timeline::default();
        let (before, mut changes, mut has_preserved) = (self.counts.messages, Vec::new(), false);
        self.write_messages(id, last_seq)?;
        // After the live messages, so that one which is removed meanwhile is not missed.
        for found in scan::by_id::<Preserved>(view, |slot| Key::Preserved(id, slot)) {
            self.job.check_cancelled()?;
            let ((slot, row), discovery) = (found?, self.discovery()?);
            if discovery.selection.includes_preserved(&row) {
                discovery.timeline.add_preserved(slot, &row);
                has_preserved = true;
            } else if row.kind().is_change() && !is_membership(&row) {
                changes.push(Arc::unwrap_or_clone(row));
            }
        }
        let has_messages = has_preserved || self.counts.messages > before;
        let selection = &self.discovery()?.selection;
        let (terms, is_whole) = (selection.terms.clone(), selection.is_whole());
        if !has_messages && !selection.is_requested() {
            return Ok(None);
        }
        let expired_before_ms = self.note_expiry(id, terms.from_ms.unwrap_or(0))?;
        if !has_messages && !is_whole {
            return Ok(None);
        }
        let mut coverage = Coverage { expired_before_ms, ..coverage::of(view, id, &terms, now_ms())? };
        if self.may_be_rolled_back()? {
            coverage.complete_from_ms = None;
        }
        let values = self.earlier_values(id, changes)?;
        let Discovery { wording, pages, earlier_values, .. } = self.discovery()?;
        let body = html::conversation(wording, channel, &coverage, &values, &history::memberships(view, id)?)?;
        *pages = Pages { channel: id.0, title: wording.channel(channel)?, body, ..Pages::default() };
        earlier_values.extend(values);
        self.write_timeline(id)?;
        let Discovery { wording, pages, coverages, .. } = self.discovery()?;
        let ((name, page), link) = (pages.turn(wording, false), pages.link(wording, &coverage));
        coverages.push(coverage);
        self.output.add_part(&name, page.as_bytes())?;
        self.output.end_records(&messages_part(&id.to_string()))?;
        self.output.end(Lane::Preserved, &format!("preserved/{id}.jsonl"))?;
        self.output.end(Lane::Table, &format!("csv/{id}.csv")).map(|()| Some(link))
    }
}
