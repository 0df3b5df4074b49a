//! A bucket of an S3-compatible store, by opendal's service. One endpoint, the given keys and nothing else: must
//! never look for keys, regions or endpoints anywhere, neither in files nor in the environment nor on the network. Nor may it
//! follow a listing that never ends.

mod address;
mod versions;

use std::fmt;
use std::time::Duration;

use futures_util::TryStreamExt;
use opendal::layers::RetryLayer;
use opendal::options::{DeleteOptions, ListOptions};
use opendal::{EntryMode, HttpTransport, HttpTransporter, OperationContext, Operator, services};
use tokio::sync::OnceCell;
use tokio::time::timeout;

use super::fault::{Fault, Patience};
use super::http::{Dialect, HttpClient};
use super::{Stored, TargetError, stored};
use crate::limits::{BACKUP_RETRY_FIRST_MS, BACKUP_TEST_TIMEOUT_SECONDS};
use address::{Candidates, Style, VirtualHost, protect_host};
pub(super) use versions::BucketVersions;
pub use versions::{HiddenFiles, VersionChoice};

/// Where a bucket is, and who we are there.
#[derive(Clone, Default)]
pub struct S3Settings {
    /// The store's URL, `https://` or `http://`. Its host may be the bucket's virtual host, `BUCKET.store.example`.
    pub endpoint: String,
    /// The bucket. It has to be there.
    pub bucket: String,
    /// The region; empty for stores without regions.
    pub region: String,
    /// A folder within the bucket; empty: the bucket itself.
    pub prefix: String,
    /// The access key's id.
    pub access_key: String,
    /// The access key's secret.
    pub secret: String,
    /// Certificates (PEM) of an authority that is trusted for this store beside those that the machine trusts; may be empty.
    pub ca_pem: String,
    /// How long it is waited for.
    pub patience: Patience,
}

impl fmt::Debug for S3Settings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { endpoint, bucket, prefix, .. } = self;
        write!(f, "S3Settings({endpoint}, {bucket}/{prefix})")
    }
}

/// The bucket in one style of address.
#[derive(Clone)]
struct Endpoint {
    /// opendal's view of it.
    operator: Operator,
    /// The same with the first form of listings, the only one that old stores know.
    with_old_lists: Operator,
}

impl Endpoint {
    fn new(
        builder: impl Fn() -> services::S3,
        transport: impl HttpTransport + Clone,
        patience: &Patience,
    ) -> Result<Self, TargetError> {
        Ok(Self {
            with_old_lists: remote(builder().disable_list_objects_v2(), transport.clone(), patience)?,
            operator: remote(builder(), transport, patience)?,
        })
    }

    /// Whether it has files. An error also if a listed file is not there: the store then takes the bucket in the path for a folder.
    async fn has_files(&self) -> opendal::Result<bool> {
        let mut lister =
            self.operator.lister_options("/", ListOptions { recursive: true, ..Default::default() }).await?;
        while let Some(entry) = lister.try_next().await? {
            if entry.metadata().mode() == EntryMode::FILE {
                return self.operator.stat(entry.path()).await.map(|_| true);
            }
        }
        Ok(false)
    }
}

/// The bucket.
pub(super) struct Bucket {
    /// In path style. It is used unless another style is detected.
    written: Endpoint,
    /// If the host begins with the bucket's name.
    candidates: Option<Candidates>,
    style: OnceCell<Style>,
    place: String,
    /// For one page of a listing, with all tries.
    page_time: Duration,
    /// For a look at versions that nobody asked for: a store that does not know them may list for ever.
    pub(super) lookup_time: Duration,
    shown: String,
}

impl fmt::Debug for Bucket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.shown)
    }
}

