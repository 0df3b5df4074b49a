//! A repository's histories as admins see them.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::repository::survey::{LossKind, Survey, Verdict};
use crate::repository::{Contents, History, Span};

/// How a history began.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = BackupHistoryOrigin)]
pub enum Origin {
    /// It is the installation's first on this target.
    First,
    /// A restore began it.
    Restore,
    /// A restore began it, and no admin has confirmed that it replaces the original.
    UnconfirmedRestore,
    /// The server's log did not continue the backups, as after a machine snapshot was rolled back or a pair was split.
    Diverged,
}

/// What a history is to a running server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = BackupHistoryRelation)]
pub enum Relation {
    /// The server continues it.
    Current,
    /// The server has all of its records.
    Past,
    /// It has records that the server lacks, and is pinned.
    Lost,
    /// It may have such records, and is pinned.
    Unproven,
    /// A server that was restored later wrote it, and no admin has confirmed that as the replacement.
    RestoredCopy,
    /// An admin has given up its records. Retention applies to it.
    Accepted,
    /// An admin has given up its records, but it stays while a legal hold exists.
    Held,
    /// It belongs to another installation.
    Foreign,
}

/// One line of backups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = BackupHistory)]
pub struct HistorySummary {
    /// Its ID, as `holdfast restore --history` takes it.
    pub id: String,
    /// The organisation's name in its newest backup.
    pub organisation: String,
    /// The fingerprint of the key that signed that backup.
    pub signer: String,
    /// How it began.
    pub origin: Origin,
    /// The history that it left; null: none, or that backup was pruned.
    pub parent: Option<String>,
    /// A restore takes it unless it is told otherwise.
    pub preferred: bool,
    /// How many backups it has.
    pub backups: usize,
    /// The name of the newest.
    pub newest: String,
    /// The times that can be restored, the earliest first.
    pub spans: Vec<Span>,
    /// What it is to this server; null where there is none.
    pub relation: Option<Relation>,
    /// How many of its records this server lacks.
    pub records_lacking: u64,
}

impl HistorySummary {
    /// All histories of a repository, in the order in which they began.
    #[must_use]
    pub fn all(contents: &Contents) -> Vec<Self> {
        contents.histories.all.iter().map(|history| Self::of(contents, history)).collect()
    }

    /// The same with what each is to the server.
    pub(super) fn surveyed(survey: &Survey) -> Vec<Self> {
        let current = survey.current().map(|history| history.tip());
        let of = |history: &History| {
            let loss = survey.losses.iter().rfind(|loss| history.backups.contains(&loss.last));
            let relation = match (loss, survey.verdicts[history.tip()]) {
                (_, Verdict::Ahead) => Relation::Current,
                _ if current == Some(history.tip()) => Relation::Current,
                (_, Verdict::Foreign) => Relation::Foreign,
                (None, _) => Relation::Past,
                (Some(loss), _) => match loss.kind {
                    _ if loss.is_accepted && survey.has_hold() => Relation::Held,
                    _ if loss.is_accepted => Relation::Accepted,
                    LossKind::Lost => Relation::Lost,
                    LossKind::Unproven => Relation::Unproven,
                    LossKind::RestoredCopy => Relation::RestoredCopy,
                },
            };
            let records_lacking = loss.map_or(0, |loss| loss.records);
            Self { relation: Some(relation), records_lacking, ..Self::of(&survey.contents, history) }
        };
        survey.contents.histories.all.iter().map(of).collect()
    }

    fn of(contents: &Contents, history: &History) -> Self {
        let (histories, tip) = (&contents.histories, &contents.listed[history.tip()]);
        let first = history.backups.first().copied().unwrap_or_default();
        let before = histories.all.iter().rfind(|one| one.cluster == history.cluster && one.backups[0] < first);
        let origin = match (&history.beginning, before) {
            (Some(beginning), _) if !beginning.by_restore => Origin::Diverged,
            (Some(_), _) if history.is_unconfirmed => Origin::UnconfirmedRestore,
            (Some(_), _) => Origin::Restore,
            (None, Some(before)) if before.generation < history.generation => Origin::Restore,
            (None, Some(_)) => Origin::Diverged,
            (None, None) => Origin::First,
        };
        Self {
            id: history.id.clone(),
            organisation: tip.manifest.as_ref().map(|manifest| manifest.organisation.clone()).unwrap_or_default(),
            signer: tip.signer.clone(),
            origin,
            parent: histories.links[first].ancestor.and_then(|at| Some(histories.of_backup(at)?.id.clone())),
            preferred: histories.preferred().is_some_and(|preferred| preferred.id == history.id),
            backups: history.backups.len(),
            newest: tip.name.clone(),
            spans: histories.spans(&contents.listed, history),
            relation: None,
            records_lacking: 0,
        }
    }
}
