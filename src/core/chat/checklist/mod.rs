//! The checklist that a whole restore leaves: what a backup cannot bring back. A task leaves the list when it is done or dismissed.

pub(crate) mod row;

use std::collections::BTreeSet;

use super::{Context, Reply, Ruled, bots, sessions};
use crate::audit::Act;
use crate::command::{DismissRestoreTask, RestoreTask};
use crate::ids::UserId;
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, PairMemberKind, RestoreChecklist};
use crate::view::{View, ViewError, ViewExt};

/// A task that is still open.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize, utoipa::ToSchema)]
pub struct OpenRestoreTask {
    /// Which.
    #[schema(inline)]
    pub task: RestoreTask,
    /// The bots and apps, or the users with phones, that it is about.
    pub names: Vec<String>,
    /// What is missing and what to do, in English.
    pub detail: String,
}

/// Writes the checklist. Called before the restore ends the sessions and the pair.
pub(super) fn begin(ctx: &mut Context<'_>, new_ca: bool, apps: Vec<u64>) -> Ruled<()> {
    let all = sessions::unverifiable(&ctx.changes)?;
    let owners = |wanted: fn(&rows::Session) -> bool| {
        let users: BTreeSet<u64> = all.iter().filter(|row| wanted(row)).map(|row| row.user).collect();
        users.into_iter().collect()
    };
    let row = RestoreChecklist {
        at_ms: ctx.now_ms,
        bots: [owners(|row| row.expires_ms == bots::NEVER_MS), apps].concat(),
        phone_owners: owners(rows::Session::is_phone),
        new_ca,
        standby: has_standby(&ctx.changes)?,
    };
    store(ctx, row)
}

fn store(ctx: &mut Context<'_>, row: RestoreChecklist) -> Ruled<()> {
    if row == (RestoreChecklist { at_ms: row.at_ms, ..RestoreChecklist::default() }) {
        return Ok(ctx.changes.delete(Key::RestoreChecklist)?);
    }
    Ok(ctx.changes.put(Key::RestoreChecklist, row)?)
}

fn has_standby(view: &(impl View + ?Sized)) -> Result<bool, ViewError> {
    let pair = view.row::<rows::Pair>(Key::Pair)?.unwrap_or_default();
    Ok(pair.members.iter().filter(|member| member.kind() == PairMemberKind::Data).count() > 1)
}

/// Takes a task off the list.
pub(crate) fn dismiss(ctx: &mut Context<'_>, command: DismissRestoreTask) -> Ruled<Reply> {
    ctx.require_admin()?;
    let task = RestoreTask::try_from(command.task).map_err(|_| RefusalCode::InvalidCommand)?;
    let Some(old) = ctx.changes.row::<RestoreChecklist>(Key::RestoreChecklist)? else { return Ok(Reply::Done) };
    let mut row = (*old).clone();
    match task {
        RestoreTask::BotTokens => row.bots.clear(),
        RestoreTask::Phones => row.phone_owners.clear(),
        RestoreTask::Certificate => row.new_ca = false,
        RestoreTask::Standby => row.standby = false,
    }
    if row != *old {
        store(ctx, row)?;
        let after = Some(serde_json::json!({ "task": task }));
        ctx.audit(Act { action: "restore.dismiss_task", kind: "settings", target: 0, before: None, after });
    }
    Ok(Reply::Done)
}

/// The names of those enabled users for whom `is_open` holds.
fn names_of(
    view: &(impl View + ?Sized),
    ids: &[u64],
    is_open: impl Fn(UserId) -> Result<bool, ViewError>,
) -> Result<Vec<String>, ViewError> {
    let mut names = Vec::new();
    for id in ids.iter().copied().map(UserId) {
        let Some(user) = view.row::<rows::User>(Key::User(id))?.filter(|user| !user.disabled) else { continue };
        names.extend(is_open(id)?.then(|| user.display_name.clone()));
    }
    Ok(names)
}

/// The tasks that are still open. Whether a certificate was installed since is not in the state: the caller knows.
///
/// # Errors
/// A failing state.
pub fn open_tasks(view: &(impl View + ?Sized)) -> Result<Vec<OpenRestoreTask>, ViewError> {
    let Some(row) = view.row::<RestoreChecklist>(Key::RestoreChecklist)? else { return Ok(Vec::new()) };
    let mut bots = names_of(view, &row.bots, |bot| {
        Ok(view.row::<rows::Bot>(Key::Bot(bot))?.is_some_and(|bot| bot.changed_ms < row.at_ms))
    })?;
    for id in &row.bots {
        // An admin who issues or revokes a key becomes its sponsor.
        if view.row::<rows::AppKey>(Key::AppKey(*id))?.is_some_and(|key| key.hash.is_empty() && key.sponsor == 0) {
            bots.extend(view.row::<rows::App>(Key::App(*id))?.map(|app| app.settings.name.clone()));
        }
    }
    let phones =
        names_of(view, &row.phone_owners, |user| Ok(!sessions::of_user(view, user)?.iter().any(|one| one.is_phone())))?;
    let tasks = [
        (
            RestoreTask::BotTokens,
            !bots.is_empty(),
            bots,
            "The restore revoked the tokens of all bots and the keys of all apps. Create a new one for each on the Integrations page of the console.",
        ),
        (
            RestoreTask::Phones,
            !phones.is_empty(),
            phones,
            "The restore unlinked all phones. These users get no phone notifications until they link their phones again.",
        ),
        (
            RestoreTask::Certificate,
            row.new_ca,
            Vec::new(),
            "The backup had no certificates and no configuration file: only encrypted backups include them. The server uses a new CA \
             certificate that no device trusts yet. Install your own certificate, or distribute the new CA certificate.",
        ),
        (
            RestoreTask::Standby,
            row.standby && !has_standby(view)?,
            Vec::new(),
            "The server was in a pair or cluster and now runs alone. Add a standby with `holdfast pair invite`, or run \
             `holdfast cluster create`.",
        ),
    ];
    let open = tasks.into_iter().filter(|(_, is_open, ..)| *is_open);
    Ok(open.map(|(task, _, names, detail)| OpenRestoreTask { task, names, detail: detail.to_owned() }).collect())
}
