//! Logging: daily files in the data directory and text on standard error, with a level that can change at run time.
//! Must never slow a write (lines go through a bounded, lossy queue) nor contain a secret.

use std::fs::{DirBuilder, set_permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use tracing_appender::non_blocking::{NonBlocking, NonBlockingBuilder, WorkerGuard};
use tracing_appender::rolling::{RollingFileAppender, Rotation};
use tracing_subscriber::filter::LevelFilter;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::registry::LookupSpan;
use tracing_subscriber::{EnvFilter, Layer, Registry};

use super::durable_file::DIR_MODE;
use super::log_ring::LogRing;
use crate::limits::{LOG_FILES_MAX_DEFAULT, LOG_FILTER_BYTES_MAX, LOG_LINES_BUFFERED_MAX};

/// How lines in the files look.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LogFormat {
    /// One readable line per event.
    #[default]
    Text,
    /// One JSON object per line, for a collector.
    Json,
}

/// What to log and where.
#[derive(Clone, Debug)]
pub struct LogOptions {
    /// Directory of the files; `None`: no files (commands that only print).
    pub dir: Option<PathBuf>,
    /// Form of the lines in the files.
    pub format: LogFormat,
    /// Filter directive: `info`, or `info,holdfast::oplog=debug`.
    pub filter: String,
    /// Daily files kept.
    pub files_max: usize,
    /// Whether text also goes to standard error.
    pub stderr: bool,
    /// Where the latest lines are kept for people who see no files; `None`: nowhere.
    pub ring: Option<LogRing>,
}

impl Default for LogOptions {
    fn default() -> Self {
        LogOptions {
            dir: None,
            format: LogFormat::Text,
            filter: "info".to_owned(),
            files_max: LOG_FILES_MAX_DEFAULT,
            stderr: true,
            ring: None,
        }
    }
}

impl LogOptions {}

/// Why logging could not be set up or changed.
#[derive(Debug, thiserror::Error)]
pub enum LoggingError {
    /// The filter directive is not valid.
    #[error(
        "{filter:?} is not a log filter: {reason}. Write a level (error, warn, info, debug, trace) or directives such as \
         info,holdfast::oplog=debug"
    )]
    Filter {
        /// What was given.
        filter: String,
        /// What is wrong with it.
        reason: String,
    },
    /// The log directory cannot be used.
    #[error("cannot write logs to {}: {source}; check that this user owns it", path.display())]
    Directory {
        /// The directory.
        path: PathBuf,
        /// What the system said.
        source: io::Error,
    },
    /// Logging is set up already in this process.
    #[error("logging is already set up in this process")]
    AlreadySet,
}

/// Keeps the writer thread alive: hold it until the process ends, then the last lines are flushed.
#[derive(Debug)]
pub struct LogGuard {
    _files: Option<WorkerGuard>,
    _stderr: Option<WorkerGuard>,
}

/// Checks a filter directive.
pub(crate) fn parse_filter(filter: &str) -> Result<EnvFilter, LoggingError> {
    let error = |reason: String| LoggingError::Filter { filter: filter.chars().take(80).collect(), reason };
    if filter.len() > LOG_FILTER_BYTES_MAX {
        return Err(error(format!("longer than {LOG_FILTER_BYTES_MAX} bytes")));
    }
    if filter.trim().is_empty() {
        return Err(error("it is empty".to_owned()));
    }
    // The parser takes any word for a module, which would turn the rest of the log off.
    let general = (!has_general_level(filter)).then_some("warn");
    let directives = general.into_iter().chain(filter.split(',').map(str::trim).filter(|one| !one.is_empty()));
    // The Raft engine logs every step and every missed heartbeat; what matters of it is logged by `holdfast::cluster`.
    // The NATS client logs every attempt to connect, and its failures are alarms.
    // The libraries of calls log what any client sends, including its token.
    let silenced = ["openraft", "async_nats", "str0m", "is::", "dimpl", "tungstenite"]
        .into_iter()
        .filter(|name| !filter.contains(name))
        .map(|name| format!("{name}=off"));
    let directives: Vec<String> = directives.flat_map(with_current_targets).chain(silenced).collect();
    EnvFilter::try_new(directives.join(",")).map_err(|reason| error(reason.to_string()))
}

/// The words of a filter that are neither a level nor a known module.
pub(crate) fn unknown_modules(filter: &str) -> impl Iterator<Item = &str> {
    filter.split(',').filter_map(|directive| target_of(directive.trim())).filter(|target| !is_module(target))
}

/// Whether a valid filter sets a level for the whole server, not only for single modules.
pub(crate) fn has_general_level(filter: &str) -> bool {
    let is_general = |directive: &str| is_level(directive) || target_of(directive) == Some("holdfast");
    filter.split(',').map(str::trim).any(is_general)
}

