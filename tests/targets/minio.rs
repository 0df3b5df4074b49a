//! S3 as companies run it, on MinIO: a bucket with object lock whose files are deleted or overwritten, and virtual-hosted addresses.

use std::io::{Read as _, Write as _};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::Stdio;

use holdfast::backup::target::{S3Settings, Target, VersionChoice};
use holdfast::blobs::BlobStore;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::servers::{Running, patience};
use super::suite::{MEBIBYTE, content};
use crate::support::backup::back_up_on;
use crate::support::server::free_port;
use crate::support::{Command, Finished, Options, Person, Server, Site, until};

const KEY: (&str, &str) = ("holdfast", "the secret of the key");
const BUCKET: &str = "chat";
const DOMAIN: &str = "store.test";
const LOCK: &str = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>\
                    <Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>";

/// MinIO with one bucket, which has object lock in compliance mode.
struct Minio {
    _running: Running,
    folder: TempDir,
    port: u16,
}

impl Minio {
    async fn start() -> Self {
        let (folder, port) = (tempfile::tempdir().unwrap(), free_port());
        let mut command = std::process::Command::new(minio_program());
        command.args(["server", "--quiet", "--address", &format!("127.0.0.1:{port}"), "--certs-dir"]);
        command.args(["certs", "data"].map(|name| folder.path().join(name)));
        command.envs([("MINIO_ROOT_USER", KEY.0), ("MINIO_ROOT_PASSWORD", KEY.1), ("MINIO_DOMAIN", DOMAIN)]);
        command.envs([("MINIO_BROWSER", "off"), ("MINIO_UPDATE", "off")]).env("HOME", folder.path());
        let mut running = Running::start(command.stdin(Stdio::null()).stdout(Stdio::null()));
        running.wait_for_port(port);
        let minio = Self { _running: running, folder, port };
        let create = async || minio.put("", &["-H", "x-amz-bucket-object-lock-enabled: true"]).then_some(());
        until("MinIO has created the bucket", create).await;
        assert!(minio.put("?object-lock=", &["--data-binary", LOCK]));
        minio
    }

