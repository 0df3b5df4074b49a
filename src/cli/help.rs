//! The top-level help on a terminal, with the commands in groups. In a pipe it stays one list, which scripts may read.

use std::fmt::Write as _;

const GROUPS: [(&str, &[&str]); 7] = [
    ("Run", &["serve", "init", "config", "certificate", "update"]),
    ("Check", &["status", "doctor", "jobs", "logs", "figures", "support", "bench"]),
    ("Back up and repair", &["backup", "restore", "drill", "merge", "files", "log"]),
    ("High availability", &["pair", "witness", "switchover", "promote", "cluster", "site"]),
    ("People and chat", &["user", "directory", "sign-in", "calls"]),
    ("Compliance", &["retention", "hold", "audit", "duty", "mlps"]),
    ("Move data", &["import", "export", "feed"]),
];

/// The same command with grouped help.
pub(super) fn grouped(command: clap::Command) -> clap::Command {
    let mut groups = String::new();
    for (heading, names) in GROUPS {
        let _ = write!(groups, "\n{heading}:\n");
        for found in names.iter().filter_map(|name| command.find_subcommand(name)) {
            let _ = writeln!(groups, "  {:<12} {}", found.get_name(), found.get_about().cloned().unwrap_or_default());
        }
    }
    command.help_template(format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n{groups}\nOptions:\n{{options}}{{after-help}}"
    ))
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;

    #[test]
    fn every_command_is_in_one_group() {
        let command = crate::cli::Cli::command();
        let mut shown =
            Vec::from_iter(command.get_subcommands().filter(|one| !one.is_hide_set()).map(|one| one.get_name()));
        let mut listed = Vec::from_iter(GROUPS.iter().flat_map(|(_, names)| *names).copied());
        shown.sort_unstable();
        listed.sort_unstable();
        assert_eq!(listed, shown);
        let help = grouped(command.clone()).render_help().to_string();
        assert!(help.contains("Check:\n  status       Show the status") && help.contains("--json"), "{help}");
    }
}
