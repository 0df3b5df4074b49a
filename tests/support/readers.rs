//! The lines about who can read a private channel.

use serde_json::Value;

use super::Person;

impl Person {
    /// Each line, the oldest first, as the IDs of its actor, of the added and of the removed.
    pub(crate) async fn reader_changes(&self, channel: &str) -> Vec<(String, Vec<String>, Vec<String>)> {
        let page = self.api.get(&format!("/channels/{channel}/reader-changes")).await.expect(200);
        let id = |reader: &Value| reader["id"].as_str().unwrap_or_default().to_owned();
        let ids = |readers: &Value| readers["items"].as_array().unwrap().iter().map(id).collect();
        let lines = page["items"].as_array().unwrap().iter().rev();
        lines.map(|line| (id(&line["actor"]), ids(&line["added"]), ids(&line["removed"]))).collect()
    }
}

/// A line as [`Person::reader_changes`] returns it.
pub(crate) fn line(actor: &str, added: &[&Person], removed: &[&Person]) -> (String, Vec<String>, Vec<String>) {
    let ids = |people: &[&Person]| people.iter().map(|person| person.id.clone()).collect();
    (actor.to_owned(), ids(added), ids(removed))
}
