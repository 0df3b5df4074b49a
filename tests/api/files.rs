//! Files from the first byte to the last: uploads that are broken off, messages with them, who may read them, what is allowed.

use std::time::{Duration, SystemTime};

use serde_json::json;

pub(crate) use crate::support::files::upload;
use crate::support::files::{address, append, begin, read, send_file, send_uploads as send};
use crate::support::{Call, Options, Person, Server, until};

#[tokio::test]
async fn an_upload_goes_on_where_it_was_broken_off() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&member]).await;
    let content: Vec<u8> = (0..300_000_u32).flat_map(u32::to_le_bytes).collect();
    let id = begin(&owner.api, "磐信 报告.bin", content.len()).await;
    append(&owner.api, &id, (0, &content[..400_000])).await.expect(204);
    send(&owner, &channel, &[&id]).await.refused(409, "upload_not_complete");
    // The process dies; what was told to have arrived is there.
    server.kill9();
    server.start_again().await;
    let again = |person: &Person| Person { api: server.api().with_token(person.token()), ..person.clone() };
    let (owner, member) = (again(&owner), again(&member));
    let place = format!("/api/v1/files/uploads/{id}");
    let head = owner.api.send(Call::new("HEAD", &place)).await;
    assert_eq!((head.status, head.header("upload-offset"), head.header("upload-length")), (200, "400000", "1200000"));
    append(&owner.api, &id, (5, b"x")).await.refused(409, "upload_offset_wrong");
    member.api.send(Call::new("GET", &place)).await.refused(404, "upload_not_found");
    append(&owner.api, &id, (400_000, &content[400_000..])).await.expect(204);

    let message = send(&owner, &channel, &[&id]).await.expect(201);
    let file = &message["files"][0];
    assert_eq!((&file["name"], &file["bytes"]), (&json!("磐信 报告.bin"), &json!(1_200_000)), "{message}");
    let page = member.api.get(&format!("/channels/{channel}/messages")).await.expect(200);
    assert_eq!(page["items"][0], message, "in a page as when it was sent");
    let address = address(&channel, &message);
    let whole = member.api.send(Call::new("GET", &address)).await;
    assert!(whole.status == 200 && whole.body == content, "{} bytes", whole.body.len());
    assert!(
        whole.header("content-disposition").starts_with("attachment; filename=\"__ __.bin\"; filename*=UTF-8''%E7")
    );
    let part = member.api.send(Call::new("GET", &address).header("range", "bytes=399998-400003")).await;
    assert_eq!((part.status, part.header("content-range")), (206, "bytes 399998-400003/1200000"));
    assert_eq!(part.body, &content[399_998..400_004]);
    server.stop().await;
}

#[tokio::test]
async fn a_file_is_for_those_who_may_read_its_message() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (member, stranger) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let channel = owner.channel("private", &[&member]).await;
    let page = b"<html><script>alert(1)</script></html>";
    let first = upload(&owner.api, "page.html", page).await;
    let message = send(&owner, &channel, &[&first]).await.expect(201);
    let address = address(&channel, &message);
    stranger.api.send(Call::new("GET", &address)).await.refused(404, "channel_not_found");
    member.api.anonymous().send(Call::new("GET", &address)).await.refused(401, "unauthenticated");

    // Browsers load pictures by addresses alone.
    let ticket = member.api.get("/files/ticket").await.expect(200)["ticket"].as_str().unwrap().to_owned();
    let by_ticket = |ticket: &str| Call::new("GET", &format!("{address}?ticket={ticket}"));
    let read = member.api.anonymous().send(by_ticket(&ticket)).await;
    assert_eq!((read.status, &read.body[..]), (200, &page[..]));
    // It never runs as a page of this server.
    assert_eq!(read.header("content-type"), "application/octet-stream");
    assert!(read.header("content-disposition").starts_with("attachment"));
    let mut other = ticket.clone();
    other.replace_range(other.len() - 1.., if ticket.ends_with('0') { "1" } else { "0" });
    member.api.anonymous().send(by_ticket(&other)).await.refused(401, "unauthenticated");
    // It opens nothing else, and ends with the session.
    member
        .api
        .anonymous()
        .send(Call::new("GET", &format!("/api/v1/me?ticket={ticket}")))
        .await
        .refused(401, "unauthenticated");
    member.api.post("/logout", json!({})).await.expect(204);
    member.api.anonymous().send(by_ticket(&ticket)).await.refused(401, "unauthenticated");

    // Somebody else's upload cannot be sent, and a deleted message has no file any more.
    send(&stranger, &stranger.channel("private", &[]).await, &[&first]).await.refused(404, "upload_not_found");
    let place = format!("/api/v1/channels/{channel}/messages/{}", message["seq"]);
    owner.api.send(Call::new("DELETE", &place).if_match(1)).await.expect(200);
    owner.api.send(Call::new("GET", &address)).await.refused(404, "file_not_found");
    server.stop().await;
}

