//! The staff directory: the tree of departments, search, what guests see, and adding a department to a channel.

use serde_json::{Value, json};

use crate::support::{Options, Person, Server};

/// A new member with a display name and a profile.
pub(super) async fn hire(owner: &Person, name: &str, card: Value) -> Person {
    let person = owner.invite("member", &[]).await;
    change(owner, &person, json!({"display_name": name})).await;
    fill_in(&person, card).await;
    person
}

/// Changes an account as an admin.
pub(super) async fn change(owner: &Person, person: &Person, change: Value) {
    let path = format!("/users/{}", person.id);
    let version = owner.api.get(&path).await.expect(200)["version"].take();
    owner.api.patch(&path, version, change).await.expect(200);
}

pub(super) async fn fill_in(person: &Person, card: Value) {
    person.api.patch(&format!("/users/{}/card", person.id), 1, card).await.expect(200);
}

async fn get(reader: &Person, path: &str, params: &[(&str, &str)]) -> Value {
    let encode = |text: &str| text.bytes().map(|byte| format!("%{byte:02X}")).collect::<String>();
    let query: Vec<String> = params.iter().map(|(name, value)| format!("{name}={}", encode(value))).collect();
    reader.api.get(&format!("{path}?{}", query.join("&"))).await.expect(200)
}

async fn names(reader: &Person, params: &[(&str, &str)]) -> Vec<String> {
    let page = get(reader, "/staff", params).await;
    let items = page["items"].as_array().unwrap();
    items.iter().map(|one| one["user"]["display_name"].as_str().unwrap().to_owned()).collect()
}

/// Each department as its path and head count, with `+` if it has sub-departments.
async fn tree(reader: &Person, params: &[(&str, &str)]) -> Vec<String> {
    let line = |one: &Value| {
        let more = if one["has_children"] == true { "+" } else { "" };
        format!("{} {}{more}", one["path"].as_str().unwrap(), one["count"])
    };
    get(reader, "/staff/departments", params).await["items"].as_array().unwrap().iter().map(line).collect()
}

#[tokio::test]
async fn the_tree_follows_profiles_imports_and_accounts_and_survives_a_restart() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let zhang = hire(&owner, "张伟", json!({"department": "销售部/华东区"})).await;
    let li = hire(&owner, "李娜", json!({"department": "销售部-华南区,市场部"})).await;
    let file = data_encoding::BASE64.encode("账号,姓名,部门\nwang,王芳,销售部\n".as_bytes());
    let import = json!({"name": "staff.csv", "file": file, "dry_run": false, "role": "member", "channel_ids": []});
    owner.api.post("/admin/people/import", import).await.expect(200);
    owner.api.post("/bots", json!({"name": "Builder", "channel_ids": []})).await.expect(201);
    assert_eq!(tree(&li, &[]).await, ["市场部 1", "销售部 3+"]);
    assert_eq!(tree(&li, &[("parent", "销售部")]).await, ["销售部/华东区 1", "销售部/华南区 1"]);
    assert_eq!(tree(&li, &[("query", "hdq")]).await, ["销售部/华东区 1"]);
    assert_eq!(names(&li, &[("department", "销售部")]).await, ["李娜", "王芳", "张伟"]);

    let first = get(&li, "/staff", &[("limit", "3")]).await;
    assert_eq!(first["total"], 4, "the bot is not listed");
    let last = get(&li, "/staff", &[("cursor", first["next_cursor"].as_str().unwrap())]).await;
    assert_eq!(json!([last["items"][0]["user"]["id"], last["next_cursor"]]), json!([zhang.id, null]));

    change(&owner, &zhang, json!({"disabled": true})).await;
    fill_in(&li, json!({"department": "研发部"})).await;
    assert_eq!(tree(&li, &[]).await, ["销售部 1", "研发部 1"]);
    server.kill9();
    server.start_again().await;
    let owner = Person { api: server.api().with_token(owner.token()), ..owner.clone() };
    assert_eq!(tree(&owner, &[]).await, ["销售部 1", "研发部 1"]);
    assert!(names(&owner, &[("query", "张伟")]).await.is_empty());
    change(&owner, &zhang, json!({"disabled": false})).await;
    assert_eq!(names(&owner, &[("department", "销售部/华东区")]).await, ["张伟"]);
    server.stop().await;
}

