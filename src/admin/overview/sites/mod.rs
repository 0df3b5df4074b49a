//! The findings about sites.

pub(crate) mod functions;
mod link;
mod loss;
mod status;

use holdfast_base::clock::now_ms;
use holdfast_core::access::{self, Viewer};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::sites::paths::LinkGraph;
use holdfast_core::sites::row::{Site, SitePeer};
use holdfast_core::sites::{bit, safe, zones};
use holdfast_core::view::{View, ViewError, ViewExt as _};

use super::finding::{Finding, FindingCode as Code, sentence};
use crate::limits::SITE_EVENT_SHOWN_MS;
pub(crate) use link::{SiteCarrier, SiteLink};
use status::PeerSite;
pub(crate) use status::SitesStatus;

/// The codes, with their names in faults and metrics.
const CODES: [(&str, Code); 16] = [
    ("site_cloned", Code::SiteCloned),
    ("sites_differ", Code::SitesDiffer),
    ("no_owner", Code::NoOwner),
    ("site_paused", Code::SitePaused),
    ("site_lost", Code::SiteLost),
    ("site_unreachable", Code::SiteUnreachable),
    ("site_unlinked", Code::SiteUnlinked),
    ("site_files_lost", Code::SiteFilesLost),
    ("site_behind", Code::SiteBehind),
    ("site_gap", Code::SiteGap),
    ("site_too_new", Code::SiteTooNew),
    ("site_refused", Code::SiteRefused),
    ("site_clock", Code::SiteClock),
    ("site_conflicts", Code::SiteConflicts),
    ("site_catching_up", Code::SiteCatchingUp),
    ("site_restored", Code::SiteRestored),
];

fn findings(view: &dyn View, own: &Site, status: &SitesStatus) -> Result<Vec<Finding>, ViewError> {
    let awaited = holdfast_core::sites::restored::awaited_sites(view, own)?;
    let awaited = status.peers.iter().filter(|peer| awaited.contains(&peer.number));
    let catching_up = awaited.fold(
        "This site has not caught up with the others yet. Until then, only owners can sign in.".to_owned(),
        |text, peer| format!("{text} It waits for {}, unless that is marked as lost.", peer.name),
    );
    let conditions = [
        (
            own.no_owner,
            Code::NoOwner,
            "Concurrent changes at two sites have left no owner who can sign in. Enable one with `holdfast user disable NAME --undo`.",
        ),
        (
            own.paused,
            Code::SitePaused,
            "This site was restored from a backup, so its links are closed. Make sure that the original is shut down, revoke again any invitation or feed token that was revoked after the backup, then run `holdfast site resume`.",
        ),
        (own.catching_up && !own.paused, Code::SiteCatchingUp, &catching_up),
        (
            status.site.as_ref().is_some_and(|site| site.conflicts > 0 && !own.is_branch(own.number)),
            Code::SiteConflicts,
            "Sites have changed the same things at the same time. Review them with `holdfast site conflicts`.",
        ),
    ];
    let mut found: Vec<_> =
        conditions.into_iter().filter(|(holds, ..)| *holds).map(|(_, code, text)| Finding::new(code, text)).collect();
    let (this, peers) = (status.site.iter(), status.peers.iter().filter(|peer| !peer.removed));
    for (name, to) in
        this.map(|site| (&site.name, &site.lost_to)).chain(peers.clone().map(|peer| (&peer.name, &peer.lost_to)))
    {
        let word = shell_word(name);
        let losses = peers.clone().filter(|peer| peer.name == *name).filter_map(|peer| peer.loss.as_ref());
        let open = Vec::from_iter(losses.flat_map(|loss| &loss.checklist).map(|check| check.code.as_str())).join(", ");
        let open = if open.is_empty() { open } else { format!(" Still on the checklist: {open}.") };
        let text = |to| {
            format!(
                "{name} is marked as lost, and {to} has taken over.{open} Once it works again, run `holdfast site lost {word} --undo`."
            )
        };
        found.extend(to.as_ref().map(|to| Finding::new(Code::SiteLost, text(to)).about([name])));
    }
    let own_name = status.site.as_ref().map_or_else(String::new, |site| shell_word(&site.name));
    for peer in peers.filter(|peer| peer.lost_to.is_none() && !own.paused) {
        found.extend(of_peer(own, &own_name, peer, &*holdfast_core::sites::peer(view, peer.number)?));
    }
    found.extend(of_absent_sites(view, own, status)?);
    found.sort_by_key(|finding| finding.code);
    Ok(found)
}

