//! One connection to an LDAP server. The library speaks through a pair of sockets of our own: TLS is ours, and each answer is measured
//! before the library gets it, which bounds neither time, size nor depth, and panics on nonsense.
//!
//! Must never follow a referral, nor send anything but the request for TLS without TLS.

use std::collections::HashMap;
use std::panic::AssertUnwindSafe;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::{BoxFuture, select_ok};
use holdfast_base::tls::trust::{FailureKind, HandshakeFailure, exclusive_tls_config};
use holdfast_core::rows::{Directory, Secret};
use ldap3::controls::{Control, ControlType, PagedResults, RawControl};
use ldap3::{Ldap, LdapConnAsync, LdapConnSettings, LdapResult, Scope, SearchEntry, StdStream};
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpStream, UnixStream};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::{Cause, Trouble, dn};
use crate::limits;

const STEP: Duration = Duration::from_secs(limits::DIRECTORY_STEP_SECONDS);
/// The request for TLS (RFC 4511, 4.14).
const START_TLS: &[u8] = b"\x30\x1d\x02\x01\x01\x77\x18\x80\x161.3.6.1.4.1.1466.20037";
/// The control by which OpenLDAP says why a password does not count (draft-behera-ldap-password-policy).
pub(super) const PASSWORD_POLICY: &str = "1.3.6.1.4.1.42.2.27.8.5.1";
/// What the library needs for each part of an answer beside its bytes.
const PART_BYTES: usize = 64;

/// The result codes `busy` and `unavailable`, after which another server may do better (RFC 4511, 4.1.9).
const NOT_SERVING: [u32; 2] = [51, 52];

/// An entry.
pub(super) struct Entry {
    pub(super) dn: String,
    /// By the names of the attributes in lower case.
    pub(super) values: HashMap<String, Vec<Vec<u8>>>,
}

impl Entry {
    fn of(SearchEntry { dn, attrs, bin_attrs }: SearchEntry) -> Self {
        let texts = attrs.into_iter().map(|(name, all)| (name, all.into_iter().map(String::into_bytes).collect()));
        Self { dn, values: texts.chain(bin_attrs).map(|(name, all)| (name.to_ascii_lowercase(), all)).collect() }
    }

    /// A value of an attribute: the same one, in whatever order several come.
    pub(super) fn bytes(&self, attribute: &str) -> &[u8] {
        self.values.get(&attribute.to_ascii_lowercase()).and_then(|all| all.iter().min()).map_or(&[], Vec::as_slice)
    }

    /// All values of an attribute that are text, in the server's order.
    pub(super) fn texts(&self, attribute: &str) -> Vec<&str> {
        let all = self.values.get(&attribute.to_ascii_lowercase()).into_iter().flatten();
        all.filter_map(|value| std::str::from_utf8(value).ok()).collect()
    }

    /// The primary value: the one in the entry's name, or else the first. Others are aliases, which are added later.
    pub(super) fn text(&self, attribute: &str) -> &str {
        let all = self.texts(attribute);
        let naming = all.iter().find(|value| all.len() > 1 && dn::is_named_by(&self.dn, attribute, value));
        naming.or(all.first()).copied().unwrap_or_default()
    }

    pub(super) fn number(&self, attribute: &str) -> Option<i64> {
        self.text(attribute).parse().ok()
    }
}

/// A search.
pub(super) struct Search<'a> {
    pub(super) base: &'a str,
    /// None: the base itself.
    pub(super) filter: Option<&'a str>,
    pub(super) attributes: &'a [&'a str],
}

/// A connection. It ends when this is dropped.
pub(super) struct Wire {
    ldap: Ldap,
    /// Why no more answers are passed on.
    ended: Arc<OnceLock<Trouble>>,
    _tasks: JoinSet<()>,
    /// The directory without the servers that have been used.
    fallback: Directory,
    budget: usize,
}

