//! The virtual IP address of an installed pair, under real network services: cables are pulled, networks restarted and servers killed.

use std::time::{Duration, Instant};

use crate::install::machine::Machine;
use crate::install::{FOLDER, SET_UP, machine};

const VIRTUAL: &str = "10.8.0.100";
/// The drop-in of the manual. A killed server stays down until the test starts it.
const PERMIT: &str = "mkdir -p /etc/systemd/system/holdfast.service.d
    printf '[Service]\\nAmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW\\nRestart=no\\n' >/etc/systemd/system/holdfast.service.d/address.conf
    systemctl daemon-reload && systemctl restart holdfast";

/// A network service: the root that has it, its unit, and a script that gives `lan` the address `$address`.
struct NetworkService {
    root: &'static str,
    unit: &'static str,
    configure: &'static str,
}

/// Two data nodes, and a machine with the switch, which is also the client and later the witness.
struct Office {
    nodes: [Machine; 2],
    switch: Machine,
    unit: &'static str,
}

fn until(what: &str, is_true: impl Fn() -> bool) {
    let begun = Instant::now();
    while !is_true() {
        assert!(begun.elapsed() < Duration::from_secs(120), "waited in vain until {what}");
        std::thread::sleep(Duration::from_millis(200));
    }
}

fn has_address(machine: &Machine, address: &str) -> bool {
    machine.ok("ip -o address show lan").contains(&format!(" {address}/"))
}

fn is_active(machine: &Machine) -> bool {
    let status = serde_json::from_str::<serde_json::Value>(&machine.run("holdfast --json status").1);
    status.is_ok_and(|status| status["role"] == "active")
}

fn says(machine: &Machine, command: &str, text: &str) -> bool {
    machine.run(command).1.contains(text)
}

/// The machine's number on the switch, which is the end of its address.
const fn port(node: usize) -> usize {
    node + 2
}

impl Office {
    fn start(service: &NetworkService) -> Self {
        let office =
            Self { switch: machine("trixie"), nodes: [(); 2].map(|()| machine(service.root)), unit: service.unit };
        office.switch.plug_into(&office.switch, 1);
        for (at, node) in office.nodes.iter().enumerate() {
            let address = format!("10.8.0.{}", port(at));
            node.plug_into(&office.switch, port(at) as u8);
            node.ok(&format!(
                "ip address flush lan; address={address}/24\n{}\nsystemctl restart {}",
                service.configure, service.unit
            ));
            until("the network service has set the address", || has_address(node, &address));
        }
        office.nodes[0].ok(&format!("sh {FOLDER}/install.sh --yes && {SET_UP}"));
        office.nodes[1].ok(&format!("sh {FOLDER}/install.sh --yes --join '{}'", office.invitation("")));
        office.until_protected();
        office
    }

    fn active(&self) -> usize {
        until("a node is active", || self.nodes.iter().any(is_active));
        usize::from(!is_active(&self.nodes[0]))
    }

    fn invitation(&self, kind: &str) -> String {
        let told = self.nodes[self.active()].ok(&format!("holdfast pair invite {kind}"));
        told.split_whitespace().find(|word| word.starts_with("holdfast-pair-1.")).unwrap().to_owned()
    }

    fn until_protected(&self) {
        let is_protected = |node: &Machine| node.run("holdfast status").1.starts_with("protected");
        until("the pair is protected", || self.nodes.iter().all(is_protected));
    }

    /// Whether exactly one machine has the address, it is the only active one, and the client reaches it there.
    fn is_address_right(&self) -> bool {
        let holds = self.nodes.each_ref().map(|node| has_address(node, VIRTUAL));
        if holds[0] == holds[1] || holds != self.nodes.each_ref().map(is_active) {
            return false;
        }
        let link = self.nodes[usize::from(holds[1])].ok("ip -o link show lan");
        let mac = link.split_whitespace().skip_while(|word| *word != "link/ether").nth(1).unwrap();
        let connect = format!("timeout 1 bash -c ': </dev/tcp/{VIRTUAL}/8443' && ip neighbour show {VIRTUAL}");
        says(&self.switch, &connect, mac)
    }

    fn recover(&self, fault: &str) {
        let begun = Instant::now();
        until(&format!("only the active node has the address, after {fault}"), || self.is_address_right());
        eprintln!("{}: {fault}: the address is right after {:.1?}", self.unit, begun.elapsed());
    }

