//! Three machines: the second joins as the standby, the third as the witness.

use crate::install::machine::Machine;
use crate::install::{FOLDER, INSTALLED, machine};

fn invitation(machine: &Machine, kind: &str) -> String {
    let told = machine.ok(&format!("/usr/local/bin/holdfast pair invite {kind} --data /var/lib/holdfast/data"));
    let line = told.split_whitespace().find(|word| word.starts_with("holdfast-pair-1."));
    line.unwrap_or_else(|| panic!("no invitation in\n{told}")).to_owned()
}

#[test]
fn installed_machines_become_a_standby_and_a_witness() {
    let first = machine("bookworm");
    let (second, third) = (machine("trixie"), machine("bookworm"));
    for (machine, number) in [(&first, 1), (&second, 2), (&third, 3)] {
        machine.plug_into(&first, number);
    }
    first.ok(&format!("sh {FOLDER}/install.sh --yes"));
    // One is running, the other is stopped and has its data elsewhere. Neither was set up.
    second.ok(&format!("sh {FOLDER}/install.sh --yes"));
    third.ok(&format!("sh {FOLDER}/install.sh --yes --data /srv/witness && systemctl stop holdfast"));
    let link = second.ok("holdfast init --link");
    second.refused(1, &format!("{INSTALLED} --yes --join holdfast-pair-1.half"), "copy the whole line again");
    assert_eq!(second.ok("holdfast init --link"), link, "a refused invitation has changed the server");
    let told = second.ok(&format!("{INSTALLED} --yes --join '{}'", invitation(&first, "")));
    assert!(told.contains("(1) is active"), "{told}");
    let witness = format!("{INSTALLED} --yes --witness '{}'", invitation(&first, "--witness"));
    third.ok(&witness);
    let again = third.ok(&witness);
    assert!(again.contains("belongs to a pair or cluster already"), "{again}");
    third.ok("systemctl restart holdfast && systemctl is-active holdfast");
    let protected =
        "for _ in $(seq 100); do /usr/local/bin/holdfast status --data /var/lib/holdfast/data | grep ^protected && exit
        sleep 0.2; done; exit 1";
    first.ok(protected);

    // A machine without Holdfast joins as it is installed.
    third.ok(&format!("{INSTALLED} --uninstall --purge --yes"));
    third.ok(&format!("sh {FOLDER}/install.sh --yes --witness '{}'", invitation(&first, "--witness")));
    first.ok(protected);
}
