//! Puts the pieces of text of a page together. A PDF says where each piece stands, not what belongs together: blanks, lines and
//! paragraphs are found by the room between.

use super::Words;
use super::font::{Font, as_typed};

const HYPHENS: [char; 2] = ['-', '\u{2010}'];
/// No half of a real word is longer.
const HALF_CHARS_MAX: usize = 40;

/// Six numbers that move, turn and stretch: ISO 32000-1, 8.3.3.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Matrix(pub(super) [f32; 6]);

impl Matrix {
    pub(super) const SAME: Self = Self([1.0, 0.0, 0.0, 1.0, 0.0, 0.0]);

    pub(super) const fn moved(x: f32, y: f32) -> Self {
        Self([1.0, 0.0, 0.0, 1.0, x, y])
    }

    /// This one first, then the other.
    pub(super) fn then(self, next: Self) -> Self {
        let ([a, b, c, d, e, f], [g, h, i, j, k, l]) = (self.0, next.0);
        Self([a * g + b * i, a * h + b * j, c * g + d * i, c * h + d * j, e * g + f * i + k, e * h + f * j + l])
    }
}

/// What an operator says of text.
#[derive(Clone)]
pub(super) struct Style {
    pub(super) font: Option<std::rc::Rc<Font>>,
    pub(super) size: f32,
    pub(super) leading: f32,
    /// More room behind each character, and behind each blank.
    pub(super) spacing: (f32, f32),
    /// How wide characters are drawn; 1 is as they are.
    pub(super) stretch: f32,
    pub(super) page: Matrix,
}

impl Default for Style {
    fn default() -> Self {
        Self { font: None, size: 1.0, leading: 0.0, spacing: (0.0, 0.0), stretch: 1.0, page: Matrix::SAME }
    }
}

/// Where the last piece ended.
#[derive(Clone, Copy)]
struct End {
    x: f32,
    y: f32,
    size: f32,
    /// Where its line began, and how far above it the line before was.
    line_x: f32,
    gap: Option<f32>,
    is_known: bool,
    /// Whether a hyphen after a letter is its last character.
    is_divided: bool,
}

/// A page while its text comes in.
pub(super) struct Page<'w> {
    pub(super) words: &'w mut Words,
    pub(super) style: Style,
    /// Where the next piece stands, and where its line begins.
    pub(super) at: Matrix,
    pub(super) line: Matrix,
    end: Option<End>,
    /// How far to the right its lines go.
    right: f32,
    /// The direction of its lines, as cosine and sine.
    direction: (f32, f32),
    /// What the next pieces stand for, whatever their font says: ISO 32000-1, 14.9.4.
    pub(super) actual_text: Option<String>,
    /// Where in the text the second halves of divided words begin.
    second_halves: Vec<usize>,
}

impl<'w> Page<'w> {
    pub(super) fn new(words: &'w mut Words) -> Self {
        Self {
            words,
            style: Style::default(),
            at: Matrix::SAME,
            line: Matrix::SAME,
            end: None,
            right: 0.0,
            direction: (1.0, 0.0),
            actual_text: None,
            second_halves: Vec::new(),
        }
    }

    /// Ends the page. The hyphen at the end of a line may have been that of a compound such as "well-known", whose second word must
    /// still be found: so the second halves of divided words follow once more.
    pub(super) fn finish(self) {
        self.words.end();
        for start in self.second_halves {
            let rest = self.words.text.get(start..).unwrap_or_default();
            let half: String = rest.chars().take_while(|c| c.is_alphabetic()).take(HALF_CHARS_MAX).collect();
            self.words.say(&half);
            self.words.say(" ");
        }
        self.words.end();
    }

    /// Where the next piece stands, with the page turned so that its text runs to the right.
    fn position(&mut self) -> (f32, f32) {
        let [a, b, _, _, x, y] = self.at.then(self.style.page).0;
        let (cos, sin) = (a / a.hypot(b), b / a.hypot(b));
        if (cos - self.direction.0).hypot(sin - self.direction.1) > 0.1 {
            self.words.end();
            (self.direction, self.end, self.right) = ((cos, sin), None, f32::MIN);
        }
        let (cos, sin) = self.direction;
        (x * cos + y * sin, y * cos - x * sin)
    }

