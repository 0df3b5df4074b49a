//! The settings themselves: one struct per concern. The doc comments here are what `holdfast config example` prints.

use super::macros::config_section;
use crate::limits::{
    CONNECTIONS_MAX, DISK_RESERVE_BYTES_DEFAULT, DISK_RESERVE_PERCENT_DEFAULT, HOOK_TIMEOUT_SECONDS_DEFAULT,
    LOG_FILES_MAX_DEFAULT, LOGIN_ACCOUNT_BURST, LOGIN_ADDRESS_BURST, PASSWORD_CHARS_MIN, SENDS_PER_SECOND_DEFAULT,
};
use crate::ops::disk::DiskReserve;
use crate::ops::logging::LogFormat;

config_section! {
    /// Where the server listens and how clients reach it.
    pub struct ServerConfig in "server" {
        /// Address and port to listen on. 0.0.0.0 is every IPv4 address of this machine, `[::]` every IPv6 and IPv4 one.
        listen: String = "0.0.0.0:8443".to_owned(),
        /// The public URL, used in links and invitations. If unset: the organisation's setting, else the address through which
        /// the user who creates the link connected, else this machine's address.
        public_url: Option<String> = None, example "https://chat.example.lan",
        /// A reverse proxy on this machine or network terminates TLS. Needed to serve without TLS beyond loopback;
        /// client addresses are then read from X-Forwarded-For of the connections that come from `trusted_proxies`.
        behind_proxy: bool = false,
        /// Addresses or ranges (10.0.0.0/28) of the reverse proxies whose X-Forwarded-For header is trusted. Name every proxy of a chain.
        trusted_proxies: Vec<String> = vec!["127.0.0.1".to_owned(), "::1".to_owned()],
        /// Offer HTTP/2 beside HTTP/1.1. Needs TLS.
        http2: bool = true,
    }
}

config_section! {
    /// The data disk.
    pub struct StorageConfig in "storage" {
        /// Free space in MiB below which new messages are refused; reads still work.
        disk_reserve_mib: u64 = DISK_RESERVE_BYTES_DEFAULT / (1024 * 1024),
        /// The same as a percentage of the disk. The larger of the two applies.
        disk_reserve_percent: u64 = DISK_RESERVE_PERCENT_DEFAULT,
        /// Refuse to start unless the data directory is on dm-crypt (LUKS) or has an fscrypt policy.
        require_encrypted: bool = false,
    }
}

config_section! {
    /// Encryption of the listening port.
    pub struct TlsConfig in "tls" {
        /// Serve HTTPS. Turn it off on loopback for tests, or behind a proxy that terminates TLS (server.behind_proxy).
        enabled: bool = true,
        /// Additional DNS names or IP addresses for the certificate that this server issues to itself. localhost, the host
        /// name, the machine's addresses and the public URL's host are always included.
        names: Vec<String> = Vec::new(),
    }
}

config_section! {
    /// What is written to the log files in the data directory, and to standard error.
    pub struct LoggingConfig in "logging" {
        /// Level (error, warn, info, debug, trace), or directives such as "info,holdfast::api=debug".
        level: String = "info".to_owned(),
        /// Format of the log files: "text" or "json".
        format: LogFormat = LogFormat::Text,
        /// Number of daily log files to keep; older ones are deleted.
        files_max: usize = LOG_FILES_MAX_DEFAULT,
        /// Also log text to standard error, where a service manager collects it.
        stderr: bool = true,
    }
}

config_section! {
    /// Configurable limits. All other limits are fixed.
    pub struct LimitsConfig in "limits" {
        /// Maximum concurrent connections, including WebSockets; further ones wait to be accepted.
        connections_max: usize = CONNECTIONS_MAX,
        /// Messages, edits and other changes per second for each user or bot, with bursts of 30 times as many. Above it the
        /// response is 429 `rate_limited`. 0: no limit.
        sends_per_second: u32 = SENDS_PER_SECOND_DEFAULT,
    }
}

config_section! {
    /// Signing in.
    pub struct AuthConfig in "auth" {
        /// Minimum length of a new password in characters; at least 10.
        password_chars_min: usize = PASSWORD_CHARS_MIN,
        /// Failed sign-ins per account before it is rate limited.
        login_account_burst: u32 = LOGIN_ACCOUNT_BURST,
        /// Failed sign-ins per IP address before it is rate limited. An office behind one address shares this limit.
        login_address_burst: u32 = LOGIN_ADDRESS_BURST,
    }
}

