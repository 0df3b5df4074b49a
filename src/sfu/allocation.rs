//! Bit rates, and how a receiver's bandwidth is divided among cameras.

use std::time::Instant;

/// The time constant of a [`Meter`]. It spreads a keyframe over so long.
const METER_SECONDS: f32 = 2.0;

/// A moving average of a stream's bit rate.
#[derive(Clone, Copy, Default)]
pub(crate) struct Meter {
    bps: f32,
    pub(crate) last: Option<Instant>,
}

impl Meter {
    pub(crate) fn bps(self, now: Instant) -> u64 {
        self.last
            .map_or(0.0, |last| self.bps * (-now.saturating_duration_since(last).as_secs_f32() / METER_SECONDS).exp())
            as u64
    }

    pub(crate) fn add(&mut self, bytes: usize, now: Instant) {
        *self = Self { bps: self.bps(now) as f32 + (bytes * 8) as f32 / METER_SECONDS, last: Some(now) };
    }
}

/// A camera that a receiver wants.
pub(crate) struct Demand {
    /// The rates of its layers, the lowest first.
    pub(crate) bps: Vec<u64>,
    /// The layer that the receiver has.
    pub(crate) current: Option<usize>,
}

/// The layer of each camera: first the lowest for as many as possible, then the higher one, both in the given order.
/// A step up needs a fifth more than it costs, so that it does not flap.
pub(crate) fn allocate(mut budget_bps: u64, demands: &[Demand], may_raise: bool) -> Vec<Option<usize>> {
    let mut layers = vec![None; demands.len()];
    for layer in 0..2_usize {
        for (chosen, demand) in layers.iter_mut().zip(demands).filter(|(chosen, _)| **chosen == layer.checked_sub(1)) {
            let Some(&bps) = demand.bps.get(layer) else { continue };
            let available = budget_bps + chosen.map_or(0, |lower| demand.bps[lower]);
            if if demand.current >= Some(layer) { bps <= available } else { may_raise && bps + bps / 5 <= available } {
                (budget_bps, *chosen) = (available - bps, Some(layer));
            }
        }
    }
    layers
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_camera_gets_a_picture_before_any_gets_a_better_one() {
        let two = |budget, current, may_raise| {
            allocate(budget, &[(); 2].map(|()| Demand { bps: vec![100, 500], current }), may_raise)
        };
        assert_eq!(two(50, None, true), [None, None]);
        assert_eq!(two(150, None, true), [Some(0), None]);
        assert_eq!(two(650, None, true), [Some(0), Some(0)]);
        assert_eq!(two(650, Some(1), true), [Some(1), Some(0)], "keeping a layer needs no margin");
        assert_eq!(two(2_000, None, true), [Some(1), Some(1)]);
        assert_eq!(two(2_000, Some(0), false), [Some(0), Some(0)]);
        assert_eq!(allocate(2_000, &[Demand { bps: vec![300], current: None }], true), [Some(0)]);
    }
}
