//! The staff directory of a large organisation: how long the requests of each screen take, one after the other.

use std::time::Instant;

use super::Run;
use super::import::import;
use crate::client::{Call, Http};
use crate::error::BenchError;
use crate::limits::{BENCH_DIRECTORY_ROUNDS, BENCH_IMPORT_PEOPLE};
use crate::report::ScreenFigures;

const SURNAMES: [char; 10] = ['张', '王', '李', '刘', '陈', '杨', '黄', '赵', '周', '吴'];
const GIVEN_NAMES: [char; 16] =
    ['伟', '芳', '娜', '敏', '静', '磊', '洋', '勇', '艳', '杰', '涛', '明', '超', '霞', '平', '刚'];
const DIVISIONS: [&str; 7] = ["Sales", "研发部", "市场部", "财务部", "人事部", "生产部", "服务部"];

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
    let mut screens = Vec::new();
    for screen in SCREENS {
        screens.push(measure(&mut http, &reader.token, screen).await?);
    }
    run.report.screens = Some(screens);
    run.report.server_rss_bytes = run.target.rss_bytes();
    Ok(())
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
        let department = format!("{}/第{}区/第{}组", DIVISIONS[at % DIVISIONS.len()], at % 9 + 1, at % 10 + 1);
        format!("staff{at},{name},{department},139 0000 {at:04}\n")
    };
    let rows: String = (0..people).map(row).collect();
    data_encoding::BASE64.encode(format!("Username,Name,Department,Phone\n{rows}").as_bytes())
}
