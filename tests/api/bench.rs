//! The load generator against a server that fails under it, and whole runs that back up and restore, search, and abuse the server.

use holdfast::bench::{self, BenchOptions, Scenario, Step};
use holdfast::ops::metrics::{DURABLE_INDEX, SESSIONS};

use crate::support::server::free_port;
use crate::support::{Options, Server, Site, until};

/// Waits until all 20 clients are connected, and then until `more` further records are in the log.
async fn load(server: &Server, more: u64) {
    let api = server.api();
    let metric = async |name: &str| {
        let text = api.try_get("/metrics").await.ok()?.text();
        let line = text.lines().find_map(|line| line.strip_prefix(name)?.trim().parse::<f64>().ok())?;
        Some(line as u64)
    };
    // In a cluster they may be at another node.
    if !server.is_follower() {
        until("all clients are connected", async || metric(SESSIONS).await.filter(|open| *open >= 20)).await;
    }
    let from = until("the log's end is known", async || metric(DURABLE_INDEX).await).await;
    until("messages arrive", async || metric(DURABLE_INDEX).await.filter(|now| *now > from + more)).await;
}

#[tokio::test]
async fn the_load_goes_on_by_itself_when_the_server_is_killed_and_started_again() {
    // Not one of those that outgoing connections get: it must still be free after the server was killed.
    let site = Site { port: free_port(), ..Site::default() };
    let (mut server, owner) = Server::start_set_up(Options { site, ..Options::default() }).await;
    let options = BenchOptions {
        url: Some(server.url()),
        token: Some(owner.token().to_owned()),
        ca_file: Some(server.data().join("tls/ca.pem")),
        clients: Some(20),
        ..BenchOptions::new(Scenario::Send)
    };
    let (end, ended) = tokio::sync::oneshot::channel();
    let running = tokio::task::spawn_blocking(move || bench::run_until(options, Some(ended)));
    for _ in 0..2 {
        load(&server, 1_000).await;
        server.kill9();
        server.restart().await;
    }
    load(&server, 1_000).await;
    drop(end);
    let report = running.await.unwrap().unwrap();
    assert!(report.passed(), "{report}");
    // In a cluster the clients may move to another node, which the second kill does not hit.
    let reconnects = if server.is_follower() { 20..=40 } else { 40..=40 };
    assert!(reconnects.contains(&report.reconnects.unwrap()) && report.refetches == Some(0), "{report}");
    assert!(report.acknowledged.unwrap() > 2_000, "{report}");
}

#[tokio::test]
async fn a_backup_under_load_is_made_checked_and_restored() {
    let options = BenchOptions {
        program: Some(env!("CARGO_BIN_EXE_holdfast").into()),
        messages: Some(2_000),
        file_bytes: Some(3_000_000),
        clients: Some(4),
        rate: Some(200),
        seconds: Some(1),
        no_tls: true,
        ..BenchOptions::new(Scenario::Backup)
    };
    let report = tokio::task::spawn_blocking(move || bench::run(options)).await.unwrap().unwrap();
    assert!(report.passed(), "{report}");
    let figures = &report.backup;
    assert_eq!((figures.verified, figures.file_bytes), (Some(true), Some(3_000_000)), "{report}");
    // What nothing can compress is in the repository as it is, and all of it was read again.
    assert!(figures.backup_bytes > figures.file_bytes, "{report}");
    let measured = [figures.backup_mb_per_s, figures.restore_mb_per_s, figures.send_p99_ms_before, report.ready_ms];
    assert!(measured.iter().all(|figure| figure.is_some_and(|figure| figure > 0.0)), "{report}");
    assert!(report.acknowledged.unwrap() > 2_000, "{report}");
}

#[tokio::test]
async fn an_import_is_measured_as_a_ratio() {
    let options = BenchOptions {
        program: Some(env!("CARGO_BIN_EXE_holdfast").into()),
        people: Some(10),
        clients: Some(2),
        rate: Some(200),
        seconds: Some(1),
        no_tls: true,
        ..BenchOptions::new(Scenario::Import)
    };
    let report = tokio::task::spawn_blocking(move || bench::run(options)).await.unwrap().unwrap();
    let (import, sends) = (report.import.unwrap(), &report.backup);
    assert!(report.passed() && import.people == 10, "{report}");
    assert_eq!(import.p99_ratio, Some(sends.send_p99_ms_during.unwrap() / sends.send_p99_ms_before.unwrap()));
}

#[tokio::test]
async fn history_is_imported_and_exported_at_two_sizes() {
    let options = BenchOptions {
        program: Some(env!("CARGO_BIN_EXE_holdfast").into()),
        messages: Some(600),
        clients: Some(2),
        rate: Some(50),
        seconds: Some(1),
        no_tls: true,
        ..BenchOptions::new(Scenario::Transfer)
    };
    let report = tokio::task::spawn_blocking(move || bench::run(options)).await.unwrap().unwrap();
    assert!(report.passed(), "{report}");
    let sizes = report.transfer.unwrap().sizes;
    assert_eq!(sizes.map(|size| size.messages), [60, 600]);
    assert!(sizes.iter().all(|size| size.import.send_p99_ms.is_some() && size.export.peak_mb > 0.0), "{report}");
}

