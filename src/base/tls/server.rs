//! The server side of TLS: one rustls configuration for the life of the process, whose certificate can be swapped.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use arc_swap::ArcSwap;
use parking_lot::Mutex;
use rustls::ServerConfig;
use rustls::crypto::CryptoProvider;
use rustls::server::{ClientHello, NoServerSessionStorage, ResolvesServerCert};
use rustls::sign::CertifiedKey;

use super::TlsError;
use super::authority::{Authority, read_optional};
use super::files::Found;
use super::info::CertificateInfo;
use super::install::Bundle;
use crate::address::{host_name, is_host_name};
use crate::limits::{TLS_CONNECTION_BUFFER_BYTES_MAX, TLS_RENEW_DAYS, TLS_TICKETS_PER_HANDSHAKE};
use crate::ops::durable_file::{remove_durably, write_private};

const NODE_FILE: &str = "node.pem";
const INSTALLED_FILE: &str = "installed.pem";

/// Where the certificates are and whom they name.
#[derive(Clone, Debug)]
pub struct TlsOptions {
    /// `<data>/tls`.
    pub dir: PathBuf,
    /// DNS names and IP addresses that the own certificate names, beside `localhost`, the host name, `127.0.0.1` and `::1`.
    pub names: Vec<String>,
    /// The same for the hosts that lead here now; see [`ServerTls::name`].
    pub hosts: Vec<String>,
}

/// A certificate that somebody brings, in as many files as it is in.
#[derive(Default)]
pub struct Upload {
    /// The files: PEM, DER or PKCS#12, the key beside the certificates or among them.
    pub files: Vec<Vec<u8>>,
    /// What opens the key or the PKCS#12 file.
    pub password: Option<String>,
}

/// Hands out the current certificate. A connection keeps the one it began with.
struct CurrentCertificate(ArcSwap<CertifiedKey>);

impl ResolvesServerCert for CurrentCertificate {
    fn resolve(&self, _hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.0.load_full())
    }
}

impl fmt::Debug for CurrentCertificate {
    // The key must not be printable by accident.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("CurrentCertificate")
    }
}

/// TLS of the listening port. Cheap to clone. Opening, reloading and installing touch files: call them from blocking threads.
#[derive(Clone)]
pub struct ServerTls {
    shared: Arc<Shared>,
}

struct Shared {
    options: TlsOptions,
    provider: Arc<CryptoProvider>,
    config: Arc<ServerConfig>,
    current: Arc<CurrentCertificate>,
    info: ArcSwap<CertificateInfo>,
    /// The hosts that lead here now.
    hosts: ArcSwap<Vec<String>>,
    /// Held while files change; it also holds what changes with them.
    authority: Mutex<Authority>,
}

impl fmt::Debug for ServerTls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ServerTls").field("info", &self.info()).finish_non_exhaustive()
    }
}

impl ServerTls {
    /// Loads the certificates of `options.dir`, making the CA and the node certificate when they are missing or due.
    pub fn open(options: TlsOptions, now_unix_seconds: i64) -> Result<ServerTls, TlsError> {
        let provider = Arc::new(super::browser_provider());
        let authority = Authority::load_or_create(&options.dir, now_unix_seconds)?;
        let own = || load_own(&options, &options.hosts, (&authority, now_unix_seconds), &provider);
        let (certified, info) = match load_installed(&options.dir, &authority, &provider) {
            Ok(Some(installed)) => installed,
            Ok(None) => own()?,
            // People who get a warning can still read and write; without a server they cannot.
            Err(error) => {
                tracing::error!(%error, "the installed certificate cannot be used; the server shows its own instead");
                own()?
            }
        };
        let hosts = ArcSwap::from_pointee(options.hosts.clone());
        let current = Arc::new(CurrentCertificate(ArcSwap::from_pointee(certified)));
        let config = Arc::new(server_config(&provider, Arc::clone(&current))?);
        let shared = Shared {
            options,
            provider,
            config,
            current,
            info: ArcSwap::from_pointee(info),
            hosts,
            authority: Mutex::new(authority),
        };
        Ok(ServerTls { shared: Arc::new(shared) })
    }

