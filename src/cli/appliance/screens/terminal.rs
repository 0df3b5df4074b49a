//! The terminal below the pages: keys in, rows out, with the escapes that every terminal knows. On the kernel's own text console the
//! font is loaded with what is drawn; a serial line gets plain UTF-8.
//!
//! Our own and not a crate: those draw lines, colours and styles for which a console with 512 glyphs has no room.

use std::io::{self, IsTerminal, Read, Write};
use std::os::fd::AsFd;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, sync_channel};
use std::time::{Duration, Instant};

use holdfast_base::ops::durable_file::write_private;
use rustix::termios::{OptionalActions, Termios, tcgetattr, tcsetattr, ttyname};

use super::font::{Font, Glyphs, Load};
use super::page::Row;

/// How long the rest of a key may take: some remote consoles send it piece by piece.
const KEY_REST: Duration = Duration::from_millis(150);
/// After this long the whole screen is drawn again: messages of the kernel may have written over it, or a cable was plugged in.
const REPAINT: Duration = Duration::from_secs(60);

/// A key that was pressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Key {
    /// A letter, digit or sign.
    Letter(char),
    /// Enter.
    Enter,
    /// Esc.
    Escape,
    /// Arrow up.
    Up,
    /// Arrow down.
    Down,
    /// Arrow to the left.
    Left,
    /// Arrow to the right.
    Right,
    /// To the beginning.
    Home,
    /// To the end.
    End,
    /// The letter before the cursor goes.
    Backspace,
    /// The letter at the cursor goes.
    Delete,
    /// All that was typed goes.
    Clear,
    /// Draw everything again.
    Repaint,
    /// Ctrl-C, or nobody is there any more.
    Leave,
    /// A key without a meaning here.
    Other,
}

/// What kind of screen it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Screen {
    /// The kernel's text console, which shows only the glyphs of the loaded font
    Console,
    /// A serial line or terminal window (UTF-8)
    Line,
}

impl Screen {
    /// What this process writes to.
    pub(crate) fn found() -> Self {
        let name = ttyname(io::stdout().as_fd(), Vec::new()).unwrap_or_default();
        let name = name.to_string_lossy().into_owned();
        let is_console = name.strip_prefix("/dev/tty").is_some_and(|number| number.parse::<u32>().is_ok());
        if is_console { Self::Console } else { Self::Line }
    }
}

/// The terminal. It is as it was before when this is dropped.
pub(crate) struct Terminal {
    bytes: Receiver<u8>,
    before: Option<Termios>,
    glyphs: Option<Glyphs>,
    kind: Screen,
    font_file: PathBuf,
    shown: Vec<Row>,
    painted: Instant,
    /// Why there is no font, if there is none.
    no_font: Option<String>,
}

impl Terminal {
    /// Takes the terminal of this process. `run` is a folder in memory, `font` the file with the font of the text console.
    pub(crate) fn open(kind: Screen, font: &Path, run: &Path) -> io::Result<Self> {
        let before = io::stdin().is_terminal().then(|| tcgetattr(io::stdin())).transpose()?;
        if let Some(before) = &before {
            let mut raw = before.clone();
            raw.make_raw();
            tcsetattr(io::stdin(), OptionalActions::Now, &raw)?;
        }
        let (mut glyphs, mut no_font) = (None, None);
        if kind == Screen::Console {
            match Font::read(font) {
                Ok(font) => glyphs = Some(Glyphs::new(font)),
                Err(error) => no_font = Some(format!("{}: {error}", font.display())),
            }
        }
        let font_file = run.join(format!("font-{}.psf", std::process::id()));
        let (shown, painted) = (Vec::new(), Instant::now());
        let terminal = Self { bytes: read_keys(), before, glyphs, kind, font_file, shown, painted, no_font };
        // UTF-8, whatever was chosen before.
        terminal.write("\x1b%G")?;
        Ok(terminal)
    }

    /// Whether it can show Chinese.
    pub(super) fn has_chinese(&self) -> bool {
        self.kind == Screen::Line || self.glyphs.is_some()
    }

    /// Whether it is the kernel's text console, whose keyboard is this machine's.
    pub(super) fn is_console(&self) -> bool {
        self.kind == Screen::Console
    }

    /// The next key; none when nothing is pressed for so long.
    pub(super) fn key(&mut self, patience: Duration) -> Option<Key> {
        let first = match self.bytes.recv_timeout(patience) {
            Ok(byte) => byte,
            Err(RecvTimeoutError::Timeout) => return None,
            Err(RecvTimeoutError::Disconnected) => return Some(Key::Leave),
        };
        Some(match first {
            b'\r' | b'\n' => Key::Enter,
            0x1b => self.escaped(),
            0x7f | 0x08 => Key::Backspace,
            0x03 | 0x04 => Key::Leave,
            0x01 => Key::Home,
            0x05 => Key::End,
            0x0c => Key::Repaint,
            0x15 => Key::Clear,
            0x00..0x20 => Key::Other,
            first => self.letter(first),
        })
    }

    /// A letter of UTF-8, of which the first byte is there.
    fn letter(&self, first: u8) -> Key {
        let mut bytes = vec![first];
        let more = usize::try_from(first.leading_ones()).unwrap_or(0).saturating_sub(1).min(3);
        bytes.extend((0..more).map_while(|_| self.bytes.recv_timeout(KEY_REST).ok()));
        let letter = std::str::from_utf8(&bytes).ok().and_then(|text| text.chars().next());
        letter.map_or(Key::Other, Key::Letter)
    }

