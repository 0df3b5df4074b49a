//! A folder on a WebDAV server, by a small client of our own: six methods of HTTP, and listings in every form that the standard
//! allows. A file grows under `.unfinished/` and is moved to its name when its length is right.
//!
//! Must never `PUT` to a file's own name: a broken upload would stand there in part.

mod listing;
mod read;
mod upload;

use std::collections::{HashSet, VecDeque};
use std::fmt;

use crate::is_safe_path;
use bytes::Bytes;
use hyper::body::Incoming;
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, HeaderValue};
use hyper::{Method, Request, Response, StatusCode};
use parking_lot::Mutex;
use tokio::runtime::Handle;

use listing::Told;
pub(super) use read::WebdavRead;

use super::fault::{Fault, Patience};
use super::http::{Dialect, HttpClient};
use super::walk::files_under;
use super::{Stored, TargetError, own_runtime};
use crate::limits::{BACKUP_HTTP_ERROR_BYTES_MAX, BACKUP_RETRY_FIRST_MS, BACKUP_WORKERS_MAX};

/// Bytes of a listing of one folder: half a million files. It stops a server that never ends from taking memory.
const LISTING_BYTES_MAX: usize = 256 << 20;

/// What is asked of each file and folder.
const WANTED: &str = "<?xml version=\"1.0\" encoding=\"utf-8\"?><D:propfind xmlns:D=\"DAV:\"><D:prop><D:resourcetype/>\
                      <D:getcontentlength/><D:getlastmodified/></D:prop></D:propfind>";

/// Where a folder on a WebDAV server is, and who we are there.
#[derive(Clone, Default)]
pub struct WebdavSettings {
    /// The folder's URL, `https://` or `http://`. The folder is made if its parent is there.
    pub url: String,
    /// The user; empty: nobody.
    pub user: String,
    /// The password.
    pub password: String,
    /// Certificates (PEM) of an authority that is trusted for this server beside those that the machine trusts; may be empty.
    pub ca_pem: String,
    /// How long it is waited for.
    pub patience: Patience,
}

impl fmt::Debug for WebdavSettings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "WebdavSettings({})", self.url)
    }
}

/// The folder.
pub(super) struct Webdav {
    client: HttpClient,
    /// Of the folder, without a slash at its end.
    url: String,
    authorization: Option<HeaderValue>,
    patience: Patience,
    runtime: Handle,
    /// Folders that were there since we began.
    known: Mutex<HashSet<String>>,
}

/// The body of a small request.
type Small = VecDeque<Bytes>;

impl Webdav {
    /// The folder, ready to be asked. Nothing is sent yet.
    pub(super) fn new(settings: &WebdavSettings) -> Result<Self, TargetError> {
        // As a browser would send it: people type blanks and characters of every script.
        let url = url::Url::parse(settings.url.trim()).map_or_else(|_| settings.url.clone(), String::from);
        let url = url.trim_end_matches('/').to_owned();
        let client = HttpClient::new(&url, &settings.ca_pem, Dialect::Webdav, settings.patience.clone())?;
        let authorization = match settings.user.as_str() {
            "" => None,
            user => Some(basic(user, &settings.password)?),
        };
        let (patience, runtime, known) = (settings.patience.clone(), own_runtime(), Mutex::default());
        Ok(Self { client, url, authorization, patience, runtime, known })
    }

    /// A request about `path` below the folder; a folder's ends with a slash, and the folder's own is empty.
    fn request<B>(&self, method: &'static str, path: &str, body: B) -> Request<B> {
        let mut request = Request::new(body);
        *request.method_mut() = Method::from_bytes(method.as_bytes()).unwrap_or_default();
        // Both parts were read as a URL, or made by us.
        *request.uri_mut() = format!("{}/{path}", self.url).parse().unwrap_or_default();
        if let Some(authorization) = &self.authorization {
            request.headers_mut().insert(AUTHORIZATION, authorization.clone());
        }
        request
    }

    /// Sends a small request.
    async fn once(&self, request: Request<Small>) -> Result<Response<Incoming>, Fault> {
        let response = self.client.exchange(request).await?;
        self.client.accept(response).await
    }

    /// Does something, and does it again when what ended it may pass.
    async fn until_it_passes<T>(&self, mut work: impl AsyncFnMut() -> Result<T, Fault>) -> Result<T, Fault> {
        let (mut pause, mut left) = (BACKUP_RETRY_FIRST_MS, self.patience.retries);
        loop {
            let done = work().await;
            let may_pass = match &done {
                Ok(_) => return done,
                Err(Fault::Refused { status, .. }) => matches!(status, 423 | 429 | 500 | 502..=504),
                Err(other) => other.is_passing(),
            };
            if !may_pass || left == 0 {
                return done;
            }
            left -= 1;
            if !self.patience.pause(pause).await {
                return done;
            }
            pause *= 2;
        }
    }

