//! Installations by hand, as the manual shows them, are taken over with their data and with what somebody has changed.

use crate::install::{FOLDER, machine};

/// Installs by hand with the data in a folder, and gives them something to be known by.
fn by_hand(data: &str, unit: &str) -> String {
    format!(
        "install -m 0755 {FOLDER}/bin/holdfast /usr/local/bin/holdfast
        useradd --system --home-dir /var/lib/holdfast --shell /usr/sbin/nologin holdfast
        install -d -m 0700 -o holdfast -g holdfast /var/lib/holdfast {data}
        cat >/etc/systemd/system/holdfast.service <<'END'
[Unit]
Description=Holdfast team chat
After=network-online.target
Wants=network-online.target

[Service]
User=holdfast
ExecStart=/usr/local/bin/holdfast serve --data {data}
StateDirectory=holdfast
StateDirectoryMode=0700
LimitNOFILE=65536
TimeoutStopSec=30
Restart=on-failure
RestartSec=2
{unit}NoNewPrivileges=yes
PrivateTmp=yes
ProtectSystem=full
ProtectHome=yes

[Install]
WantedBy=multi-user.target
END
        systemctl enable --now holdfast
        install -d -o holdfast /mnt/usb
        until holdfast status --data {data}; do sleep 0.2; done
        holdfast backup target add usb --directory /mnt/usb --data {data}"
    )
}

#[test]
fn an_installation_by_hand_is_taken_over() {
    let machine = machine("trixie");
    machine.ok(&by_hand("/var/lib/holdfast/data", ""));
    // It fails first: the old way goes on.
    machine.ok(&format!("sh /mnt/stick/other-version.sh {FOLDER} /opt/bad 7.2.0 'exit 1'"));
    machine.refused(1, "sh /opt/bad/install.sh --yes", "Holdfast is as it was before");
    machine.ok("systemctl is-active holdfast && [ ! -L /usr/local/bin/holdfast ] && [ ! -e /opt/holdfast ] &&
        [ \"$(cd /etc/systemd/system && ls -d holdfast*)\" = holdfast.service ]");

    let told = machine.ok(&format!("sh {FOLDER}/install.sh --yes"));
    assert!(told.contains("made by hand is taken over"), "{told}");
    machine.ok("systemctl cat holdfast | grep ExecStart=/opt/holdfast/current &&
        holdfast backup target list --data /var/lib/holdfast/data | grep /mnt/usb");
}

#[test]
fn so_is_one_with_its_data_and_permissions_elsewhere() {
    let machine = machine("bookworm");
    // As version 0.1.0 documented it, with what a hook needs.
    machine.ok(&by_hand("/var/lib/holdfast", "AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW\n"));
    let told = machine.ok(&format!("sh {FOLDER}/install.sh --yes"));
    assert!(told.contains("the data stay: /var/lib/holdfast\n"), "{told}");
    machine
        .ok("holdfast backup target list --data /var/lib/holdfast | grep /mnt/usb && [ ! -e /var/lib/holdfast/data ]");
    let shown = machine.ok("systemctl show -p ExecStart -p AmbientCapabilities holdfast");
    assert!(shown.contains("/opt/holdfast/current/bin/holdfast serve --data /var/lib/holdfast ;"), "{shown}");
    assert!(shown.contains("cap_net_admin"), "{shown}");
    let again = machine.ok(&format!("sh {FOLDER}/install.sh --yes"));
    assert!(again.contains("the data stay: /var/lib/holdfast\n"), "{again}");
}