    /// Esc alone, or a key that begins with it.
    fn escaped(&self) -> Key {
        let next = || self.bytes.recv_timeout(KEY_REST).ok();
        let Some(b'[' | b'O') = next() else { return Key::Escape };
        let mut number = String::new();
        while let Some(byte) = next() {
            match byte {
                b'A' => return Key::Up,
                b'B' => return Key::Down,
                b'C' => return Key::Right,
                b'D' => return Key::Left,
                b'H' => return Key::Home,
                b'F' => return Key::End,
                b'0'..=b'9' | b';' => number.push(char::from(byte)),
                // The console's own F1 to F5 have one more letter.
                b'[' => drop(next()),
                _ => break,
            }
        }
        match number.as_str() {
            "1" | "7" => Key::Home,
            "4" | "8" => Key::End,
            "3" => Key::Delete,
            _ => Key::Other,
        }
    }

    /// Forgets what is on the screen: all of it is drawn anew.
    pub(super) fn repaint(&mut self) {
        self.shown.clear();
    }

    /// Shows these rows, and the cursor if it stands anywhere. Only what is new is written: a serial line is slow.
    pub(super) fn draw(&mut self, rows: &[Row], cursor: Option<(usize, usize)>) -> io::Result<()> {
        self.load_glyphs(rows)?;
        let mut out = String::from("\x1b[?25l");
        if self.shown.len() != rows.len() || self.painted.elapsed() > REPAINT {
            self.shown = vec![Row { text: "\0".to_owned(), is_reversed: false }; rows.len()];
            self.painted = Instant::now();
            out.push_str("\x1b[0m\x1b[2J");
        }
        for (number, (row, shown)) in rows.iter().zip(&self.shown).enumerate() {
            if row != shown {
                let text = self.written(&row.text);
                let text = if row.is_reversed { format!("\x1b[7m{text}\x1b[0m") } else { text };
                out.push_str(&format!("\x1b[{};1H{text}\x1b[K", number + 1));
            }
        }
        if let Some((row, column)) = cursor {
            out.push_str(&format!("\x1b[{};{}H\x1b[?25h", row + 1, column + 1));
        }
        self.shown = rows.to_vec();
        self.write(&out)
    }

    /// A text as this screen has to be given it. What comes from elsewhere may hold escapes: they do nothing here.
    fn written(&self, text: &str) -> String {
        let text: String = text.chars().map(|letter| if letter.is_control() { ' ' } else { letter }).collect();
        match &self.glyphs {
            Some(glyphs) => glyphs.drawn(&text),
            None if self.kind == Screen::Line => text,
            None => text.chars().map(plain).collect(),
        }
    }

    fn load_glyphs(&mut self, rows: &[Row]) -> io::Result<()> {
        let Some(glyphs) = &mut self.glyphs else { return Ok(()) };
        let text: String = rows.iter().map(|row| row.text.as_str()).collect();
        let load = glyphs.prepare(&text);
        if load == Load::Nothing {
            return Ok(());
        }
        let font = glyphs.psf();
        if load == Load::Anew {
            // The old glyphs on the screen would become others.
            self.shown.clear();
            self.write("\x1b[0m\x1b[2J")?;
        }
        if let Err(error) = write_private(&self.font_file, &font).and_then(|()| set_font(Some(&self.font_file))) {
            // Without it every character would be a wrong one.
            (self.glyphs, self.no_font) = (None, Some(error.to_string()));
            self.shown.clear();
        }
        Ok(())
    }

    /// Why this console cannot show Chinese.
    pub(super) fn no_font(&self) -> Option<&str> {
        self.no_font.as_deref()
    }

    fn write(&self, text: &str) -> io::Result<()> {
        let mut out = io::stdout().lock();
        out.write_all(text.as_bytes())?;
        out.flush()
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        if self.glyphs.is_some() {
            let _ = set_font(None);
        }
        let _ = std::fs::remove_file(&self.font_file);
        let _ = self.write("\x1b[0m\x1b[2J\x1b[H\x1b[?25h");
        if let Some(before) = &self.before {
            let _ = tcsetattr(io::stdin(), OptionalActions::Now, before);
        }
    }
}

/// Typographic signs as the console's first font has them.
fn plain(letter: char) -> char {
    match letter {
        ' '..='~' => letter,
        '\u{2018}' | '\u{2019}' => '\'',
        '\u{201c}' | '\u{201d}' => '"',
        '\u{2010}'..='\u{2015}' => '-',
        '\u{a0}' => ' ',
        _ => '?',
    }
}

/// Loads a font into the console on which this process writes, or the one with which it began.
fn set_font(file: Option<&Path>) -> io::Result<()> {
    let mut command = Command::new("setfont");
    if let Ok(name) = ttyname(io::stdout().as_fd(), Vec::new()) {
        command.arg("-C").arg(name.to_string_lossy().into_owned());
    }
    let done = command.args(file).stdin(Stdio::null()).output()?;
    if done.status.success() {
        return Ok(());
    }
    Err(io::Error::other(format!("setfont: {}", String::from_utf8_lossy(&done.stderr).trim())))
}

/// What is typed, from a thread of its own: it ends with the input.
fn read_keys() -> Receiver<u8> {
    let (sender, bytes) = sync_channel(64 * 1024);
    std::thread::spawn(move || {
        let mut piece = [0; 256];
        while let Ok(count @ 1..) = io::stdin().lock().read(&mut piece) {
            let all_taken = piece.iter().take(count).all(|byte| sender.send(*byte).is_ok());
            if !all_taken {
                break;
            }
        }
    });
    bytes
}
