//! Making and reading exports.

use std::collections::BTreeMap;
use std::io::{Cursor, Read as _};

use serde_json::{Value, json};

use super::people::log_in;
use super::sites::text;
use super::{Answer, PASSWORD, Person, Server, until};

/// An export in memory.
pub(crate) struct Export {
    pub(crate) zip: Vec<u8>,
    pub(crate) parts: BTreeMap<String, Vec<u8>>,
}

impl Export {
    pub(crate) fn read(zip: &[u8]) -> Self {
        let (mut archive, mut parts) = (zip::ZipArchive::new(Cursor::new(zip)).unwrap(), BTreeMap::new());
        for index in 0..archive.len() {
            let mut part = archive.by_index(index).unwrap();
            let name = String::from_utf8(part.name_raw().to_vec()).unwrap();
            part.read_to_end(parts.entry(name).or_default()).unwrap();
        }
        Self { zip: zip.to_vec(), parts }
    }

    pub(crate) fn manifest(&self) -> Value {
        serde_json::from_slice(&self.parts["manifest.json"]).unwrap()
    }

    /// The lines of `PART.jsonl`.
    pub(crate) fn records(&self, part: &str) -> Vec<Value> {
        let lines = std::str::from_utf8(&self.parts[&format!("{part}.jsonl")]).unwrap().lines();
        lines.map(|line| serde_json::from_str(line).unwrap()).collect()
    }

    pub(crate) fn messages(&self, channel: &str) -> Vec<Value> {
        self.records(&format!("messages/{channel}"))
    }

    /// Whether any part has this text.
    pub(crate) fn contains(&self, text: &str) -> bool {
        self.parts.values().any(|part| memchr::memmem::find(part, text.as_bytes()).is_some())
    }
}

impl Server {
    /// An admin whom no other account has created.
    pub(crate) async fn independent_admin(&self) -> Person {
        self.independent_user("second", "admin").await
    }

    /// A user whom the operator has created.
    pub(crate) async fn independent_user(&self, name: &str, role: &str) -> Person {
        let created = self.command(&["user", "add", name, "--role", role, "--json"]).run().await.json();
        let (api, password) = (self.api(), created["password"].as_str().unwrap());
        let user = Person::from_answer(&api, &log_in(&api, name, password).await.expect(200));
        let changed =
            user.api.post("/me/password", json!({"current_password": password, "new_password": PASSWORD})).await;
        assert!(changed.status < 300, "{changed}");
        user
    }

    /// Runs `holdfast export`.
    pub(crate) async fn export(&self) -> Export {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("export.zip");
        self.command(&["export", text(&path)]).run().await.expect(0);
        Export::read(&std::fs::read(path).unwrap())
    }
}

impl Person {
    /// Waits for the end of this person's export, and returns the job.
    pub(crate) async fn ended_export(&self) -> Value {
        until("the export has ended", async || {
            Some(self.api.get("/exports/current").await.expect(200)["job"].take())
                .filter(|job| job["ended_ms"].is_u64())
        })
        .await
    }

    pub(crate) async fn download_export(&self, job: &Value) -> Answer {
        self.api.get(&format!("/exports/{}/file", job["id"].as_str().unwrap())).await
    }

    pub(crate) async fn export(&self, scope: &str) -> Export {
        self.api.post("/exports", json!({"scope": scope})).await.expect(202);
        let job = self.ended_export().await;
        assert_eq!(job["state"], "done", "{job}");
        Export::read(&self.download_export(&job).await.body)
    }
}
