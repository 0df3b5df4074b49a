//! Debian's HAProxy and nginx on loopback.

use std::process::{Child, Command};

use crate::support::until;

/// A proxy's process. It is killed when this is dropped.
pub(crate) struct Proxy {
    process: Child,
    _folder: tempfile::TempDir,
}

impl Drop for Proxy {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Proxy {
    /// `sections` follow the timeouts of Debian's configuration.
    pub(crate) async fn haproxy(sections: &str, port: u16) -> Self {
        let config =
            format!("defaults\n  timeout connect 5s\n  timeout client 10s\n  timeout server 50s\n{sections}\n");
        Self::start(&["/usr/sbin/haproxy", "-db", "-f"], |_| config, port).await
    }

    /// `server` is the content of a server block.
    pub(crate) async fn nginx(server: &str, port: u16) -> Self {
        let config = |at: &str| {
            let paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
                .map(|name| format!("{name}_temp_path {at}/{name};"));
            format!(
                "daemon off; master_process off; pid {at}/pid; events {{}}
                 http {{ access_log off; {} server {{ listen 127.0.0.1:{port}; {server} }} }}",
                paths.join(" ")
            )
        };
        Self::start(&["/usr/sbin/nginx", "-e", "stderr", "-c"], config, port).await
    }

    async fn start(command: &[&str], config: impl FnOnce(&str) -> String, port: u16) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("conf");
        std::fs::write(&path, config(folder.path().to_str().unwrap())).unwrap();
        let process =
            Command::new(command[0]).args(&command[1..]).arg(path).spawn().expect("`make balancers` installs it");
        let proxy = Self { process, _folder: folder };
        until("the proxy listens", async || tokio::net::TcpStream::connect(("127.0.0.1", port)).await.ok()).await;
        proxy
    }
}
