//! People as administrators handle them by the hundred: lists that become accounts, filters, channels without a manager, and the audit
//! trail as a file.

use data_encoding::BASE64;
use holdfast::limits;
use serde_json::{Value, json};

use crate::support::people::log_in;
use crate::support::{Call, Options, PASSWORD, Person, Server, until};

fn import(file: &[u8], dry_run: bool, channels: &[&str]) -> Value {
    json!({
        "name": "员工.csv", "file": BASE64.encode(file), "dry_run": dry_run, "role": "member", "channel_ids": channels,
    })
}

/// What the columns of the people say.
fn field<'a>(report: &'a Value, name: &str) -> Vec<&'a Value> {
    report["people"].as_array().unwrap().iter().map(|person| &person[name]).collect()
}

#[tokio::test]
async fn a_list_becomes_accounts_that_can_be_used() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    let list =
        "\u{feff}员工名单;;;\r\n姓名;用户名;角色;初始密码\r\n王小明;wang;访客;三只蓝色的水壶在跳舞\r\n李雷;LiLei;;\r\n";
    let report = owner.api.post("/admin/people/import", import(list.as_bytes(), true, &[&channel])).await.expect(200);
    assert_eq!((&report["created"], &report["problems"]), (&json!(0), &json!([])), "{report}");
    assert_eq!(report["columns"]["username"], "用户名");
    assert_eq!(owner.api.get("/users").await.expect(200)["items"].as_array().unwrap().len(), 1, "it only looked");

    let report = owner.api.post("/admin/people/import", import(list.as_bytes(), false, &[&channel])).await.expect(200);
    assert_eq!(report["created"], 2, "{report}");
    assert_eq!(field(&report, "line"), [3, 4]);
    assert_eq!(field(&report, "role"), ["guest", "member"]);
    let passwords = field(&report, "password");
    assert_eq!(passwords[0], &Value::Null, "whoever made the list knows it");
    let made_up = passwords[1].as_str().unwrap();
    for (name, password) in [("wang", "三只蓝色的水壶在跳舞"), ("lilei", made_up)] {
        let signed_in = log_in(&server.api(), name, password).await.expect(200);
        assert_eq!(signed_in["user"]["must_change_password"], true);
    }
    let members = owner.api.get(&format!("/channels/{channel}/members")).await.expect(200);
    assert_eq!(members["items"].as_array().unwrap().len(), 3);
    let found = owner.api.get(&format!("/channels/{channel}/members?query=LILEI")).await.expect(200);
    assert_eq!((&found["items"][0]["person"]["username"], &found["items"][1]), (&json!("lilei"), &Value::Null));
    assert_eq!((&found["items"][0]["role"], &found["next_cursor"]), (&json!("member"), &Value::Null));

    let trail = owner.api.get("/audit?action=user.import").await.expect(200);
    assert_eq!(trail["items"][0]["after"]["file"], "员工.csv");
    assert_eq!(trail["items"][0]["after"]["people"][1]["username"], "lilei");
    assert!(!trail.to_string().contains(made_up) && !trail.to_string().contains("argon2"), "no secrets in the trail");
    let of_wang = owner.api.get("/audit?target=wang&action=user.").await.expect(200);
    assert_eq!(of_wang["items"], trail["items"], "whoever looks for one of them finds it");
    server.kill9();
    server.restart().await;
    log_in(&server.api(), "lilei", made_up).await.expect(200);
    server.stop().await;
}

