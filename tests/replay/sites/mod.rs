//! Several sites on the real rules: a seeded model with faults, the broken rules that it must catch, and known traps.

mod agreement;
mod buttons;
mod disasters;
mod erasure;
mod feed;
mod history;
mod levels;
mod model;
mod oracle;
mod parts;
mod polls;
mod retention;
mod revocations;
mod security;
mod traps;
mod user_groups;
mod voice_calls;
mod world;

use std::collections::BTreeSet;

use holdfast::core::sites::mutation::{BROKEN, Mutation};

use super::payloads;
use model::{Mix, Model};

fn setting(name: &str) -> Option<u64> {
    std::env::var(name).ok()?.parse().ok()
}

fn seeds() -> std::ops::Range<u64> {
    let first = setting("HOLDFAST_SITES_FIRST").unwrap_or(0);
    first..first + setting("HOLDFAST_SITES_RUNS").unwrap_or(30)
}

/// Runs all seeds, and returns the names of the commands that were given.
fn holds(mix: Mix) -> BTreeSet<&'static str> {
    let (mut given, mut failed) = (BTreeSet::new(), Vec::new());
    for seed in seeds() {
        match std::panic::catch_unwind(|| Model::new(seed, mix).run()) {
            Ok(names) => given.extend(names),
            Err(_) => {
                eprintln!("seed {seed} failed");
                failed.push(seed);
            }
        }
    }
    assert!(failed.is_empty(), "seeds {failed:?} failed");
    given
}

#[test]
fn sites_agree_after_every_kind_of_command() {
    let given = holds(Mix::Everything);
    let missing: Vec<_> = payloads::samples().iter().map(payloads::name).filter(|name| !given.contains(name)).collect();
    assert!(missing.is_empty(), "the model never gives {missing:?}");
}

#[test]
fn sites_agree_after_contended_changes() {
    assert!(holds(Mix::Contended).contains("update_user"));
}

#[test]
fn sites_agree_after_restores_takeovers_and_rebuilds() {
    let given = holds(Mix::Disasters);
    assert!(["note_restore", "lost", "rebuild"].iter().all(|name| given.contains(name)), "{given:?}");
}

/// Each search starts at a seed that is known to find the fault, which keeps it short.
#[test]
fn the_model_catches_every_broken_rule() {
    use Mutation as M;
    let all = [
        (M::LatestWins, 0),
        (M::RawClock, 3),
        (M::EditRevives, 0),
        (M::LooseSession, 0),
        (M::ReadById, 0),
        (M::NumberOnly, 13),
        (M::TrustLeftOut, 9),
        (M::AnyOrder, 0),
        (M::OneLane, 1),
        (M::NoZone, 2),
        (M::NoSince, 2),
        (M::NoHoles, 10),
        (M::AlwaysOn, 0),
        (M::NoDigest, 16),
        (M::StaleDigest, 0),
        (M::NoFold, 0),
        (M::FoldDeletes, 0),
        (M::TrustBranch, 6),
    ];
    let fails = |seed, mutation| {
        BROKEN.set(mutation);
        std::panic::catch_unwind(|| Model::new(seed, Mix::Contended).run()).is_err()
    };
    let mut missed = Vec::new();
    for (mutation, first) in all {
        match (first..first + 100).find(|seed| fails(*seed, Some(mutation)) && !fails(*seed, None)) {
            Some(seed) => println!("{mutation:?} is caught by seed {seed}"),
            None => missed.push(mutation),
        }
    }
    assert_eq!(missed, []);
}
