//! The rules of the commands about sites. Owners manage sites, links and zones; the node does the rest.

use serde_json::{Value as Json, json};

use super::commands::{Action, Init, Invite, Join, Place, SetLink, SetZone, SiteCommand};
use super::ids::NODE_BITS;
use super::ledger::Ledger;
use super::name::{Kind, Name, ORGANISATION};
use super::row::{Site, SiteIndexing, SiteKeys};
use super::{Read, all, bit, cells, conflicts, export, files, journal, numbers, own, receive, values, verify, zones};
use super::{extension, one_way, peer, profile, takeover};
use crate::audit::Act;
use crate::chat::messages::SentRings;
use crate::chat::{Context, Reply, Ruled, users};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, Role};
use crate::view::{View, ViewExt};

fn require(holds: bool, refusal: RefusalCode) -> Ruled<()> {
    if holds { Ok(()) } else { Err(refusal.into()) }
}

pub(crate) fn run(ctx: &mut Context<'_>, rings: &mut SentRings, command: &SiteCommand) -> Ruled<Reply> {
    let action = command.action.as_ref().ok_or(RefusalCode::InvalidCommand)?;
    let is_system = ctx.actor.is_system();
    if !is_system && !matches!(action, Action::Resolve(_) | Action::Rename(_)) {
        require(ctx.acting_role()? == Role::Owner, RefusalCode::Forbidden)?;
    }
    let site = match (own(&ctx.changes)?, action) {
        (None, Action::Init(_) | Action::Join(_)) => Site::default(),
        (Some(_), Action::Init(_) | Action::Join(_)) => return Err(RefusalCode::AlreadyASite.into()),
        (site, _) => site.ok_or(RefusalCode::NotASite)?,
    };
    require(!site.indexing || matches!(action, Action::Index(_)), RefusalCode::SiteIndexing)?;
    let mut ledger = Ledger::new(ctx, site);
    if is_system {
        by_node(&mut ledger, rings, action)?;
    } else {
        let (action, after) = by_admin(&mut ledger, action)?;
        zones::settle(&mut ledger)?;
        ledger.ctx.audit(Act { action, kind: "site", target: 0, before: None, after: Some(after) });
    }
    ledger.finish().map(|()| Reply::Done)
}

fn require_peer(site: &Site, number: u32) -> Ruled<()> {
    require(site.removed & (bit(number) | bit(site.number)) == 0, RefusalCode::SiteRemoved)?;
    require(site.peers() & bit(number) != 0, RefusalCode::SiteNotFound)
}

fn by_node(ledger: &mut Ledger<'_, '_>, rings: &mut SentRings, action: &Action) -> Ruled<()> {
    match action {
        Action::Index(count) => export::index_existing(ledger, (*count as usize).max(1)),
        Action::Upgrade(()) => super::upgrade::run(ledger),
        Action::RefillExtensions(()) => Ok(extension::fills::exchange_all(ledger)?),
        Action::Receive(received) => {
            require_peer(&ledger.site, received.site)?;
            require(!ledger.site.paused, RefusalCode::SitePaused)?;
            receive::apply(ledger, rings, received.site, &received.packet)
        }
        Action::Publish(command) => profile::publish(ledger, command),
        Action::Replace(command) => takeover::replace(ledger, command),
        Action::NoteSent(note) => Ok(one_way::note_sent(ledger, *note)?),
        Action::Fill(peer) => Ok(ledger.fill(*peer, journal::EVERYTHING)?),
        Action::Trim(last) => Ok(journal::trim(ledger, *last)?),
        Action::NoteFault(note) => Ok(ledger.change_peer(note.site, |row| row.fault.clone_from(&note.fault))?),
        Action::Repair(repair) => verify::repair(ledger, repair),
        Action::FileArrived(hash) => files::arrive(ledger.ctx, hash),
        Action::DemandFile(hash) => Ok(files::set_wanted(ledger.ctx, hash, true)?),
        Action::RejectFile(hash) => Ok(files::set_wanted(ledger.ctx, hash, false)?),
        _ => Err(RefusalCode::Forbidden.into()),
    }
}