#[tokio::test]
async fn what_is_too_large_is_told_before_a_byte_is_sent() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let rules = owner.api.get("/settings/files").await.expect(200);
    assert_eq!((&rules["file_bytes_max"], &rules["person_bytes_max"]), (&json!(1_u64 << 30), &json!(0)), "{rules}");
    let limits = json!({"file_bytes_max": 1_000, "person_bytes_max": 1_500});
    owner.api.patch("/settings/files", &rules["version"], limits).await.expect(200);
    let ask = |bytes: &str| Call::new("POST", "/api/v1/files/uploads").header("upload-length", bytes);
    let refused = member.api.send(ask("1001")).await.refused(413, "file_too_large");
    assert!(refused["detail"].as_str().unwrap().contains("1000"), "{refused}");
    member.api.send(ask("many")).await.refused(400, "invalid_header");
    let channel = member.channel("private", &[]).await;
    let one = upload(&member.api, "one", &[1; 1_000]).await;
    send(&member, &channel, &[&one]).await.expect(201);
    member.api.send(ask("501")).await.refused(409, "file_quota_reached");
    let small = begin(&member.api, "small", 10).await;
    append(&member.api, &small, (0, &[0; 11])).await.refused(413, "file_too_large");
    member.api.send(Call::new("DELETE", &format!("/api/v1/files/uploads/{small}"))).await.expect(204);
    let empty = upload(&member.api, "", b"").await;
    let message = send(&member, &channel, &[&empty]).await.expect(201);
    assert_eq!((&message["files"][0]["name"], &message["files"][0]["bytes"]), (&json!("file"), &json!(0)));
    server.stop().await;
}

/// A picture that says where it was taken, held as one holds a phone: 32 points wide, 48 high.
const PHOTO: &[u8] = include_bytes!("../fixtures/media/held-6.jpg");

#[tokio::test]
async fn a_picture_has_previews_and_keeps_its_place_to_itself() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    let photo = upload(&owner.api, "beach.txt", PHOTO).await;
    let message = send(&owner, &channel, &[&photo]).await.expect(201);
    let file = &message["files"][0];
    assert_eq!(file["media_type"], "image/jpeg", "what is in it counts, not its name: {file}");
    assert_eq!((&file["width"], &file["height"]), (&json!(48), &json!(32)), "{file}");
    assert!(file["placeholder"].as_str().is_some_and(|colours| !colours.is_empty()), "{file}");
    let address = address(&channel, &message);
    let small = owner.api.send(Call::new("GET", &format!("{address}?preview=360"))).await;
    assert!(small.status == 200 && small.header("content-type").starts_with("image/"), "{small}");
    let whole = owner.api.send(Call::new("GET", &address)).await;
    assert!(whole.body == PHOTO && whole.header("content-disposition").starts_with("inline"));

    // What the organisation wants out of originals is out before they are stored.
    let rules = owner.api.get("/settings/files").await.expect(200);
    owner.api.patch("/settings/files", &rules["version"], json!({"strip_originals": true})).await.expect(200);
    let again = upload(&owner.api, "beach.jpg", PHOTO).await;
    let message = send(&owner, &channel, &[&again]).await.expect(201);
    let stripped = owner.api.send(Call::new("GET", &self::address(&channel, &message))).await;
    assert_eq!(stripped.status, 200);
    let says_where = |bytes: &[u8]| memchr::memmem::find(bytes, b"SECRET-PLACE").is_some();
    assert!(says_where(PHOTO) && !says_where(&stripped.body), "{} bytes", stripped.body.len());
    server.stop().await;
}

#[tokio::test]
async fn an_upload_whose_bytes_are_gone_begins_anew() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let id = begin(&owner.api, "a.txt", 10).await;
    append(&owner.api, &id, (0, b"01234")).await.expect(204);
    server.kill9();
    // As after a crash in the moment in which a content gets its place.
    std::fs::remove_file(server.data().join("blobs/uploads").join(format!("{id}.part"))).unwrap();
    server.start_again().await;
    let api = server.api().with_token(owner.token());
    assert_eq!(api.send(Call::new("HEAD", &format!("/api/v1/files/uploads/{id}"))).await.header("upload-offset"), "0");
    append(&api, &id, (0, b"0123456789")).await.expect(204);
    server.stop().await;
}

