//! Finds the channels and people that a policy or a hold names.

use holdfast_api::ApiError;
use holdfast_api::routes::conversations::channels::refused;
use holdfast_base::input::half_width;
use holdfast_core::access::{self, Viewer};
use holdfast_core::chat::senders;
use holdfast_core::erasure::{self, progress::ErasureProgress};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::{Key, name_hash};
use holdfast_core::refusal::RefusalCode;
use holdfast_core::retention::{lineage, scan};
use holdfast_core::rows::Reference;
use holdfast_core::text;
use holdfast_core::view::{View, ViewError, ViewExt};

/// A channel by its ID, or a public one by its name.
pub(crate) fn channel(view: &dyn View, typed: &str) -> Result<u64, ApiError> {
    let name = text::line(typed);
    if let Ok(id) = half_width(&name).parse()
        && view.get(&Key::Channel(ChannelId(id)))?.or(view.get(&Key::Eviction(id))?).is_some()
    {
        return Ok(id);
    }
    let found = view.row::<Reference>(Key::ChannelName(name_hash(name.trim_start_matches(['#', '＃']))))?;
    let detail = || format!("there is no public channel {name}; name a private one by its ID");
    found.map(|row| row.id).ok_or_else(|| refused(RefusalCode::ChannelNotFound).with_detail(detail()))
}

/// A user by ID or username. An erased person is also found by their former one, while evidence is kept.
pub(crate) fn user(view: &dyn View, typed: &str) -> Result<u64, ApiError> {
    let name = text::sign_in_name(typed);
    if let Ok(id) = name.parse()
        && view.get(&Key::User(UserId(id)))?.is_some()
    {
        return Ok(id);
    }
    let found = view.row::<Reference>(Key::Username(name_hash(name.trim_start_matches('@'))))?;
    found
        .map(|row| row.id)
        .or(former_owner(view, name.trim_start_matches('@'))?)
        .ok_or_else(|| refused(RefusalCode::UserNotFound).with_detail(format!("there is no user {name}")))
}

fn former_owner(view: &dyn View, username: &str) -> Result<Option<u64>, ViewError> {
    for found in scan::by_id::<ErasureProgress>(view, |id| Key::ErasureProgress(UserId(id))) {
        let (id, progress) = found?;
        if progress.identity.as_ref().is_some_and(|former| name_hash(&former.username) == name_hash(username)) {
            return Ok(Some(id));
        }
    }
    Ok(None)
}

/// A channel's name, or the people of a conversation. Empty if the viewer may not know it, or this site does not hold it.
pub(crate) fn channel_name(view: &dyn View, id: u64, viewer: Viewer) -> Result<String, ViewError> {
    let row = access::known_channel(view, ChannelId(id), viewer)?.unwrap_or_default();
    if !row.name.is_empty() {
        return Ok(row.name.clone());
    }
    let people = if row.id == 0 { Default::default() } else { lineage::people(view, ChannelId(id))? };
    Ok(people.into_iter().map(|user| senders::name(view, UserId(user))).collect::<Result<Vec<_>, _>>()?.join(", "))
}

/// A user's display name and username. An approver must be able to tell two people with one name apart.
pub(crate) fn full_name(view: &dyn View, id: u64) -> Result<String, ViewError> {
    let row = view.row::<holdfast_core::rows::User>(Key::User(UserId(id)))?;
    Ok(row.map(|row| format!("{} ({})", row.display_name, row.username)).unwrap_or_default())
}

/// The same in a request for evidence, which names an erased person as the export will.
pub(crate) fn identified_name(view: &dyn View, id: u64) -> Result<String, ViewError> {
    Ok(erasure::identified(view, UserId(id))?
        .map(|row| format!("{} ({})", row.display_name, row.username))
        .unwrap_or_default())
}
