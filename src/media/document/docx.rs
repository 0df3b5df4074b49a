//! Previews of `.docx` files (ECMA-376, part 1, 17): the body with its headings, lists and tables, as if all tracked changes were
//! accepted. Hidden text, field codes and the targets of links are left out.

use std::collections::HashMap;
use std::io::{BufReader, Read, Seek};

use zip::ZipArchive;

use super::numbering::Numbering;
use super::xml::{self, Element, Tree};
use super::{
    Budget, DocumentPreview, PreviewBlock, PreviewCell, PreviewError, PreviewParagraph, PreviewRun, PreviewStyle,
    Previewed,
};
use crate::limits;

/// Elements whose content is not part of the text. `Fallback` repeats a drawing for older programs.
const SKIPPED: &[&str] = &["del", "moveFrom", "pPr", "sdtPr", "Fallback", "rt"];

/// The index of the part with the body; Word for the web calls it `document2.xml`.
pub(super) fn main_part(archive: &ZipArchive<impl Read + Seek>) -> Option<usize> {
    ["word/document.xml", "word/document2.xml"].iter().find_map(|name| archive.index_for_name(name))
}

pub(super) fn read(archive: &mut ZipArchive<impl Read + Seek>, main: usize) -> Previewed {
    let [styles, numbering] = ["word/styles.xml", "word/numbering.xml"].map(|name| archive.index_for_name(name));
    let [document, styles, numbering] = [Some(main), styles, numbering].map(|index| {
        let part = index.and_then(|index| archive.by_index(index).ok());
        part.map_or_else(Tree::default, |part| {
            xml::parse(BufReader::new(part.take(limits::FILE_TEXT_UNPACKED_BYTES_MAX)))
        })
    });
    preview(&document, &styles.root, &numbering.root)
}

fn preview(document: &Tree, styles: &Element, numbering: &Element) -> Previewed {
    let body = document.root.find(&["body"]).ok_or(PreviewError::Damaged)?;
    let styles =
        styles.children_named("style").filter_map(|style| Some((style.attribute("styleId")?, style))).collect();
    let mut reader = Reader { styles, numbering: Numbering::new(numbering), budget: Budget::default() };
    let mut blocks = Vec::new();
    reader.blocks(body, &mut blocks);
    Ok(DocumentPreview::Document { blocks, truncated: document.is_cut || reader.budget.is_exceeded })
}

struct Reader<'a> {
    styles: HashMap<&'a str, &'a Element>,
    numbering: Numbering<'a>,
    budget: Budget,
}

