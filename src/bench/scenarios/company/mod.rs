//! A company's day, with the requests of the web client: everybody starts, works, reads an announcement, votes, rests, and returns after a
//! failover. It is played with a tenth of the people and with all, because no cost per person may grow with the company.

mod memory;
mod organisation;
pub(super) mod page;

use std::rc::Rc;
use std::time::{Duration, Instant};

use hyper::Method;
use serde_json::json;

use self::organisation::{Organisation, message};
use self::page::{Office, Page};
use super::Run;
use super::idle::source;
use crate::client::Call;
use crate::company::{Company, Cost, Day, Period};
use crate::error::BenchError;
use crate::finding::sought;
use crate::limits::{BENCH_COMPANY_PEOPLE, BENCH_COMPANY_STALL_SECONDS, BENCH_OTHER_FILES, BENCH_TRY_MS};
use crate::report::BenchReport;
use crate::server::Started;
use crate::stats::Phase;
use crate::text::Picker;
use crate::{BenchOptions, Fault, machine};

/// What somebody does.
#[derive(Clone, Copy)]
enum Act {
    Send,
    Type,
    Read,
    React,
    OpenConversation,
    LeaveOrSearch,
}

/// How often 100 people do each in a minute of work.
const WORK: [(Act, usize); 6] = [
    (Act::Send, 2),
    (Act::Type, 6),
    (Act::Read, 20),
    (Act::React, 1),
    (Act::OpenConversation, 5),
    (Act::LeaveOrSearch, 1),
];
/// Of ten people, how many read an announcement, and how many confirm it.
const READERS_OF_TEN: usize = 8;
const CONFIRMERS_OF_TEN: usize = 3;
const POLL_OPTIONS: [&str; 4] = ["Monday", "Tuesday", "Wednesday", "Thursday"];
/// The load below which the servers count as idle.
const SETTLED_CORES: f64 = 0.3;
/// After a period, the time for what the server sends at intervals: presence, read marks and counts.
const AFTERMATH: Duration = Duration::from_millis(2_500);

pub(super) async fn run(options: &BenchOptions) -> Result<BenchReport, BenchError> {
    let (people, open_files) = (options.people.unwrap_or(BENCH_COMPANY_PEOPLE), machine::raise_open_files());
    if open_files < people + BENCH_OTHER_FILES {
        let most = open_files.saturating_sub(BENCH_OTHER_FILES);
        let why =
            format!("the limit of {open_files} open files allows {most} people: lower --people, or raise `ulimit -Hn`");
        return Err(BenchError::options(why));
    }
    let (small, earlier) = Box::pin(play(options, people as usize / 10)).await?;
    let (large, mut report) = Box::pin(play(options, people as usize)).await?;
    report.add_part(&format!("{} people", small.people), earlier);
    let mut baseline = None;
    if options.baseline.is_some() {
        let older = BenchOptions { program: options.baseline.clone(), ..options.clone() };
        let (day, part) = Box::pin(play(&older, people as usize)).await?;
        report.add_part("baseline", part);
        baseline = Some(day);
    }
    report.company = Some(Company::new(small, large, baseline));
    Ok(report)
}

/// One day per round on the same servers, and their medians.
async fn play(options: &BenchOptions, people: usize) -> Result<(Day, BenchReport), BenchError> {
    let (mut run, mut days, rounds) = (Run::start(options).await?, Vec::new(), options.rounds.unwrap_or(1));
    let organisation = organisation::create(&mut run, people).await?;
    for round in 1..=rounds {
        let day = play_day(&mut run, &organisation, round).await?;
        run.progress.tell(&format!("round {round} of {rounds}: {people} people back after {:.1} s", day.back_seconds));
        days.push(day);
    }
    let mut day = Day::median(&days);
    if day.people >= memory::PEOPLE_MIN {
        day.online_bytes = with_stage(&mut run, &organisation, 0, async |stage| stage.measure_memory().await).await?;
    }
    (run.report.connections, run.report.refetches) = (Some(people as u64), Some(day.refetches));
    Ok((day, run.finish().await))
}

async fn play_day(run: &mut Run<'_>, organisation: &Organisation, round: u64) -> Result<Day, BenchError> {
    let day = with_stage(run, organisation, round, async |stage| {
        stage.play(organisation.news).await?;
        Ok(Day { refetches: stage.office.stats.refetches.get(), ..stage.day.clone() })
    })
    .await?;
    Ok(Day { send_p99_ms: run.report.p99_ms, ..day })
}

