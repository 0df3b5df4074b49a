//! The installation: every answer, wrong ones, the way back, a refused confirmation, a disk that fails; in both languages.

use super::{Machine, to_network};
use crate::support::{Options, Server};

/// The answers without the network card, which is the machine's.
fn answers(machine: &Machine) -> Vec<String> {
    machine.said("answers").lines().filter(|line| !line.starts_with("interface=")).map(str::to_owned).collect()
}

#[test]
fn wrong_answers_are_named_and_right_ones_stay() {
    let machine = Machine::new();
    machine.prints("clock.show", "timezone=Europe/Berlin\nntp=192.168.1.1\n");
    let mut screen = machine.line(&["install", "--language", "en"]);
    screen.answer("English", "\r");
    screen.answer("Which keyboard", "3\r");
    to_network(&mut screen, ("Which network card", "Automatic (DHCP)"));
    screen.press("2\r");
    screen.answer("such as 192.168.1.10/24:", "192.168.1.10\r");
    screen.answer("The length of the network is missing", "/24\r");
    screen.answer("Gateway, or nothing:", "10.0.0.1\r");
    screen.answer("It is not in the network 192.168.1.10/24", "\x15192.168.1.1\r");
    screen.answer("DNS servers", "192.168.1.2 192.168.1.3\r");
    // Back to the address and forward again: nothing has to be typed a second time.
    screen.answer("Europe/Berlin", "\x1b");
    screen.answer("DNS servers", "\x1b");
    screen.answer("Gateway, or nothing:", "\r");
    screen.answer("DNS servers", "\r");
    screen.answer("The time is correct", "\r");
    screen.answer("Name:", "\x15chat 1\r");
    screen.answer("A name has letters, digits and hyphens", "\x7f\x7f-1\r");
    let text = screen.sees(&[
        "Which disk",
        "480 GB  [HOLDFAST SERVER]  SAMSUNG MZ7",
        "Not offered: sdz, the installation medium.",
    ]);
    assert!(!text.contains("Stick") && text.contains("sdy, smaller than 8 GB"), "{text}");
    screen.press("1\r");
    screen.answer("A new server", "\r");
    screen.answer("Should the messages on the disk be unreadable", "2\r");
    screen.answer("at least 12 characters:", "short\r");
    screen.answer("Too short: 7 more characters.", "\x15correct horse\r");
    screen.answer("The same pass phrase again:", "correct house\r");
    screen.answer("It is not the same as the first time.", "\x15correct horse\r");

    let text =
        screen.sees(&["Type sda to install:", "192.168.1.10/24  192.168.1.1  192.168.1.2,192.168.1.3", "chat-1"]);
    assert!(!text.contains("correct") && text.contains("This disk holds a Holdfast server."), "{text}");
    screen.press("yes\r");
    screen.sees(&["That is not sda: nothing was changed."]);
    assert!(!machine.path("answers").exists());
    std::fs::write(machine.path("full"), "").unwrap();
    screen.press("\x15sda\r");
    screen.answer("no room on the disk", "2\r");
    screen.answer("The same pass phrase again:", "\r");
    std::fs::remove_file(machine.path("full")).unwrap();
    std::fs::write(machine.path("recovery-key"), "cbdefghi-jklnrtuv\n").unwrap();
    screen.answer("Type sda to install:", "sda\r");
    screen.answer("cbdefghi-jklnrtuv", "cbdefghj\r");
    screen.answer("The paper says something else", "\x7fi\r");
    screen.answer("Take out the installation medium", "1\r");
    assert_eq!(screen.ends(), Some(0));
    check_what_was_installed(&machine);
}