/// Returns the action and the details for the audit log.
fn by_admin(ledger: &mut Ledger<'_, '_>, action: &Action) -> Ruled<(&'static str, Json)> {
    Ok(match action {
        Action::Init(command) => ("site.init", init(ledger, command)?),
        Action::Invite(command) => ("site.invite", invite(ledger, command)?),
        Action::Join(command) => ("site.join", join(ledger, command)?),
        Action::SetLink(command) => ("site.link", link(ledger, command)?),
        Action::SetZone(command) => ("site.zone", keeping_an_owner(ledger, |ledger| set_zone(ledger, command))?),
        Action::Place(command) => ("site.place", keeping_an_owner(ledger, |ledger| place(ledger, command))?),
        Action::Resolve(command) => ("site.resolve", conflicts::resolve(ledger, command)?),
        Action::Rename(command) => ("site.resolve", conflicts::rename(ledger, command)?),
        Action::Remove(number) => ("site.remove", remove(ledger, *number)?),
        Action::SetLost(command) => ("site.lost", takeover::set_lost(ledger, *command)?),
        Action::SetHome(command) => ("site.home", takeover::set_home(ledger, command)?),
        Action::NoteDrill(drill) => ("site.drill", profile::note_drill(ledger, drill)?),
        Action::Resend(command) => {
            require_peer(&ledger.site, command.site)?;
            ("site.resend", one_way::resend(ledger, *command)?)
        }
        Action::Recover(branch) => {
            require_peer(&ledger.site, *branch)?;
            require(!ledger.site.is_branch(ledger.site.number), RefusalCode::NotAtBranch)?;
            require(ledger.site.is_branch(*branch), RefusalCode::InvalidCommand)?;
            let id = ledger.ctx.id;
            ledger.change_peer(*branch, |row| row.recovery = id)?;
            ("site.recover", json!({ "site": branch }))
        }
        Action::Resume(admits_all) => {
            if *admits_all && ledger.site.catching_up {
                super::restored::hold_overdue(ledger)?;
            }
            ledger.site.paused = false;
            ledger.site.catching_up &= !admits_all;
            ("site.resume", json!({ "admit_all": admits_all }))
        }
        _ => return Err(RefusalCode::Forbidden.into()),
    })
}

fn init(ledger: &mut Ledger<'_, '_>, Init { site, keys }: &Init) -> Ruled<Json> {
    ledger.view().get(&Key::Settings)?.ok_or(RefusalCode::SetupRequired)?;
    require(site.number == 0 && !site.branch, RefusalCode::InvalidCommand)?;
    // Older IDs have a node number where newer ones have the site.
    let nodes = ledger.view().row::<rows::Pair>(Key::Pair)?.as_deref().map_or(0, crate::pair::next_number);
    ledger.site.first_number = (nodes >> NODE_BITS).max(super::ids::site_bits(ledger.ctx.id)) + 1;
    ledger.site.indexing = true;
    ledger.ctx.changes.put(Key::SiteKeys, keys.clone())?;
    ledger.ctx.changes.put(Key::SiteIndexing, SiteIndexing::default())?;
    extension::fills::start(ledger)?;
    ledger.write(&Name::global(Kind::Site, 0), values::encode(site))?;
    Ok(json!({ "name": site.name }))
}

/// The number of the next site to be invited.
#[must_use]
pub fn next_number(site: &Site) -> u32 {
    site.first_number.max(u64::BITS - site.known.leading_zeros())
}

fn remove(ledger: &mut Ledger<'_, '_>, number: u32) -> Ruled<Json> {
    require_peer(&ledger.site, number)?;
    let name = Name::global(Kind::SiteRemoved, number.into());
    ledger.write(&name, values::json(&true))?;
    super::show::cell(ledger, &name)?;
    Ok(json!({ "site": number }))
}

fn invite(ledger: &mut Ledger<'_, '_>, Invite { site: new, zones, replaces }: &Invite) -> Ruled<Json> {
    let mut zones = zones.clone();
    if let Some(old) = *replaces {
        remove(ledger, old)?;
        let inherited = zones::all(ledger.view())?.into_iter().filter(|zone| zone.sites & bit(old) != 0);
        zones.extend(inherited.map(|zone| zone.name));
        let link = peer(ledger.view(), old)?.link.clone();
        ledger.change_peer(new.number, |row| row.link = link)?;
    }
    let site = ledger.site;
    // Two sites that invited at once would hand out the same number.
    require(site.oldest_trusted(u64::MAX) == Some(site.number), RefusalCode::NotTheFirstSite)?;
    require(!site.catching_up, RefusalCode::SiteCatchingUp)?;
    require(bit(new.number) != 0, RefusalCode::TooManySites)?;
    require(new.number == next_number(&site), RefusalCode::StaleVersion)?;
    let is_free = all(ledger.view())?
        .iter()
        .all(|other| site.removed & bit(other.number) != 0 || !other.name.eq_ignore_ascii_case(&new.name));
    require(is_free, RefusalCode::SiteNameTaken)?;
    ledger.write(&Name::global(Kind::Site, new.number.into()), values::encode(new))?;
    // Sharing a channel with a branch must not take it from the trusted sites.
    let founders = if new.branch { site.known & !site.removed & !site.branches } else { bit(site.number) };
    for name in &zones {
        let others = cells::json::<Option<u64>>(ledger.view(), &zones::name(name))?.unwrap_or(founders);
        keeping_an_owner(ledger, |ledger| {
            set_zone(ledger, &SetZone { name: name.clone(), sites: others | bit(new.number) })
        })?;
    }
    Ok(json!({ "site": new.number, "name": new.name, "branch": new.branch, "zones": zones, "replaces": replaces }))
}

