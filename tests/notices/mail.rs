//! Mail, through a server that works, refuses, is slow and is away.

use std::process::{Child, Command};

use rustix::process::{Pid, Signal, kill_process_group};
use serde_json::{Value, json};

use crate::notices::phone::{HERE, Phone, direct, leave, put, topic, turn_on};
use crate::support::server::free_port;
use crate::support::{Options, Person, Server, until};

pub(crate) struct Smtpd {
    child: Option<Child>,
    folder: tempfile::TempDir,
    ports: [u16; 3],
}

impl Drop for Smtpd {
    fn drop(&mut self) {
        self.end();
    }
}

impl Smtpd {
    pub(crate) async fn start() -> Self {
        assert!(rustix::process::geteuid().is_root(), "only root starts Postfix");
        let mut smtpd =
            Self { child: None, folder: tempfile::tempdir().unwrap(), ports: [(); 3].map(|()| free_port()) };
        smtpd.start_again().await;
        smtpd
    }

    async fn start_again(&mut self) {
        let mut command = Command::new(format!("{HERE}/smtpd.sh"));
        command.arg(self.folder.path()).args(self.ports.map(|port| port.to_string()));
        self.child = Some(command.spawn().unwrap());
        until("the mail server listens", async || {
            assert!(self.child.as_mut().unwrap().try_wait().unwrap().is_none(), "{}", self.read("log"));
            std::net::TcpStream::connect(("127.0.0.1", self.ports[0])).ok()
        })
        .await;
    }

    fn signal(&self, signal: Signal) {
        let _ = self.child.as_ref().map(|child| kill_process_group(Pid::from_child(child), signal));
    }

    fn end(&mut self) {
        self.signal(Signal::KILL);
        let _ = self.child.take().map(|mut child| child.wait());
    }

    fn read(&self, name: &str) -> String {
        String::from_utf8_lossy(&std::fs::read(self.folder.path().join(name)).unwrap()).into_owned()
    }

    pub(crate) fn body(&self, other: Value) -> Value {
        let mut settings = json!({
            "on": true, "host": "127.0.0.1", "port": self.ports[0], "ca_pem": self.read("ca.pem"), "account": "chat",
            "from": "chat@corp.test", "bounces_to": "admin@corp.test", "after_seconds": 1, "shows": "text",
        });
        settings.as_object_mut().unwrap().extend(other.as_object().unwrap().clone());
        json!({"settings": settings, "secret": "Secret.123", "to": "admin@corp.test"})
    }

    /// Subject and text of somebody's mail of this number, which has to be the last one.
    pub(crate) async fn mail(&self, whose: &str, number: usize) -> String {
        let folder = self.folder.path().join("mail").join(whose);
        until("the mail is there", async || std::fs::read_dir(folder.join("new")).ok()?.nth(number - 1)).await.unwrap();
        let all = self.mailbox(whose);
        assert_eq!(all.len(), number, "{all:?}");
        ["subject", "text"].map(|part| all[number - 1][part].as_str().unwrap()).join("\n")
    }

    pub(crate) fn mailbox(&self, whose: &str) -> Vec<Value> {
        let folder = self.folder.path().join("mail").join(whose);
        let read = Command::new("python3").arg(format!("{HERE}/mailbox_of.py")).arg(&folder).output().unwrap();
        serde_json::from_slice(&read.stdout).unwrap_or_else(|_| panic!("{read:?}"))
    }
}

/// Somebody whose mail goes there, and the direct conversation with the owner.
pub(crate) async fn reader(owner: &Person, mailbox: &str) -> (Person, String) {
    let person = owner.invite("member", &[]).await;
    person.api.put("/me/notices", json!({"mail_address": format!(" {mailbox}＠Corp.test")})).await.expect(200);
    let talk = direct(owner, &person).await;
    (person, talk)
}

async fn until_shown(owner: &Person, pointer: &str, value: Value, finding: &str) {
    until(pointer, async || {
        (owner.api.get("/admin/mail").await.expect(200).pointer(pointer) == Some(&value)).then_some(())
    })
    .await;
    assert!(owner.api.get("/admin/overview").await.text().contains(finding));
}

