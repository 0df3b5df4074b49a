//! Calls: joining, failover, many calls beside Janus, and a slow downlink. Each part has its own servers.

mod bandwidth;
mod failover;
mod janus;
mod join;
mod load;
mod period;
mod room;

use super::Run;
use crate::calls::Part;
use crate::calls::figures::CallFigures;
use crate::machine::Machine;
use crate::{BenchError, BenchOptions, BenchReport};

pub(super) async fn run(options: &BenchOptions) -> BenchReport {
    let machine = Machine::here(Some(&std::env::temp_dir()));
    let mut report = BenchReport::new(options.scenario.name().to_owned(), machine, options.to_json());
    let mut figures = CallFigures::default();
    for (name, part) in
        Part::ALL.into_iter().filter(|(_, part)| options.parts.is_empty() || options.parts.contains(part))
    {
        match Box::pin(measure(options, part, &mut figures)).await {
            Ok(Some(counts)) => report.add_part(name, counts),
            Ok(None) => {}
            Err(error) => report.add_error(format!("{name}: {error}")),
        }
    }
    for (name, load) in figures.loads().filter(|(_, load)| !load.is_complete()) {
        report.add_error(format!("{name} delivered only {:.1} % of the speech", load.delivered * 100.0));
    }
    figures.judge();
    report.calls = Some(figures);
    report
}

/// Runs one part, and returns the counts and errors of its Holdfast servers.
async fn measure(
    options: &BenchOptions,
    part: Part,
    figures: &mut CallFigures,
) -> Result<Option<BenchReport>, BenchError> {
    if part == Part::Janus {
        return Box::pin(janus::measure(options, figures)).await.map(|()| None);
    }
    let options = BenchOptions {
        pair: matches!(part, Part::Pair | Part::NoWitness),
        witness: part != Part::NoWitness,
        cluster: (part == Part::Cluster).then_some(failover::CLUSTER_NODES),
        ..options.clone()
    };
    let mut run = Run::start(&options).await?;
    room::enable_calls(&run.target).await?;
    match part {
        Part::Join => Box::pin(join::measure(&mut run, figures)).await?,
        Part::Load => Box::pin(load::measure(&mut run, figures)).await?,
        Part::Bandwidth => Box::pin(bandwidth::measure(&mut run, figures)).await?,
        _ => Box::pin(failover::measure(&mut run, part, figures)).await?,
    }
    Ok(Some(run.finish().await))
}
