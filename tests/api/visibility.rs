//! Who sees what. Every GET route and every event goes through each role, and through a member who was just removed; the table in
//! `docs/SECURITY.md` is checked cell by cell.

mod events;
mod growth;
mod manual;
mod routes;

use serde_json::{Value, json};

use crate::support::files::{send_uploads, upload};
use crate::support::people::client_id;
use crate::support::{Api, Options, Person, Server};

/// Every text that only the members of a private conversation may see begins so.
const SECRET: &str = "zqsecret";
/// No reader may see this: it was deleted.
const DELETED: &str = "zqdeleted";

/// Who looks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Reader {
    Stranger,
    Guest,
    /// A bot with a token.
    Bot,
    Member,
    /// A member who was in the private channel until a moment ago.
    Removed,
    /// A member who is in the private channel and manages it.
    Insider,
    Auditor,
    Admin,
    Owner,
}

/// A server with a private channel, a direct message and a group, each with something of everything.
struct World {
    server: Server,
    owner: Person,
    insider: Person,
    /// The other member of all three conversations.
    colleague: Person,
    removed: Person,
    others: Vec<(Reader, Api)>,
    channel: String,
    thread: String,
    /// The channel's first message: it has a file, an earlier text, a reaction, a pin and a thread.
    first: Value,
    /// The other conversations.
    direct: String,
    group: String,
}

impl World {
    /// `removed` is still in the channel.
    async fn new() -> Self {
        Self::with(Options::plain()).await
    }

    async fn with(options: Options) -> Self {
        let (server, owner) = Server::start_set_up(options).await;
        let [insider, colleague, removed] =
            [owner.invite("member", &[]).await, owner.invite("member", &[]).await, owner.invite("member", &[]).await];
        let token =
            owner.api.post("/bots", json!({"name": "Builder", "channel_ids": []})).await.expect(201)["token"].clone();
        let mut others = vec![
            (Reader::Stranger, owner.api.anonymous()),
            (Reader::Bot, owner.api.with_token(token.as_str().unwrap())),
        ];
        for (reader, role) in [
            (Reader::Guest, "guest"),
            (Reader::Member, "member"),
            (Reader::Auditor, "auditor"),
            (Reader::Admin, "admin"),
        ] {
            others.push((reader, owner.invite(role, &[]).await.api));
        }
        let create = json!({"kind": "private", "name": "zqsecret-name", "topic": "zqsecret-topic", "member_ids": [colleague.id, removed.id]});
        let id = |entry: Value| entry["channel"]["id"].as_str().unwrap().to_owned();
        let channel = id(insider.api.post("/channels", create).await.expect(201));
        let direct = id(insider.api.post("/channels/direct", json!({"user_id": colleague.id})).await.expect(201));
        let third = owner.invite("member", &[]).await;
        let group = id(insider
            .api
            .post("/channels/group", json!({"user_ids": [insider.id, colleague.id, third.id]}))
            .await
            .expect(201));
        let mut first = Value::Null;
        for place in [&direct, &group, &channel] {
            let file = upload(&insider.api, "zqsecret-file.txt", format!("zqsecret-content {place}").as_bytes()).await;
            first = send_uploads(&insider, place, &[&file]).await.expect(201);
            insider
                .api
                .patch(&format!("/channels/{place}/messages/1"), 1, json!({"body": "zqsecret-earlier"}))
                .await
                .expect(200);
            insider
                .api
                .patch(&format!("/channels/{place}/messages/1"), 2, json!({"body": "zqsecret-text"}))
                .await
                .expect(200);
        }
        let thread = insider.thread(&channel, 1).await;
        let world = Self { server, owner, insider, colleague, removed, others, channel, thread, first, direct, group };
        world.fill().await;
        world
    }

    fn at(&self, rest: &str) -> String {
        format!("/channels/{}/{rest}", self.channel)
    }

    /// Gives the insider and the one who is to be removed something in each of their lists.
    async fn fill(&self) {
        let body = format!("@{} @{} zqsecret-mention", self.insider.username, self.removed.username);
        self.colleague
            .api
            .post(&self.at("messages"), json!({"client_id": client_id(), "body": body, "receipt": true}))
            .await
            .expect(201);
        let transcript = json!({"client_id": client_id(), "sources": [{"channel_id": self.direct, "seq": 1}]});
        self.colleague.api.post(&self.at("transcripts"), transcript).await.expect(201);
        let list = self.colleague.poll(&self.channel, json!({"kind": "sign_up"})).await;
        self.insider.api.put(&format!("{list}/vote"), json!({"note": "zqsecret-note"})).await.expect(200);
        self.insider.api.put("/me/keywords", json!({"keywords": ["zqsecret-keyword"]})).await.expect(200);
        self.colleague.say(&self.thread, "zqsecret-reply").await;
        self.insider.api.put(&self.at("pins/1"), json!({})).await.expect(204);
        for person in [&self.insider, &self.removed] {
            person.api.put(&self.at("messages/1/saved"), json!({})).await.expect(204);
            person.api.put(&self.at("messages/1/reactions/%F0%9F%91%8D"), json!({})).await.expect(200);
            person.api.put(&format!("/threads/{}/following", self.thread), json!({"quiet": false})).await.expect(204);
            let file = upload(&person.api, "own.txt", person.id.as_bytes()).await;
            let quoting = json!({"client_id": client_id(), "body": "", "files": [file], "quote_seq": 1});
            person.api.post(&self.at("messages"), quoting).await.expect(201);
        }
        self.insider.api.put(&self.at("draft"), json!({"body": "zqsecret-draft"})).await.expect(200);
        let later = json!({"body": "zqsecret-scheduled", "at_ms": holdfast::node::now_ms() + 3_600_000});
        self.insider.api.post(&self.at("planned"), later).await.expect(201);
        let seq = self.colleague.say(&self.channel, DELETED).await["seq"].clone();
        self.insider
            .api
            .post(&self.at("messages"), json!({"client_id": client_id(), "body": "what?", "quote_seq": seq}))
            .await
            .expect(201);
        self.colleague.api.delete_version(&self.at(&format!("messages/{seq}")), 1).await.expect(200);
    }

    async fn remove(&self) {
        self.insider.api.delete(&self.at(&format!("members/{}", self.removed.id))).await.expect(204);
    }

    fn readers(&self) -> Vec<(Reader, &Api)> {
        let own = [
            (Reader::Removed, &self.removed.api),
            (Reader::Insider, &self.insider.api),
            (Reader::Owner, &self.owner.api),
        ];
        self.others.iter().map(|(reader, api)| (*reader, api)).chain(own).collect()
    }
}