    /// The configuration for the accept loop. It stays the same; the certificate inside changes.
    pub(crate) fn config(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.shared.config)
    }

    /// The acceptor for the accept loop. Use [`bound_buffers`](Self::bound_buffers) with its `accept_with`.
    pub fn acceptor(&self) -> tokio_rustls::TlsAcceptor {
        tokio_rustls::TlsAcceptor::from(self.config())
    }

    /// The same, which also offers HTTP/2.
    pub fn acceptor_with_http2(&self) -> tokio_rustls::TlsAcceptor {
        let mut config = ServerConfig::clone(&self.config());
        config.alpn_protocols.insert(0, HTTP2.to_vec());
        tokio_rustls::TlsAcceptor::from(Arc::new(config))
    }

    /// Whether a client has chosen HTTP/2.
    #[must_use]
    pub fn is_http2(connection: &rustls::ServerConnection) -> bool {
        connection.alpn_protocol() == Some(HTTP2)
    }

    /// Bounds what rustls buffers for one connection: a peer that does not read must not cost memory.
    pub fn bound_buffers(connection: &mut rustls::ServerConnection) {
        connection.set_buffer_limit(Some(TLS_CONNECTION_BUFFER_BYTES_MAX));
    }

    /// The certificate that new connections get.
    pub fn info(&self) -> Arc<CertificateInfo> {
        self.shared.info.load_full()
    }

    /// The own CA in PEM form, for download and import by clients.
    pub fn ca_pem(&self) -> String {
        self.shared.authority.lock().pem().to_owned()
    }

    /// SHA-256 of the own CA in hex with colons, to be compared by eye before it is trusted.
    pub fn ca_fingerprint(&self) -> String {
        self.shared.authority.lock().fingerprint()
    }

    /// The built-in CA's certificate.
    pub fn ca_info(&self) -> Result<CertificateInfo, TlsError> {
        self.shared.authority.lock().info()
    }

    /// Renews the built-in CA's certificate with the same key. Clients that trust the old one keep working until it expires.
    pub fn renew_ca(&self, now_unix_seconds: i64) -> Result<CertificateInfo, TlsError> {
        let mut authority = self.shared.authority.lock();
        authority.renew(&self.shared.options.dir, now_unix_seconds)?;
        authority.info()
    }

    /// Takes another node's certificate of the built-in CA, if that node has renewed it. Returns whether it did.
    pub fn adopt_ca(&self, pem: &str, now_unix_seconds: i64) -> Result<bool, TlsError> {
        self.shared.authority.lock().adopt(&self.shared.options.dir, pem, now_unix_seconds)
    }

    /// Reads the files again and issues a new node certificate when it is due or the names changed. New connections get the
    /// result; open ones go on. Call it daily and on SIGHUP. On an error the certificate in use stays.
    pub fn reload(&self, now_unix_seconds: i64) -> Result<Arc<CertificateInfo>, TlsError> {
        let mut authority = self.shared.authority.lock();
        let Shared { options, provider, hosts, .. } = &*self.shared;
        let loaded = Authority::load_or_create(&options.dir, now_unix_seconds)?;
        let current = match load_installed(&options.dir, &loaded, provider)? {
            Some(installed) => installed,
            None => load_own(options, &hosts.load(), (&loaded, now_unix_seconds), provider)?,
        };
        *authority = loaded;
        Ok(self.swap(current))
    }

    /// Says which hosts lead here from now on. The own certificate is issued anew when it lacks one; it keeps those that are
    /// gone until then, so that a cable that is pulled for a moment changes nothing.
    pub fn name(&self, hosts: &[String], now_unix_seconds: i64) -> Result<(), TlsError> {
        self.shared.hosts.store(Arc::new(hosts.to_vec()));
        let info = self.info();
        if info.own_ca && !names_all(&info, &wanted_names(&self.shared.options.names, hosts)) {
            self.reload(now_unix_seconds)?;
        }
        Ok(())
    }

    /// Checks an uploaded certificate, stores it durably and serves it from the next connection on.
    ///
    /// # Errors
    /// One code per reason; nothing was written then, and the certificate in use stays.
    pub fn install(&self, upload: &Upload, now_unix_seconds: i64) -> Result<CertificateInfo, TlsError> {
        let authority = self.shared.authority.lock();
        let files: Vec<&[u8]> = upload.files.iter().map(Vec::as_slice).collect();
        let bundle = Bundle::assemble(Found::read(&files, upload.password.as_deref())?, &self.shared.provider)?;
        bundle.judge(now_unix_seconds, &self.shared.provider)?;
        let info = info_of(&bundle.certified, &authority)?;
        let path = self.shared.options.dir.join(INSTALLED_FILE);
        write_private(&path, bundle.to_pem().as_bytes()).map_err(TlsError::io("write", &path))?;
        Ok(self.swap((bundle.certified, info)).as_ref().clone())
    }

    /// Takes an installed certificate away, and serves one of the own CA from the next connection on: issued anew, for all names of now.
    /// `None` when the own one is served already: then nothing changes.
    ///
    /// # Errors
    /// What makes the own one impossible; the certificate in use stays.
    pub fn go_back_to_own(&self, now_unix_seconds: i64) -> Result<Option<CertificateInfo>, TlsError> {
        let authority = self.shared.authority.lock();
        let Shared { options, provider, hosts, .. } = &*self.shared;
        let installed = options.dir.join(INSTALLED_FILE);
        if self.info().own_ca && !installed.exists() {
            return Ok(None);
        }
        let names = wanted_names(&options.names, &hosts.load());
        let own = issue_own(&options.dir, &names, (&authority, now_unix_seconds), provider)?;
        // It is there before the other one goes: whenever the power fails, the next start has a certificate.
        remove_durably(&installed).map_err(TlsError::io("remove", &installed))?;
        Ok(Some(self.swap(own).as_ref().clone()))
    }

    fn swap(&self, (certified, info): (CertifiedKey, CertificateInfo)) -> Arc<CertificateInfo> {
        self.shared.current.0.store(Arc::new(certified));
        let info = Arc::new(info);
        self.shared.info.store(Arc::clone(&info));
        info
    }
}

