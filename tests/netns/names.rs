//! Host names on a machine whose name service is set up in its own way.

use serde_json::json;

use crate::netns::lan::obstacle;
use crate::support::{Options, PATIENCE, Server, Site};

/// The program asks `/etc/hosts` and DNS by itself. Had it asked what the machine's `nsswitch.conf` names, it would have found
/// nothing here; with a module that is there it would have loaded a second libc, which ends the process.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_host_name_is_found_without_the_machines_modules() {
    if let Some(why) = obstacle() {
        panic!("{why}");
    }
    let place = tempfile::tempdir().unwrap();
    let at = |name: &str| place.path().join(name).display().to_string();
    std::fs::write(at("nsswitch.conf"), "passwd: none_such\nhosts: none_such [UNAVAIL=return] files dns\n").unwrap();
    std::fs::write(at("hosts"), "127.0.0.1 localhost store.test\n").unwrap();
    let script = r#"mount --bind "$0" /etc/nsswitch.conf && mount --bind "$1" /etc/hosts && shift && exec "$@""#;
    let (names, hosts) = (at("nsswitch.conf"), at("hosts"));
    let launcher = ["unshare", "--mount", "sh", "-c", script, &names, &hosts].map(str::to_owned).to_vec();
    let site = Site { launcher, ..Site::default() };
    let (mut server, owner) = Server::start_set_up(Options { site, ..Options::plain() }).await;

    let store = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://store.test:{}/dav", store.local_addr().unwrap().port());
    let body = json!({"place": {"kind": "webdav", "url": url}});
    owner.api.put("/admin/backups/targets/nas", body).await.expect(200);
    let test = tokio::spawn({
        let api = owner.api.clone();
        async move { api.post("/admin/backups/targets/nas/test", json!({})).await }
    });
    let asked = tokio::time::timeout(PATIENCE, store.accept()).await;
    assert!(asked.is_ok(), "the store was not found: {:?}", test.await.unwrap());
    drop((asked, store));
    test.await.unwrap();
    server.stop().await;
}