impl Wire {
    /// Connects as the service account to the first server that can serve. Each gets a second's head start on the next. All answers
    /// together may take `budget` bytes of memory.
    pub(super) async fn open(directory: &Directory, budget: usize) -> Result<Self, Trouble> {
        if directory.settings.urls.is_empty() {
            return Err(Cause::Unreachable.of("its servers and its password have not been entered at this site"));
        }
        let trust =
            &Arc::new(exclusive_tls_config(&directory.settings.ca_pem).map_err(|why| Cause::Certificate.of(why))?);
        let servers = directory.settings.urls.iter().zip(0..).map(|(url, wait_seconds)| {
            let attempt = async move {
                tokio::time::sleep(Duration::from_secs(wait_seconds)).await;
                match Self::connect(directory, url, Arc::clone(trust), budget).await {
                    Err(trouble) if trouble.code != Cause::AccountRefused => Err(trouble),
                    // A wrong password is not repeated at the other servers: that would lock the service account sooner.
                    settled => Ok(settled),
                }
            };
            attempt.boxed()
        });
        let (settled, _) = select_ok(servers).await?;
        settled
    }

    async fn connect(
        directory: &Directory,
        url: &str,
        trust: Arc<ClientConfig>,
        budget: usize,
    ) -> Result<Self, Trouble> {
        let server = timeout(STEP, dial(url, trust)).await.map_err(|_| Cause::Timeout.of(url))??;
        let (ours, theirs) =
            UnixStream::pair().and_then(|(ours, theirs)| Ok((ours, theirs.into_std()?))).map_err(broken)?;
        let through = LdapConnSettings::new().set_std_stream(StdStream::Unix(theirs));
        let (driver, ldap) = LdapConnAsync::with_settings(through, "ldapi://ours").await.map_err(broken)?;
        let (mut tasks, ended) = (JoinSet::new(), Arc::default());
        tasks.spawn(driver.drive().map(drop).boxed());
        tasks.spawn(pass_on(server, ours, budget, Arc::clone(&ended)).boxed());
        let mut fallback = directory.clone();
        fallback.settings.urls.retain(|other| other != url);
        let mut wire = Self { ldap, ended, _tasks: tasks, fallback, budget };
        let bound = wire.bind_here(&directory.settings.account, Secret::as_text(directory.secret.as_ref())).await?;
        match bound.rc {
            0 => Ok(wire),
            19 | 32 | 34 | 48..=50 | 53 => Err(Cause::AccountRefused.of(said(&bound))),
            code if NOT_SERVING.contains(&code) => Err(Cause::Unavailable.of(format!("{url}: {}", said(&bound)))),
            _ => Err(broken(said(&bound))),
        }
    }

    /// Moves to another server, because this one has answered that it cannot serve.
    async fn fail_over(&mut self, result: &LdapResult) -> Result<(), Trouble> {
        if self.fallback.settings.urls.is_empty() {
            return Err(Cause::Unavailable.of(said(result)));
        }
        *self = Self::open(&self.fallback, self.budget).await?;
        Ok(())
    }

    /// Has a password checked, once.
    pub(super) async fn bind(&mut self, dn: &str, password: &str) -> Result<LdapResult, Trouble> {
        loop {
            let result = self.bind_here(dn, password).await?;
            if !NOT_SERVING.contains(&result.rc) {
                return Ok(result);
            }
            self.fail_over(&result).boxed().await?;
        }
    }

    async fn bind_here(&mut self, dn: &str, password: &str) -> Result<LdapResult, Trouble> {
        // Without either, servers let in a stranger and say "success".
        if dn.is_empty() || password.is_empty() {
            return Err(Cause::AccountRefused.of("name or password is empty"));
        }
        let policy = RawControl { ctype: PASSWORD_POLICY.to_owned(), crit: false, val: None };
        step(&self.ended, self.ldap.with_controls(policy).simple_bind(dn, password).boxed()).await
    }

