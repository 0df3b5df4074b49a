//! Chinese on the kernel's text console, which draws at most 512 glyphs of 8x16 dots. A screen of ours needs far fewer: each character
//! that it shows becomes one glyph, or two for its halves, and the font is loaded with the screen.
//!
//! The font is a file beside the program, in the form of GNU Unifont: a line `4E2D:` and 32 hex digits for 8x16 dots, or 64 for 16x16.

use std::collections::{BTreeMap, HashMap};
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;

use data_encoding::HEXUPPER_PERMISSIVE;

/// Glyphs that the console can draw.
const GLYPHS_MAX: usize = 512;
/// Bytes of a glyph: one for each of its 16 rows.
const GLYPH_BYTES: usize = 16;
/// `U+F000` and the 511 after it name the glyphs directly: the kernel asks no table for them.
const DIRECT: u32 = 0xF000;
/// These stay where their codes are: the console clears with glyph 32, and writes its own messages with the others.
const ASCII: std::ops::Range<usize> = 0x20..0x7F;
/// All of Unicode's first plane is 5 MB of text.
const FONT_BYTES_MAX: u64 = 16 * 1024 * 1024;

/// A font as it lies beside the program.
pub(crate) struct Font(HashMap<char, Vec<u8>>);

impl Font {
    /// Reads a `.hex` file, or one that gzip has packed.
    pub(crate) fn read(path: &Path) -> io::Result<Self> {
        let file = File::open(path)?;
        let is_packed = path.extension().is_some_and(|end| end == "gz");
        let text: Box<dyn Read> =
            if is_packed { Box::new(flate2::read::MultiGzDecoder::new(file)) } else { Box::new(file) };
        let mut glyphs = HashMap::new();
        for line in BufReader::new(text.take(FONT_BYTES_MAX)).lines() {
            glyphs.extend(glyph_of(line?.trim()));
        }
        let has_all = |text: &str| text.chars().all(|letter| glyphs.contains_key(&letter));
        if has_all("aZ 磐信") {
            Ok(Self(glyphs))
        } else {
            Err(io::Error::new(
                io::ErrorKind::InvalidData,
                "it is no font of ours: a line is CODE:BITS, as in GNU Unifont",
            ))
        }
    }
}

fn glyph_of(line: &str) -> Option<(char, Vec<u8>)> {
    let (code, bits) = line.split_once(':')?;
    let letter = char::from_u32(u32::from_str_radix(code, 16).ok()?)?;
    let rows = HEXUPPER_PERMISSIVE.decode(bits.as_bytes()).ok()?;
    (rows.len() == GLYPH_BYTES || rows.len() == 2 * GLYPH_BYTES).then_some((letter, rows))
}

/// The glyphs that the console has now.
pub(super) struct Glyphs {
    font: Font,
    /// Which glyphs a character is drawn with.
    places: BTreeMap<char, String>,
    bitmaps: Vec<[u8; GLYPH_BYTES]>,
    free: Vec<usize>,
}

/// What has to happen before a text can be drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Load {
    /// Nothing: its glyphs are there.
    Nothing,
    /// The font has more glyphs; those on the screen stay as they are.
    More,
    /// The font is another one: the screen has to be cleared first.
    Anew,
}

impl Glyphs {
    pub(super) fn new(font: Font) -> Self {
        let mut glyphs = Self { font, places: BTreeMap::new(), bitmaps: Vec::new(), free: Vec::new() };
        glyphs.clear();
        glyphs
    }

    fn clear(&mut self) {
        self.places.clear();
        self.free = (0..GLYPHS_MAX).filter(|number| !ASCII.contains(number)).rev().collect();
        self.bitmaps = vec![[0; GLYPH_BYTES]; GLYPHS_MAX];
        for number in ASCII {
            let rows = char::from_u32(number as u32).and_then(|letter| self.font.0.get(&letter));
            if let (Some(place), Some(rows)) = (self.bitmaps.get_mut(number), rows) {
                place.copy_from_slice(&rows[..GLYPH_BYTES]);
            }
        }
    }

