//! The overview and the history of figures, as the console and the command line get them.

use serde_json::{Value, json};

use crate::support::{Options, PASSWORD, Person, Server};

#[tokio::test]
async fn a_new_server_says_what_it_lacks() {
    let (mut server, owner) = Server::start_set_up(Options::default()).await;
    let auditor = owner.invite("auditor", &[]).await;
    let overview = auditor.api.get("/admin/overview").await.expect(200);
    assert_eq!(
        (&overview["state"], &overview["member"], &overview["role"]),
        (&json!("warning"), &json!(1), &json!("active"))
    );
    let done = |overview: &Value| -> Vec<(String, bool)> {
        let steps = overview["steps"].as_array().unwrap().iter();
        steps.map(|step| (step["code"].as_str().unwrap().to_owned(), step["done"].as_bool().unwrap())).collect()
    };
    let has_standby = server.is_follower();
    let steps = ["certificate", "second_owner", "backup_target", "standby", "drill"];
    let open = steps.map(|code| (code.to_owned(), code == "standby" && has_standby));
    assert_eq!(done(&overview), open);
    assert_eq!((&overview["people"]["total"], &overview["has_standby"]), (&json!(2), &json!(has_standby)));
    assert_eq!(overview["findings"][0]["code"], "no_backups", "{overview:#}");
    let shell = server.command(&["status", "--json"]).run().await.json();
    assert_eq!(shell["first_finding"], overview["findings"][0]);
    owner.invite("owner", &[]).await;
    let disk = tempfile::tempdir().unwrap();
    let target = json!({"place": {"kind": "directory", "path": disk.path()}});
    owner.api.put("/admin/backups/targets/disk", target).await.expect(200);
    let overview = auditor.api.get("/admin/overview").await.expect(200);
    assert!(done(&overview)[1].1 && done(&overview)[2].1, "{overview:#}");
    server.stop().await;
}

#[tokio::test]
async fn figures_are_asked_for_by_time() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let figures = owner.api.get("/admin/figures").await.expect(200);
    assert_eq!((&figures["step_seconds"], &figures["series"][0]["member"]), (&json!(60), &json!(1)));
    assert_eq!(owner.api.get("/admin/figures?from_ms=1&to_ms=99999999999").await.expect(200)["step_seconds"], 3_600);
    owner.api.get("/admin/figures?from_ms=5&to_ms=5").await.refused(400, "invalid_query");
    let shown = server.command(&["figures", "--hours", "48"]).run().await;
    assert!(shown.expect(0).stdout.contains("node 1"), "{shown:?}");
    server.stop().await;
}

#[tokio::test]
async fn a_node_that_is_named_must_be_a_data_node() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let here = owner.api.get("/admin/figures?node=1&from_ms=1&to_ms=2").await.expect(200);
    assert_eq!(here, owner.api.get("/admin/figures?from_ms=1&to_ms=2").await.expect(200), "the route never sees it");
    owner.api.get("/admin/status?node=7").await.refused(404, "pair_member_not_found");
    owner.api.get("/admin/status?node=x").await.refused(400, "invalid_query");
    owner.api.get("/admin/figures?node=1&node=1").await.refused(400, "invalid_query");
    member.api.get("/admin/status?node=7").await.refused(403, "forbidden");
    server.api().get("/admin/status?node=7").await.refused(401, "unauthenticated");
    server.stop().await;
}

#[tokio::test]
async fn only_administrators_make_a_node_active_by_name_and_password() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let api = server.api();
    let rescue = |who: &Person, password: &str| {
        api.post("/promotion", json!({"username": who.username, "password": password, "force": true}))
    };
    rescue(&member, PASSWORD).await.refused(403, "forbidden");
    rescue(&owner, "three llamas over the harbour").await.refused(401, "login_failed");
    let answer = rescue(&owner, PASSWORD).await;
    if server.is_follower() {
        answer.refused(409, "cluster_not_pair");
    } else {
        assert_eq!(answer.expect(200)["active"], true, "and it goes on as it did");
    }
    server.stop().await;
}
