//! Behind HAProxy as a firewall and the manual's nginx, each client keeps its address and its own sign-in limit.

use serde_json::{Value, json};

use crate::support::brokers::manual_block;
use crate::support::people::PASSWORD;
use crate::support::proxies::Proxy;
use crate::support::server::free_port;
use crate::support::{Options, Server};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_client_behind_two_proxies_keeps_its_address() {
    let config = "[server]\nbehind_proxy = true\ntrusted_proxies = ['127.0.0.1', '127.0.9.0/28']\n[auth]\nlogin_address_burst = 5\n";
    let (mut server, owner) = Server::start_set_up(Options::plain().config(config)).await;
    let (inner, outer) = (free_port(), free_port());
    let location = manual_block("OPERATIONS", "location /").replace("127.0.0.1:8080", &server.address());
    let _nginx = Proxy::nginx(&location, inner).await;
    let firewall = format!(
        "listen firewall\n  mode http\n  bind 127.0.0.1:{outer}\n  option forwardfor\n  server nginx 127.0.0.1:{inner} source 127.0.9.9"
    );
    let _haproxy = Proxy::haproxy(&firewall, outer).await;
    let sign_in = async |from: &str, username: &str, password: &str| -> Value {
        let mut curl = tokio::process::Command::new("curl");
        curl.args([
            "--silent",
            "--noproxy",
            "*",
            "--interface",
            from,
            "--header",
            "x-forwarded-for: 127.30.0.1",
            "--json",
        ]);
        curl.arg(json!({"username": username, "password": password}).to_string());
        serde_json::from_slice(
            &curl.arg(format!("http://127.0.0.1:{outer}/api/v1/login")).output().await.unwrap().stdout,
        )
        .unwrap()
    };

    let mut is_throttled = false;
    for number in 0..20 {
        is_throttled |= sign_in("127.20.0.66", &format!("nobody{number}"), "a wrong password").await["status"] == 429;
    }
    assert!(is_throttled);
    assert_eq!(sign_in("127.20.0.57", &owner.username, PASSWORD).await["session"]["address"], "127.20.0.57");
    server.stop().await;
}
