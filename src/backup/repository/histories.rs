//! Sorts a repository's backups into histories. A history is one straight line of one installation's log; a restore or a rolled-back
//! machine begins another. Pure. Must never join two backups whose logs are not known to continue each other.

use std::collections::HashSet;
use std::ops::RangeInclusive;

use holdfast_core::failover::Epoch;
use holdfast_core::ids::first_id_at;

use super::Listed;
use super::chain::{check_log, find_from};
use super::markers::{Acceptance, Beginning, Statement};
use crate::limits::RESTORE_EPOCH_STEP;
use crate::manifest::{BackupKind, Manifest};

/// How many restores lie in the past of a record with this epoch.
pub(crate) const fn generation(epoch: u64) -> u64 {
    Epoch(epoch).number() / RESTORE_EPOCH_STEP
}

/// Times that can be restored without a gap, in Unix milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize, utoipa::ToSchema)]
#[schema(as = BackupSpan)]
pub struct Span {
    /// The first.
    pub from_ms: u64,
    /// The last.
    pub to_ms: u64,
}

/// One line of backups.
#[derive(Clone, Debug)]
pub struct History {
    /// What admins call it.
    pub id: String,
    /// The installation.
    pub cluster: String,
    /// Its folder in `histories/`; `None`: its parts are in the root.
    pub(crate) folder: Option<String>,
    pub(crate) generation: u64,
    /// The positions of its backups in the listing, the oldest first; never empty.
    pub(crate) backups: Vec<usize>,
    pub(crate) beginning: Option<Beginning>,
    /// It comes from a restore, and no admin has said that this replaces the original.
    pub(crate) is_unconfirmed: bool,
    /// It is unconfirmed, and the original went on making backups.
    pub(crate) is_side: bool,
    /// A later restore was confirmed to replace it.
    pub(crate) is_replaced: bool,
    /// An admin has given up its newest records, on a server whose own history is here to take its place.
    pub(crate) is_given_up: bool,
}

impl History {
    /// The position of its newest backup.
    pub(crate) fn tip(&self) -> usize {
        self.backups.last().copied().unwrap_or_default()
    }

    /// The ID of the last restore in its past; 0: none, or not known.
    pub(crate) fn restore(&self) -> u64 {
        self.beginning.as_ref().map_or(0, |beginning| beginning.restore)
    }

    /// Orders the histories of one installation: a restore takes the greatest.
    pub(crate) fn rank(&self) -> (bool, bool, bool, usize) {
        (!self.is_side, !self.is_given_up, !self.is_replaced, self.tip())
    }
}

/// How a backup relates to the earlier ones.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Link {
    /// Its history; `None`: its manifest is damaged.
    pub(crate) history: Option<usize>,
    /// A backup whose records are known to be in this one's past.
    pub(crate) ancestor: Option<usize>,
    /// Its log continues that backup's without a gap, and that one is whole.
    pub(crate) is_joined: bool,
    /// The manifests that it depends on are all there and fit together.
    pub(crate) is_whole: bool,
    /// An admin has given up the records that only it has.
    pub(crate) is_accepted: bool,
    /// A marker says that its history went on from it. Only those of version 0.3 need that.
    pub(crate) is_adopted: bool,
    /// See [`Acceptance::by`].
    accepted_by: Option<(u64, u64)>,
    /// It was made with a wrong clock. The next backup covers its times.
    pub(crate) is_misdated: bool,
    /// It ends before all backups that it continues, so its clock or theirs was wrong.
    is_rewound: bool,
    /// The end of the backup whose times it continues, in Unix milliseconds.
    follows_ms: Option<u64>,
}

/// The histories of a listing.
#[derive(Clone, Debug, Default)]
pub struct Histories {
    /// In the order of their first backups.
    pub all: Vec<History>,
    /// One for each backup.
    pub(crate) links: Vec<Link>,
}