#[tokio::test]
async fn nobody_of_a_list_is_made_when_one_cannot_be() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let admin = owner.invite("admin", &[]).await;
    let list = "Name,User name,Role\nAda,ada,\nOlga,OLGA.owner,\nBob,bob,admin\n";
    let report = admin.api.post("/admin/people/import", import(list.as_bytes(), false, &[])).await.expect(200);
    let problem = |line: u32, column: &str, code: &str, value: &str| json!({"line": line, "column": column, "code": code, "value": value});
    let expected =
        json!([problem(3, "User name", "username_taken", "olga.owner"), problem(4, "Role", "role_forbidden", "admin")]);
    assert_eq!((&report["created"], &report["problems"]), (&json!(0), &expected));
    assert_eq!(field(&report, "exists"), [false, true, false]);
    log_in(&server.api(), "ada", PASSWORD).await.refused(401, "login_failed");
    assert_eq!(owner.api.get("/users").await.expect(200)["items"].as_array().unwrap().len(), 2);

    let path = "/admin/people/import";
    let mut as_owners = import(b"Login\nada\n", false, &[]);
    as_owners["role"] = json!("owner");
    admin.api.post(path, as_owners).await.refused(403, "forbidden");
    let secret = owner.channel("private", &[]).await;
    admin.api.post(path, import(b"Login\nada\n", false, &[&secret])).await.refused(404, "channel_not_found");
    admin.api.post(path, import(b"Login\nada\n", false, &["1"; 17])).await.refused(400, "invalid_body");
    let picture = admin.api.post(path, import(b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR", false, &[])).await.expect(200);
    assert_eq!(picture["problems"][0]["code"], "file_no_table");
    let large = Call::new("POST", "/api/v1/admin/people/import");
    let large = large.raw("application/json", vec![b' '; limits::IMPORT_BODY_BYTES_MAX + 1]);
    admin.api.send(large).await.refused(413, "body_too_large");
    server.stop().await;
}

#[tokio::test]
async fn the_operator_imports_a_list_from_the_shell() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("staff.csv");
    // As Excel saves it in China: 姓名,账号 and 李雷,lilei in GBK.
    std::fs::write(&file, b"\xd0\xd5\xc3\xfb,\xd5\xcb\xba\xc5\r\n\xc0\xee\xc0\xd7,lilei\r\n").unwrap();
    let path = file.to_str().unwrap();
    let said = server.command(&["user", "import", path, "--dry-run"]).run().await;
    assert!(said.expect(0).stdout.starts_with("1 person would be added."), "{said:?}");
    let done = server.command(&["user", "import", path, "--role", "auditor", "--json"]).run().await;
    let report = done.expect(0).json();
    let signed_in = log_in(&server.api(), "lilei", report["people"][0]["password"].as_str().unwrap()).await.expect(200);
    assert_eq!((&signed_in["user"]["role"], &signed_in["user"]["display_name"]), (&json!("auditor"), &json!("李雷")));
    let again = server.command(&["user", "import", path]).run().await;
    assert!(again.expect(1).stdout.contains("Line 2, 账号: this username is taken"), "{again:?}");
    drop(owner);
    server.stop().await;
}

const JOB: &str = "/admin/people/import/job";
const RESULT: &str = "/admin/people/import/result";

/// A request to import so many people with details.
fn staff(count: usize, existing: Option<&str>) -> Value {
    let rows: String = (0..count).map(|at| format!("u{at},User {at},研发,555-{at},u{at}@corp.test\n")).collect();
    let mut body = import(format!("用户名,姓名,部门,电话,邮箱\n{rows}").as_bytes(), false, &[]);
    body["existing"] = json!(existing);
    body
}

async fn job_when(admin: &Person, is_reached: impl Fn(&Value) -> bool) -> Value {
    until("the import job gets there", async || {
        Some(admin.api.get(JOB).await.expect(200)["job"].take()).filter(&is_reached)
    })
    .await
}

#[tokio::test]
async fn a_job_of_ten_thousand_shows_progress_and_keeps_its_passwords_when_it_is_cancelled() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let admin = owner.invite("admin", &[]).await;
    let too_many = owner.api.post(JOB, staff(10_001, None)).await.expect(200);
    assert_eq!(too_many["problems"][0]["code"], "too_many_people");
    owner.api.post(JOB, staff(10_000, None)).await.expect(202);
    assert_eq!(job_when(&owner, |job| job["done"] != 0).await["total"], 10_000);
    let work = admin.api.get("/admin/work").await.expect(200);
    let work = work["items"].as_array().unwrap().iter().find(|work| work["name"] == "people_import").unwrap();
    assert_eq!((&work["progress"]["total"], &work["cancellable"]), (&json!(10_000), &json!(true)));
    admin.api.post(JOB, staff(1, Some("skip"))).await.refused(409, "import_running");
    owner.api.get(RESULT).await.refused(404, "not_found");

    assert_eq!(admin.api.delete(JOB).await.status, 204);
    let job = job_when(&owner, |job| job["state"] == "cancelled").await;
    admin.api.get(RESULT).await.refused(404, "not_found");
    owner.api.post(JOB, staff(1, Some("skip"))).await.refused(409, "import_passwords_unsaved");
    let answer = owner.api.get(RESULT).await;
    assert_eq!(answer.header("cache-control"), "no-store");
    let result = answer.expect(200);
    assert_eq!(result["created"], job["done"]);
    let password = result["people"][0]["password"].as_str().unwrap();
    let first = log_in(&server.api(), "u0", password).await.expect(200);
    let card = owner.api.get(&format!("/users/{}/card", first["user"]["id"].as_str().unwrap())).await.expect(200);
    assert_eq!((&card["department"], &card["phone"]), (&json!("研发"), &json!("555-0")));
    assert_eq!(owner.api.delete(RESULT).await.status, 204);
    owner.api.get(RESULT).await.refused(404, "not_found");
    server.stop().await;
    assert!(!server.stderr().contains(password));
}

