//! Three installed machines become a pair with a witness by the console's instructions: on the setup page, and by its command.

use serde_json::{Value, json};

use crate::install::machine::Machine;
use crate::install::{FOLDER, machine, source};
use crate::support::people::setup_body;

/// Calls the API of machine `number`, as a browser on the network does.
fn post(from: &Machine, number: u8, path: &str, session: &str, body: &Value) -> Value {
    let url = format!("https://10.8.0.{number}:8443/api/v1{path}");
    let mut curl = from.on_network("curl");
    curl.args([
        "--silent",
        "--show-error",
        "--fail-with-body",
        "--insecure",
        "--noproxy",
        "*",
        "--json",
        &body.to_string(),
        &url,
    ]);
    if !session.is_empty() {
        curl.args(["--oauth2-bearer", session]);
    }
    let output = curl.output().unwrap();
    let said = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{url}: {said}");
    serde_json::from_slice(&output.stdout).unwrap()
}

fn setup_code(machine: &Machine) -> String {
    let told: Value = serde_json::from_str(&machine.ok("holdfast init --link --json")).unwrap();
    told["setup_code"].as_str().unwrap().to_owned()
}

/// Types the command that the console shows for an installed machine, and answers its question.
fn type_command(machine: &Machine, kind: &str, invitation: &Value) {
    let commands = std::fs::read_to_string(source().join("web-ui/src/admin/screens/pair/commands.json")).unwrap();
    let commands: Value = serde_json::from_str(&commands).unwrap();
    let command = commands[kind]["command"].as_str().unwrap();
    let command = command.replace("INVITATION", invitation["invitation"].as_str().unwrap());
    let said = machine.ok(&format!("echo yes | script --quiet --return --command \"{command}\" /dev/null"));
    assert!(said.contains(invitation["ca_fingerprint"].as_str().unwrap()), "{said}");
}

fn wait_for(machine: &Machine, condition: &str) {
    machine.ok(&format!("for _ in $(seq 300); do {condition} && exit; sleep 0.2; done; holdfast status; exit 1"));
}

#[test]
fn installed_machines_join_by_the_instructions_of_the_console() {
    let machines = std::thread::scope(|scope| {
        ["bookworm", "trixie", "bookworm"]
            .map(machine)
            .map(|machine| {
                scope.spawn(move || {
                    machine.ok(&format!("sh {FOLDER}/install.sh --yes"));
                    machine
                })
            })
            .map(|installing| installing.join().unwrap())
    });
    let [first, second, third] = &machines;
    for (machine, number) in machines.iter().zip(1..) {
        machine.plug_into(first, number);
    }
    // They were started without a network.
    for (machine, number) in machines.iter().zip(1..) {
        wait_for(machine, &format!("grep -qx https://10.8.0.{number}:8443 /var/lib/holdfast/data/run/urls"));
    }
    let owner = post(first, 1, "/setup", "", &setup_body(&setup_code(first)));
    let invite = |kind: &str| {
        post(first, 1, "/admin/pair/invitations", owner["token"].as_str().unwrap(), &json!({"kind": kind}))
    };
    let join_on_page = |machine: &Machine, number: u8, kind: &str| {
        let request = json!({"token": setup_code(machine), "kind": kind, "invitation": invite(kind)["invitation"]});
        post(first, number, "/setup/join", "", &request);
    };
    let is_protected = "holdfast status | grep -q ^protected";
    let is_voting = "holdfast status | grep -q '^pairing *paired'";

    join_on_page(second, 2, "standby");
    type_command(third, "witness", &invite("witness"));
    wait_for(third, is_voting);
    wait_for(first, is_protected);

    // The two machines are emptied and change roles, each by the other way.
    first.ok("holdfast pair leave --yes && holdfast pair leave --yes 3");
    for machine in [second, third] {
        machine.ok(
            "systemctl stop holdfast && find /var/lib/holdfast/data -mindepth 1 -delete && systemctl start holdfast",
        );
        wait_for(machine, "holdfast status >/dev/null");
    }
    type_command(third, "standby", &invite("standby"));
    join_on_page(second, 2, "witness");
    wait_for(second, is_voting);

    for machine in [second, third] {
        machine.ok("systemctl is-enabled holdfast && systemctl restart holdfast");
        assert_eq!(machine.ok("find /var/lib/holdfast/data ! -user holdfast"), "");
    }
    wait_for(second, is_voting);
    wait_for(third, is_protected);
    first.ok("systemctl stop holdfast");
    wait_for(third, "holdfast status | grep -q '^role *active'");
    assert!(third.ok("holdfast user list").contains(owner["user"]["username"].as_str().unwrap()));
}
