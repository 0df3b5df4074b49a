//! The alarms of the separation of duties.

use holdfast_core::security::duties;
use holdfast_core::security::row::Duty;
use holdfast_core::view::{View, ViewError};

use super::finding::{Finding, FindingCode};

pub(super) fn findings(view: &dyn View, now_ms: u64) -> Result<Vec<Finding>, ViewError> {
    let mut found = Vec::new();
    if !duties::is_separated(view)? {
        return Ok(found);
    }
    let owners = duties::signed_in_owners(view, now_ms)?;
    if !owners.is_empty() {
        let text = format!(
            "An owner is signed in, or has signed in within 7 days: {}. Review the owner's actions in the audit log.",
            owners.join(", ")
        );
        found.push(Finding::new(FindingCode::OwnerSignedIn, text).about(owners));
    }
    let vacant: Vec<&str> = duties::vacant(view)?.into_iter().map(Duty::name).collect();
    if !vacant.is_empty() {
        let text =
            format!("These duties have no holder: {}. Run `holdfast duty assign` on the server.", vacant.join(", "));
        found.push(Finding::new(FindingCode::DutyVacant, text).about(vacant));
    }
    Ok(found)
}