    /// Makes room for all characters of a screen.
    pub(super) fn prepare(&mut self, text: &str) -> Load {
        let is_new = |glyphs: &Self, letter: &char| !letter.is_ascii() && !glyphs.places.contains_key(letter);
        let mut wanted: Vec<char> = text.chars().filter(|letter| is_new(self, letter)).collect();
        wanted.sort_unstable();
        wanted.dedup();
        if wanted.is_empty() {
            return Load::Nothing;
        }
        let needed: usize =
            wanted.iter().filter_map(|letter| self.font.0.get(letter)).map(|rows| rows.len() / GLYPH_BYTES).sum();
        let load = if needed > self.free.len() { Load::Anew } else { Load::More };
        if load == Load::Anew {
            self.clear();
            wanted = text.chars().filter(|letter| !letter.is_ascii()).collect();
        }
        for letter in wanted {
            if !self.places.contains_key(&letter) {
                self.place(letter);
            }
        }
        load
    }

    /// Gives a character its glyphs. One that the font lacks, or for which there is no more room, is a question mark.
    fn place(&mut self, letter: char) {
        let Some(rows) = self.font.0.get(&letter) else { return };
        let halves: Vec<[u8; GLYPH_BYTES]> = (0..rows.len() / GLYPH_BYTES)
            .map(|half| std::array::from_fn(|row| rows[row * rows.len() / GLYPH_BYTES + half]))
            .collect();
        if halves.len() > self.free.len() {
            return;
        }
        let mut drawn = String::new();
        for half in halves {
            if let Some(number) = self.free.pop() {
                self.bitmaps[number] = half;
                drawn.extend(char::from_u32(DIRECT + number as u32));
            }
        }
        self.places.insert(letter, drawn);
    }

    /// A text as the console has to be given it.
    pub(super) fn drawn(&self, text: &str) -> String {
        let mut drawn = String::with_capacity(text.len());
        for letter in text.chars() {
            match self.places.get(&letter) {
                Some(glyphs) => drawn.push_str(glyphs),
                None if letter.is_ascii() => drawn.push(letter),
                None => drawn.push_str(&"?".repeat(super::page::width_of(letter))),
            }
        }
        drawn
    }

    /// The font as `setfont` reads it: PSF, version 2, with a table for ASCII.
    pub(super) fn psf(&self) -> Vec<u8> {
        let mut file = Vec::new();
        let (count, bytes) = (GLYPHS_MAX as u32, GLYPH_BYTES as u32);
        for field in [0x864A_B572, 0, 32, 1, count, bytes, bytes, 8] {
            file.extend(u32::to_le_bytes(field));
        }
        self.bitmaps.iter().for_each(|rows| file.extend(rows));
        for number in 0..GLYPHS_MAX {
            file.extend(ASCII.contains(&number).then_some(number as u8));
            file.push(0xFF);
        }
        file
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A font in which each character has dots of its own.
    fn font(dir: &Path) -> Font {
        let mut text: String =
            (0x20..0x7F).map(|code| format!("{code:04X}:{}\n", format!("{code:02X}").repeat(16))).collect();
        text.extend((0x4E00..0x9FFF).map(|code| format!("{code:04X}:{}\n", format!("{code:04X}").repeat(16))));
        let path = dir.join("font.hex");
        std::fs::write(&path, text).unwrap();
        Font::read(&path).unwrap()
    }

    #[test]
    fn a_screen_has_the_glyphs_that_it_shows() {
        let dir = tempfile::tempdir().unwrap();
        let mut glyphs = Glyphs::new(font(dir.path()));
        assert_eq!(glyphs.prepare("Disk 磁盘"), Load::More);
        assert_eq!(glyphs.prepare("盘 Disk"), Load::Nothing);
        let drawn: Vec<char> = glyphs.drawn("a磁").chars().collect();
        let (left, right) = (drawn[1] as usize - 0xF000, drawn[2] as usize - 0xF000);
        assert_eq!((drawn[0], drawn.len()), ('a', 3));
        let psf = glyphs.psf();
        let rows = |number: usize| &psf[32 + number * 16..][..16];
        assert_eq!((rows(left), rows(right), rows(32)), (&[0x78; 16][..], &[0xC1; 16][..], &[0x20; 16][..]));
        assert_eq!(psf.len(), 32 + 512 * 17 + 95);
    }

    #[test]
    fn more_than_the_console_can_draw_are_question_marks() {
        let dir = tempfile::tempdir().unwrap();
        let mut glyphs = Glyphs::new(font(dir.path()));
        glyphs.prepare("网络");
        let many: String = ('\u{5000}'..'\u{5100}').collect();
        assert_eq!(glyphs.prepare(&many), Load::Anew, "what is not on the screen makes room");
        assert!(glyphs.drawn(&many).ends_with('?'));
        assert_eq!(glyphs.drawn(&many).chars().count(), 512, "the width stays");
        assert!(Font::read(&dir.path().join("missing.hex")).is_err());
    }
}
