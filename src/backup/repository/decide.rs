//! Applies retention to a repository with several histories. Each is counted by itself, so that one cannot push out the backups of
//! another. Must never let go a backup that may be the last copy of a record.

use holdfast_store::last_copy::{self, Evidence};

use super::histories::Histories;
use super::prune::{Keep, PruneOptions};
use super::retention::{APPEND_ONLY, Candidate, Decision, NEEDED_BY, retention, windows};
use super::survey::{Survey, Verdict};
use super::{Listed, Repository, chain};

fn stays(item: &Listed, code: &'static str, reason: &str) -> Decision {
    Decision { name: item.name.clone(), keep: true, reason: reason.to_owned(), why: vec![code] }
}

impl PruneOptions {
    /// Applies the rules to one line of backups, which are sorted by name.
    pub(crate) fn apply(&self, candidates: &[Candidate]) -> Vec<Decision> {
        match self.keep {
            Keep::Counts(policy) => retention(candidates, &policy, &self.zone),
            Keep::Days(days) => {
                windows(candidates, days).into_iter().map(|one| one.decide(self.now_ms, &self.zone)).collect()
            }
        }
    }
}

/// The decisions for a listing, made group by group.
struct Decisions<'a> {
    listed: &'a [Listed],
    candidates: Vec<Candidate>,
    options: &'a PruneOptions,
    made: Vec<Option<Decision>>,
}

impl<'a> Decisions<'a> {
    fn new(listed: &'a [Listed], options: &'a PruneOptions) -> Self {
        Self {
            listed,
            candidates: listed.iter().map(Candidate::from).collect(),
            options,
            made: vec![None; listed.len()],
        }
    }

    /// Applies the rules to the backups that `counts` selects, and takes the result for those of them that have none yet.
    fn decide(&mut self, counts: impl Fn(usize) -> bool) {
        let chosen = Vec::from_iter((0..self.listed.len()).filter(|at| self.candidates[*at].unreadable || counts(*at)));
        let candidates = Vec::from_iter(chosen.iter().map(|at| self.candidates[*at].clone()));
        for (at, decision) in chosen.into_iter().zip(self.options.apply(&candidates)) {
            self.made[at].get_or_insert(decision);
        }
    }

    /// Keeps what a kept backup of another group depends on, and everything where nothing can be removed.
    fn finish(self, is_append_only: bool) -> Vec<Decision> {
        let undecided = |item| stays(item, "unreadable", "its manifest cannot be read: look at it first");
        let made = self.made.into_iter().zip(self.listed);
        let mut all = Vec::from_iter(made.map(|(decision, item)| decision.unwrap_or_else(|| undecided(item))));
        for (at, candidate) in self.candidates.iter().enumerate().rev() {
            let below = match &candidate.rests_on {
                _ if candidate.unreadable => at.checked_sub(1),
                rests_on => rests_on.as_ref().and_then(|name| chain::find(self.listed, name)),
            };
            if let Some(below) = below.filter(|below| all[at].keep && !all[*below].keep) {
                all[below] = stays(&self.listed[below], NEEDED_BY, &format!("{} rests on it", candidate.name));
            }
        }
        if is_append_only && matches!(self.options.keep, Keep::Counts(_)) {
            for (decision, item) in all.iter_mut().zip(self.listed).filter(|(decision, _)| !decision.keep) {
                *decision = stays(item, APPEND_ONLY, "the target is append-only");
            }
        }
        all
    }
}

impl Repository {
    /// Without a server, nobody knows which records exist elsewhere. So each history keeps its newest backup, unless another one continues
    /// it or an admin has given it up.
    pub(super) fn decide_alone(
        &self,
        listed: &[Listed],
        histories: &Histories,
        options: &PruneOptions,
    ) -> Vec<Decision> {
        let mut decisions = Decisions::new(listed, options);
        let is_closed = |number: usize| {
            let tip = histories.all[number].tip();
            let continues = |at: usize| {
                histories.links[at].ancestor == Some(tip)
                    && histories.of_backup(at).is_some_and(|one| !one.is_unconfirmed)
            };
            histories.links[tip].is_accepted || (tip..listed.len()).any(continues)
        };
        let (closed, open): (Vec<usize>, Vec<usize>) = (0..histories.all.len()).partition(|number| is_closed(*number));
        for number in open {
            decisions.decide(|at| histories.links[at].history == Some(number));
        }
        for cluster in closed.into_iter().map(|number| &histories.all[number].cluster) {
            decisions.decide(|at| histories.of_backup(at).is_some_and(|history| history.cluster == *cluster));
        }
        decisions.finish(self.is_append_only())
    }

    /// What a server's pruning does with each backup.
    pub(crate) fn decide_for(&self, survey: &Survey, options: &PruneOptions) -> Vec<Decision> {
        let (contents, is_unconfirmed) = (&survey.contents, survey.is_unconfirmed());
        let mut decisions = Decisions::new(&contents.listed, options);
        for (at, item) in contents.listed.iter().enumerate() {
            let kept = reason_to_keep(survey, at, is_unconfirmed);
            decisions.made[at] = kept.map(|(code, reason)| stays(item, code, reason));
            // The guard's own pin ends with its reason.
            decisions.candidates[at].pinned &= !contents.has_guard_pin(at);
        }
        let open = Vec::from_iter(decisions.made.iter().map(Option::is_none));
        decisions.decide(|at| open[at] && survey.verdicts[at] == Verdict::Own);
        if decisions.made.iter().any(Option::is_none) {
            // Backups that were given up age with the server's own.
            decisions.decide(|at| open[at]);
        }
        decisions.finish(self.is_append_only())
    }
}

/// Why the rules of retention do not apply to a backup: a code and a text.
pub(crate) fn reason_to_keep(survey: &Survey, at: usize, is_unconfirmed: bool) -> Option<(&'static str, &'static str)> {
    let is_accepted = survey.contents.histories.links[at].is_accepted;
    let without_copy = u64::from(survey.is_guarded(at));
    match (survey.verdicts[at], last_copy::guard("a backup", Evidence::Compared { without_copy })) {
        (Verdict::Unreadable, _) => None,
        (Verdict::Foreign, _) => Some(("other_installation", "it belongs to another installation")),
        (Verdict::Ahead, _) => Some(("ahead", "it is ahead of this node")),
        (_, Err(_)) if is_accepted => {
            Some(("held", "it may have evidence that this server lacks, and a legal hold exists"))
        }
        (_, Err(_)) => Some(("last_copy", "it may be the last copy of records that this server lacks")),
        (verdict, Ok(())) if is_unconfirmed && (verdict != Verdict::Own || !survey.is_since_restore(at)) => {
            Some(("other_history", "the original server may still need it: see `holdfast backup confirm-replacement`"))
        }
        (_, Ok(())) => None,
    }
}
