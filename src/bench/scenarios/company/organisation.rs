//! Creates a company through the API: its people, and the conversations that they have in common.

use std::cell::RefCell;
use std::rc::Rc;

use futures_util::future::try_join_all;
use hyper::Method;
use serde_json::{Value, json};

use crate::client::{Call, Http};
use crate::error::BenchError;
use crate::limits::{BENCH_BODY_BYTES, BENCH_OPENING_MAX};
use crate::scenarios::Run;
use crate::server::{NewChannel, Person, Target, channel_id};
use crate::text::{Picker, write_text};

/// Teams of each person.
const TEAMS: usize = 20;
/// Members of a team.
const TEAM_SIZE: usize = 30;
/// Direct conversations of each person.
const DIRECTS: usize = 30;
/// One in so many people is in 200 conversations.
const BUSY_ONE_IN: usize = 20;
const BUSY_MORE_TEAMS: usize = 147;
/// One in so many people has a status.
const STATUS_ONE_IN: usize = 5;
/// Messages in the channel that a page opens: one page of them.
const GENERAL_MESSAGES: usize = 60;

/// One person of the company.
#[derive(Clone)]
pub(super) struct Employee {
    pub(super) person: Person,
    /// Each has one message at first.
    pub(super) teams: Vec<u64>,
    pub(super) directs: Vec<u64>,
}

/// A company.
pub(super) struct Organisation {
    pub(super) employees: Vec<Employee>,
    /// The channel of everybody that a page opens.
    pub(super) general: u64,
    /// The announcement channel of everybody.
    pub(super) news: u64,
}

/// Something to create; people are named by their index.
enum Job {
    Team(usize, Vec<usize>),
    Direct(usize, usize),
    Status(usize),
    Message(usize),
}

/// The body of a new message.
pub(super) fn message() -> Value {
    let (client_id, mut body) = (uuid::Uuid::new_v4(), String::new());
    write_text(&mut body, client_id.as_u128() as u64, BENCH_BODY_BYTES);
    json!({"client_id": client_id.to_string(), "body": body})
}

/// Deals `people` into teams `rounds` times, so that each is in that many.
fn teams(mut people: Vec<usize>, rounds: usize, picker: &mut Picker) -> Vec<Vec<usize>> {
    let mut teams = Vec::new();
    for _ in 0..rounds {
        people.sort_by_cached_key(|_| picker.next());
        teams.extend(people.chunks(TEAM_SIZE).map(<[usize]>::to_vec));
    }
    teams
}

fn jobs(people: usize) -> Vec<Job> {
    let mut picker = Picker::new(1);
    let mut all = teams((0..people).collect(), TEAMS, &mut picker);
    all.extend(teams((0..people).step_by(BUSY_ONE_IN).collect(), BUSY_MORE_TEAMS, &mut picker));
    let mut jobs: Vec<Job> = all.into_iter().enumerate().map(|(number, members)| Job::Team(number, members)).collect();
    let distances = (DIRECTS / 2).min((people - 1) / 2);
    for distance in (1..=distances).map(|step| step * ((people - 1) / 2 / distances)) {
        jobs.extend((0..people).map(|one| Job::Direct(one, (one + distance) % people)));
    }
    jobs.extend((0..people).step_by(STATUS_ONE_IN).map(Job::Status));
    jobs.extend((0..GENERAL_MESSAGES).map(|_| Job::Message(picker.below(people))));
    jobs
}

pub(super) async fn create(run: &mut Run<'_>, people: usize) -> Result<Organisation, BenchError> {
    let (mut http, mut common) = (run.target.http().await?, Vec::new());
    for (kind, name) in [("public", "bench general"), ("announcement", "bench news"), ("public", "bench lounge")] {
        let call = Call::post("/api/v1/channels", Some(&run.target.admin), json!({"kind": kind, "name": name}));
        common.push(channel_id(&http.call(call).await?)?);
    }
    let joined = run.target.people_in(people, &common, &mut run.progress).await?;
    let employees = joined.into_iter().map(|person| Employee { person, teams: Vec::new(), directs: Vec::new() });
    let organisation =
        RefCell::new(Organisation { employees: employees.collect(), general: common[0], news: common[1] });
    let (jobs, progress, target) = (RefCell::new(jobs(people)), RefCell::new(&mut run.progress), &run.target);
    let work = async || {
        let mut http = target.http().await?;
        loop {
            let Some(job) = jobs.borrow_mut().pop() else { return Ok::<_, BenchError>(()) };
            job.run(target, &mut http, &organisation).await?;
            progress.borrow_mut().say(|| format!("{} conversations left to create", jobs.borrow().len()));
        }
    };
    try_join_all((0..BENCH_OPENING_MAX).map(|_| work())).await?;
    Ok(organisation.into_inner())
}

impl Job {
    async fn run(self, target: &Target, http: &mut Http, company: &RefCell<Organisation>) -> Result<(), BenchError> {
        let person = |index: usize| company.borrow().employees[index].person.clone();
        let post = async |http: &mut Http, token: Rc<str>, channel: u64| {
            http.call(Call::post(&format!("/api/v1/channels/{channel}/messages"), Some(&token), message())).await
        };
        match self {
            Self::Team(index, members) => {
                let people: Vec<Person> = members.iter().map(|member| person(*member)).collect();
                let new = NewChannel { token: &people[0].token, index, members: &people[1..] };
                let team = target.channel(http, &new).await?;
                post(http, people[0].token.clone(), team).await?;
                members.iter().for_each(|member| company.borrow_mut().employees[*member].teams.push(team));
            }
            Self::Direct(one, other) => {
                let direct = target.direct(http, &person(one), &person(other)).await?;
                [one, other].iter().for_each(|member| company.borrow_mut().employees[*member].directs.push(direct));
            }
            Self::Status(index) => {
                let (token, status) = (person(index).token, json!({"text": "In a meeting"}));
                http.call(Call { method: Method::PUT, ..Call::post("/api/v1/me/status", Some(&token), status) })
                    .await?;
            }
            Self::Message(index) => {
                let general = company.borrow().general;
                post(http, person(index).token, general).await?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn everybody_has_the_same_conversations_in_a_company_of_any_size() {
        for people in [100, 1_000] {
            let (mut counts, mut pairs) = (vec![3; people], std::collections::HashSet::new());
            for job in jobs(people) {
                let members = match job {
                    Job::Team(_, members) => members,
                    Job::Direct(one, other) if pairs.insert((one.min(other), one.max(other))) => vec![one, other],
                    _ => Vec::new(),
                };
                members.into_iter().for_each(|member| counts[member] += 1);
            }
            let having = |wanted| counts.iter().filter(|count| **count == wanted).count();
            assert_eq!((having(53), having(200)), (people / 100 * 95, people / 100 * 5));
        }
    }
}
