//! The files of a cluster that grows: uploaded and sent, followed on the nodes' disks, and read back.
//!
//! The nodes have no cache, so a surplus copy from an upload cannot stand in for one that has to move. A copy stays on a
//! disk for longer than the time between two looks, so every arrival is seen, also a repeated one.

use std::io::Read as _;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::future::try_join_all;
use holdfast_base::blobs::BlobHash;
use hyper::Method;
use serde_json::json;

use crate::archive::Noise;
use crate::client::{Call, Http, text};
use crate::crew::joined;
use crate::error::BenchError;
use crate::growth::MoveFigures;
use crate::limits::{BENCH_DISK_LOOK_MS, BENCH_GROW_FILE_SIZE, BENCH_GROW_NODES_AFTER, BENCH_PROTECTED_SECONDS_MAX};
use crate::scan::as_number;
use crate::scenarios::{Run, cluster};
use crate::server::NewChannel;

/// A file that was sent.
pub(crate) struct File {
    pub(crate) hash: BlobHash,
    bytes: u64,
    /// Where it is downloaded.
    pub(crate) path: String,
}

/// All files.
pub(super) struct Files(Arc<[File]>);

/// Which node has which file.
pub(super) struct Disks {
    files: Arc<[File]>,
    /// The blob store of each node, also of those that have yet to join.
    stores: Vec<PathBuf>,
    /// For each store in turn, whether it had each file at the last look.
    present: Vec<bool>,
    /// The bytes that appeared from one look to the next.
    arrived_bytes: u64,
}

/// A connection to each node.
async fn connect_all(run: &mut Run<'_>) -> Result<Vec<Http>, BenchError> {
    let mut connections = Vec::new();
    for node in 0..cluster(&mut run.target)?.count() {
        connections.push(Http::connect(&run.target.nodes.endpoint_of(node)).await?);
    }
    Ok(connections)
}

/// Uploads a file and sends it in a message.
pub(crate) async fn send_file(
    http: &mut Http,
    token: &str,
    channel: u64,
    mut noise: Noise,
) -> Result<File, BenchError> {
    let mut content = Vec::new();
    noise.read_to_end(&mut content).map_err(|error| BenchError::io("make a file", &error))?;
    let (hash, bytes) = (BlobHash::of(&content), content.len() as u64);
    let (length, name) = (bytes.to_string(), format!("filename {}", data_encoding::BASE64.encode(b"noise.bin")));
    let create = Call { method: Method::POST, ..Call::get("/api/v1/files/uploads", token) };
    let created = http
        .call_bytes(&create, &[("upload-length", &length), ("upload-metadata", &name)], [].as_slice().into())
        .await?;
    let created = serde_json::from_slice(&created).unwrap_or_default();
    let upload = text(&created, "/id")?;
    let path = format!("{}/{upload}", create.path);
    let headers = [("upload-offset", "0"), ("content-type", "application/offset+octet-stream")];
    http.call_bytes(&Call { method: Method::PATCH, ..Call::get(&path, token) }, &headers, content.into()).await?;

    let path = format!("/api/v1/channels/{channel}/messages");
    let body = json!({"client_id": uuid::Uuid::new_v4().to_string(), "body": "", "files": [upload]});
    let message = http.call(Call::post(&path, Some(token), body)).await?;
    let (seq, id) = (as_number(&message["seq"]).unwrap_or(0), text(&message, "/files/0/id")?);
    Ok(File { hash, bytes, path: format!("{path}/{seq}/files/{id}") })
}

impl Files {
    /// Sends distinct, incompressible files of at least `bytes` in all, through all nodes.
    ///
    /// # Errors
    /// A node refused.
    pub(super) async fn upload(run: &mut Run<'_>, bytes: u64) -> Result<Self, BenchError> {
        let mut connections = connect_all(run).await?;
        let (token, count) = (&run.target.admin, bytes.div_ceil(BENCH_GROW_FILE_SIZE));
        let new = NewChannel { token, index: usize::MAX, members: &[] };
        let channel = run.target.channel(&mut connections[0], &new).await?;
        let mut files = Vec::new();
        while (files.len() as u64) < count {
            let batch = connections.iter_mut().zip(files.len() as u64..count);
            let sends =
                batch.map(|(http, seed)| send_file(http, token, channel, Noise::new(seed, BENCH_GROW_FILE_SIZE)));
            files.extend(try_join_all(sends).await?);
            run.progress.say(|| format!("{} of {count} files sent", files.len()));
        }
        Ok(Self(files.into()))
    }

