//! The audit record of administrative changes that arrive from other sites.

use serde_json::json;

use super::ledger::Ledger;
use super::name::Name;
use super::{Cell, Read, Version, conflicts};
use crate::audit::Act;
use crate::command::Actor;
use crate::limits::SITE_AUDITED_CHANGES_MAX;

/// The administrative changes in one packet.
#[derive(Default)]
pub(super) struct Arrivals(Vec<(Name, Version)>);

impl Arrivals {
    pub(super) fn add(&mut self, name: &Name, cell: &Cell) {
        if conflicts::is_administrative(name.kind()) {
            self.0.extend(cell.versions.last().map(|version| (name.clone(), version.clone())));
        }
    }

    /// A log entry has one audit record, so it lists them all.
    pub(super) fn record(self, ledger: &mut Ledger<'_, '_>) -> Read<()> {
        let mut public = Vec::new();
        let knows_fields = crate::machine::has_fourth_rules(ledger.view())?;
        for (name, version) in self.0.into_iter().filter(|(name, _)| !knows_fields || super::split::is_listed(name)) {
            public.extend((!conflicts::is_conversation(ledger.view(), name.scope)?).then_some((name, version)));
        }
        let Some((_, first)) = public.first() else { return Ok(()) };
        let change = |(name, version): &(Name, Version)| {
            Ok(json!({
                "kind": name.kind(),
                "scope": name.scope.to_string(),
                "id": name.user.max(name.id).to_string(),
                "field": name.text,
                "value": conflicts::redacted(ledger.view(), name, &version.value)?,
                "actor_id": version.user.to_string(),
                "site": version.stamp.site,
                "at_ms": version.stamp.ms,
            }))
        };
        let changes: Vec<_> = public.iter().take(SITE_AUDITED_CHANGES_MAX).map(change).collect::<Read<_>>()?;
        let user = if public.iter().all(|(_, version)| version.user == first.user) { first.user } else { 0 };
        let actor = Actor { user, ..Actor::system() };
        let (target, after) = (first.stamp.site.into(), Some(json!({ "count": public.len(), "changes": changes })));
        ledger.ctx.audit_of(&actor, Act { action: "site.receive", kind: "site", target, before: None, after });
        Ok(())
    }
}