impl<'a> Reader<'a> {
    /// A paragraph or run, then its style and the styles which that is based on: the order in which properties apply.
    fn cascade(&self, element: &'a Element, style_path: &[&str]) -> Vec<&'a Element> {
        let style = |id: Option<&str>| self.styles.get(id?).copied();
        let styles = std::iter::successors(style(element.value(style_path)), |one| style(one.value(&["basedOn"])));
        std::iter::once(element).chain(styles.take(limits::PREVIEW_STYLE_DEPTH_MAX)).collect()
    }

    fn blocks(&mut self, parent: &'a Element, blocks: &mut Vec<PreviewBlock>) {
        for element in descendants(parent, &["p", "tbl"]) {
            if self.budget.is_exceeded {
                return;
            }
            if element.name == "tbl" {
                blocks.push(PreviewBlock::Table(self.table(element)));
            } else {
                self.paragraph(element, blocks);
            }
        }
    }

    /// Adds a paragraph unless it is empty, and then the text boxes that are anchored in it.
    fn paragraph(&mut self, element: &'a Element, blocks: &mut Vec<PreviewBlock>) {
        let mut runs = Vec::new();
        for run in descendants(element, &["r"]) {
            self.run(run, &mut runs);
        }
        let cascade = self.cascade(element, &["pPr", "pStyle"]);
        let value = |path: &[&str]| cascade.iter().copied().find_map(|source| source.value(path));
        let depth: u8 = value(&["pPr", "numPr", "ilvl"]).and_then(|depth| depth.parse().ok()).unwrap_or(0);
        let is_deleted = element.find(&["pPr", "rPr", "del"]).is_some();
        let list = value(&["pPr", "numPr", "numId"]).filter(|_| !is_deleted);
        let marker = list.and_then(|list| self.numbering.next_marker(list, depth.into()));
        if !runs.is_empty() {
            let marker = marker.map(|marker| self.budget.take_text(&marker));
            blocks.push(PreviewBlock::Paragraph(PreviewParagraph {
                runs,
                heading: cascade.iter().find_map(|source| outline_level(source)).filter(|level| *level <= 9),
                depth: marker.is_some().then_some(depth),
                marker,
                centred: value(&["pPr", "jc"]) == Some("center"),
            }));
        }
        for text_box in descendants(element, &["txbxContent"]) {
            self.blocks(text_box, blocks);
        }
    }

    fn run(&mut self, element: &'a Element, runs: &mut Vec<PreviewRun>) {
        let cascade = self.cascade(element, &["rPr", "rStyle"]);
        let property = |name: &str| cascade.iter().copied().find_map(|source| source.find(&["rPr", name]));
        let is_on = |name: &str| {
            property(name).is_some_and(|found| !matches!(found.attribute("val"), Some("0" | "false" | "off" | "none")))
        };
        if is_on("vanish") {
            return;
        }
        let position = property("vertAlign").and_then(|found| found.attribute("val"));
        let styles = [
            (is_on("b"), PreviewStyle::Bold),
            (is_on("i"), PreviewStyle::Italic),
            (is_on("u"), PreviewStyle::Underline),
            (is_on("strike") || is_on("dstrike"), PreviewStyle::Strike),
            (position == Some("superscript"), PreviewStyle::Superscript),
            (position == Some("subscript"), PreviewStyle::Subscript),
        ];
        let styles: Vec<_> = styles.into_iter().filter_map(|(is_on, style)| is_on.then_some(style)).collect();
        for child in descendants(element, &["t", "tab", "br", "cr", "noBreakHyphen", "drawing", "pict", "object"]) {
            match child.name.as_str() {
                "t" => self.add_text(runs, &child.text, &styles),
                "tab" => self.add_text(runs, "\t", &styles),
                "br" if child.attribute("type") == Some("page") => {}
                "br" | "cr" => self.add_text(runs, "\n", &styles),
                "noBreakHyphen" => self.add_text(runs, "-", &styles),
                _ if descendants(child, &["txbxContent"]).is_empty() && self.budget.take_part() => {
                    runs.push(PreviewRun { text: String::new(), styles: vec![PreviewStyle::Image] });
                }
                _ => {}
            }
        }
    }

    /// Word splits text into many runs of the same style; they are joined again.
    fn add_text(&mut self, runs: &mut Vec<PreviewRun>, text: &str, styles: &[PreviewStyle]) {
        if text.is_empty() || self.budget.is_exceeded {
            return;
        }
        if let Some(last) = runs.last_mut().filter(|last| last.styles == styles) {
            last.text.push_str(&self.budget.take_text(text));
        } else if self.budget.take_part() {
            runs.push(PreviewRun { text: self.budget.take_text(text), styles: styles.to_vec() });
        }
    }

    fn table(&mut self, table: &'a Element) -> Vec<Vec<PreviewCell>> {
        let mut rows: Vec<Vec<PreviewCell>> = Vec::new();
        // For each column of the grid, the row and index of the last cell that began there.
        let mut above: HashMap<u32, (usize, usize)> = HashMap::new();
        for row in descendants(table, &["tr"]).into_iter().filter(|row| row.find(&["trPr", "del"]).is_none()) {
            if !self.budget.take_part() {
                break;
            }
            let (mut cells, mut column) = (Vec::new(), 0);
            for cell in descendants(row, &["tc"]) {
                let columns =
                    cell.number(&["tcPr", "gridSpan"]).unwrap_or(1).clamp(1, limits::PREVIEW_COLUMNS_MAX as u32);
                let continues =
                    cell.find(&["tcPr", "vMerge"]).is_some_and(|merge| merge.attribute("val") != Some("restart"));
                let merged = above.get(&column).filter(|_| continues);
                if let Some(merged) = merged.and_then(|(row, index)| rows.get_mut(*row)?.get_mut(*index)) {
                    merged.rows += 1;
                } else if self.budget.take_part() {
                    above.insert(column, (rows.len(), cells.len()));
                    cells.push(PreviewCell { paragraphs: self.cell_paragraphs(cell), columns, rows: 1 });
                }
                column += columns;
            }
            rows.push(cells);
        }
        rows
    }

    fn cell_paragraphs(&mut self, cell: &'a Element) -> Vec<PreviewParagraph> {
        let mut blocks = Vec::new();
        self.blocks(cell, &mut blocks);
        let flatten = |block| match block {
            PreviewBlock::Paragraph(paragraph) => vec![paragraph],
            PreviewBlock::Table(rows) => rows.into_iter().flatten().flat_map(|cell| cell.paragraphs).collect(),
        };
        blocks.into_iter().flat_map(flatten).collect()
    }
}

/// The outermost elements with these names below `parent`, through wrappers such as links and content controls.
fn descendants<'a>(parent: &'a Element, names: &[&str]) -> Vec<&'a Element> {
    let mut found = Vec::new();
    for child in parent.children.iter().filter(|child| !SKIPPED.contains(&child.name.as_str())) {
        if names.contains(&child.name.as_str()) {
            found.push(child);
        } else {
            found.extend(descendants(child, names));
        }
    }
    found
}