/// Runs `work` with a page for each person, and closes the pages afterwards.
async fn with_stage<T>(
    run: &mut Run<'_>,
    organisation: &Organisation,
    round: u64,
    work: impl AsyncFnOnce(&mut Stage<'_, '_>) -> Result<T, BenchError>,
) -> Result<T, BenchError> {
    let &Organisation { ref employees, general, .. } = organisation;
    let (first, nodes) = match &mut run.target.started {
        Started::Cluster(cluster) => (0, cluster.in_sync(&mut run.progress).await.map(|_| cluster.count())?),
        Started::Pair(pair) => (pair.whole(&mut run.progress).await?, 1),
        _ => (0, 1),
    };
    let is_baseline = run.options.baseline.is_some() && run.options.program == run.options.baseline;
    let office = Office::new(run.target.nodes.clone(), general, is_baseline);
    let page = |(at, employee)| Page::new(&office, employee, first + at % nodes, source(at));
    let pages = employees.iter().cloned().enumerate().map(page).collect();
    let day = Day { people: employees.len() as u64, ..Day::default() };
    let mut stage = Stage { pages, office: office.clone(), run, day, picker: Picker::new(round), general };
    let played = Box::pin(work(&mut stage)).await;
    let mut tasks = office.tasks.take();
    tasks.shutdown().await;
    let Stage { run, .. } = stage;
    run.report.count(&office.stats);
    *run.report.acknowledged.get_or_insert(0) += office.stats.acknowledged.get();
    played
}

/// A day that is being played.
struct Stage<'r, 'a> {
    run: &'r mut Run<'a>,
    office: Rc<Office>,
    pages: Vec<Rc<Page>>,
    general: u64,
    day: Day,
    picker: Picker,
}

/// The counters at the start of a period.
struct Mark {
    at: Instant,
    cpu_seconds: Vec<(u32, f64)>,
    bytes: u64,
    frames: u64,
}

impl Mark {
    /// Seconds of processor time. A process that has started since counts in full.
    fn cpu_since(&self, earlier: &Self) -> f64 {
        let before =
            |pid| earlier.cpu_seconds.iter().find(|(known, _)| *known == pid).map_or(0.0, |(_, seconds)| *seconds);
        self.cpu_seconds.iter().map(|(pid, seconds)| seconds - before(*pid)).sum()
    }
}

impl Stage<'_, '_> {
    async fn play(&mut self, news: u64) -> Result<(), BenchError> {
        let time = Duration::from_secs(self.run.options.seconds());
        self.settle().await;
        let mark = self.mark();
        self.pages.iter().for_each(Page::open);
        self.end(Period::Start, mark).await?;
        let mark = self.mark();
        self.work(time).await;
        self.end(Period::Work, mark).await?;
        let mark = self.mark();
        self.announce(news, time / 3).await?;
        self.end(Period::Announcement, mark).await?;
        let mark = self.mark();
        let poll = self.poll(news, time / 3).await?;
        self.end(Period::Poll, mark).await?;
        self.count_votes(&poll).await?;
        let mark = self.mark();
        tokio::time::sleep(time / 6).await;
        self.end(Period::Silence, mark).await?;
        self.fail_over().await
    }

    /// Waits until the servers have finished what the preparations left: checkpoints and the search index.
    async fn settle(&mut self) {
        for _ in 0..BENCH_COMPANY_STALL_SECONDS {
            let before = self.mark();
            tokio::time::sleep(Duration::from_secs(1)).await;
            if self.mark().cpu_since(&before) < SETTLED_CORES {
                return;
            }
            self.run.progress.say(|| "waiting until the servers are idle".to_owned());
        }
    }

    fn mark(&self) -> Mark {
        let cpu_seconds = self.run.target.pids().into_iter().filter_map(|pid| Some((pid, machine::cpu_seconds(pid)?)));
        let (bytes, frames) = (self.office.bytes.get(), self.office.frames.get());
        Mark { at: Instant::now(), cpu_seconds: cpu_seconds.collect(), bytes, frames }
    }

