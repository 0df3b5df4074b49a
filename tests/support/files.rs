//! Files as people's programs send them: begun, in parts, with a message; and people who go on sending them while nodes fail.

use std::time::Duration;

use serde_json::{Value, json};

use super::http::{Answer, Api, Call};
use super::people::{Person, client_id};
use super::random::Random;
use super::server::Server;
use super::wait::{until, within};

const PART: &str = "application/offset+octet-stream";
/// Before the next try after one that failed.
const RETRY: Duration = Duration::from_millis(50);

fn begun(name: &str, bytes: usize) -> Call {
    let name = data_encoding::BASE64.encode(name.as_bytes());
    Call::new("POST", "/api/v1/files/uploads")
        .header("tus-resumable", "1.0.0")
        .header("upload-length", &bytes.to_string())
        .header("upload-metadata", &format!("filename {name},filetype aW1hZ2UvcG5n"))
}

fn part(id: &str, (at, part): (usize, &[u8])) -> Call {
    let call = Call::new("PATCH", &format!("/api/v1/files/uploads/{id}")).raw(PART, part.to_vec());
    call.header("upload-offset", &at.to_string()).header("tus-resumable", "1.0.0")
}

/// Begins an upload and gives its id.
pub(crate) async fn begin(api: &Api, name: &str, bytes: usize) -> String {
    let answer = api.send(begun(name, bytes)).await;
    let id = answer.expect(201)["id"].as_str().unwrap().to_owned();
    assert_eq!(answer.header("location"), format!("/api/v1/files/uploads/{id}"));
    id
}

/// Sends a part of an upload.
pub(crate) async fn append(api: &Api, id: &str, (at, bytes): (usize, &[u8])) -> Answer {
    api.send(part(id, (at, bytes))).await
}

/// Uploads a whole file and gives the upload's id.
pub(crate) async fn upload(api: &Api, name: &str, content: &[u8]) -> String {
    let id = begin(api, name, content.len()).await;
    if !content.is_empty() {
        append(api, &id, (0, content)).await.expect(204);
    }
    id
}

/// Sends a message with these uploads.
pub(crate) async fn send_uploads(person: &Person, channel: &str, uploads: &[&str]) -> Answer {
    let body = json!({"client_id": client_id(), "body": "", "files": uploads});
    person.api.post(&format!("/channels/{channel}/messages"), body).await
}

/// Sends a message with one file.
pub(crate) async fn send_file(person: &Person, channel: &str, name: &str, content: &[u8]) -> Value {
    let id = upload(&person.api, name, content).await;
    send_uploads(person, channel, &[&id]).await.expect(201)
}

/// Where the first file of a message is read.
pub(crate) fn address(channel: &str, message: &Value) -> String {
    let id = message["files"][0]["id"].as_str().unwrap();
    format!("/api/v1/channels/{channel}/messages/{}/files/{id}", message["seq"])
}

/// Reads the first file of a message.
pub(crate) async fn read(api: &Api, channel: &str, message: &Value) -> Answer {
    api.send(Call::new("GET", &address(channel, message))).await
}

/// Somebody who sends one file after the other, whatever becomes of the nodes: goes on with an upload where it was, and sends its message
/// again until it is acknowledged.
pub(crate) struct FileSender {
    nodes: Vec<Api>,
    channel: String,
    random: Random,
    /// Uploads that went on after a break.
    pub(crate) resumed: usize,
}

impl FileSender {
    pub(crate) fn new(nodes: Vec<Api>, channel: &str, seed: u64) -> Self {
        Self { nodes, channel: channel.to_owned(), random: Random::new(seed, 7), resumed: 0 }
    }

    /// Asks one node after the other until one has an answer of its own.
    async fn ask(&mut self, call: Call) -> Answer {
        let what = format!("{} {}", call.method, call.path);
        within(&what, async {
            loop {
                let tried = tokio::time::timeout(Duration::from_secs(5), self.nodes[0].try_send(call.clone())).await;
                match tried {
                    Ok(Ok(answer)) if answer.status < 500 && answer.status != 421 => return answer,
                    _ => self.nodes.rotate_left(1),
                }
                tokio::time::sleep(RETRY).await;
            }
        })
        .await
    }

    /// Sends one file. Gives its message and its content.
    pub(crate) async fn send(&mut self) -> (Value, Vec<u8>) {
        let bytes = self.random.skewed(0, 600_000) as usize;
        let mut content = vec![0; bytes];
        content.chunks_mut(8).for_each(|piece| piece.copy_from_slice(&self.random.next().to_le_bytes()[..piece.len()]));
        let client_id = client_id();
        loop {
            let id = self.ask(begun("noise.bin", bytes)).await.expect(201)["id"].as_str().unwrap().to_owned();
            if !self.fill(&id, &content).await {
                continue;
            }
            let body = json!({"client_id": client_id, "body": "", "files": [id]});
            let path = format!("/api/v1/channels/{}/messages", self.channel);
            let answer = self.ask(Call::new("POST", &path).json(&body)).await;
            match answer.status {
                200 | 201 => return (answer.json(), content),
                // Whoever was asked before has taken it with it.
                404 | 409 => {}
                _ => panic!("{answer}"),
            }
        }
    }

    /// Sends what is missing of an upload. Returns false when it is not there any more.
    async fn fill(&mut self, id: &str, content: &[u8]) -> bool {
        let mut broken = false;
        loop {
            let head = self.ask(Call::new("HEAD", &format!("/api/v1/files/uploads/{id}"))).await;
            if head.status == 404 {
                return false;
            }
            let mut at: usize = head.header("upload-offset").parse().unwrap();
            self.resumed += usize::from(broken && at > 0);
            while at < content.len() {
                let end = (at + self.random.between(1, 200_000) as usize).min(content.len());
                match self.nodes[0].try_send(part(id, (at, &content[at..end]))).await {
                    Ok(answer) if answer.status == 204 => at = end,
                    // After a switchover the standby still reports the upload's offset, but takes no more of it.
                    Ok(answer) if answer.status == 503 => {
                        self.nodes.rotate_left(1);
                        break;
                    }
                    _ => break,
                }
            }
            if at == content.len() {
                return true;
            }
            broken = true;
            tokio::time::sleep(RETRY).await;
        }
    }
}

/// Where a server keeps the content of a message's first file.
pub(crate) fn stored_at(data: &std::path::Path, message: &Value) -> std::path::PathBuf {
    let id = message["files"][0]["id"].as_str().unwrap();
    data.join("blobs").join(&id[..2]).join(&id[2..4]).join(id)
}

/// Has all of a server's nodes hold the first file of a message, and returns its paths.
pub(crate) async fn copy_to_every_node(server: &Server, message: &Value) -> Vec<std::path::PathBuf> {
    if server.is_follower() {
        server.command(&["cluster", "copies", "all"]).run().await.expect(0);
    }
    let paths: Vec<_> = server.nodes().map(|node| stored_at(node.data(), message)).collect();
    until("every node has the file", async || paths.iter().all(|path| path.exists()).then_some(())).await;
    paths
}

/// Deletes the first file of a message from the disks of all of a server's nodes.
pub(crate) async fn lose(server: &Server, message: &Value) {
    copy_to_every_node(server, message).await.iter().for_each(|path| std::fs::remove_file(path).unwrap());
}
