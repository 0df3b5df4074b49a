//! Where links lead, and which pages may call: the addresses that people really use.

use std::collections::BTreeSet;

use std::net::IpAddr;

use holdfast::bench::client::{Endpoint, Trust};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

use crate::api::socket::ask;
use crate::support::{Api, Call, Options, Server, until, within};

/// A server on every address of the machine, as by default, whose own certificate also names 127.0.0.2: that stands for its
/// address in the organisation's network.
fn everywhere() -> Options {
    let mut options = Options::default();
    options.site.host = "0.0.0.0".to_owned();
    options.env.push(("HOLDFAST_TLS_NAMES".to_owned(), "127.0.0.2".to_owned()));
    options
}

/// The server as somebody meets it who types this host.
fn by(server: &Server, host: &str) -> (String, Api) {
    let port = server.address().rsplit_once(':').unwrap().1.to_owned();
    let url = format!("https://{host}:{port}");
    let trust = Trust::CaFile(server.data().join("tls/ca.pem"));
    (url.clone(), Api::new(Endpoint::new(&url, &trust).unwrap()))
}

fn link_of(invitation: &Value) -> String {
    invitation["link"].as_str().unwrap().split_once("/invite#").unwrap().0.to_owned()
}

#[tokio::test]
async fn who_types_no_https_is_led_on() {
    let mut server = Server::start(Options::default()).await;
    let address = server.address().trim_start_matches("https://").to_owned();
    let mut stream = tokio::net::TcpStream::connect(&address).await.unwrap();
    let request = "GET /c/7?at=3 HTTP/1.1\r\nHost: chat.office.lan:8443\r\nConnection: close\r\n\r\n";
    stream.write_all(request.as_bytes()).await.unwrap();
    let mut answer = String::new();
    within("the answer", stream.read_to_string(&mut answer)).await.unwrap();
    assert!(answer.starts_with("HTTP/1.1 307 "), "{answer}");
    assert!(answer.contains("location: https://chat.office.lan:8443/c/7?at=3\r\n"), "{answer}");
    server.api().get("/server").await.expect(200);
    server.stop().await;
}

#[tokio::test]
async fn an_invitation_leads_where_its_maker_is() {
    let (mut server, owner) = Server::start_set_up(everywhere()).await;
    let (url, api) = by(&server, "127.0.0.2");
    let api = api.with_token(owner.token());
    let invitation = api.post("/invites", json!({"role": "member"})).await.expect(201);
    assert_eq!(link_of(&invitation), url);
    // Who types what leads nowhere from another machine gets the machine's address, if it is in a network.
    let at_machine = link_of(&owner.invitation(json!({"role": "member"})).await);
    let by_socket = Call::new("POST", "/api/v1/invites").json(&json!({"role": "member"}));
    let by_operator = link_of(&ask(&server, by_socket).await.expect(201));
    assert_eq!(at_machine, by_operator);
    let host = by_operator.strip_prefix("https://").unwrap().rsplit_once(':').unwrap().0;
    let sans = owner.api.get("/admin/certificate").await.expect(200)["sans"].clone();
    assert!(sans.as_array().unwrap().contains(&json!(host)), "{host} is not in {sans}");
    server.stop().await;
}

#[tokio::test]
async fn the_address_that_the_organisation_says_is_in_links_and_in_the_own_certificate_at_once() {
    let (mut server, owner) = Server::start_set_up(everywhere()).await;
    let welcome = owner.api.get("/settings/welcome").await.expect(200);
    let change = json!({"public_url": "Chat.Example.lan:443/"});
    let changed = owner.api.patch("/settings/welcome", &welcome["version"], change).await.expect(200);
    assert_eq!(changed["public_url"], "https://chat.example.lan");
    until("the certificate names it", async || {
        let certificate = owner.api.get("/admin/certificate").await.expect(200);
        certificate["sans"].as_array()?.contains(&json!("chat.example.lan")).then_some(())
    })
    .await;
    assert_eq!(link_of(&owner.invitation(json!({"role": "member"})).await), "https://chat.example.lan");
    let addresses = owner.api.get("/server").await.expect(200)["addresses"].take();
    if server.is_follower() {
        let own: BTreeSet<&str> = addresses.as_array().unwrap().iter().filter_map(|url| url.as_str()).collect();
        assert!(own.len() == 3 && !own.contains("https://chat.example.lan"), "each node keeps its own: {addresses}");
    } else {
        assert_eq!(addresses, json!(["https://chat.example.lan"]));
    }
    server.stop().await;
}

