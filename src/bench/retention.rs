//! The results of `retention`.

use std::fmt;

use serde::Serialize;

use crate::transfer::TransferPhase;

/// Expiry and a scrub, each while others write.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct RetentionFigures {
    /// Expired messages.
    pub messages: u64,
    /// Before them, with the history stored.
    pub rest: TransferPhase,
    /// From the request for a run until all rows are removed.
    pub expiry: TransferPhase,
    /// From the request for a scrub until the node is clean.
    pub scrub: TransferPhase,
    /// The size of the data directory before the expiry and after the scrub.
    pub data_mb: [f64; 2],
}

impl fmt::Display for RetentionFigures {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "\nphase    seconds  send p99 ms  times at rest  memory MB")?;
        for (name, phase) in [("at rest", self.rest), ("expiry", self.expiry), ("scrub", self.scrub)] {
            let (TransferPhase { seconds, peak_mb, .. }, p99) = (phase, phase.send_p99_ms.unwrap_or(f64::NAN));
            let ratio = p99 / self.rest.send_p99_ms.unwrap_or(f64::NAN);
            writeln!(f, "{name:<7} {seconds:>8.1} {p99:>12.1} {ratio:>14.1} {peak_mb:>10.0}")?;
        }
        let (messages, [before, after]) = (self.messages, self.data_mb);
        let rate = messages as f64 / self.expiry.seconds;
        writeln!(
            f,
            "{messages} messages expired, {rate:.0} a second. Data directory: {before:.0} MB before, {after:.0} MB after"
        )
    }
}
