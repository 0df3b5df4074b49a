//! Finds the retention lists that a restore applies, so that an old backup brings nothing back and forgets no hold. An unusable list
//! must never prevent the restore, nor pass unmentioned.

use std::collections::BTreeSet;
use std::io::ErrorKind;

use holdfast_base::ops::restore_purpose::is_rehearsal;
use holdfast_core::command::Command;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::limits::DAY_MS;
use holdfast_core::refusal::{RefusalCode, RuleError};
use holdfast_core::retention::commands::Action;
use holdfast_core::retention::manifest::{self, ManifestEntry};
use holdfast_core::retention::policy::Chain;
use holdfast_core::retention::row::Floor;
use holdfast_core::retention::{floor, jobs};
use holdfast_core::rows::Value;
use holdfast_core::security::{duties, row::Duty};
use holdfast_core::view::{Changes, View, ViewError};

use super::first_run::FirstRun;
use super::removals::{Listed, counted};
use super::{Plan, RestoreError, RestoreOptions};
use crate::BackupError;
use crate::retention_list::{self, OwnLists, Restored, RetentionList};

/// The newest list of the repository, and that of the data directory which is replaced.
#[derive(Default)]
pub(super) struct Lists {
    lists: Vec<RetentionList>,
    /// A newer list exists, and cannot be read.
    is_incomplete: bool,
    /// What the admin has to know.
    pub(super) warnings: Vec<String>,
}

impl Lists {
    pub(super) fn find(options: &RestoreOptions, plan: &Plan) -> Result<Self, RestoreError> {
        let (mut found, mut unusable) = (Self { warnings: plan.warnings.clone(), ..Self::default() }, None);
        found.lists.extend(newest(options, (plan, None), &mut unusable)?);
        for (restore, is_own) in &plan.list_restores {
            // Once its restore is confirmed, a server continues its list in the common folder.
            if found.lists.iter().any(|list| list.origin.restore == *restore) {
                continue;
            }
            let Some(list) = newest(options, (plan, Some(*restore)), &mut unusable)? else { continue };
            found.lists.push(list);
            found.warnings.extend((!is_own).then(|| {
                format!("The erasures, expiry and holds of a server that was restored later are applied too. If that was a rehearsal, restore with --history {} instead.", plan.history)
            }));
        }
        let destination = options.destination.as_path();
        let data = destination.parent().filter(|parent| FirstRun::destination(parent) == destination);
        // A running server, and a restore to a mount point, build the new data inside the old.
        // What was erased or held in a rehearsal was only tried.
        for dir in data.into_iter().chain([destination]).filter(|dir| !is_rehearsal(dir)) {
            match RetentionList::read_local(dir) {
                Ok(list) => found.lists.push(RetentionList { known: OwnLists::read(dir).known(), ..list }),
                Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {}
                Err(error) => {
                    unusable = unusable.or(Some(format!("{}: {error}", retention_list::local_path(dir).display())))
                }
            }
        }
        found.lists.retain(|list| data_encoding::HEXLOWER.encode(&list.origin.cluster) == plan.base().cluster);
        found.lists.sort_by(|one, other| one.origin.cmp(&other.origin));
        found.is_incomplete = unusable.is_some();
        found.warnings.extend(unusable.map(|why| {
            format!("The newest retention list cannot be read ({why}). Expired messages and erased people may return, and legal holds may be missing: check them before users sign in. If the list is encrypted, restore again with the current key in --key.")
        }));
        if found.lists.iter().any(|list| list.manifest.active_holds() > 0) {
            let text = "A legal hold exists. It stays in force, but messages and preserved versions from after the restored moment are not in the restored data: the newer backups stay pinned while a hold exists. Keep the replaced data too, and see `holdfast merge`.";
            found.warnings.push(text.to_owned());
        }
        Ok(found)
    }

    /// Leaves out what does not provably mean the restored state's user or conversation.
    pub(super) fn fit_to(&mut self, restored: &dyn View) -> Result<(), ViewError> {
        let mut unproven = BTreeSet::new();
        for list in &mut self.lists {
            let doubtful = list.fit_to(restored)?;
            list.leave_out(&doubtful);
            unproven.extend(doubtful);
        }
        self.drop_impossible_floors(restored)?;
        self.warn_of_vacant_duties(restored)?;
        if !unproven.is_empty() {
            let ids = Vec::from_iter(unproven.iter().map(u64::to_string)).join(", ");
            self.warnings.push(format!("These users or conversations were created while the log's clock was ahead, so the retention list may mean others with the same IDs: {ids}. Their erasures, expiry, policies and duties from after the restored moment are not applied: check them before users sign in."));
        }
        Ok(())
    }

    /// Leaves out the expiry that only a wrong clock can explain. A site keeps it, because its peers would send it again; it preserves
    /// those messages instead.
    fn drop_impossible_floors(&mut self, restored: &dyn View) -> Result<(), ViewError> {
        if holdfast_core::sites::own(restored)?.is_some() {
            return Ok(());
        }
        let (mut listed, mut dropped) = (Changes::new(restored), BTreeSet::new());
        for (key, row) in self.lists.iter().flat_map(|list| &list.manifest.entries).filter_map(ManifestEntry::row) {
            if matches!(key, Key::Policy(_)) {
                listed.put(key, row)?;
            }
        }
        for list in &mut self.lists {
            for entry in std::mem::take(&mut list.manifest.entries) {
                match entry.row() {
                    Some((Key::Floor(channel), Value::Floor(floor)))
                        if is_impossible([restored, &listed], channel, &floor)? =>
                    {
                        dropped.extend(restored.get(&Key::Channel(channel))?.map(|_| channel));
                    }
                    _ => list.manifest.entries.push(entry),
                }
            }
        }
        self.warnings.extend((!dropped.is_empty()).then(|| {
            format!(
                "In {}, messages had expired before the end of their period by this machine's date, so a clock was wrong. They are restored. Check the date before you resume expiry.",
                counted(dropped.len() as u64, "conversation")
            )
        }));
        Ok(())
    }

