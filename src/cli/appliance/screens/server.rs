//! What the running server says of itself, as the pages show it. Nothing is judged here: the sentences and figures are the server's.

use std::path::{Path, PathBuf};

use holdfast_base::ops::log_ring::LogLine;
use holdfast_base::ops::owner::Owner;
use holdfast_services::auth::setup_link::SetupLink;
use hyper::Method;
use serde::Deserialize;
use serde_json::{Value, json};

use super::language::Language;
use crate::cli::admin_client::{AdminClient, AdminError};
use crate::cli::user::take_away;
use crate::server::addresses_file;

/// The server of this machine.
pub(super) struct Server {
    data: PathBuf,
    client: AdminClient,
}

/// How it is now.
#[derive(Debug, Default)]
pub(super) struct State {
    /// Where colleagues reach it; none: a witness.
    pub(super) addresses: Vec<String>,
    /// SHA-256 of its certificate.
    pub(super) fingerprint: Option<String>,
    /// The state, and what comes first.
    pub(super) sentences: Vec<String>,
    /// The version that runs.
    pub(super) version: String,
    /// The standby would take over.
    pub(super) has_standby: bool,
    /// It is a data node of a pair.
    pub(super) is_paired: bool,
}

/// The set-up link of a new server.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Link {
    /// Whoever opens it becomes the first owner.
    Open(String),
    /// Too many wrong tries have locked it.
    Locked,
    /// The server has an owner.
    Done,
}

/// The disk with the messages.
#[derive(Debug, Deserialize)]
pub(super) struct DiskUsage {
    pub(super) free_bytes: u64,
    pub(super) total_bytes: u64,
    pub(super) reserve_bytes: u64,
    /// When it is full if it goes on like this.
    pub(super) full_ms: Option<u64>,
}

impl Server {
    pub(super) fn new(data: &Path) -> Self {
        Self { data: data.to_owned(), client: AdminClient::new(data) }
    }

    pub(super) fn data(&self) -> &Path {
        &self.data
    }

    fn get(&self, path: &str) -> Result<Value, AdminError> {
        self.client.request_blocking(Method::GET, path, None)
    }

    /// How it is.
    pub(super) fn state(&self, language: Language) -> Result<State, AdminError> {
        let status = self.get("/admin/v1/status")?;
        // A witness has none.
        let overview = self.get("/api/v1/admin/overview").unwrap_or_default();
        let text = |value: Option<&Value>| value.and_then(Value::as_str).map(str::to_owned);
        let has = |name: &str| overview.get(name).and_then(Value::as_bool).unwrap_or(false);
        let addresses = std::fs::read_to_string(addresses_file(&self.data)).unwrap_or_default();
        Ok(State {
            addresses: addresses.lines().map(str::to_owned).collect(),
            fingerprint: text(status.pointer("/certificate/sha256_fingerprint")),
            sentences: sentences(&status, &overview, language),
            version: text(status.get("version")).unwrap_or_default(),
            has_standby: has("protected") && has("automatic_failover"),
            is_paired: has("has_standby"),
        })
    }

    /// Whether it still waits for its first owner.
    pub(super) fn link(&self) -> Link {
        let link = SetupLink::at(&self.data);
        match link.is_open() {
            false => Link::Done,
            // To print it would unlock it.
            true if link.is_locked() => Link::Locked,
            true => self.new_link().map_or(Link::Done, Link::Open),
        }
    }

    /// The set-up link; one that was locked is replaced.
    pub(super) fn new_link(&self) -> Result<String, String> {
        let addresses = std::fs::read_to_string(addresses_file(&self.data)).unwrap_or_default();
        let data = self.data.clone();
        // A thread takes on the owner of the data for good.
        let token = std::thread::spawn(move || {
            if let Some(owner) = Owner::other_than_root(&data) {
                owner.take_on(&data).map_err(|error| error.to_string())?;
            }
            SetupLink::at(&data).print_token().map_err(|error| error.to_string())
        });
        let token = token.join().map_err(|_| "the set-up link cannot be read".to_owned())??;
        Ok(SetupLink::url(addresses.lines().next().unwrap_or_default(), &token))
    }

    /// How full its disk is.
    pub(super) fn disk(&self) -> Result<DiskUsage, String> {
        let overview = self.get("/api/v1/admin/overview").map_err(|error| error.to_string())?;
        let disk = overview.get("disk").cloned().unwrap_or_default();
        serde_json::from_value(disk).map_err(|error| error.to_string())
    }