/// The level that a paragraph or style sets, from 1; 10 is body text. Built-in styles have English names in every language of Word.
fn outline_level(source: &Element) -> Option<u8> {
    let name = source.value(&["name"]).unwrap_or_default().to_ascii_lowercase();
    let named = if name == "title" { Some(1) } else { name.strip_prefix("heading ").and_then(|n| n.parse().ok()) };
    let level = source.value(&["pPr", "outlineLvl"]).and_then(|level| level.parse::<u8>().ok()?.checked_add(1));
    named.or(level).filter(|level| *level > 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn document(body: &str) -> (Vec<PreviewBlock>, bool) {
        let styles = r#"<styles><style styleId="1"><name val="heading 2"/></style>
            <style styleId="own"><basedOn val="1"/></style><style styleId="loop"><basedOn val="loop"/></style></styles>"#;
        let tree = xml::parse(format!("<w:document><w:body>{body}</w:body></w:document>").as_bytes());
        match preview(&tree, &xml::parse(styles.as_bytes()).root, &Element::default()) {
            Ok(DocumentPreview::Document { blocks, truncated }) => (blocks, truncated),
            other => panic!("{other:?}"),
        }
    }

    fn paragraphs(body: &str) -> Vec<PreviewParagraph> {
        let only = |block| if let PreviewBlock::Paragraph(paragraph) = block { Some(paragraph) } else { None };
        document(body).0.into_iter().filter_map(only).collect()
    }

    #[test]
    fn only_what_word_shows_is_taken() {
        let found = paragraphs(
            r#"<p><r><t>Pay </t></r><del><r><delText>90</delText></r></del><ins><r><t>30</t></r></ins>
            <r><rPr><vanish/></rPr><t>secret</t></r><r><instrText>PAGE</instrText></r>
            <hyperlink id="javascript:x"><r><rPr><b val="0"/></rPr><t> &lt;days&gt;</t></r></hyperlink>
            <r><AlternateContent><Choice><drawing><txbxContent><p><r><t>box</t></r></p></txbxContent></drawing></Choice>
            <Fallback><pict><txbxContent><p><r><t>box</t></r></p></txbxContent></pict></Fallback></AlternateContent></r></p>"#,
        );
        let texts: Vec<_> = found.iter().flat_map(|one| &one.runs).map(|run| run.text.as_str()).collect();
        assert_eq!(texts, ["Pay 30 <days>", "box"]);
    }

    #[test]
    fn headings_are_found_through_their_styles() {
        let body =
            ["own", "loop"].map(|id| format!(r#"<p><pPr><pStyle val="{id}"/></pPr><r><t>a</t></r></p>"#)).concat();
        assert_eq!(paragraphs(&body).iter().map(|one| one.heading).collect::<Vec<_>>(), [Some(2), None]);
    }

    #[test]
    fn long_and_deep_documents_are_cut() {
        let (blocks, truncated) = document(&"<p><r><t>a</t></r></p>".repeat(limits::PREVIEW_PARTS_MAX + 1));
        assert_eq!((blocks.len(), truncated), (limits::PREVIEW_PARTS_MAX, true));
        let (blocks, truncated) = document(&format!("<p><r><t>a</t></r></p>{}", "<tbl><tr><tc>".repeat(100_000)));
        assert_eq!((blocks.len(), truncated), (2, true));
    }
}
