//! For scale: the texts and searches of `bench search` in the trigram index of SQLite (FTS5), by the machine's own `sqlite3`. It has it easier
//! than the server: nobody writes meanwhile, nothing goes over a network, and one search comes after the other.

use std::fmt::Write as _;
use std::io;
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};

use serde::Serialize;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader, Lines};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};

use super::finding::sought;
use super::progress::Progress;
use super::text::{Picker, write_text};
use crate::limits::{BENCH_FILL_CONNECTIONS, BENCH_SQLITE_ROWS};

/// A line that no text is: what was asked before it is done.
const DONE: &str = "#done";

/// What SQLite took.
#[derive(Clone, Debug, Serialize, PartialEq)]
pub struct SqliteFigures {
    /// How long the texts took to be stored and indexed.
    pub index_filled_ms: f64,
    /// The index without the texts.
    pub index_bytes: u64,
    /// The time that half of the searches stayed below.
    pub p50_ms: f64,
    /// The time that 99 % of them stayed below.
    pub p99_ms: f64,
}

/// A running `sqlite3`; it ends when this is dropped.
pub(super) struct Sqlite {
    _child: Child,
    input: ChildStdin,
    output: Lines<BufReader<ChildStdout>>,
}

impl Sqlite {
    /// Makes an empty database in this file.
    pub(super) async fn start(file: &Path) -> io::Result<Self> {
        let mut command = Command::new("sqlite3");
        command.args(["-batch", "-bail", "-init", "/dev/null"]).arg(file);
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true).spawn()?;
        let (input, output) = child.stdin.take().zip(child.stdout.take()).ok_or(io::ErrorKind::BrokenPipe)?;
        let mut sqlite = Self { _child: child, input, output: BufReader::new(output).lines() };
        sqlite.ask("CREATE VIRTUAL TABLE said USING fts5(body, reader UNINDEXED, tokenize = 'trigram');").await?;
        Ok(sqlite)
    }

    /// The last line of the answer.
    async fn ask(&mut self, statements: &str) -> io::Result<String> {
        self.input.write_all(format!("{statements}\nSELECT '{DONE}';\n").as_bytes()).await?;
        let mut last = String::new();
        while let Some(line) = self.output.next_line().await? {
            if line == DONE {
                return Ok(last);
            }
            last = line;
        }
        Err(io::Error::other("it has ended; trigrams need version 3.34 or later, and room on the disk"))
    }

    /// Stores so many texts of so many bytes, and searches for a time.
    pub(super) async fn measure(
        mut self,
        (messages, bytes): (u64, usize),
        time: Duration,
        progress: &mut Progress,
    ) -> io::Result<SqliteFigures> {
        let started = Instant::now();
        for first in (0..messages).step_by(BENCH_SQLITE_ROWS as usize) {
            self.ask(&insert(first..messages.min(first + BENCH_SQLITE_ROWS), bytes)).await?;
            progress.say(|| format!("SQLite has {first} of {messages} messages"));
        }
        let index_filled_ms = started.elapsed().as_secs_f64() * 1_000.0;
        let index_bytes = self.ask("SELECT sum(length(block)) FROM said_data;").await?;
        let index_bytes = index_bytes.parse().map_err(io::Error::other)?;
        let (started, mut picker, mut took) = (Instant::now(), Picker::new(0), Vec::new());
        while took.is_empty() || started.elapsed() < time {
            let (search, asked) = (select(&sought(&mut picker), took.len() % BENCH_FILL_CONNECTIONS), Instant::now());
            self.ask(&search).await?;
            took.push(asked.elapsed());
        }
        took.sort_unstable();
        let ms = |percent: usize| took[took.len() * percent / 100].as_secs_f64() * 1_000.0;
        Ok(SqliteFigures { index_filled_ms, index_bytes, p50_ms: ms(50), p99_ms: ms(99) })
    }
}

/// As on the server, each of those who search may read an equal share. The texts have no apostrophes.
fn insert(numbers: std::ops::Range<u64>, bytes: usize) -> String {
    let mut statement = "INSERT INTO said VALUES ".to_owned();
    for number in numbers {
        statement.push_str("('");
        write_text(&mut statement, number, bytes);
        // Writing to a string cannot fail.
        let _ = write!(statement, "', {}),", number % BENCH_FILL_CONNECTIONS as u64);
    }
    statement.pop();
    statement + ";"
}

/// The newest page. What is shorter than three characters is in no trigram, and is looked for in the texts.
fn select(typed: &str, reader: usize) -> String {
    let wanted = typed.split_whitespace().map(|word| match word.chars().count() {
        ..3 => format!(" AND +body LIKE '%{word}%'"),
        _ => format!(" AND said MATCH '\"{word}\"'"),
    });
    format!("SELECT body FROM said WHERE reader = {reader}{} ORDER BY rowid DESC LIMIT 50;", wanted.collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn it_is_asked_for_what_a_scan_finds() {
        let folder = tempfile::tempdir().unwrap();
        let mut sqlite = Sqlite::start(&folder.path().join("db")).await.unwrap();
        sqlite.ask(&insert(0..2_000, 150)).await.unwrap();
        for typed in ["的", "会议", "服务器", "meeting the", "please 的"] {
            let texts = (0..2_000).step_by(BENCH_FILL_CONNECTIONS).rev().map(|number: u32| {
                let mut text = String::new();
                write_text(&mut text, number.into(), 150);
                text
            });
            let oldest = texts.filter(|text| typed.split(' ').all(|word| text.contains(word))).take(50).last();
            assert_eq!(Some(sqlite.ask(&select(typed, 0)).await.unwrap()), oldest, "{typed}");
        }
    }
}