impl Bucket {
    /// The bucket, ready to be asked. Nothing is sent yet.
    pub(super) fn new(settings: &S3Settings) -> Result<Self, TargetError> {
        let endpoint = settings.endpoint.trim_end_matches('/');
        if settings.bucket.is_empty() {
            return Err(TargetError::BadSettings("the bucket has no name".to_owned()));
        }
        if settings.access_key.is_empty() || settings.secret.is_empty() {
            return Err(TargetError::BadSettings("an access key has an id and a secret".to_owned()));
        }
        let client = HttpClient::new(endpoint, &settings.ca_pem, Dialect::S3, settings.patience.clone())?;
        // Stores without regions take any, and most documents say this one.
        let region = if settings.region.is_empty() { "us-east-1" } else { &settings.region };
        let builder = |url: &str| {
            services::S3::default()
                .endpoint(url)
                .bucket(&settings.bucket)
                .region(region)
                .root(&format!("/{}", settings.prefix.trim_matches('/')))
                .access_key_id(&settings.access_key)
                .secret_access_key(&settings.secret)
                .disable_config_load()
                .disable_ec2_metadata()
        };
        let (patience, protected) = (&settings.patience, protect_host(endpoint, &settings.bucket));
        let written = Endpoint::new(|| builder(&protected), client.clone(), patience)?;
        let candidates = endpoint.contains(&format!("//{}.", settings.bucket)).then(|| {
            let host = VirtualHost { client: client.clone(), bucket: settings.bucket.clone() };
            Candidates {
                path: (protected != endpoint).then(|| written.clone()),
                virtual_hosted: Endpoint::new(|| builder(endpoint).enable_virtual_host_style(), host, patience).ok(),
                parent_path: Endpoint::new(|| builder(endpoint), client.clone(), patience).ok(),
            }
        });
        // Beside the time for each try there are the pauses between them.
        let tries = u32::try_from(settings.patience.retries).unwrap_or(u32::MAX).saturating_add(2).saturating_mul(3);
        Ok(Self {
            place: client.place(),
            written,
            candidates,
            style: OnceCell::new(),
            lookup_time: Duration::from_secs(BACKUP_TEST_TIMEOUT_SECONDS),
            page_time: settings.patience.timeout.saturating_mul(tries),
            shown: format!("{settings:?}"),
        })
    }

    /// The bucket in the style that its server understands.
    async fn endpoint(&self) -> &Endpoint {
        let Some(candidates) = &self.candidates else { return &self.written };
        let style = self.style.get_or_try_init(|| async { candidates.detect(self.page_time).await.ok_or(()) }).await;
        style.ok().and_then(|style| candidates.get(*style)).unwrap_or(&self.written)
    }

    pub(super) async fn operator(&self) -> &Operator {
        &self.endpoint().await.operator
    }

    /// All files under a folder, at any depth.
    pub(super) async fn list(&self, prefix: &str) -> opendal::Result<Vec<Stored>> {
        let endpoint = self.endpoint().await;
        if let Some(found) = self.pages(&endpoint.operator, prefix).await? {
            return Ok(found);
        }
        // A store that knows only the first form of listings answers the second without the token that leads on: opendal would
        // begin anew for ever.
        let found = self.pages(&endpoint.with_old_lists, prefix).await?;
        found.ok_or_else(|| self.odd("its listing begins anew instead of going on"))
    }

    fn odd(&self, said: &str) -> opendal::Error {
        Fault::Odd { place: self.place.clone(), said: said.to_owned() }.into_opendal()
    }

    /// The files of all pages of a listing; `None` when it begins anew.
    async fn pages(&self, operator: &Operator, prefix: &str) -> opendal::Result<Option<Vec<Stored>>> {
        let options = ListOptions { recursive: true, ..Default::default() };
        let mut lister = operator.lister_options(&format!("{prefix}/"), options).await?;
        let (mut found, mut first, mut last, mut repeated) = (Vec::new(), None, String::new(), false);
        loop {
            // A store may also give empty pages for ever.
            let next = timeout(self.page_time, lister.try_next()).await;
            let Some(entry) = next.map_err(|_| self.odd("its listing does not end"))?? else { return Ok(Some(found)) };
            let path = entry.path();
            // Some begin a page with the last entry of the one before.
            if path == last {
                if std::mem::replace(&mut repeated, true) {
                    return Ok(None);
                }
                continue;
            }
            if first.as_deref() == Some(path) {
                return Ok(None);
            }
            (repeated, last) = (false, path.to_owned());
            first.get_or_insert_with(|| path.to_owned());
            if entry.metadata().mode() == EntryMode::FILE {
                found.push(stored(path, entry.metadata()));
            }
        }
    }

    /// Tries to remove one version of a file for good. Returns whether the store refused.
    pub(super) async fn protects_version(&self, path: &str, version: String) -> opendal::Result<bool> {
        let options = DeleteOptions { version: Some(version), ..Default::default() };
        match self.operator().await.delete_options(path, options).await {
            Ok(()) => Ok(false),
            Err(error) if matches!(Fault::within(&error), Some(Fault::Refused { status: 400..=499, .. })) => Ok(true),
            Err(error) => Err(error),
        }
    }
}

