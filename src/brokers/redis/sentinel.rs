//! Finds the primary through Redis Sentinel, and leaves it after a failover.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::join_all;
use holdfast_core::broker::Broker;
use redis::{RedisConnectionInfo, Value, cmd};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::{Client, Stream, account};
use crate::{CONNECT_MAX, Problem, Purpose, Result, main_cause, problem, servers_down};

/// How often each Sentinel is asked for the primary.
const POLL: Duration = Duration::from_secs(1);
/// How long the replicas may take to acknowledge events, in milliseconds.
const REPLICATION_MS_MAX: u64 = 10_000;

/// What one Sentinel knows.
#[derive(Clone)]
struct Report {
    /// The URL of the primary.
    primary: String,
    /// Rises with each failover.
    epoch: usize,
    /// All Sentinels that it has seen, including itself.
    sentinels: usize,
    quorum: usize,
    /// It is promoting a replica, and still names the old primary.
    is_promoting: bool,
}

async fn sign_in(broker: &Broker, url: &str) -> Result<Client> {
    let options = broker.options();
    let account = account(&options.sentinel_username, options.sentinel_password.as_ref(), 0);
    Client::connect_to(broker, url, &account).await.map_err(|error| match error.code {
        "broker_password" => problem(
            "broker_sentinel",
            format!("{url} has refused the sign-in: check the Sentinel username and password"),
        ),
        _ => error,
    })
}

async fn ask(sentinel: &Client, broker: &Broker) -> Result<Report> {
    let name = broker.options().sentinel_master;
    let requests = async {
        let state: BTreeMap<String, String> = sentinel.query(cmd("SENTINEL").arg("MASTER").arg(&name)).await?;
        // During a failover, only this command names the promoted replica.
        let address: (String, u16) = sentinel.query(cmd("SENTINEL").arg("GET-MASTER-ADDR-BY-NAME").arg(&name)).await?;
        Ok((state, address))
    };
    let answer =
        timeout(CONNECT_MAX, requests).await.map_err(|_| problem("broker_address", "a Sentinel does not answer"))?;
    let (state, (host, port)) = answer.map_err(|error: Problem| match error.code {
        "broker_sentinel" => problem(error.code, "this is not a Sentinel: give the Sentinels' URLs, or no master name"),
        _ if error.detail.contains("No such master") => {
            problem("broker_sentinel", format!("no master is named {name}"))
        }
        _ => error,
    })?;
    let number = |field: &str| state.get(field).and_then(|text| text.parse::<usize>().ok()).unwrap_or(0);
    let host = if host.contains(':') { format!("[{host}]") } else { host };
    Ok(Report {
        primary: format!("{}://{host}:{port}", broker.url.split(':').next().unwrap_or_default()),
        epoch: number("config-epoch"),
        sentinels: number("num-other-sentinels").saturating_add(1),
        quorum: number("quorum"),
        is_promoting: state.get("failover-state").is_some_and(|step| step == "wait_promotion"),
    })
}

async fn ask_once(broker: &Broker, url: &str) -> Result<Report> {
    ask(&sign_in(broker, url).await?, broker).await.map_err(|error| error.at(url))
}

/// Ends when a Sentinel names a newer primary. The old one may hang, or accept writes that it will lose.
async fn until_failover(broker: Broker, url: String, known: Report) {
    loop {
        sleep(POLL).await;
        let Ok(sentinel) = sign_in(&broker, &url).await else { continue };
        while let Ok(report) = ask(&sentinel, &broker).await {
            if report.epoch > known.epoch && report.primary != known.primary {
                return;
            }
            sleep(POLL).await;
        }
    }
}

/// Connects to the primary of the newest epoch, because a Sentinel that is cut off still names the old one.
pub(super) async fn connect(broker: &Broker, account: &RedisConnectionInfo) -> Result<Client> {
    let (mut reports, mut errors) = (Vec::new(), Vec::new());
    let attempts = Vec::from_iter(broker.urls().map(|url| ask_once(broker, url)));
    for answer in join_all(attempts).await {
        match answer {
            Ok(report) => reports.push(report),
            Err(error) => errors.push(error),
        }
    }
    let Some(newest) = reports.iter().max_by_key(|report| report.epoch) else { return Err(main_cause(errors)) };
    if reports.iter().any(|report| report.epoch == newest.epoch && report.is_promoting) {
        return Err(problem("broker_sentinel", "a failover is under way"));
    }
    if reports.iter().any(|report| report.epoch == newest.epoch && report.primary != newest.primary) {
        return Err(problem(
            "broker_sentinel",
            "the Sentinels name different primaries: give each the same `sentinel monitor`",
        ));
    }
    let mut client = Client::connect_to(broker, &newest.primary, account).await?;
    let mut tasks = std::mem::take(&mut client.tasks);
    for url in broker.urls() {
        tasks.spawn(until_failover(broker.clone(), url.to_owned(), newest.clone()).boxed());
    }
    client.tasks = JoinSet::from_iter([async move { drop(tasks.join_next().await) }]);
    let replicas = client.count_replicas().await?;
    client.replicas = Some(replicas);
    client.sentinel_warnings = warnings(broker, newest, replicas).chain(servers_down(&errors)).collect();
    Ok(client)
}

fn warnings(broker: &Broker, report: &Report, replicas: usize) -> impl Iterator<Item = Problem> {
    let is_fragile = report.sentinels < 3 || report.quorum >= report.sentinels;
    let found = [
        (replicas == 0, "broker_not_replicated", "the primary has no replica that could take over"),
        (
            is_fragile,
            "broker_sentinel_quorum",
            "the loss of one Sentinel prevents a failover: run three with a quorum of 2",
        ),
        (
            broker.urls().count() == 1,
            "broker_single_url",
            "give the URL of each Sentinel, unless this name leads to all",
        ),
    ];
    found.into_iter().filter(|(applies, ..)| *applies).map(|(_, code, detail)| problem(code, detail))
}

impl Client {
    /// The replicas that are online. Fails unless this server is a primary.
    async fn count_replicas(&self) -> Result<usize> {
        match &self.query::<Vec<Value>>(&cmd("ROLE")).await?[..] {
            [Value::BulkString(role), _, Value::Array(replicas)] if role == b"master" => Ok(replicas.len()),
            _ => Err(problem(
                "broker_sentinel",
                "the Sentinels name a server that is not a primary: a failover may be under way",
            )),
        }
    }

    /// Waits until this many replicas have all writes of this connection.
    pub(super) async fn wait_for(&self, replicas: usize) -> Result<()> {
        if replicas > 0 && self.query::<usize>(cmd("WAIT").arg(replicas).arg(REPLICATION_MS_MAX)).await? < replicas {
            return Err(problem("broker_not_replicated", "a replica of the primary has not acknowledged the events"));
        }
        Ok(())
    }
}

impl Stream<'_> {
    /// The replicas that must acknowledge a write. Redis replicates asynchronously, any replica may be promoted, and the feed has no
    /// receipts that would reveal a loss. A replica that has left may be the new primary.
    pub(super) async fn replicas_needed(&self) -> Result<usize> {
        let Some(before) = self.client.replicas.filter(|_| self.purpose == Purpose::Feed) else { return Ok(0) };
        match self.client.count_replicas().await? {
            0 => Err(problem("broker_not_replicated", "the feed waits until the primary has a replica")),
            now if now != before => Err(problem("broker_not_replicated", "the replicas of the primary have changed")),
            now => Ok(now),
        }
    }
}
