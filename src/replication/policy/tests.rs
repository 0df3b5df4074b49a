//! Comparing, keeping and adopting policies.

use serde_json::{Value, json};

use super::*;

const LENGTH: &str = "auth.password_chars_min";
const SCANNER: &str = "files.virus_scanner";

fn policy(changes: &[(&str, Value)]) -> Policy {
    let mut settings = policy_of(&Config::default());
    settings.extend(changes.iter().map(|(name, value)| ((*name).to_owned(), value.clone())));
    Policy { settings, serves_tls: true, ..Policy::default() }
}

fn certified(host: &str, fingerprint: &str) -> Policy {
    let (hosts, file) = ([host.to_owned()].into(), BASE64.encode(b"chain and key"));
    Policy { certificate: Some(Certificate { hosts, fingerprint: fingerprint.to_owned(), file }), ..policy(&[]) }
}

/// Nodes 1 and 2, as node 2 knows them.
fn pair(first: Policy, second: Policy) -> Policies {
    Policies { owner: 2, members: [1, 2].into(), nodes: [(1, first), (2, second)].into(), ..Policies::default() }
}

fn differences(first: Policy, second: Policy) -> String {
    pair(first, second).differences().iter().map(ToString::to_string).collect()
}

#[test]
fn a_difference_names_the_values_and_the_nodes() {
    let (length, scanner) =
        (|chars: u32| policy(&[(LENGTH, json!(chars))]), |path: &str| policy(&[(SCANNER, json!(path))]));
    assert_eq!(differences(length(18), length(14)), "auth.password_chars_min is 14 on node 2 but 18 on node 1");
    assert_eq!(
        differences(policy(&[]), scanner("/a")),
        "files.virus_scanner is not set on node 1 but \"/a\" on node 2"
    );
    assert_eq!(differences(scanner("/a"), scanner("/b")), "");
    assert_eq!(differences(length(18), Policy::default()), "", "a version without the setting");
    let first = || certified("chat", "AA");
    assert_eq!(differences(first(), policy(&[])), "tls/installed.pem is not set on node 2 but chat [AA] on node 1");
    assert_ne!(differences(first(), certified("chat", "BB")), "");
    assert_eq!(differences(first(), certified("chat-2", "BB")), "");
    assert_eq!(differences(first(), Policy { serves_tls: false, ..policy(&[]) }), "");
}

#[test]
fn a_removed_nodes_policy_stays_until_the_members_have_it() {
    let strict = || policy(&[(LENGTH, json!(18))]);
    let mut known = Policies { members: [2].into(), ..pair(strict(), policy(&[])) };
    known.prune();
    assert_eq!(known.differences()[0].removed, Some(1));
    let stale = Policies { owner: 3, ..known.clone() };
    known.set_own(strict(), 0);
    known.prune();
    known.merge(stale);
    assert_eq!(known.nodes[&2].settings[LENGTH], 18, "an older copy changes nothing");
    known.set_own(policy(&[]), 0);
    known.prune();
    assert_eq!(known.differences(), [], "a later change is deliberate");
}

#[test]
fn adopting_and_restoring_keep_the_rest_of_the_file() {
    let dir = tempfile::tempdir().unwrap();
    let (data, config) = (dir.path(), dir.path().join("holdfast.toml"));
    std::fs::create_dir(data.join("tls")).unwrap();
    let first = Policy { settings: policy(&[(LENGTH, json!(18))]).settings, ..certified("chat", "AA") };
    write_json(&path(data), &pair(first, policy(&[(SCANNER, json!("/运行/clamd"))]))).unwrap();
    std::fs::write(&config, "[auth] # ours\n# why\npassword_chars_min=14\n[search]\nindex = false").unwrap();
    assert_eq!(restore_policy(data).unwrap().len(), 2);
    let kept = "[auth] # ours\n# why\npassword_chars_min = 18\n[search]\nindex = false\n[files]\n";
    assert_eq!(std::fs::read_to_string(&config).unwrap(), format!("{kept}virus_scanner = \"/运行/clamd\"\n"));
    assert_eq!(std::fs::read(data.join(INSTALLED)).unwrap(), b"chain and key");
    adopt_policy(data, 1).unwrap();
    assert_eq!(std::fs::read_to_string(&config).unwrap(), kept);

    let inline = "auth = { password_chars_min = 14 }\n";
    std::fs::write(&config, inline).unwrap();
    assert!(adopt_policy(data, 1).unwrap_err().to_string().ends_with("set auth.password_chars_min = 18"));
    assert_eq!(std::fs::read_to_string(&config).unwrap(), inline);
    assert!(adopt_policy(data, 9).is_err());
}