/// Whether a manifest proves that its predecessor is in its past. Up to version 0.3, `previous` is just the newest manifest.
fn continues(manifest: &Manifest, before: &Manifest) -> bool {
    // A full backup of another history has its snapshot right before `log_first`, which may be the predecessor's end by chance.
    let ships_earlier_log = manifest.snapshot.as_ref().is_none_or(|snapshot| snapshot.index > before.until.index);
    manifest.knows_histories()
        || manifest.log_first == before.until.index.saturating_add(1)
            && (ships_earlier_log || manifest.until == before.until)
}

impl Histories {
    pub(crate) fn of(listed: &[Listed], statements: &[(&str, &Statement)]) -> Self {
        let mut histories = Self { all: Vec::new(), links: vec![Link::default(); listed.len()] };
        for (at, item) in listed.iter().enumerate() {
            if let Ok(manifest) = &item.manifest {
                histories.add(listed, at, manifest);
            }
        }
        for (cluster, statement) in statements {
            match statement {
                Statement::History(beginning) => histories.note_beginning(cluster, beginning),
                Statement::Accepted(accepted) => histories.note_acceptance(listed, cluster, accepted),
                Statement::Adopted { first, last } => histories.note_adoption(listed, cluster, first..=last),
                _ => {}
            }
        }
        histories.rank(listed, statements);
        histories
    }

    fn add(&mut self, listed: &[Listed], at: usize, manifest: &Manifest) {
        let before = manifest.previous.as_ref().and_then(|previous| {
            let found = find_from(&listed[..at], at, &previous.name)?;
            let before = listed[found].manifest.as_ref().ok().filter(|_| listed[found].blake3 == previous.blake3)?;
            (before.cluster == manifest.cluster).then_some((found, before))
        });
        let ancestor = before.filter(|(_, before)| continues(manifest, before));
        let is_joined = ancestor.is_some_and(|(found, before)| {
            self.links[found].is_whole
                && before.signer == manifest.signer
                && manifest.log_first == before.until.index.saturating_add(1)
        });
        let is_full = manifest.kind == BackupKind::Full;
        let is_whole = check_log(manifest).is_ok() && (is_full || is_joined);
        let earlier = before.and_then(|(found, _)| Some((found, self.links[found].history?)));
        let inherited = earlier.filter(|_| !is_full).and_then(|(_, history)| self.all[history].folder.clone());
        let folder = manifest.history_folder().map(str::to_owned).or(inherited);
        let generation = generation(manifest.until.epoch);
        let is_alike =
            |one: &History| one.generation == generation && one.folder == folder && one.cluster == manifest.cluster;
        let history = match earlier.filter(|(_, history)| is_alike(&self.all[*history])) {
            Some((found, history)) => (ancestor.is_some() && self.all[history].tip() == found).then_some(history),
            // Its predecessor was pruned: it belongs to the latest history that it can follow.
            None => {
                let can_follow = |one: &History| {
                    let end = listed[one.tip()].manifest.as_ref().map(|tip| &tip.until);
                    end.is_ok_and(|end| end.index <= manifest.until.index && end.epoch <= manifest.until.epoch)
                };
                let alike = self.all.iter().enumerate().filter(|(_, one)| is_alike(one) && can_follow(one));
                alike.max_by_key(|(_, one)| one.tip()).map(|(history, _)| history)
            }
        };
        let history = history.unwrap_or_else(|| self.begin(manifest, folder, generation));
        self.all[history].backups.push(at);
        let ancestor = ancestor.map(|(found, _)| found);
        self.links[at] = Link { history: Some(history), ancestor, is_joined, is_whole, ..Link::default() };
        if manifest.end_ms() >= manifest.until.at_ms {
            // The clock agrees with the log's again, so it was behind meanwhile.
            let mut later = at;
            while let Some(before) = self.links[later].ancestor.filter(|before| self.links[*before].is_rewound) {
                (self.links[before].is_misdated, later) = (true, before);
            }
        }
        self.follow_in_time(listed, at, manifest.end_ms());
    }