#[tokio::test]
async fn an_import_that_is_repeated_after_a_crash_gives_everybody_one_account_and_a_password() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    owner.api.post(JOB, staff(10_000, None)).await.expect(202);
    job_when(&owner, |job| job["done"] != 0).await;
    server.kill9();
    server.restart().await;
    let before = server.command(&["user", "list", "--json"]).run().await.json()["users"].as_array().unwrap().len() - 1;
    assert!(server.command(&["user", "import", "--result"]).run().await.expect(1).stderr.contains("--new-passwords"));

    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("staff.csv");
    std::fs::write(&file, BASE64.decode(staff(before + 2, None)["file"].as_str().unwrap().as_bytes()).unwrap())
        .unwrap();
    let repeated = server.command(&["user", "import", file.to_str().unwrap(), "--new-passwords", "--json"]).run().await;
    let result = repeated.expect(0).json();
    assert_eq!((&result["created"], field(&result, "password").len()), (&json!(2), before + 2));
    for person in [&result["people"][0], &result["people"][before + 1]] {
        log_in(&server.api(), person["username"].as_str().unwrap(), person["password"].as_str().unwrap())
            .await
            .expect(200);
    }
    let again = server.command(&["user", "import", file.to_str().unwrap(), "--skip-existing"]).run().await;
    assert!(
        again.expect(0).stdout.starts_with("0 people added.") && again.stderr.contains("existing users"),
        "{again:?}"
    );
    server.stop().await;
}

#[tokio::test]
async fn people_are_filtered_by_role_and_state() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (guest, member) = (owner.invite("guest", &[]).await, owner.invite("member", &[]).await);
    let away = owner.invite("member", &[]).await;
    owner.api.patch(&format!("/users/{}", away.id), 1, json!({"disabled": true})).await.expect(200);
    for (query, expected) in [
        ("role=member", vec![&member.id, &away.id]),
        ("role=member&disabled=false", vec![&member.id]),
        ("disabled=true", vec![&away.id]),
        ("role=guest&query=guest", vec![&guest.id]),
        ("role=auditor", vec![]),
    ] {
        let page = owner.api.get(&format!("/users?{query}")).await.expect(200);
        let found: Vec<&Value> = page["items"].as_array().unwrap().iter().map(|user| &user["id"]).collect();
        assert_eq!(found, expected, "{query}");
    }
    for query in ["role=king", "disabled=perhaps", "role="] {
        owner.api.get(&format!("/users?{query}")).await.refused(400, "invalid_query");
    }
    let seen = guest.api.get("/users?role=owner").await.expect(200);
    assert_eq!(seen["items"], json!([]), "a guest finds nobody by their role either");
    server.stop().await;
}

/// The names of the channels that an admin is shown, with whether somebody manages them.
async fn shown(admin: &Person, show: &str) -> Vec<(String, bool)> {
    let page = admin.api.get(&format!("/admin/channels?show={show}")).await.expect(200);
    let items = page["items"].as_array().unwrap().iter();
    items.map(|item| (item["channel"]["name"].as_str().unwrap().to_owned(), item["managed"] == true)).collect()
}

