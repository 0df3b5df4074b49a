//! An e-discovery export: the messages that an approval selects, with their preserved versions, as records, HTML and CSV.

mod csv;
mod html;
mod records;
mod selection;
mod wording;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use holdfast_api::ApiError;
use holdfast_archive::model::{MembershipChange, Message};
use holdfast_archive::native::{Provenance, messages_part};
use holdfast_core::compliance::discovery;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::retention::row::{Preserved, PreservedKind};
use holdfast_core::retention::scan;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewExt as _};
use html::Pages;
use selection::{Selection, is_membership};
use wording::Wording;

use super::exporter::Exporter;
use super::output::Lane;
use crate::limits::DISCOVERY_PAGE_BYTES;

pub(super) struct Discovery<'a> {
    pub(super) selection: Selection,
    wording: Wording<'a>,
    pages: Pages,
    /// The slots of the current conversation's preserved rows that were written beside their message.
    written: BTreeSet<u64>,
}

impl<'a> Discovery<'a> {
    pub(super) fn new(view: &'a dyn View, approval: u64) -> Result<Self, ApiError> {
        let (selection, wording) = (Selection::new(discovery::terms(view, approval)?), Wording::new(view)?);
        Ok(Self { selection, wording, pages: Pages::default(), written: BTreeSet::new() })
    }
}

