//! Whoever has nothing but the disk with the backups gets the chat back, by the program and the note that lie beside them.

use std::path::{Path, PathBuf};

use serde_json::json;

use crate::support::backup::back_up_on;
use crate::support::people::log_in;
use crate::support::{Options, PASSWORD, Person, Server, Site};

/// The program as people have it: what only debuggers read is not left on a disk.
fn program(folder: &Path) -> PathBuf {
    let program = folder.join("holdfast");
    let stripped = std::process::Command::new("strip")
        .arg("-o")
        .arg(&program)
        .arg(env!("CARGO_BIN_EXE_holdfast"))
        .status()
        .expect("`strip` comes with the C compiler");
    assert!(stripped.success());
    program
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_commands_of_the_note_bring_the_chat_back() {
    let machine = tempfile::tempdir().unwrap();
    let stick = machine.path().join("stick");
    std::fs::create_dir(&stick).unwrap();
    let options = Options { site: Site::default().runs(&program(machine.path())), ..Options::plain() };
    let (mut server, owner) = Server::start_set_up(options).await;
    let channel = owner.channel("public", &[]).await;
    owner.say(&channel, "on the stick").await;
    let place = json!({ "place": { "kind": "directory", "path": stick } });
    owner.api.put("/admin/backups/targets/stick", place).await.expect(200);
    back_up_on(&owner.api, "stick", true).await;
    server.stop().await;
    drop(server);

    let other = tempfile::tempdir().unwrap();
    let copy = other.path().join("holdfast");
    let note = std::fs::read_to_string(stick.join("README.txt")).expect("the binary is within PROGRAM_BYTES_MAX");
    assert!(note.contains("private key") && note.contains("私钥"), "{note}");
    let commands: Vec<&str> = note.lines().filter_map(|line| line.strip_prefix("    ")).collect();
    // All but the last, which serves until it is ended.
    let (serve, commands) = commands.split_last().unwrap();
    assert!(serve.contains(" serve ") && commands.len() == 3, "{note}");
    let script = commands.join("\n").replace("/tmp/holdfast", copy.to_str().unwrap());
    let mut shell = std::process::Command::new("sh");
    let ran = shell.arg("-ec").arg(&script).current_dir(&stick).env("HOME", other.path()).output().unwrap();
    assert!(ran.status.success(), "{script}: {}", String::from_utf8_lossy(&ran.stderr));

    let options = Options { site: Site::default().runs(&copy), ..Options::plain().data(&other.path().join("chat")) };
    let mut server = Server::start(options).await;
    let answer = log_in(&server.api(), &owner.username, PASSWORD).await.expect(200);
    let owner = Person::from_answer(&server.api(), &answer);
    assert_eq!(owner.history(&channel).await[0]["body"], "on the stick");
    server.stop().await;
}
