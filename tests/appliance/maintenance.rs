//! The menus that change the machine: what they show of its present state, and what they pass to its steps.

use super::screen::Screen;
use super::{Machine, to_network};
use crate::support::{Options, Server};

/// The screen of a machine whose server is not running, at a menu.
fn open_menu(machine: &Machine, number: &str) -> Screen {
    let data = machine.path("none").display().to_string();
    let mut screen = machine.line(&["console", "--language", "en", "--data", &data]);
    screen.answer("Role and reset", &format!("{number}\r"));
    screen
}

#[test]
fn enter_alone_keeps_the_network_as_it_is() {
    let machine = Machine::new();
    let settings = "vlan=10\naddress=10.0.0.9/24\ngateway=10.0.0.1\ndns=10.0.0.2\n";
    machine.prints("network.show", &format!("network=static\n{settings}current=vlan10 10.0.0.9/24\n"));
    machine.prints("server.show", "port=8443\nvirtual_ip=\n");
    let mut screen = open_menu(&machine, "1");
    screen.sees(&["VLAN 10", "10.0.0.9/24  10.0.0.1  10.0.0.2", "HTTPS port  8443"]);
    screen.press("2\r");
    to_network(&mut screen, ("Which network card", "(now: 10)"));
    screen.press("\r\r\r\r");
    screen.answer("The network was changed.", "\r");
    let answers = machine.said("network.apply.answers");
    assert!(answers.contains("network=static\n") && answers.ends_with(settings), "{answers}");

    screen.answer("Change the HTTPS port", "3\r");
    screen.answer("Port:", "\x158444\r");
    screen.answer("Port 8444 is used by the pair.", "\x15443\r");
    screen.answer("The port was changed.", "\r");
    assert_eq!(machine.said("server.port.answers"), "language=en\nport=443\n");
    screen.answer("virtual IP address of a pair", "4\r");
    screen.sees(&["not a data node of a running pair"]);
}

#[test]
fn the_time_is_typed_in_the_machines_zone_and_a_far_date_is_confirmed() {
    let machine = Machine::new();
    machine.prints("clock.show", "timezone=Asia/Shanghai\nntp=10.0.0.1\nsource=10.0.0.1\n");
    let mut screen = open_menu(&machine, "9");
    screen.sees(&["Asia/Shanghai  +08:00", "synchronised with 10.0.0.1"]);
    screen.press("3\r");
    screen.answer("Date and time in Asia/Shanghai", "2062-01-01 08:00\r");
    screen.sees(&["This moves the clock by +", "Type yes to confirm:"]);
    assert!(!machine.path("clock.set.answers").exists());
    screen.press("yes\r");
    screen.sees(&["Set the NTP servers"]);
    let time: i64 = machine.said("clock.set.answers").trim().rsplit('=').next().unwrap().parse().unwrap();
    let typed = "2062-01-01T00:00:00Z".parse::<jiff::Timestamp>().unwrap().as_second();
    assert!((typed - 1..typed + 600).contains(&time), "{time}");
}

#[test]
fn backup_storage_is_listed_and_a_disk_is_erased_only_by_its_name() {
    let machine = Machine::new();
    machine.prints("storage.list", "/mnt/nfs\tnas:/b\t\n/mnt/usb\tUSB ONE\t2000000000\n");
    machine.prints("storage.add", "folder=/mnt/smb/holdfast\n");
    let mut screen = open_menu(&machine, "2");
    screen.sees(&["/mnt/nfs/holdfast  NOT CONNECTED  nas:/b", "/mnt/usb/holdfast  2.0 GB free  USB ONE"]);
    screen.press("5\r");
    screen.answer("Share, such as", "\\\\nas\\备份\r");
    screen.answer("DOMAIN", "OFFICE\\backup\r");
    screen.answer("Password:", "a, b \r");
    screen.answer("use the folder /mnt/smb/holdfast", "\r");
    let share = "language=en\nkind=smb\nsource=//nas/备份\nuser=OFFICE\\backup\npassword=a, b \n";
    assert_eq!(machine.said("storage.add.answers"), share);

    screen.answer("Remove a disk or share", "3\r");
    screen.answer("[HOLDFAST SERVER]", "1\r");
    screen.answer("Erase and format it", "2\r");
    screen.answer("This disk holds a Holdfast server.", "yes\r");
    screen.sees(&["That is not sda"]);
    assert_eq!(machine.said("storage.add.answers"), share);
    screen.press("\x15sda\r");
    screen.sees(&["Added."]);
    assert!(machine.said("storage.add.answers").ends_with("/sda\nerase=yes\n"));
}

#[test]
fn a_clone_is_reset_only_after_the_word_is_typed() {
    let machine = Machine::new();
    machine.prints("machine.status", "moved=yes\n");
    let mut screen = open_menu(&machine, "10");
    screen.answer("Not a clone", "3\r");
    screen.answer("New name of this machine:", "chat-2\r");
    to_network(&mut screen, ("Which network card", "Automatic (DHCP)"));
    screen.press("\r");
    screen.answer("Type erase to reset", "\r");
    screen.sees(&["That is not erase"]);
    assert!(!machine.path("machine.reset.answers").exists());
    screen.press("erase\r");
    screen.sees(&["The machine was reset"]);
    assert!(machine.said("machine.reset.answers").starts_with("language=en\nhostname=chat-2\nnetwork=dhcp\n"));
    assert_eq!(machine.said("ended"), "reboot\n");
}

#[test]
fn a_system_older_than_the_program_says_what_it_lacks() {
    let machine = Machine::new();
    std::fs::remove_file(machine.path("steps/clock")).unwrap();
    open_menu(&machine, "9").sees(&["This needs a newer operating system."]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_machine_that_is_not_set_up_becomes_a_witness_from_its_menu() {
    let mut server = Server::start(Options::default()).await;
    let made = server.command(&["pair", "invite", "--witness", "--json"]).run().await.json();
    let (data, line) = (server.data().display().to_string(), made["invitation"].as_str().unwrap().to_owned());
    let asked = tokio::task::spawn_blocking(move || {
        let machine = Machine::new();
        let mut screen = machine.line(&["console", "--language", "en", "--data", &data]);
        screen.answer("Role and reset", "10\r");
        screen.answer("The witness of a pair", "3\r");
        screen.answer("Type or paste it", "2\r");
        screen.answer("Invitation:", &format!("{line}\r"));
        screen.sees(&["The first page shows the progress."]);
        assert_eq!(machine.said("role-answers"), format!("language=en\nrole=witness\njoin={line}\n"));
    });
    asked.await.unwrap();
    server.stop().await;
}
