//! A cluster on a simulated network and clock, with the program's own code from the links up to the node.
//!
//! A seed fixes the faults, the load, the network's delays and the election timeouts; a failure prints its trace.
//! `HOLDFAST_SIM_FAULTS=n` runs at least so many faults: `make sim-cluster`.

mod faults;
mod history;
mod node;
mod rig;
mod traps;

use rig::Rig;

/// Faults in one run.
const FAULTS_PER_RUN: u64 = 20;

fn random_faults(voters: usize) {
    let number = |name: &str| std::env::var(name).ok().and_then(|text| text.parse::<u64>().ok());
    // Half of them with three nodes, half with five.
    let runs = number("HOLDFAST_SIM_FAULTS").map_or(1, |faults| faults.div_ceil(2 * FAULTS_PER_RUN));
    let first = number("HOLDFAST_SIM_SEED").unwrap_or(1);
    for seed in first..first + runs {
        let mut rig = Rig::start(seed, voters, None);
        let kinds = faults::run(&mut rig, FAULTS_PER_RUN);
        eprintln!("{voters} nodes, seed {seed}: {}; {kinds:?}", rig.assert_sound());
    }
}

#[test]
fn three_nodes_lose_and_double_nothing_under_random_faults() {
    random_faults(3);
}

#[test]
fn five_nodes_lose_and_double_nothing_under_random_faults() {
    random_faults(5);
}
