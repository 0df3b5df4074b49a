//! The company's servers, and what tests do with a directory.

use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};

use crate::support::people::log_in;
use crate::support::server::free_port;
use crate::support::{Api, Call, Options, Person, Server, until};

pub(crate) const SECRET: &str = "Secret.123";
pub(crate) const ROOT: &str = "dc=corp,dc=test";

/// A server of the company; killed when dropped.
pub(crate) struct Corp {
    child: Child,
    folder: tempfile::TempDir,
    pub(crate) port: u16,
    admin: String,
    settings: Value,
}

impl Drop for Corp {
    fn drop(&mut self) {
        let _ = (self.child.kill(), self.child.wait());
    }
}

impl Corp {
    async fn start(script: &str, (port, arguments): (u16, &[&str]), admin: &str, settings: Value) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let mut command = Command::new(if script.ends_with(".mjs") { "node" } else { "sh" });
        command
            .arg(format!("{}/tests/directory/{script}", env!("CARGO_MANIFEST_DIR")))
            .arg(folder.path())
            .args(arguments);
        let child = command.stdin(Stdio::null()).spawn().unwrap();
        let mut corp = Self { child, folder, port, admin: admin.to_owned(), settings };
        // Making a domain takes its time on a busy machine; a test that hangs is ended from outside.
        while std::net::TcpStream::connect(("127.0.0.1", port)).is_err() {
            assert!(corp.child.try_wait().unwrap().is_none(), "{script} has ended: {}", corp.read("log"));
            tokio::time::sleep(std::time::Duration::from_millis(50)).await;
        }
        corp
    }

    /// OpenLDAP with so many further people. The same port of 127.0.0.2 has no TLS at first.
    pub(crate) async fn openldap(more: usize) -> Self {
        let port = free_port();
        let url = format!("ldaps://127.0.0.1:{port}");
        let settings = json!({"kind": "openldap", "urls": [url], "account": format!("cn=chat,{ROOT}"), "base": format!("ou=people,{ROOT}")});
        let arguments = [&*format!("ldap://127.0.0.2:{port} {url}"), &more.to_string()];
        Self::start("openldap.sh", (port, &arguments), &format!("cn=admin,{ROOT}"), settings).await
    }

    pub(crate) async fn ds389() -> Self {
        let port = free_port();
        let account = format!("uid=chat,cn=sysaccounts,cn=etc,{ROOT}");
        let settings = json!({"kind": "freeipa", "urls": [format!("127.0.0.1:{port}")], "account": account, "base": format!("ou=people,{ROOT}")});
        Self::start("389.sh", (port, &[&port.to_string()]), "cn=Directory Manager", settings).await
    }

    pub(crate) async fn samba() -> Self {
        let settings = json!({"kind": "active_directory", "urls": ["127.0.0.1"], "account": "chat@corp.test", "base": format!("CN=Users,{ROOT}")});
        Self::start("samba.sh", (636, &[]), "Administrator@corp.test", settings).await
    }

    pub(crate) async fn provider(back: &str) -> Self {
        let port = free_port();
        let settings = json!({"kind": "oidc", "urls": [format!("https://127.0.0.1:{port}")], "account": "chat"});
        Self::start("provider.mjs", (port, &[&port.to_string(), back]), "", settings).await
    }

    pub(crate) fn file(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub(crate) fn read(&self, name: &str) -> String {
        String::from_utf8_lossy(&std::fs::read(self.file(name)).unwrap_or_default()).into_owned()
    }

    /// How many passwords OpenLDAP has got for names that begin so.
    pub(crate) fn binds(&self, whose: &str) -> usize {
        self.read("log")
            .lines()
            .filter(|line| line.contains(&format!("BIND dn=\"{whose}")) && line.contains("method="))
            .count()
    }

    pub(crate) fn signal(&self, signal: Signal) {
        kill_process(Pid::from_child(&self.child), signal).unwrap();
    }

    /// Runs a tool of OpenLDAP as somebody.
    pub(crate) fn tool(&self, tool: &str, (who, password): (&str, &str), input: &str) -> bool {
        let mut command = Command::new(tool);
        command.env("LDAPTLS_CACERT", self.file("ca.pem"));
        command.args(["-x", "-H", &format!("ldaps://127.0.0.1:{}", self.port), "-D", who, "-w", password]);
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::null()).spawn().unwrap();
        child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
        child.wait().unwrap().success()
    }

    /// Changes an entry below the root: `how` is LDIF from the kind of change on.
    pub(crate) fn change(&self, entry: &str, how: &str) {
        let ldif = format!("dn: {}\nchangetype: {how}\n", format!("{entry},{ROOT}").trim_start_matches(','));
        assert!(self.tool("ldapmodify", (&self.admin, SECRET), &ldif), "{ldif}");
    }

    /// Replaces an attribute; with nothing, removes it.
    pub(crate) fn set(&self, entry: &str, attribute: &str, value: &str) {
        let value = if value.is_empty() { String::new() } else { format!("\n{attribute}: {value}") };
        self.change(entry, &format!("modify\nreplace: {attribute}{value}"));
    }

    /// Adds people, each with a name in the directory, a display name and an email address.
    pub(crate) fn hire_all(&self, people: impl IntoIterator<Item = [String; 3]>) {
        let entry = |[uid, name, mail]: [String; 3]| {
            format!(
                "dn: uid={uid},ou=people,{ROOT}\nobjectClass: inetOrgPerson\ncn: {name}\nsn: {uid}\nmail: {mail}\nuserPassword: {SECRET}\n\n"
            )
        };
        assert!(self.tool("ldapadd", (&self.admin, SECRET), &people.into_iter().map(entry).collect::<String>()));
    }

    pub(crate) fn hire(&self, uid: &str) {
        let entry = format!("add\nobjectClass: inetOrgPerson\ncn: {uid}\nsn: {uid}\nuserPassword: {SECRET}");
        self.change(&format!("uid={uid},ou=people"), &entry);
    }

    /// Its settings with some others, and its secret.
    pub(crate) fn body(&self, other: Value) -> Value {
        let mut settings = self.settings.clone();
        (settings["name"], settings["ca_pem"]) = ("Corp".into(), self.read("ca.pem").into());
        settings.as_object_mut().unwrap().extend(other.as_object().unwrap().clone());
        json!({"settings": settings, "secret": SECRET})
    }

    /// A new server that has it as its directory.
    pub(crate) async fn chat(&self, other: Value) -> (Server, Person, Directory) {
        let (server, owner) = Server::start_set_up(Options::plain()).await;
        let directory = Directory::add(&owner.api, self.body(other)).await;
        (server, owner, directory)
    }
}

