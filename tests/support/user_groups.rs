//! User groups, and channels that follow them or a department.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::{Person, until};

/// The sorted IDs of some people.
pub(crate) fn ids(people: &[&Person]) -> BTreeSet<String> {
    people.iter().map(|person| person.id.clone()).collect()
}

/// One field of each item of a list, sorted.
pub(crate) fn each(list: &Value, field: &str) -> BTreeSet<String> {
    list.as_array().unwrap().iter().map(|one| one[field].as_str().unwrap().to_owned()).collect()
}

impl Person {
    pub(crate) async fn assign(&self, person: &Person, department: &str) {
        self.api.patch(&format!("/users/{}/card", person.id), 1, json!({"department": department})).await.expect(200);
    }

    /// A new member whom this admin has put into a department.
    pub(crate) async fn hire_into(&self, department: &str) -> Person {
        let person = self.invite("member", &[]).await;
        self.assign(&person, department).await;
        person
    }

    pub(crate) async fn user_group(&self, body: Value) -> String {
        self.api.post("/user-groups", body).await.expect(201)["id"].as_str().unwrap().to_owned()
    }

    pub(crate) async fn change_group(&self, group: &str, body: Value) -> Value {
        self.api.patch(&format!("/user-groups/{group}"), 1, body).await.expect(200)
    }

    pub(crate) async fn set_rule(&self, channel: &str, rule: Value) {
        self.api.put(&format!("/channels/{channel}/member-rule"), rule).await.expect(204);
    }

    pub(crate) async fn rule(&self, channel: &str) -> Value {
        self.api.get(&format!("/channels/{channel}/member-rule")).await.expect(200)
    }

    /// Waits until a channel has exactly this person and these others.
    pub(crate) async fn until_with(&self, channel: &str, others: &[&Person]) {
        let wanted = ids(&[others, &[self]].concat());
        until(&format!("the members are {wanted:?}"), async || {
            let answer = self.api.get(&format!("/channels/{channel}/members")).await;
            (answer.status == 200 && each(&answer.json()["items"], "user_id") == wanted).then_some(())
        })
        .await;
    }
}
