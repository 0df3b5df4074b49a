//! The latest lines of the server's own log in memory, for people who see no files: the same lines, by the same filter. Must never
//! hold up whoever writes a line, nor keep a secret.

use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tracing::field::{Field, Visit};
use tracing::{Event, Level};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;
use utoipa::ToSchema;

use super::{redact, request_id};
use crate::clock::now_ms;
use crate::limits::{LOG_RING_BYTES_MAX, LOG_RING_LINE_OVERHEAD_BYTES, LOG_RING_PIECE_LINES, LOG_RING_TEXT_BYTES_MAX};

/// How grave a line is; the gravest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum LogLevel {
    /// Something failed.
    Error,
    /// Somebody should look.
    Warn,
    /// What happens.
    Info,
    /// For whoever looks for a fault.
    Debug,
    /// Every step.
    Trace,
}

impl LogLevel {
    /// All of them, as the configuration names them.
    pub const ALL: [(&'static str, Self); 5] = [
        ("error", Self::Error),
        ("warn", Self::Warn),
        ("info", Self::Info),
        ("debug", Self::Debug),
        ("trace", Self::Trace),
    ];

    /// The level of this name.
    pub fn of(name: &str) -> Option<Self> {
        let name = name.trim();
        Self::ALL.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, level)| *level)
    }
}

impl From<&Level> for LogLevel {
    fn from(level: &Level) -> Self {
        match *level {
            Level::ERROR => Self::Error,
            Level::WARN => Self::Warn,
            Level::INFO => Self::Info,
            Level::DEBUG => Self::Debug,
            Level::TRACE => Self::Trace,
        }
    }
}

/// A line of the server's own log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LogLine {
    /// Its number. They grow without gaps, and over a restart too.
    pub seq: u64,
    /// When it was written, in Unix milliseconds.
    pub at_ms: u64,
    /// How grave it is.
    #[schema(inline)]
    pub level: LogLevel,
    /// The part of the program that wrote it.
    #[schema(value_type = String)]
    pub target: Cow<'static, str>,
    /// What it says.
    pub message: String,
    /// What else belongs to it, by name.
    #[schema(value_type = BTreeMap<String, String>)]
    pub fields: BTreeMap<Cow<'static, str>, String>,
    /// The request during which it was written, as its answer names it; null: during none.
    #[schema(required = true)]
    pub request_id: Option<String>,
}

impl LogLine {
    fn bytes(&self) -> usize {
        let fields: usize = self.fields.iter().map(|(name, text)| name.len() + text.len()).sum();
        LOG_RING_LINE_OVERHEAD_BYTES + self.message.len() + fields
    }
}

impl fmt::Display for LogLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let at = i64::try_from(self.at_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
        let at = at.map(|at| at.strftime("%Y-%m-%dT%H:%M:%S%.3fZ").to_string()).unwrap_or_default();
        let level = LogLevel::ALL.iter().find(|(_, level)| *level == self.level).map_or("", |(name, _)| *name);
        write!(f, "{at} {:5} {}: {}", level.to_uppercase(), self.target, plain(&self.message))?;
        for (name, text) in &self.fields {
            write!(f, " {name}={}", plain(text))?;
        }
        match &self.request_id {
            Some(id) => write!(f, " [request {id}]"),
            None => Ok(()),
        }
    }
}

/// A text on one line that does nothing to a terminal.
fn plain(text: &str) -> Cow<'_, str> {
    if !text.contains(char::is_control) {
        return Cow::Borrowed(text);
    }
    let shown =
        |letter: char| if letter.is_control() { letter.escape_default().to_string() } else { letter.to_string() };
    Cow::Owned(text.chars().map(shown).collect())
}

/// From where on lines are looked for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LogPlace {
    /// The newest ones.
    #[default]
    Newest,
    /// The first ones behind this number: for whoever follows.
    After(u64),
    /// The last ones before this number.
    Before(u64),
}

