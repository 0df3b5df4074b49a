//! The servers that companies have: what is stored there is seen, read again and removed.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Stdio};

use holdfast::backup::target::{Level, SftpSettings, Target, WebdavSettings};
use tempfile::TempDir;

use super::odd::{codes, keeps_files};
use super::servers::{Running, installed, patience};
use super::suite::runtime;
use crate::support::server::free_port;

/// A server's folder, its configuration in it, and its port.
struct Home {
    dir: TempDir,
    port: u16,
}

impl Home {
    /// The server may run as another user: everybody may write into `shared`.
    fn new() -> Self {
        let home = Self { dir: tempfile::tempdir().unwrap(), port: free_port() };
        for name in ["shared", "work"] {
            fs::create_dir(home.at(name)).unwrap();
            fs::set_permissions(home.at(name), fs::Permissions::from_mode(0o777)).unwrap();
        }
        fs::set_permissions(home.dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
        home
    }

    fn at(&self, name: &str) -> String {
        self.dir.path().join(name).display().to_string()
    }

    /// Starts a program of Debian and waits until it listens.
    fn run(&self, program: &str, arguments: &[&str]) -> Running {
        let log = fs::File::create(self.at("log")).unwrap();
        let mut command = Command::new(program);
        command.args(arguments).env("HOME", self.at("work")).stdin(Stdio::null());
        command.stdout(log.try_clone().unwrap()).stderr(log);
        let mut running = Running::start(&mut command);
        running.wait_for_port(self.port);
        running
    }

    fn webdav(&self, path: &str) -> WebdavSettings {
        let url = format!("http://127.0.0.1:{}/{path}", self.port);
        WebdavSettings { url, patience: patience(), ..WebdavSettings::default() }
    }
}

/// The folder's name is one that servers write in different ways.
const FOLDER: &str = "anna@example.org/备份 1";

fn serves(target: &Target) {
    keeps_files(target);
    let probe = target.probe(None);
    assert_eq!(codes(&probe, Level::Good), ["write", "read", "list", "remove"], "{probe:#?}");
}

/// Makes the folder above the target's own: not every server does by itself.
fn serves_webdav(home: &Home) {
    let runtime = runtime();
    let _entered = runtime.enter();
    fs::create_dir(home.dir.path().join("shared/anna@example.org")).unwrap();
    fs::set_permissions(home.at("shared/anna@example.org"), fs::Permissions::from_mode(0o777)).unwrap();
    serves(&Target::webdav(&home.webdav(FOLDER)).unwrap());
}

#[test]
fn apache_keeps_backups() {
    let home = Home::new();
    let modules = ["mpm_event", "authz_core", "dav", "dav_fs"];
    let modules: String = modules
        .iter()
        .map(|name| format!("LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so\n"))
        .collect();
    let (shared, work, port) = (home.at("shared"), home.at("work"), home.port);
    let config = format!(
        "ServerRoot \"{work}\"\nServerName localhost\nListen 127.0.0.1:{port}\nPidFile \"{work}/pid\"\nUser www-data\nGroup www-data\n\
         {modules}ErrorLog \"{work}/error\"\nDavLockDB \"{work}/locks\"\nDocumentRoot \"{shared}\"\n\
         <Directory \"{shared}\">\nDav On\nRequire all granted\n</Directory>\n"
    );
    fs::write(home.at("apache.conf"), config).unwrap();
    let _running = home.run("/usr/sbin/apache2", &["-X", "-f", &home.at("apache.conf")]);
    serves_webdav(&home);
}

#[test]
fn nginx_keeps_backups() {
    let home = Home::new();
    let (shared, work, port) = (home.at("shared"), home.at("work"), home.port);
    let config = format!(
        "load_module /usr/lib/nginx/modules/ngx_http_dav_ext_module.so;\ndaemon off;\nuser www-data;\npid {work}/pid;\n\
         error_log {work}/error;\nevents {{}}\nhttp {{\naccess_log off;\nclient_max_body_size 0;\nclient_body_temp_path {work}/body;\n\
         server {{\nlisten 127.0.0.1:{port};\nlocation / {{\nroot {shared};\ndav_methods PUT DELETE MKCOL COPY MOVE;\n\
         dav_ext_methods PROPFIND OPTIONS;\n}}\n}}\n}}\n"
    );
    fs::write(home.at("nginx.conf"), config).unwrap();
    let _running = home.run("/usr/sbin/nginx", &["-e", &home.at("work/error"), "-c", &home.at("nginx.conf")]);
    serves_webdav(&home);
}

#[test]
fn lighttpd_keeps_backups() {
    let home = Home::new();
    let (shared, port) = (home.at("shared"), home.port);
    let config = format!(
        "server.modules = (\"mod_webdav\")\nserver.document-root = \"{shared}\"\nserver.bind = \"127.0.0.1\"\nserver.port = {port}\n\
         webdav.activate = \"enable\"\nwebdav.is-readonly = \"disable\"\n"
    );
    fs::write(home.at("lighttpd.conf"), config).unwrap();
    let _running = home.run("/usr/sbin/lighttpd", &["-D", "-f", &home.at("lighttpd.conf")]);
    serves_webdav(&home);
}

#[test]
fn rclone_keeps_backups() {
    let home = Home::new();
    let address = format!("127.0.0.1:{}", home.port);
    let _running = home.run("rclone", &["serve", "webdav", "--addr", &address, &home.at("shared")]);
    serves_webdav(&home);
}

#[test]
fn copyparty_keeps_backups() {
    let home = Home::new();
    let (program, port) = (installed("copyparty").display().to_string(), home.port.to_string());
    let volume = format!("{}::rwmd", home.at("shared"));
    let _running = home.run(&program, &["-i", "127.0.0.1", "-p", &port, "-q", "-v", &volume]);
    serves_webdav(&home);
}

/// A key pair in the server's folder; gives the path of the private half.
fn key(home: &Home, name: &str) -> String {
    let path = home.at(name);
    let made = Command::new("ssh-keygen").args(["-q", "-t", "ed25519", "-N", "", "-f", &path]).status().unwrap();
    assert!(made.success());
    path
}

fn sftp(home: &Home, port: u16, host_key: &str) -> SftpSettings {
    fs::create_dir(home.at("shared/backups")).unwrap();
    let told = Command::new("ssh-keygen").args(["-lf", &format!("{host_key}.pub")]).output().unwrap();
    SftpSettings {
        host: "127.0.0.1".to_owned(),
        port,
        user: "holdfast".to_owned(),
        path: "/backups".to_owned(),
        host_key: String::from_utf8(told.stdout).unwrap().split_whitespace().nth(1).unwrap().to_owned(),
        private_key: fs::read_to_string(Path::new(&home.at("user"))).unwrap(),
        patience: patience(),
        ..SftpSettings::default()
    }
}

#[test]
fn the_sftp_of_rclone_keeps_backups() {
    let (runtime, home) = (runtime(), Home::new());
    let _entered = runtime.enter();
    let (host, user) = (key(&home, "host"), key(&home, "user"));
    let (address, allowed) = (format!("127.0.0.1:{}", home.port), format!("{user}.pub"));
    let words =
        ["serve", "sftp", "--addr", &address, "--key", &host, "--authorized-keys", &allowed, &home.at("shared")];
    let _running = home.run("rclone", &words);
    serves(&Target::sftp(&sftp(&home, home.port, &host)).unwrap());
}

#[test]
fn asyncssh_keeps_backups() {
    let (runtime, home) = (runtime(), Home::new());
    let _entered = runtime.enter();
    let (host, user) = (key(&home, "host"), key(&home, "user"));
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/targets/asyncssh_server.py");
    let mut command = Command::new(installed("python"));
    command.arg(script).args([&home.at("shared"), &host, &format!("{user}.pub")]);
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::inherit());
    let mut running = Running::start(&mut command);
    let mut line = String::new();
    BufReader::new(running.output()).read_line(&mut line).unwrap();
    serves(&Target::sftp(&sftp(&home, line.trim().parse().unwrap(), &host)).unwrap());
}
