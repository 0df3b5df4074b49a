//! The results of `transfer`.

use std::fmt;

use serde::Serialize;

/// A job that runs while others write.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct TransferPhase {
    /// Its duration. An import lasts until everything is searchable.
    pub seconds: f64,
    /// The p99 of sends meanwhile.
    pub send_p99_ms: Option<f64>,
    /// The peak memory of the server and the command, without mapped files.
    pub peak_mb: f64,
}

/// One size of history, on a server of its own.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct TransferSize {
    /// Imported messages.
    pub messages: u64,
    /// The p99 of sends before the import.
    pub rest_send_p99_ms: Option<f64>,
    /// The server's memory before the import.
    pub rest_mb: f64,
    /// The import.
    pub import: TransferPhase,
    /// The export.
    pub export: TransferPhase,
}

/// Both sizes, and how the cost grows.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct TransferFigures {
    /// A tenth of the messages, then all.
    pub sizes: [TransferSize; 2],
    /// The larger import's time divided by the smaller one's.
    pub import_time_ratio: f64,
    /// The same for the exports.
    pub export_time_ratio: f64,
    /// The larger size's peak memory minus the smaller one's.
    pub additional_peak_mb: f64,
}

impl TransferFigures {
    pub(crate) fn new(small: TransferSize, large: TransferSize) -> Self {
        let peak_mb = |size: TransferSize| size.import.peak_mb.max(size.export.peak_mb);
        Self {
            sizes: [small, large],
            import_time_ratio: large.import.seconds / small.import.seconds,
            export_time_ratio: large.export.seconds / small.export.seconds,
            additional_peak_mb: peak_mb(large) - peak_mb(small),
        }
    }
}

impl fmt::Display for TransferFigures {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ms = |value: Option<f64>| value.map_or_else(|| "-".to_owned(), |ms| format!("{ms:.1}"));
        writeln!(f, "\n  messages  phase    seconds  per million  send p99 ms  memory MB")?;
        for TransferSize { messages, rest_send_p99_ms, rest_mb, import, export } in self.sizes {
            writeln!(f, "{messages:>10}  at rest {:>34} {rest_mb:>10.0}", ms(rest_send_p99_ms))?;
            for (name, TransferPhase { seconds, send_p99_ms, peak_mb }) in [("import", import), ("export", export)] {
                let (per_million, p99) = (seconds * 1e6 / messages as f64, ms(send_p99_ms));
                writeln!(f, "{messages:>10}  {name:<7} {seconds:>8.1} {per_million:>12.1} {p99:>12} {peak_mb:>10.0}")?;
            }
        }
        let Self { import_time_ratio: import, export_time_ratio: export, additional_peak_mb: mb, .. } = self;
        writeln!(
            f,
            "Ten times the messages: import {import:.1} times as long, export {export:.1} times, peak memory {mb:+.0} MB"
        )
    }
}
