//! The words of a PDF. Pages that were scanned have none, unless somebody let a program read them.

use std::collections::HashMap;
use std::rc::Rc;

use encoding_rs::WINDOWS_1252;
use hayro_syntax::Pdf;
use hayro_syntax::content::TypedIter;
use hayro_syntax::content::ops::TypedInstruction;
use hayro_syntax::object::{Array, Dict, Name, Object, ObjectIdentifier, Stream};
use hayro_syntax::page::Resources;

use super::Words;
use super::font::Font;
use super::page::{Matrix, Page};
use crate::limits;

/// Takes in the words of a PDF; nothing of one that cannot be opened without a password.
pub(super) fn read(bytes: Vec<u8>, words: &mut Words) {
    let Ok(pdf) = Pdf::new(bytes) else { return };
    let mut reader = Reader { fonts: HashMap::new(), forms: 0, depth: 0, has_large_image: false };
    for page in pdf.pages().iter() {
        // Not by the page itself: it would keep them.
        let content = content(page.raw());
        let before = words.text.len();
        let mut text = Page::new(words);
        reader.read(&content, page.resources(), &mut text);
        text.finish();
        // A page that draws an image and has no text was probably scanned.
        words.is_partial |= words.text.len() == before && content.split(u8::is_ascii_whitespace).any(|op| op == b"Do");
        words.is_partial |=
            std::mem::take(&mut reader.has_large_image) && words.text.len() <= before + limits::PDF_STAMP_BYTES_MAX;
        annotations(page.raw(), words);
        if words.is_full() {
            return;
        }
    }
}

/// Takes in the values of a page's form fields and the text of its comments: ISO 32000-1, 12.5.2 and 12.7.3.
fn annotations(page: &Dict<'_>, words: &mut Words) {
    const HIDDEN: i32 = 1 << 1;
    const PASSWORD: i32 = 1 << 13;
    for annotation in page.get::<Array<'_>>("Annots").into_iter().flat_map(|all| all.iter::<Dict<'_>>()) {
        // A field that is shown in several places has its value in their parent.
        let field = annotation.get::<Dict<'_>>("Parent").filter(|_| !annotation.contains_key("V"));
        let field = field.as_ref().unwrap_or(&annotation);
        let has = |dict: &Dict<'_>, key: &str, flag: i32| dict.get::<i32>(key).is_some_and(|flags| flags & flag != 0);
        if has(&annotation, "F", HIDDEN) || has(field, "Ff", PASSWORD) || words.is_full() {
            continue;
        }
        let choices = field.get::<Array<'_>>("V").into_iter().flat_map(|all| all.iter::<Object<'_>>());
        let values = [field.get::<Object<'_>>("V"), annotation.get::<Object<'_>>("Contents")];
        for text in values.into_iter().flatten().chain(choices).filter_map(|value| text_string(&value)) {
            if words.is_full() {
                return;
            }
            words.say(&text);
            words.end();
        }
    }
}

/// A string that is no part of a page's content. It is UTF-16 or UTF-8 after a byte order mark, and otherwise close to Latin-1.
fn text_string(value: &Object<'_>) -> Option<String> {
    let Object::String(text) = value else { return None };
    Some(WINDOWS_1252.decode(text.as_bytes()).0.into_owned())
}

fn content(page: &Dict<'_>) -> Vec<u8> {
    let decoded = |stream: Stream<'_>| stream.decoded_data().map(std::borrow::Cow::into_owned).unwrap_or_default();
    if let Some(stream) = page.get::<Stream<'_>>("Contents") {
        return decoded(stream);
    }
    let parts = page.get::<Array<'_>>("Contents").into_iter().flat_map(|parts| parts.iter::<Stream<'_>>());
    parts.map(decoded).collect::<Vec<_>>().join(&b'\n')
}

struct Reader {
    fonts: HashMap<ObjectIdentifier, Rc<Font>>,
    /// Drawings that were read so far.
    forms: usize,
    /// Drawings around the one that is read.
    depth: usize,
    /// The current page has an image of about its own size.
    has_large_image: bool,
}