/// Which lines are wanted.
#[derive(Clone, Debug)]
pub struct LogWanted {
    /// Where.
    pub place: LogPlace,
    /// Of this level or graver.
    pub level: LogLevel,
    /// With this in them somewhere, in lower case.
    pub text: Option<String>,
    /// Of this request.
    pub request_id: Option<String>,
    /// So many at most.
    pub limit: usize,
}

impl LogWanted {
    /// All that are there.
    pub const ALL: Self =
        Self { place: LogPlace::Newest, level: LogLevel::Trace, text: None, request_id: None, limit: usize::MAX };

    fn is(&self, line: &LogLine) -> bool {
        let has = |wanted: &str| {
            let mut texts = [&*line.message, &*line.target].into_iter().chain(line.fields.values().map(String::as_str));
            texts.any(|text| text.to_lowercase().contains(wanted))
        };
        line.level <= self.level
            && self.request_id.as_ref().is_none_or(|id| line.request_id.as_ref() == Some(id))
            && self.text.as_deref().is_none_or(has)
    }
}

/// Lines that were found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogFound {
    /// They, the oldest first.
    pub lines: Vec<Arc<LogLine>>,
    /// The oldest line that is still in memory.
    pub first_seq: u64,
    /// Up to where was looked: whoever follows asks for what comes after it.
    pub last_seq: u64,
}

struct Lines {
    /// The number of the next line.
    next: u64,
    bytes: usize,
    kept: VecDeque<Arc<LogLine>>,
}

impl Lines {
    fn first(&self) -> u64 {
        self.next - self.kept.len() as u64
    }
}

/// The latest lines. Clones share them.
#[derive(Clone)]
pub struct LogRing(Arc<Mutex<Lines>>);

impl fmt::Debug for LogRing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("LogRing")
    }
}

impl Default for LogRing {
    /// An empty one. Numbers begin with the clock in microseconds, so that they go on growing when the server starts again.
    fn default() -> Self {
        let next = now_ms().saturating_mul(1_000).max(1);
        Self(Arc::new(Mutex::new(Lines { next, bytes: 0, kept: VecDeque::new() })))
    }
}

impl LogRing {
    /// Keeps a line; its number is given here.
    fn push(&self, line: LogLine) {
        let bytes = line.bytes();
        let mut lines = self.0.lock();
        let line = Arc::new(LogLine { seq: lines.next, ..line });
        lines.next += 1;
        lines.bytes += bytes;
        lines.kept.push_back(line);
        while lines.bytes > LOG_RING_BYTES_MAX
            && let Some(old) = lines.kept.pop_front()
        {
            lines.bytes -= old.bytes();
        }
    }

    /// The first line that is there, and the number of the next one.
    fn ends(&self) -> (u64, u64) {
        let lines = self.0.lock();
        (lines.first(), lines.next)
    }

    /// The lines with these numbers, as far as they are there.
    fn piece(&self, wanted: Range<u64>) -> Vec<Arc<LogLine>> {
        let lines = self.0.lock();
        let first = lines.first();
        let place = |seq: u64| seq.clamp(first, lines.next).saturating_sub(first) as usize;
        let (from, upto) = (place(wanted.start), place(wanted.end));
        if from < upto { lines.kept.range(from..upto).cloned().collect() } else { Vec::new() }
    }

    /// Looks for lines. May go through all of them.
    pub fn find(&self, wanted: &LogWanted) -> LogFound {
        let (first_seq, next) = self.ends();
        match wanted.place {
            // A number that is not given yet is of another server, or of a clock that was set back.
            LogPlace::After(seq) if seq < next => self.onward((first_seq, seq), wanted),
            LogPlace::Before(seq) => self.back((first_seq, seq.min(next), next - 1), wanted),
            LogPlace::After(_) | LogPlace::Newest => self.back((first_seq, next, next - 1), wanted),
        }
    }

