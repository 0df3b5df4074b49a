//! The manual's command blocks for replacing a machine, for restores and for nginx, run as they are printed.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::{Child, Command, Stdio};

use holdfast::bench::client::{Endpoint, Trust};

use crate::install::machine::Machine;
use crate::install::{FOLDER, INSTALLED, SET_UP, machine};
use crate::support::people::setup_body;
use crate::support::server::free_port;
use crate::support::{Api, Person, Ws, files, until};

const MANUAL: &str = include_str!("../../docs/OPERATIONS.md");
const HAS_THE_OWNER: &str = "for _ in $(seq 300); do holdfast user list | grep olga && exit; sleep 0.1; done; exit 1";

/// The first `N` code blocks in one language below a heading.
fn blocks<const N: usize>(heading: &str, language: &str) -> [String; N] {
    let section = MANUAL.split_once(&format!("\n### {heading}\n")).unwrap().1.split("\n##").next().unwrap();
    let fence = format!("```{language}\n");
    let mut blocks = section.split(&fence).skip(1).map(|rest| rest.split_once("```").unwrap().0.to_owned());
    std::array::from_fn(|_| blocks.next().unwrap_or_else(|| panic!("{heading} has fewer than {N} blocks")))
}

/// Runs a block in root's home directory, on a terminal where the first question is answered with yes.
fn type_in(machine: &Machine, block: &str) -> String {
    machine.ok(&format!("cd && cat >/tmp/block <<'END'\n{block}END\necho y | script -qec 'sh -e /tmp/block' /dev/null"))
}

#[test]
fn a_machine_is_replaced_and_restored_on_a_data_disk() {
    let (old, new) = (machine("trixie"), machine("bookworm"));
    old.ok(&format!("sh {FOLDER}/install.sh --yes && {SET_UP} && mkdir /mnt/usb"));
    old.refused(1, &format!("{INSTALLED} --yes --join x"), "holds a server that was set up");
    old.refused(1, &format!("{INSTALLED} --yes --restore /mnt/usb"), "holdfast restore --force");
    let [on_the_old, on_the_new] = blocks("A machine is replaced", "sh");
    type_in(&old, &on_the_old);
    old.copy_to(&new, "/mnt/usb");
    drop(old);

    new.ok(concat!(
        "mkdir -p /var/lib/holdfast/data && mount -t tmpfs -o size=3G,mode=0755 disk /var/lib/holdfast/data &&
        mkdir /var/lib/holdfast/data/lost+found && cp /mnt/stick/holdfast.tar.gz ~/holdfast-",
        env!("CARGO_PKG_VERSION"),
        "-linux-x86_64.tar.gz"
    ));
    type_in(&new, &on_the_new);
    new.ok(HAS_THE_OWNER);

    let [keygen, set_up] = blocks("Set up backups", "sh");
    let told = type_in(&new, &keygen);
    let recipient = told.split_whitespace().find(|word| word.starts_with("age1")).unwrap();
    type_in(&new, &set_up.replace("age1...", recipient));
    new.ok("holdfast user add later");
    let [restore] = blocks("Restore a backup", "sh");
    type_in(&new, &restore);
    new.ok(HAS_THE_OWNER);
    new.ok("! holdfast user list | grep later && ls /var/lib/holdfast/data/before-restore-*/node.toml");
    new.ok(
        r"cd && printf 'User name,Name\ntova,Tova Brandt\n' >staff.csv && holdfast user import staff.csv --dry-run &&
        holdfast support --out support.zip && holdfast files check --key backup-key.txt",
    );
    assert_eq!(new.ok("find /var/lib/holdfast ! -user holdfast"), "");
    new.ok("mkdir /mnt/other && mount -t tmpfs disk /mnt/other && touch /mnt/other/thesis");
    new.refused(1, "holdfast restore --from /mnt/usb/holdfast --data /mnt/other --force", "destination_mount_point");

    // The same disk, emptied; then a server that was started but never set up.
    new.ok(&format!("{INSTALLED} --uninstall --purge --yes && sh {FOLDER}/install.sh --yes --port 9443"));
    let restore = format!("cd && {INSTALLED} --yes --restore /mnt/usb/holdfast");
    new.refused(1, &restore, "the backup was not restored");
    new.ok("holdfast status && holdfast init --link");
    let told = new.ok(&format!("{restore} --key backup-key.txt"));
    assert!(told.contains("never set up is in /var/lib/holdfast/data/unused-"), "{told}");
    new.ok(HAS_THE_OWNER);
    new.ok("ss -Hltn | grep :9443");
}

/// A process that ends with the test.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        drop(self.0.kill());
        drop(self.0.wait());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn large_files_and_websockets_pass_through_nginx() {
    let place = tempfile::tempdir().unwrap();
    fs::set_permissions(place.path(), fs::Permissions::from_mode(0o777)).unwrap();
    let (work, port, behind) = (place.path().display(), free_port(), format!("127.0.0.1:{}", free_port()));
    let [serve, location] = ["sh", "nginx"].map(|language| {
        let [block] = blocks("Behind a reverse proxy", language);
        block.replace("127.0.0.1:8080", &behind)
    });
    let program = || {
        let mut command = Command::new(env!("CARGO_BIN_EXE_holdfast"));
        command.env("HOLDFAST_DATA", place.path().join("data")).stdin(Stdio::null());
        command
    };
    let _server = Running(program().args(serve.split_whitespace().skip(1)).spawn().unwrap());
    let temporary =
        ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(|of| format!("{of}_temp_path {work}/{of};"));
    let config = format!(
        "daemon off; master_process off; pid {work}/pid; events {{}}\n\
         http {{ access_log off; {} server {{ listen 127.0.0.1:{port};\n{location}}} }}\n",
        temporary.concat()
    );
    let file = place.path().join("nginx.conf");
    fs::write(&file, config).unwrap();
    let _nginx = Running(Command::new("/usr/sbin/nginx").args(["-e", "stderr", "-c"]).arg(file).spawn().unwrap());

    let api = Api::new(Endpoint::new(&format!("http://127.0.0.1:{port}"), &Trust::AnyCertificate).unwrap());
    until("the server is ready", async || api.try_get("/readyz").await.ok().filter(|answer| answer.status == 200))
        .await;
    let told: serde_json::Value =
        serde_json::from_slice(&program().args(["--json", "init", "--link"]).output().unwrap().stdout).unwrap();
    let token = told["setup_link"].as_str().unwrap().split_once('#').unwrap().1;
    let owner = Person::from_answer(&api, &api.post("/setup", setup_body(token)).await.json());
    let channel = owner.channel("public", &[]).await;
    let mut socket = Ws::connect(&owner.api).await;
    // The largest part that the web client sends.
    let content: Vec<u8> = (0..16_u32 << 20).map(|at| (at % 251) as u8).collect();
    let message = files::send_file(&owner, &channel, "plans.bin", &content).await;
    socket.event("message.created").await;
    assert!(files::read(&owner.api, &channel, &message).await.body == content, "the download differs");
}
