//! The life of an installation: made, made again, upgraded, brought back from a bad upgrade, removed; and what the service may do.

use crate::install::machine::Machine;
use crate::install::{FOLDER, machine};

/// The server's process; another one means that it was started anew.
fn process(machine: &Machine) -> String {
    machine.ok("systemctl show -p MainPID holdfast")
}

/// What there is of Holdfast on a machine, beside its data.
const TRACES: &str =
    "ls -d /opt/holdfast /etc/holdfast /usr/local/bin/holdfast /etc/systemd/system/*holdfast* 2>/dev/null; true";

const DATA_ARE_THERE: &str =
    "/usr/local/bin/holdfast backup target list --data /var/lib/holdfast/data | grep /mnt/usb/holdfast";

fn from_installing_to_removing(suite: &str) {
    let machine = machine(suite);
    machine.ok("ip link add lan type veth peer name other && ip link set other up &&
        ip address add 10.8.0.7/24 dev lan && ip link set lan up");
    let install = format!("sh {FOLDER}/install.sh");

    let told = machine.ok(&format!("{install} --dry-run"));
    assert!(told.contains("Nothing was changed"), "{told}");
    assert_eq!(machine.ok(TRACES), "");

    let told = machine.ok(&format!("{install} --yes"));
    assert!(told.contains("https://10.8.0.7:8443/setup#hfs_"), "no link that colleagues can open:\n{told}");
    assert!(told.contains("https://10.8.0.7:8443/setup and enter the setup code "), "{told}");
    let first = process(&machine);
    let again = machine.ok(&format!("LANG=zh_CN.UTF-8 {install} --yes"));
    assert!(again.contains("已经安装") && again.contains("/setup#hfs_"), "{again}");
    assert_eq!(process(&machine), first, "installing again has restarted the server");

    upgrades(&machine, &install);
    what_the_service_may_do(&machine);

    machine.ok("sh /opt/holdfast/current/install.sh --uninstall --yes");
    assert_eq!(machine.ok(TRACES), "");
    let told = machine.ok(&format!("{install} --yes"));
    assert!(told.contains("the data stay"), "{told}");
    machine.ok(DATA_ARE_THERE);
    machine.ok(&format!("{install} --uninstall --purge --yes"));
    assert_eq!(
        machine.ok(&format!("{TRACES}; ls -d /var/lib/holdfast 2>/dev/null; id holdfast 2>/dev/null; true")),
        ""
    );

    let told = machine.ok(&format!("{install} --restore /mnt/usb/holdfast --yes"));
    assert!(told.contains("Restored"), "{told}");
    machine.ok(DATA_ARE_THERE);
}

fn upgrades(machine: &Machine, install: &str) {
    // What the data are known by from here on.
    machine.ok("install -d -o holdfast /mnt/usb/holdfast &&
        /usr/local/bin/holdfast backup target add usb --directory /mnt/usb/holdfast --data /var/lib/holdfast/data");
    let other = "sh /mnt/stick/other-version.sh /opt/stick";
    let version =
        "readlink /opt/holdfast/current; cat /opt/holdfast/current/VERSION | head -n 1; systemctl is-active holdfast";
    let (first, upgrade) = (process(machine), "sh /opt/good/install.sh --allow-unsigned --upgrade --yes");
    machine.ok(&format!("{other} /opt/good 7.1.0 && cd /var/lib/holdfast/data && echo file >blobs/kept && echo '[sever]' >>holdfast.toml"));
    machine.refused(1, upgrade, "there is no section [sever]");
    assert_eq!(process(machine), first, "the old server was stopped");
    machine.ok(&format!("cd /var/lib/holdfast && sed -i '$d' data/holdfast.toml && {upgrade} && [ data/blobs/kept -ef data.before-upgrade/blobs/kept ]"));
    assert_eq!(machine.ok(version), "7.1.0\nversion=7.1.0\nactive\n");

    machine.ok(&format!("{other} /opt/bad 7.2.0 'echo it cannot start; exit 1'"));
    machine.refused(1, "sh /opt/bad/install.sh --allow-unsigned --upgrade --yes", "it cannot start");
    assert_eq!(machine.ok(version), "7.1.0\nversion=7.1.0\nactive\n");

    // One that has made something of the data that the version before does not take.
    machine.ok(&format!(
        "{other} /opt/worse 7.3.0 'cd /var/lib/holdfast/data; echo format = 99 >node.toml; rm blobs/kept; exit 1'"
    ));
    machine.refused(1, "sh /opt/worse/install.sh --allow-unsigned --yes", "Trying the copy of the data");
    assert_eq!(machine.ok(version), "7.1.0\nversion=7.1.0\nactive\n");
    machine.ok(DATA_ARE_THERE);
    assert_eq!(machine.ok("cat /var/lib/holdfast/data/blobs/kept"), "file\n");
    assert_eq!(machine.ok("ls /opt/holdfast"), concat!(env!("CARGO_PKG_VERSION"), "\n7.1.0\ncurrent\n"));

    machine.refused(1, &format!("{install} --allow-unsigned --yes"), "--allow-downgrade");
}

/// The documented backups and hooks work under the hardened unit.
fn what_the_service_may_do(machine: &Machine) {
    machine.ok("systemd-analyze verify holdfast.service holdfast-update.path holdfast-update.service");
    machine.ok("systemd-analyze security --threshold=20 holdfast.service");
    let text = machine.ok(
        r#"export HOLDFAST_DATA=/var/lib/holdfast/data PATH=$PATH:/usr/local/bin
        install -d -o holdfast /media/stick
        mount -t tmpfs -o mode=0777 none /media/stick
        holdfast backup target add late --directory /media/stick
        holdfast backup now
        # Backups give way to people.
        pid=$(systemctl show -p MainPID --value holdfast)
        cat /proc/$pid/task/*/stat | awk '/\(targets\)/ { print "nice", $19 }' | sort -u
        install -d /etc/systemd/system/holdfast.service.d
        printf '[Service]\nAmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW\n' >/etc/systemd/system/holdfast.service.d/address.conf
        install -m 0700 -o holdfast /mnt/stick/virtual-ip $HOLDFAST_DATA/virtual-ip
        sed -i 's|^#on_active.*|on_active = "/var/lib/holdfast/data/virtual-ip add 10.8.0.100/24 lan"|
                s|^#listen = "0.0.0.0:8443"|listen = "0.0.0.0:443"|' $HOLDFAST_DATA/holdfast.toml
        systemctl daemon-reload && systemctl restart holdfast
        for _ in $(seq 100); do journalctl -u holdfast -o cat | grep 'the hook ' && break; sleep 0.2; done
        ip -o address show lan; holdfast doctor
        rm -r /etc/systemd/system/holdfast.service.d"#,
    );
    for wanted in ["usb: done", "late: done", "nice 10\n", "the hook ran", "inet 10.8.0.100/", "0.0.0.0:443 is served"]
    {
        assert!(text.contains(wanted), "{wanted:?} is not in\n{text}");
    }
    assert!(!text.contains("not permitted"), "{text}");
}

#[test]
fn debian_12_from_installing_to_removing() {
    from_installing_to_removing("bookworm");
}

#[test]
fn debian_13_from_installing_to_removing() {
    from_installing_to_removing("trixie");
}