#[tokio::test]
async fn behind_a_proxy_the_link_is_what_the_browser_shows() {
    let mut options = Options::plain();
    options.args.push("--behind-proxy".to_owned());
    let (mut server, owner) = Server::start_set_up(options).await;
    let invite = Call::new("POST", "/api/v1/invites").json(&json!({"role": "member"}));
    let forwarded =
        invite.clone().header("x-forwarded-host", "Chat.Example.lan:443").header("x-forwarded-proto", "https");
    assert_eq!(link_of(&owner.api.send(forwarded).await.expect(201)), "https://chat.example.lan");
    server.stop().await;
    // Without a proxy nobody's word counts.
    server.change(|options| options.args.clear());
    server.restart().await;
    let owner = server.api().with_token(owner.token());
    let forged = invite.header("x-forwarded-host", "elsewhere.example").header("x-forwarded-proto", "https");
    assert_eq!(link_of(&owner.send(forged).await.expect(201)), server.url());
    server.stop().await;
}

#[tokio::test]
async fn the_set_up_link_leads_to_the_machine_and_is_printed_again_alike() {
    let mut server = Server::start(everywhere()).await;
    let told = until("the link is printed", async || {
        let text = server.stdout();
        let line = text.lines().find(|line| line.contains("/setup#"))?;
        text.contains("holdfast init --link").then(|| line.trim().to_owned())
    })
    .await;
    let again = server.command(&["init", "--link"]).run().await;
    assert!(again.expect(0).stdout.contains(&told), "{told}: {again:?}");
    let (url, token) = told.split_once("/setup#").unwrap();
    let endpoint = Endpoint::new(url, &Trust::CaFile(server.data().join("tls/ca.pem"))).unwrap();
    let checked = Api::new(endpoint).post("/setup/check", json!({"token": token})).await;
    assert_eq!(checked.status, 204, "the printed link works as it is: {checked}");
    server.stop().await;
}

#[tokio::test]
async fn the_set_up_page_is_told_what_is_wrong_with_an_address() {
    let mut server = Server::start(everywhere()).await;
    let token = server.setup_token();
    let (url, api) = by(&server, "127.0.0.2");
    let look = async |typed: &str| {
        let body = json!({"token": token, "url": typed});
        api.post("/setup/address", body).await.expect(200)
    };
    let empty = look("").await;
    assert_eq!((&empty["url"], &empty["suggestions"][0]), (&json!(""), &json!(url)));
    for suggestion in empty["suggestions"].as_array().unwrap() {
        let host = suggestion.as_str().unwrap().strip_prefix("https://").unwrap().rsplit_once(':').unwrap().0;
        let ip: IpAddr = host.trim_matches(['[', ']']).parse().unwrap();
        std::net::UdpSocket::bind((ip, 0))
            .unwrap_or_else(|error| panic!("{suggestion} is not of this machine: {error}"));
    }
    for (typed, url, problem) in [
        ("chat example", "chat example", "no_address"),
        ("LOCALHOST", "https://localhost", "loopback_only"),
        ("http://192.0.2.7/", "http://192.0.2.7", "wrong_scheme"),
        ("https://192.0.2.7:443/", "https://192.0.2.7", "elsewhere"),
        ("nobody.invalid", "https://nobody.invalid", "unresolved"),
    ] {
        let judged = look(typed).await;
        assert_eq!((&judged["url"], &judged["problem"]), (&json!(url), &json!(problem)), "{typed}");
    }
    api.post("/setup/address", json!({"token": "hfs_wrong", "url": ""})).await.refused(403, "setup_token_invalid");
    server.stop().await;
}

#[tokio::test]
async fn a_page_may_call_however_its_address_was_written() {
    for (written, origin) in [
        ("https://chat.example.lan:443", "https://chat.example.lan"),
        ("https://Chat.Example.LAN/", "https://chat.example.lan"),
        ("https://[FD00:0::1]:8443", "https://[fd00::1]:8443"),
        ("https://聊天.example", "https://xn--rss932g.example"),
    ] {
        let mut options = Options::plain();
        options.args.extend(["--public-url".to_owned(), written.to_owned()]);
        let mut server = Server::start(options).await;
        let preflight = |origin: &str| {
            let call = Call::new("OPTIONS", "/api/v1/login").header("origin", origin);
            call.header("access-control-request-method", "POST")
        };
        let allowed = server.api().send(preflight(origin)).await;
        assert_eq!(allowed.header("access-control-allow-origin"), origin, "{written}: {allowed}");
        for foreign in ["https://evil.example", "null", "http://chat.example.lan"] {
            let refused = server.api().send(preflight(foreign)).await;
            assert_eq!(refused.header("access-control-allow-origin"), "", "{foreign}: {refused}");
        }
        server.stop().await;
    }
}
