//! The audit log has what changes no state too, and `doctor` tells whether the data directory is encrypted.

use serde_json::json;

use crate::support::people::log_in;
use crate::support::{Options, Person, Server, until};

#[tokio::test]
async fn failed_sign_ins_and_lock_outs_are_summed() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let mut statuses = vec![log_in(&server.api(), "my secret password", "typed into the wrong field").await.status];
    until("the first failure is there at once", async || owner.audited("session.failed").await.pop()).await;
    for _ in 0..14 {
        statuses.push(log_in(&server.api(), &member.username, "not the password").await.status);
    }
    // The rest of the minute is written when the server stops.
    server.stop().await;
    server.restart().await;
    let owner = Person { api: server.api().with_token(owner.token()), ..owner };
    for (action, status) in [("session.failed", 401), ("session.locked_out", 429)] {
        let records = owner.audited(action).await;
        let count: u64 = records.iter().map(|record| record["after"]["count"].as_u64().unwrap()).sum();
        assert_eq!(count as usize, statuses.iter().filter(|one| **one == status).count(), "{records:#?}");
        assert!((1..=2).contains(&records.len()), "{records:#?}");
        let attempt = &records[0]["after"]["attempts"][0];
        assert_eq!((&attempt["user_id"], &attempt["address"]), (&json!(member.id), &json!("127.0.0.1")));
    }
    assert!(owner.api.get(&format!("/audit?target={}", member.username)).await.text().contains("session.locked_out"));
    assert!(!owner.api.get("/audit/export").await.text().contains("secret password"));
    server.stop().await;
}

#[tokio::test]
async fn exports_bundles_joining_and_leaving_are_recorded() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (auditor, channel) = (owner.invite("auditor", &[]).await, owner.channel("public", &[]).await);
    let seat = format!("/channels/{channel}/members/{}", auditor.id);
    auditor.api.put(&seat, json!({})).await.expect(200);
    auditor.api.delete(&seat).await.expect(204);
    assert_eq!(auditor.api.get("/audit/export?format=json").await.status, 200);
    assert_eq!(owner.api.get("/admin/support").await.status, 200);
    for (action, actor) in
        [("member.join", &auditor), ("member.leave", &auditor), ("audit.export", &auditor), ("support.bundle", &owner)]
    {
        let records = owner.audited(action).await;
        assert_eq!(
            (records.len(), &records[0]["actor_id"], &records[0]["address"]),
            (1, &json!(actor.id), &json!("127.0.0.1")),
            "{action}"
        );
    }
    assert_eq!(owner.audited("audit.export").await[0]["after"]["query"], "format=json");
    server.stop().await;
}

#[tokio::test]
async fn a_server_that_requires_encryption_does_not_start_without() {
    // Memory is no encrypted device on any machine.
    let place = tempfile::tempdir_in("/dev/shm").unwrap();
    let options = Options::plain().config("[storage]\nrequire_encrypted = true\n").data(&place.path().join("data"));
    let mut server = Server::prepare(options);
    server.spawn();
    assert_eq!(server.wait_exit(crate::support::PATIENCE).await, Some(1));
    assert!(server.stderr().contains("storage.require_encrypted is set"), "{}", server.stderr());

    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let report = owner.api.get("/admin/doctor").await.expect(200);
    let check =
        report["checks"].as_array().unwrap().iter().find(|check| check["name"] == "encryption").unwrap().to_string();
    assert!(check.contains("the data directory is ") && check.contains("encrypt"), "{check}");
    server.stop().await;
}
