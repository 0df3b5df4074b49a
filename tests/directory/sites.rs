//! A directory and two-factor codes with two sites.

use serde_json::json;

use crate::directory::company::{Corp, Directory, SECRET, enter};
use crate::directory::factor::{Phone, with_code};
use crate::support::http::Call;
use crate::support::sites::Site;
use crate::support::until;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_sign_ins_at_two_separated_sites_give_one_account() {
    let (corp, (first, owner, _)) = tokio::join!(Corp::openldap(0), Site::first());
    Directory::add(&owner.api, corp.body(json!({}))).await;
    let second = first.linked("Guangzhou").await;
    let there = second.sign_in(&owner).await;
    let finding = until("its servers are missed", async || there.finding("directory_failing").await).await;
    assert!(finding.to_string().contains("not been entered at this site"), "{finding}");
    let drill = async || owner.api.post("/admin/sites/drills", json!({"site": second.name})).await.expect(200);
    let check = drill().await["checks"][6].take();
    assert_eq!([&check["code"], &check["result"]], ["directory", "fail"]);
    let listed = there.api.get("/admin/directories").await.expect(200)["items"][0].take();
    let change = Call::new("PUT", &format!("/api/v1/admin/directories/{}", listed["id"].as_str().unwrap()));
    there.api.send(change.json(&corp.body(json!({}))).if_match(&listed["version"])).await.expect(200);
    assert_eq!(drill().await["good"], true);

    first.cut(&second).await;
    let (north, south) = (enter(&owner.api, "zhang.wei").await, enter(&there.api, "zhang.wei").await);
    assert_eq!(north.id, south.id);
    second.dial(&first).await;
    let phone = Phone::enrol(&north).await;
    with_code(&owner.api, ("zhang.wei", SECRET), phone.recovery(0)).await.expect(200);
    first.sync(&second).await;
    with_code(&there.api, ("zhang.wei", SECRET), phone.recovery(0)).await.refused(403, "second_factor_wrong");
    with_code(&there.api, ("zhang.wei", SECRET), &phone.next()).await.expect(200);
    assert_eq!(first.ok(&["conflicts"]).await["items"], json!([]));
}