#[tokio::test]
async fn files_are_listed_by_kind_and_what_they_take_is_known() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&member]).await;
    let photo = send_file(&owner, &channel, "beach.jpg", PHOTO).await;
    member.say(&channel, "no file").await;
    let text = send_file(&member, &channel, "plan.txt", b"the plan").await;
    let pair = [upload(&owner.api, "a.txt", b"a").await, upload(&owner.api, "again.jpg", PHOTO).await];
    let both = send(&owner, &channel, &[&pair[0], &pair[1]]).await.expect(201);
    let list = async |person: &Person, path: &str| {
        let page = person.api.get(path).await.expect(200);
        let items = page["items"].as_array().unwrap().clone();
        let names = items.iter().flat_map(|message| message["files"].as_array().unwrap());
        (names.map(|file| file["name"].as_str().unwrap().to_owned()).collect::<Vec<_>>(), page["next_cursor"].clone())
    };
    let all = format!("/channels/{channel}/files");
    assert_eq!(
        list(&member, &all).await,
        (["a.txt", "again.jpg", "plan.txt", "beach.jpg"].map(str::to_owned).to_vec(), json!(null))
    );
    assert_eq!(list(&member, &format!("{all}?kind=picture")).await.0, ["again.jpg", "beach.jpg"]);
    let (first, next) = list(&member, &format!("{all}?kind=document&limit=1")).await;
    let (second, _) = list(&member, &format!("{all}?kind=document&limit=1&cursor={}", next.as_str().unwrap())).await;
    assert_eq!((first, second), (vec!["a.txt".to_owned()], vec!["plan.txt".to_owned()]));
    assert_eq!(list(&owner, "/files?limit=1").await.0, ["a.txt", "again.jpg"]);
    assert_eq!(list(&member, "/files").await.0, ["plan.txt"]);
    assert_eq!(member.api.get("/files/usage").await.expect(200), json!({"files": 1, "bytes": 8}));
    let stranger = owner.invite("member", &[]).await;
    stranger.api.get(&all).await.refused(404, "channel_not_found");

    let room = owner.api.get("/settings/files/usage").await.expect(200);
    let photos = PHOTO.len() as u64;
    assert_eq!(room["all"], json!({"files": 3, "bytes": photos + 9}), "each content once: {room}");
    assert_eq!(room["people"][0]["user"]["id"], json!(owner.id));
    assert_eq!(room["people"][0]["used"], json!({"files": 3, "bytes": 2 * photos + 1}));
    assert_eq!(room["people"][1]["used"], json!({"files": 1, "bytes": 8}));
    assert_eq!(
        (&room["channels"], &room["private"]["files"]),
        (&json!([]), &json!(4)),
        "private channels are not named"
    );
    for message in [&photo, &text, &both] {
        let place = format!("/api/v1/channels/{channel}/messages/{}", message["seq"]);
        owner.api.send(Call::new("DELETE", &place).if_match(1)).await.expect(200);
    }
    let room = owner.api.get("/settings/files/usage").await.expect(200);
    assert_eq!(
        room,
        json!({"all": {"files": 0, "bytes": 0}, "people": [], "channels": [], "private": {"files": 0, "bytes": 0}})
    );
    server.stop().await;
}

#[tokio::test]
async fn a_content_goes_a_day_after_the_last_message_with_it() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    let lonely = send_file(&owner, &channel, "a", b"in one message").await;
    let shared = send_file(&owner, &channel, "b", b"in two messages").await;
    let left = send_file(&owner, &channel, "c", b"in two messages").await;
    for message in [&lonely, &shared] {
        let place = format!("/api/v1/channels/{channel}/messages/{}", message["seq"]);
        owner.api.send(Call::new("DELETE", &place).if_match(1)).await.expect(200);
    }
    let place = |message: &serde_json::Value| {
        let id = message["files"][0]["id"].as_str().unwrap();
        server.data().join("blobs").join(&id[..2]).join(&id[2..4]).join(id)
    };
    let (gone, stays) = (place(&lonely), place(&left));
    server.stop().await;
    for path in [&gone, &stays] {
        let file = std::fs::File::options().write(true).open(path).unwrap();
        file.set_modified(SystemTime::now() - Duration::from_secs(26 * 3_600)).unwrap();
    }
    server.start_again().await;
    until("the content is removed", async || (!gone.exists()).then_some(())).await;
    let api = server.api().with_token(owner.token());
    assert_eq!(read(&api, &channel, &left).await.body, &b"in two messages"[..]);
    assert!(stays.exists());
    server.stop().await;
}

#[tokio::test]
async fn tus_clients_get_the_protocols_headers_and_may_override_the_method() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let options = server.api().send(Call::new("OPTIONS", "/api/v1/files/uploads")).await;
    assert_eq!((options.status, options.header("tus-version")), (204, "1.0.0"));
    assert_eq!(options.header("tus-extension"), "creation,termination");
    let place = format!("/api/v1/files/uploads/{}", begin(&owner.api, "a.txt", 10).await);
    let post = |method: &str| Call::new("POST", &place).header("x-http-method-override", method);
    let part = || post("PATCH").header("upload-offset", "0").raw("application/offset+octet-stream", "hello");
    server.api().send(part()).await.refused(401, "unauthenticated");
    for (call, status, (name, value)) in [
        (part(), 204, ("upload-offset", "5")),
        (post("HEAD"), 200, ("upload-offset", "5")),
        (part(), 409, ("content-type", "application/problem+json")),
        (post("DELETE").header("tus-resumable", "0.2.2"), 412, ("tus-version", "1.0.0")),
        (post("PUT"), 405, ("allow", "GET,HEAD,PATCH,DELETE,OPTIONS")),
        (post("DELETE"), 204, ("cache-control", "no-store")),
        (Call::new("HEAD", &place), 404, ("cache-control", "no-store")),
    ] {
        let answer = owner.api.send(call).await;
        assert_eq!((answer.status, answer.header("tus-resumable"), answer.header(name)), (status, "1.0.0", value));
    }
    server.stop().await;
}
