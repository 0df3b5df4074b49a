//! What the manifest says about an export's origin, and the key that signs it.

use holdfast_api::{ApiError, App};
use holdfast_archive::native::{Approval, Party, Peer, Provenance, Request, SigningKey};
use holdfast_base::clock::now_ms;
use holdfast_base::ops::datadir::PROGRAM_VERSION;
use holdfast_core::compliance::commands::ExportScope;
use holdfast_core::compliance::{account_origin, approvals, discovery, exports};
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::view::{View, ViewError, ViewExt as _};
use holdfast_core::{erasure, rows, sites};

use super::exporter::api_name;
use super::job::Job;

/// The key that signs this site's exports. The first export creates it.
pub fn signing_key(view: &dyn View) -> Result<Option<SigningKey>, ViewError> {
    Ok(exports::key(view)?.and_then(|key| SigningKey::from_seed(&key.seed.bytes)))
}

pub(super) fn describe(app: &App, job: &Job) -> Result<Provenance, ApiError> {
    let (view, note) = (app.node.projection(), job.status().note());
    let settings = view.row::<rows::Settings>(Key::Settings)?.unwrap_or_default();
    let mut provenance = Provenance {
        source: crate::source_id(&settings),
        organisation: settings.organisation.clone(),
        server_version: PROGRAM_VERSION.to_owned(),
        created_ms: now_ms(),
        log_index: view.applied().index,
        scope: api_name(note.scope()),
        requested_by: (!job.caller.is_operator()).then(|| party(view, job.caller.user())).transpose()?,
        approval: (note.approval != 0).then(|| approval(view, note.approval)).transpose()?,
        ..Provenance::default()
    };
    if note.scope() == ExportScope::Discovery {
        let chain = app.node.log().chain_hash_at(provenance.log_index).map_err(ApiError::internal)?;
        provenance.chain_hash = Some(data_encoding::HEXLOWER.encode(&chain));
        provenance.request = Some(request(view, note.approval)?);
    }
    let Some(own) = sites::own(view)? else { return Ok(provenance) };
    for site in sites::all(view)? {
        if site.number == own.number {
            provenance.site = Some(site.name);
        } else if own.peers() & sites::bit(site.number) != 0 && note.scope() != ExportScope::Own {
            provenance.peers.push(Peer { heard_ms: sites::peer(view, site.number)?.heard_ms, name: site.name });
        }
    }
    Ok(provenance)
}

fn party(view: &dyn View, id: UserId) -> Result<Party, ViewError> {
    let user = erasure::identified(view, id)?.unwrap_or_default();
    Ok(Party { id: id.to_string(), username: user.username.clone() })
}

fn approval(view: &dyn View, id: u64) -> Result<Approval, ApiError> {
    let row = approvals::find(view, id)?;
    let approved_by = party(view, UserId(row.decider))?;
    let origin = account_origin::of(view, UserId(row.decider))?;
    Ok(Approval {
        id: id.to_string(),
        reason: row.reason.clone(),
        approved_by,
        approved_ms: row.decided_ms,
        approver_created_through: api_name(origin.through),
        approver_created_by: origin
            .creator_id
            .zip(origin.creator_username)
            .map(|(id, username)| Party { id, username }),
    })
}

fn request(view: &dyn View, approval: u64) -> Result<Request, ApiError> {
    let discovery::DiscoveryTerms { users, channels, from_ms, until_ms, words, recipient } =
        discovery::terms(view, approval)?;
    let people = users.into_iter().map(|id| party(view, UserId(id))).collect::<Result<_, _>>()?;
    Ok(Request { people, channels: channels.iter().map(u64::to_string).collect(), from_ms, until_ms, words, recipient })
}
