//! A site that has received the features of 0.1 from another one and used those of 0.2, and the files that it has handed out.

use serde_json::json;

use super::features::{self, ok};
use super::{Desk, Left, add_target, assistants, features_0_2};
use crate::support::backup::back_up_on;
use crate::support::files::send_file;
use crate::support::sites::{Site, node, text};
use crate::support::{PASSWORD, Person, Server, until};
use crate::upgrade::day::a_day;
use crate::upgrade::{answers, stored};

async fn start(desk: &Desk<'_>, name: &'static str) -> Site {
    let (mut options, address) = node();
    options.site.launcher = desk.site().launcher;
    Site { name, server: Server::start(options).await, address }
}

/// The second of four sites. It has no links left, so it contacts no other site when it is opened.
pub(super) async fn site(desk: &Desk<'_>) -> Left {
    let (first, mut site) = (start(desk, "北京").await, start(desk, "Guangzhou").await);
    let founder = first.server.set_up().await;
    let day = a_day(&founder).await;
    features::use_all(&founder).await;
    first.ok(&["init", first.name]).await;
    let file = desk.scratch.join("invitation");
    let invited = first.ok(&["invite", site.name, "--out", text(&file)]).await;
    let join = site.server.command(&["site", "join", text(&file)]);
    join.input(invited["passphrase"].as_str().unwrap()).run().await.expect(0);
    site.dial(&first).await;
    site.sync(&first).await;
    let owner = site.sign_in_when_filled(&founder).await;
    site.ok(&["drill", first.name, "--out", text(&desk.fixtures.join("takeover-report.json"))]).await;
    for (from, to) in [(&site, &first), (&first, &site)] {
        from.ok(&["link", to.name, "--off"]).await;
    }
    make_conflicts([(&first, &founder), (&site, &owner)], [&day.public, &day.private]).await;
    drop(first);
    manage(desk, &site, &owner).await;
    let mut paths = features_0_2::use_all(&owner).await;
    paths.extend(assistants::use_all(&owner).await);
    paths.extend(["drills", "conflicts", "zones", "homes"].map(|list| format!("/admin/sites/{list}")));
    until("a minute has been measured", async || site.server.data().join("figures/1-hours").exists().then_some(()))
        .await;
    // A stop logs the failed sign-ins of the current minute.
    site.server.stop().await;
    site.server.restart().await;
    let owner = Person { api: site.server.api().with_token(owner.token()), ..owner };
    export(desk, &site).await;
    add_target(&owner, &desk.folder("site")).await;
    back_up_on(&owner.api, "disk", true).await;
    site.server.command(&["backup", "drill", "disk"]).run().await.expect(0);
    let report = desk.fixtures.join("drill-report.json");
    site.server.command(&["backup", "drills", "disk", "--export", text(&report)]).run().await.expect(0);
    let answers = answers::ask(&[("owner", &owner)], &paths).await;
    back_up_on(&owner.api, "disk", true).await;
    site.server.stop().await;
    Left { server: site.server, answers }
}

/// Leaves a resolved conflict, an open one, a name clash, and a file that has not arrived.
async fn make_conflicts(sides: [(&Site, &Person); 2], channels: [&str; 2]) {
    for (site, owner) in sides {
        for path in channels.map(|channel| format!("/channels/{channel}")) {
            let version = ok(&owner.api.get(&path).await)["channel"]["version"].take();
            ok(&owner.api.patch(&path, version, json!({"topic": site.name})).await);
        }
        let user = json!({"username": "namesake", "display_name": site.name, "role": "member", "password": PASSWORD});
        ok(&owner.api.post("/users", user).await);
    }
    let [(first, founder), (site, _)] = sides;
    send_file(founder, channels[0], "awaited.txt", b"still at the first site").await;
    first.carry_to(site).await;
    let conflicts = site.ok(&["conflicts"]).await;
    let topic = conflicts["items"].as_array().unwrap().iter().find(|item| item["field"] == "topic").unwrap();
    site.ok(&["resolve", topic["id"].as_str().unwrap(), "--keep", "1"]).await;
}

/// A takeover from the first site, a zone, a home site, and a branch.
async fn manage(desk: &Desk<'_>, site: &Site, owner: &Person) {
    site.ok(&["lost", "北京"]).await;
    site.ok(&["remove", "北京", "--yes"]).await;
    let clerk = owner.invite("member", &[]).await;
    ok(&owner
        .api
        .post(&format!("/users/{}/password", clerk.id), json!({"password": "window garden copper rain"}))
        .await);
    site.ok(&["zone", "south", "--sites", site.name, "--user", &clerk.username]).await;
    site.ok(&["home", site.name, "--user", &clerk.username]).await;
    let link = json!({"carrier": "folder", "folder": desk.folder("gateway"), "one_way": "send"});
    for (action, body) in [
        ("invitations", json!({"site": "Shop", "branch": true, "zones": ["south"]})),
        ("resume", json!({"recover_from": ["Shop"]})),
        ("link", json!({"site": "Shop", "link": link})),
        ("resend", json!({"site": "Shop", "code": "all"})),
    ] {
        ok(&owner.api.post(&format!("/admin/sites/{action}"), body).await);
    }
    site.ok(&["link", "Shop", "--off"]).await;
}

/// Keeps what a new site needs: its invitation, the passphrase, and packets with everything.
async fn export(desk: &Desk<'_>, site: &Site) {
    let folder = desk.folder("export");
    let invited = site.ok(&["invite", "Chengdu", "--out", text(&folder.join("invitation"))]).await;
    std::fs::write(folder.join("passphrase"), invited["passphrase"].as_str().unwrap()).unwrap();
    site.ok(&["export", "Chengdu", text(&desk.folder("export/packets"))]).await;
    stored::pack(&folder, &desk.fixtures.join("site-export.tar.zst"));
}