    /// Finds the last backup before this one, without a gap, that does not end later. If there are others between them, either their clock
    /// was ahead, and the time has jumped by as much before them, or this one's is behind.
    fn follow_in_time(&mut self, listed: &[Listed], at: usize, end_ms: u64) {
        let joined = |at: &usize| self.links[*at].ancestor.filter(|_| self.links[*at].is_joined);
        let end = |at: usize| listed[at].manifest.as_ref().map_or(0, Manifest::end_ms);
        let earlier = || std::iter::successors(joined(&at), joined).filter(|before| !self.links[*before].is_misdated);
        let Some(found) = earlier().find(|before| end(*before) <= end_ms) else {
            self.links[at].is_rewound = joined(&at).is_some();
            return;
        };
        let between = Vec::from_iter(earlier().take_while(|before| *before != found));
        if let Some((last, first)) = between.first().zip(between.last())
            && end(*first) - end(found) < end(*last) - end_ms
        {
            self.links[at].is_misdated = true;
            return;
        }
        between.into_iter().for_each(|ahead| self.links[ahead].is_misdated = true);
        (self.links[at].follows_ms, self.links[at].is_rewound) = (Some(end(found)), self.links[found].is_rewound);
    }

    fn begin(&mut self, manifest: &Manifest, folder: Option<String>, generation: u64) -> usize {
        let of_root =
            || format!("{:.8}", blake3::hash(format!("{}{generation}", manifest.cluster).as_bytes()).to_hex());
        let stem = folder.clone().unwrap_or_else(of_root);
        let id = match self.all.iter().filter(|one| one.id.starts_with(&stem)).count() {
            0 => stem,
            taken => format!("{stem}-{}", taken + 1),
        };
        self.all.push(History {
            id,
            cluster: manifest.cluster.clone(),
            folder,
            generation,
            backups: Vec::new(),
            beginning: None,
            is_unconfirmed: false,
            is_side: false,
            is_replaced: false,
            is_given_up: false,
        });
        self.all.len() - 1
    }

    fn note_beginning(&mut self, cluster: &str, beginning: &Beginning) {
        let is_meant = |one: &&mut History| one.cluster == cluster && one.folder.as_ref() == Some(&beginning.history);
        for history in self.all.iter_mut().filter(is_meant) {
            // Each attempt at the first backup leaves a marker; the last one counts.
            if history.beginning.as_ref().is_none_or(|known| known.after < beginning.after) {
                history.beginning = Some(beginning.clone());
            }
        }
    }

    fn note_acceptance(&mut self, listed: &[Listed], cluster: &str, accepted: &Acceptance) {
        let is_meant = |one: &&History| {
            one.cluster == cluster && one.folder == accepted.folder && one.generation == accepted.generation
        };
        for at in self.all.iter().filter(is_meant).flat_map(|history| &history.backups) {
            if (&accepted.first..=&accepted.last).contains(&&listed[*at].name) {
                (self.links[*at].is_accepted, self.links[*at].accepted_by) = (true, Some(accepted.by));
            }
        }
    }

    fn note_adoption(&mut self, listed: &[Listed], cluster: &str, names: RangeInclusive<&String>) {
        for (link, item) in self.links.iter_mut().zip(listed).filter(|(_, item)| names.contains(&&item.name)) {
            link.is_adopted |= item.manifest.as_ref().is_ok_and(|manifest| manifest.cluster == cluster);
        }
    }

    fn is_given_up(&self, listed: &[Listed], history: &History) -> bool {
        let Some((generation, index)) = self.links[history.tip()].accepted_by else { return false };
        let went_on = |one: &History| listed[one.tip()].manifest.as_ref().is_ok_and(|tip| tip.until.index >= index);
        let mut others =
            self.all.iter().filter(|one| one.cluster == history.cluster && !self.links[one.tip()].is_accepted);
        others.any(|one| one.generation == generation && (generation != history.generation || went_on(one)))
    }

