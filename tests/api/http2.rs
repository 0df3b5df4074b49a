//! HTTP/2, with hyper's client.

use std::sync::Arc;

use bytes::Bytes;
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper::client::conn::http2::{self, SendRequest};
use hyper::{Request, Response};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio_rustls::client::TlsStream;

use crate::support::{Options, Server, within};

const BROWSER: [&str; 2] = ["h2", "http/1.1"];

async fn handshake(server: &Server, protocols: [&str; 2]) -> TlsStream<TcpStream> {
    let mut roots = rustls::RootCertStore::empty();
    roots.add(CertificateDer::from_pem_file(server.data().join("tls/ca.pem")).unwrap()).unwrap();
    let mut config = rustls::ClientConfig::builder_with_provider(holdfast_base::tls::provider().into())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    config.alpn_protocols = protocols.map(Vec::from).to_vec();
    let socket = TcpStream::connect(server.address()).await.unwrap();
    tokio_rustls::TlsConnector::from(Arc::new(config)).connect("127.0.0.1".try_into().unwrap(), socket).await.unwrap()
}

#[derive(Clone)]
struct Client(SendRequest<Full<Bytes>>, String);

impl Client {
    async fn connect(server: &Server) -> Self {
        let stream = handshake(server, BROWSER).await;
        assert_eq!(stream.get_ref().1.alpn_protocol(), Some(&b"h2"[..]));
        let (sender, connection) = http2::handshake(TokioExecutor::new(), TokioIo::new(stream)).await.unwrap();
        tokio::spawn(connection);
        Self(sender, server.url())
    }

    async fn send(&self, token: &str, (method, path): (&str, &str), body: String) -> hyper::Result<Response<Incoming>> {
        let request = Request::builder().method(method).uri(format!("{}/api/v1{path}", self.1));
        let request = request.header("authorization", format!("Bearer {token}")).header("origin", &self.1);
        self.0.clone().send_request(request.header("content-type", "application/json").body(body.into()).unwrap()).await
    }

    async fn post(&self, token: &str, path: &str, body: Value) -> Value {
        let response = self.send(token, ("POST", path), body.to_string()).await.unwrap();
        assert!(response.status().is_success(), "{response:?}");
        serde_json::from_slice(&response.into_body().collect().await.unwrap().to_bytes()).unwrap()
    }
}

#[tokio::test]
async fn a_stream_and_other_requests_share_a_connection_within_the_limits() {
    let (mut server, owner) = Server::start_set_up(Options::default()).await;
    let member = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&member]).await;
    let client = Client::connect(&server).await;
    let code = client.post(member.token(), "/me/desktop/codes", json!({})).await["code"].take();
    let secret = client.post("", "/desktop/sessions", json!({"code": code, "device": "Desk"})).await["secret"].take();
    let mut stream = client.send(secret.as_str().unwrap(), ("GET", "/desktop/stream"), String::new()).await.unwrap();

    let message =
        json!({"client_id": crate::support::people::client_id(), "body": format!("@{} over HTTP/2", member.username)});
    client.post(owner.token(), &format!("/channels/{channel}/messages"), message).await;
    let mut lines = String::new();
    while !lines.contains("over HTTP/2") || !lines.ends_with('\n') {
        let frame = within("the notification", stream.frame()).await.unwrap().unwrap();
        lines.push_str(std::str::from_utf8(frame.data_ref().unwrap()).unwrap());
    }
    assert!(lines.lines().all(|line| serde_json::from_str::<Value>(line).is_ok()), "{lines}");

    let long = client.send(&"x".repeat(40_000), ("GET", "/me"), String::new()).await;
    assert!(long.map_or(true, |response| response.status() == 431));
    let large = Client::connect(&server).await.send(owner.token(), ("POST", "/channels"), " ".repeat(200_000)).await;
    assert_eq!(large.unwrap().status(), 413);
    server.stop().await;
}

#[tokio::test]
async fn a_client_that_prefers_http1_gets_it_and_a_refused_upload_is_not_reset_at_once() {
    let mut server = Server::start(Options::default()).await;
    assert_eq!(handshake(&server, ["http/1.1", "h2"]).await.get_ref().1.alpn_protocol(), Some(&b"http/1.1"[..]));

    // Curl shows no response if the stream is reset while it sends.
    let (mut sender, connection) = h2::client::handshake(handshake(&server, BROWSER).await).await.unwrap();
    tokio::spawn(connection);
    let request = Request::patch(format!("{}/api/v1/files/uploads/7", server.url())).body(()).unwrap();
    let (response, mut upload) = sender.send_request(request, false).unwrap();
    let (head, mut refusal) = response.await.unwrap().into_parts();
    while refusal.data().await.is_some() {}
    assert_eq!(head.status, 401);
    let answered = std::time::Instant::now();
    within("the reset", std::future::poll_fn(|cx| upload.poll_reset(cx))).await.unwrap();
    assert!(answered.elapsed().as_millis() > 200, "reset at once");
    server.stop().await;
}

#[tokio::test]
async fn a_stop_waits_for_a_large_response_that_is_read_slowly() {
    let (mut server, owner) = Server::start_set_up(Options::default()).await;
    let (mut builder, stream) = (http2::Builder::new(TokioExecutor::new()), handshake(&server, BROWSER).await);
    let (sender, connection) =
        builder.initial_stream_window_size(65_535).handshake(TokioIo::new(stream)).await.unwrap();
    tokio::spawn(connection);
    let response =
        Client(sender, server.url()).send(owner.token(), ("GET", "/openapi.json"), String::new()).await.unwrap();
    let read = async {
        tokio::time::sleep(std::time::Duration::from_secs(2)).await;
        response.into_body().collect().await.unwrap().to_bytes()
    };
    let (body, _) = tokio::join!(read, server.stop());
    assert!(body.len() > 500_000 && serde_json::from_slice::<Value>(&body).is_ok(), "{} bytes", body.len());
}

#[tokio::test]
async fn it_can_be_turned_off() {
    let mut server = Server::start(Options::default().config("[server]\nhttp2 = false\n")).await;
    assert_eq!(handshake(&server, BROWSER).await.get_ref().1.alpn_protocol(), Some(&b"http/1.1"[..]));
    server.stop().await;
}