/// A directory as an admin has it.
pub(crate) struct Directory {
    pub(crate) api: Api,
    pub(crate) id: String,
}

impl Directory {
    pub(crate) async fn add(api: &Api, body: Value) -> Self {
        let id = api.post("/admin/directories", body).await.expect(201)["id"].as_str().unwrap().to_owned();
        let directory = Self { api: api.clone(), id };
        until("it was read", async || (directory.now().await["state"]["checked_ms"] != 0).then_some(())).await;
        directory
    }

    pub(crate) fn path(&self, below: &str) -> String {
        format!("/admin/directories/{}{below}", self.id)
    }

    pub(crate) async fn now(&self) -> Value {
        let all = self.api.get("/admin/directories").await.expect(200);
        all["items"].as_array().unwrap().iter().find(|one| one["id"] == self.id).unwrap().clone()
    }

    pub(crate) async fn put(&self, body: Value) -> crate::support::Answer {
        let call = Call::new("PUT", &format!("/api/v1{}", self.path(""))).json(&body);
        self.api.send(call.if_match(&self.now().await["version"])).await
    }

    pub(crate) async fn sync(&self) -> Value {
        self.api.post(&self.path("/sync"), json!({})).await.expect(200)["state"].take()
    }

    /// The codes of what the overview says of directories.
    pub(crate) async fn alarms(&self) -> Vec<String> {
        let mut all = column(&self.api.get("/admin/overview").await.expect(200)["findings"], "code");
        all.retain(|code| code.starts_with("directory"));
        all
    }
}

pub(crate) fn column(list: &Value, name: &str) -> Vec<String> {
    list.as_array().unwrap().iter().map(|one| one[name].as_str().unwrap().to_owned()).collect()
}

pub(crate) fn group(name: &str) -> String {
    format!("CN={name}, ou=groups,{ROOT}")
}

pub(crate) async fn enter(api: &Api, name: &str) -> Person {
    Person::from_answer(api, &log_in(api, name, SECRET).await.expect(200))
}

pub(crate) async fn me(person: &Person) -> Value {
    person.api.get("/me").await.expect(200)["user"].take()
}

pub(crate) async fn is_in(person: &Person) -> bool {
    person.api.get("/me").await.status == 200
}