impl<'a> Exporter<'a> {
    fn discovery(&mut self) -> Result<&mut Discovery<'a>, ApiError> {
        self.discovery.as_mut().ok_or_else(|| ApiError::internal("this is no e-discovery export"))
    }

    pub(super) fn write_discovery(&mut self, provenance: &Provenance) -> Result<(), ApiError> {
        let (mut written, mut links) = (Vec::new(), String::new());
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
            if self.write_conversation(&row, last_seq)? {
                links += &self.discovery()?.pages.link();
                written.push(row);
            }
        }
        self.write_channel_list(&written)?;
        self.output.append(Lane::Table, csv::header(&csv::MEMBERSHIP_COLUMNS).as_bytes())?;
        written.iter().try_for_each(|row| self.write_memberships(row))?;
        self.output.end_records("memberships.jsonl")?;
        self.output.end(Lane::Table, "csv/memberships.csv")?;
        self.write_people()?;
        let index = html::index(&Wording::new(self.view)?, provenance, &self.counts, &self.missing, &links)?;
        self.output.add_part("index.html", index.as_bytes())
    }

    /// The conversations to read, each with its last `seq`. Of one that has left this site's zones, only preserved rows are read.
    fn plan_discovery(&mut self) -> Result<BTreeMap<ChannelId, u64>, ApiError> {
        let (view, mut planned, mut next) = (self.view, BTreeMap::new(), Some(0));
        let last = Key::Preserved(ChannelId(u64::MAX), u64::MAX);
        while let Some(first) = next
            && let Some((Key::Preserved(id, _), _)) =
                view.scan(Key::Preserved(ChannelId(first), 0)..=last, Direction::Up, 1)?.pop()
        {
            planned.extend(self.discovery()?.selection.may_include(id.0).then_some((id, 0)));
            next = id.0.checked_add(1);
        }
        for found in scan::by_id::<rows::Channel>(view, |id| Key::Channel(ChannelId(id))) {
            let id = ChannelId(found?.0);
            if self.discovery()?.selection.may_include(id.0) {
                planned.insert(id, self.plan_channel(id)?);
            }
        }
        Ok(planned)
    }

    /// Returns whether the conversation is part of the export.
    fn write_conversation(&mut self, channel: &rows::Channel, last_seq: u64) -> Result<bool, ApiError> {
        let (view, id, discovery) = (self.view, ChannelId(channel.id), self.discovery()?);
        discovery.selection.enter(view, id)?;
        discovery.pages = Pages { channel: id.0, title: discovery.wording.channel(channel)?, ..Pages::default() };
        discovery.written.clear();
        self.write_messages(id, last_seq)?;
        // After the live messages, so that one which is removed meanwhile is not missed.
        for found in scan::by_id::<Preserved>(view, |slot| Key::Preserved(id, slot)) {
            self.job.check_cancelled()?;
            let ((slot, row), discovery) = (found?, self.discovery()?);
            if !discovery.written.contains(&slot) && discovery.selection.includes_preserved(&row) {
                self.write_preserved(&row)?;
            }
        }
        let Discovery { selection, wording, pages, .. } = self.discovery()?;
        if pages.messages == 0 && !selection.is_whole() {
            return Ok(false);
        }
        let (name, page) = pages.turn(wording, false);
        self.output.add_part(&name, page.as_bytes())?;
        self.output.end_records(&messages_part(&id.to_string()))?;
        self.output.end(Lane::Preserved, &format!("preserved/{id}.jsonl"))?;
        self.output.end(Lane::Table, &format!("csv/{id}.csv")).map(|()| true)
    }

    /// Writes a live message, followed by its preserved versions.
    pub(super) fn write_evidence(&mut self, mut record: Message, row: &rows::Message) -> Result<(), ApiError> {
        for press in records::presses(self.view, row, !record.data.is_empty())? {
            record.presses.push(self.press_record(press.user, press.at_ms, &press.input));
        }
        self.write_readable(Lane::Records, &record)?;
        if row.edits == 0 && record.data.is_empty() {
            return Ok(());
        }
        let (channel, mut keys) = (ChannelId(self.discovery()?.pages.channel), Vec::new());
        for found in scan::rows::<Preserved>(self.view, Preserved::usual_keys(channel, row.id)) {
            let (key, old) = found?;
            keys.extend((old.message == row.id && !is_membership(&old)).then_some((old.kind, old.written_ms, key)));
        }
        keys.sort_unstable();
        for (_, _, key) in keys {
            self.discovery()?.written.insert(key.rank() as u64);
            self.view.row::<Preserved>(key)?.map_or(Ok(()), |old| self.write_preserved(&old))?;
        }
        Ok(())
    }

    fn write_preserved(&mut self, row: &Preserved) -> Result<(), ApiError> {
        let record = self.preserved_record(row)?;
        self.counts.preserved += 1;
        self.write_readable(Lane::Preserved, &record)
    }

    fn write_readable(&mut self, lane: Lane, record: &Message) -> Result<(), ApiError> {
        let Discovery { wording, pages, .. } = self.discovery()?;
        let (sender, details) = (wording.person(&record.sender)?, wording.details(record)?);
        let full_page = (pages.body.len() >= DISCOVERY_PAGE_BYTES).then(|| pages.turn(wording, true));
        let mut lines = if pages.messages == 0 { csv::header(&csv::MESSAGE_COLUMNS) } else { String::new() };
        lines += &csv::message(wording, record, &sender, &details);
        pages.body += &html::message(wording, record, &sender, &details);
        pages.messages += 1;
        full_page.map_or(Ok(()), |(name, page)| self.output.add_part(&name, page.as_bytes()))?;
        self.output.append(Lane::Table, lines.as_bytes())?;
        self.output.add_line(lane, record)
    }

    /// Writes the recorded joins and leaves, and the joins of the current members, by time.
    fn write_memberships(&mut self, channel: &rows::Channel) -> Result<(), ApiError> {
        let (id, wording, mut changes) = (ChannelId(channel.id), Wording::new(self.view)?, BTreeSet::new());
        for found in scan::by_id::<rows::Member>(self.view, |user| Key::Member(id, UserId(user))) {
            let (user, row) = found?;
            changes.insert((row.joined_ms, user, true));
        }
        for found in scan::by_id::<Preserved>(self.view, |slot| Key::Preserved(id, slot)) {
            let row = found?.1;
            changes
                .extend(is_membership(&row).then(|| (row.written_ms, row.author, row.kind() == PreservedKind::Joined)));
        }
        let title = wording.channel(channel)?;
        for (at_ms, user, joined) in changes {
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