fn check_what_was_installed(machine: &Machine) {
    let disk = format!("disk={}", machine.path("sda").display());
    let expected = [
        "language=en",
        "keyboard=de",
        "network=static",
        "bond=",
        "vlan=",
        "address=192.168.1.10/24",
        "gateway=192.168.1.1",
        "dns=192.168.1.2,192.168.1.3",
        "timezone=Europe/Berlin",
        "ntp=192.168.1.1",
        "hostname=chat-1",
        &disk,
        "role=new",
        "join=",
        "restore=",
        "encrypt=passphrase",
    ];
    assert_eq!(answers(machine), expected);
    assert_eq!((machine.said("phrase").as_str(), machine.said("ended").as_str()), ("correct horse", "reboot\n"));
    for secret in ["answers", "passphrase", "recovery-key"] {
        assert!(!machine.path("run").join(secret).exists(), "{secret} stays behind");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_standby_is_installed_in_chinese_on_the_text_console() {
    let mut server = Server::start(Options::default()).await;
    let invitation = |made: &serde_json::Value| made["invitation"].as_str().unwrap().to_owned();
    let line = invitation(&server.command(&["pair", "invite", "--json"]).run().await.json());
    let for_witness = invitation(&server.command(&["pair", "invite", "--witness", "--json"]).run().await.json());
    let machine = Machine::new();
    let joined = line.clone();
    let installed = tokio::task::spawn_blocking(move || {
        let mut screen = machine.console(&["install", "--language", "en"]);
        screen.answer("简体中文", "2\r");
        screen.answer("本机连接的是哪种键盘？", "1\r");
        to_network(&mut screen, ("哪块网卡", "自动获取（DHCP）"));
        screen.press("1\r");
        screen.answer("时间正确", "\r");
        assert!(machine.said("clock.set.answers").contains("timezone=Asia/Shanghai\n"));
        screen.answer("管理员通过这个名称区分它们。", "\r");
        screen.answer("把系统写入哪块磁盘？", "\r");
        screen.answer("加入双机", "2\r");
        // No file on the stick has one; then one for another role; then it is typed in two parts.
        screen.answer("从 U 盘读取", "1\r");
        screen.answer("U 盘上没有包含邀请的文件。", "");
        std::fs::write(machine.path("stick/邀请.txt"), format!("给新机器：\r\n{for_witness}\r\n")).unwrap();
        screen.press("1\r");
        screen.answer("这个邀请用于另一种角色", "\x15");
        let (front, rest) = joined.split_at(joined.len() / 2);
        screen.press(&format!("{front}\r"));
        screen.answer("邀请还没有结束", &format!("{rest}\r"));
        screen.answer("是否加密磁盘上的消息", "1\r");
        screen.answer("输入 sda 开始安装：", "sda\r");
        screen.answer("请取出安装介质", "2\r");
        assert_eq!(screen.ends(), Some(0));
        machine
    });
    let machine = installed.await.unwrap();
    let answers = answers(&machine);
    for expected in ["language=zh-CN", "network=dhcp", "role=join", "encrypt=none", &format!("join={line}")] {
        assert!(answers.iter().any(|answer| answer == expected), "{expected} in {answers:#?}");
    }
    assert_eq!((machine.said("keys").as_str(), machine.said("ended").as_str()), ("us\n", "poweroff\n"));
    assert!(machine.said("sticks").ends_with("mount\nrelease\n"));
    server.stop().await;
}

#[test]
fn a_backup_is_checked_before_the_disk_is_erased() {
    let machine = Machine::new();
    machine.step(
        "write-disk",
        "echo progress 0 Verifying; cp \"$1\" \"${0%/*}/../answers\"; echo 'a part is damaged'; exit 1",
    );
    let mut screen = machine.line(&["install", "--language", "en"]);
    screen.answer("English", "\r");
    screen.answer("Which keyboard", "\r");
    to_network(&mut screen, ("Which network card", "Automatic (DHCP)"));
    screen.press("\r");
    screen.answer("The time is correct", "\r");
    screen.answer("Name:", "\r");
    screen.answer("Which disk", "\r");
    screen.answer("A server from a backup", "4\r");
    screen.sees(&["No backups were found"]);
    machine.prints("backups.list", "UUID=AB-CD:holdfast\tsdb1 STICK /holdfast\n");
    machine.prints("backups.check.error", "The backup is encrypted.");
    screen.press("1\r");
    screen.answer("sdb1 STICK /holdfast", "1\r");
    screen.sees(&["The backup is encrypted."]);
    std::fs::remove_file(machine.path("backups.check.error")).unwrap();
    machine.prints(
        "backups.check",
        r#"{"organisation":"Harbour","until_ms":1795269900000,"bytes":2500000,"encrypted":false}"#,
    );
    screen.press("1\r");
    screen.sees(&["Harbour", "2026-11-21 14:05 +00:00", "3 MB", "must trust the server's new CA certificate"]);
    let checked = format!("language=en\nrestore=UUID=AB-CD:holdfast\ndisk={}\n", machine.path("sda").display());
    assert_eq!(machine.said("backups.check.answers"), checked);
    screen.press("\r");
    screen.answer("Should the messages on the disk be unreadable", "\r");
    screen.answer("Type sda to install:", "sda\r");
    screen.sees(&["The disk was not changed.", "a part is damaged"]);
    assert!(machine.said("answers").contains("role=restore\njoin=\nrestore=UUID=AB-CD:holdfast\n"));
}

#[test]
fn without_a_font_the_console_says_how_to_read_chinese() {
    let machine = Machine::new();
    let mut screen = machine.line(&["install", "--screen", "console", "--font", "/missing.hex", "--language", "zh-CN"]);
    let text = screen.sees(&["This screen cannot draw Chinese characters.", "use a serial line", "/missing.hex"]);
    assert!(text.is_ascii(), "{text}");
    screen.press("\x03");
    assert_eq!(screen.ends(), Some(1));
}
