//! Whether the process that greets is the node that it says it is. Raft is safe only while a voter remembers what it has acknowledged,
//! so a node whose disk was wiped, rolled back or cloned must not take part. Pure.

use crate::wire::{Greeting, Position, Rejection};

/// What this node remembers of another since its own start.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Remembered {
    /// The count of starts and the nonce of the process that was accepted last.
    process: Option<(u64, u64)>,
    /// The last record that it has reported as applied: no truncation ever reaches it.
    pub(crate) applied: Position,
}

impl Remembered {
    /// Accepts a greeting or says why not. `is_answering`: the process that was accepted last still responds.
    pub(crate) fn judge(&mut self, greeting: &Greeting, is_answering: bool) -> Result<(), Rejection> {
        // A node whose diverged log was replaced may have fewer records, but of a later term.
        let is_shorter = greeting.last_index < self.applied.index && greeting.last_epoch <= self.applied.epoch;
        match self.process {
            Some((_, nonce)) if nonce == greeting.nonce => return Ok(()),
            Some(_) if is_answering => return Err(Rejection { rolled_back: false }),
            Some((starts, _)) if greeting.starts <= starts || is_shorter => {
                return Err(Rejection { rolled_back: true });
            }
            _ => {}
        }
        self.process = Some((greeting.starts, greeting.nonce));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_restart_is_accepted_but_no_clone_and_no_older_disk() {
        let greeting = |starts, nonce, last_index| Greeting { starts, nonce, last_index, ..Greeting::default() };
        let mut known = Remembered::default();
        assert_eq!(known.judge(&greeting(4, 1, 100), false), Ok(()));
        known.applied.index = 90;
        assert_eq!(known.judge(&greeting(4, 1, 95), true), Ok(()), "the same process, after a truncation");
        assert_eq!(known.judge(&greeting(5, 2, 100), true), Err(Rejection { rolled_back: false }));
        assert_eq!(known.judge(&greeting(4, 2, 100), false), Err(Rejection { rolled_back: true }), "an older vote");
        assert_eq!(known.judge(&greeting(5, 2, 89), false), Err(Rejection { rolled_back: true }), "a shorter log");
        assert_eq!(known.judge(&greeting(5, 2, 90), false), Ok(()));
        assert_eq!(known.judge(&greeting(4, 1, 100), false), Err(Rejection { rolled_back: true }));
        assert_eq!(known.judge(&Greeting { last_epoch: 1, ..greeting(6, 3, 80) }, false), Ok(()), "a replaced log");
    }
}
