//! The load of many calls on Janus.
//!
//! Janus never uses `lo` for media. So the benchmark runs itself again in a private network namespace, where a second interface has a
//! loopback address. Must never start Janus outside it.

use std::ffi::OsStr;
use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::Value;
use tokio::process::Command;

use super::{load, period, room};
use crate::calls::failed;
use crate::calls::figures::CallFigures;
use crate::limits::BENCH_WARMUP_MS;
use crate::progress::Progress;
use crate::reference::janus::{INTERFACE, Janus};
use crate::reference::{find_program, search_path};
use crate::server::Scratch;
use crate::{BenchError, BenchOptions};

pub(super) async fn measure(options: &BenchOptions, figures: &mut CallFigures) -> Result<(), BenchError> {
    let is_in_namespace =
        std::fs::read_to_string("/proc/net/dev").is_ok_and(|interfaces| interfaces.contains(INTERFACE));
    match find_program("Janus", ("janus", "janus"), &search_path()) {
        Ok(program) if is_in_namespace => measure_here(&program, options, figures).await?,
        Ok(_) if in_namespace("true").output().await.is_ok_and(|output| output.status.success()) => {
            measure_in_namespace(options, figures).await?;
        }
        Ok(_) => figures.notes.push("Janus was not measured: it needs unshare, ip and user namespaces".to_owned()),
        Err(missing) => figures.notes.push(missing),
    }
    Ok(())
}

/// A command that runs `program` in a new namespace, whose processes all end with it.
fn in_namespace(program: impl AsRef<OsStr>) -> Command {
    let script = format!(
        "PATH=$PATH:/usr/sbin; ip link add {INTERFACE} type veth peer name other-end; ip address add 127.0.0.2/32 dev {INTERFACE}
         echo 1 > /proc/sys/net/ipv4/conf/{INTERFACE}/route_localnet
         for name in lo other-end {INTERFACE}; do ip link set $name up; done; exec \"$0\" \"$@\""
    );
    let mut command = Command::new("unshare");
    command.args(["--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child", "sh", "-ec", &script]);
    command.arg(program).kill_on_drop(true);
    command
}

async fn measure_in_namespace(options: &BenchOptions, figures: &mut CallFigures) -> Result<(), BenchError> {
    Progress::stderr().tell("measuring Janus");
    let ((calls, participants), seconds, scratch) = (load::size(options), options.seconds(), Scratch::new()?);
    let args = format!("bench calls --json --parts janus --calls {calls} --clients {participants} --seconds {seconds}");
    let output = in_namespace(options.program()?).args(args.split(' ')).env("TMPDIR", scratch.path()).output().await;
    let output = output.map_err(failed("run unshare"))?;
    let op = "measure in a namespace";
    let mut report: Value =
        serde_json::from_slice(&output.stdout).map_err(|_| failed(op)(String::from_utf8_lossy(&output.stderr)))?;
    let load = serde_json::from_value(report["calls"]["janus"].take());
    figures.janus = Some(load.map_err(|_| failed(op)(&report["error_details"]))?);
    figures.janus_version = report["calls"]["janus_version"].as_str().map(str::to_owned);
    Ok(())
}

async fn measure_here(program: &Path, options: &BenchOptions, figures: &mut CallFigures) -> Result<(), BenchError> {
    let (count, participants) = load::size(options);
    let (mut janus, mut calls) = (Janus::start(program).await?, Vec::new());
    figures.janus_version = Some(janus.version().await?);
    for _ in 0..count {
        let (call, now) = (janus.start_call(participants).await?, Instant::now());
        room::wait_until("wait for sound", &call, || period::all_hear(&call, now)).await?;
        calls.push(call);
    }
    tokio::time::sleep(Duration::from_millis(BENCH_WARMUP_MS)).await;
    figures.janus = Some(load::measure_server(janus.pid(), &calls, options.seconds()).await?);
    Ok(())
}
