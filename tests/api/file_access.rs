//! Cookies and tickets of files, and what a browser may keep.

use serde_json::json;

use crate::support::files::{address, send_file};
use crate::support::retention::Clock;
use crate::support::{Api, Call, Options, Person, Server};

async fn key(person: &Person, route: &str, field: &str) -> String {
    person.api.get(route).await.expect(200)[field].as_str().unwrap().to_owned()
}

async fn status(api: &Api, address: &str, headers: &[(&str, &str)]) -> u16 {
    api.send(headers.iter().fold(Call::new("GET", address), |call, (name, value)| call.header(name, value)))
        .await
        .status
}

/// A private channel's two files, which the member may read.
async fn two_files(owner: &Person, member: &Person) -> (String, [String; 2]) {
    let channel = owner.channel("private", &[member]).await;
    let first = address(&channel, &send_file(owner, &channel, "a.bin", b"first file").await);
    let second = address(&channel, &send_file(owner, &channel, "b.bin", b"second file").await);
    (channel, [first, second])
}

#[tokio::test]
async fn an_object_ticket_opens_one_file_for_minutes_and_its_download_resumes() {
    let clock = Clock::new();
    let (mut server, owner) = Server::start_set_up(clock.options(Options::plain())).await;
    let (member, nobody) = (owner.invite("member", &[]).await, server.api());
    let (_, [first, second]) = two_files(&owner, &member).await;
    let route = format!("/files/object-ticket?path={first}");
    let ticket = key(&member, &route, "ticket").await;
    let ticketed = format!("{first}?download=true&ticket={ticket}");
    let download = nobody.send(Call::new("GET", &ticketed)).await;
    assert_eq!((&download.body[..], download.header("cache-control")), (&b"first file"[..], "no-store"));
    assert_eq!(status(&nobody, &format!("{second}?ticket={ticket}"), &[]).await, 401);
    assert_eq!(status(&nobody, &first, &[("cookie", &format!("holdfast_files={ticket}"))]).await, 401);

    let cookie = download.header("set-cookie").split(';').next().unwrap();
    let resume = [("cookie", cookie), ("range", "bytes=6-")];
    assert_eq!(status(&nobody, &format!("{first}?ticket=o1-1-00"), &resume).await, 206);
    assert_eq!([status(&nobody, &first, &resume[..1]).await, status(&nobody, &second, &resume).await], [401, 401]);

    clock.set(1);
    assert_eq!(status(&nobody, &ticketed, &[]).await, 401);
    let from_the_future = format!("{first}?ticket={}", key(&member, &route, "ticket").await);
    clock.set(0);
    assert_eq!(status(&nobody, &from_the_future, &[]).await, 401);
    member.api.post("/logout", json!({})).await.expect(204);
    assert_eq!([status(&nobody, &ticketed, &[]).await, status(&nobody, &first, &resume).await], [401, 401]);
    server.stop().await;
}

#[tokio::test]
async fn a_cookie_reads_only_files_and_only_with_the_users_rights() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (member, nobody) = (owner.invite("member", &[]).await, server.api());
    let (channel, [file, _]) = two_files(&owner, &member).await;
    let value = key(&member, "/files/cookie", "value").await;
    let cookie = format!("other=1; holdfast_files_1=stale; holdfast_files_8443={value}");
    let read = nobody.send(Call::new("GET", &file).header("cookie", &cookie)).await;
    let headers = ["cache-control", "cross-origin-resource-policy"].map(|name| read.header(name));
    assert_eq!((read.status, headers), (200, ["no-store", "same-origin"]));
    assert_eq!(status(&nobody, "/api/v1/me", &[("cookie", &cookie)]).await, 401);
    assert_eq!(status(&nobody, &format!("{file}?ticket={value}"), &[]).await, 401);

    let opened = Call::new("GET", &format!("{file}?ticket=x&download=true")).header("sec-fetch-dest", "document");
    assert_eq!(nobody.send(opened).await.header("location"), format!("/file#{file}?download=true"));
    owner.api.delete(&format!("/channels/{channel}/members/{}", member.id)).await.expect(204);
    assert_eq!(status(&nobody, &file, &[("cookie", &cookie)]).await, 404);
    server.stop().await;
}

#[tokio::test]
async fn an_admin_ends_session_tickets_and_signs_nobody_out() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (member, nobody) = (owner.invite("member", &[]).await, server.api());
    let (_, [file, _]) = two_files(&owner, &member).await;
    let ticketed = async || format!("{file}?ticket={}", key(&member, "/files/ticket", "ticket").await);
    let cookie = format!("holdfast_files={}", key(&member, "/files/cookie", "value").await);
    let old = ticketed().await;
    assert_eq!(status(&nobody, &old, &[]).await, 200);
    assert!(owner.api.delete("/admin/session-tickets").await.expect(200)["ended_ms"].is_u64());
    let new = ticketed().await;
    assert_eq!([status(&nobody, &old, &[]).await, status(&nobody, &new, &[]).await], [401, 200]);

    owner.api.put("/admin/session-tickets", json!({"allowed": false})).await.expect(200);
    member.api.get("/files/ticket").await.refused(403, "session_tickets_off");
    assert_eq!([status(&nobody, &new, &[]).await, status(&nobody, &file, &[("cookie", &cookie)]).await], [401, 200]);
    owner.api.put("/admin/session-tickets", json!({"allowed": true})).await.expect(200);
    assert_eq!([status(&nobody, &new, &[]).await, status(&nobody, &ticketed().await, &[]).await], [401, 200]);
    assert_eq!(
        [owner.audited("session_tickets.end").await.len(), owner.audited("session_tickets.update").await.len()],
        [1, 2]
    );
    server.stop().await;
}
