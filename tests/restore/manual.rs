//! The commands of the manual's everyday jobs on one machine, as they stand there, from top to bottom: on a server that people use.

use std::path::Path;
use std::process::Command;

use crate::support::{Options, Person, Server};

const MANUAL: &str = include_str!("../../docs/OPERATIONS.md");
/// Jobs that change the machine itself or need another one, by a word of their commands.
const OF_THE_MACHINE: [&str; 8] = [
    "install.sh",
    "systemctl restart",
    "ufw allow",
    "chat.crt",
    "chat.pfx",
    "/usr/local/bin",
    "holdfast-data.tar.gz",
    "holdfast pair",
];
/// Before there is an account.
const OF_THE_FIRST_DAY: &str = "init --link";
/// The manual loses no commands without this test noticing.
const COMMANDS_MIN: usize = 13;

/// The commands in the order of the manual, long ones on one line again.
fn commands() -> Vec<String> {
    let (jobs, _) = MANUAL.split_once("\n## Two machines").unwrap();
    let blocks = jobs.split("```sh\n").skip(1).map(|rest| rest.split_once("```").unwrap().0);
    let skipped = |block: &&str| OF_THE_MACHINE.iter().chain([&OF_THE_FIRST_DAY]).any(|word| block.contains(word));
    let lines = blocks.filter(|block| !skipped(block)).flat_map(|block| {
        let whole = block.replace("\\\n", "");
        whole.lines().map(str::to_owned).collect::<Vec<_>>()
    });
    lines.collect()
}

/// What differs here from the manual's example.
struct Here<'a> {
    place: &'a Path,
    data: &'a Path,
    recipient: String,
    channel: String,
    moment: String,
}

impl Here<'_> {
    fn line(&self, line: &str) -> String {
        let place = self.place.display().to_string();
        line.replace("/var/lib/holdfast/data", &self.data.display().to_string())
            .replace("/var/lib/holdfast", &place)
            .replace("/mnt/usb", &place)
            .replace(" -o holdfast", "")
            .replace("age1...", &self.recipient)
            .replace("392361009123168256", &self.channel)
            .replace("2026-12-18 14:05", &self.moment)
    }

    async fn run(&self, line: &str) -> String {
        let program = env!("CARGO_BIN_EXE_holdfast");
        let script = format!("set -e -o pipefail\nholdfast() {{ '{program}' \"$@\"; }}\n{}", self.line(line));
        let mut command = Command::new("bash");
        command.args(["-c", &script]).current_dir(self.place).env("HOLDFAST_DATA", self.data);
        let done = tokio::task::spawn_blocking(move || command.output().unwrap()).await.unwrap();
        let told = [done.stdout, done.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned()).concat();
        assert!(done.status.success(), "{script}\n{told}");
        told
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_commands_of_the_manual_do_what_it_says() {
    let place = tempfile::tempdir().unwrap();
    let data = place.path().join("data");
    let (mut server, owner) = Server::start_set_up(Options::default().data(&data)).await;
    let channel = owner.channel("public", &[]).await;
    let message = owner.say(&channel, "said before the backup").await;
    let path = format!("/channels/{channel}/messages/{}", message["seq"]);
    let mut here = Here { place: place.path(), data: &data, recipient: String::new(), channel, moment: String::new() };
    let commands = commands();
    assert!(commands.len() >= COMMANDS_MIN, "{commands:#?}");
    for line in commands {
        match line.as_str() {
            "systemctl stop holdfast" => server.stop().await,
            "systemctl start holdfast" => {
                server.restart().await;
                // Everybody signs in again; then somebody deletes what the next job brings back.
                let again = Person { api: server.api(), ..owner.clone() }.log_in_again().await;
                again.api.delete_version(&path, 1).await.expect(200);
            }
            _ => {
                let told = here.run(&line).await;
                if line.contains("keygen") {
                    let key = std::fs::read_to_string(place.path().join("backup-key.txt")).unwrap();
                    let words = key.split_whitespace().chain(told.split_whitespace());
                    here.recipient = words.into_iter().find(|word| word.starts_with("age1")).unwrap().to_owned();
                } else if line == "holdfast backup now" {
                    here.moment = jiff::Timestamp::now().to_string();
                }
            }
        }
    }
    let again = Person { api: server.api(), ..owner }.log_in_again().await;
    assert_eq!(again.api.get(&path).await.expect(200)["body"], "said before the backup");
}