    /// Hands over every entry that is found. Anything but a whole answer is trouble.
    pub(super) async fn each(
        &mut self,
        search: Search<'_>,
        take: &mut (dyn FnMut(Entry) + Send),
    ) -> Result<(), Trouble> {
        let (scope, filter) = search.filter.map_or((Scope::Base, "(objectClass=*)"), |filter| (Scope::Subtree, filter));
        let attributes: Vec<String> = search.attributes.iter().map(|name| (*name).to_owned()).collect();
        let (mut cookie, mut count) = (Vec::new(), 0);
        loop {
            let paged = self.ldap.with_controls(PagedResults { size: limits::DIRECTORY_PAGE_ENTRIES, cookie });
            let mut page =
                step(&self.ended, paged.streaming_search(search.base, scope, filter, attributes.clone()).boxed())
                    .await?;
            while let Some(found) = step(&self.ended, page.next().boxed()).await? {
                count += 1;
                if count > limits::DIRECTORY_ENTRIES_MAX {
                    return Err(Cause::TooMuch.of(format!("more than {} entries", limits::DIRECTORY_ENTRIES_MAX)));
                }
                if !found.is_ref() && !found.is_intermediate() {
                    take(Entry::of(std::panic::catch_unwind(|| SearchEntry::construct(found)).map_err(|_| no_ldap())?));
                }
            }
            let end = page.finish().await;
            match end.rc {
                0 => cookie = std::panic::catch_unwind(|| cookie_of(&end)).map_err(|_| no_ldap())?,
                code if NOT_SERVING.contains(&code) && count == 0 => {
                    self.fail_over(&end).boxed().await?;
                    cookie = Vec::new();
                    continue;
                }
                4 | 11 => return Err(Cause::SizeLimit.of(format!("{count}, then {}", said(&end)))),
                10 | 32 | 34 => return Err(Cause::BaseMissing.of(format!("{}: {}", search.base, said(&end)))),
                _ => return Err(broken(said(&end))),
            }
            if cookie.is_empty() {
                return Ok(());
            }
        }
    }

    /// The same as a list.
    pub(super) async fn all(&mut self, search: Search<'_>) -> Result<Vec<Entry>, Trouble> {
        let mut all = Vec::new();
        self.each(search, &mut |entry| all.push(entry)).boxed().await?;
        Ok(all)
    }
}

fn cookie_of(end: &LdapResult) -> Vec<u8> {
    let paged = end.ctrls.iter().find(|control| matches!(control, Control(Some(ControlType::PagedResults), _)));
    paged.map_or_else(Vec::new, |control| control.1.parse::<PagedResults>().cookie)
}

/// What a server said at the end of an operation.
pub(super) fn said(result: &LdapResult) -> String {
    format!("code {} {}", result.rc, result.text)
}

fn broken(why: impl std::fmt::Display) -> Trouble {
    Cause::Broken.of(why)
}

fn no_ldap() -> Trouble {
    broken("it is no LDAP")
}

async fn step<T>(ended: &OnceLock<Trouble>, work: BoxFuture<'_, ldap3::result::Result<T>>) -> Result<T, Trouble> {
    match timeout(STEP, AssertUnwindSafe(work).catch_unwind()).await {
        Ok(Ok(Ok(done))) => Ok(done),
        Ok(_) => Err(ended.get().cloned().unwrap_or_else(no_ldap)),
        Err(_) => Err(Cause::Timeout.of(format!("silent for {} s", STEP.as_secs()))),
    }
}

/// TLS to one server.
async fn dial(url: &str, trust: Arc<ClientConfig>) -> Result<TlsStream<TcpStream>, Trouble> {
    let at = |cause: Cause, why: &dyn std::fmt::Display| cause.of(format!("{url}: {why}"));
    let place = url::Url::parse(url).map_err(|why| at(Cause::Unreachable, &why))?;
    let (host, is_plain) = (place.host_str().unwrap_or_default().trim_matches(['[', ']']), place.scheme() == "ldap");
    let name = ServerName::try_from(host.to_owned()).map_err(|why| at(Cause::Unreachable, &why))?;
    let port = place.port().unwrap_or(if is_plain { 389 } else { 636 });
    let mut tcp = holdfast_base::dial::connect((host, port)).await.map_err(|why| at(Cause::Unreachable, &why))?;
    if is_plain {
        tcp.write_all(START_TLS).await.map_err(broken)?;
        let answer = answer(&mut tcp, &mut (64 << 10)).await.unwrap_or_default();
        let result = part(&answer).and_then(|(message, _)| part(part(message)?.1));
        if !result.is_some_and(|(result, _)| result.starts_with(b"\x0a\x01\x00")) {
            return Err(at(Cause::NoTls, &"StartTLS is refused"));
        }
    }
    TlsConnector::from(trust).connect(name, tcp).await.map_err(|why| {
        let failure = HandshakeFailure::of(&why);
        match failure.kind {
            FailureKind::Certificate => at(Cause::Certificate, &failure),
            FailureKind::Refused if is_plain || port != 389 => at(Cause::TlsHandshake, &failure),
            FailureKind::Refused | FailureKind::NotTls => at(Cause::NoTls, &failure),
        }
    })
}