    /// Sends a small request until it is answered, and reads the answer to its end, so that the connection can be used again.
    async fn ask(&self, request: impl Fn() -> Request<Small>, bytes_max: usize) -> Result<(StatusCode, Bytes), Fault> {
        self.until_it_passes(async || {
            let response = self.once(request()).await?;
            let status = response.status();
            Ok((status, self.client.read_up_to(response.into_body(), bytes_max).await?))
        })
        .await
    }

    /// What the server says of a file or folder; `depth` 1: and of all that lies in it. Nothing: it is not there.
    async fn look(&self, path: &str, depth: &'static str) -> Result<Vec<Told>, Fault> {
        let request = || {
            let mut request = self.request("PROPFIND", path, Small::from([Bytes::from_static(WANTED.as_bytes())]));
            request.headers_mut().insert("depth", HeaderValue::from_static(depth));
            request.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static("application/xml; charset=utf-8"));
            request
        };
        let body = match self.ask(request, LISTING_BYTES_MAX).await {
            Ok((_, body)) => body,
            Err(Fault::Refused { status: 404 | 410, .. }) => return Ok(Vec::new()),
            Err(fault) => return Err(fault),
        };
        listing::read(&String::from_utf8_lossy(&body)).map_err(|why| self.odd(format!("no listing of WebDAV: {why}")))
    }

    fn odd(&self, said: String) -> Fault {
        Fault::Odd { place: self.client.place(), said }
    }

    /// The length of a file in bytes.
    async fn length(&self, path: &str) -> Result<Option<u64>, Fault> {
        let found = self.look(path, "0").await?.into_iter().next();
        Ok(found.filter(|told| !told.is_folder).map(|told| told.size))
    }

    /// The same, for whoever may wait.
    pub(super) fn size(&self, path: &str) -> Result<Option<u64>, TargetError> {
        self.runtime.block_on(self.length(path)).map_err(|fault| fault.into_target("look up", path))
    }

    /// All files under a folder, in no order. Folder by folder: few servers list any depth at once.
    pub(super) fn list(&self, prefix: &str) -> Result<Vec<Stored>, TargetError> {
        let look = |folder| self.folder(folder);
        let listed = self.runtime.block_on(files_under(prefix, BACKUP_WORKERS_MAX, look));
        listed.map_err(|fault| fault.into_target("list", prefix))
    }

    /// The files and the folders in one folder. A folder that is not there is empty.
    async fn folder(&self, folder: String) -> Result<(Vec<Stored>, Vec<String>), Fault> {
        let told = self.look(&format!("{folder}/"), "1").await?;
        let Some(within) = listing::within(&told, &folder) else {
            let other = told.first().map(|told| told.path.join("/")).unwrap_or_default();
            return Err(self.odd(format!("when it is asked for the folder {folder}, it tells of {other}")));
        };
        let (mut files, mut below) = (Vec::new(), Vec::new());
        for (name, told) in within {
            let path = format!("{folder}/{name}");
            if !is_safe_path(&path) {
                continue; // somebody else's
            }
            if told.is_folder {
                below.push(path);
            } else {
                files.push(Stored { path, size: told.size, stored_ms: told.modified_ms });
            }
        }
        Ok((files, below))
    }

    /// Removes a file, or finds it gone.
    pub(super) fn remove(&self, path: &str) -> Result<(), TargetError> {
        self.runtime.block_on(self.delete(path)).map_err(|fault| fault.into_target("remove", path))
    }

    async fn delete(&self, path: &str) -> Result<(), Fault> {
        let (status, body) =
            match self.ask(|| self.request("DELETE", path, Small::new()), BACKUP_HTTP_ERROR_BYTES_MAX).await {
                Err(Fault::Refused { status: 404 | 410, .. }) => return Ok(()),
                answer => answer?,
            };
        if status != StatusCode::MULTI_STATUS {
            return Ok(());
        }
        // Why it was not removed stands beside its name (RFC 4918, 9.6.1).
        let told = listing::read(&String::from_utf8_lossy(&body)).unwrap_or_default();
        match told.iter().find_map(|told| told.status.filter(|status| *status >= 400)) {
            Some(status) => {
                let (place, said) = (self.client.place(), "it was not removed".to_owned());
                Err(Fault::Refused { place, status, code: String::new(), said })
            }
            None => Ok(()),
        }
    }
}

/// `Authorization` of a user with a password.
fn basic(user: &str, password: &str) -> Result<HeaderValue, TargetError> {
    let encoded = data_encoding::BASE64.encode(format!("{user}:{password}").as_bytes());
    let mut value = HeaderValue::from_str(&format!("Basic {encoded}"))
        .map_err(|_| TargetError::BadSettings("user and password cannot be sent".to_owned()))?;
    value.set_sensitive(true);
    Ok(value)
}

impl fmt::Debug for Webdav {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Webdav({})", self.url)
    }
}
