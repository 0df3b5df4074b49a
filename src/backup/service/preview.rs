//! What a retention would do that nobody has saved yet, decided by the code that prunes. Must never change anything on a target.

use holdfast_core::rows::BackupRetention;
use serde::Serialize;
use utoipa::ToSchema;

use super::work::what_stays;
use super::{BackupService, ServiceError};
use crate::manifest::{Manifest, time_of};
use crate::repository::{Decision, Listed};

/// The code of a backup that stays because there is no rule that would let any go.
const NO_RULE: &str = "no_rule";

/// A backup, and what a retention does with it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = RetentionPreviewItem)]
pub struct Kept {
    /// Its name.
    pub name: String,
    /// When it was begun, in Unix milliseconds.
    pub made_ms: u64,
    /// Whether it stays.
    pub keep: bool,
    /// Why it stays; empty when it goes. `newest`, `drilled` (the newest that a drill restored), `pinned` and `unreadable` stay by any
    /// rules. `last`, `hourly`, `daily`, `weekly`, `monthly`: this rule keeps it. `needed_by`: one that stays rests on it. `too_young`:
    /// its days on an append-only target are not over. `append_only`: nothing is removed there. `no_rule`: all stay.
    /// `last_copy`: it may have records that this server lacks. `held`: those were given up, but a legal hold exists. `other_history`: the
    /// original of this restored server may need it. `other_installation`, `ahead`: another installation or node made it.
    #[schema(value_type = Vec<String>)]
    pub why: Vec<&'static str>,
}

/// When a backup was begun: by its manifest, else by its name.
fn made_ms(listed: &Listed) -> u64 {
    listed.manifest.as_ref().map_or_else(|_| time_of(&listed.name).unwrap_or(0), Manifest::made_ms)
}

impl BackupService {
    /// Which backups of a target would stay by this retention, the newest first.
    ///
    /// # Errors
    /// [`ServiceError`].
    pub async fn preview(&self, target: &str, retention: BackupRetention) -> Result<Vec<Kept>, ServiceError> {
        let keep = what_stays(&self.target(target)?, retention);
        let options = keep.map(|keep| self.prune_options(keep, true));
        self.with_survey(target, move |repository, survey| {
            let listed = &survey.contents.listed;
            let decisions = match options {
                Some(options) => repository.decide_for(survey, &options),
                None => listed.iter().map(stays).collect(),
            };
            let kept = |(listed, decision): (&Listed, Decision)| Kept {
                name: decision.name,
                made_ms: made_ms(listed),
                keep: decision.keep,
                why: decision.why,
            };
            Ok(listed.iter().zip(decisions).rev().map(kept).collect())
        })
        .await
    }
}

fn stays(listed: &Listed) -> Decision {
    let reason = "no rule lets any backup go".to_owned();
    Decision { name: listed.name.clone(), keep: true, reason, why: vec![NO_RULE] }
}
