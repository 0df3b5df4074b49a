//! The screen of an installed machine, in front of a server that runs.

use serde_json::json;

use super::{Machine, to_network};
use crate::support::people::log_in;
use crate::support::raft::{self, Cluster, with_fixed_port};
use crate::support::totp::App;
use crate::support::{Options, PASSWORD, Server};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_screen_shows_what_the_server_says() {
    let mut server = Server::start(Options::default()).await;
    let status = server.command(&["status", "--json"]).run().await.json();
    let token = server.setup_token();
    let (data, url) = (server.data().display().to_string(), server.url());
    let machine = Machine::new();
    machine.prints("machine.status", "urls=https://10.0.0.9\n");
    machine.prints("machine.report", "# uname -a\n");
    let shown = tokio::task::spawn_blocking(move || {
        let mut screen = machine.line(&["console", "--language", "en", "--data", &data]);
        let text = screen.sees(&[&url, "One server, no standby", "if that fails: https://10.0.0.9"]);
        let whole: String = text.split_whitespace().collect();
        let fingerprint = status["certificate"]["sha256_fingerprint"].as_str().unwrap();
        assert!(whole.replace(':', "").contains(&fingerprint.replace(':', "")), "{text}");
        assert!(whole.contains(&format!("{url}/setup#{token}")), "{text}");
        assert!(text.contains(&holdfast_services::auth::setup_link::SetupLink::code(&token)), "{text}");

        screen.press("2\r");
        let total = status["disk"]["total_bytes"].as_u64().unwrap() / 1_000_000_000;
        screen.answer(&format!("of {total} GB are free"), "\r");
        screen.answer("Server log", "3\r");
        screen.answer("this node is active now", "3\r");
        screen.answer("There are no such lines.", "\x1b");
        screen.answer("Support bundle", "4\r");
        screen.answer("without passwords and messages", "1\r");
        screen.answer("You can take out the stick.", "\r");
        let files = std::fs::read_dir(machine.path("stick")).unwrap();
        let mut starts: Vec<Vec<u8>> =
            files.map(|file| std::fs::read(file.unwrap().path()).unwrap()[..2].to_vec()).collect();
        starts.sort();
        assert_eq!(starts, [b"# ", b"PK"]);
        assert_eq!(machine.said("sticks"), "mount\nrelease\n");

        screen.answer("中文 (Chinese)", "6\r");
        screen.answer("只有一台服务器，没有备节点", "1\r");
        screen.answer("更改网卡", "2\r");
        to_network(&mut screen, ("哪块网卡", "固定地址"));
        screen.press("2\r");
        screen.answer("地址和网络位数", "10.0.0.9/8\r");
        screen.answer("网关，可以留空：", "\r");
        screen.answer("DNS 服务器", "\r");
        screen.answer("网络设置已更改。", "\r");
        screen.answer("更改网卡", "\r");
        assert!(machine.said("network.apply.answers").contains("address=10.0.0.9/8\ngateway=\ndns=\n"));
        screen.answer("同事在浏览器中打开以下地址：", "7\r");
        // Enter alone does nothing.
        screen.answer("在重新运行之前无法聊天", "\r");
        screen.answer("同事在浏览器中打开以下地址：", "\r");
        screen.answer("在重新运行之前无法聊天", "2\r");
        screen.answer("即将执行。", "\x03");
        assert_eq!((screen.ends(), machine.said("ended").as_str()), (Some(0), "reboot\n"));
    });
    shown.await.unwrap();
    server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_owner_gets_a_new_password_at_the_machine() {
    let (mut server, owner) = Server::start_set_up(Options::default()).await;
    let (data, name) = (server.data().display().to_string(), owner.username.clone());
    let changed = tokio::task::spawn_blocking(move || {
        let machine = Machine::new();
        let mut screen = machine.line(&["console", "--language", "en", "--data", &data]);
        screen.answer("Owner's sign-in", "5\r");
        screen.answer("Who is it?", "1\r");
        screen.answer("Set a new password", "1\r");
        let text = screen.sees(&[&format!("The new password of {name}, shown only now:")]);
        let password =
            text.lines().skip_while(|line| !line.contains("shown only now")).nth(2).unwrap().trim().to_owned();
        screen.press("\r\x03");
        assert_eq!(screen.ends(), Some(0));
        password
    });
    let password = changed.await.unwrap();
    owner.api.get("/me").await.refused(401, "unauthenticated");
    let answer = log_in(&server.api(), &owner.username, &password).await;
    assert_ne!(answer.expect(200), json!(null));
    server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_owner_without_phone_and_recovery_codes_gets_in_again() {
    let (mut server, owner) = Server::start_set_up(Options::default()).await;
    App::enrol(&owner).await;
    log_in(&server.api(), &owner.username, PASSWORD).await.refused(401, "second_factor_required");
    let data = server.data().display().to_string();
    let reset = tokio::task::spawn_blocking(move || {
        let machine = Machine::new();
        let mut screen = machine.line(&["console", "--language", "en", "--data", &data]);
        screen.answer("Owner's sign-in", "5\r");
        screen.answer("Who is it?", "1\r");
        screen.answer("Reset two-factor authentication", "2\r");
        screen.answer("can sign in without a code", "\r");
        // Only a reset leads from a server in use to another role.
        screen.answer("Role and reset", "10\r");
        assert!(!screen.sees(&["This machine is in use."]).contains("A server from a backup"));
    });
    reset.await.unwrap();
    log_in(&server.api(), &owner.username, PASSWORD).await.expect(200);
    server.stop().await;
}

#[test]
fn a_server_that_does_not_run_is_said() {
    let machine = Machine::new();
    let data = machine.path("none").display().to_string();
    machine.prints("machine.status", "starting=yes\n");
    let mut screen = machine.line(&["console", "--language", "en", "--data", &data]);
    screen.sees(&["The server is starting"]);
    machine.prints("machine.status", "error=the disk is full\nmissing_card=enp1s0\n");
    screen.press("\x1b");
    let text = screen.sees(&["The server does not answer.", "the disk is full", "Network card enp1s0 is missing."]);
    assert!(!text.contains("holdfast serve"), "{text}");
    screen.press("\x03");
    assert_eq!(screen.ends(), Some(0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_machine_that_could_not_join_takes_another_invitation() {
    let mut server = Server::start(Options::default()).await;
    let line = server.command(&["pair", "invite", "--json"]).run().await.json()["invitation"].clone();
    let joined = tokio::task::spawn_blocking(move || {
        let machine = Machine::new();
        std::fs::write(machine.path("role"), "join\nThis machine could not join yet: it has run out\n").unwrap();
        let data = machine.path("none").display().to_string();
        let mut screen = machine.line(&["console", "--language", "en", "--data", &data]);
        screen.answer("could not join yet: it has run out", "5\r");
        screen.answer("Read it from a USB stick", "2\r");
        screen.answer("Invitation:", &format!("{}\r", line.as_str().unwrap()));
        screen.answer("The first page shows the progress.", "\r\x03");
        assert_eq!(screen.ends(), Some(0));
        let told = format!("language=en\nrole=join\njoin={}\n", line.as_str().unwrap());
        assert_eq!(machine.said("role-answers"), told);
        assert_eq!(std::fs::read_dir(machine.path("run")).unwrap().count(), 0, "the invitation stays behind");
    });
    joined.await.unwrap();
    server.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_machine_joins_a_cluster_from_its_menu() {
    let mut cluster = Cluster::start(2).await;
    let invitation = raft::invite(&cluster.nodes[0]).await;
    let answers = tokio::task::spawn_blocking(move || {
        let machine = Machine::new();
        std::fs::write(machine.path("role"), "join\nThis machine could not join yet\n").unwrap();
        let data = machine.path("none").display().to_string();
        let mut screen = machine.line(&["console", "--language", "en", "--data", &data]);
        screen.answer("could not join yet", "5\r");
        screen.answer("Read it from a USB stick", "2\r");
        screen.answer("Invitation:", &format!("{invitation}\r"));
        screen.answer("The first page shows the progress.", "\r\x03");
        machine.said("role-answers")
    });
    let answers = answers.await.unwrap();

    // As the appliance's `first-start` does.
    let mut node = Server::prepare(with_fixed_port(Options::plain()));
    let typed = answers.lines().find_map(|line| line.strip_prefix("join=")).unwrap();
    node.command(&["pair", "join", "--yes", typed]).run().await.expect(0);
    node.start_again().await;
    let data = node.data().display().to_string();
    cluster.nodes.push(node);
    cluster.protected().await;
    let shown = tokio::task::spawn_blocking(move || {
        let machine = Machine::new();
        machine.line(&["console", "--language", "en", "--data", &data]).sees(&["Protected: 3 of 3 nodes"])
    });
    shown.await.unwrap();
}