/// Reads what is served from `dir` now, without making or changing anything: for `doctor`. `None` before the first start.
pub fn read_served(dir: &Path) -> Result<Option<CertificateInfo>, TlsError> {
    for (file, own_ca) in [(INSTALLED_FILE, false), (NODE_FILE, true)] {
        if let Some(bytes) = read_optional(&dir.join(file))? {
            let provider = Arc::new(super::provider());
            let bundle = Bundle::assemble(Found::read(&[&bytes], None)?, &provider)?;
            return bundle.certified.cert.first().map(|leaf| CertificateInfo::read(leaf, own_ca)).transpose();
        }
    }
    Ok(None)
}

/// Reads the built-in CA's certificate from `dir` and checks its key, without changing anything. `None` before the first start.
pub fn read_ca(dir: &Path) -> Result<Option<CertificateInfo>, TlsError> {
    Authority::load(dir)?.map(|authority| authority.info()).transpose()
}

fn server_config(provider: &Arc<CryptoProvider>, current: Arc<CurrentCertificate>) -> Result<ServerConfig, TlsError> {
    let issue = |error: rustls::Error| TlsError::Issue(error.to_string());
    let mut config = ServerConfig::builder_with_provider(Arc::clone(provider))
        .with_protocol_versions(&[&rustls::version::TLS13, &rustls::version::TLS12])
        .map_err(issue)?
        .with_no_client_auth()
        .with_cert_resolver(current);
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    // Sessions live in the client's ticket, sealed with a key of this process: a reconnect is cheap, and no memory is held here.
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.ticketer = rustls::crypto::ring::Ticketer::new().map_err(issue)?;
    config.send_tls13_tickets = TLS_TICKETS_PER_HANDSHAKE;
    Ok(config)
}

/// The ALPN name of HTTP/2.
const HTTP2: &[u8] = b"h2";

/// What is served, with what people want to know of it.
type Served = (CertifiedKey, CertificateInfo);

