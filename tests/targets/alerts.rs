//! Debian's Alertmanager, with the one line of configuration that the manual names: an alert becomes a message.

use std::fmt::Write as _;
use std::process::{Command, Stdio};

use holdfast::bench::client::{Endpoint, Trust};
use serde_json::{Value, json};

use crate::support::{Api, Call, Options, Server, until};
use crate::targets::servers::{Running, free_port};

#[tokio::test]
async fn an_alert_of_alertmanager_is_a_message_and_so_is_its_end() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("announcement", &[]).await;
    let made =
        owner.api.post(&format!("/channels/{channel}/webhooks"), json!({"name": "Alertmanager"})).await.expect(201);
    let url =
        format!("{}{}", server.url(), made["url"].as_str().map(|url| &url[url.find("/api/").unwrap()..]).unwrap());

    let place = tempfile::tempdir().unwrap();
    let mut config = "route: { receiver: chat, group_wait: 0s, group_interval: 1s }\nreceivers:\n".to_owned();
    writeln!(config, "  - name: chat\n    webhook_configs: [{{ url: '{url}' }}]").unwrap();
    // The same address also takes what it would say to Slack.
    writeln!(config, "    slack_configs: [{{ api_url: '{url}', channel: any, send_resolved: false }}]").unwrap();
    std::fs::write(place.path().join("alertmanager.yml"), config).unwrap();
    let port = free_port();
    let mut alertmanager = Command::new("prometheus-alertmanager");
    alertmanager.arg(format!("--config.file={}", place.path().join("alertmanager.yml").display()));
    alertmanager.arg(format!("--storage.path={}", place.path().display()));
    alertmanager.args([&format!("--web.listen-address=127.0.0.1:{port}"), "--cluster.listen-address="]);
    let mut running = Running::start(alertmanager.stdout(Stdio::null()).stderr(Stdio::null()));
    running.wait_for_port(port);

    let alerts = Api::new(Endpoint::new(&format!("http://127.0.0.1:{port}"), &Trust::AnyCertificate).unwrap());
    let alert = |ends: Value| {
        let labels = json!({"alertname": "DiskFull", "instance": "db1", "severity": "critical"});
        let mut alert = json!({"labels": labels, "annotations": {"summary": "磁盘已用 95%"}, "generatorURL": "http://prom.example/graph"});
        if !ends.is_null() {
            alert["endsAt"] = ends;
        }
        json!([alert])
    };
    let tell = async |alert: Value| alerts.send(Call::new("POST", "/api/v2/alerts").json(&alert)).await.expect(200);
    let said = async |text: &str| {
        until(text, async || {
            let texts = owner.history(&channel).await;
            texts.iter().any(|message| message["body"].as_str().unwrap().contains(text)).then_some(())
        })
        .await;
    };
    // It is ready to take alerts a moment after it listens.
    tell(alert(Value::Null)).await;
    said("🔴 **[DiskFull](http://prom.example/graph)** · db1\n磁盘已用 95%").await;
    said("**[[FIRING:1]").await;
    tell(alert(json!("2026-01-01T00:00:00Z"))).await;
    said("✅ **[DiskFull](http://prom.example/graph)** · db1 · resolved").await;
    drop(running);
    server.stop().await;
}
