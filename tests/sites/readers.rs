//! Lines about readers, the restriction of adding and the end of session tickets apply at every site.

use serde_json::json;

use crate::support::files::{address, send_file};
use crate::support::readers::line;
use crate::support::sites::Site;
use crate::support::{Call, Person, until};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_site_shows_the_line_keeps_the_restriction_and_ends_the_tickets() {
    let (first, owner, _) = Site::first().await;
    let (ann, ben, cy) = (owner.hire_into("").await, owner.hire_into("").await, owner.hire_into("").await);
    let channel = owner.channel("private", &[&ann]).await;
    let file = address(&channel, &send_file(&owner, &channel, "a.bin", b"content").await);
    owner.api.put(&format!("/channels/{channel}/adding"), json!({"only_managers_add": true})).await.expect(204);
    let second = first.linked("Guangzhou").await;
    let there = second.sign_in(&ann).await;
    there.api.put(&format!("/channels/{channel}/members/{}", cy.id), json!({})).await.refused(403, "only_managers_add");

    owner.api.put(&format!("/channels/{channel}/members/{}", ben.id), json!({})).await.expect(200);
    there.until_with(&channel, &[&owner, &ben]).await;
    assert_eq!(there.reader_changes(&channel).await, [line(&owner.id, &[&ben], &[])]);

    let status = async |route: &str| {
        let ticket = owner.api.get(route).await.expect(200)["ticket"].take();
        let address = format!("{file}?ticket={}", ticket.as_str().unwrap());
        let api = second.server.api();
        async move || api.send(Call::new("GET", &address)).await.status
    };
    let (of_session, of_object) =
        (status("/files/ticket").await, status(&format!("/files/object-ticket?path={file}")).await);
    until("the file is there", async || (of_session().await == 200).then_some(())).await;
    assert_eq!(owner.api.delete("/admin/session-tickets").await.expect(200)["outdated_sites"], json!([]));
    until("the ticket has ended there", async || (of_session().await == 401).then_some(())).await;
    assert_eq!(of_object().await, 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_visit_during_a_cut_leaves_a_line_at_the_other_site() {
    let (first, owner, _) = Site::first().await;
    let (ann, ben, cy) = (owner.hire_into("").await, owner.hire_into("").await, owner.hire_into("").await);
    let channel = owner.channel("private", &[&ann, &cy]).await;
    let second = first.linked("Guangzhou").await;
    let (there, seat) = (second.sign_in(&owner).await, |id: &str| format!("/channels/{channel}/members/{id}"));
    first.cut(&second).await;
    there.api.put(&seat(&ben.id), json!({})).await.expect(200);
    // A removal at both sites is no visit.
    for (manager, member) in [(&there, &ben), (&there, &cy), (&owner, &cy)] {
        manager.api.delete(&seat(&member.id)).await.expect(204);
    }
    second.dial(&first).await;
    second.sync(&first).await;
    let lines = [line(&owner.id, &[], &[&cy]), line("", &[&ben], &[])];
    assert_eq!(ann.reader_changes(&channel).await, lines);
    let newest = ann.api.get(&format!("/channels/{channel}/reader-changes")).await.expect(200);
    assert_eq!(newest["items"][0]["added"]["items"][0]["kind"], "visitor");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_account_that_was_enabled_only_during_a_cut_leaves_a_line_at_the_other_site() {
    let (first, owner, _) = Site::first().await;
    let (ann, ben) = (owner.hire_into("").await, owner.hire_into("").await);
    let channel = owner.channel("private", &[&ann, &ben]).await;
    let disable = async |admin: &Person, user: &Person, disabled: bool| {
        let path = format!("/users/{}", user.id);
        let version = admin.api.get(&path).await.expect(200)["version"].as_u64().unwrap();
        admin.api.patch(&path, version, json!({"disabled": disabled})).await.expect(200);
    };
    disable(&owner, &ann, true).await;
    let second = first.linked("Guangzhou").await;
    let there = second.sign_in(&owner).await;
    first.cut(&second).await;
    disable(&there, &ann, false).await;
    // Disabling at both sites is no visit.
    for (admin, user) in [(&there, &ann), (&there, &ben), (&owner, &ben)] {
        disable(admin, user, true).await;
    }
    second.dial(&first).await;
    second.sync(&first).await;
    let lines = [line(&owner.id, &[], &[&ann, &ben]), line("", &[&ann], &[])];
    assert_eq!(owner.reader_changes(&channel).await, lines);
}