    /// Waits until all that was begun is done, and notes the cost.
    async fn end(&mut self, period: Period, from: Mark) -> Result<(), BenchError> {
        let office = self.office.clone();
        self.wait("requests to finish", || office.busy.get() + office.stats.unanswered.get()).await?;
        let seconds = from.at.elapsed().as_secs_f64();
        tokio::time::sleep(AFTERMATH).await;
        let (to, people) = (self.mark(), self.pages.len() as f64);
        let rss_bytes = to.cpu_seconds.iter().filter_map(|(pid, _)| machine::rss_bytes(*pid)).max().unwrap_or(0);
        self.day.costs.push(Cost {
            period,
            seconds,
            cpu_ms: to.cpu_since(&from) * 1e3 / people,
            bytes: (to.bytes - from.bytes) as f64 / people,
            frames: (to.frames - from.frames) as f64 / people,
            rss_mb: rss_bytes as f64 / 1e6,
        });
        Ok(())
    }

    /// Waits until `left` is 0, for as long as it keeps changing and nothing fails.
    async fn wait(&mut self, what: &str, left: impl Fn() -> u64) -> Result<(), BenchError> {
        let mut last = (left(), Instant::now());
        loop {
            let (count, (errors, faults)) = (left(), self.office.stats.faults());
            if count != last.0 {
                last = (count, Instant::now());
            }
            if errors > 0 || last.1.elapsed().as_secs() > BENCH_COMPANY_STALL_SECONDS {
                let detail = if errors > 0 { faults.join("; ") } else { "nothing happens".to_owned() };
                return Err(BenchError::Protocol { op: format!("wait for {count} {what}"), detail });
            }
            if count == 0 {
                return Ok(());
            }
            self.run.progress.say(|| format!("{} people: waiting for {count} {what}", self.pages.len()));
            tokio::time::sleep(Duration::from_millis(BENCH_TRY_MS)).await;
        }
    }

    /// Open loop: each kind of act is spread evenly over `time`, and each is done by somebody else.
    async fn work(&mut self, time: Duration) {
        let mut acts = Vec::new();
        for (act, of_hundred) in WORK {
            let count = ((self.pages.len() * of_hundred) as f64 / 100.0 * time.as_secs_f64() / 60.0).ceil() as u32;
            acts.extend((0..count).map(|number| (time * number / count, act, number)));
        }
        acts.sort_by_key(|(after, ..)| *after);
        self.office.stats.enter(Phase::Measure);
        let start = Instant::now();
        for (after, act, number) in acts {
            tokio::time::sleep_until((start + after).into()).await;
            self.act(act, number, start + after);
            self.run.progress.say(|| format!("{} people work: {} s", self.pages.len(), after.as_secs()));
        }
        tokio::time::sleep_until((start + time).into()).await;
        self.office.stats.enter(Phase::Drain);
    }

    /// Somebody does the `number`th act of its kind. Every other message goes to a team, the rest to one person.
    fn act(&mut self, act: Act, number: u32, due: Instant) {
        let page = self.picker.below(self.pages.len());
        let (page, is_even) = (self.pages[page].clone(), number.is_multiple_of(2));
        let team = page.employee.teams[self.picker.below(page.employee.teams.len())];
        let channel =
            if is_even { team } else { page.employee.directs[self.picker.below(page.employee.directs.len())] };
        match act {
            Act::Send => page.send(channel, due),
            Act::Type => page.ask(json!({"op": "typing", "channel_id": channel.to_string()})),
            Act::Read => page.read_on(),
            Act::React => page.request(Method::PUT, format!("/channels/{team}/messages/1/reactions/%F0%9F%91%8D")),
            Act::OpenConversation => page.request(Method::GET, format!("/channels/{}/messages?limit=60", self.general)),
            Act::LeaveOrSearch if is_even => page.leave(),
            Act::LeaveOrSearch => {
                let query: String = url::form_urlencoded::byte_serialize(sought(&mut self.picker).as_bytes()).collect();
                page.request(Method::GET, format!("/search?q={query}"));
            }
        }
    }

