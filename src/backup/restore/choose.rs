//! Which backups lead to a moment, among all histories of a repository. Pure. Must never guess over a gap or a damaged manifest, and never
//! choose silently between two histories that both cover a time.

use holdfast_base::input::time::{machine_zone, shown};

use super::error::RestoreError;
use super::plan::Moment;
use crate::manifest::Manifest;
use crate::repository::{ChainError, Contents, History, chain};

/// The manifests to read, the full one first, and what the admin should know of the choice.
pub(super) struct Route<'a> {
    pub(super) manifests: Vec<&'a Manifest>,
    pub(super) history: &'a History,
    pub(super) warnings: Vec<String>,
}

/// The histories that a restore may take.
pub(super) struct Choice<'a> {
    contents: &'a Contents,
    /// The preferred one first.
    histories: Vec<&'a History>,
    is_named: bool,
}

/// A time as `--to-time` takes it.
pub(super) fn time(at_ms: u64) -> String {
    let at = i64::try_from(at_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    shown(at.unwrap_or(jiff::Timestamp::MAX), &machine_zone())
}

impl<'a> Choice<'a> {
    /// `history` names one by its ID; `cluster` restricts them to one installation.
    pub(super) fn new(
        contents: &'a Contents,
        history: Option<&str>,
        cluster: Option<&str>,
    ) -> Result<Self, RestoreError> {
        let mut histories =
            Vec::from_iter(contents.histories.all.iter().filter(|one| history.is_none_or(|id| one.id == id)));
        if let (Some(id), []) = (history, &histories[..]) {
            return Err(RestoreError::UnknownHistory(id.to_owned()));
        }
        if !histories.is_empty() {
            histories.retain(|one| cluster.is_none_or(|cluster| one.cluster == cluster));
            histories.first().ok_or(RestoreError::OtherHistory)?;
        }
        histories.sort_by_key(|one| std::cmp::Reverse(one.rank()));
        Ok(Self { contents, histories, is_named: history.is_some() })
    }

    pub(super) fn route(&self, moment: &Moment) -> Result<Route<'a>, RestoreError> {
        let holder = match moment {
            Moment::Backup(name) => {
                self.contents.find(name).ok_or_else(|| RestoreError::UnknownBackup(name.clone()))?
            }
            Moment::Latest => self.latest()?,
            Moment::Time(at_ms) => self.at_time(*at_ms)?,
            Moment::Index(index) => self.at_index(*index)?,
        };
        let mut manifests = self.chain(holder)?;
        let is_too_new = |full: &Manifest| match moment {
            Moment::Time(at_ms) => full.end_ms().max(full.until.at_ms) > *at_ms,
            Moment::Index(index) => full.snapshot.as_ref().is_some_and(|snapshot| snapshot.index > *index),
            Moment::Latest | Moment::Backup(_) => false,
        };
        let joined = |full: &Manifest| {
            let link = self.contents.histories.links[self.contents.find(&full.name())?];
            link.ancestor.filter(|_| link.is_joined)
        };
        // A full backup has the log since its predecessor too.
        while let Some(before) = joined(manifests[0]).filter(|_| is_too_new(manifests[0])) {
            manifests = [self.chain(before)?, manifests].concat();
        }
        let history = self.contents.histories.of_backup(holder).ok_or(RestoreError::NoBackups)?;
        let is_chosen = self.is_named || matches!(moment, Moment::Backup(_));
        let others = self.histories.iter().filter(|other| !is_chosen && self.has_more(other, (history, moment)));
        let warn = |other: &&History| {
            format!("History {} is not restored. To restore it instead: --history {}", self.describe(other), other.id)
        };
        Ok(Route { manifests, history, warnings: others.map(warn).collect() })
    }

    /// Whether another history has something for this moment that the chosen one lacks.
    fn has_more(&self, other: &History, (chosen, moment): (&History, &Moment)) -> bool {
        let links = &self.contents.histories.links;
        let is_continued = links[other.tip()..].iter().any(|link| link.ancestor == Some(other.tip()));
        other.id != chosen.id
            && match moment {
                Moment::Latest => !is_continued && !links[other.tip()].is_accepted,
                Moment::Time(at_ms) => self.holder_of_time(other, *at_ms).is_some(),
                Moment::Index(index) => self.holder_of_index(other, *index).is_some(),
                Moment::Backup(_) => false,
            }
    }

    fn describe(&self, history: &History) -> String {
        let Some(tip) = self.contents.manifest(history.tip()) else { return history.id.clone() };
        let kind = if history.is_unconfirmed { "an unconfirmed restore of " } else { "" };
        format!("{} ({kind}{:?}, up to {})", history.id, tip.organisation, time(tip.end_ms()))
    }

    fn ambiguous(&self, histories: impl Iterator<Item = &'a History>) -> RestoreError {
        RestoreError::Ambiguous(histories.map(|history| self.describe(history)).collect())
    }

    fn latest(&self) -> Result<usize, RestoreError> {
        let Some(preferred) = self.histories.first() else {
            return self.damage_after(None).and(Err(RestoreError::NoBackups));
        };
        let own = self.histories.iter().filter(|one| one.cluster == preferred.cluster);
        let first = own.filter_map(|one| one.backups.first().copied()).min();
        // Two installations that wrote at the same time: the last writer is chance.
        let is_rival = |one: &&History| {
            // Since version 0.4, one writes to the other's target only if they already share it.
            let goes_on = self.contents.manifest(one.tip()).is_some_and(Manifest::knows_histories);
            one.cluster != preferred.cluster && (Some(one.tip()) > first || goes_on)
        };
        if self.histories.iter().any(is_rival) {
            return Err(self.ambiguous([*preferred].into_iter().chain(self.histories.iter().copied().filter(is_rival))));
        }
        self.damage_after(Some(preferred.tip()))?;
        Ok(preferred.tip())
    }

    /// Fails if a manifest after this one is damaged, because that may be the backup that is wanted.
    fn damage_after(&self, at: Option<usize>) -> Result<(), RestoreError> {
        let mut later = at.map_or(0, |at| at + 1)..self.contents.listed.len();
        later.rfind(|at| self.contents.manifest(*at).is_none()).map_or(Ok(()), |damaged| self.chain(damaged).map(drop))
    }

    fn holder_of_time(&self, history: &History, at_ms: u64) -> Option<usize> {
        let (histories, listed) = (&self.contents.histories, &self.contents.listed);
        // Listings round up to whole seconds.
        let covers = |at: &usize| {
            histories
                .span(listed, *at)
                .is_some_and(|span| (span.from_ms..=span.to_ms.next_multiple_of(1_000)).contains(&at_ms))
        };
        let covering = Vec::from_iter(history.backups.iter().copied().filter(covers));
        // Another record of the same millisecond may be in the next backup.
        let has_later = |at: &&usize| self.contents.manifest(**at).is_some_and(|manifest| manifest.end_ms() > at_ms);
        covering.iter().find(has_later).or(covering.last()).copied()
    }

    fn at_time(&self, at_ms: u64) -> Result<usize, RestoreError> {
        let holder = |history: &&'a History| Some((*history, self.holder_of_time(history, at_ms)?));
        let mut found = Vec::from_iter(self.histories.iter().filter_map(holder));
        // A history's span is rounded up at its end, and may touch one that continues it.
        let is_over = |at: usize| self.contents.manifest(at).is_some_and(|manifest| manifest.end_ms() <= at_ms);
        let is_continued = |at: usize, by: &History| self.contents.histories.links[by.backups[0]].ancestor == Some(at);
        let all = found.clone();
        found.retain(|(_, at)| {
            !(is_over(*at) && all.iter().any(|(other, _)| !other.is_side && is_continued(*at, other)))
        });
        if self.histories.first().is_some_and(|preferred| !preferred.is_side)
            && found.iter().all(|(one, _)| one.is_side)
        {
            // The original went on, so its newest backup is a better answer than a spare machine's.
            found.retain(|_| self.histories.first().is_some_and(|preferred| !is_over(preferred.tip())));
        } else {
            found.retain(|(history, _)| self.is_named || !history.is_side);
        }
        let holder = match found[..] {
            [] => self.before_time(at_ms)?,
            [(_, holder)] => holder,
            _ => return Err(self.ambiguous(found.into_iter().map(|(history, _)| history))),
        };
        if is_over(holder) && self.contents.histories.of_backup(holder).is_some_and(|history| history.tip() == holder) {
            self.damage_after(Some(holder))?;
        }
        Ok(holder)
    }

    /// No history covers the time. That is fine shortly after a backup, after the end of a history, and before the first full backup's end.
    fn before_time(&self, at_ms: u64) -> Result<usize, RestoreError> {
        let Some(preferred) = self.histories.first() else { return self.latest() };
        let main =
            self.histories.iter().filter(|one| one.cluster == preferred.cluster && one.is_side == preferred.is_side);
        let mut backups = Vec::from_iter(main.flat_map(|history| history.backups.iter().copied()));
        backups.retain(|at| !self.contents.histories.links[*at].is_misdated);
        let end = |at: usize| self.contents.manifest(at).map_or(0, Manifest::end_ms);
        backups.sort_by_key(|at| (end(*at), *at));
        let (earlier, later) = backups.split_at(backups.partition_point(|at| end(*at) <= at_ms));
        let is_tip = |at: usize| self.contents.histories.of_backup(at).is_some_and(|history| history.tip() == at);
        // Version 0.3 did not record when a history began.
        let is_begun = |(before, after): (usize, usize)| {
            let beginning = self.contents.histories.of_backup(after).and_then(|history| history.beginning.as_ref());
            after > before && beginning.is_none_or(|beginning| beginning.began_ms <= at_ms)
        };
        let (before, after) = match (earlier.last().copied(), later.first().copied()) {
            (_, None) => return self.latest(),
            // Its snapshot may be older than its end; only the records tell.
            (None, Some(first)) => return Ok(first),
            // Nothing was written between its last record and the start of its run.
            (Some(before), _) if self.contents.manifest(before).is_some_and(|one| at_ms <= one.made_ms()) => {
                return Ok(before);
            }
            (Some(before), Some(after)) if is_tip(before) && !is_begun((before, after)) => return Ok(before),
            (Some(before), Some(after)) => (before, after),
        };
        self.chain(after)?;
        Err(RestoreError::NotCovered {
            before: time(end(before).next_multiple_of(1_000)),
            after: time(end(after).next_multiple_of(1_000)),
        })
    }

    fn holder_of_index(&self, history: &History, index: u64) -> Option<usize> {
        history.backups.iter().copied().find(|at| {
            let (link, Some(manifest)) = (self.contents.histories.links[*at], self.contents.manifest(*at)) else {
                return false;
            };
            let snapshot = manifest.snapshot.as_ref().map_or(u64::MAX, |snapshot| snapshot.index);
            let first = if link.is_joined { manifest.log_first.min(snapshot) } else { snapshot };
            link.is_whole && (first..=manifest.until.index).contains(&index)
        })
    }

    /// Every history has the same indexes, so the preferred one is meant.
    fn at_index(&self, index: u64) -> Result<usize, RestoreError> {
        if let Some(holder) = self.histories.iter().find_map(|history| self.holder_of_index(history, index)) {
            return Ok(holder);
        }
        let latest = self.latest()?;
        let last = self.contents.manifest(latest).map_or(0, |manifest| manifest.until.index);
        if index > last {
            return Err(RestoreError::BeyondLast { wanted: index, last });
        }
        let backups = self.histories.iter().flat_map(|history| &history.backups);
        let ends = backups.filter_map(|at| Some((self.contents.manifest(*at)?.until.index, *at)));
        let (before, after) =
            (ends.clone().filter(|(end, _)| *end < index).max(), ends.filter(|(end, _)| *end >= index).min());
        self.chain(after.map_or(latest, |(_, at)| at))?;
        Err(match before.zip(after) {
            Some(((before, _), (after, _))) => {
                RestoreError::NotCovered { before: format!("record {before}"), after: format!("record {after}") }
            }
            None => RestoreError::BeforeFirst(format!("record {index}")),
        })
    }

    fn chain(&self, at: usize) -> Result<Vec<&'a Manifest>, RestoreError> {
        let listed = &self.contents.listed;
        let error = match chain(listed, &listed[at].name) {
            Ok(found) => return Ok(found.into_iter().map(|(_, manifest)| manifest).collect()),
            Err(error) => error,
        };
        let whole = (0..at).rfind(|at| self.contents.histories.links[*at].is_whole).map(|at| listed[at].name.clone());
        Err(match error {
            ChainError::NotFound(name) => RestoreError::UnknownBackup(name),
            ChainError::Missing { missing, .. } => RestoreError::ManifestMissing(missing),
            ChainError::Exchanged { name, of } => match self.contents.find(&name).map(|at| &listed[at].manifest) {
                Some(Err(cause)) => RestoreError::Manifest { name, cause: cause.clone(), whole },
                _ => RestoreError::ManifestExchanged { name, by: of },
            },
            ChainError::Unreadable { name, error: cause } => RestoreError::Manifest { name, cause, whole },
            ChainError::Gap { wanted, found, .. } => RestoreError::Gap { from: wanted, to: found.max(wanted + 1) },
            ChainError::MixedSigners { signer: wanted, other_name: name, other: found, .. } => RestoreError::Manifest {
                name,
                cause: crate::manifest::ManifestError::WrongSigner { found, wanted },
                whole: None,
            },
            ChainError::MixedClusters { name } => RestoreError::damaged(&name, "it belongs to another installation"),
        })
    }
}
