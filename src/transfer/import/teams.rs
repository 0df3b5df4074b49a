//! The closed teams of an archive, whose public channels stay public only on an admin's decision.

use std::collections::HashSet;

use axum::http::StatusCode;
use holdfast_api::ApiError;
use holdfast_archive::{Archive, Ledger};
use holdfast_core::text::search_form;

use super::limits::MATCHES_LISTED_MAX;
use super::{Result, Team};

/// The IDs of the teams that an admin has named.
pub(super) fn find(archive: &Archive, names: &[String]) -> Result<Vec<String>> {
    let one = |name: &String| {
        let wanted = search_form(name);
        let by_name = Vec::from_iter(archive.closed_teams.iter().filter(|(_, team)| search_form(&team.name) == wanted));
        match (archive.closed_teams.keys().find(|id| search_form(id) == wanted), &by_name[..]) {
            (Some(id), _) | (None, &[(id, _)]) => Ok(id.clone()),
            _ => Err(ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "import_invalid_team", "A team is unknown.")
                .with_detail(format!(
                    "The archive has no closed team {name:?}, or several. The preview lists their IDs."
                ))),
        }
    };
    names.iter().filter(|name| !name.trim().is_empty()).map(one).collect()
}

/// The IDs of the channels that stay public. The ledger then counts only the others as private.
pub(super) fn public_channels<'a>(archive: &'a Archive, public: &[String], ledger: &mut Ledger) -> HashSet<&'a str> {
    archive.closed_teams.values().for_each(|team| drop(ledger.losses.remove(team.rule)));
    let mut channels = HashSet::new();
    for (id, team) in &archive.closed_teams {
        let ids = team.channels.iter().map(|index| archive.channels[*index].id.as_str());
        if public.contains(id) { channels.extend(ids) } else { ids.for_each(|id| ledger.lose(team.rule, id)) }
    }
    channels
}

pub(super) fn list(archive: &Archive, public: &[String]) -> Vec<Team> {
    let teams = archive.closed_teams.iter().take(MATCHES_LISTED_MAX);
    teams
        .map(|(id, team)| Team {
            id: id.clone(),
            name: team.name.clone(),
            channels: team.channels.len() as u64,
            is_public: public.contains(id),
        })
        .collect()
}