#[tokio::test]
async fn a_channel_without_a_manager_gets_one_and_no_other_is_told() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (admin, mia) = (owner.invite("admin", &[]).await, owner.invite("member", &[]).await);
    let max = owner.invite("member", &[]).await;
    let make = async |kind: &str, name: &str| {
        let body = json!({"kind": kind, "name": name, "topic": "ours", "member_ids": [max.id]});
        let entry = mia.api.post("/channels", body).await.expect(201);
        entry["channel"]["id"].as_str().unwrap().to_owned()
    };
    let (hall, team) = (make("public", "hall").await, make("private", "team").await);
    assert_eq!(shown(&admin, "all").await, [("hall".to_owned(), true)]);
    assert!(shown(&admin, "unmanaged").await.is_empty());
    let manager = |channel: &str| format!("/admin/channels/{channel}/manager");
    let to = |person: &Person| json!({"user_id": person.id});
    let strip = |mut problem: Value| {
        problem["request_id"].take();
        problem
    };
    let hidden = admin.api.put(&manager(&team), to(&max)).await.refused(404, "channel_not_found");
    let absent = admin.api.put(&manager("999999"), to(&max)).await.refused(404, "channel_not_found");
    assert_eq!(strip(hidden), strip(absent));

    owner.api.patch(&format!("/users/{}", mia.id), 1, json!({"disabled": true})).await.expect(200);
    assert_eq!(shown(&admin, "unmanaged").await, [("hall".to_owned(), false), ("team".to_owned(), false)]);
    let page = admin.api.get("/admin/channels?query=team&limit=1").await.expect(200);
    let item = &page["items"][0];
    assert_eq!((&item["channel"]["member_count"], &item["channel"]["topic"]), (&json!(2), &json!("")));
    assert_eq!((&item["managers"][0]["user_id"], &item["managers"][0]["disabled"]), (&json!(mia.id), &json!(true)));
    admin.api.get(&format!("/channels/{team}/messages")).await.refused(404, "channel_not_found");

    admin.api.put(&manager(&team), to(&admin)).await.refused(409, "user_not_in_channel");
    admin.api.put(&manager(&team), to(&mia)).await.refused(403, "user_disabled");
    assert_eq!(admin.api.put(&manager(&team), to(&max)).await.expect(200)["role"], "manager");
    max.api.patch(&format!("/channels/{team}"), 1, json!({"archived": true})).await.expect(200);
    admin.api.put(&manager(&team), to(&max)).await.refused(404, "channel_not_found");
    let act = &admin.api.get("/audit?action=channel.set_manager").await.expect(200)["items"][0];
    assert_eq!((&act["target_id"], &act["after"]["user_id"]), (&json!(team), &json!(max.id)));
    admin.api.patch(&format!("/channels/{hall}"), 1, json!({"archived": true})).await.expect(200);
    assert_eq!(shown(&admin, "archived").await, [("hall".to_owned(), false)], "the other one is somebody's again");
    admin.api.get("/admin/channels?show=secret").await.refused(400, "invalid_query");
    server.stop().await;
}

#[tokio::test]
async fn the_trail_is_exported_whole() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let auditor = owner.invite("auditor", &[]).await;
    let formula = json!({"username": "eve", "display_name": "=cmd()", "role": "admin", "password": PASSWORD});
    let eve = owner.api.post("/users", formula).await.expect(201);
    let trail = auditor.api.get("/audit?limit=200").await.expect(200);
    let file = auditor.api.get("/audit/export").await;
    assert_eq!((file.status, file.header("content-type")), (200, "text/csv; charset=utf-8"));
    assert!(file.header("content-disposition").contains("filename*=UTF-8''Tide%20%26%20Sons%20audit%20"), "{file}");
    let lines = file.text().matches("\r\n").count();
    assert_eq!(lines, trail["items"].as_array().unwrap().len() + 2, "with the heading, and the record of this export");
    assert!(file.text().starts_with('\u{feff}') && file.text().contains("\"olga.owner\",\"Olga Owner\""));

    let acts = auditor.api.get("/audit/export?format=json&action=user.create").await.expect(200);
    assert_eq!(
        (acts[0]["target_id"].clone(), acts[0]["actor_username"].clone()),
        (eve["id"].clone(), json!("olga.owner"))
    );
    for query in ["format=pdf", "action=nothing.such", "limit=5"] {
        auditor.api.get(&format!("/audit/export?{query}")).await.refused(400, "invalid_query");
    }
    let printed = server.command(&["audit", "export", "--action", "user.create"]).run().await.expect(0).json();
    assert_eq!(printed, acts, "the same at the machine");
    let refused = server.command(&["audit", "export", "--csv", "--actor", "nobody"]).run().await;
    assert!(refused.expect(1).stderr.contains("nobody"), "{refused:?}");
    server.stop().await;
}
