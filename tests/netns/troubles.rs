//! Troubles at random, one or two at a time: killed and paused processes, cut links, disks that are full or do not answer, a witness
//! that cannot write. After each the pair is protected again by itself; in the end nothing acknowledged is lost or there twice.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::rc::Rc;
use std::time::{Duration, Instant};

use rustix::process::Signal;

use crate::netns::disk::{Freezable, Thawed};
use crate::netns::lan::{Lan, Place, on_a_lan};
use crate::netns::load::Load;
use crate::netns::pair::{Machine, Pair, Plan};
use crate::support::random::Random;

const DISK_MIB: u32 = 1_500;
const RESERVE_MIB: u32 = 64;

/// What goes wrong, at one of the three.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Trouble {
    Killed,
    Paused,
    /// It reaches nobody.
    Isolated,
    /// It and the next one do not reach each other.
    Parted,
    Full,
    Hangs,
}

const ALL: [Trouble; 6] =
    [Trouble::Killed, Trouble::Paused, Trouble::Isolated, Trouble::Parted, Trouble::Full, Trouble::Hangs];
const MEMBERS: [Place; 3] = [Place::A, Place::B, Place::W];

fn number(name: &str, usual: u64) -> u64 {
    std::env::var(name).ok().filter(|text| !text.is_empty()).map_or(usual, |text| text.parse().expect("a number"))
}

struct Troubled<'a> {
    lan: Rc<Lan>,
    pair: &'a Pair,
    disks: &'a [Freezable; 2],
}

impl Troubled<'_> {
    fn machine(&self, place: Place) -> &Machine {
        if place == Place::W { self.pair.w.as_ref().unwrap() } else { self.pair.node(place) }
    }

    /// The witness has no disk of its own here.
    fn disk(&self, place: Place) -> Option<&Freezable> {
        match place {
            Place::A => Some(&self.disks[0]),
            Place::B => Some(&self.disks[1]),
            _ => None,
        }
    }

    fn filler(disk: &Freezable) -> PathBuf {
        disk.path().join("somebody-elses")
    }

    fn begin(&self, (trouble, place): (Trouble, Place)) {
        let next = MEMBERS[(MEMBERS.iter().position(|one| *one == place).unwrap() + 1) % 3];
        match trouble {
            Trouble::Killed => self.machine(place).kill9(),
            Trouble::Paused => self.machine(place).signal(Signal::STOP),
            Trouble::Isolated => {
                for other in MEMBERS.into_iter().chain([Place::C]).filter(|other| *other != place) {
                    self.lan.part(place, other);
                }
            }
            Trouble::Parted => self.lan.part(place, next),
            Trouble::Full => {
                let disk = self.disk(place).unwrap();
                let stat = rustix::fs::statvfs(disk.path()).unwrap();
                let free = stat.f_bavail * stat.f_frsize;
                let file = std::fs::File::create(Self::filler(disk)).unwrap();
                let take = free.saturating_sub(u64::from(RESERVE_MIB - 10) << 20);
                rustix::fs::fallocate(&file, rustix::fs::FallocateFlags::empty(), 0, take).unwrap();
            }
            Trouble::Hangs => self.disk(place).unwrap().fsfreeze("--freeze"),
        }
    }

    fn end(&self, (trouble, place): (Trouble, Place)) {
        match trouble {
            Trouble::Killed => self.machine(place).spawn(),
            Trouble::Paused => self.machine(place).signal(Signal::CONT),
            Trouble::Isolated | Trouble::Parted => self.lan.heal(),
            Trouble::Full => std::fs::remove_file(Self::filler(self.disk(place).unwrap())).unwrap(),
            Trouble::Hangs => self.disk(place).unwrap().fsfreeze("--unfreeze"),
        }
    }

    /// One or two troubles that can stand beside each other.
    fn draw(&self, random: &mut Random) -> Vec<(Trouble, Place)> {
        let mut drawn: Vec<(Trouble, Place)> = Vec::new();
        let wanted = 1 + usize::from(random.between(0, 3) == 0);
        while drawn.len() < wanted {
            let one = (random.pick(&ALL), random.pick(&MEMBERS));
            let disk = matches!(one.0, Trouble::Full | Trouble::Hangs);
            // A frozen disk's process cannot be killed, nor its disk filled; cuts are healed together.
            let cuts = |trouble| matches!(trouble, Trouble::Isolated | Trouble::Parted);
            let fits =
                drawn.iter().all(|other| other.1 != one.1 && other.0 != one.0 && !(cuts(other.0) && cuts(one.0)));
            if fits && !(disk && self.disk(one.1).is_none()) {
                drawn.push(one);
            }
        }
        drawn
    }
}

#[test]
fn random_troubles_lose_nothing() {
    on_a_lan(async |lan| {
        let (a, b) = (Freezable::mount(DISK_MIB), Freezable::mount(DISK_MIB));
        let disks = [a, b];
        let config = format!("[storage]\ndisk_reserve_mib = {RESERVE_MIB}\ndisk_reserve_percent = 0\n");
        let places = vec![(Place::A, disks[0].path().to_owned()), (Place::B, disks[1].path().to_owned())];
        let pair = Pair::start(&lan, Plan { config, disks: places, ..Plan::default() }).await;
        // A process that waits for a frozen disk cannot even be killed.
        let _thawed = [Thawed(&disks[0]), Thawed(&disks[1])];
        let (rounds, seed) = (number("HOLDFAST_TROUBLES", 5), number("HOLDFAST_TROUBLES_SEED", 1));
        eprintln!("HOLDFAST_TROUBLES_SEED={seed} HOLDFAST_TROUBLES={rounds}");
        let mut random = Random::new(seed, 0);
        let troubled = Troubled { lan: lan.clone(), pair: &pair, disks: &disks };
        let load = Load::start(&pair, "w", &[Place::A, Place::B], 2);
        load.more(20).await;
        let mut silences: BTreeMap<Trouble, Vec<Duration>> = BTreeMap::new();
        for round in 1..=rounds {
            let drawn = troubled.draw(&mut random);
            let lasts = Duration::from_millis(random.between(300, 5_300));
            let begun = Instant::now();
            drawn.iter().for_each(|one| troubled.begin(*one));
            tokio::time::sleep(lasts).await;
            drawn.iter().rev().for_each(|one| troubled.end(*one));
            let active = pair.healed().await;
            load.more(5).await;
            let silence = load.longest_gap(begun);
            eprintln!(
                "{round}: {drawn:?} for {lasts:?}: silent for {silence:?}, {active:?} is active after {:?}",
                begun.elapsed()
            );
            if let [(trouble, _)] = drawn[..] {
                silences.entry(trouble).or_default().push(silence);
            }
        }
        for (trouble, mut all) in silences {
            all.sort();
            eprintln!("{trouble:?} alone, {} times: silent for {:?} at most", all.len(), all.last().unwrap());
        }
        let book = load.finish().await;
        pair.healed().await;
        book.check(&pair).await;
        pair.equal_at_the_end().await;
        drop(pair);
    });
}