    fn onward(&self, (first_seq, after): (u64, u64), wanted: &LogWanted) -> LogFound {
        let (mut lines, mut last_seq) = (Vec::new(), after);
        loop {
            let piece = self.piece(last_seq + 1..last_seq + 1 + LOG_RING_PIECE_LINES);
            // What was asked for may be gone already.
            let Some(newest) = piece.last().map(|line| line.seq) else {
                let (first, next) = self.ends();
                if last_seq + 1 < first && first < next {
                    last_seq = first - 1;
                    continue;
                }
                return LogFound { lines, first_seq, last_seq };
            };
            for line in piece.into_iter().filter(|line| wanted.is(line)) {
                let seq = line.seq;
                lines.push(line);
                if lines.len() >= wanted.limit {
                    return LogFound { lines, first_seq, last_seq: seq };
                }
            }
            last_seq = newest;
        }
    }

    fn back(&self, (first_seq, before, last_seq): (u64, u64, u64), wanted: &LogWanted) -> LogFound {
        let (mut lines, mut upto) = (Vec::new(), before);
        while lines.len() < wanted.limit {
            let piece = self.piece(upto.saturating_sub(LOG_RING_PIECE_LINES)..upto);
            let Some(oldest) = piece.first().map(|line| line.seq) else { break };
            let room = wanted.limit - lines.len();
            lines.extend(piece.into_iter().rev().filter(|line| wanted.is(line)).take(room));
            upto = oldest;
        }
        lines.reverse();
        LogFound { lines, first_seq, last_seq }
    }
}

impl<S: tracing::Subscriber> Layer<S> for LogRing {
    fn on_event(&self, event: &Event<'_>, _context: Context<'_, S>) {
        let mut taken = Taken::default();
        event.record(&mut taken);
        let metadata = event.metadata();
        self.push(LogLine {
            seq: 0,
            at_ms: now_ms(),
            level: metadata.level().into(),
            target: Cow::Borrowed(metadata.target()),
            message: taken.message,
            fields: taken.fields,
            request_id: request_id::current(),
        });
    }
}

/// What an event says, as text.
#[derive(Default)]
struct Taken {
    message: String,
    fields: BTreeMap<Cow<'static, str>, String>,
}

impl Taken {
    fn take(&mut self, name: &'static str, text: &str) {
        let short = &text[..text.floor_char_boundary(LOG_RING_TEXT_BYTES_MAX)];
        let mut kept =
            if redact::is_secret(name) { redact::REMOVED.to_owned() } else { redact::text(short).into_owned() };
        if short.len() < text.len() {
            kept.push('…');
        }
        if name == "message" {
            self.message = kept;
        } else {
            self.fields.insert(Cow::Borrowed(name), kept);
        }
    }
}

impl Visit for Taken {
    fn record_str(&mut self, field: &Field, value: &str) {
        self.take(field.name(), value);
    }

    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        self.take(field.name(), &format!("{value:?}"));
    }
}

#[cfg(test)]
mod tests {
    use tracing_subscriber::Registry;
    use tracing_subscriber::layer::SubscriberExt as _;

    use super::*;

    fn line(message: &str) -> LogLine {
        let (target, fields) = (Cow::Borrowed("holdfast::test"), BTreeMap::new());
        LogLine {
            seq: 0,
            at_ms: 1,
            level: LogLevel::Info,
            target,
            message: message.to_owned(),
            fields,
            request_id: None,
        }
    }

    fn wanted(place: LogPlace, limit: usize) -> LogWanted {
        LogWanted { place, limit, ..LogWanted::ALL }
    }

    fn messages(found: &LogFound) -> Vec<&str> {
        found.lines.iter().map(|line| line.message.as_str()).collect()
    }

    #[test]
    fn what_is_logged_is_there_with_its_fields_and_request_and_without_secrets() {
        let ring = LogRing::default();
        tracing::subscriber::with_default(Registry::default().with(ring.clone()), || {
            tracing::info!(user = "李雷", count = 7, token = "abc", "one with hf_0123");
            request_id::within(Some("r1".to_owned()), || tracing::warn!(error = %"no room", "two"));
        });
        let found = ring.find(&LogWanted::ALL);
        assert_eq!(messages(&found), ["one with hf_[removed]", "two"]);
        let fields = &found.lines[0].fields;
        assert_eq!((&*fields["user"], &*fields["count"], &*fields["token"]), ("李雷", "7", redact::REMOVED));
        assert!(found.lines[0].target.starts_with("holdfast_base::ops::log_ring"), "{:?}", found.lines[0]);
        assert_eq!((found.lines[1].level, found.lines[1].request_id.as_deref()), (LogLevel::Warn, Some("r1")));
        let shown = found.lines[1].to_string();
        assert!(shown.ends_with("two error=no room [request r1]") && shown.contains(" WARN  "), "{shown}");
        let again: LogLine = serde_json::from_str(&serde_json::to_string(&*found.lines[0]).unwrap()).unwrap();
        assert_eq!(again, *found.lines[0]);
    }