    fn pull_cable(&self, at: usize) {
        let (node, other) = (&self.nodes[at], &self.nodes[1 - at]);
        self.switch.ok(&format!("ip link set port{} down", port(at)));
        until("the network service has removed the node's own address", || {
            !has_address(node, &format!("10.8.0.{}", port(at)))
        });
        until("only the other node has the address", || has_address(other, VIRTUAL) && !has_address(node, VIRTUAL));
        self.switch.ok(&format!("ip link set port{} up", port(at)));
    }

    fn suffer_faults(&self, witness: &str) {
        for (role, offset) in [("active", 0), ("standby", 1)] {
            let choose = || {
                self.until_protected();
                (self.active() + offset) % 2
            };
            self.pull_cable(choose());
            self.recover(&format!("{witness}, the cable of the {role} node is back"));

            let node = &self.nodes[choose()];
            node.ok(&format!("ip address flush lan && systemctl restart {}", self.unit));
            self.recover(&format!("{witness}, the network of the {role} node was restarted"));

            let node = &self.nodes[choose()];
            node.ok("systemctl kill --signal KILL holdfast");
            self.recover(&format!("{witness}, the {role} server was killed"));
            node.ok("systemctl restart holdfast");
        }
        self.until_protected();
        self.recover(&format!("{witness}, the last server is back"));
        for (at, node) in self.nodes.iter().enumerate() {
            let route = node.ok("ip route get 10.8.0.1");
            assert!(route.contains(&format!("src 10.8.0.{} ", port(at))), "{route}");
            let status = node.ok("holdfast status");
            assert!(!status.contains(&format!("{VIRTUAL}:")), "it is announced as a node's own:\n{status}");
        }
    }

    /// Sets the address, with the mistakes that an admin makes on the way.
    fn set_address(&self) {
        let set = |address: &str| format!("holdfast pair set --virtual-ip {address}");
        self.nodes[0].refused(1, &set(VIRTUAL), "AmbientCapabilities");
        self.nodes[0].ok(PERMIT);
        self.until_protected();
        if self.active() == 1 {
            self.nodes[1].ok("holdfast switchover");
            self.until_protected();
        }
        let active = &self.nodes[0];
        for (address, why) in [
            ("10.8.0.1", "virtual_ip_in_use"),
            ("10.8.0.3", "is the address of"),
            ("10.8.0.255", "part of the network settings"),
            ("10.9.0.100", "no connected interface"),
            ("10.8.0.100/24", "without a prefix"),
        ] {
            active.refused(1, &set(address), why);
        }
        active.ok(&set(VIRTUAL));
        self.recover("the address was set");
        for command in ["holdfast status", "holdfast doctor"] {
            until("the standby's missing permission is reported", || says(active, command, "AmbientCapabilities"));
        }
        self.nodes[1].ok(PERMIT);
        self.until_protected();
        until("the alarm has ended", || says(active, "holdfast doctor", "can keep it"));
    }
}

fn the_address_stays_with_the_active_node(service: &NetworkService) {
    let office = Office::start(service);
    office.set_address();
    office.suffer_faults("no witness");
    office.switch.ok(&format!("sh {FOLDER}/install.sh --yes --witness '{}'", office.invitation("--witness")));
    office.suffer_faults("with a witness");
    office.nodes[office.active()].ok("holdfast pair set --virtual-ip ''");
    until("no machine has the address", || !office.nodes.iter().any(|node| has_address(node, VIRTUAL)));
}

#[test]
fn the_address_stays_with_the_active_node_under_networkd() {
    the_address_stays_with_the_active_node(&NetworkService {
        root: "trixie",
        unit: "systemd-networkd",
        configure: r"printf '[Match]\nName=lan\n[Network]\nAddress=%s\n' $address >/etc/systemd/network/10-lan.network",
    });
}

#[test]
fn the_address_stays_with_the_active_node_under_network_manager() {
    the_address_stays_with_the_active_node(&NetworkService {
        root: "network-manager",
        unit: "NetworkManager",
        configure: "nmcli connection add type ethernet con-name office ifname lan ipv4.method manual ipv4.addresses $address \
                    ipv6.method disabled connection.autoconnect-priority 10 && nmcli connection up office",
    });
}
