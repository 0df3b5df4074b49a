//! Polls, preferences, recordings and unread marks at two sites.

use serde_json::json;

use crate::support::files::upload;
use crate::support::people::client_id;
use crate::support::sites::{Site, file};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_people_do_at_separated_sites_arrives_once() {
    let (first, owner, channel) = Site::first().await;
    let mia = owner.invite("member", &[&channel]).await;
    let poll = owner.simple_poll(&channel).await;
    let second = first.linked("Guangzhou").await;
    let mia_there = second.sign_in(&mia).await;
    first.cut(&second).await;
    owner.vote(&poll, &[0]).await;
    mia.vote(&poll, &[0]).await;
    mia_there.vote(&poll, &[1]).await;
    mia_there.api.put("/me/keywords", json!({"keywords": ["故障"]})).await.expect(200);
    let direct = mia_there.api.post("/channels/direct", json!({"user_id": owner.id})).await.expect(201);
    let direct = direct["channel"]["id"].as_str().unwrap();
    mia_there.api.put(&format!("/channels/{direct}/closed"), json!({"last_seq": 0})).await.expect(204);
    owner.say(&channel, "有故障").await;
    let recording = [&b"RIFF\x24\x08\0\0WAVEfmt "[..], &[7; 2_076]].concat();
    let files = [upload(&mia.api, "voice.wav", &recording).await];
    let keeps_unread = json!({"client_id": format!("{:.28}6b656570", client_id()), "files": files});
    let voice = mia.api.post(&format!("/channels/{channel}/messages"), keeps_unread).await.expect(201);
    first.dial(&second).await;
    first.sync(&second).await;
    for person in [&mia, &mia_there] {
        assert_eq!(person.poll_counts(&poll).await, json!([1, 1]));
        assert_eq!(person.api.get("/me/closed-conversations").await.expect(200)["items"][0]["channel_id"], direct);
        assert_eq!(person.api.get("/notifications").await.expect(200)["items"][0]["reason"], "keyword");
        assert_eq!(file(person, &channel, &voice).await, recording);
    }
}