fn is_level(directive: &str) -> bool {
    !directive.is_empty() && directive.parse::<LevelFilter>().is_ok()
}

/// The module that a directive names; `None` for a level or a span alone.
fn target_of(directive: &str) -> Option<&str> {
    directive.split(['=', '[']).next().filter(|target| !target.is_empty() && !is_level(directive))
}

/// Whether a path starts with a crate or a top-level module of this program. Deeper parts are not checked.
fn is_module(target: &str) -> bool {
    let mut parts = target.split("::");
    let (first, second) = (parts.next().unwrap_or_default(), parts.next());
    let is_listed = |list: &str, name: &str| list.split_whitespace().any(|known| known == name);
    match (first, second) {
        ("holdfast", None | Some("")) => true,
        ("holdfast", Some(module)) => {
            is_listed(ROOT_MODULES, module) || TARGETS.iter().any(|(name, _)| *name == module)
        }
        _ => {
            first.strip_prefix("holdfast_").map_or_else(|| is_listed(LIBRARIES, first), |name| is_listed(CRATES, name))
        }
    }
}

/// Modules below `holdfast::` that are not in [`TARGETS`].
const ROOT_MODULES: &str = "cli core limits server version web";
/// The workspace's crates, without `holdfast_`.
const CRATES: &str = "admin api archive assistants backup base bench brokers calls cells cluster compliance core limits media peer replication search services sfu sites store targets transfer virtual_ip";
/// Libraries that a filter may name.
const LIBRARIES: &str = "axum calamine globset h2 hyper hyper_util jiff ldap3 lettre mio opendal opendal_core opendal_layer_retry \
    opendal_service_fs opendal_service_s3 reqsign reqsign_aws_core reqsign_aws_v4 reqsign_core russh russh_sftp rustls self_update sled \
    async_nats dimpl openraft redis str0m tantivy tokio tokio_rustls tokio_tungstenite tokio_util tower tungstenite ureq ureq_proto";

/// Where the log targets below `holdfast::` are in the workspace. Filters name them without their crate.
const TARGETS: &[(&str, &str)] = &[
    ("acts", "holdfast_services::actions"),
    ("address", "holdfast_base::address"),
    ("api", "holdfast_api"),
    ("api::elsewhere", "holdfast_api::peer_forwarding"),
    ("api::overview", "holdfast_admin::overview"),
    ("api::routes", "holdfast_admin::routes"),
    ("appliance", "holdfast::cli::appliance::screens"),
    ("auth", "holdfast_services::auth"),
    ("backup", "holdfast_backup"),
    ("backup::target", "holdfast_targets"),
    ("backup::workers", "holdfast_base::workers"),
    ("bench", "holdfast_bench"),
    ("blobs", "holdfast_base::blobs"),
    ("cluster", "holdfast_cluster"),
    ("config", "holdfast_base::config"),
    ("directory", "holdfast_services::directory"),
    ("figures", "holdfast_admin::statistics"),
    ("files", "holdfast_services::files"),
    ("files::derived", "holdfast_media::derived"),
    ("media", "holdfast_media"),
    ("node", "holdfast_store::node"),
    ("notices", "holdfast_services::notifications"),
    ("oplog", "holdfast_store::oplog"),
    ("ops", "holdfast_base::ops"),
    ("ops::doctor", "holdfast_admin::doctor"),
    ("outgoing", "holdfast_services::outgoing_webhooks"),
    ("outgoing::line", "holdfast_services::outgoing_webhooks::endpoint"),
    ("posted", "holdfast_services::incoming_webhooks"),
    ("projection", "holdfast_store::projection"),
    ("realtime", "holdfast_services::realtime"),
    ("replication", "holdfast_replication"),
    ("replication::invite", "holdfast_peer::invite"),
    ("replication::link", "holdfast_peer::link"),
    ("replication::net", "holdfast_peer::net"),
    ("replication::pki", "holdfast_peer::pki"),
    ("replication::wire", "holdfast_peer::wire"),
    ("search", "holdfast_search"),
    ("syslog", "holdfast_services::syslog"),
    ("tls", "holdfast_base::tls"),
    ("typed", "holdfast_base::input"),
    ("update", "holdfast_admin::update"),
    ("upkeep", "holdfast_admin::maintenance"),
];

/// A directive, and the same one for the targets that its `holdfast::…` names in the workspace's other crates.
fn with_current_targets(directive: &str) -> Vec<String> {
    let mut all = vec![directive.to_owned()];
    let Some(path) = directive.strip_prefix("holdfast::") else { return all };
    let (target, rest) = path.split_at(path.find(['=', '[']).unwrap_or(path.len()));
    for (name, current) in TARGETS {
        if let Some(below) = target.strip_prefix(name).filter(|below| below.is_empty() || below.starts_with("::")) {
            all.push(format!("{current}{below}{rest}"));
        } else if name.strip_prefix(target).is_some_and(|below| below.starts_with("::")) {
            all.push(format!("{current}{rest}"));
        }
    }
    all
}

