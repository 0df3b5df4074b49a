//! `holdfast bench --cluster` and `peers` beside the real etcd, NATS and mosquitto, `grow` and `company`: every case is measured and
//! verified. Speed is not asserted.

use serde_json::Value;

use crate::support::server::program;

/// Runs a benchmark that must succeed, and returns its report.
async fn report(arguments: &[&str]) -> Value {
    let mut command = tokio::process::Command::from(program(&[], &[]));
    command.arg("bench").args(arguments).args(["--no-tls", "--json"]);
    let output = command.output().await.unwrap();
    let (stdout, stderr) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{stdout}\n{stderr}");
    serde_json::from_str(&stdout).unwrap()
}

/// The same for one that must lose and duplicate nothing.
async fn bench(arguments: &[&str]) -> Value {
    let report = report(arguments).await;
    assert!(report["lost"] == 0 && report["duplicated"] == 0, "{report}");
    report
}

/// Runs one short round and returns the comparison.
async fn compare(arguments: &[&str]) -> Value {
    bench(&[arguments, &["--rounds", "1"]].concat()).await["comparison"].take()
}

/// The cases in `table` that acknowledged writes and have a value at the JSON pointer `figure`.
fn measured<'a>(comparison: &'a Value, table: &str, figure: &str) -> Vec<&'a str> {
    let rows = comparison[table].as_array().unwrap().iter();
    let rows = rows.filter(|row| {
        row["acknowledged"].as_u64() > Some(0) && row.pointer(figure).and_then(Value::as_f64) > Some(0.0)
    });
    rows.map(|row| row["case"].as_str().unwrap()).collect()
}

#[tokio::test]
async fn a_cluster_is_measured_beside_etcd_and_jetstream() {
    // Both mostly wait, for processes to start and for elections.
    let (send, failover) = tokio::join!(
        compare(&["send", "--cluster", "3", "--clients", "2", "--seconds", "1"]),
        compare(&["failover", "--cluster", "3", "--clients", "6", "--rate", "100"]),
    );
    let cases = ["single", "leader", "follower", "follower_stopped", "etcd", "jetstream"];
    assert_eq!(measured(&send, "sends", "/rss_mb/0"), cases, "{send}");
    let nodes = send["sends"].as_array().unwrap().iter().map(|row| row["rss_mb"].as_array().unwrap().len());
    assert_eq!(nodes.collect::<Vec<_>>(), [1, 3, 3, 2, 3, 3], "{send}");
    assert_eq!(measured(&failover, "gaps", "/gap_ms_max"), ["kill", "transfer", "etcd", "jetstream"], "{failover}");
    assert_eq!(failover["outcomes"].as_array().unwrap().len(), 5, "{failover}");
}

#[tokio::test]
async fn a_switchover_is_measured_while_the_former_active_node_passes_clients_on() {
    let report =
        bench(&["failover", "--fault", "switchover", "--rounds", "2", "--clients", "6", "--rate", "100"]).await;
    assert_eq!(report["takeovers"], 2, "{report}");
}

#[tokio::test]
async fn growth_from_three_nodes_to_five_and_a_chain_of_replicas_are_measured() {
    let line = "grow --messages 500 --file-bytes 12000000 --clients 6 --rate 200 --seconds 1";
    let report = bench(&line.split(' ').collect::<Vec<_>>()).await;
    let growth = &report["growth"];
    for figure in [
        "/joins/0/first_answer_ms",
        "/joins/0/first_send_ms",
        "/joins/0/ready_ms",
        "/joins/1/ready_ms",
        "/phases/0/p99_ms",
        "/phases/1/rss_mb/3",
        "/phases/4/anonymous_mb/4",
        "/files/minimum_bytes",
        "/replica_lag/max_ms",
    ] {
        assert!(growth.pointer(figure).and_then(Value::as_f64) > Some(0.0), "{figure}: {growth}");
    }
    let phases = growth["phases"].as_array().unwrap().iter().map(|phase| phase["activity"].as_str().unwrap());
    assert_eq!(phases.collect::<Vec<_>>(), ["at_rest", "filling", "filling", "rebalancing", "grown"]);
    let files = &growth["files"];
    assert!(files["files"] == 12 && files["readable"] == 12, "{files}");
    assert!(files["moved_bytes"].as_u64() >= files["minimum_bytes"].as_u64(), "{files}");
}

#[tokio::test]
async fn sends_and_fan_out_are_compared_with_nats_and_mosquitto() {
    let peers = &bench(&["peers", "--rounds", "1", "--seconds", "1", "--clients", "6"]).await["peers"];
    assert_eq!(measured(&peers["pairs"], "sends", "/rate_per_s"), ["single", "no_index", "nats_core", "mosquitto"]);
    for load in ["lone", "fanout"] {
        assert_eq!(measured(&peers[load], "sends", "/p99_ms"), ["single", "nats_core", "mosquitto"]);
        assert!(peers[load]["sends"].as_array().unwrap().iter().all(|case| case["lost"] == 0), "{peers}");
    }
    assert_eq!(peers["outcomes"].as_array().unwrap().len(), 12, "{peers}");
}

#[tokio::test]
async fn a_company_plays_its_day_on_a_server_a_pair_and_a_cluster() {
    for (shape, sends) in [(&[][..], 2), (&["--pair", "yes", "--rounds", "2"], 4), (&["--cluster", "3"], 2)] {
        let report = report(&[&["company", "--people", "100", "--seconds", "2"], shape].concat()).await;
        assert_eq!(report["lost"], 0, "{report}");
        let day = &report["company"]["large"];
        let costs = day["costs"].as_array().unwrap().iter().filter(|cost| cost["bytes"].as_f64() > Some(0.0));
        let periods: Vec<_> = costs.map(|cost| &cost["period"]).filter(|period| *period != "silence").collect();
        assert_eq!(periods, ["start", "work", "announcement", "poll", "failover"], "{report}");
        assert!(report["acknowledged"] == sends && (shape.is_empty() || day["refetches"] == 0), "{report}");
    }
}
