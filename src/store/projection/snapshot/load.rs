//! Loads a snapshot into an empty store. Worker threads verify and pack the chunks; the calling thread stores them in order.

use std::path::Path;
use std::sync::mpsc::{Receiver, sync_channel};

use data_encoding::HEXLOWER;
use holdfast_base::ops::startup::Step;
use holdfast_core::keys::Key;
use holdfast_core::view::StateHash;

use super::read::{Totals, visit_chunk};
use super::{Chunk, MANIFEST, Manifest, read_manifest};
use crate::limits::{SNAPSHOT_CHUNK_BYTES, SNAPSHOT_LOAD_BATCH_BYTES, SNAPSHOT_LOAD_THREADS_MAX};
use crate::projection::meta::Meta;
use crate::projection::open::write_meta;
use crate::projection::store::{Batch, Store};
use crate::projection::unit::{Packer, UnitKey};
use crate::projection::{Applied, Options, ProjectionError};

/// The meta row comes last: what an error or a kill leaves behind has none, and is refused by every later open.
pub(crate) fn load(store: &dyn Store, dir: &Path, options: &Options) -> Result<(), ProjectionError> {
    let (manifest, identity) = (read_manifest(dir)?, options.identity());
    if manifest.cluster != HEXLOWER.encode(&identity.cluster) {
        return Err(ProjectionError::WrongCluster { path: dir.join(MANIFEST), found: manifest.cluster });
    }
    store.set_format(manifest.format);
    let threads = std::thread::available_parallelism().map_or(1, usize::from).min(SNAPSHOT_LOAD_THREADS_MAX);
    let hash = std::thread::scope(|scope| {
        let spawn = |number| {
            let (sender, receiver) = sync_channel(1);
            let mut chunks = manifest.chunks.iter().skip(number).step_by(threads);
            let work = move || chunks.all(|chunk| sender.send(pack_chunk(dir, chunk)).is_ok());
            std::thread::Builder::new().name("snapshot-load".to_owned()).spawn_scoped(scope, work).map(|_| receiver)
        };
        let workers = (0..threads).map(spawn).collect::<Result<Vec<_>, _>>();
        let workers = workers.map_err(|error| ProjectionError::io("start a thread for", dir, &error))?;
        store_chunks(store, (dir, &manifest), &workers, options)
    })?;
    store.sync()?;
    let meta = identity.meta(Applied { index: manifest.index, epoch: manifest.epoch }, hash);
    let chain = HEXLOWER.decode(manifest.chain.as_bytes()).unwrap_or_default();
    write_meta(store, &Meta { format: meta.format.max(manifest.format), chain, ..meta })
}

/// Returns the hash of the stored rows.
fn store_chunks(
    store: &dyn Store,
    (dir, manifest): (&Path, &Manifest),
    workers: &[Receiver<Result<PackedChunk, ProjectionError>>],
    options: &Options,
) -> Result<StateHash, ProjectionError> {
    let (mut totals, mut upgrades, mut open) = (Totals::default(), StateHash::default(), Units::new()?);
    for (done, (chunk, worker)) in (1..).zip(manifest.chunks.iter().zip(workers.iter().cycle())) {
        let packed =
            worker.recv().map_err(|error| ProjectionError::Store { op: "load", cause: error.to_string() })??;
        totals.append(&dir.join(&chunk.name), packed.totals)?;
        upgrades = upgrades.plus(packed.upgrades);
        packed.head.iter().try_for_each(|(key, row)| open.push(key, row))?;
        if packed.rest.unit.is_some() {
            store.apply(std::mem::replace(&mut open, packed.rest).finish()?)?;
        }
        if done % (SNAPSHOT_LOAD_BATCH_BYTES / SNAPSHOT_CHUNK_BYTES) == 0 {
            store.sync()?;
        }
        options.report(Step::LoadSnapshot, done as u64, manifest.chunks.len() as u64);
    }
    totals.check(dir, manifest)?;
    store.apply(open.finish()?)?;
    Ok(totals.hash.plus(upgrades))
}

struct PackedChunk {
    /// The rows of its first unit, which may have begun in an earlier chunk.
    head: Vec<(Key, Vec<u8>)>,
    rest: Units,
    totals: Totals,
    /// What upgraded rows change in the state hash.
    upgrades: StateHash,
}

/// Rows of an earlier version get the bytes of the present one: those are what the running hash subtracts when such a row changes.
fn pack_chunk(dir: &Path, chunk: &Chunk) -> Result<PackedChunk, ProjectionError> {
    let (mut head, mut rest) = (Vec::new(), Units::new()?);
    let (mut upgrades, mut encoded) = (StateHash::default(), Vec::new());
    let totals = visit_chunk(dir, chunk, |key, (bytes, value)| {
        encoded.clear();
        value.append(&mut encoded);
        if encoded != bytes {
            upgrades.subtract(&key, bytes);
            upgrades.add(&key, &encoded);
        }
        if head.first().is_some_and(|(first, _)| UnitKey::of(first) != UnitKey::of(&key)) {
            return rest.push(&key, &encoded);
        }
        head.push((key, encoded.clone()));
        Ok(())
    })?;
    Ok(PackedChunk { head, rest, totals, upgrades })
}

/// Collects consecutive rows into the pairs of their units. The last unit stays open for more rows.
struct Units {
    packer: Packer,
    pairs: Vec<(Vec<u8>, Option<Vec<u8>>)>,
    unit: Option<UnitKey>,
}

impl Units {
    fn new() -> Result<Self, ProjectionError> {
        Ok(Self { packer: Packer::new()?, pairs: Vec::new(), unit: None })
    }

    fn push(&mut self, key: &Key, row: &[u8]) -> Result<(), ProjectionError> {
        let unit = UnitKey::of(key);
        if let Some(whole) = self.unit.replace(unit).filter(|before| *before != unit) {
            self.packer.put(&mut self.pairs, (whole, 0))?;
        }
        self.packer.push(unit, (UnitKey::slot(key), row));
        Ok(())
    }

    fn finish(mut self) -> Result<Batch, ProjectionError> {
        if let Some(unit) = self.unit {
            self.packer.put(&mut self.pairs, (unit, 0))?;
        }
        Ok(self.pairs.into_iter().collect())
    }
}
