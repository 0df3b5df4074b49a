//! Whether a requester and an approver can be taken for two people.
//!
//! An account *controls* itself, the accounts whose credentials or role it has recently set, and those that they control. No account may
//! control both. The audit log has these changes, including those of other sites and older versions. Reading a week of it takes too long
//! for the apply thread, so this is checked before the log, as passwords are.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::{Value, json};

use super::row::Approval;
use crate::chat::{Ruled, links};
use crate::ids::UserId;
use crate::keys::Key;
use crate::limits::{APPROVER_INDEPENDENCE_MS, PAGE_CHUNK_ROWS};
use crate::refusal::RefusalCode;
use crate::rows::{Audit, Link, User};
use crate::sites::name::Kind;
use crate::sites::{self, Read, audit_copies};
use crate::view::{Direction, View, ViewExt};

/// Which accounts an audited action gives control of.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reach {
    Target,
    /// The target, if its role changed or it was enabled or disabled.
    UpdatedTarget,
    /// The target. Anyone may have held the link.
    Invited,
    Imported,
    /// The accounts of the target directory.
    Directory,
    /// Those whose usernames it lists.
    Listed,
}

impl Reach {
    fn of(action: &str) -> Option<Self> {
        Some(match action {
            "user.create" | "user.set_password" | "second_factor.reset" | "bot.set_token" => Self::Target,
            "user.update" => Self::UpdatedTarget,
            "invite.accept" => Self::Invited,
            "user.import" => Self::Imported,
            "directory.create" | "directory.update" | "directory.remove" => Self::Directory,
            "directory.link" | "directory.unlink" => Self::Listed,
            _ => return None,
        })
    }

    /// A record whose details another site withheld counts in full.
    fn includes(self, record: &Audit, user: &User, link: Option<&Link>) -> bool {
        let field = |json: &str, name: &str| serde_json::from_str::<Value>(json).ok()?.get(name).cloned();
        let differs = |name| field(&record.before, name).is_none_or(|old| Some(old) != field(&record.after, name));
        match self {
            Self::Target | Self::Invited => record.target == user.id,
            Self::UpdatedTarget => record.target == user.id && (differs("role") || differs("disabled")),
            Self::Imported => record.at_ms == user.created_ms,
            // An account of a removed directory has neither link nor password, but may have a session.
            Self::Directory => link.map_or(user.password_hash.is_empty(), |link| {
                let source = field(&record.after, "accounts").unwrap_or_default();
                link.directory == record.target
                    || source.get("directory_id").and_then(Value::as_str) == Some(&link.directory.to_string())
            }),
            // The directory may have renamed the account since.
            Self::Listed
                if field(&record.after, "user_ids")
                    .is_some_and(|ids| ids.as_array().is_some_and(|ids| ids.contains(&user.id.to_string().into()))) =>
            {
                true
            }
            Self::Listed => match field(&record.after, "usernames") {
                Some(Value::Array(names)) => names.iter().any(|name| name.as_str() == Some(user.username.as_str())),
                _ => true,
            },
        }
    }
}

type Change = (Reach, Arc<Audit>);

/// Refuses an approver who is not independent of the requester.
///
/// # Errors
/// `approver_not_independent`, or a failing state.
pub fn require(view: &dyn View, request: &Approval, approver: UserId) -> Ruled<()> {
    let since_ms = request.created_ms.saturating_sub(APPROVER_INDEPENDENCE_MS);
    let mut changes = changes_since(since_ms, |before| {
        let range = Key::Audit(0)..=Key::Audit(before.saturating_sub(1));
        let page = view.rows::<Audit>(range, Direction::Down, PAGE_CHUNK_ROWS)?;
        Ok(page.into_iter().map(|(key, row)| (key.rank() as u64, row)).collect())
    })?;
    for site in sites::numbers(sites::own(view)?.map_or(0, |own| own.known & !sites::bit(own.number))) {
        changes.extend(changes_since(since_ms, |before| audit_copies::page(view, &[site], before, PAGE_CHUNK_ROWS))?);
    }
    let is_independent = if request.subject().allows_sole_admin() && super::approvals::has_sole_admin(view)? {
        // Nobody becomes the only admin by removing the others first.
        !changes.iter().any(|(_, record)| removes_admin(record))
    } else {
        controllers(view, &changes, request.requester)?.is_disjoint(&controllers(view, &changes, approver.0)?)
    };
    if is_independent { Ok(()) } else { Err(RefusalCode::ApproverNotIndependent.into()) }
}

/// Whether an admin was demoted or disabled. Stepping down counts too, because another may have taken over the account.
fn removes_admin(record: &Audit) -> bool {
    let is_admin = |json: &str| {
        let user: Value = serde_json::from_str(json).unwrap_or_default();
        matches!(user.get("role").and_then(Value::as_str), Some("admin" | "owner"))
            && user.get("disabled") != Some(&json!(true))
    };
    record.action == "user.update" && record.actor != 0 && is_admin(&record.before) && !is_admin(&record.after)
}

/// Reads one audit log backwards. `page_before` returns the newest records below a number, with their numbers.
fn changes_since(since_ms: u64, page_before: impl Fn(u64) -> Read<Vec<(u64, Arc<Audit>)>>) -> Read<Vec<Change>> {
    let (mut changes, mut before) = (Vec::new(), u64::MAX);
    loop {
        let mut page = page_before(before)?;
        before = page.last().map_or(0, |(number, _)| *number);
        page.retain(|(_, record)| record.at_ms.max(record.late_ms) >= since_ms);
        if page.is_empty() || before == 0 {
            return Ok(changes);
        }
        for (_, record) in page.iter().filter(|(_, record)| record.action == "site.receive") {
            changes.extend(received_changes(record, since_ms));
        }
        changes.extend(page.into_iter().filter_map(|(_, record)| Some((Reach::of(&record.action)?, record))));
    }
}

/// The changes to accounts that one packet brought. They travel ahead of chat data, and so ahead of the copies of their audit records.
fn received_changes(record: &Audit, since_ms: u64) -> Vec<Change> {
    let kinds = [Kind::Password, Kind::Factor, Kind::Role, Kind::Disabled].map(|kind| json!(kind));
    let change = |listed: &Value| {
        let id = |name: &str| listed.get(name)?.as_str()?.parse().ok();
        let record = Audit { actor: id("actor_id")?, target: id("id")?, ..Audit::default() };
        let counts = kinds.contains(listed.get("kind")?) && listed.get("at_ms")?.as_u64()? >= since_ms;
        counts.then(|| (Reach::Target, Arc::new(record)))
    };
    let after: Value = serde_json::from_str(&record.after).unwrap_or_default();
    after.get("changes").and_then(Value::as_array).into_iter().flatten().filter_map(change).collect()
}

/// The accounts that control one. The operator, who can read all data anyway, does not count.
fn controllers(view: &dyn View, changes: &[Change], account: u64) -> Ruled<BTreeSet<u64>> {
    let (mut found, mut open) = (BTreeSet::from([account]), vec![account]);
    while let Some(id) = open.pop().map(UserId) {
        let Some(user) = view.row::<User>(Key::User(id))? else { continue };
        let link = links::of(view, id)?;
        for (reach, record) in changes.iter().filter(|(reach, record)| reach.includes(record, &user, link.as_deref())) {
            if *reach == Reach::Invited {
                return Err(RefusalCode::ApproverNotIndependent.into());
            }
            if record.actor != 0 && found.insert(record.actor) {
                open.push(record.actor);
            }
        }
    }
    Ok(found)
}