/// What an invited site needs to join.
pub fn invitation(view: &dyn View, site: &Site, number: u32, keys: SiteKeys) -> Read<Join> {
    let mut stored = cells::of_kind(view, ORGANISATION, Kind::SiteRemoved)?;
    stored.extend(cells::of_kind(view, ORGANISATION, Kind::Site)?);
    Ok(Join {
        number,
        first_number: site.first_number,
        keys,
        sites: stored.iter().map(|row| (&**row).into()).collect(),
    })
}

fn join(ledger: &mut Ledger<'_, '_>, command: &Join) -> Ruled<Json> {
    require(ledger.view().get(&Key::Settings)?.is_none(), RefusalCode::SiteNotEmpty)?;
    ledger.site = Site { number: command.number, first_number: command.first_number, catching_up: true, ..ledger.site };
    ledger.ctx.changes.put(Key::SiteKeys, command.keys.clone())?;
    crate::indexes::build::start_empty(ledger.ctx)?;
    extension::fills::start(ledger)?;
    for fact in &command.sites {
        ledger.merge(&fact.name, &fact.cell, false)?;
    }
    require(ledger.site.known & bit(command.number) != 0, RefusalCode::InvalidCommand)?;
    Ok(json!({ "site": command.number }))
}

fn link(ledger: &mut Ledger<'_, '_>, SetLink { site, link }: &SetLink) -> Ruled<Json> {
    require_peer(&ledger.site, *site)?;
    require(!ledger.site.is_branch(*site) || !ledger.site.is_branch(ledger.site.number), RefusalCode::NotAtBranch)?;
    ledger.change_peer(*site, |row| (row.link, row.fault) = (link.clone(), None))?;
    let shown = link.as_ref().map(|link| {
        json!({
            "direct": link.direct, "addresses": link.addresses, "folder": link.folder, "unencrypted": link.unencrypted,
            "incoming_folder": link.incoming_folder, "one_way": link.direction(),
            "broker": link.broker.as_ref().map(crate::broker::Broker::audited),
        })
    });
    Ok(json!({ "site": site, "link": shown }))
}

/// Refuses a change of zones after which no owner could sign in here.
fn keeping_an_owner(
    ledger: &mut Ledger<'_, '_>,
    change: impl FnOnce(&mut Ledger<'_, '_>) -> Ruled<Json>,
) -> Ruled<Json> {
    let had_owner = users::another_owner(ledger.ctx, 0)?;
    let details = change(ledger)?;
    zones::settle(ledger)?;
    require(!had_owner || users::another_owner(ledger.ctx, 0)?, RefusalCode::ZoneWithoutOwner)?;
    Ok(details)
}

fn set_zone(ledger: &mut Ledger<'_, '_>, SetZone { name, sites }: &SetZone) -> Ruled<Json> {
    let site = &ledger.site;
    require(!name.is_empty(), RefusalCode::InvalidCommand)?;
    require(sites & !site.known == 0, RefusalCode::SiteNotFound)?;
    require(sites & !site.branches & !site.removed != 0, RefusalCode::ZoneWithoutTrustedSite)?;
    ledger.write(&zones::name(name), values::json(sites))?;
    Ok(json!({ "zone": name, "sites": numbers(*sites).collect::<Vec<_>>() }))
}

fn place(ledger: &mut Ledger<'_, '_>, Place { zone, ids }: &Place) -> Ruled<Json> {
    require(zone.is_empty() || cells::exists(ledger.view(), &zones::name(zone))?, RefusalCode::ZoneNotFound)?;
    for id in ids {
        let (view, name) = (ledger.view(), Name::global(Kind::Placement, *id));
        let exists = view.get(&Key::User(UserId(*id)))?.or(view.get(&Key::Channel(ChannelId(*id)))?).is_some();
        require(
            (exists || cells::exists(view, &name)?) && !conflicts::is_conversation(view, *id)?,
            RefusalCode::ChannelNotFound,
        )?;
        for archive in zones::archives_beside(view, *id)? {
            ledger.write(&Name::global(Kind::Placement, archive), values::json(zone))?;
        }
        ledger.write(&name, values::json(zone))?;
    }
    Ok(json!({ "zone": zone, "ids": ids.iter().map(u64::to_string).collect::<Vec<_>>() }))
}