#[tokio::test]
async fn who_has_no_phone_gets_a_summary_and_the_admin_sees_what_fails() {
    let smtpd = Smtpd::start().await;
    let (server, owner) = Server::start_set_up(Options::default()).await;
    // All three have one mailbox, and are gone through in this order.
    let [with_phone, unwilling, (anna, talk)] =
        [reader(&owner, "anna").await, reader(&owner, "anna").await, reader(&owner, "anna").await];
    owner.say(&talk, "before it was turned on").await;
    assert!(
        !put(&owner.api, "/admin/mail", smtpd.body(json!({"by_username": true})))
            .await
            .expect(200)
            .to_string()
            .contains("Secret.123")
    );
    for elsewhere in ["anna@other.test", "a%other.test@corp.test", "a@corp.test\r\nBcc: b@corp.test"] {
        anna.api.put("/me/notices", json!({"mail_address": elsewhere})).await.refused(422, "invalid_mail_address");
    }
    turn_on(&owner, "text").await;
    let _phone = Phone::curl(&server, &topic(&with_phone.0).await.0, "none").await;
    unwilling.0.api.put("/me/notices", json!({"mail_address": "anna@corp.test", "mail_off": true})).await.expect(200);
    anna.api.patch("/me", 1, json!({"locale": "zh-CN"})).await.expect(200);
    for talk in [&with_phone.1, &unwilling.1, &talk, &reader(&owner, "full").await.1] {
        owner.say(talk, "明天\r\n.\r\nSubject: 开会").await;
    }
    assert!(smtpd.mail("admin", 1).await.contains("full@corp.test"), "it has bounced");
    let mail = smtpd.mail("anna", 1).await;
    for part in ["[Tide & Sons] 1 条新消息\n", "Olga Owner：明天 . Subject: 开会", &format!("/c/{talk}?m=2")] {
        assert!(mail.contains(part), "{mail}");
    }
    anna.say(&talk, "the owner has no mailbox").await;
    until_shown(&owner, "/refused/0/address", json!("olga.owner@corp.test"), "mail_refused").await;

    for (other, code) in [
        (json!({"account": "another"}), json!("account_refused")),
        (json!({"account": ""}), json!("refused")),
        (json!({"ca_pem": ""}), json!("tls")),
        (json!({"host": "localhost"}), json!("tls")),
        (json!({"port": smtpd.ports[2]}), json!("tls")),
        (json!({"tls_at_once": true}), json!("tls")),
        // With AUTH LOGIN, and the server's own certificate pinned.
        (json!({"port": smtpd.ports[1], "tls_at_once": true, "ca_pem": smtpd.read("server.pem")}), json!(null)),
    ] {
        let test = owner.api.post("/admin/mail/test", smtpd.body(other)).await.expect(200);
        assert_eq!(test["trouble"]["code"], code, "{test}");
    }
    assert!(smtpd.mail("admin", 2).await.contains("Mail from the chat works"));
    let relay = |account| smtpd.body(json!({"port": smtpd.ports[2], "unencrypted": true, "account": account}));
    owner.api.post("/admin/mail/test", relay("chat")).await.refused(422, "invalid_mail");
    assert_eq!(owner.api.post("/admin/mail/test", relay("")).await.expect(200)["trouble"], json!(null));
    smtpd.mail("admin", 3).await;
    let moved = json!({"settings": smtpd.body(json!({"host": "127.0.0.2"}))["settings"]});
    put(&owner.api, "/admin/mail", moved).await.refused(422, "directory_secret_needed");
}

#[tokio::test]
async fn a_refusal_in_gbk_holds_up_nobody_and_refused_mails_are_sent_after_the_fix() {
    let smtpd = Smtpd::start().await;
    let (_server, owner) = Server::start_set_up(Options::plain()).await;
    let [(_, gone), (_, anna)] = [reader(&owner, "gone").await, reader(&owner, "anna").await];
    let send_as = async |sender: &str| {
        put(&owner.api, "/admin/mail", smtpd.body(json!({"bounces_to": format!("{sender}@corp.test")})))
            .await
            .expect(200)
    };
    send_as("stranger").await;
    for talk in [&gone, &anna] {
        owner.say(talk, "are you there?").await;
    }
    until_shown(&owner, "/trouble/code", json!("refused"), "5.7.60").await;
    until_shown(&owner, "/refused/0/address", json!("gone@corp.test"), "mail_refused").await;
    let state = owner.api.get("/admin/mail").await.expect(200);
    assert!(
        state["refused"][0]["answer"].as_str().unwrap().contains("拒收") && state["refused"][1].is_null(),
        "{state}"
    );
    send_as("spammer").await;
    until_shown(&owner, "/refused/1/address", json!("anna@corp.test"), "mail_refused").await;
    send_as("admin").await;
    assert!(smtpd.mail("anna", 1).await.contains("are you there?"));
}

#[tokio::test]
async fn a_mail_waits_for_a_server_that_is_away_or_slow_and_says_what_holds_then() {
    let mut smtpd = Smtpd::start().await;
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let [(_, slow), (anna, talk)] = [reader(&owner, "slow").await, reader(&owner, "anna").await];
    put(&owner.api, "/admin/mail", smtpd.body(json!({}))).await.expect(200);
    smtpd.end();
    owner.say(&slow, "comes first, and delays nobody").await;
    owner.say(&talk, "while it was away").await;
    until_shown(&owner, "/trouble/code", json!("unreachable"), "mail_failing").await;
    smtpd.start_again().await;
    assert!(smtpd.mail("anna", 1).await.contains("while it was away"));
    until_shown(&owner, "/trouble", json!(null), "").await;

    smtpd.signal(Signal::STOP);
    let left = owner.channel("private", &[&anna]).await;
    owner.say(&left, "@all before she left").await;
    until_shown(&owner, "/trouble/code", json!("timeout"), "mail_failing").await;
    owner.say(&talk, "while it was slow").await;
    leave(&anna, &left).await;
    smtpd.signal(Signal::CONT);
    let mail = smtpd.mail("anna", 2).await;
    assert!(mail.contains("was slow") && !mail.contains("away") && !mail.contains("left"), "{mail}");
    server.stop().await;
}
