//! The program on a pseudo-terminal: what is typed goes in as keys, what it draws becomes rows again. On the text console it draws with
//! glyphs of a font that it makes; they are read back through that font.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Stdio};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use crate::support::PATIENCE;
use crate::support::server::program;

/// `script` of util-linux gives a program a terminal whose other side are pipes.
const TERMINAL: &str =
    r#"line="'$0'"; for word; do line="$line '$word'"; done; exec script -qefc "exec $line" /dev/null"#;

/// A font in which the dots of each character are its code: in both halves, or in both parts of a narrow one.
pub(crate) fn font(path: &Path) {
    let narrow = (0x20..0x7F).chain(0xA0..0x1100).chain(0x2000..0x2E80);
    let mut text = String::new();
    for code in narrow {
        text.push_str(&format!("{code:04X}:{}\n", format!("{code:04X}").repeat(8)));
    }
    for code in (0x2E80..0xA000).chain(0xFF00..0xFF61) {
        text.push_str(&format!("{code:04X}:{}\n", format!("{code:04X}").repeat(16)));
    }
    std::fs::write(path, text).unwrap();
}

/// What a terminal would show.
#[derive(Default)]
struct Rows {
    rows: BTreeMap<usize, String>,
    at: usize,
    rest: Vec<u8>,
}

impl Rows {
    /// Takes bytes as they come: each row is written from its beginning.
    fn take(&mut self, bytes: &[u8]) {
        self.rest.extend(bytes);
        let whole = String::from_utf8_lossy(&self.rest).into_owned();
        // What may still be in the middle of a letter or an escape waits for the rest.
        let ends =
            whole.rfind('\x1b').filter(|at| whole[*at..].chars().skip(2).all(|letter| !letter.is_ascii_alphabetic()));
        let text = &whole[..ends.unwrap_or(whole.len())];
        if text.ends_with('\u{fffd}') {
            return;
        }
        let mut parts = text.split('\x1b');
        self.put(parts.next().unwrap());
        parts.for_each(|part| self.escaped(part));
        self.rest = whole.as_bytes()[text.len()..].to_vec();
    }

    fn escaped(&mut self, part: &str) {
        let Some(rest) = part.strip_prefix('[') else { return self.put(part.strip_prefix("%G").expect(part)) };
        let end = rest.find(|letter: char| letter.is_ascii_alphabetic()).expect(part);
        let (numbers, text) = (&rest[..end], &rest[end + 1..]);
        match &rest[end..=end] {
            "H" => {
                let (row, column) = numbers.split_once(';').unwrap_or(("1", "1"));
                self.at = row.parse().unwrap();
                if column == "1" {
                    self.rows.insert(self.at, String::new());
                }
            }
            "J" => self.rows.clear(),
            "K" | "m" | "h" | "l" => {}
            other => panic!("an escape that not every terminal knows: {other}"),
        }
        self.put(text);
    }

    fn put(&mut self, text: &str) {
        if !text.is_empty() {
            self.rows.entry(self.at).or_default().push_str(text);
        }
    }

    fn text(&self) -> String {
        self.rows.values().map(|row| format!("{}\n", row.trim_end())).collect()
    }
}

/// The program in front of somebody.
pub(crate) struct Screen {
    child: Child,
    keys: ChildStdin,
    rows: Arc<Mutex<Rows>>,
    /// Where `setfont` leaves the font, on the text console.
    font: Option<PathBuf>,
}

impl Drop for Screen {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
        if std::thread::panicking() {
            eprintln!("--- the screen ---\n{}", self.text());
        }
    }
}

impl Screen {
    /// Starts the program with these arguments and variables.
    pub(crate) fn open(arguments: &[&str], env: &[(String, String)], font: Option<PathBuf>) -> Self {
        let mut command = program(&["sh", "-c", TERMINAL].map(str::to_owned), env);
        command.arg("appliance").args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn().unwrap();
        let (keys, mut output) = (child.stdin.take().unwrap(), child.stdout.take().unwrap());
        let rows = Arc::new(Mutex::new(Rows::default()));
        let shared = rows.clone();
        std::thread::spawn(move || {
            let mut piece = [0; 4_096];
            while let Ok(count @ 1..) = output.read(&mut piece) {
                shared.lock().unwrap().take(&piece[..count]);
            }
        });
        Self { child, keys, rows, font }
    }

    /// Presses these keys.
    pub(crate) fn press(&mut self, keys: &str) {
        self.keys.write_all(keys.as_bytes()).unwrap();
        self.keys.flush().unwrap();
    }

    /// What is on the screen.
    pub(crate) fn text(&self) -> String {
        let text = self.rows.lock().unwrap().text();
        match self.font.as_ref().and_then(|path| std::fs::read(path).ok()) {
            Some(font) => read_back(&text, &font),
            None => text,
        }
    }

    /// Waits until the screen shows all of these.
    #[track_caller]
    pub(crate) fn sees(&self, wanted: &[&str]) -> String {
        let deadline = Instant::now() + PATIENCE;
        loop {
            let text = self.text();
            // Rows are broken where the screen ends.
            let whole = text.lines().map(str::trim).collect::<Vec<_>>().join(" ");
            let missing = wanted.iter().find(|part| !text.contains(**part) && !whole.contains(**part));
            let Some(missing) = missing else { return text };
            assert!(Instant::now() < deadline, "the screen does not show {missing:?}:\n{text}");
            std::thread::sleep(Duration::from_millis(10));
        }
    }

    /// Waits for a text and presses keys.
    #[track_caller]
    pub(crate) fn answer(&mut self, wanted: &str, keys: &str) {
        self.sees(&[wanted]);
        self.press(keys);
    }

    /// Waits until the program has ended and gives its exit code.
    #[track_caller]
    pub(crate) fn ends(&mut self) -> Option<i32> {
        let deadline = Instant::now() + PATIENCE;
        loop {
            if let Some(status) = self.child.try_wait().unwrap() {
                return status.code();
            }
            assert!(Instant::now() < deadline, "it does not end:\n{}", self.text());
            std::thread::sleep(Duration::from_millis(10));
        }
    }
}

/// Characters from the numbers of their glyphs. While a screen is being drawn, a row may end within a wide character, or still
/// belong to the previous font: what cannot be read is left out.
fn read_back(text: &str, psf: &[u8]) -> String {
    assert_eq!(psf.len(), 32 + 512 * 17 + 95, "a font of 512 glyphs with a table for ASCII");
    let glyph = |letter: char| (letter as usize).checked_sub(0xF000).filter(|number| *number < 512);
    let mut letters = text.chars().peekable();
    let mut read = String::new();
    while let Some(letter) = letters.next() {
        let Some(number) = glyph(letter) else {
            read.push(letter);
            continue;
        };
        let rows = &psf[32 + number * 16..][..16];
        // A narrow one has both parts of its code in itself; the halves of a wide one have one part each.
        let low = if rows[0] == rows[1] {
            let Some(next) = letters.next_if(|next| glyph(*next).is_some()).and_then(glyph) else { continue };
            psf[32 + next * 16]
        } else {
            rows[1]
        };
        read.extend(char::from_u32(u32::from(rows[0]) << 8 | u32::from(low)));
    }
    read
}

#[test]
fn a_row_that_ends_within_a_wide_character_is_read_up_to_it() {
    let mut psf = vec![0; 32 + 512 * 17 + 95];
    psf[32..48].fill(0x4E);
    psf[48..64].fill(0x2D);
    assert_eq!(read_back("\u{F000}\u{F001}a\u{F000}\nb\u{F000}", &psf), "中a\nb");
}
