//! An approver's independence also depends on what was done at other sites.

use serde_json::json;

use crate::support::sites::Site;
use crate::support::{PASSWORD, until};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_password_reset_at_another_site_disqualifies_the_approver() {
    let (first, owner, _) = Site::first().await;
    let (admin, second) = (first.server.independent_admin().await, first.linked("Guangzhou").await);
    let request = async || {
        let created = admin.api.post("/admin/approvals", json!({"subject": "export", "reason": "Case 7"})).await;
        format!("/admin/approvals/{}/decision", created.expect(201)["id"].as_str().unwrap())
    };
    let (before, after) = (request().await, request().await);
    owner.api.post(&before, json!({"approve": true})).await.expect(200);

    let there = second.sign_in(&owner).await;
    let reset = there.api.post(&format!("/users/{}/password", admin.id), json!({"password": PASSWORD})).await;
    assert!(reset.status < 300, "{reset}");
    until("the reset has arrived", async || (admin.api.get("/me").await.status == 401).then_some(())).await;
    owner.api.post(&after, json!({"approve": true})).await.refused(403, "approver_not_independent");
}