    #[test]
    fn lines_are_found_from_either_end_and_followed_without_a_gap() {
        let ring = LogRing::default();
        let (first, _) = ring.ends();
        let all = LOG_RING_PIECE_LINES * 3;
        (0..all).for_each(|number| ring.push(line(&format!("{number}"))));
        let newest = ring.find(&wanted(LogPlace::Newest, 2));
        assert_eq!(messages(&newest), [(all - 2).to_string(), (all - 1).to_string()]);
        assert_eq!((newest.first_seq, newest.last_seq), (first, first + all - 1));
        let before = ring.find(&wanted(LogPlace::Before(newest.lines[0].seq), 1));
        assert_eq!(messages(&before), [(all - 3).to_string()]);
        let mut followed = Vec::new();
        let mut after = first;
        loop {
            let found = ring.find(&wanted(LogPlace::After(after), 100));
            if found.lines.is_empty() {
                break;
            }
            followed.extend(found.lines.iter().map(|line| line.seq));
            after = found.last_seq;
        }
        assert_eq!(followed, (first + 1..first + all).collect::<Vec<_>>());
        assert!(ring.find(&wanted(LogPlace::Before(first), 9)).lines.is_empty());
        let elsewhere = ring.find(&wanted(LogPlace::After(u64::MAX), 1));
        assert_eq!(messages(&elsewhere), [(all - 1).to_string()], "a number of another server");
    }

    #[test]
    fn a_search_looks_into_everything_and_says_up_to_where() {
        let ring = LogRing::default();
        let request_id = Some("r7".to_owned());
        ring.push(LogLine { level: LogLevel::Error, request_id: request_id.clone(), ..line("The disk is FULL") });
        ring.push(LogLine { fields: BTreeMap::from([("path".into(), "/srv/Full".to_owned())]), ..line("b") });
        ring.push(line("c"));
        let (first, next) = ring.ends();
        let find = |change: LogWanted| ring.find(&change).lines.len();
        assert_eq!(find(LogWanted { text: Some("full".to_owned()), ..LogWanted::ALL }), 2);
        assert_eq!(find(LogWanted { level: LogLevel::Warn, ..LogWanted::ALL }), 1);
        assert_eq!(find(LogWanted { request_id, ..LogWanted::ALL }), 1);
        let none = LogWanted { text: Some("nothing".to_owned()), ..wanted(LogPlace::After(first), 5) };
        assert_eq!(ring.find(&none), LogFound { lines: Vec::new(), first_seq: first, last_seq: next - 1 });
    }

    #[test]
    fn memory_is_bounded_and_who_is_too_late_gets_what_is_left() {
        let ring = LogRing::default();
        let (first, _) = ring.ends();
        let long = "x".repeat(LOG_RING_TEXT_BYTES_MAX);
        (0..2_000).for_each(|_| ring.push(line(&long)));
        let found = ring.find(&wanted(LogPlace::After(first), 1));
        assert!(found.first_seq > first && found.lines[0].seq == found.first_seq, "{}", found.first_seq);
        let held: usize = ring.find(&LogWanted::ALL).lines.iter().map(|line| line.bytes()).sum();
        assert!(held <= LOG_RING_BYTES_MAX && held > LOG_RING_BYTES_MAX / 2, "{held}");
        let mut taken = Taken::default();
        taken.take("message", &"磐".repeat(LOG_RING_TEXT_BYTES_MAX));
        assert!(taken.message.len() <= LOG_RING_TEXT_BYTES_MAX + '…'.len_utf8() && taken.message.ends_with("磐…"));
    }
}