impl Reader {
    fn read(&mut self, content: &[u8], resources: &Resources<'_>, page: &mut Page<'_>) {
        let (mut saved, mut operations) = (Vec::new(), TypedIter::new(content));
        // How many marked sequences are open, and which of them has the page's `actual_text`.
        let (mut marked, mut replaced) = (0_usize, None);
        while let Some(operation) = operations.next() {
            match operation {
                TypedInstruction::BeginMarkedContent(_) => marked += 1,
                TypedInstruction::BeginMarkedContentWithProperties(begin) => {
                    marked += 1;
                    if let (Object::Dict(properties), None) = (begin.1, &page.actual_text) {
                        page.actual_text = properties.get::<Object<'_>>("ActualText").as_ref().and_then(text_string);
                        replaced = page.actual_text.is_some().then_some(marked);
                    }
                }
                TypedInstruction::EndMarkedContent(_) => {
                    if replaced.take_if(|depth| *depth == marked).is_some() {
                        // What is left stands for a picture.
                        page.words.say(&page.actual_text.take().unwrap_or_default());
                    }
                    marked = marked.saturating_sub(1);
                }
                TypedInstruction::SaveState(_) if saved.len() < 256 => saved.push(page.style.clone()),
                TypedInstruction::RestoreState(_) => page.style = saved.pop().unwrap_or_default(),
                TypedInstruction::Transform(by) => {
                    let by = [by.0, by.1, by.2, by.3, by.4, by.5].map(|number| number.as_f32());
                    page.style.page = Matrix(by).then(page.style.page);
                }
                TypedInstruction::TextFont(font) => {
                    page.style.font = resources.get_font(font.0).map(|font| self.font(&font));
                    page.style.size = font.1.as_f32();
                }
                TypedInstruction::XObject(name) => self.form(name.0, resources, page),
                other => show(&other, page),
            }
            if page.words.is_full() {
                return;
            }
        }
        page.actual_text.take_if(|_| replaced.is_some());
    }

    fn font(&mut self, font: &Dict<'_>) -> Rc<Font> {
        let Some(id) = font.obj_id() else { return Rc::new(Font::new(font)) };
        Rc::clone(self.fonts.entry(id).or_insert_with(|| Rc::new(Font::new(font))))
    }

    /// Reads a drawing that stands in this one.
    fn form(&mut self, name: &Name<'_>, resources: &Resources<'_>, page: &mut Page<'_>) {
        let Some(form) = resources.get_x_object(name) else { return };
        let is_form = form.dict().get::<Name<'_>>("Subtype").is_some_and(|kind| *kind == *b"Form");
        let [a, b, c, d, ..] = page.style.page.0;
        self.has_large_image |= !is_form && (a * d - b * c).abs() >= limits::PDF_SCAN_AREA_MIN;
        if !is_form || self.depth >= limits::PDF_FORMS_DEEP_MAX || self.forms >= limits::PDF_FORMS_MAX {
            return;
        }
        self.forms += 1;
        let Ok(content) = form.decoded_data() else { return };
        let outside = page.style.clone();
        let by: Vec<f32> = form.dict().get::<Array<'_>>("Matrix").into_iter().flat_map(|by| by.iter::<f32>()).collect();
        if let Ok(by) = <[f32; 6]>::try_from(by) {
            page.style.page = Matrix(by).then(page.style.page);
        }
        self.depth += 1;
        match form.dict().get::<Dict<'_>>("Resources") {
            Some(own) => self.read(&content, &Resources::new(own), page),
            None => self.read(&content, resources, page),
        }
        self.depth -= 1;
        page.style = outside;
    }
}