    async fn announce(&mut self, news: u64, time: Duration) -> Result<(), BenchError> {
        let (mut announcement, path) = (message(), format!("/channels/{news}/messages"));
        announcement["receipt"] = true.into();
        let mut http = self.run.target.http().await?;
        let sent = http.call(Call::post(&format!("/api/v1{path}"), Some(&self.run.target.admin), announcement)).await?;
        let start = Instant::now();
        for (at, page) in self.pages.iter().enumerate().filter(|(at, _)| at % 10 < READERS_OF_TEN) {
            tokio::time::sleep_until((start + time * (at as u32 + 1) / self.pages.len() as u32).into()).await;
            page.request(Method::GET, format!("{path}?limit=60"));
            page.ask(json!({"op": "read", "channel_id": news.to_string(), "seq": sent["seq"]}));
            if at % 10 < CONFIRMERS_OF_TEN {
                page.request(Method::PUT, format!("{path}/{}/receipt", sent["seq"]));
            }
            self.run.progress.say(|| format!("{at} of {} people have seen an announcement", self.pages.len()));
        }
        Ok(())
    }

    /// Everybody opens a poll and votes, evenly over `time`. Returns the poll's path.
    async fn poll(&mut self, news: u64, time: Duration) -> Result<String, BenchError> {
        let (mut question, path) = (message(), format!("/channels/{news}/messages"));
        question["poll"] = json!({"kind": "single", "options": POLL_OPTIONS});
        let mut http = self.run.target.http().await?;
        let sent = http.call(Call::post(&format!("/api/v1{path}"), Some(&self.run.target.admin), question)).await?;
        let (path, start) = (format!("{path}/{}/poll", sent["seq"]), Instant::now());
        for (at, page) in self.pages.iter().enumerate() {
            tokio::time::sleep_until((start + time * (at as u32 + 1) / self.pages.len() as u32).into()).await;
            page.vote(path.clone(), at % POLL_OPTIONS.len());
            self.run.progress.say(|| format!("{at} of {} people have voted", self.pages.len()));
        }
        Ok(path)
    }

    async fn count_votes(&mut self, poll: &str) -> Result<(), BenchError> {
        let mut http = self.run.target.http().await?;
        let state = http.call(Call::get(&format!("/api/v1{poll}"), &self.run.target.admin)).await?;
        if state["results"]["voters"] == self.pages.len() {
            return Ok(());
        }
        Err(BenchError::Protocol { op: format!("count {} votes", self.pages.len()), detail: state.to_string() })
    }

    /// Kills the single server and starts it again, or kills the active node or the leader until the period is over.
    async fn fail_over(&mut self) -> Result<(), BenchError> {
        let (office, progress) = (self.office.clone(), &mut self.run.progress);
        let node = match &mut self.run.target.started {
            Started::Pair(pair) => pair.whole(progress).await?,
            Started::Cluster(cluster) => cluster.in_sync(progress).await?.node,
            _ => 0,
        };
        let hit = self.pages.iter().filter(|page| page.node.get() == node).count() as u64;
        let (mark, expected) = (self.mark(), office.stats.reconnects.get() + hit);
        match &mut self.run.target.started {
            Started::Pair(pair) => pair.break_node(node, Fault::Kill).await?,
            Started::Cluster(cluster) => cluster.process(node).kill_under_load().await?,
            Started::Server(server) => {
                let _moving = office.address.write().await;
                server.kill_and_start()?;
                self.run.target.nodes.moved(&server.ready().await?)?;
            }
            Started::Nothing => {}
        }
        self.wait("pages to return", || expected.saturating_sub(office.stats.reconnects.get())).await?;
        self.day.back_seconds = mark.at.elapsed().as_secs_f64();
        self.end(Period::Failover, mark).await?;
        self.read_back().await?;
        match &mut self.run.target.started {
            Started::Pair(pair) => {
                pair.repair_node(node, Fault::Kill)?;
                pair.whole(&mut self.run.progress).await.map(drop)
            }
            Started::Cluster(cluster) => {
                cluster.process(node).start_again()?;
                cluster.in_sync(&mut self.run.progress).await.map(drop)
            }
            _ => Ok(()),
        }
    }

    /// Checks that the node that has taken the pages has every acknowledged message.
    async fn read_back(&mut self) -> Result<(), BenchError> {
        let (mut http, mut lost) = (self.run.target.http().await?, 0);
        for written in self.office.written.take() {
            match http.call(Call::get(&written.path, &written.token)).await {
                Ok(stored) => lost += u64::from(stored["body"] != written.body),
                Err(BenchError::Refused { status: 404, .. }) => lost += 1,
                Err(error) => return Err(error),
            }
        }
        *self.run.report.lost.get_or_insert(0) += lost;
        Ok(())
    }
}
