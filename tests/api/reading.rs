//! What counts as read, and who is reminded to confirm.

use serde_json::{Value, json};

use crate::support::{Options, Person, Server, until};

/// Sends like the web client, whose messages mark nothing as read.
async fn send(person: &Person, stream: &str, mut message: Value) -> Value {
    message["client_id"] = json!(format!("{:.28}6b656570", uuid::Uuid::new_v4().to_string()));
    person.api.post(&format!("/channels/{stream}/messages"), message).await.expect(201)
}

/// The read mark, and the own and the deleted messages behind it.
async fn unread(person: &Person, stream: &str) -> Value {
    let lists = [person.api.get("/channels").await.expect(200), person.api.get("/threads/followed").await.expect(200)];
    let mut items = lists.iter().flat_map(|list| list["items"].as_array().unwrap());
    let item = items.find(|item| item["channel"]["id"] == stream || item["thread_id"] == stream).unwrap();
    json!([item.get("member").unwrap_or(item)["read_seq"], item["own_seqs"], item["deleted_seqs"]])
}

#[tokio::test]
async fn a_send_can_leave_earlier_messages_unread() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let mia = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&mia]).await;
    send(&mia, &channel, json!({"body": "root"})).await;
    let thread = mia.thread(&channel, 1).await;
    send(&mia, &thread, json!({"body": "reply"})).await;
    for stream in [&channel, &thread] {
        owner.change(&owner.say(stream, "wrong").await, None).await;
        owner.say(stream, "unseen").await;
        send(&mia, stream, json!({"body": "from elsewhere"})).await;
    }
    send(&mia, &thread, json!({"body": "to both", "also_to_channel": true})).await;
    assert_eq!(mia.history(&channel).await[0]["thread"]["deleted_seqs"], json!([2]));
    for stream in [&channel, &thread] {
        assert_eq!(unread(&mia, stream).await, json!([1, [4, 5], [2]]));
        mia.api.post(&format!("/channels/{stream}/read"), json!({"seq": 3})).await.expect(202);
        until("the mark passes her own", async || (unread(&mia, stream).await[0] == 5).then_some(())).await;
        owner.say(stream, "more").await;
        mia.say(stream, "by a program").await;
        assert_eq!(unread(&mia, stream).await, json!([7, null, null]));
    }
    owner.say(&channel, "read, and at once marked as unread").await;
    mia.api.post(&format!("/channels/{channel}/read"), json!({"seq": 8})).await.expect(202);
    mia.api.put(&format!("/channels/{channel}/unread"), json!({"seq": 8})).await.expect(204);
    assert_eq!(mia.api.get("/me/unread").await.expect(200)["items"][0]["read_seq"], 8);
    server.stop().await;
}

#[tokio::test]
async fn a_reminder_mentions_only_those_who_have_not_confirmed() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let (mia, tom) = (owner.invite("member", &[]).await, owner.invite("member", &[]).await);
    let channel = owner.channel("private", &[&mia, &tom]).await;
    let messages = format!("/channels/{channel}/messages");
    send(&owner, &channel, json!({"body": "rules", "receipt": true})).await;
    tom.api.put(&format!("{messages}/1/receipt"), json!({})).await.expect(204);
    let reminder = |quote_seq: u64, user_ids: Vec<&String>| {
        let remind = json!({"name": "late", "user_ids": user_ids});
        json!({"client_id": uuid::Uuid::new_v4(), "body": "@late please", "quote_seq": quote_seq, "remind": remind})
    };
    owner.api.post(&messages, reminder(1, vec![&tom.id, &mia.id])).await.expect(201);
    for (person, count) in [(&mia, 1), (&tom, 0)] {
        assert_eq!(person.api.get("/mentions").await.expect(200)["items"].as_array().unwrap().len(), count);
    }
    owner.api.post(&messages, reminder(2, vec![&mia.id])).await.refused(409, "no_receipt_wanted");
    let refusal = owner.api.post(&messages, reminder(1, vec![&mia.id; 1_001])).await.expect(422);
    assert_eq!(
        (&refusal["limit"], &refusal["detail"]),
        (&json!(1_000), &json!("The request is invalid. The limit is 1000 people."))
    );
    server.stop().await;
}
