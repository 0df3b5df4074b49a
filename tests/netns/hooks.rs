//! The shipped hook moves a virtual address with the active node.

use std::path::Path;
use std::process::Command;
use std::rc::Rc;
use std::time::{Duration, Instant};

use holdfast::bench::client::{Endpoint, Trust};

use crate::netns::lan::{Lan, Place, on_a_lan};
use crate::netns::pair::{Pair, Plan};
use crate::support::{Api, until};

/// The address that people use.
const VIRTUAL: &str = "10.77.0.100";

/// Puts the hook where its path has no blanks, as an installation does.
fn installed_hook(dir: &Path) -> String {
    let hook = dir.join("virtual-ip");
    std::fs::copy(Path::new(env!("CARGO_MANIFEST_DIR")).join("installer/hooks/virtual-ip"), &hook).unwrap();
    std::fs::set_permissions(&hook, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
    hook.display().to_string()
}

/// Runs `ip` on a machine, and returns what it prints.
fn ip(lan: &Lan, place: Place, arguments: &str) -> String {
    let shown = lan.command(place, "ip").args(arguments.split(' ')).output().unwrap();
    assert!(shown.status.success(), "ip {arguments}: {}", String::from_utf8_lossy(&shown.stderr));
    String::from_utf8_lossy(&shown.stdout).into_owned()
}

fn addresses(lan: &Lan, place: Place) -> String {
    ip(lan, place, "-o address show dev eth0")
}

/// Whether the machine has the virtual address.
fn has_it(lan: &Lan, place: Place) -> bool {
    addresses(lan, place).contains(VIRTUAL)
}

/// The Ethernet address of a machine.
fn hardware(lan: &Lan, place: Place) -> String {
    let shown = lan.command(place, "cat").arg("/sys/class/net/eth0/address").output().unwrap();
    String::from_utf8_lossy(&shown.stdout).trim().to_owned()
}

/// Where the people's machine believes the virtual address to be.
fn believed(lan: &Lan) -> String {
    let shown = lan.command(Place::C, "ip").args(["neigh", "show", VIRTUAL]).output().unwrap();
    String::from_utf8_lossy(&shown.stdout).trim().to_owned()
}

/// A client that knows nothing but the virtual address.
fn client(pair: &Pair) -> Api {
    let endpoint = Endpoint::new(&format!("http://{VIRTUAL}:8443"), &Trust::AnyCertificate).unwrap();
    Api::new(endpoint).with_token(pair.owner.token())
}

/// Waits until a message can be sent through the virtual address; gives how long that took.
async fn reached(pair: &Pair, text: &str) -> Duration {
    let (begun, api) = (Instant::now(), client(pair));
    let path = format!("/api/v1/channels/{}/messages", pair.channel);
    let message = serde_json::json!({"client_id": crate::support::people::client_id(), "body": text});
    until("a message gets through at the virtual address", async || {
        let call = crate::support::Call::new("POST", &path).json(&message);
        let answer = tokio::time::timeout(Duration::from_secs(1), api.try_send(call)).await.ok()?.ok()?;
        [200, 201].contains(&answer.status).then_some(())
    })
    .await;
    begun.elapsed()
}

async fn pair_with_hooks(lan: &Rc<Lan>, dir: &Path) -> Pair {
    let tools = Command::new("arping").arg("-V").output();
    assert!(tools.is_ok(), "arping is missing: apt-get install iputils-arping (`make test` does it)");
    let hook = installed_hook(dir);
    let set = |when: &str, what: &str| format!("{when} = \"{hook} {what} {VIRTUAL}/24 eth0\"\n");
    let hooks = set("on_active", "add") + &set("on_standby", "remove");
    Pair::start(lan, Plan { tls: false, hooks, ..Plan::default() }).await
}

#[test]
fn the_virtual_address_is_where_the_active_node_is() {
    on_a_lan(async |lan| {
        let dir = tempfile::tempdir().unwrap();
        let pair = pair_with_hooks(&lan, dir.path()).await;
        until("A has the address", async || has_it(&lan, Place::A).then_some(())).await;
        assert!(!has_it(&lan, Place::B));
        reached(&pair, "before").await;
        assert!(believed(&lan).contains(&hardware(&lan, Place::A)), "{}", believed(&lan));

        // Planned: the old one gives it up, the new one has it.
        pair.a.run(&["switchover"]).await;
        eprintln!("switchover: reached after {:?}", reached(&pair, "handed over").await);
        let moved = || (has_it(&lan, Place::A), has_it(&lan, Place::B)) == (false, true);
        until("only B has the address", async || moved().then_some(())).await;
        until("the neighbours know", async || believed(&lan).contains(&hardware(&lan, Place::B)).then_some(())).await;
        pair.protected(&pair.b).await;
        assert!(moved(), "and it stays so");

        // The server holds the hook's address as a host address, and puts it back when it is removed.
        let is_kept = || addresses(&lan, Place::B).contains(&format!("{VIRTUAL}/32"));
        let only_kept = || is_kept() && !addresses(&lan, Place::B).contains(&format!("{VIRTUAL}/24"));
        until("the hook's address is replaced", async || only_kept().then_some(())).await;
        ip(&lan, Place::B, &format!("address del {VIRTUAL}/32 dev eth0"));
        until("it is back", async || is_kept().then_some(())).await;

        // The process dies and its machine lives on: the address expires there.
        pair.b.kill9();
        eprintln!("kill -9: reached after {:?}", reached(&pair, "after the crash").await);
        until("the neighbours know", async || believed(&lan).contains(&hardware(&lan, Place::A)).then_some(())).await;
        until("only A has the address", async || (!has_it(&lan, Place::B)).then_some(())).await;
        pair.b.spawn();
        assert!(has_it(&lan, Place::A));
        pair.protected(&pair.a).await;

        // The whole machine is gone.
        pair.a.kill9();
        let down = lan.command(Place::A, "ip").args(["link", "set", "eth0", "down"]).status().unwrap();
        assert!(down.success());
        eprintln!("machine gone: reached after {:?}", reached(&pair, "without the machine").await);
        let up = lan.command(Place::A, "ip").args(["link", "set", "eth0", "up"]).status().unwrap();
        assert!(up.success());
        pair.a.spawn();
        until("only B has the address", async || moved().then_some(())).await;
        pair.protected(&pair.b).await;
        let texts: Vec<String> =
            client(&pair).get(&format!("/channels/{}/messages", pair.channel)).await.expect(200)["items"]
                .as_array()
                .unwrap()
                .iter()
                .map(|message| message["body"].as_str().unwrap().to_owned())
                .collect();
        assert_eq!(texts, ["before", "handed over", "after the crash", "without the machine"]);
        pair.equal_at_the_end().await;
    });
}

#[test]
fn the_address_of_an_admins_own_hook_is_watched() {
    on_a_lan(async |lan| {
        let dir = tempfile::tempdir().unwrap();
        let (hook, broken) = (dir.path().join("own-hook"), dir.path().join("broken"));
        let script = format!("[ -e {} ] || ip address $1 {VIRTUAL}/24 dev eth0\nexit 0\n", broken.display());
        std::fs::write(&hook, script).unwrap();
        let hooks = format!("on_active = \"sh {0} add\"\non_standby = \"sh {0} del\"\n", hook.display());
        let pair = Pair::start(&lan, Plan { tls: false, witness: false, hooks, ..Plan::default() }).await;
        let is_reported = async || pair.a.run(&["status"]).await["first_finding"]["code"] == "virtual_ip_down";
        reached(&pair, "before").await;
        assert!(!is_reported().await);

        std::fs::write(&broken, "").unwrap();
        ip(&lan, Place::A, &format!("address del {VIRTUAL}/24 dev eth0"));
        until("the status says so", async || is_reported().await.then_some(())).await;
        std::fs::remove_file(&broken).unwrap();
        reached(&pair, "after").await;
        until("the alarm ends", async || (!is_reported().await).then_some(())).await;

        // While the machine has no address of its own, the hook's would become the primary one.
        let own = Place::A.address();
        pair.a.run(&["pair", "set", "--auto-promote", "false"]).await;
        ip(&lan, Place::A, "-4 address flush dev eth0");
        pair.a
            .until_status("cut off for a while", |status| {
                status["pair"]["members"][1]["heard_ms_ago"].as_u64() > Some(3_000)
            })
            .await;
        assert!(!has_it(&lan, Place::A));
        ip(&lan, Place::A, &format!("address add {own}/24 dev eth0"));
        reached(&pair, "back").await;
        assert!(ip(&lan, Place::A, &format!("route get {}", Place::B.address())).contains(&format!("src {own} ")));
    });
}

#[test]
fn another_machine_with_the_address_is_reported() {
    on_a_lan(async |lan| {
        let dir = tempfile::tempdir().unwrap();
        let pair = pair_with_hooks(&lan, dir.path()).await;
        let is_reported = async || pair.a.run(&["status"]).await["first_finding"]["code"] == "virtual_ip_down";
        reached(&pair, "before").await;
        ip(&lan, Place::C, &format!("address add {VIRTUAL}/24 dev eth0"));
        until("the status says so", async || is_reported().await.then_some(())).await;
        ip(&lan, Place::C, &format!("address del {VIRTUAL}/24 dev eth0"));
        until("the alarm ends", async || (!is_reported().await).then_some(())).await;
    });
}

#[test]
fn an_ipv6_address_moves_and_is_no_source() {
    const V6: &str = "fd77::100";
    on_a_lan(async |lan| {
        for (place, number) in [(Place::A, 1), (Place::B, 2), (Place::C, 3)] {
            let enable = ["-c", "echo 0 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6"];
            assert!(lan.command(place, "sh").args(enable).status().unwrap().success());
            ip(&lan, place, &format!("address add fd77::{number}/64 dev eth0 nodad"));
        }
        let dir = tempfile::tempdir().unwrap();
        let hook = installed_hook(dir.path());
        let hooks = format!("on_active = \"{hook} add {V6}/64 eth0\"\non_standby = \"{hook} remove {V6}/64 eth0\"\n");
        let pair = Pair::start(&lan, Plan { hooks, ..Plan::default() }).await;
        let is_only_on =
            |one, other| addresses(&lan, one).contains(&format!("{V6}/128")) && !addresses(&lan, other).contains(V6);
        until("only A has the address", async || is_only_on(Place::A, Place::B).then_some(())).await;
        // Of two equal addresses the kernel would prefer the one that is nearer to the destination.
        assert!(ip(&lan, Place::A, "route get fd77::101").contains("src fd77::1 "));
        ip(&lan, Place::C, &format!("neigh replace {V6} lladdr {} dev eth0 nud stale", hardware(&lan, Place::A)));

        pair.a.run(&["switchover"]).await;
        until("only B has the address", async || is_only_on(Place::B, Place::A).then_some(())).await;
        let knows = || ip(&lan, Place::C, &format!("neigh show {V6}")).contains(&hardware(&lan, Place::B));
        until("the neighbours know", async || knows().then_some(())).await;
        // These servers listen on IPv4 only.
        let is_reported = async || pair.b.run(&["status"]).await["first_finding"]["code"] == "virtual_ip_down";
        until("the status says so", async || is_reported().await.then_some(())).await;
    });
}

/// Version 0.3.0 leaves a machine like this after a loss of carrier.
#[test]
fn an_address_that_has_become_the_primary_one_is_replaced_without_the_machines_own() {
    on_a_lan(async |lan| {
        let promote = |value: u8| {
            let script = format!(
                "for name in all eth0; do echo {value} >/proc/sys/net/ipv4/conf/$name/promote_secondaries; done"
            );
            assert!(lan.command(Place::A, "sh").args(["-c", &script]).status().unwrap().success());
        };
        let (dir, own) = (tempfile::tempdir().unwrap(), Place::A.address());
        promote(0);
        ip(&lan, Place::A, &format!("address del {own}/24 dev eth0"));
        for address in [VIRTUAL, &own] {
            ip(&lan, Place::A, &format!("address add {address}/24 dev eth0"));
        }
        // Only the server changes addresses here: this hook does nothing.
        let hook = dir.path().join("virtual-ip");
        std::os::unix::fs::symlink("/bin/true", &hook).unwrap();
        let hooks = format!("on_active = \"{} add {VIRTUAL}/24 eth0\"\n", hook.display());
        let pair = Pair::start(&lan, Plan { hooks, ..Plan::default() }).await;
        let is_reported = async || pair.a.run(&["status"]).await.to_string().contains("promote_secondaries");
        until("the status names the setting", async || is_reported().await.then_some(())).await;
        assert!(addresses(&lan, Place::A).contains(&format!("{own}/24")));

        promote(1);
        let source = || ip(&lan, Place::A, &format!("route get {}", Place::B.address()));
        until("the machine's own is the source", async || source().contains(&format!("src {own} ")).then_some(()))
            .await;
        assert!(addresses(&lan, Place::A).contains(&format!("{VIRTUAL}/32")));
    });
}

#[test]
fn a_restored_server_leaves_the_address_to_a_machine_that_has_it() {
    on_a_lan(async |lan| {
        let dir = tempfile::tempdir().unwrap();
        let pair = pair_with_hooks(&lan, dir.path()).await;
        pair.b.kill9();
        pair.a.kill9();
        let (repository, data) = (dir.path().join("repository"), pair.a.data.clone());
        crate::support::backup::back_up(&data, &repository).await;
        pair.a.run(&["restore", "--force", "--yes", "--from", repository.to_str().unwrap()]).await;
        until("the address has expired", async || (!has_it(&lan, Place::A)).then_some(())).await;
        ip(&lan, Place::B, &format!("address add {VIRTUAL}/24 dev eth0"));
        pair.a.spawn();
        let waits = async || {
            let overview = crate::support::pair::admin_get(&data, "/api/v1/admin/overview").await?;
            overview.to_string().contains("hooks_withheld").then_some(())
        };
        until("the overview says why it waits", waits).await;
        assert!(!has_it(&lan, Place::A));
        ip(&lan, Place::B, &format!("address del {VIRTUAL}/24 dev eth0"));
        until("the hook has run", async || has_it(&lan, Place::A).then_some(())).await;
    });
}