#[tokio::test]
async fn people_are_found_by_name_pinyin_title_department_and_phone() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let card = json!({"title": "高级工程师", "department": "研发部/平台组", "phone": "+86 139-0000-4321"});
    hire(&owner, "张伟", card).await;
    hire(&owner, "Ann Stone", json!({"title": "张伟的助理", "department": "Sales", "phone": "021 5550 1234"})).await;
    for query in ["工程师", "gcs", "研发", "pingtai", "4321", "13900004321", "139 0000 4321", "４３２１", "研发 zw"]
    {
        assert_eq!(names(&owner, &[("query", query)]).await, ["张伟"], "{query}");
    }
    for query in ["stone", "sales ann", "+86 (021) 5550-1234"] {
        assert_eq!(names(&owner, &[("query", query)]).await, ["Ann Stone"], "{query}");
    }
    assert_eq!(names(&owner, &[("query", "zhangwei")]).await, ["张伟", "Ann Stone"], "a name comes before a title");
    assert!(names(&owner, &[("query", "工程师"), ("department", "Sales")]).await.is_empty());
    owner.api.get(&format!("/staff?query={}", "a".repeat(81))).await.refused(400, "invalid_query");
    server.stop().await;
}

#[tokio::test]
async fn a_guest_sees_and_counts_only_people_in_shared_channels() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let known = hire(&owner, "张伟", json!({"department": "销售部"})).await;
    let hidden = hire(&owner, "张伟", json!({"department": "销售部/华东区；法务部", "phone": "13900004321"})).await;
    let guest = owner.invite("guest", &[]).await;
    fill_in(&guest, json!({"department": "销售部"})).await;
    let channel = known.channel("private", &[&guest]).await;
    assert_eq!(tree(&guest, &[]).await, ["销售部 1"]);
    assert_eq!(tree(&owner, &[("query", "销售")]).await, ["销售部 2+"], "a guest is in no department");
    assert_eq!(get(&guest, "/staff", &[]).await["total"], 2);
    assert_eq!(get(&guest, "/staff", &[("department", "销售部")]).await["total"], 1);
    assert!(names(&guest, &[("query", "13900004321")]).await.is_empty());
    assert!(tree(&guest, &[("query", "法务")]).await.is_empty());
    let add = guest.api.post(&format!("/channels/{channel}/departments"), json!({"path": "法务部"})).await;
    add.refused(404, "department_not_found");

    let ids = format!("{},{},{}", known.id, hidden.id, guest.id);
    let labels = async |reader: &Person| get(reader, "/staff/namesakes", &[("ids", &ids)]).await["items"].take();
    assert_eq!(labels(&guest).await, json!([]));
    let both = |first: &str, second: &str| json!([{"user_id": known.id, "label": first}, {"user_id": hidden.id, "label": second}]);
    assert_eq!(labels(&owner).await, both("销售部", "华东区"));
    fill_in(&hidden, json!({"department": "销售部"})).await;
    assert_eq!(labels(&owner).await, both(&known.username, &hidden.username));
    server.stop().await;
}

#[tokio::test]
async fn a_department_is_added_to_a_channel_in_one_step() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let inside = hire(&owner, "Ida", json!({"department": "Sales"})).await;
    let east = hire(&owner, "Eve", json!({"department": "Sales/East"})).await;
    let suspended = hire(&owner, "Sam", json!({"department": "Sales"})).await;
    let other = hire(&owner, "Otto", json!({"department": "Legal"})).await;
    let channel = owner.channel("private", &[&inside, &suspended]).await;
    let suspension = format!("/channels/{channel}/suspensions/{}", suspended.id);
    owner.api.put(&suspension, json!({"seconds": 3_600})).await.expect(204);
    assert_eq!(names(&owner, &[("department", "Sales"), ("not_in", &channel)]).await, ["Eve"]);
    assert_eq!(tree(&owner, &[("channel_id", &channel)]).await, ["Sales 1+"]);

    let path = format!("/channels/{channel}/departments");
    other.api.post(&path, json!({"path": "Legal"})).await.refused(404, "channel_not_found");
    other.api.get(&format!("/staff/departments?channel_id={channel}")).await.refused(404, "channel_not_found");
    for added in [1, 0] {
        assert_eq!(owner.api.post(&path, json!({"path": "sales"})).await.expect(200), json!({"added": added}));
    }
    east.say(&channel, "hello").await;
    suspended.api.get(&format!("/channels/{channel}")).await.refused(404, "channel_not_found");
    owner.api.patch(&format!("/channels/{channel}"), 1, json!({"archived": true})).await.expect(200);
    owner.api.post(&path, json!({"path": "Legal"})).await.refused(409, "channel_archived");
    server.stop().await;
}