    /// Its latest lines of this level or graver, the oldest first.
    pub(super) fn lines(&self, level: &str, count: usize) -> Result<Vec<LogLine>, String> {
        let path = format!("/api/v1/admin/logs?limit={count}&level={level}");
        let answer = self.get(&path).map_err(|error| error.to_string())?;
        let lines = answer.get("items").cloned().unwrap_or_default();
        serde_json::from_value(lines).map_err(|error| error.to_string())
    }

    /// The owners that may sign in: user name, and the name that others see.
    pub(super) fn owners(&self) -> Result<Vec<(String, String)>, String> {
        let answer = self.get("/admin/v1/users").map_err(|error| error.to_string())?;
        let users = answer.get("users").and_then(Value::as_array).cloned().unwrap_or_default();
        let text = |user: &Value, name: &str| user.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
        let is_owner =
            |user: &&Value| text(user, "role") == "owner" && user.get("disabled") != Some(&Value::Bool(true));
        Ok(users.iter().filter(is_owner).map(|user| (text(user, "name"), text(user, "display_name"))).collect())
    }

    /// Gives somebody a new password, which is shown once.
    pub(super) fn new_password(&self, name: &str) -> Result<String, String> {
        // Any name stays one segment.
        let mut path = url::Url::parse("http://localhost/admin/v1/users").map_err(|error| error.to_string())?;
        path.path_segments_mut().map_err(|()| "no path".to_owned())?.extend([name, "password"]);
        let answer = self.client.request_blocking(Method::POST, path.path(), Some(&json!({})));
        let answer = answer.map_err(|error| error.to_string())?;
        let password = answer.get("password").and_then(Value::as_str);
        password.map(str::to_owned).ok_or_else(|| "the server gave no password".to_owned())
    }

    /// Turns off a user's two-factor authentication.
    pub(super) fn reset_second_factor(&self, name: &str) -> Result<(), String> {
        take_away(&self.client, name, "second-factor").map_err(|error| error.to_string())
    }
}

/// The state as `holdfast status` says it, and what is most urgent as the browser says it.
fn sentences(status: &Value, overview: &Value, language: Language) -> Vec<String> {
    let has = |name: &str| overview.get(name).and_then(Value::as_bool).unwrap_or(false);
    let said = [status.pointer("/pair/summary"), status.get("summary")].into_iter().flatten().find_map(Value::as_str);
    let how = match () {
        () if !has("has_standby") => "alone",
        () if !has("protected") => "exposed",
        () if has("automatic_failover") => "automatic",
        () => "by_hand",
    };
    let translated = language.of_overview(&format!("protection/{how}/name")).filter(|_| overview.is_object());
    // Of a single server, the status names a shell command.
    let state = if language == Language::Chinese || how == "alone" { translated.or(said) } else { said };
    let mut sentences: Vec<String> =
        state.map(|state| format!("{}{state}", language.t("State: ", "状态："))).into_iter().collect();
    if let Some(finding) = overview.pointer("/findings/0") {
        let text = |name: &str| finding.get(name).and_then(Value::as_str).unwrap_or_default();
        let title = language.of_overview(&format!("finding/{}/title", text("code"))).unwrap_or(text("detail"));
        let level = language.of_overview(&format!("level/{}", text("level"))).unwrap_or(text("level"));
        let others = overview.get("findings").and_then(Value::as_array).map_or(0, |all| all.len() - 1);
        let more = language.t(" (and {} more: see the console's Overview)", "（另有 {} 项，见控制台的“概览”）");
        let more = if others > 0 { more.replace("{}", &others.to_string()) } else { String::new() };
        sentences.push(format!("{level}{}{title}{more}", language.t(": ", "：")));
    }
    sentences
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_state_is_said_in_both_languages() {
        let status = json!({ "pair": { "summary": "this node is alone" } });
        let finding = json!({ "code": "no_backups", "level": "info", "detail": "No backups are made. If" });
        let overview = json!({ "has_standby": false, "findings": [finding] });
        let english = sentences(&status, &overview, Language::English);
        assert_eq!(english[0], "State: One server, no standby");
        assert!(english[1].starts_with("For your information: "), "{english:?}");
        let chinese = sentences(&status, &overview, Language::Chinese);
        assert_eq!(chinese, ["状态：只有一台服务器，没有备节点", "供参考：尚未设置备份"]);
        let several = json!({ "findings": [finding, finding, finding] });
        assert!(
            sentences(&status, &several, Language::English)[1].ends_with("(and 2 more: see the console's Overview)")
        );
        let witness = sentences(&json!({ "summary": "votes" }), &Value::Null, Language::Chinese);
        assert_eq!(witness, ["状态：votes"], "what nobody translated is said all the same");
    }
}
