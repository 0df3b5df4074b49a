//! The cost of a snapshot, a restore and the fill of a standby. Each copy must then serve the whole history.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::mix::FILE_BYTES;
use super::{Aged, launch_server, patience};
use crate::archive::{differences, printed};
use crate::client::{Call, text};
use crate::error::BenchError;
use crate::limits::BENCH_STATUS_MS;
use crate::meter::Meter;
use crate::pair::{Place, environment};
use crate::process::Launch;
use crate::scan::as_number;
use crate::scenarios::backup::{Jobs, backup_name, finish_restore, read_manifest, start_restore};
use crate::server::{Scratch, Server, own_launch, serve_args};
use crate::years::{Cost, FILL, RESTORE};

/// A full backup, which is removed when this is dropped.
pub(super) struct Backup {
    repository: Scratch,
    manifest: Value,
    /// Up to the end of its snapshot, and in total.
    pub(super) costs: [Cost; 2],
}

impl Aged<'_> {
    /// Makes a full backup, which is the API's way to take a snapshot.
    pub(super) async fn back_up(&mut self) -> Result<Backup, BenchError> {
        let (repository, mut jobs) = (Scratch::below(self.scratch.path())?, Jobs::new(&self.run).await?);
        jobs.add_target(repository.path()).await?;
        let (mut meter, progress) = (self.meter()?, &mut self.run.progress);
        let path = jobs.begin(json!({"kind": "backup", "full": true})).await?;
        meter.during(async || jobs.wait(&path, &["storing", "verifying", "finishing"], progress).await).await?;
        let snapshot = meter.cost("snapshot", 1);
        let job = meter.during(async || jobs.wait(&path, &[], progress).await).await?;
        let costs = [snapshot, meter.cost("full backup", 1)];
        let manifest = read_manifest(repository.path(), backup_name(&job)?)?;
        if let Some(damage) = jobs.verify(progress).await? {
            self.run.report.add_error(damage);
        }
        jobs.remove_target().await?;
        Ok(Backup { repository, manifest, costs })
    }

    pub(super) async fn measure_restore(&mut self, backup: &Backup) -> Result<(), BenchError> {
        self.server()?.end().await?;
        let (options, (_folder, data)) = (self.run.options, self.second_directory()?);
        let mut process = start_restore(options, backup.repository.path(), &data)?;
        let mut meter = Meter::from_launch(process.pid());
        let report = meter.during(async || finish_restore(&mut process, &mut self.run.progress).await).await?;
        self.record(meter.cost(RESTORE, 1));
        for difference in differences(&backup.manifest, &report, (self.history.files, self.history.files * FILE_BYTES))
        {
            self.run.report.add_error(difference);
        }
        let mut restored = launch_server(own_launch(options, &data)?, &data, self.history.messages)?;
        let mut meter = Meter::from_launch(restored.pid());
        self.run.target.nodes.moved(&meter.during(async || restored.ready().await).await?)?;
        self.record(meter.cost("start after a restore", 1));
        let people = self.history.sign_in(&self.run).await?;
        self.history.verify(&mut self.run, &people).await?;
        drop(restored);
        self.start(own_launch(options, &self.data)?).await.map(drop)
    }

    /// Leaves the server as a standby, so this is the last step.
    pub(super) async fn measure_fill(&mut self) -> Result<(), BenchError> {
        let (places, (_folder, data)) = (Place::free(2)?, self.second_directory()?);
        let (first, second) = (self.member(places[0], &self.data)?, self.member(places[1], &data)?);
        self.restart(first.clone()).await?;
        let invite =
            Call::post("/api/v1/admin/pair/invitations", Some(&self.run.target.admin), json!({"kind": "standby"}));
        let invited = self.run.target.http().await?.call(invite).await?;
        run_command(&second, &["pair", "join", text(&invited, "/invitation")?, "--yes"], &data).await?;
        let mut standby = launch_server(second, &data, self.history.messages)?;
        let (mut sender, mut receiver) = (self.meter()?, Meter::from_launch(standby.pid()));
        sender.during(async || receiver.during(async || self.until_filled(&mut standby).await).await).await?;
        self.record(sender.cost("fill: active", 1));
        self.record(receiver.cost(FILL, 1));
        run_command(&first, &["switchover"], &self.data).await?;
        self.run.target.nodes.moved(&standby.ready().await?)?;
        self.verify().await
    }

    fn second_directory(&self) -> Result<(Scratch, PathBuf), BenchError> {
        let folder = Scratch::below(self.scratch.path())?;
        let data = folder.path().join("data");
        Ok((folder, data))
    }

    fn member(&self, place: Place, data: &Path) -> Result<Launch, BenchError> {
        let no_tls = self.run.options.no_tls;
        let args = serve_args(data, &place.client.to_string(), no_tls);
        Ok(Launch { args, env: environment(place, no_tls), ..own_launch(self.run.options, data)? })
    }

    /// Waits until the pair is protected, and the standby has also applied what it has received.
    async fn until_filled(&mut self, standby: &mut Server) -> Result<(), BenchError> {
        let (mut http, started) = (self.run.target.http().await?, Instant::now());
        loop {
            standby.process().check_running("the standby")?;
            let pair = http.call(Call::get("/api/v1/admin/pair", &self.run.target.admin)).await?;
            if pair["status"]["protected"] == true {
                let launch = own_launch(self.run.options, standby.data())?;
                // It fails until the standby has opened its admin socket.
                let status = run_command(&launch, &["status", "--json"], standby.data()).await.unwrap_or_default();
                let applied = printed(&status).and_then(|status| as_number(&status["applied_index"]));
                if applied.is_some() && applied >= as_number(&pair["status"]["committed_index"]) {
                    return Ok(());
                }
            }
            let state = format!("after {} s: {}", started.elapsed().as_secs(), text(&pair, "/status/summary")?);
            if started.elapsed() > patience(self.history.messages) {
                return Err(standby.process().failed(format!("the standby is not filled {state}")));
            }
            self.run.progress.say(|| format!("filling a standby, {state}"));
            tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
        }
    }
}

async fn run_command(member: &Launch, args: &[&str], data: &Path) -> Result<String, BenchError> {
    let mut command = member.with_args(args);
    command.args.extend(["--data".into(), data.into()]);
    command.output().await
}
