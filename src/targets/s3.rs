//! A bucket of an S3-compatible store, by opendal's service. Path style, one endpoint, the given keys and nothing else: must
//! never look for keys, regions or endpoints anywhere, neither in files nor in the environment nor on the network. Nor may it
//! follow a listing that never ends.

use std::fmt;
use std::time::Duration;

use futures_util::TryStreamExt;
use opendal::layers::RetryLayer;
use opendal::options::{DeleteOptions, ListOptions};
use opendal::{EntryMode, HttpTransporter, OperationContext, Operator, services};
use tokio::sync::OnceCell;
use tokio::time::timeout;

use super::fault::{Fault, Patience};
use super::http::{Dialect, HttpClient};
use super::{Stored, TargetError, stored};
use crate::limits::BACKUP_RETRY_FIRST_MS;

/// Entries among which the old version of one file is looked for: a store that ignores what is asked may tell of everything.
const VERSIONS_LOOKED_AT_MAX: usize = 10_000;

/// Where a bucket is, and who we are there.
#[derive(Clone, Default)]
pub struct S3Settings {
    /// The store's URL, `https://` or `http://`.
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

/// The bucket at one host.
struct Endpoint {
    /// opendal's view of it.
    operator: Operator,
    /// The same with the first form of listings, the only one that old stores know.
    with_old_lists: Operator,
}

impl Endpoint {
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
    written: Endpoint,
    /// The same server with a `Host` header that lacks the leading `BUCKET.`. Release 0.1.0 sent that one, and 0.2.0 the other.
    parent: Option<Endpoint>,
    uses_parent: OnceCell<bool>,
    place: String,
    /// For one page of a listing, with all tries.
    page_time: Duration,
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
        let at = |url: &str| {
            Ok::<_, TargetError>(Endpoint {
                with_old_lists: remote(builder(url).disable_list_objects_v2(), client.clone(), &settings.patience)?,
                operator: remote(builder(url), client.clone(), &settings.patience)?,
            })
        };
        let protected = protect_host(endpoint, &settings.bucket);
        // Beside the time for each try there are the pauses between them.
        let tries = u32::try_from(settings.patience.retries).unwrap_or(u32::MAX).saturating_add(2).saturating_mul(3);
        Ok(Self {
            place: client.place(),
            written: at(&protected)?,
            parent: (protected != endpoint).then(|| at(endpoint).ok()).flatten(),
            uses_parent: OnceCell::new(),
            page_time: settings.patience.timeout.saturating_mul(tries),
            shown: format!("{settings:?}"),
        })
    }

    /// The host as it is written, unless only its parent has the bucket. While neither answers, the choice stays open.
    async fn endpoint(&self) -> &Endpoint {
        let Some(parent) = &self.parent else { return &self.written };
        let choose = || async {
            let is_virtual = match timeout(self.page_time, self.written.has_files()).await {
                Ok(Ok(_)) => return Ok(false),
                // If the bucket has a folder of its own name, a virtual host answers with that instead of a listing.
                Ok(Err(error)) => error.kind() == opendal::ErrorKind::NotFound || Fault::within(&error).is_none(),
                Err(_) => false,
            };
            match timeout(self.page_time, parent.has_files()).await {
                Ok(Ok(has_files)) if has_files || is_virtual => Ok(true),
                _ => Err(()),
            }
        };
        if self.uses_parent.get_or_try_init(choose).await == Ok(&true) { parent } else { &self.written }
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

    /// Tries to remove what a versioned bucket kept of a file in `folder`: whether that was refused; `None` when nothing was kept.
    pub(super) async fn keeps_versions(&self, folder: &str, path: &str) -> Option<bool> {
        let operator = self.operator().await;
        let look = async {
            let all = ListOptions { versions: true, recursive: true, ..Default::default() };
            let mut lister = operator.lister_options(&format!("{folder}/"), all).await.ok()?;
            for _ in 0..VERSIONS_LOOKED_AT_MAX {
                let entry = lister.try_next().await.ok()??;
                if entry.path() == path && !entry.metadata().is_deleted() {
                    return Some(entry.metadata().version()?.to_owned());
                }
            }
            None
        };
        let version = timeout(self.page_time, look).await.ok()??;
        let options = DeleteOptions { version: Some(version), ..Default::default() };
        let removed = operator.delete_options(path, options).await;
        // A failure is no refusal.
        let refused = |error| matches!(Fault::within(error), Some(Fault::Refused { status: 400..=499, .. }));
        Some(removed.as_ref().is_err_and(refused))
    }
}

/// An operator over our own transport, which knows timeouts itself: what is left is to try again.
fn remote(builder: impl opendal::Builder, client: HttpClient, patience: &Patience) -> Result<Operator, TargetError> {
    let retrying = RetryLayer::new()
        .with_max_times(patience.retries)
        .with_min_delay(Duration::from_millis(BACKUP_RETRY_FIRST_MS))
        .with_jitter();
    let operator = Operator::new(builder).map_err(|e| TargetError::BadSettings(e.to_string()))?;
    let context = OperationContext::new().with_http_transport(HttpTransporter::new(client));
    Ok(operator.with_context(context).layer(retrying))
}

/// opendal removes a leading `BUCKET.` from the endpoint's host. That is right for a provider's virtual-hosted address, such as
/// `backup.s3.amazonaws.com`, but not for a store named `backup.example.lan`. Percent-encoding the dot hides it from that step; opendal
/// then parses the URL, which decodes it.
fn protect_host(endpoint: &str, bucket: &str) -> String {
    const PROVIDER_LABELS: [&str; 5] = ["s3", "oss", "cos", "obs", "tos"];
    let Some((scheme, rest)) = endpoint.split_once(&format!("//{bucket}.")) else { return endpoint.to_owned() };
    let label = rest.split(['.', '-', ':']).next().unwrap_or_default();
    if PROVIDER_LABELS.contains(&label) { endpoint.to_owned() } else { format!("{scheme}//{bucket}%2E{rest}") }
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