async fn pass_on(
    server: TlsStream<TcpStream>,
    mut library: UnixStream,
    mut budget: usize,
    ended: Arc<OnceLock<Trouble>>,
) {
    let ((from_server, mut to_server), (mut requests, mut answers)) = (tokio::io::split(server), library.split());
    let mut from_server = BufReader::new(from_server);
    let measured = async {
        loop {
            match answer(&mut from_server, &mut budget).await {
                Ok(one) if answers.write_all(&one).await.is_ok() => {}
                Ok(_) => return,
                Err(trouble) => return drop(ended.set(trouble)),
            }
        }
    };
    tokio::select! {
        () = measured => {}
        _ = tokio::io::copy(&mut requests, &mut to_server) => {}
    }
}

/// The next answer, if the budget has room for it.
async fn answer(from: &mut (dyn AsyncRead + Unpin + Send), budget: &mut usize) -> Result<Vec<u8>, Trouble> {
    let cut = |_| broken("the connection has ended");
    let room = limits::DIRECTORY_ANSWER_BYTES_MAX.min(*budget);
    let too_much = || Cause::TooMuch.of("its answers are too long");
    let mut bytes = vec![0; 2];
    from.read_exact(&mut bytes).await.map_err(cut)?;
    bytes.resize(2 + usize::from(bytes[1].saturating_sub(0x80)), 0);
    from.read_exact(&mut bytes[2..]).await.map_err(cut)?;
    let (start, length) = head(&bytes).filter(|_| bytes[0] == 0x30).ok_or_else(no_ldap)?;
    if length > room {
        return Err(too_much());
    }
    bytes.resize(start + length, 0);
    from.read_exact(&mut bytes[start..]).await.map_err(cut)?;
    let cost = length + PART_BYTES * count(&bytes, limits::DIRECTORY_ANSWER_DEPTH_MAX).ok_or_else(no_ldap)?;
    if cost > room {
        return Err(too_much());
    }
    *budget -= cost;
    Ok(bytes)
}

/// Where the content of a part begins, and how long it is (BER as in RFC 4511, 5.1).
fn head(bytes: &[u8]) -> Option<(usize, usize)> {
    match *bytes {
        [tag, ..] if tag & 0x1f == 0x1f => None,
        [_, short @ ..=0x7f, ..] => Some((2, short.into())),
        [_, long @ 0x81..=0x84, ..] => {
            let digits = bytes.get(2..2 + usize::from(long - 0x80))?;
            Some((2 + digits.len(), digits.iter().fold(0, |length, digit| length << 8 | usize::from(*digit))))
        }
        _ => None,
    }
}

/// The content of the first part, and what follows it.
pub(super) fn part(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (start, length) = head(bytes)?;
    bytes[start..].split_at_checked(length)
}

/// How many parts there are, if they are well formed and not too deep.
fn count(mut bytes: &[u8], depth: usize) -> Option<usize> {
    let mut parts = 0;
    while let Some(tag) = bytes.first() {
        let (content, rest) = part(bytes)?;
        parts += 1 + if tag & 0x20 == 0 { 0 } else { count(content, depth.checked_sub(1)?)? };
        bytes = rest;
    }
    Some(parts)
}
