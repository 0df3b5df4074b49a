//! What went with a lost or removed site: its last changes, its files, and the functions that only it had set up.

use holdfast_api::ApiError;
use holdfast_core::chat::{directories, history};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::sites::commands::SiteInfo;
use holdfast_core::sites::paths::LinkGraph;
use holdfast_core::sites::row::{AwaitedFile, Site};
use holdfast_core::sites::{self, bit, files, journal, profile, safe, takeover};
use holdfast_core::view::{View, ViewExt as _};
use serde::Serialize;
use utoipa::ToSchema;

use super::{functions, name_of};
use crate::AdminState;
use crate::check::Check;
use crate::check::CheckResult::{Fail, Pass, Warn};
use crate::limits::{SITE_DRILL_CLOCK_MS_MAX, SITE_ITEMS_MAX, SITE_LOST_FILES_LISTED_MAX};

/// What this site lacks of a lost or removed one.
#[derive(Serialize, ToSchema)]
pub(crate) struct SiteLoss {
    /// Changes made there from this time on may be missing, in Unix milliseconds; null: changes of any age.
    missing_since_ms: Option<u64>,
    /// Its files whose content has not arrived, counted up to 10,000.
    pub(super) file_count: usize,
    /// The newest 100 of those that belong to messages.
    files: Vec<SiteLostFile>,
    /// What is still to be set up at the site that has taken over or, after a rebuild, at the new site. The codes are those of a drill.
    pub(super) checklist: Vec<Check>,
}

/// A file whose content was only at a lost site.
#[derive(Serialize, ToSchema)]
pub(crate) struct SiteLostFile {
    /// Its name; null in a private conversation.
    name: Option<String>,
    /// The channel's name; null for a private conversation.
    channel: Option<String>,
    /// The username of its sender.
    sender: String,
    /// When it was sent, in Unix milliseconds.
    sent_ms: u64,
    /// Its size.
    bytes: u64,
}

impl SiteLoss {
    /// `None` for a site that is neither lost nor removed.
    pub(super) fn of(app: &AdminState, own: &Site, site: &SiteInfo) -> Result<Option<Self>, ApiError> {
        let (view, number) = (app.node.projection(), site.number);
        let gone = safe::gone(view, own)?;
        if gone & bit(number) == 0 {
            return Ok(None);
        }
        let sent_ms =
            |file: &AwaitedFile| files::origins(own, file).find(|(origin, _)| *origin == number).map(|(_, ms)| ms);
        let mut lost = safe::awaited_files(view, SITE_ITEMS_MAX)?;
        lost.retain(|file| {
            let is_its = sent_ms(file).is_some() || files::is_only_from(own, file, bit(number));
            is_its && !file.rejected && files::is_only_from(own, file, gone)
        });
        lost.sort_by_key(|file| std::cmp::Reverse(sent_ms(file)));
        let mut listed = Vec::new();
        for file in lost.iter().take(SITE_LOST_FILES_LISTED_MAX) {
            listed.extend(describe_file(view, file)?);
        }
        let heir = if own.removed & bit(number) == 0 {
            takeover::heir(view, own, number)?
        } else {
            let rebuilt = sites::all(view)?.into_iter().find(|new| new.number > number && new.name == site.name);
            rebuilt.map(|new| new.number).filter(|new| *new == own.number)
        };
        Ok(Some(Self {
            missing_since_ms: missing_since_ms(view, number)?,
            file_count: lost.len(),
            files: listed,
            checklist: heir.map_or(Ok(Vec::new()), |heir| checklist(app, own, number, heir))?,
        }))
    }
}

/// Changes arrive in order, so everything before a site's newest message is here. When a packet arrived proves no more,
/// because it may have been on its way for any time.
fn missing_since_ms(view: &dyn View, site: u32) -> Result<Option<u64>, ApiError> {
    let state = sites::peer(view, site)?;
    let last = state.reached.last();
    // A fill goes by scope, not by time.
    if last.is_some_and(|last| last.position.chat.scope != 0) {
        return Ok(None);
    }
    // A message from the future shows a wrong clock there, so its time says nothing.
    let newest = journal::newest_message_ms(view, site, SITE_ITEMS_MAX)?;
    Ok(newest.filter(|ms| *ms <= holdfast_base::clock::now_ms() + SITE_DRILL_CLOCK_MS_MAX))
}

fn describe_file(view: &impl View, file: &AwaitedFile) -> Result<Option<SiteLostFile>, ApiError> {
    let Some((stream, seq)) = files::message_with(view, file)? else { return Ok(None) };
    let Some(message) = view.row::<rows::Message>(Key::Message(stream, seq))? else { return Ok(None) };
    let scope = file.cells.iter().find(|cell| cell.id == message.id).map_or(stream.0, |cell| cell.scope);
    let (channel, attached) =
        (name_of(view, scope)?, view.row::<rows::Files>(Key::Files(stream, seq))?.unwrap_or_default());
    Ok(Some(SiteLostFile {
        name: attached.files.iter().find(|one| one.hash == file.hash && channel.is_some()).map(|one| one.name.clone()),
        channel,
        sender: name_of(view, message.sender)?.unwrap_or_default(),
        sent_ms: message.created_ms,
        bytes: file.bytes,
    }))
}

/// Computed from the lost site's last profile, so an item ends when it is done.
fn checklist(app: &AdminState, own: &Site, lost: u32, heir: u32) -> Result<Vec<Check>, ApiError> {
    let (view, is_here) = (app.node.projection(), heir == own.number);
    let name = takeover::info(view, heir)?.name;
    let present = if is_here { Some(functions::inventory(app)?) } else { profile::of(view, heir)?.functions };
    let mut checks = match profile::of(view, lost)?.functions.zip(present) {
        Some((needed, present)) => functions::compare(&needed, &present, &name),
        None => vec![Check::new(
            "functions",
            Warn,
            "One of the sites has not published its local settings: compare them by hand",
        )],
    };
    let gone = safe::gone(view, own)?;
    checks.push(functions::links(view, &name, own.known & !gone & !LinkGraph::read(view, own)?.reached(heir, gone))?);
    let all = directories::all(view)?;
    let unset = all.iter().filter(|one| is_here && one.settings.urls.is_empty()).map(|one| &one.settings.name);
    let directory = Check::new("directory", Fail, &format!("Enter the directory's servers at {name}")).about(unset);
    checks.extend((directory.count > 0).then_some(directory));
    let orphans =
        sites::zones::all(view)?.into_iter().filter(|zone| zone.sites & bit(lost) != 0 && zone.sites & !gone == 0);
    let zones = Check::new("zones", Warn, "No other site holds these zones, so only a backup brings them back")
        .about(orphans.map(|zone| zone.name));
    checks.extend((zones.count > 0).then_some(zones));
    if history::begun_at(view)? == Some(lost) {
        checks.extend(functions::unfinished_import(view)?);
    }
    let profile = profile::of(view, lost)?;
    checks.extend(profile.open_approvals.map(|count| Check {
        count: count as usize,
        ..Check::new(
            "approvals",
            Warn,
            "Requests that waited there for an approval or for their use are lost: make them again",
        )
    }));
    if profile.retention.is_some() && profile.extensions.is_none() {
        let detail =
            "Its version sent no preserved evidence: restore its backup as a rehearsal, and export the evidence there";
        checks.push(Check::new("evidence", Warn, detail).about(["not_sent"]));
    }
    // Nothing ends a warning, so it goes with the site's removal.
    checks.retain(|check| check.result == Fail || check.result != Pass && own.removed & bit(lost) == 0);
    Ok(checks)
}
