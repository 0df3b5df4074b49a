//! Debian's `redis-server` and `nats-server` on loopback, with TLS and an account.

use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use serde_json::{Value, json};

use crate::support::server::free_port;
use crate::support::wait::until;

pub(crate) const SECRET: &str = "p@ss/密码";

pub(crate) struct Broker {
    /// `redis` or `nats`.
    pub(crate) kind: &'static str,
    pub(crate) port: u16,
    folder: tempfile::TempDir,
    process: Option<Child>,
}

impl Drop for Broker {
    fn drop(&mut self) {
        self.kill9();
    }
}

/// The block of a manual that begins with some text. Both languages have the same.
pub(crate) fn manual_block(manual: &str, start: &str) -> String {
    let [english, chinese] = ["", ".zh-CN"].map(|language| {
        let text =
            std::fs::read_to_string(format!("{}/docs/{manual}{language}.md", env!("CARGO_MANIFEST_DIR"))).unwrap();
        text.split("```")
            .filter_map(|block| Some(block.split_once('\n')?.1))
            .find(|block| block.starts_with(start))
            .unwrap()
            .to_owned()
    });
    assert_eq!(english, chinese);
    english
}

impl Broker {
    pub(crate) async fn start(kind: &'static str) -> Self {
        let mut broker = Self { kind, port: free_port(), folder: tempfile::tempdir().unwrap(), process: None };
        let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
        std::fs::write(broker.ca(), made.cert.pem()).unwrap();
        std::fs::write(broker.folder.path().join("broker.key"), made.signing_key.serialize_pem()).unwrap();
        broker.restart(|settings| settings).await;
        broker
    }

    /// Kills it and starts it with the manual's configuration, after a change to that.
    pub(crate) async fn restart(&mut self, change: impl FnOnce(String) -> String) {
        self.kill9();
        let (folder, port) = (self.folder.path().to_str().unwrap(), self.port.to_string());
        let (start, own) = if self.kind == "redis" {
            ("# redis.conf", "bind 127.0.0.1\ndir data\nappendonly yes\nappendfsync always\n")
        } else {
            ("# nats-server.conf", "host: 127.0.0.1\n")
        };
        let mut settings = manual_block("SITE-LINKS", start).replace("6379", &port).replace("4222", &port) + own;
        for (example, real) in
            [("/etc/redis", folder), ("/etc/nats", folder), ("/var/lib/nats", "data"), ("PASSWORD", SECRET)]
        {
            settings = settings.replace(example, real);
        }
        std::fs::write(format!("{folder}/conf"), change(settings)).unwrap();
        std::fs::create_dir_all(format!("{folder}/data")).unwrap();
        let mut command = Command::new(if self.kind == "redis" { "redis-server" } else { "/usr/sbin/nats-server" });
        command.args((self.kind == "nats").then_some("-c")).arg("conf").current_dir(folder);
        let log = self.folder.path().join("log");
        command.stdout(Stdio::from(std::fs::File::create(&log).unwrap()));
        self.process = Some(command.spawn().expect("`make bench-servers` installs it"));
        until("the broker listens", async || tokio::net::TcpStream::connect(("127.0.0.1", self.port)).await.ok()).await;
        // Redis listens while it still loads its data, and refuses commands.
        let is_loaded = || self.kind == "nats" || std::fs::read_to_string(&log).unwrap().contains("Ready to accept");
        until("the broker is ready", async || is_loaded().then_some(())).await;
    }

    pub(crate) fn kill9(&mut self) {
        if let Some(mut process) = self.process.take() {
            let _ = process.kill();
            let _ = process.wait();
        }
    }

    /// Kills it, and starts it without its data.
    pub(crate) async fn restart_empty(&mut self) {
        self.kill9();
        std::fs::remove_dir_all(self.folder.path().join("data")).unwrap();
        self.restart(|settings| settings).await;
    }

    pub(crate) fn ca(&self) -> PathBuf {
        self.folder.path().join("broker.pem")
    }

    pub(crate) fn url(&self) -> String {
        format!("{}://127.0.0.1:{}", if self.kind == "redis" { "rediss" } else { "tls" }, self.port)
    }

    /// As the API takes it.
    pub(crate) fn settings(&self) -> Value {
        json!({"url": self.url(), "username": "beijing", "password": SECRET, "ca_pem": std::fs::read_to_string(self.ca()).unwrap()})
    }

    pub(crate) async fn client(&self) -> holdfast_brokers::Client {
        self.client_with(None).await
    }

    /// `max_bytes` is for the NATS streams that it creates.
    pub(crate) async fn client_with(&self, max_bytes: Option<u64>) -> holdfast_brokers::Client {
        let options = holdfast::core::broker::BrokerOptions { max_bytes, ..Default::default() };
        let (password, ca_pem) =
            (holdfast::core::rows::Secret::text(SECRET), std::fs::read_to_string(self.ca()).unwrap());
        let settings = holdfast::core::broker::Broker {
            url: self.url(),
            username: "beijing".into(),
            password,
            ca_pem,
            options: Some(options.into()),
        };
        until("the broker signs in", async || holdfast_brokers::Client::connect(&settings).await.ok()).await
    }
}
