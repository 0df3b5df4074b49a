//! Samples of the actions of the commands `site`, `feed` and `compliance`. `Receive`, `Update` and `StartExport` are the samples of the commands themselves.

use holdfast::core::command::Command;
use holdfast::core::feed;
use holdfast::core::rows::Secret;
use holdfast::core::sites::commands::{
    Action, Init, Invite, Join, NoteFault, NoteSent, Place, Publish, Rename, Repair, Replace, Resend, Resolve, SetHome,
    SetLink, SetLost, SetZone, SiteInfo,
};
use holdfast::core::sites::row::{Fault, Link, SiteDrill, SiteKeys};
use holdfast::core::sites::samples::packet;

use super::{ID, OTHER, sixteen};

/// Each with its name in the fixture.
pub(super) fn samples() -> Vec<(&'static str, Command)> {
    let site =
        SiteInfo {
            number: 2, name: "广州".into(), branch: true, verifying_key: sixteen(), recipient: "age1x".into()
        };
    let keys = SiteKeys { organisation: sixteen(), signing: Secret::text("sign"), decryption: Secret::text("age") };
    // The sample of the row `site_peer` has all fields of a link.
    let link = Some(Link { direct: true, ..Link::default() });
    let fault = Some(Fault { code: "site_clock".into(), text: "ahead".into() });
    let cell = packet().facts.remove(0).cell;
    let of_sites = [
        ("site_init", Action::Init(Init { site: site.clone(), keys: keys.clone() })),
        ("site_index", Action::Index(300)),
        ("site_invite", Action::Invite(Invite { site, zones: vec!["south".into()], replaces: Some(1) })),
        ("site_join", Action::Join(Join { number: 2, first_number: 1, keys, sites: packet().facts })),
        ("site_remove", Action::Remove(2)),
        ("site_link", Action::SetLink(SetLink { site: 2, link })),
        ("site_zone", Action::SetZone(SetZone { name: "south".into(), sites: 6 })),
        ("site_place", Action::Place(Place { zone: "south".into(), ids: vec![ID, OTHER] })),
        ("site_fill", Action::Fill(2)),
        ("site_trim", Action::Trim(300)),
        ("site_resume", Action::Resume(true)),
        ("site_fault", Action::NoteFault(NoteFault { site: 2, fault })),
        ("site_resolve", Action::Resolve(Resolve { scope: ID, slot: OTHER, digest: 7, choice: 1 })),
        ("site_rename", Action::Rename(Rename { id: ID, name: "anna".into() })),
        ("site_repair", Action::Repair(Repair { scope: ID, correction: 7 })),
        ("site_file_arrived", Action::FileArrived(sixteen())),
        ("site_demand_file", Action::DemandFile(sixteen())),
        ("site_reject_file", Action::RejectFile(sixteen())),
        ("site_recover", Action::Recover(2)),
        ("site_lost", Action::SetLost(SetLost { site: 2, successor: Some(1) })),
        ("site_home", Action::SetHome(SetHome { site: Some(2), users: vec![ID, OTHER] })),
        ("site_publish", Action::Publish(Publish { kind: 94, receiver: 2, value: "300".into() })),
        ("site_drill", Action::NoteDrill(SiteDrill { site: 2, good: true, report: "{}".into() })),
        ("site_sent", Action::NoteSent(NoteSent { site: 2, round: 3, position: packet().upto })),
        ("site_replace", Action::Replace(Replace { old: 1, new: 2, removal: cell.clone(), site: cell })),
        ("site_resend", Action::Resend(Resend { site: 2, row: 300 })),
    ];
    let mut all = Vec::from(of_sites.map(|(name, action)| (name, Command::from(action))));
    all.extend(crate::replay::erasure::actions());
    all.extend(super::security::actions(ID));
    all.extend(super::voice_calls::actions(ID));
    all.extend(crate::replay::compliance::actions(ID));
    all.extend(crate::replay::retention::actions(ID));
    all.extend([
        ("feed_token", feed::row::Action::SetToken(sixteen()).into()),
        ("feed_push", feed::row::Action::NotePush(feed::samples::feed().push).into()),
        ("feed_trim", feed::row::Action::Trim(feed::row::Trim { first: 7, last: 300 }).into()),
    ]);
    all.extend(crate::replay::history::actions(ID));
    all.extend(crate::replay::history::merge_steps(ID));
    all.extend(crate::replay::history::later_steps(ID));
    all
}