    /// Decides which restores are unconfirmed, which of those ran beside their original, and which histories are replaced.
    fn rank(&mut self, listed: &[Listed], statements: &[(&str, &Statement)]) {
        let confirmed: HashSet<(&str, u64)> = statements
            .iter()
            .filter_map(|(cluster, statement)| match statement {
                Statement::Replacement { restore } => Some((*cluster, *restore)),
                _ => None,
            })
            .collect();
        // By the first backup that each restore followed: its ID comes from a clock that may have been wrong.
        let place = |one: &History| {
            let begun = restore_beginnings(statements, (&one.cluster, one.restore()));
            (begun.map(|begun| &begun.after).min(), one.restore())
        };
        let (places, mut order) = (Vec::from_iter(self.all.iter().map(place)), Vec::from_iter(0..self.all.len()));
        order.sort_by_key(|at| places[*at]);
        for at in order {
            let (cluster, restore) = (self.all[at].cluster.clone(), self.all[at].restore());
            let is_original = |other: &usize| self.all[*other].cluster == cluster && places[*other] < places[at];
            let originals = Vec::from_iter((0..self.all.len()).filter(is_original));
            let is_confirmed = confirmed.contains(&(cluster.as_str(), restore));
            let beginning = restore_beginning(statements, (&cluster, restore)).filter(|_| !is_confirmed);
            let went_on = |one: &History, after: &str| {
                let tip = &listed[one.tip()];
                *tip.name > *after || tip.manifest.as_ref().is_ok_and(|tip| first_id_at(tip.until.at_ms) > restore)
            };
            let mut earlier = originals.iter().map(|original| &self.all[*original]);
            let is_side = beginning.is_some_and(|begun| earlier.any(|one| !one.is_side && went_on(one, &begun.after)));
            let is_given_up = self.is_given_up(listed, &self.all[at]);
            let history = &mut self.all[at];
            (history.is_unconfirmed, history.is_side, history.is_given_up) =
                (beginning.is_some(), is_side, is_given_up);
            for original in originals {
                self.all[original].is_replaced |= is_confirmed && !is_given_up;
            }
        }
    }

    /// The history of a backup; `None`: its manifest is damaged.
    #[must_use]
    pub fn of_backup(&self, at: usize) -> Option<&History> {
        self.all.get(self.links.get(at)?.history?)
    }

    /// The history that a restore takes unless it is told otherwise.
    #[must_use]
    pub fn preferred(&self) -> Option<&History> {
        self.all.iter().max_by_key(|history| history.rank())
    }

    /// The times of a history that can be restored, the earliest first.
    #[must_use]
    pub fn spans(&self, listed: &[Listed], history: &History) -> Vec<Span> {
        let mut spans: Vec<Span> = Vec::new();
        for (at, span) in history.backups.iter().filter_map(|at| Some((*at, self.span(listed, *at)?))) {
            match spans.last_mut().filter(|_| self.links[at].follows_ms.is_some()) {
                Some(last) => last.to_ms = last.to_ms.max(span.to_ms),
                None => spans.push(span),
            }
        }
        spans
    }

    /// The times that one backup adds; `None`: it is not whole, or adds none.
    pub(crate) fn span(&self, listed: &[Listed], at: usize) -> Option<Span> {
        let link = Some(self.links[at]).filter(|link| link.is_whole && !link.is_misdated)?;
        let manifest = listed[at].manifest.as_ref().ok()?;
        let began_ms = self.of_backup(at)?.beginning.as_ref().map_or(0, |beginning| beginning.began_ms);
        let end_ms = manifest.end_ms();
        let from_ms = link.follows_ms.map_or(end_ms, |before_ms| before_ms.max(began_ms).min(end_ms));
        Some(Span { from_ms, to_ms: end_ms })
    }
}

/// The markers of the histories that a restore began. It begins another if a clone has pruned all of its backups.
fn restore_beginnings<'a>(
    statements: &[(&str, &'a Statement)],
    (cluster, restore): (&str, u64),
) -> std::vec::IntoIter<&'a Beginning> {
    let beginnings = statements.iter().filter_map(|(of, statement)| match statement {
        Statement::History(one) if *of == cluster && one.by_restore && one.restore == restore => Some(one),
        _ => None,
    });
    Vec::from_iter(beginnings).into_iter()
}

/// How the last of them began.
pub(crate) fn restore_beginning<'a>(statements: &[(&str, &'a Statement)], of: (&str, u64)) -> Option<&'a Beginning> {
    restore_beginnings(statements, of).max_by_key(|beginning| &beginning.after)
}
