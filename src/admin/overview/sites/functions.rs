//! The functions and links that each site sets up for itself: which of them this site uses, and which another site lacks.

use std::collections::BTreeSet;

use holdfast_api::ApiError;
use holdfast_core::chat::{history, notices, outgoing, slash};
use holdfast_core::keys::Key;
use holdfast_core::sites::local::{Function, Inventory};
use holdfast_core::sites::{self, bit};
use holdfast_core::view::{View, ViewExt as _};
use holdfast_core::{assistants, feed, rows};

use crate::AdminState;
use crate::check::Check;
use crate::check::CheckResult::{Fail, Pass, Warn};

/// It is set in the configuration file, so no kind of record names it.
const VIRUS_SCANNER: (&str, &str) = ("virus_scanner", "the virus scanner");

/// The code of its check, and its name in a sentence.
const fn names(function: Function) -> (&'static str, &'static str) {
    match function {
        Function::Email => ("email", "email"),
        Function::Phones => ("phones", "mobile notifications"),
        Function::Backups => ("backups", "backups"),
        Function::Feed => ("feed", "the change feed"),
        Function::Syslog => ("syslog", "the syslog export"),
        Function::OutgoingWebhooks => ("outgoing_webhooks", "outgoing webhooks"),
        Function::SlashCommands => ("slash_commands", "slash commands"),
        Function::Ai => ("ai", "AI"),
        Function::Calls => ("calls", "calls"),
    }
}

/// The parts of a function that are in use; `None` if it is off.
fn parts(view: &dyn View, function: Function) -> Result<Option<BTreeSet<String>>, ApiError> {
    let chosen = |all: &[(&str, bool)]| -> BTreeSet<String> {
        all.iter().filter(|(_, is_on)| *is_on).map(|(name, _)| (*name).to_owned()).collect()
    };
    let any = |parts: BTreeSet<String>| (!parts.is_empty()).then_some(parts);
    Ok(match function {
        Function::Email => notices::mail_rules(view)?.settings.on.then(BTreeSet::new),
        Function::Calls => holdfast_core::voice_calls::settings(view)?.enabled.then(BTreeSet::new),
        Function::Phones => notices::phone_rules(view)?.on.then(BTreeSet::new),
        Function::Syslog => view.row::<rows::Syslog>(Key::Syslog)?.is_some_and(|row| row.on).then(BTreeSet::new),
        Function::Backups => {
            let row = view.row::<rows::Backups>(Key::Backups)?;
            row.is_some_and(|row| row.targets.iter().any(|target| target.enabled)).then(BTreeSet::new)
        }
        Function::Feed => {
            let state = feed::state(view)?;
            let feed = &state.settings;
            let parts =
                [("private", feed.private), ("broker", feed.broker.is_some()), ("token", !state.token_hash.is_empty())];
            feed.on.then(|| chosen(&parts))
        }
        Function::OutgoingWebhooks => {
            let all = outgoing::all(view)?;
            any(all.iter().filter(|row| !row.off).filter_map(|row| Some(row.spec.as_ref()?.name.clone())).collect())
        }
        Function::SlashCommands => {
            any(slash::all(view)?.iter().filter_map(|row| Some(format!("/{}", row.spec.as_ref()?.name))).collect())
        }
        Function::Ai => {
            let ai = assistants::settings::get(view)?;
            any(chosen(&[
                ("chat", ai.active_chat().is_some()),
                ("embeddings", ai.active_embeddings().is_some()),
                ("mcp", ai.mcp_enabled),
            ]))
        }
    })
}

/// What this site uses.
pub(crate) fn inventory(app: &AdminState) -> Result<Inventory, ApiError> {
    let mut found = Inventory::new();
    for function in Function::all() {
        found.extend(parts(app.node.projection(), function)?.map(|parts| (names(function).0.to_owned(), parts)));
    }
    found.extend(app.files.has_scanner().then(|| (VIRUS_SCANNER.0.to_owned(), BTreeSet::new())));
    Ok(found)
}

/// One check for each function that is `needed`, which fails if the site called `site` lacks a part of it.
pub(crate) fn compare(needed: &Inventory, present: &Inventory, site: &str) -> Vec<Check> {
    let known = Vec::from_iter(Function::all().into_iter().map(names).chain([VIRUS_SCANNER]));
    let check = |(code, parts): (&String, &BTreeSet<String>)| {
        // A newer version may use a function that this one does not know.
        let name = known.iter().find(|(known, _)| *known == code.as_str()).map_or(code.as_str(), |(_, name)| *name);
        let missing = Check::new(code, Fail, &format!("Set up {name} at {site}"));
        match present.get(code) {
            None if code == names(Function::Email).0 => missing.about(["not_configured"]),
            None => missing.about(parts),
            Some(there) if !parts.is_subset(there) => missing.about(parts.difference(there)),
            Some(_) if code == names(Function::Phones).0 => {
                Check::new(code, Warn, &format!("Users have to link their phones again at {site}"))
            }
            Some(_) => Check::new(code, Pass, &format!("{site} has {name} too")),
        }
    };
    needed.iter().map(check).collect()
}

/// The check of the links, given the mask of the sites that `target` cannot reach.
pub(crate) fn links(view: &dyn View, target: &str, cut_off: u64) -> Result<Check, ApiError> {
    if cut_off == 0 {
        return Ok(Check::new("links", Pass, "No site is linked to it only through this one"));
    }
    let names = sites::all(view)?.into_iter().filter(|site| cut_off & bit(site.number) != 0).map(|site| site.name);
    Ok(Check::new("links", Fail, &format!("Link these sites to {target}, at both ends, or repair that link"))
        .about(names))
}

/// The check of an import that has been begun and not finished.
pub(crate) fn unfinished_import(view: &dyn View) -> Result<Option<Check>, ApiError> {
    let Some(owner) = history::importing_site(view)? else { return Ok(None) };
    let name = sites::takeover::info(view, owner)?.name;
    let detail = format!(
        "An import is unfinished, so its conversations are read-only. At {name}, run it again or `holdfast import finish`"
    );
    Ok(Some(Check { count: history::importing(view)?.len(), ..Check::new("import", Fail, &detail) }))
}
