//! The benchmark and the demo.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use holdfast::bench::client::{Endpoint, Trust};
use rustix::process::{Pid, Signal, kill_process};

use crate::support::http::Api;
use crate::support::people::log_in;
use crate::support::server::{free_port_range, program};

#[test]
fn the_benchmark_measures_every_figure() {
    measures(&[], 14);
}

#[test]
fn the_benchmark_measures_both_brokers_and_the_feed() {
    measures(&["--carrier", "redis,nats"], 7);
}

fn measures(flags: &[&str], figures: usize) {
    let arguments = [
        "bench",
        "sites",
        "--json",
        "--no-tls",
        "--rounds",
        "1",
        "--seconds",
        "1",
        "--clients",
        "4",
        "--messages",
        "2000",
    ];
    let output = program(&[], &[]).args(arguments).args(flags).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    let outcomes = report["sites"]["outcomes"].as_array().unwrap();
    assert!(
        outcomes.len() == figures && outcomes.iter().all(|outcome| outcome["value"].as_f64() > Some(0.0)),
        "{report}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_demo_runs_two_sites_and_leaves_nothing_behind() {
    let is_free = |port: u16| std::net::TcpListener::bind(("127.0.0.1", port)).is_ok();
    let base = free_port_range(4);
    let scratch = tempfile::tempdir().unwrap();
    let mut command = std::process::Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/packaging/demo-sites.sh"));
    command.args([env!("CARGO_BIN_EXE_holdfast"), &base.to_string()]).env("TMPDIR", scratch.path());
    let mut demo = command.stdout(Stdio::piped()).spawn().unwrap();
    let lines = BufReader::new(demo.stdout.as_mut().unwrap()).lines().map(Result::unwrap);
    let printed: Vec<String> = lines.take_while(|line| !line.starts_with("Ctrl-C")).collect();
    let password = printed.iter().find_map(|line| line.trim().strip_prefix("password")).unwrap().trim();
    let second = Api::new(Endpoint::new(&format!("http://127.0.0.1:{}", base + 1), &Trust::AnyCertificate).unwrap());
    let signed_in = log_in(&second, "demo", password).await;
    kill_process(Pid::from_child(&demo), Signal::INT).unwrap();
    demo.wait().unwrap();
    signed_in.expect(200);
    assert!((base..base + 4).all(is_free), "a site still runs");
    assert_eq!(std::fs::read_dir(scratch.path()).unwrap().count(), 0);
}
