//! A background task that panics is logged, raises an alarm and starts again.

use serde_json::json;

use crate::support::{Options, Person, Server, until};

async fn start_with_panics(panics: &str) -> (Server, Person) {
    let mut options = Options::plain();
    options.env.push(("HOLDFAST_TEST_TASK_PANICS".to_owned(), panics.to_owned()));
    Server::start_set_up(options).await
}

#[tokio::test]
async fn every_task_works_again_after_a_panic() {
    let (server, owner) = start_with_panics("all:1").await;
    let tasks = until("all tasks were restarted", async || {
        let tasks = owner.api.get("/admin/work").await.expect(200)["tasks"].as_array()?.clone();
        let restarted = tasks.iter().filter(|task| task["panics"] == 1 && task["state"] != "restarting").count();
        (restarted > 40 && tasks.iter().all(|task| task["state"] != "restarting")).then_some(tasks)
    })
    .await;
    let task = tasks.iter().find(|task| task["name"] == "scheduled_messages").unwrap();
    assert!(task["state"] == "running" && task["location"].as_str().unwrap().contains("tasks.rs"), "{task}");
    assert_eq!(owner.finding("task_restarted").await.unwrap()["level"], "warning");
    assert!(server.command(&["logs"]).run().await.stdout.contains("a test asked for this panic"));

    let channel = owner.channel("public", &[]).await;
    until("a time was accepted before it had passed", async || {
        let plan = json!({"body": "still sent", "at_ms": holdfast::node::now_ms() + 400});
        (owner.api.post(&format!("/channels/{channel}/planned"), plan).await.status == 201).then_some(())
    })
    .await;
    owner.until_texts(&channel, &["still sent"]).await;
}

#[tokio::test]
async fn a_task_that_keeps_failing_is_critical() {
    let (server, owner) = start_with_panics("retention:99").await;
    let alarm = until("the alarm", async || owner.finding("task_failing").await).await;
    assert_eq!((&alarm["level"], &alarm["names"]), (&json!("critical"), &json!(["retention"])));
    let jobs = server.command(&["jobs"]).run().await.stdout;
    assert!(jobs.lines().any(|line| line.starts_with("retention ") && line.contains(" failing ")), "{jobs}");
    assert!(server.command(&["doctor"]).run().await.expect(1).stdout.contains("Next step: Create a support bundle"));
}