/// The findings that no carrier can raise.
fn of_absent_sites(view: &dyn View, own: &Site, status: &SitesStatus) -> Result<Vec<Finding>, ViewError> {
    let (graph, mut found) = (LinkGraph::read(view, own)?, Vec::new());
    let gone = safe::gone(view, own)?;
    let reached = graph.reached(own.number, gone);
    for peer in status.peers.iter().filter(|_| !own.paused) {
        let name = &peer.name;
        let silent_seconds = peer.heard_ms.map_or(0, |ms| now_ms().saturating_sub(ms) / 1_000);
        let (code, text) = match (&peer.loss, peer.link.carrier) {
            (Some(loss), _) if peer.removed && loss.file_count > 0 => (
                Code::SiteFilesLost,
                format!("Files that were lost with {name}: {}. `holdfast site status` lists them.", loss.file_count),
            ),
            (None, SiteCarrier::None) if graph.has_reported(peer.number) && reached & bit(peer.number) == 0 => (
                Code::SiteUnlinked,
                format!(
                    "No link leads to {name}, so nothing is exchanged with it. Set one at both ends, or remove the site."
                ),
            ),
            (None, SiteCarrier::None) if graph.has_reported(peer.number) => {
                let is_split =
                    |zone: &zones::Zone| graph.reached(own.number, gone | !zone.sites) & bit(peer.number) == 0;
                let Some(zone) = zones::common(view, own.number, peer.number)?.into_iter().find(is_split) else {
                    continue;
                };
                let text = format!(
                    "Nothing of the zone {} is exchanged with {name}, because only sites outside that zone lead there. Link the two sites.",
                    zone.name
                );
                (Code::SiteUnlinked, text)
            }
            (None, SiteCarrier::Manual) if peer.link.behind_seconds.is_some_and(|max| silent_seconds > max) => (
                Code::SiteUnreachable,
                format!("Nothing has been imported from {name} for {silent_seconds} s. Carry an export from there."),
            ),
            _ => continue,
        };
        found.push(Finding::new(code, text).about([name]).since(peer.heard_ms));
    }
    Ok(found)
}

fn of_peer(own: &Site, own_name: &str, peer: &PeerSite, state: &SitePeer) -> Vec<Finding> {
    let (name, mut found) = (&peer.name, Vec::new());
    let mut add = |code, text: String| found.push(Finding::new(code, text).about([name]));
    let recovery = format!(
        "To take back what only the branch still has, run `holdfast site resume --recover-from {}`.",
        shell_word(name)
    );
    let is_recent = |ms: u64| ms + SITE_EVENT_SHOWN_MS > now_ms();
    if let Some(fault) = &state.fault {
        match CODES.iter().find(|(label, _)| *label == fault.code).map_or(Code::SiteUnreachable, |(_, code)| *code) {
            code @ Code::SiteUnreachable => add(code, sentence(&format!("The link to {name} is down: {}", fault.text))),
            code @ Code::SiteGap => {
                let command =
                    format!("holdfast site resend {own_name} {}", peer.resend_code.as_deref().unwrap_or("all"));
                add(code, format!("{name}: {} Wait for its next repeat, or run `{command}` there.", fault.text));
            }
            code => add(code, format!("{name}: {}", fault.text)),
        }
    }
    if peer.link.behind_seconds.is_some_and(|seconds| peer.lag_seconds > seconds) {
        let receiver = peer
            .link
            .one_way
            .map_or(format!("{name} has not confirmed"), |_| format!("The gateway to {name} has not taken"));
        let what = if peer.pending_files > Some(0) { "changes and files" } else { "changes" };
        add(
            Code::SiteBehind,
            format!("{receiver} the {what} of the last {} s. They are kept until it does.", peer.lag_seconds),
        );
    }
    if state.stuck != 0 && peer.link.one_way.is_none() {
        add(
            Code::SiteGap,
            format!("A packet from {name} is missing. It is sent again once a packet from this site arrives there."),
        );
    }
    if is_recent(state.dropped_ms) {
        add(
            Code::SiteRefused,
            format!("The branch {name} has sent {} changes that it may not make. They were dropped.", state.dropped),
        );
    }
    if !state.unrepaired.is_empty() {
        let count = state.unrepaired.len();
        let help = if peer.branch {
            &recovery
        } else if own.is_branch(own.number) {
            "Run `holdfast site status` there."
        } else {
            "Run `holdfast site verify --repair` at both sites."
        };
        add(Code::SitesDiffer, format!("{count} channels or users still differ from {name} after a repair. {help}"));
    }
    if is_recent(state.rewound_ms) {
        add(
            Code::SiteRestored,
            format!(
                "This site was set back to an earlier state, or a copy of it has run. {name} sends the missing changes again."
            ),
        );
    }
    found
}

/// The username or channel name for an ID, if this site knows it. Admins do not see the names of private channels.
pub(crate) fn name_of(view: &impl View, id: u64) -> Result<Option<String>, ViewError> {
    let user = view.row::<rows::User>(Key::User(UserId(id)))?.map(|row| row.username.clone());
    Ok(user.or(access::known_channel(view, ChannelId(id), Viewer::Staff)?.map(|row| row.name.clone())))
}

/// A name as it has to be typed in a shell.
#[must_use]
pub fn shell_word(name: &str) -> String {
    if name.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c)) {
        name.to_owned()
    } else {
        format!("'{}'", name.replace('\'', r"'\''"))
    }
}