/// The uploaded certificate, if there is one. It is not judged again: an expired certificate must not keep the server down.
/// `doctor` and the console warn of it.
fn load_installed(
    dir: &Path,
    authority: &Authority,
    provider: &Arc<CryptoProvider>,
) -> Result<Option<Served>, TlsError> {
    let Some(bytes) = read_optional(&dir.join(INSTALLED_FILE))? else { return Ok(None) };
    let certified = Bundle::assemble(Found::read(&[&bytes], None)?, provider)?.certified;
    let info = info_of(&certified, authority)?;
    Ok(Some((certified, info)))
}

/// The node's own certificate, issued anew when that is due.
fn load_own(
    options: &TlsOptions,
    hosts: &[String],
    (authority, now_unix_seconds): (&Authority, i64),
    provider: &Arc<CryptoProvider>,
) -> Result<Served, TlsError> {
    let names = wanted_names(&options.names, hosts);
    if let Some(pem) = read_optional(&options.dir.join(NODE_FILE))? {
        let usable = read_own(&pem, authority, provider).map_err(|error| format!("the old one is damaged: {error}"));
        match usable.and_then(|old| check_own(&old.1, &names, now_unix_seconds).map(|()| old)) {
            Ok(current) => return Ok(current),
            Err(reason) => tracing::info!(reason = %reason, "issuing a new node certificate"),
        }
    }
    issue_own(&options.dir, &names, (authority, now_unix_seconds), provider)
}

fn read_own(pem: &[u8], authority: &Authority, provider: &Arc<CryptoProvider>) -> Result<Served, TlsError> {
    let certified = Bundle::assemble(Found::read(&[pem], None)?, provider)?.certified;
    let info = info_of(&certified, authority)?;
    Ok((certified, info))
}

/// A new certificate of the node's own, which takes the place of the one before.
fn issue_own(
    dir: &Path,
    names: &[String],
    (authority, now_unix_seconds): (&Authority, i64),
    provider: &Arc<CryptoProvider>,
) -> Result<Served, TlsError> {
    let path = dir.join(NODE_FILE);
    let pem = authority.issue(names, now_unix_seconds)?;
    let current = read_own(pem.as_bytes(), authority, provider)?;
    write_private(&path, pem.as_bytes()).map_err(TlsError::io("write", &path))?;
    Ok(current)
}

/// Whether the node's own certificate can stay, else why not.
fn check_own(info: &CertificateInfo, names: &[String], now_unix_seconds: i64) -> Result<(), String> {
    if info.days_left(now_unix_seconds) < i64::try_from(TLS_RENEW_DAYS).unwrap_or(i64::MAX) {
        return Err(format!("the old one is valid until {}", info.not_after));
    }
    if !info.own_ca {
        return Err("the old one is not from the own CA".to_owned());
    }
    if names_all(info, names) { Ok(()) } else { Err("this server has other names now".to_owned()) }
}

fn names_all(info: &CertificateInfo, names: &[String]) -> bool {
    names.iter().all(|name| info.sans.contains(name))
}

fn info_of(certified: &CertifiedKey, authority: &Authority) -> Result<CertificateInfo, TlsError> {
    let Some(leaf) = certified.cert.first() else { return Err(TlsError::ChainUnreadable("it is empty".to_owned())) };
    CertificateInfo::read(leaf, authority.issued(leaf))
}

/// All names of the node certificate, sorted, each once.
fn wanted_names(configured: &[String], hosts: &[String]) -> Vec<String> {
    let always = ["localhost".to_owned(), "127.0.0.1".to_owned(), "::1".to_owned()];
    let given = always.into_iter().chain([host_name()]).chain(configured.iter().chain(hosts).cloned());
    let canonical =
        |name: String| name.parse::<std::net::IpAddr>().map_or(name.to_lowercase(), |address| address.to_string());
    // A name that is none (underscores, blanks) would make a certificate that clients refuse as a whole.
    let mut names: Vec<String> = given.filter(|name| is_host_name(name)).map(canonical).collect();
    names.sort_unstable();
    names.dedup();
    names
}

#[cfg(test)]
#[path = "tests.rs"]
mod tests;