#[tokio::test]
async fn history_expires_and_is_scrubbed_while_others_write() {
    let options = BenchOptions {
        program: Some(env!("CARGO_BIN_EXE_holdfast").into()),
        messages: Some(600),
        clients: Some(2),
        rate: Some(50),
        seconds: Some(1),
        no_tls: true,
        ..BenchOptions::new(Scenario::Retention)
    };
    let report = tokio::task::spawn_blocking(move || bench::run(options)).await.unwrap().unwrap();
    assert!(
        report.passed() && report.retention.is_some_and(|figures| figures.expiry.send_p99_ms.is_some()),
        "{report}"
    );
}

#[tokio::test]
async fn each_screen_of_the_directory_is_measured() {
    let options = BenchOptions {
        program: Some(env!("CARGO_BIN_EXE_holdfast").into()),
        people: Some(10),
        no_tls: true,
        ..BenchOptions::new(Scenario::Directory)
    };
    let report = tokio::task::spawn_blocking(move || bench::run(options)).await.unwrap().unwrap();
    assert!(report.passed() && report.to_string().contains("open the directory"), "{report}");
    assert!(report.screens.unwrap().iter().all(|screen| 0.0 < screen.p50_ms && screen.p50_ms <= screen.max_ms));
}

#[tokio::test]
async fn the_search_is_measured_beside_a_server_without_an_index() {
    let options = BenchOptions {
        program: Some(env!("CARGO_BIN_EXE_holdfast").into()),
        messages: Some(200),
        rounds: Some(2),
        clients: Some(2),
        rate: Some(100),
        seconds: Some(1),
        no_tls: true,
        ..BenchOptions::new(Scenario::Search)
    };
    let report = tokio::task::spawn_blocking(move || bench::run(options)).await.unwrap().unwrap();
    assert!(report.passed(), "{report}");
    let figures = &report.search;
    assert!(figures.index_bytes > Some(0) && figures.found_after_ms_max > Some(0.0), "{report}");
    assert!(figures.search_cores.is_some() && figures.search_bytes.is_some(), "{report}");
}

#[tokio::test]
async fn every_kind_of_abuse_reaches_the_server_and_is_measured() {
    let options = BenchOptions {
        program: Some(env!("CARGO_BIN_EXE_holdfast").into()),
        channels: Some(3),
        clients: Some(2),
        rate: Some(20),
        seconds: Some(1),
        no_tls: true,
        ..BenchOptions::new(Scenario::Abuse)
    };
    let report = tokio::task::spawn_blocking(move || bench::run(options)).await.unwrap().unwrap();
    assert!(report.passed(), "{report}");
    let (quiet, loaded) = report.phases.as_ref().unwrap().split_first().unwrap();
    assert_eq!((quiet.name, quiet.p99_ratio, loaded.len()), ("quiet", 1.0, 10), "{report}");
    for phase in loaded {
        assert!(phase.pages > 0 && phase.p99_ratio > 0.0 && phase.growth_bytes.is_some(), "{report}");
        // A request that is refused as malformed would measure nothing.
        let of_stranger = ["invalid_webhook", "failed_sign_ins"].contains(&phase.name);
        assert_eq!((phase.requests.refused > 0, phase.requests.accepted > 0), (of_stranger, !of_stranger), "{report}");
    }
}

#[test]
fn years_of_history_are_generated_measured_kept_and_verified() {
    let folder = tempfile::tempdir().unwrap();
    let options = BenchOptions {
        program: Some(env!("CARGO_BIN_EXE_holdfast").into()),
        keep: Some(folder.path().to_owned()),
        messages: Some(1_000),
        people: Some(3),
        rounds: Some(1),
        seconds: Some(1),
        no_tls: true,
        ..BenchOptions::new(Scenario::Years)
    };
    let kept = folder.path().join("years-100");
    std::fs::create_dir(&kept).unwrap();
    assert!(bench::run(options.clone()).unwrap_err().to_string().contains("was not created by"));
    std::fs::remove_dir(&kept).expect("it is still there, and empty");

    let report = bench::run(BenchOptions { baseline: options.program.clone(), ..options.clone() }).unwrap();
    assert!(report.passed(), "{report}");
    for name in [
        "page start",
        "mentions",
        "until searchable",
        "clean stop",
        "first run",
        "time / baseline",
        "fill: time",
        "idle: CPU",
    ] {
        assert!(report.to_string().contains(name), "{name}: {report}");
    }

    // The measured sends must not be in the kept directories, and a missing message or reaction must fail the run.
    let file = kept.join("history.json");
    let history = std::fs::read_to_string(&file).unwrap();
    let history = history.replace(r#""messages":82"#, r#""messages":83"#).replace(r#"count",1"#, r#"count",2"#);
    std::fs::write(file, history).unwrap();
    let report = bench::run(BenchOptions { steps: vec![Step::Generate], ..options }).unwrap();
    assert_eq!((report.lost, report.duplicated, report.errors), (Some(1), Some(0), 1), "{report}");
    let years = report.years.unwrap();
    assert!(years.small.reused && years.large.reused && years.large.costs.is_empty());
}

#[test]
fn sends_are_also_measured_until_they_are_searchable() {
    let options = BenchOptions {
        program: Some(env!("CARGO_BIN_EXE_holdfast").into()),
        clients: Some(2),
        rate: Some(100),
        seconds: Some(1),
        ..BenchOptions::new(Scenario::Send)
    };
    let report = bench::run(options).unwrap();
    assert!(report.passed() && report.to_string().contains("until searchable"), "{report}");
    let total_cpu_us = report.searchable.unwrap().server_cpu_us * report.acknowledged.unwrap() as f64;
    assert!(total_cpu_us.round() >= (report.server_cpu_seconds.unwrap() * 1e6).round(), "{report}");
}
