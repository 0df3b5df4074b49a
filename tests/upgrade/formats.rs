//! The formats beside the log and the state, as each release wrote them: votes, invitations, reports, site packets, log archives,
//! the metrics history and derived files.

use holdfast::backup::drill::DrillReport;
use holdfast::core::rows::PairMemberKind;
use holdfast::replication::invite::Invitation;
use holdfast_cluster::VoteFile;
use serde_json::{Value, json};

use crate::support::people::log_in;
use crate::support::sites::{Site, text};
use crate::support::{PASSWORD, Person, until};
use crate::upgrade::open::{Case, serve, stop};
use crate::upgrade::stored;

#[test]
fn votes_and_invitations_are_read() {
    for case in Case::all("cluster") {
        let data = case.data("data");
        let ballot = VoteFile::open(&data.join("pair")).unwrap().expect("a vote file").ballot();
        assert_eq!(ballot.epoch, stored::newest_snapshot(&data).epoch);
        assert!(ballot.committed && ballot.starts > 0 && !ballot.joining && !ballot.replica, "{ballot:?}");

        let text = std::fs::read_to_string(case.file("invitation.txt")).unwrap();
        let invitation = Invitation::parse(&text, PairMemberKind::Data, 0).unwrap();
        let identity = holdfast::ops::datadir::read_identity(&data).unwrap();
        assert_eq!(invitation.cluster, identity.cluster_id_bytes().unwrap());
        assert_eq!(invitation.to_text(), text);
    }
}

#[test]
fn archives_of_diverged_tails_are_read() {
    for case in Case::all("salvaged") {
        let tail = std::fs::read_dir(case.data("data").join("quarantine")).unwrap().next().unwrap().unwrap();
        let archive = holdfast::oplog::read_archive(&tail.path().join("tail.jsonl")).unwrap();
        let indexes: Vec<u64> = archive.map(|entry| entry.unwrap().index).collect();
        let range = format!("{:020}-{:020}", indexes[0], indexes.last().unwrap());
        assert!(tail.file_name().to_str().unwrap().starts_with(&range), "{tail:?} has {indexes:?}");
    }
}

#[test]
fn reports_of_backup_drills_keep_their_signature() {
    for case in Case::all("site") {
        DrillReport::read(&std::fs::read(case.file("drill-report.json")).unwrap()).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_site_is_filled_from_released_packets_and_verifies_a_takeover_report() {
    for case in Case::all("site") {
        let (site, export) = (Site::start("Chengdu").await, tempfile::tempdir().unwrap());
        stored::unpack(&case.file("site-export.tar.zst"), export.path());
        let [invitation, passphrase, packets] =
            ["invitation", "passphrase", "packets"].map(|name| export.path().join(name));
        let join = site.server.command(&["site", "join", text(&invitation)]);
        join.input(&std::fs::read_to_string(passphrase).unwrap()).run().await.expect(0);
        site.ok(&["import", text(&packets)]).await;
        assert_eq!(site.ok(&["verify"]).await["wrong"], json!([]));

        let api = site.server.api();
        let owner = Person::from_answer(&api, &log_in(&api, "olga.owner", PASSWORD).await.expect(200));
        // Versions and positions are a site's own.
        let content = |page: &Value| -> Value {
            let fields = ["id", "sender_id", "body", "data", "transcript", "created_ms", "deleted_ms"];
            page["items"].as_array().unwrap().iter().map(|message| json!(fields.map(|name| &message[name]))).collect()
        };
        let kept = &case.kept["owner"]["answers"];
        for entry in kept["/channels"][1]["items"].as_array().unwrap() {
            let path = format!("/channels/{}/messages?limit=200", entry["channel"]["id"].as_str().unwrap());
            assert_eq!(content(&owner.api.get(&path).await.expect(200)), content(&kept[&path][1]), "{path}");
        }

        let report = site.ok(&["drill", "--check", text(&case.file("takeover-report.json"))]).await;
        assert_eq!(report["signature"], kept["/admin/sites/drills"][1]["items"][0]["signature"]);
        stop(site.server).await;
    }
}

/// A version that raises the format of a derived file rebuilds it instead, and adapts this test.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_metrics_history_and_derived_files_are_used_as_they_are() {
    for case in Case::all("site") {
        let data = case.data("data");
        let written_ms = stored::newest_snapshot(&data).created_ms;
        let server = serve(&data, "site").await;
        let owner = case.owner(&server).await;
        let path = format!("/admin/figures?from_ms={}&to_ms={written_ms}", written_ms - 2 * 86_400_000);
        until("the metrics history is loaded", async || {
            owner.api.get(&path).await.expect(200)["series"][0]["points"][0].is_object().then_some(())
        })
        .await;
        until("the text of a file is found", async || {
            owner.api.get("/search?q=zebra").await.expect(200)["items"][0].is_object().then_some(())
        })
        .await;
        // No model server runs, so the passage can only come from the file.
        until("the embeddings are loaded", async || {
            (owner.api.get("/admin/ai").await.expect(200)["status"]["embedded_passages"] == 1).then_some(())
        })
        .await;
        let log = server.stderr();
        // Only the search index has a new format. The search above has shown its rebuild.
        let mut rebuilt = log.lines().filter(|line| line.contains("rebuilding") || line.contains(" aside"));
        assert!(rebuilt.all(|line| line.contains("search index") && line.contains("another version")), "{log}");
        stop(server).await;
    }
}
