//! Spreadsheets and CSV. An input that starts with `<` is XML, and is packed into an archive first: checksums and compression hide the
//! XML of real files from mutation. For Excel it is a sheet, its styles and its shared strings, separated by `|`.

use std::io::{Cursor, Write as _};

use crate::limits;
use crate::input::table;

const RELATIONS: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

pub(crate) fn run(input: &[u8]) {
    let file = match input {
        [b'<', b'o', ..] => archive(&[("content.xml", input)]),
        [b'<', ..] => excel(input),
        _ => input.to_vec(),
    };
    let Ok(table::Table { rows, .. }) = table::read(&file, <[_]>::len) else { return };
    assert!(rows.iter().all(|row| row.line > 0 && row.cells.len() <= limits::TABLE_COLUMNS_MAX));
}

fn excel(input: &[u8]) -> Vec<u8> {
    let mut parts = input.splitn(3, |byte| *byte == b'|');
    let [sheet, styles, strings] = [(); 3].map(|()| parts.next().unwrap_or_default());
    let relation = |kind: &str, target: &str| {
        format!(r#"<Relationship Id="{kind}" Type="{RELATIONS}/{kind}" Target="{target}"/>"#)
    };
    let package = format!("<Relationships>{}</Relationships>", relation("officeDocument", "xl/workbook.xml"));
    let targets = [("worksheet", "worksheets/a.xml"), ("styles", "styles.xml"), ("sharedStrings", "sharedStrings.xml")];
    let own = format!("<Relationships>{}</Relationships>", targets.map(|(kind, to)| relation(kind, to)).concat());
    let book = format!(
        r#"<workbook xmlns:r="{RELATIONS}"><sheets><sheet name="a" sheetId="1" r:id="worksheet"/></sheets></workbook>"#
    );
    archive(&[
        ("_rels/.rels", package.as_bytes()),
        ("xl/workbook.xml", book.as_bytes()),
        ("xl/_rels/workbook.xml.rels", own.as_bytes()),
        ("xl/worksheets/a.xml", sheet),
        ("xl/styles.xml", styles),
        ("xl/sharedStrings.xml", strings),
    ])
}

fn archive(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
    let stored = zip::write::SimpleFileOptions::default().compression_method(zip::CompressionMethod::Stored);
    for (name, bytes) in files {
        writer.start_file(*name, stored).unwrap();
        writer.write_all(bytes).unwrap();
    }
    writer.finish().unwrap().into_inner()
}