    /// Sends a signed request about the bucket.
    fn put(&self, query: &str, arguments: &[&str]) -> bool {
        let mut curl = std::process::Command::new("curl");
        curl.args(["-sf", "--noproxy", "*", "-X", "PUT", "--aws-sigv4", "aws:amz:us-east-1:s3"]);
        curl.args(["-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "--user", &format!("{}:{}", KEY.0, KEY.1)]);
        curl.args(arguments).arg(format!("http://127.0.0.1:{}/{BUCKET}{query}", self.port)).status().unwrap().success()
    }

    fn endpoint(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }

    /// Works on the repository with the server's own key.
    async fn with_target<T: Send + 'static>(&self, work: impl FnOnce(Target) -> T + Send + 'static) -> T {
        let settings = S3Settings {
            endpoint: self.endpoint(),
            bucket: BUCKET.to_owned(),
            prefix: "of/one".to_owned(),
            access_key: KEY.0.to_owned(),
            secret: KEY.1.to_owned(),
            patience: patience(),
            ..S3Settings::default()
        };
        tokio::task::spawn_blocking(move || work(Target::s3(&settings).unwrap())).await.unwrap()
    }

    /// Starts a server at `site` with two backups in the bucket, and keeps its target file. Returns the target test's findings.
    async fn back_up(&self, site: &Site, endpoint: &str) -> Value {
        let (mut server, owner) = Server::start_set_up(Options { site: site.clone(), ..Options::plain() }).await;
        let channel = owner.channel("public", &[]).await;
        server.stop().await;
        // Larger than a part of an upload or a download.
        BlobStore::open(&server.data().join("blobs")).unwrap().put(&content(9 * MEBIBYTE, 7)[..], 1 << 30).unwrap();
        server.restart().await;
        let owner = Person { api: server.api().with_token(owner.token()), ..owner };
        let place = json!({"kind": "s3", "endpoint": endpoint, "bucket": BUCKET, "prefix": "of/one",
            "access_key": KEY.0, "secret": KEY.1});
        owner.api.put("/admin/backups/targets/vault", json!({"place": place, "append_only": true})).await.expect(200);
        let mut tested = owner.api.post("/admin/backups/targets/vault/test", json!({})).await.expect(200);
        for is_full in [true, false] {
            owner.say(&channel, "合同已经签好").await;
            back_up_on(&owner.api, "vault", is_full).await;
        }
        let described = server.command(&["backup", "target", "describe", "vault"]).run().await;
        std::fs::write(self.folder.path().join("described.toml"), &described.expect(0).stdout).unwrap();
        std::fs::write(self.folder.path().join("secret.txt"), KEY.1).unwrap();
        server.stop().await;
        tested["findings"].take()
    }

    /// Runs a command with the target file, to which `keys` are added.
    async fn run(&self, site: &Site, arguments: &[&str], keys: &str) -> Finished {
        let described = std::fs::read_to_string(self.folder.path().join("described.toml")).unwrap();
        let file = self.folder.path().join("target.toml");
        std::fs::write(&file, format!("{described}\n{keys}\n")).unwrap();
        Command::new(&[arguments, &["--target-file", text(&file)]].concat()).at(site).run().await
    }

    /// Lists, verifies, drills and restores both backups.
    async fn assert_restores(&self, site: &Site, keys: &str) {
        let listed = self.run(site, &["backup", "list", "--json"], keys).await.json();
        assert_eq!(listed["backups"].as_array().unwrap().len(), 2, "{listed}");
        self.run(site, &["backup", "verify"], keys).await.expect(0);
        let scratch = tempfile::tempdir().unwrap();
        self.run(site, &["drill", "--scratch", text(scratch.path())], keys).await.expect(0);
        let data = scratch.path().join("data");
        let report = self.run(site, &["restore", "--json", "--data", text(&data)], keys).await.json();
        assert_eq!((&report["messages"], &report["blobs"]), (&json!(2), &json!(1)), "{report}");
    }
}

fn minio_program() -> PathBuf {
    let program = Path::new(env!("CARGO_TARGET_TMPDIR")).join("../../minio/bin/minio");
    assert!(program.exists(), "{} is not there: run `make minio`", program.display());
    program
}

fn text(path: &Path) -> &str {
    path.to_str().unwrap()
}

fn all_files(target: &Target) -> Vec<String> {
    let folders = ["manifests", "log", "snapshots", "blobs", "blob-lists"];
    folders.iter().flat_map(|folder| target.list(folder).unwrap()).map(|file| file.path).collect()
}

/// A whole second that is after everything stored so far, and before everything stored later.
async fn pass_a_second() -> jiff::Timestamp {
    let next = jiff::Timestamp::from_second(jiff::Timestamp::now().as_second() + 1).unwrap();
    until("the second has passed", async || {
        (jiff::Timestamp::now().as_millisecond() > next.as_millisecond()).then_some(())
    })
    .await;
    next
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deleted_and_overwritten_backups_restore_from_a_locked_bucket() {
    let (minio, site) = (Minio::start().await, Site::default());
    let findings = minio.back_up(&site, &minio.endpoint()).await;
    assert_eq!([&findings[3]["level"], &findings[3]["code"]], ["warning", "append_only_hides"], "{findings}");
    let as_of = format!("as_of = \"{}\"", pass_a_second().await);
    let list = async |keys: &str| minio.run(&site, &["restore", "--list"], keys).await;
    assert_eq!(list("").await.expect(0).stderr, "");

    minio.with_target(|target| target.remove(&target.list("manifests").unwrap()[1].path).unwrap()).await;
    assert!(
        list("").await.expect(0).stderr.contains("1 deleted backup,"),
        "the older backup is not silently the newest"
    );

    let files = minio.with_target(|target| all_files(&target)).await;
    let deleted = files.clone();
    minio.with_target(move |target| deleted.iter().for_each(|path| target.remove(path).unwrap())).await;
    for command in [&["restore", "--list"][..], &["backup", "list"], &["backup", "verify"], &["drill"]] {
        let said = minio.run(&site, command, "").await.expect(1).stderr.clone();
        assert!(said.contains("2 deleted backups") && said.contains("include_deleted = true"), "{said}");
    }
    minio.assert_restores(&site, "include_deleted = true").await;
    let pruned = minio.run(&site, &["backup", "prune", "--keep-last", "1"], "include_deleted = true").await;
    assert!(pruned.expect(2).stderr.contains("include_deleted"), "{pruned:?}");

    minio
        .with_target(move |target| {
            files.iter().for_each(|path| assert_eq!(target.put(path, &mut &b"pay"[..]).unwrap(), 3))
        })
        .await;
    let said = minio.run(&site, &["backup", "verify"], "").await.expect(1).stderr.clone();
    assert!(said.contains("1 overwritten backup") && said.contains("as_of"), "{said}");
    minio.assert_restores(&site, &as_of).await;
    assert!(list("as_of = \"2020-01-01 00:00\"").await.expect(1).stderr.contains("no_backups"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn versions_are_read_beyond_one_page_and_never_written() {
    let minio = Minio::start().await;
    let check = |target: Target| {
        // A page has 1,000 entries, so it ends between a delete marker and its version.
        target.put("log/000", &mut &b"visible"[..]).unwrap();
        for number in 1..=505 {
            let path = format!("log/{number:03}");
            target.put(&path, &mut path.as_bytes()).unwrap();
            target.remove(&path).unwrap();
        }
        target.put("logs/other", &mut &b""[..]).unwrap();
        target.put("README.txt", &mut &b"top"[..]).unwrap();
        let view = |choice| target.clone().versions(choice).unwrap();
        assert_eq!(view(VersionChoice::default()).list("log").unwrap(), target.list("log").unwrap());
        let all = view(VersionChoice { include_deleted: true, ..VersionChoice::default() });
        assert_eq!(all.list("log").unwrap().len(), 506);
        assert_eq!(std::io::read_to_string(all.open("log/500").unwrap()).unwrap(), "log/500");
        assert_eq!(["README.txt", "log/506"].map(|path| all.size(path).unwrap()), [Some(3), None]);
        assert_eq!(all.open("log/506").err().unwrap().code(), "target_file_missing");
        assert_eq!(all.put("log/000", &mut &b"x"[..]).unwrap_err().code(), "target_read_only");
        assert_eq!(all.remove("log/000").unwrap_err().code(), "target_read_only");
    };
    minio.with_target(check).await;
}

/// Passes one connection on to MinIO, but refuses path-style requests as Alibaba OSS does.
fn relay(mut client: TcpStream, port: u16) -> std::io::Result<()> {
    let mut store = TcpStream::connect(("127.0.0.1", port))?;
    let mut back = (store.try_clone()?, client.try_clone()?);
    std::thread::spawn(move || std::io::copy(&mut back.0, &mut back.1));
    let mut buffer = vec![0; MEBIBYTE];
    loop {
        let length = client.read(&mut buffer)?;
        if length == 0 {
            return store.shutdown(Shutdown::Both);
        }
        if memchr::memmem::find(&buffer[..length], format!("host: {DOMAIN}").as_bytes()).is_some() {
            let body = "<Error><Code>SecondLevelDomainForbidden</Code></Error>";
            write!(client, "HTTP/1.1 403 Forbidden\r\ncontent-length: {}\r\n\r\n{body}", body.len())?;
        } else {
            store.write_all(&buffer[..length])?;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_store_that_takes_only_virtual_hosted_addresses_is_a_target() {
    let (minio, listener) = (Minio::start().await, TcpListener::bind("127.0.0.1:0").unwrap());
    let (port, store_port) = (listener.local_addr().unwrap().port(), minio.port);
    std::thread::spawn(move || {
        for client in listener.incoming().flatten() {
            std::thread::spawn(move || relay(client, store_port));
        }
    });
    // Only these processes know the names. That needs root.
    let hosts = minio.folder.path().join("hosts");
    std::fs::write(&hosts, format!("127.0.0.1 localhost {DOMAIN} {BUCKET}.{DOMAIN}\n")).unwrap();
    let script = r#"mount --bind "$0" /etc/hosts && exec "$@""#;
    let launcher = ["unshare", "--mount", "sh", "-c", script, text(&hosts)].map(str::to_owned).to_vec();
    let site = Site { launcher, ..Site::default() };

    minio.back_up(&site, &format!("http://{BUCKET}.{DOMAIN}:{port}")).await;
    assert_eq!(minio.with_target(|target| target.list("manifests").unwrap().len()).await, 2, "the same files by path");
    minio.assert_restores(&site, "").await;
    minio.with_target(|target| all_files(&target).iter().for_each(|path| target.remove(path).unwrap())).await;
    minio.run(&site, &["backup", "verify"], "include_deleted = true").await.expect(0);

    let described = minio.folder.path().join("described.toml");
    let by_path = std::fs::read_to_string(&described).unwrap().replace(&format!("//{BUCKET}."), "//");
    std::fs::write(described, by_path).unwrap();
    assert!(minio.run(&site, &["backup", "list"], "").await.expect(1).stderr.contains("https://BUCKET.HOST"));
}
