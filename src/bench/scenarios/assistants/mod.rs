//! Assistants with a scripted model: the time that the server adds to an answer, and what a hanging model costs the chat.

mod answers;
mod model;
mod setup;

use std::time::Duration;

use super::search::{Index, start_anew};
use super::{Run, send};
use crate::assistants::{AssistantFigures, SendRounds};
use crate::client::Call;
use crate::limits::{
    BENCH_ASKERS, BENCH_COMPARISON_ROUNDS, BENCH_MODEL_CONCURRENCY, BENCH_QUESTION_SECONDS_MAX, BENCH_QUESTIONS,
    BENCH_STATUS_MS,
};
use crate::server::{Person, Target};
use crate::text::Picker;
use crate::{BenchError, BenchOptions, BenchReport, machine};
use model::Model;

pub(super) async fn run(options: &BenchOptions) -> Result<BenchReport, BenchError> {
    let mut figures = AssistantFigures::default();
    let mut run = Run::start(options).await?;
    let mut report = run.report.clone();
    Box::pin(answers::measure(&mut run, &mut figures)).await?;
    report.messages = run.report.messages;
    report.add_part("answers", run.finish().await);
    let mut order = [false, true];
    for _ in 0..options.rounds.unwrap_or(BENCH_COMPARISON_ROUNDS) {
        for is_hanging in order {
            let mut run = Run::start(options).await?;
            let askers = run.target.people(BENCH_ASKERS, &mut run.progress).await?;
            // Otherwise the memory that the password hashes leave free would hide the growth.
            start_anew(&mut run, &askers[0].token, Index::Kept).await?;
            setup::warm_up(&run.target, &askers).await?;
            if is_hanging {
                Box::pin(send_while_hanging(&mut run, &askers, &mut figures)).await?;
            } else {
                measure_sends(&mut run, &mut figures.without_ai).await?;
            }
            report.add_part(if is_hanging { "hanging model" } else { "without AI" }, run.finish().await);
        }
        order.reverse();
    }
    figures.judge();
    report.assistants = Some(figures);
    Ok(report)
}

async fn measure_sends(run: &mut Run<'_>, rounds: &mut SendRounds) -> Result<(), BenchError> {
    Box::pin(send::run(run, None)).await?;
    rounds.rates_per_s.extend(run.report.rate_per_s);
    rounds.rss_mb.extend(run.report.server_rss_bytes.map(|bytes| bytes as f64 / 1e6));
    Ok(())
}

async fn send_while_hanging(
    run: &mut Run<'_>,
    askers: &[Person],
    figures: &mut AssistantFigures,
) -> Result<(), BenchError> {
    let own_mb = |target: &Target| target.pid().and_then(machine::own_bytes).map(|bytes| bytes as f64 / 1e6);
    let (before, model) = (own_mb(&run.target), Model::start().await?);
    let conversations = setup::connect(&run.target, &model, askers).await?;
    let (mut http, mut picker) = (run.target.http().await?, Picker::new(2));
    for conversation in conversations.iter().cycle().take(BENCH_QUESTIONS) {
        conversation.ask(&mut http, &mut picker).await?;
    }
    let mut hanging = Vec::new();
    while hanging.len() < BENCH_MODEL_CONCURRENCY {
        hanging.push(in_time("wait for a request to the model", model.next_request()).await?);
    }
    in_time("queue the questions", wait_until_queued(&run.target)).await?;
    figures.growth_mb.extend(own_mb(&run.target).zip(before).map(|(after, before)| after - before));
    measure_sends(run, &mut figures.hanging).await?;
    in_time("find the questions still queued", wait_until_queued(&run.target)).await
}

/// Waits until every question is at the model or in the queue.
async fn wait_until_queued(target: &Target) -> Result<(), BenchError> {
    let mut http = target.http().await?;
    loop {
        let settings = http.call(Call::get("/api/v1/admin/ai", &target.admin)).await?;
        let count = |name: &str| settings["status"][name].as_u64().unwrap_or_default();
        if count("running") + count("waiting") == BENCH_QUESTIONS as u64 {
            return Ok(());
        }
        tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
    }
}

async fn in_time<T>(op: &str, work: impl Future<Output = Result<T, BenchError>>) -> Result<T, BenchError> {
    let done = tokio::time::timeout(Duration::from_secs(BENCH_QUESTION_SECONDS_MAX), work).await;
    done.map_err(|_| unexpected(op, format!("not done after {BENCH_QUESTION_SECONDS_MAX} s")))?
}

fn unexpected(op: &str, detail: impl Into<String>) -> BenchError {
    BenchError::Protocol { op: op.to_owned(), detail: detail.into() }
}