    /// Waits until every node has its share and nothing else.
    ///
    /// # Errors
    /// That did not happen in time.
    pub(super) async fn trimmed(&self, run: &mut Run<'_>) -> Result<Disks, BenchError> {
        let cluster = cluster(&mut run.target)?;
        let stores = (0..BENCH_GROW_NODES_AFTER).map(|node| cluster.data_of(node).join("blobs")).collect();
        let mut disks = Disks { files: self.0.clone(), stores, present: Vec::new(), arrived_bytes: 0 };
        let deadline = Instant::now() + Duration::from_secs(BENCH_PROTECTED_SECONDS_MAX);
        loop {
            let wanted = cluster.balanced(&mut run.progress).await?.copies * self.0.len();
            disks.look().await?;
            let copies = disks.present.iter().filter(|is_present| **is_present).count();
            if copies == wanted {
                return Ok(Disks { arrived_bytes: 0, ..disks });
            }
            let detail = format!("the nodes have {copies} copies of files instead of {wanted}");
            if Instant::now() > deadline {
                return Err(BenchError::Protocol { op: "wait until surplus copies are removed".to_owned(), detail });
            }
            run.progress.say(|| detail);
            tokio::time::sleep(Duration::from_millis(BENCH_DISK_LOOK_MS)).await;
        }
    }

    /// What moved, beside the least that had to, given the bytes of each node's share before and after.
    pub(super) fn figures(&self, disks: &Disks, before: &[u64], after: &[u64]) -> MoveFigures {
        let growth = |(node, after): (usize, &u64)| after.saturating_sub(before.get(node).copied().unwrap_or(0));
        MoveFigures {
            files: self.0.len() as u64,
            bytes: self.0.iter().map(|file| file.bytes).sum(),
            moved_bytes: disks.arrived_bytes,
            minimum_bytes: after.iter().enumerate().map(growth).sum(),
            readable: 0,
        }
    }

    /// Downloads every file, through each node in turn, and returns how many are unchanged. Any other is an error of the run.
    ///
    /// # Errors
    /// A node could not be reached.
    pub(super) async fn read_back(&self, run: &mut Run<'_>) -> Result<u64, BenchError> {
        let mut connections = connect_all(run).await?;
        let (token, count, mut readable) = (&run.target.admin, self.0.len() as u64, 0);
        for batch in self.0.chunks(connections.len()) {
            let reads = connections.iter_mut().zip(batch).map(async |(http, file)| {
                let (status, _, content) = http.exchange(&Call::get(&file.path, token)).await?;
                Ok::<_, BenchError>(u64::from(status.is_success() && BlobHash::of(&content) == file.hash))
            });
            readable += try_join_all(reads).await?.into_iter().sum::<u64>();
            run.progress.say(|| format!("{readable} of {count} files read back"));
        }
        if readable < count {
            run.report.add_error(format!("{} of {count} files are unreadable or changed", count - readable));
        }
        Ok(readable)
    }
}

impl Disks {
    /// Looks at all disks once, on another thread, so that the load is not held up.
    ///
    /// # Errors
    /// That thread failed.
    pub(super) async fn look(&mut self) -> Result<(), BenchError> {
        let (files, stores) = (self.files.clone(), self.stores.clone());
        let looking = tokio::task::spawn_blocking(move || {
            let names: Vec<String> = files.iter().map(|file| file.hash.to_string()).collect();
            let has = |store: &PathBuf, name: &String| store.join(&name[..2]).join(&name[2..4]).join(name).exists();
            Ok(stores.iter().flat_map(|store| names.iter().map(move |name| has(store, name))).collect())
        });
        let present: Vec<bool> = joined(looking.await)?;
        let changes = self.present.iter().zip(&present).zip(self.files.iter().cycle());
        self.arrived_bytes += changes.filter(|((was, is), _)| !**was && **is).map(|(_, file)| file.bytes).sum::<u64>();
        self.present = present;
        Ok(())
    }

    /// Keeps looking, until it is dropped or fails.
    pub(super) async fn watch(&mut self) -> BenchError {
        loop {
            tokio::time::sleep(Duration::from_millis(BENCH_DISK_LOOK_MS)).await;
            if let Err(error) = self.look().await {
                return error;
            }
        }
    }
}