    /// Only the command line can fill them. Turning the separation off would let an old backup end it.
    fn warn_of_vacant_duties(&mut self, restored: &dyn View) -> Result<(), ViewError> {
        let (mut listed, mut is_listed, mut has_security) = (Changes::new(restored), false, false);
        for (key, row) in self.lists.iter().flat_map(|list| &list.manifest.entries).filter_map(ManifestEntry::row) {
            is_listed |= key == Key::Separation;
            if let Key::Duty(user) = key {
                listed.put(key, row)?;
                has_security |= duties::of(&listed, user)? == Some(Duty::Security);
            }
        }
        if is_listed
            && !has_security
            && !duties::is_separated(restored)?
            && holdfast_core::sites::own(restored)?.is_none()
        {
            self.warnings.push("The separation of duties stays on, but the backup has no account of a security officer. Create the accounts with `holdfast user add`, then run `holdfast duty assign`.".to_owned());
        }
        Ok(())
    }

    /// Lets the restored server tell them from a later list on another target.
    pub(super) fn record_in(&self, data: &std::path::Path, plan: &Plan) -> Result<(), RestoreError> {
        let predecessor = plan.list_restores.iter().find_map(|(restore, is_own)| is_own.then_some(*restore));
        Restored::write(data, predecessor, &self.lists).map_err(RestoreError::io("write to", data))
    }

    /// The erasures and floors that the lists have.
    pub(super) fn removals(&self) -> Listed {
        Listed::of(self.lists.iter().map(|list| &list.manifest))
    }

    /// The commands that merge the lists into a restored state. Without a list, the state's own pauses expiry.
    pub(super) fn into_commands(self, restored: &dyn View) -> Result<Vec<Command>, ViewError> {
        let mut manifests =
            Vec::from_iter(self.lists.into_iter().map(|list| list.manifest).filter(|one| !one.is_empty()));
        manifests.dedup();
        if manifests.is_empty() {
            manifests.extend(Some(manifest::read(restored)?).filter(|own| !own.is_empty()));
        }
        let mut commands = Vec::from_iter(manifests.into_iter().flat_map(manifest::Manifest::into_commands));
        // An empty list still raises the alarm that asks for a check of the holds.
        commands.extend(self.is_incomplete.then(|| Action::Reinstate(manifest::Manifest::default()).into()));
        Ok(commands)
    }
}

/// Whether a floor is later than any policy since the restored moment allows today.
fn is_impossible([restored, listed]: [&dyn View; 2], channel: ChannelId, floor: &Floor) -> Result<bool, ViewError> {
    let (now_ms, old, new) =
        (holdfast_base::clock::now_ms(), Chain::of(restored, channel.0)?, Chain::of(listed, channel.0)?);
    // Between two different policies there may have been any other.
    let known =
        [0, now_ms, u64::MAX].map(|at_ms| new.at(at_ms).cutoff_ms(now_ms)).into_iter().max().filter(|ms| *ms > 0);
    let latest_ms = known.filter(|_| old.changed_ms() == new.changed_ms()).unwrap_or(now_ms - DAY_MS);
    Ok(floor.before_ms > latest_ms + DAY_MS && floor.before_ms > floor::of(restored, channel)?.before_ms)
}

/// The newest readable list of the repository, or of an unconfirmed restore. Notes why a newer one is `unusable`.
fn newest(
    options: &RestoreOptions,
    (plan, restore): (&Plan, Option<u64>),
    unusable: &mut Option<String>,
) -> Result<Option<RetentionList>, RestoreError> {
    let cluster = data_encoding::HEXLOWER.decode(plan.base().cluster.as_bytes()).unwrap_or_default();
    let (place, folder) = (options.repository.place(), retention_list::folder(restore));
    let paths = retention_list::newest_first(place, &folder, &cluster).map_err(RestoreError::Target)?;
    for path in paths.take(crate::limits::RETENTION_LISTS_KEPT) {
        match RetentionList::fetch(place, &path, &plan.signer, &options.keys) {
            Ok(list) => return Ok(Some(list)),
            Err(BackupError::Target(error)) => return Err(RestoreError::Target(error)),
            Err(error) => drop(unusable.get_or_insert(error.to_string())),
        }
    }
    Ok(None)
}

/// Logs and applies one command of the system.
pub(super) type Submit<'a> = &'a dyn Fn(Command) -> Result<(), RuleError>;

/// Merges the lists, and removes again what they say was removed.
pub(super) fn reinstate(view: &dyn View, commands: Vec<Command>, submit: Submit<'_>) -> Result<(), RuleError> {
    commands.into_iter().try_for_each(submit)?;
    while let Some(step) = holdfast_core::erasure::next_step(view, holdfast_base::clock::now_ms())? {
        submit(step)?;
    }
    match jobs::purge(view, &mut |action| submit(action.into())) {
        // A restored site purges once it has caught up.
        Err(RuleError::Refused(refusal)) if refusal.code == RefusalCode::ExpiryPaused => Ok(()),
        purged => purged,
    }
}
