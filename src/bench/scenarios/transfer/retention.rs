//! Imported history expires and is scrubbed while others write.

use std::ffi::OsStr;

use holdfast_base::clock::TEST_OFFSET_VARIABLE;
use serde_json::Value;

use super::{Stage, check_count};
use crate::limits::{BENCH_TRANSFER_DISK_BYTES, BENCH_TRANSFER_MESSAGES};
use crate::progress::Progress;
use crate::retention::RetentionFigures;
use crate::scenarios::{Run, check_room};
use crate::server::{Scratch, Server, Target, own_launch};
use crate::{BenchError, BenchOptions, BenchReport, machine};

/// The server's clock skips the notice period of the policy.
const SKIPPED_DAYS: &str = "8";

pub(in crate::scenarios) async fn run(options: &BenchOptions) -> Result<BenchReport, BenchError> {
    let (messages, scratch) = (options.messages.unwrap_or(BENCH_TRANSFER_MESSAGES), Scratch::new()?);
    check_room(messages * BENCH_TRANSFER_DISK_BYTES)?;
    let (data, clock) = (scratch.path().join("data"), scratch.path().join("clock"));
    let mut launch = own_launch(options, &data)?;
    launch.env.push((TEST_OFFSET_VARIABLE.to_owned(), clock.display().to_string()));
    let target = Target::on_server(Server::launch(launch, data.clone())?, false).await?;
    let mut run = Run::on(options, target, Progress::stderr());
    let mut stage = Stage::new(&mut run, messages).await?;
    stage.import(&mut run).await?;
    for target in ["channels", "direct"] {
        let request =
            retention(&stage, &mut run, &["set", target, "--delete-after", "30", "--reason", "Benchmark"]).await?;
        retention(&stage, &mut run, &["approve", request["approval"]["id"].as_str().unwrap_or_default()]).await?;
    }
    std::fs::write(&clock, SKIPPED_DAYS).map_err(BenchError::on_path("write", &clock))?;

    let data_mb = || machine::allocated_bytes(&data) as f64 / 1e6;
    let (rest, before_mb) = (stage.rest(&mut run).await?, data_mb());
    let (expiry, status) =
        stage.measure(&mut run, async |run| retention(&stage, run, &["run", "--confirm"]).await).await?;
    check_count(&mut run, "expired messages", &status["purged_messages"], messages..=messages);
    let (scrub, status) =
        stage.measure(&mut run, async |run| retention(&stage, run, &["scrub", "--wait"]).await).await?;
    if status["nodes"][0]["state"] != "clean" {
        run.report.add_error(format!("the scrub has not finished: {status}"));
    }
    run.report.retention = Some(RetentionFigures { messages, rest, expiry, scrub, data_mb: [before_mb, data_mb()] });
    stage.verify(&mut run).await?;
    Ok(run.finish().await)
}

async fn retention(stage: &Stage, run: &mut Run<'_>, arguments: &[&str]) -> Result<Value, BenchError> {
    stage.command(run, "retention", &arguments.iter().map(OsStr::new).collect::<Vec<_>>()).await
}
