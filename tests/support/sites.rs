//! Sites as real processes, managed through the command line.

use std::path::Path;
use std::time::Duration;

use serde_json::{Value, json};

use crate::support::pair::admin_get;
use crate::support::people::{PASSWORD, Person, client_id, log_in};
use crate::support::server::{Command, Finished, Options, Server, free_port};
use crate::support::wait::{PATIENCE, until};
use crate::support::ws::Ws;

pub(crate) struct Site {
    pub(crate) name: &'static str,
    pub(crate) server: Server,
    /// Where it listens for other sites.
    pub(crate) address: String,
}

/// The options of a node, and the address at which it listens for other sites.
pub(crate) fn node() -> (Options, String) {
    let (mut options, address) = (Options::plain(), format!("127.0.0.1:{}", free_port()));
    options.site.port = free_port();
    options.env = [("HOLDFAST_SITES_LISTEN", &*address), ("HOLDFAST_LIMITS_SENDS_PER_SECOND", "0")]
        .map(|(name, value)| (name.into(), value.into()))
        .into();
    (options, address)
}

pub(crate) fn text(path: &Path) -> &str {
    path.to_str().unwrap()
}

impl Site {
    pub(crate) async fn start(name: &'static str) -> Self {
        let (options, address) = node();
        Self { name, server: Server::start(options).await, address }
    }

    /// The first site, its owner, and a channel with one message from before `site init`.
    pub(crate) async fn first() -> (Self, Person, String) {
        let site = Self::start("北京").await;
        let owner = site.server.set_up().await;
        let channel = owner.channel("public", &[]).await;
        owner.say(&channel, "before the sites").await;
        site.ok(&["init", site.name]).await;
        (site, owner, channel)
    }

    fn command(&self, arguments: &[&str]) -> Command {
        self.server.command(&[&["site"], arguments].concat())
    }

    pub(crate) async fn run(&self, arguments: &[&str]) -> Finished {
        self.command(arguments).run().await
    }

    pub(crate) async fn ok(&self, arguments: &[&str]) -> Value {
        self.run(&[arguments, &["--json"]].concat()).await.json()
    }

    pub(crate) async fn invite(&self, name: &'static str, flags: &[&str]) -> Self {
        let site = Self::start(name).await;
        self.admit(&site, flags).await;
        site
    }

    /// Invites a running, empty server, and lets it join.
    pub(crate) async fn admit(&self, site: &Self, flags: &[&str]) {
        let (name, folder) = (site.name, tempfile::tempdir().unwrap());
        let file = folder.path().join("invitation");
        let invited = self.ok(&[&["invite", name, "--out", text(&file)], flags].concat()).await;
        site.server
            .command(&["site", "join", text(&file)])
            .input(invited["passphrase"].as_str().unwrap())
            .run()
            .await
            .expect(0);
    }

    /// Sets both ends of a direct link.
    pub(crate) async fn dial(&self, other: &Self) {
        other.until_peer(self, "the site is known", |_| true).await;
        self.until_peer(other, "the site is known", |_| true).await;
        other.ok(&["link", self.name, "--direct"]).await;
        self.ok(&["link", other.name, "--direct", &other.address]).await;
    }

    /// A new site that has everything.
    pub(crate) async fn linked(&self, name: &'static str) -> Self {
        let site = self.invite(name, &[]).await;
        site.dial(self).await;
        self.sync(&site).await;
        site
    }

    /// Removes this end of a link that the other site dials.
    pub(crate) async fn cut(&self, other: &Self) {
        self.ok(&["link", other.name, "--off"]).await;
        other.alarm("site_unreachable").await;
    }

    pub(crate) async fn status(&self) -> Option<Value> {
        admin_get(self.server.data(), "/api/v1/admin/sites").await
    }

    pub(crate) async fn until_peer(&self, other: &Self, what: &str, holds: impl Fn(&Value) -> bool) -> Value {
        until(&format!("{} sees of {}: {what}", self.name, other.name), async || {
            self.status().await?["peers"]
                .as_array()?
                .iter()
                .find(|peer| peer["name"] == other.name && holds(peer))
                .cloned()
        })
        .await
    }

    pub(crate) async fn sync(&self, other: &Self) {
        for (from, to) in [(self, other), (other, self)] {
            from.until_peer(to, "it has confirmed everything", |peer| {
                peer["in_sync"] == true && peer["differing"] == 0
            })
            .await;
        }
    }

    pub(crate) async fn alarm(&self, code: &str) -> String {
        let found = until(code, async || {
            self.status().await?["alarms"].as_array()?.iter().find(|alarm| alarm["code"] == code).cloned()
        })
        .await;
        found["detail"].as_str().unwrap().to_owned()
    }

    /// Signs in once the first fill is complete.
    pub(crate) async fn sign_in_when_filled(&self, person: &Person) -> Person {
        until("the site has caught up", async || (self.status().await?["site"]["catching_up"] == false).then_some(()))
            .await;
        self.sign_in(person).await
    }

    pub(crate) async fn sign_in(&self, person: &Person) -> Person {
        Person::from_answer(
            &self.server.api(),
            &log_in(&self.server.api(), &person.username, PASSWORD).await.expect(200),
        )
    }

    /// Carries an export to another site by hand.
    pub(crate) async fn carry_to(&self, other: &Self) -> Value {
        self.carry_within(other, PATIENCE).await
    }

    /// The same, with `timeout` for the export and again for the import.
    pub(crate) async fn carry_within(&self, other: &Self, timeout: Duration) -> Value {
        let stick = tempfile::tempdir().unwrap();
        let folder = text(stick.path());
        self.command(&["export", other.name, folder, "--json"]).timeout(timeout).run().await.json();
        other.command(&["import", folder, "--json"]).timeout(timeout).run().await.json()
    }
}

/// The texts of a channel, once it has this many.
pub(crate) async fn texts(reader: &Person, channel: &str, count: usize) -> Vec<String> {
    until(&format!("{count} messages have arrived"), async || {
        let page = reader.api.get(&format!("/channels/{channel}/messages?limit=1")).await.json();
        (page["last_seq"].as_u64()? >= count as u64).then_some(())
    })
    .await;
    reader
        .history(channel)
        .await
        .iter()
        .map(|message| message["body"].as_str().unwrap_or_default().to_owned())
        .collect()
}

/// Sends numbered messages of 1 KB, so that 128 fill a packet.
pub(crate) async fn send_many(sender: &Person, channel: &str, count: usize) -> Vec<String> {
    let (mut socket, bodies) =
        (Ws::connect(&sender.api).await, Vec::from_iter((0..count).map(|number| format!("{number:.<1000}"))));
    for batch in bodies.chunks(32) {
        let mut last = String::new();
        for body in batch {
            last = socket
                .request(json!({"op": "send", "channel_id": channel, "client_id": client_id(), "body": body}))
                .await;
        }
        assert!(socket.answer(&last).await["error"].is_null());
        socket.forget();
    }
    bodies
}

/// The content of a message's file, once it has arrived.
pub(crate) async fn file(reader: &Person, channel: &str, message: &Value) -> Vec<u8> {
    until("the file has arrived", async || {
        let answer = crate::support::files::read(&reader.api, channel, message).await;
        (answer.status == 200).then(|| answer.body.to_vec())
    })
    .await
}