config_section! {
    /// This node's settings for the pair. Settings that both nodes share are set once with `holdfast pair` or the API.
    pub struct PairConfig in "pair" {
        /// Address and port to listen on for the other node and the witness. Opened once this node invites or joins.
        listen: String = "0.0.0.0:8444".to_owned(),
        /// Addresses at which the other members reach that port. The first is the main link; heartbeats use all of them. If
        /// empty: this machine's outbound address and the port of `pair.listen`.
        addresses: Vec<String> = Vec::new(),
        /// A program that runs when this node becomes active, repeated until it succeeds. A virtual IP address needs none: see
        /// `holdfast pair set --virtual-ip`.
        on_active: Option<String> = None, example "/usr/local/lib/holdfast/virtual-ip add 10.0.0.100/24 eth0",
        /// A program that runs when this node stops being active, and once when it starts.
        on_standby: Option<String> = None, example "/usr/local/lib/holdfast/virtual-ip remove 10.0.0.100/24 eth0",
        /// Timeout for these programs in seconds, after which they are killed.
        hook_timeout_seconds: u64 = HOOK_TIMEOUT_SECONDS_DEFAULT,
        /// Use no feature above this level, even if both nodes support it. This keeps a rollback to the previous version
        /// possible after an upgrade. 0: no limit.
        level_max: u32 = 0,
        /// As a standby, pass clients' requests and WebSockets to the active node. If off, they are refused with `not_active`.
        pass_through: bool = true,
        /// Seconds for which a node without contact with the active node or the majority still answers reads. 0: no limit.
        stale_read_seconds_max: u64 = 86_400,
    }
}

config_section! {
    /// This node's settings for sites. Links and zones are set once with `holdfast site` or the API.
    pub struct SitesConfig in "sites" {
        /// Address and port to listen on for other sites. Opened only while this node leads and has a direct link.
        listen: String = "0.0.0.0:8445".to_owned(),
    }
}

config_section! {
    /// This node's media port. It is open only while calls are turned on, with `holdfast calls enable` or in the console.
    pub struct CallsConfig in "calls" {
        /// Address and port for UDP and TCP. If unset: those of server.listen. Port 8443 replaces a port below 1024, and
        /// 0.0.0.0:8447 a loopback address behind a proxy.
        listen: Option<String> = None, example "0.0.0.0:8447",
        /// Further IP addresses at which browsers reach that port, as behind NAT. Each may have its own port.
        addresses: Vec<String> = Vec::new(),
    }
}

config_section! {
    /// Uploaded files. Size limits and quotas are set on the console's Settings page.
    pub struct FilesConfig in "files" {
        /// The socket of a clamd virus scanner on this machine. No file is delivered before it is scanned. In a pair, both
        /// machines need one.
        virus_scanner: Option<String> = None, example "/run/clamav/clamd.ctl",
        /// In a cluster: MiB of files that this node keeps beyond its share, so that it need not fetch them again.
        cache_mib: u64 = 1_024,
    }
}

config_section! {
    /// Full-text search.
    pub struct SearchConfig in "search" {
        /// Maintain the message search index. If off, search finds only people and channels, and an existing index is
        /// deleted; it is rebuilt when this is turned on again. In a pair, each node has its own setting.
        index: bool = true,
    }
}

config_section! {
    /// Software updates.
    pub struct UpdateConfig in "update" {
        /// A release mirror in your network: a directory, or an https:// URL that serves one. Read only when an admin checks
        /// for updates, never automatically. Empty: no mirror.
        mirror: String = String::new(),
        /// A PEM file with the CA certificate of an https:// mirror, or with the mirror's own certificate if it is self-signed.
        /// Trusted in addition to the system's CAs. Empty: none.
        mirror_ca_file: String = String::new(),
    }
}

config_section! {
    /// This node's backup settings. Targets and schedules are set once with `holdfast backup` or the API.
    pub struct BackupConfig in "backup" {
        /// A file with the private key that drills use to decrypt backups, readable only by the server's user. Keep it on a
        /// standby, or on no server at all: anyone who has it can read all backups.
        drill_key: Option<String> = None, example "/etc/holdfast/drill-key.txt",
    }
}

impl From<&StorageConfig> for DiskReserve {
    fn from(config: &StorageConfig) -> Self {
        DiskReserve { bytes: config.disk_reserve_mib.saturating_mul(1024 * 1024), percent: config.disk_reserve_percent }
    }
}
