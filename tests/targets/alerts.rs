//! Real senders of alerts, configured as the manual says: Debian's Alertmanager, and Apprise.

use std::fmt::Write as _;
use std::path::Path;
use std::process::{Command, Stdio};

use holdfast::bench::client::{Endpoint, Trust};
use serde_json::{Value, json};

use crate::support::server::free_port;
use crate::support::{Api, Call, Options, Person, Server, until};
use crate::targets::servers::{Running, installed};

const MANUAL: &str = include_str!("../../docs/INTEGRATIONS.md");

/// A channel, and the URL of its webhook.
async fn webhook(server: &Server, owner: &Person) -> (String, String) {
    let channel = owner.channel("announcement", &[]).await;
    let made = owner.api.post(&format!("/channels/{channel}/webhooks"), json!({"name": "Alerts"})).await.expect(201);
    let path = made["url"].as_str().map(|url| &url[url.find("/api/").unwrap()..]).unwrap();
    (channel, format!("{}{path}", server.url()))
}

/// Starts Alertmanager in a folder, and gives its API.
fn start_alertmanager(place: &Path, config: &str) -> (Running, Api) {
    std::fs::write(place.join("alertmanager.yml"), config).unwrap();
    let port = free_port();
    let mut alertmanager = Command::new("prometheus-alertmanager");
    alertmanager.arg(format!("--config.file={}", place.join("alertmanager.yml").display()));
    alertmanager.arg(format!("--storage.path={}", place.display()));
    alertmanager.args([&format!("--web.listen-address=127.0.0.1:{port}"), "--cluster.listen-address="]);
    let mut running = Running::start(alertmanager.stdout(Stdio::null()).stderr(Stdio::null()));
    running.wait_for_port(port);
    (running, Api::new(Endpoint::new(&format!("http://127.0.0.1:{port}"), &Trust::AnyCertificate).unwrap()))
}

async fn all_text(person: &Person, channel: &str) -> String {
    person.history(channel).await.iter().map(|message| format!("{}\n", message["body"].as_str().unwrap())).collect()
}

#[tokio::test]
async fn an_alert_of_alertmanager_is_a_message_and_so_is_its_end() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (channel, url) = webhook(&server, &owner).await;

    let place = tempfile::tempdir().unwrap();
    let mut config = "route: { receiver: chat, group_wait: 0s, group_interval: 1s }\nreceivers:\n".to_owned();
    writeln!(config, "  - name: chat\n    webhook_configs: [{{ url: '{url}' }}]").unwrap();
    // The same address also takes what it would say to Slack.
    writeln!(config, "    slack_configs: [{{ api_url: '{url}', channel: any, send_resolved: false }}]").unwrap();
    let (running, alerts) = start_alertmanager(place.path(), &config);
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

#[tokio::test]
async fn a_storm_of_1600_alerts_in_150_groups_names_every_one() {
    let (mut server, owner) = Server::start_set_up(Options::default()).await;
    let (channel, url) = webhook(&server, &owner).await;
    let config = MANUAL.split_once("```yaml\n").unwrap().1.split_once("```").unwrap().0;
    let config = config.replace("https://chat.example.lan:8443/api/v1/hooks/hfw_x", &url);
    let config = config.replace("/etc/prometheus/holdfast-ca.pem", server.data().join("tls/ca.pem").to_str().unwrap());
    assert!(!config.contains("example.lan"), "{config}");
    let place = tempfile::tempdir().unwrap();
    let (running, alerts) = start_alertmanager(place.path(), &config);
    let host = |at: usize| format!("host{at:04}.example");
    let alert = |at: usize| {
        let severity = if at.is_multiple_of(3) { "warning" } else { "critical" };
        let labels = json!({"alertname": format!("Rule{}", at % 150), "instance": host(at), "job": "node", "severity": severity});
        let annotations =
            json!({"summary": "The service does not answer", "description": "No scrape has succeeded for 5 minutes."});
        json!({"labels": labels, "annotations": annotations, "generatorURL": "http://prom.example/graph?g0.expr=up+%3D%3D+0&g0.tab=1"})
    };
    alerts.send(Call::new("POST", "/api/v2/alerts").json(&(0..1_600).map(alert).collect())).await.expect(200);
    // One deadline for each group: Alertmanager's pauses between attempts grow.
    let mut said = String::new();
    for at in 0..1_600 {
        if !said.contains(&host(at)) {
            said = until(&host(at), async || {
                Some(all_text(&owner, &channel).await).filter(|said| said.contains(&host(at)))
            })
            .await;
        }
    }
    assert_eq!((said.matches('🔴').count(), said.matches('🟠').count()), (1_066, 534));
    drop(running);
    server.stop().await;
}

#[tokio::test]
async fn apprise_posts_with_each_scheme_of_the_manual() {
    let (mut server, owner) = Server::start_set_up(Options::default()).await;
    let (channel, url) = webhook(&server, &owner).await;
    let (authority, token) = url.trim_start_matches("https://").split_once("/api/v1/hooks/").unwrap();
    let urls = MANUAL.lines().filter(|line| line.starts_with("apprise ")).map(|line| line.rsplit(' ').next().unwrap());
    let urls: Vec<String> =
        urls.map(|url| url.replace("<chat.example.lan:8443>", authority).replace("<hfw_x>", token)).collect();
    assert!(urls.len() == 3 && urls.iter().all(|url| url.contains(authority)), "{urls:?}");
    let mut apprise = tokio::process::Command::new(installed("apprise"));
    apprise.env_clear().env("REQUESTS_CA_BUNDLE", server.data().join("tls/ca.pem"));
    apprise.args(["--storage-mode", "memory", "-n", "failure", "-t", "Backup", "-b", "db1 未保存"]).args(urls);
    let output = apprise.output().await.unwrap();
    assert!(output.status.success(), "{output:?}");
    let said = all_text(&owner, &channel).await;
    assert_eq!([said.matches("🔴 **Backup**\ndb1 未保存").count(), said.matches("Backup").count()], [2, 3], "{said}");
    server.stop().await;
}