    /// Goes to another line, this far from the beginning of the present one.
    pub(super) fn next_line(&mut self, x: f32, y: f32) {
        self.line = Matrix::moved(x, y).then(self.line);
        self.at = self.line;
    }

    /// Goes on by this part of the font's size, in thousandths; numbers in a text go back.
    pub(super) fn go_back(&mut self, thousandths: f32) {
        let x = -thousandths / 1_000.0 * self.style.size * self.style.stretch;
        self.at = Matrix::moved(x, 0.0).then(self.at);
    }

    /// Takes in a piece of text.
    pub(super) fn show(&mut self, bytes: &[u8]) {
        let Some(font) = self.style.font.clone() else { return };
        let shown = font.show(bytes);
        let [_, _, c, d, ..] = self.at.then(self.style.page).0;
        let size = (self.style.size * c.hypot(d)).abs();
        // The first piece takes all of it, and the others nothing.
        let actual_text = self.actual_text.as_mut().map(std::mem::take);
        let text = as_typed(actual_text.as_ref().unwrap_or(&shown.text));
        if !text.trim().is_empty() {
            let position = self.position();
            self.place(position, size, &text);
        } else if !text.is_empty() {
            self.words.say(" ");
        }
        let style = &self.style;
        let (each, blank) = style.spacing;
        let width = shown.width.unwrap_or(500.0 * shown.codes as f32) / 1_000.0 * style.size;
        let width = (width + each * shown.codes as f32 + blank * shown.blanks as f32) * style.stretch;
        self.at = Matrix::moved(width, 0.0).then(self.at);
        let (x, y) = self.position();
        if let Some(end) = &mut self.end {
            (end.x, end.y, end.is_known) = (x, y, shown.width.is_some());
            self.right = self.right.max(x);
        }
    }

    fn place(&mut self, (x, y): (f32, f32), size: f32, text: &str) {
        let mut line = (x, None);
        if let Some(end) = self.end {
            let (down, right) = (end.y - y, x - end.x);
            let next = text.trim_start().chars().next();
            let is_chinese = self.words.text.chars().next_back().is_some_and(is_wide) && next.is_some_and(is_wide);
            if down.abs() > 0.4 * size.max(end.size) {
                let usual = end.gap.map_or(2.2 * size, |gap| 1.3 * gap);
                let is_other = (size - end.size).abs() > 0.15 * end.size || x > end.line_x + 0.9 * size;
                // The next word would have had room in the line before.
                let is_short = end.x < self.right - 4.0 * size;
                let is_next_line = down > 0.0 && down <= usual;
                // Vertical writing: one character below the other.
                let is_column = is_chinese && end.x - end.line_x < 1.2 * size && (x - end.line_x).abs() < 0.3 * size;
                if is_next_line && end.is_divided && next.is_some_and(char::is_lowercase) {
                    self.join_divided_word();
                } else if !is_next_line || ((is_other || is_short) && !is_column) {
                    self.words.end();
                } else if !is_chinese {
                    self.words.say(" ");
                }
                line.1 = is_next_line.then_some(down);
            } else {
                let room = match (end.is_known, is_chinese) {
                    (false, _) => 1.2,
                    (true, true) => 0.3,
                    (true, false) => 0.18,
                };
                if right > room * size || right < -0.8 * size {
                    self.words.say(" ");
                }
                line = (end.line_x, end.gap);
            }
        }
        self.words.say(text);
        let stem =
            self.words.text.strip_suffix(HYPHENS).or(text.trim_end().ends_with('\u{ad}').then_some(&self.words.text));
        let is_divided = stem.is_some_and(|stem| stem.ends_with(char::is_alphabetic));
        self.end = Some(End { x, y, size, line_x: line.0, gap: line.1, is_known: false, is_divided });
    }

    /// Lets the next piece continue the word before the hyphen.
    fn join_divided_word(&mut self) {
        self.words.is_apart = false;
        // A soft hyphen is not in the text, and is never that of a compound.
        if self.words.text.ends_with(HYPHENS) {
            self.words.text.pop();
            self.second_halves.push(self.words.text.len());
        }
    }
}

/// Characters between which nobody writes blanks: those of Chinese and Japanese, with their signs.
const fn is_wide(c: char) -> bool {
    matches!(c, '\u{2e80}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{ff00}'..='\u{ffef}' | '\u{20000}'..='\u{3ffff}')
}