/// An operator over our own transport, which knows timeouts itself: what is left is to try again.
fn remote(
    builder: impl opendal::Builder,
    client: impl HttpTransport,
    patience: &Patience,
) -> Result<Operator, TargetError> {
    let retrying = RetryLayer::new()
        .with_max_times(patience.retries)
        .with_min_delay(Duration::from_millis(BACKUP_RETRY_FIRST_MS))
        .with_jitter();
    let operator = Operator::new(builder).map_err(|e| TargetError::BadSettings(e.to_string()))?;
    let context = OperationContext::new().with_http_transport(HttpTransporter::new(client));
    Ok(operator.with_context(context).layer(retrying))
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead as _, BufReader, Write as _};
    use std::net::TcpListener;

    use super::*;

    const EMPTY: u64 = 3;

    /// The size of `manifests/one` is `as_written` for the full host, and else 1. With 0 it answers like a virtual host, and with
    /// `EMPTY` like SeaweedFS for a new repository in a bucket that has a folder of its own name.
    fn serve(listener: &TcpListener, as_written: u64) {
        for mut stream in listener.incoming().flatten() {
            let head = Vec::from_iter(
                BufReader::new(&stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty()),
            );
            let size = if head.iter().any(|line| line.starts_with("host: 127.127.")) { as_written } else { 1 };
            let list = format!(
                "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>manifests/one</Key><Size>{size}</Size>\
                 <LastModified>2027-01-01T00:00:00.000Z</LastModified></Contents></ListBucketResult>"
            );
            let (status, body) = match (size, as_written) {
                (0, _) => (404, "<Error><Code>NoSuchKey</Code></Error>"),
                (EMPTY, _) => (200, ""),
                (_, EMPTY) => (200, "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>"),
                _ => (200, &*list),
            };
            let body = if head[0].starts_with("HEAD") { "" } else { body };
            write!(stream, "HTTP/1.1 {status} -\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}", body.len())
                .unwrap();
        }
    }

    #[tokio::test]
    async fn the_host_of_either_release_is_found() {
        for (as_written, found) in [(2, Some(2)), (0, Some(1)), (EMPTY, None)] {
            // This host begins with the bucket's name.
            let listener = TcpListener::bind("127.127.0.1:0").unwrap();
            let address = listener.local_addr().unwrap();
            std::thread::spawn(move || serve(&listener, as_written));
            let settings = S3Settings {
                endpoint: format!("http://{address}"),
                bucket: "127".to_owned(),
                access_key: "key".to_owned(),
                secret: "secret".to_owned(),
                patience: Patience { retries: 0, ..Patience::default() },
                ..S3Settings::default()
            };
            assert_eq!(
                Bucket::new(&settings).unwrap().list("manifests").await.unwrap().first().map(|file| file.size),
                found
            );
        }
    }

    /// Answers the listing at `/` with `root`, and every other request with `other`.
    fn serve_root(listener: &TcpListener, root: (u16, &str), other: (u16, &str)) {
        for mut stream in listener.incoming().flatten() {
            let head = Vec::from_iter(
                BufReader::new(&stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty()),
            );
            let (status, body) = if head[0].starts_with("GET /?") { root } else { other };
            write!(stream, "HTTP/1.1 {status} -\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}", body.len())
                .unwrap();
        }
    }

    #[tokio::test]
    async fn a_virtual_host_is_used_only_with_proof() {
        let own = (200, "<ListBucketResult><Name>127</Name><IsTruncated>false</IsTruncated></ListBucketResult>");
        let foreign = (200, "<ListBucketResult><Name>other</Name><IsTruncated>false</IsTruncated></ListBucketResult>");
        let buckets = (200, "<ListAllMyBucketsResult><Bucket><Name>127</Name></Bucket></ListAllMyBucketsResult>");
        let denied = (403, "<Error><Code>AccessDenied</Code></Error>");
        let no_paths = (403, "<Error><Code>SecondLevelDomainForbidden</Code></Error>");
        for (root, other, style) in [
            (own, denied, Some(Style::VirtualHosted)),
            (denied, no_paths, Some(Style::VirtualHosted)),
            (foreign, denied, None),
            (buckets, denied, None),
            (buckets, own, Some(Style::Path)),
        ] {
            let listener = TcpListener::bind("127.127.0.1:0").unwrap();
            let settings = S3Settings {
                endpoint: format!("http://{}", listener.local_addr().unwrap()),
                bucket: "127".to_owned(),
                access_key: "key".to_owned(),
                secret: "secret".to_owned(),
                ..S3Settings::default()
            };
            std::thread::spawn(move || serve_root(&listener, root, other));
            let bucket = Bucket::new(&settings).unwrap();
            bucket.endpoint().await;
            assert_eq!(bucket.style.get().copied(), style, "{root:?} {other:?}");
        }
    }

    #[test]
    fn a_host_that_begins_with_the_bucket_keeps_its_name() {
        let protected = protect_host("http://backup.example.lan:9000", "backup");
        assert!(!protected.contains("//backup."), "{protected}");
        assert_eq!(url::Url::parse(&protected).unwrap().as_str(), "http://backup.example.lan:9000/");
        for endpoint in
            ["https://store.example.lan", "https://backup.s3.example.lan", "https://backup.oss-cn.example.lan"]
        {
            assert_eq!(protect_host(endpoint, "backup"), endpoint);
        }
    }
}