/// What concerns text alone.
fn show(operation: &TypedInstruction<'_, '_>, page: &mut Page<'_>) {
    match operation {
        TypedInstruction::BeginText(_) => (page.at, page.line) = (Matrix::SAME, Matrix::SAME),
        TypedInstruction::CharacterSpacing(by) => page.style.spacing.0 = by.0.as_f32(),
        TypedInstruction::WordSpacing(by) => page.style.spacing.1 = by.0.as_f32(),
        TypedInstruction::HorizontalScaling(by) => page.style.stretch = by.0.as_f32() / 100.0,
        TypedInstruction::TextLeading(by) => page.style.leading = by.0.as_f32(),
        TypedInstruction::NextLine(by) => page.next_line(by.0.as_f32(), by.1.as_f32()),
        TypedInstruction::NextLineAndSetLeading(by) => {
            page.style.leading = -by.1.as_f32();
            page.next_line(by.0.as_f32(), by.1.as_f32());
        }
        TypedInstruction::NextLineUsingLeading(_) => page.next_line(0.0, -page.style.leading),
        TypedInstruction::SetTextMatrix(to) => {
            page.line = Matrix([to.0, to.1, to.2, to.3, to.4, to.5].map(|number| number.as_f32()));
            page.at = page.line;
        }
        TypedInstruction::ShowText(text) => page.show(text.0.as_bytes()),
        TypedInstruction::ShowTexts(parts) => {
            for part in parts.0.iter::<Object<'_>>() {
                match part {
                    Object::String(text) => page.show(text.as_bytes()),
                    Object::Number(number) => page.go_back(number.as_f32()),
                    _ => {}
                }
            }
        }
        TypedInstruction::NextLineAndShowText(text) => {
            page.next_line(0.0, -page.style.leading);
            page.show(text.0.as_bytes());
        }
        TypedInstruction::ShowTextWithParameters(text) => {
            page.style.spacing = (text.1.as_f32(), text.0.as_f32());
            page.next_line(0.0, -page.style.leading);
            page.show(text.2.as_bytes());
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The text of a page with this content and these annotations. In the font `/C`, codes are UTF-16.
    fn text(content: &str, annotations: &str) -> String {
        let fonts =
            "/F<</Type/Font/Subtype/Type1/BaseFont/Courier>>/C<</Type/Font/Subtype/Type0/Encoding/UniGB-UCS2-H>>";
        let objects = [
            "<</Type/Catalog/Pages 2 0 R>>".to_owned(),
            "<</Type/Pages/Kids[3 0 R]/Count 1>>".to_owned(),
            format!(
                "<</Type/Page/Parent 2 0 R/MediaBox[0 0 600 800]/Contents 4 0 R/Resources<</Font<<{fonts}>>>>/Annots[{annotations}]>>"
            ),
            format!("<</Length {}>>\nstream\n{content}\nendstream", content.len()),
        ];
        let (mut file, mut table) = ("%PDF-1.7\n".to_owned(), "xref\n0 5\n0000000000 65535 f \n".to_owned());
        for (number, object) in (1..).zip(objects) {
            table += &format!("{:010} 00000 n \n", file.len());
            file += &format!("{number} 0 obj\n{object}\nendobj\n");
        }
        let file = format!("{file}{table}trailer\n<</Size 5/Root 1 0 R>>\nstartxref\n{}\n%%EOF", file.len());
        let mut words = Words::default();
        read(file.into_bytes(), &mut words);
        words.finish().unwrap_or_default()
    }

    #[test]
    fn actual_text_replaces_what_the_font_says() {
        let content = "BT /F 10 Tf 50 700 Td (a) Tj /Span<</ActualText<FEFF95E8>>> BDC (x) Tj /P BMC (y) Tj EMC (z) Tj EMC (b) Tj ET";
        assert_eq!(text(content, ""), "a门b");
    }

    #[test]
    fn a_word_divided_at_the_end_of_a_line_is_joined() {
        let content = r"BT /F 10 Tf 12 TL 50 700 Td (an inter-) Tj (national well-) ' (known soft\255) ' (ware in Anna-) ' (Lena) ' ET";
        assert_eq!(text(content, ""), "an international wellknown software in Anna- Lena\nnational known");
    }

    #[test]
    fn turned_and_vertical_chinese_stays_together() {
        let turned = "BT /C 10 Tf 0 1 -1 0 50 100 Tm <90E8> Tj 10 0 Td <95E8> Tj 10 0 Td <610F> Tj ET";
        assert_eq!(text(turned, ""), "部门意");
        let columns = "BT /C 10 Tf 500 700 Td <90E8> Tj 0 -10 Td <95E8> Tj -100 10 Td <610F> Tj 0 -10 Td <89C1> Tj ET";
        assert_eq!(text(columns, ""), "部门\n意见");
    }

    #[test]
    fn form_fields_and_comments_are_read_unless_they_are_concealed() {
        let annotations = "<</Subtype/Widget/V<FEFF5F204F1F>>> <</Subtype/Widget/Parent<</V[(red)(green)]>>>> \
            <</Subtype/Widget/V/Yes>> <</Subtype/Widget/Ff 8192/V(password)>> <</Subtype/Widget/F 2/V(hidden)>> \
            <</Subtype/Text/Contents(check this)>>";
        assert_eq!(text("BT /F 10 Tf (Name:) Tj ET", annotations), "Name:\n张伟\nred\ngreen\ncheck this");
    }
}
