//! Resumes from a position in every way that a client can: by long poll and WebSocket, with its history and as release 0.2.0 did.

use serde_json::{Value, json};

use super::ws::number;
use super::{Api, Person, Ws};

/// A client's `pos` and `history` after it has seen everything.
pub(crate) async fn current(api: &Api) -> Value {
    api.get("/events?wait=0").await.expect(200)
}

/// Sends messages until the log is well beyond a position.
pub(crate) async fn overtake(person: &Person, channel: &str, cursor: &Value) {
    while number(&person.api.get("/channels").await.expect(200)["pos"]) < number(&cursor["pos"]) + 3 {
        person.say(channel, "filler").await;
    }
}

/// Checks both transports with this history; an empty one is left out.
pub(crate) async fn expect_with(api: &Api, cursor: &Value, history: &str, resumes: bool) {
    let query = if history.is_empty() { String::new() } else { format!("&history={history}") };
    let page = api.get(&format!("/events?wait=0&pos={}{query}", number(&cursor["pos"]))).await.expect(200);
    let mut socket = Ws::open_at(api.endpoint(), Some(api.token()), &query.replace('&', "?")).await.unwrap();
    let hello = socket.ask(json!({"op": "hello", "pos": cursor["pos"]})).await;
    socket.close().await;
    for answer in [page, hello] {
        let found = (answer["resumed"] == true, answer["replaced"] == true);
        assert_eq!(found, (resumes, !resumes), "{cursor} with history {history:?}: {answer}");
    }
}

/// Checks current and released clients. The cursor is from a server that was never restored.
pub(crate) async fn expect(api: &Api, cursor: &Value, resumes: bool) {
    for history in ["", "0", cursor["history"].as_str().unwrap()] {
        expect_with(api, cursor, history, resumes).await;
    }
}
