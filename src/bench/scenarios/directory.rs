//! The staff directory and the inbox of a large organisation: how long the requests of each screen take, one after the other.

use std::time::Instant;

use serde_json::json;

use super::Run;
use super::import::import;
use crate::client::{Call, Http, text};
use crate::error::BenchError;
use crate::limits::{BENCH_DIRECTORY_ROUNDS, BENCH_IMPORT_PEOPLE, BENCH_INBOX_MESSAGES};
use crate::report::ScreenFigures;
use crate::server::Person;

const SURNAMES: [char; 10] = ['张', '王', '李', '刘', '陈', '杨', '黄', '赵', '周', '吴'];
const GIVEN_NAMES: [char; 16] =
    ['伟', '芳', '娜', '敏', '静', '磊', '洋', '勇', '艳', '杰', '涛', '明', '超', '霞', '平', '刚'];
const DIVISIONS: [&str; 7] = ["Sales", "研发部", "市场部", "财务部", "人事部", "生产部", "服务部"];
const REGIONS: usize = 9;

/// A screen, and the paths below `/api/v1` that the web client requests for it. Each must return at least one item.
struct Screen {
    name: &'static str,
    paths: &'static [&'static str],
}

const SCREENS: &[Screen] = &[
    Screen { name: "open the directory", paths: &["/staff", "/staff/departments?limit=200"] },
    Screen {
        name: "open a department",
        paths: &["/staff?department=Sales", "/staff/departments?parent=Sales&limit=200"],
    },
    Screen { name: "search by pinyin", paths: &["/staff?query=zhangwei"] },
    Screen { name: "search by department", paths: &["/staff?query=yanfa"] },
    Screen { name: "search by phone", paths: &["/staff?query=0001"] },
    Screen { name: "open the inbox", paths: &["/notifications", "/mentions"] },
];

pub(super) async fn run(run: &mut Run<'_>) -> Result<(), BenchError> {
    let people = run.options.people.unwrap_or(BENCH_IMPORT_PEOPLE);
    let reader = run.target.people(1, &mut run.progress).await?.remove(0);
    let mut http = run.target.http().await?;
    import(&mut http, &run.target.admin, &staff_list(people as usize), &mut run.progress).await?;
    let listed = http.call(Call::get("/api/v1/staff", &reader.token)).await?["total"].as_u64().unwrap_or_default();
    if listed < people {
        let detail = format!("{listed} of {people} people are listed");
        return Err(BenchError::Protocol { op: "open the directory".to_owned(), detail });
    }
    fill_inbox(&mut http, &run.target.admin, &reader, people).await?;
    let mut screens = Vec::new();
    for screen in SCREENS {
        screens.push(measure(&mut http, &reader.token, screen).await?);
    }
    run.report.screens = Some(screens);
    run.report.server_rss_bytes = run.target.rss_bytes();
    Ok(())
}

/// Mentions the reader and requests confirmations in a channel that has everybody.
async fn fill_inbox(http: &mut Http, admin: &str, reader: &Person, people: u64) -> Result<(), BenchError> {
    let body = json!({"kind": "private", "name": "everybody", "member_ids": [reader.id]});
    let created = http.call(Call::post("/api/v1/channels", Some(admin), body)).await?;
    let channel = format!("/api/v1/channels/{}", text(&created, "/channel/id")?);
    for at in 0..(people as usize).min(DIVISIONS.len() * REGIONS) {
        http.call(Call::post(&format!("{channel}/departments"), Some(admin), json!({"path": region(at)}))).await?;
    }
    for number in 0..BENCH_INBOX_MESSAGES.min(people) {
        let client_id = uuid::Uuid::from_u128(u128::from(number) + 1).to_string();
        let message =
            json!({"client_id": client_id, "body": format!("@{} look", reader.name), "receipt": number % 5 == 0});
        http.call(Call::post(&format!("{channel}/messages"), Some(admin), message)).await?;
    }
    Ok(())
}

/// The second level of the department of the person with this number.
fn region(at: usize) -> String {
    format!("{}/第{}区", DIVISIONS[at % DIVISIONS.len()], at % REGIONS + 1)
}

async fn measure(http: &mut Http, token: &str, screen: &Screen) -> Result<ScreenFigures, BenchError> {
    let mut rounds_ms = Vec::with_capacity(BENCH_DIRECTORY_ROUNDS);
    for _ in 0..BENCH_DIRECTORY_ROUNDS {
        let started = Instant::now();
        for path in screen.paths {
            let page = http.call(Call::get(&format!("/api/v1{path}"), token)).await?;
            if page["items"].as_array().is_none_or(Vec::is_empty) {
                return Err(BenchError::Protocol { op: screen.name.to_owned(), detail: format!("{path} is empty") });
            }
        }
        rounds_ms.push(started.elapsed().as_secs_f64() * 1e3);
    }
    rounds_ms.sort_by(f64::total_cmp);
    let (p50_ms, max_ms) = (rounds_ms[BENCH_DIRECTORY_ROUNDS / 2], rounds_ms[BENCH_DIRECTORY_ROUNDS - 1]);
    Ok(ScreenFigures { name: screen.name, p50_ms, max_ms })
}

/// A CSV file of people with Chinese names in about 700 departments on three levels, in Base64.
fn staff_list(people: usize) -> String {
    let row = |at: usize| {
        let given = |part: usize| GIVEN_NAMES[part % GIVEN_NAMES.len()];
        let name = format!("{}{}{}", SURNAMES[at % SURNAMES.len()], given(at / 10), given(at / 160));
        let department = format!("{}/第{}组", region(at), at % 10 + 1);
        format!("staff{at},{name},{department},139 0000 {at:04}\n")
    };
    let rows: String = (0..people).map(row).collect();
    data_encoding::BASE64.encode(format!("Username,Name,Department,Phone\n{rows}").as_bytes())
}