/// Sets up logging for the whole process. Once: a second call is refused.
pub fn install(options: &LogOptions) -> Result<LogGuard, LoggingError> {
    let (subscriber, guard) = build(options)?;
    tracing::subscriber::set_global_default(subscriber).map_err(|_| LoggingError::AlreadySet)?;
    Ok(guard)
}

type Built = (Box<dyn tracing::Subscriber + Send + Sync>, LogGuard);

fn build(options: &LogOptions) -> Result<Built, LoggingError> {
    let filter = parse_filter(&options.filter)?;
    let (files, guard) = match &options.dir {
        Some(dir) => {
            let (writer, guard) = file_writer(dir, options.files_max)?;
            (Some(file_layer(writer, options.format)), Some(guard))
        }
        None => (None, None),
    };
    // Whoever reads it may hang, too, as when it goes to the disk that does not answer.
    let (stderr, stderr_guard) = options.stderr.then(|| queued(io::stderr(), "log-stderr")).unzip();
    let stderr = stderr.map(|writer| {
        let ansi = io::IsTerminal::is_terminal(&io::stderr());
        tracing_subscriber::fmt::layer().with_writer(writer).with_ansi(ansi).with_target(false)
    });
    let subscriber = Registry::default().with(filter).with(files).with(stderr).with(options.ring.clone());
    Ok((Box::new(subscriber), LogGuard { _files: guard, _stderr: stderr_guard }))
}

fn file_writer(dir: &Path, files_max: usize) -> Result<(NonBlocking, WorkerGuard), LoggingError> {
    let error = |source: io::Error| LoggingError::Directory { path: dir.to_owned(), source };
    DirBuilder::new().recursive(true).mode(DIR_MODE).create(dir).map_err(error)?;
    // The appender makes its files with the umask's mode; the directory is what keeps others out.
    set_permissions(dir, std::fs::Permissions::from_mode(DIR_MODE)).map_err(error)?;
    let appender = RollingFileAppender::builder()
        .rotation(Rotation::DAILY)
        .filename_prefix("holdfast")
        .filename_suffix("log")
        .max_log_files(files_max.max(1))
        .build(dir)
        .map_err(|source| error(io::Error::other(source.to_string())))?;
    Ok(queued(appender, "log-writer"))
}

/// A writer that nobody waits for.
fn queued(writer: impl io::Write + Send + 'static, thread: &str) -> (NonBlocking, WorkerGuard) {
    let builder = NonBlockingBuilder::default().buffered_lines_limit(LOG_LINES_BUFFERED_MAX).lossy(true);
    builder.thread_name(thread).finish(writer)
}

fn file_layer<S>(writer: NonBlocking, format: LogFormat) -> Box<dyn Layer<S> + Send + Sync>
where
    S: tracing::Subscriber + for<'span> LookupSpan<'span>,
{
    let layer = tracing_subscriber::fmt::layer().with_writer(writer).with_ansi(false);
    match format {
        LogFormat::Text => layer.boxed(),
        LogFormat::Json => layer.json().flatten_event(true).boxed(),
    }
}

#[cfg(test)]
mod tests {
    use super::super::durable_file::mode_of;
    use super::*;

    fn written(dir: &Path) -> String {
        std::fs::read_dir(dir).unwrap().map(|entry| std::fs::read_to_string(entry.unwrap().path()).unwrap()).collect()
    }

    fn quiet(dir: &Path, format: LogFormat) -> LogOptions {
        LogOptions { dir: Some(dir.to_owned()), format, stderr: false, ..LogOptions::default() }
    }

    #[test]
    fn json_lines_parse_and_have_the_level_asked_for() {
        let dir = tempfile::tempdir().unwrap();
        let logs = dir.path().join("logs");
        let options = LogOptions { filter: "debug".to_owned(), ..quiet(&logs, LogFormat::Json) };
        let (subscriber, guard) = build(&options).unwrap();
        tracing::subscriber::with_default(subscriber, || {
            tracing::trace!("not asked for");
            tracing::debug!(user = "李雷", "one");
            tracing::info!("two");
        });
        drop(guard);
        let text = written(&logs);
        let lines: Vec<serde_json::Value> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        let messages: Vec<&str> = lines.iter().map(|line| line["message"].as_str().unwrap()).collect();
        assert_eq!(messages, ["one", "two"]);
        assert_eq!(lines[0]["user"], "李雷");
        assert_eq!(mode_of(&logs).unwrap(), DIR_MODE);
    }

