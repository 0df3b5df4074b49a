//! PDF text. An input is a whole file, or a page's content, a font's entries and a CMap, separated by `|`: real files compress those
//! parts, which hides them from mutation.

#[path = "../../src/media/kind.rs"]
mod kind;
#[path = "../../src/media/text/mod.rs"]
mod text;

use std::fs::File;
use std::io::Write as _;
use std::sync::LazyLock;

use crate::limits;

/// The parser reads from a file.
static FILE: LazyLock<File> = LazyLock::new(|| {
    let path = std::env::temp_dir().join(format!("holdfast-fuzz-{}", std::process::id()));
    let file = File::options().read(true).append(true).create_new(true).open(&path).unwrap();
    std::fs::remove_file(path).unwrap();
    file
});

pub(crate) fn run(input: &[u8]) {
    let mut file = FILE.try_clone().unwrap();
    file.set_len(0).unwrap();
    file.write_all(&if input.starts_with(b"%PDF") { input.to_vec() } else { document(input) }).unwrap();
    let text = text::read(&mut file, kind::Kind::Pdf, "application/pdf").unwrap();
    assert!(text.is_none_or(|text| text.len() <= limits::FILE_TEXT_BYTES_MAX));
}

/// A document of one page. Its font is `/F`, and the CMap is object 6.
fn document(input: &[u8]) -> Vec<u8> {
    let mut parts = input.splitn(3, |byte| *byte == b'|');
    let [content, font, cmap] = [(); 3].map(|()| parts.next().unwrap_or_default());
    let stream =
        |data: &[u8]| [format!("<</Length {}>>\nstream\n", data.len()).as_bytes(), data, b"\nendstream"].concat();
    let objects = [
        b"<</Type/Catalog/Pages 2 0 R>>".to_vec(),
        b"<</Type/Pages/Kids[3 0 R]/Count 1>>".to_vec(),
        b"<</Type/Page/Parent 2 0 R/MediaBox[0 0 600 800]/Contents 4 0 R/Resources<</Font<</F 5 0 R>>>>>>".to_vec(),
        stream(content),
        [b"<</Type/Font", font, b">>"].concat(),
        stream(cmap),
    ];
    let (mut file, mut table) = (b"%PDF-1.7\n".to_vec(), String::from("xref\n0 7\n0000000000 65535 f \n"));
    for (number, object) in (1..).zip(objects) {
        table += &format!("{:010} 00000 n \n", file.len());
        file.extend([format!("{number} 0 obj\n").as_bytes(), &object, b"\nendobj\n"].concat());
    }
    let trailer = format!("{table}trailer\n<</Size 7/Root 1 0 R>>\nstartxref\n{}\n%%EOF", file.len());
    [file, trailer.into_bytes()].concat()
}
