//! `holdfast figures`: the history that the running server keeps of itself and of the other data node.

use clap::Args;
use holdfast_admin::statistics::{FigurePoint, Figures};
use holdfast_base::input::time::{machine_zone, shown};
use hyper::Method;
use jiff::Timestamp;

use super::admin_client::AdminClient;
use super::{CliError, Global, Output, now_ms, output};

/// Rows that are printed for each node: a screen shows both.
const ROWS_MAX: u64 = 24;
const HOUR_MS: u64 = 3_600_000;

/// `holdfast figures`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
Statistics are kept per minute for a day and per hour for a year. Text output
has at most 24 rows per node; --json has every data point.

Examples:
  holdfast figures --data /srv/holdfast
  holdfast figures --hours 720 --json | jq '.series[].points[-1]'")]
pub struct FiguresArgs {
    /// Show the last N hours
    #[arg(long, value_name = "N", default_value_t = 24, value_parser = clap::value_parser!(u64).range(1..=8_784))]
    pub hours: u64,
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &FiguresArgs, output: &Output) -> Result<(), CliError> {
    let now = now_ms();
    let path = format!("/api/v1/admin/figures?from_ms={}&to_ms={now}", now.saturating_sub(args.hours * HOUR_MS));
    let answer = AdminClient::new(&global.data).request_blocking(Method::GET, &path, None)?;
    let figures: Figures = serde_json::from_value(answer.clone()).map_err(CliError::failed)?;
    output.show(&answer, &text(&figures, args.hours))
}

/// A table for each node.
fn text(figures: &Figures, hours: u64) -> String {
    let row_ms = (hours * HOUR_MS / ROWS_MAX).next_multiple_of(figures.step_seconds.max(1) * 1_000);
    let mut text = String::new();
    for series in &figures.series {
        let known = series.points.iter().filter(|point| point.memory_bytes.is_some() || point.messages.is_some());
        let known: Vec<&FigurePoint> = known.collect();
        text.push_str(&format!("node {}\n", series.member));
        if known.is_empty() {
            text.push_str("no statistics yet: they are recorded once a minute\n\n");
            continue;
        }
        let heads = ["FROM", "MESSAGES", "ONLINE", "SYNC", "BEHIND", "DISK", "MEMORY", "DATA"];
        let mut rows = vec![heads.map(str::to_owned).to_vec()];
        rows.extend(known.chunk_by(|one, next| one.at_ms / row_ms == next.at_ms / row_ms).map(row));
        text.push_str(&output::table(&rows));
        text.push('\n');
    }
    text
}

/// Some points as one row: messages together, people and records behind at their most, the size of things in the end.
fn row(points: &[&FigurePoint]) -> Vec<String> {
    let most = |figure: fn(&FigurePoint) -> Option<u64>| points.iter().filter_map(|point| figure(point)).max();
    let last = |figure: fn(&FigurePoint) -> Option<u64>| points.iter().rev().find_map(|point| figure(point));
    let number = |value: Option<u64>| value.map_or_else(|| "-".to_owned(), |value| value.to_string());
    let syncs: Vec<f64> = points.iter().filter_map(|point| point.sync_ms).collect();
    let sync = if syncs.is_empty() { None } else { Some(syncs.iter().sum::<f64>() / syncs.len() as f64) };
    let at_ms = points.first().map_or(0, |point| point.at_ms);
    let disk = match (last(|point| point.disk_used_bytes), last(|point| point.disk_total_bytes)) {
        (Some(used), Some(total)) => format!("{} of {}", size(Some(used)), size(Some(total))),
        _ => "-".to_owned(),
    };
    vec![
        when(at_ms),
        number(points.iter().filter_map(|point| point.messages).reduce(u64::saturating_add)),
        number(most(|point| point.online)),
        sync.map_or_else(|| "-".to_owned(), |ms| format!("{ms:.1} ms")),
        number(most(|point| point.lag_records)),
        disk,
        size(last(|point| point.memory_bytes)),
        size(last(|point| point.data_bytes)),
    ]
}

fn when(at_ms: u64) -> String {
    let at = i64::try_from(at_ms).ok().and_then(|at_ms| Timestamp::from_millisecond(at_ms).ok());
    at.map_or_else(|| "-".to_owned(), |at| shown(at, &machine_zone()))
}

fn size(bytes: Option<u64>) -> String {
    match bytes {
        None => "-".to_owned(),
        Some(bytes) if bytes >= 10_000_000_000 => format!("{} GB", bytes / 1_000_000_000),
        Some(bytes) => format!("{} MB", bytes / 1_000_000),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_admin::statistics::FigureSeries;

    #[test]
    fn a_day_of_minutes_fits_a_screen() {
        let start = 1_795_176_000_000;
        let point = |number: u64| FigurePoint {
            at_ms: start + number * 60_000,
            messages: Some(2),
            online: Some(number % 50),
            sync_ms: Some(1.5),
            disk_used_bytes: Some(40_000_000_000),
            disk_total_bytes: Some(100_000_000_000),
            memory_bytes: Some(90_000_000),
            ..FigurePoint::default()
        };
        let series = |member, points| FigureSeries { member, points };
        let figures = Figures {
            step_seconds: 60,
            series: vec![series(1, (0..1_440).map(point).collect()), series(2, vec![FigurePoint::default()])],
        };
        let text = text(&figures, 24);
        let rows: Vec<&str> = text.lines().collect();
        assert!(rows.len() <= 3 + ROWS_MAX as usize + 3, "{text}");
        let first: Vec<&str> = rows[2].split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect();
        assert_eq!(first[1..], ["120", "49", "1.5 ms", "-", "40 GB of 100 GB", "90 MB", "-"], "{text}");
        assert!(text.contains("node 2\nno statistics yet"), "{text}");
    }
}