    #[test]
    fn the_lines_in_memory_are_those_of_the_files() {
        let dir = tempfile::tempdir().unwrap();
        let ring = LogRing::default();
        let options = LogOptions { ring: Some(ring.clone()), ..quiet(dir.path(), LogFormat::Text) };
        let (subscriber, guard) = build(&options).unwrap();
        tracing::subscriber::with_default(subscriber, || {
            tracing::debug!("not asked for");
            tracing::info!("written");
        });
        drop(guard);
        let kept = ring.find(&super::super::log_ring::LogWanted::ALL).lines;
        assert_eq!((kept.len(), &*kept[0].message), (1, "written"));
        assert_eq!(written(dir.path()).lines().count(), 1);
    }

    #[test]
    fn text_lines_carry_level_target_and_fields() {
        let dir = tempfile::tempdir().unwrap();
        let (subscriber, guard) = build(&quiet(dir.path(), LogFormat::Text)).unwrap();
        tracing::subscriber::with_default(subscriber, || tracing::warn!(free_bytes = 7, "disk is nearly full"));
        drop(guard);
        let text = written(dir.path());
        assert!(
            text.contains("WARN") && text.contains("disk is nearly full") && text.contains("free_bytes=7"),
            "{text}"
        );
        assert!(!text.contains('\u{1b}'), "no terminal colours in a file");
    }

    #[test]
    fn bad_filters_are_refused_with_an_example() {
        for filter in ["", "   ", "info,holdfast=shouting", &"a".repeat(LOG_FILTER_BYTES_MAX + 1)] {
            let error = parse_filter(filter).unwrap_err();
            assert!(error.to_string().contains("info,holdfast::oplog=debug"), "{error}");
            assert!(error.to_string().len() < 400);
        }
        parse_filter("info,holdfast::oplog=debug").unwrap();
    }

    #[test]
    fn an_unusable_directory_is_named() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("file");
        std::fs::write(&file, "").unwrap();
        let error = build(&quiet(&file, LogFormat::Text)).map(|_| ()).unwrap_err();
        assert!(error.to_string().contains(file.to_str().unwrap()), "{error}");
    }

    #[test]
    fn a_documented_filter_selects_its_module_in_any_crate() {
        use tracing::Level;
        use tracing_subscriber::layer::SubscriberExt as _;
        let filter =
            parse_filter("warn,holdfast::oplog=debug,holdfast::backup=info,holdfast::acts::import=trace").unwrap();
        tracing::subscriber::with_default(tracing_subscriber::registry().with(filter), || {
            assert!(tracing::enabled!(target: "holdfast_store::oplog::writer", Level::DEBUG));
            assert!(!tracing::enabled!(target: "holdfast_store::projection", Level::INFO));
            assert!(tracing::enabled!(target: "holdfast_targets::sftp", Level::INFO));
            assert!(tracing::enabled!(target: "holdfast_services::actions::import", Level::TRACE));
            assert!(!tracing::enabled!(target: "holdfast_services::actions::messages", Level::INFO));
        });
    }

    #[test]
    fn unknown_levels_and_modules_are_named() {
        for (filter, named) in [
            ("warning", "warning"),
            ("info,verbose", "verbose"),
            ("info,holdfast::replicaton=debug", "holdfast::replicaton"),
            ("info,replication=debug", "replication"),
            ("holdfast_stor::oplog=debug", "holdfast_stor::oplog"),
            ("info;debug", "info;debug"),
            ("info=debug", "info"),
        ] {
            assert_eq!(Vec::from_iter(unknown_modules(filter)), [named]);
        }
        for member in include_str!("../../../Cargo.toml").lines().filter_map(|line| line.strip_prefix("    \"src/")) {
            assert!(is_module(&format!("holdfast_{}", member.trim_end_matches("\",").replace('-', "_"))), "{member}");
        }
        tracing::subscriber::with_default(
            tracing_subscriber::registry().with(parse_filter("warning").unwrap()),
            || {
                assert!(tracing::enabled!(target: "holdfast_backup", tracing::Level::WARN));
            },
        );
        for filter in
            ["WARN", "off", "holdfast=debug", "info,holdfast::server", "debug,rustls=off,", "info,[request]=debug"]
        {
            parse_filter(filter).unwrap();
            assert_eq!(unknown_modules(filter).next(), None);
        }
        for (name, current) in TARGETS {
            assert_eq!(unknown_modules(&format!("holdfast::{name}=debug,{current}=debug")).next(), None);
        }
    }

    #[test]
    fn blanks_between_directives_do_not_count() {
        let filter = parse_filter("holdfast::api=error, info").unwrap();
        tracing::subscriber::with_default(tracing_subscriber::registry().with(filter), || {
            assert!(tracing::enabled!(target: "holdfast_backup", tracing::Level::INFO));
        });
    }
}
