//! Files that lie, hang or unpack without end: nothing happens, and they are plain files.

use std::io::{Cursor, Write as _};

use holdfast::media::{Kind, Looked, Media};

use super::{Desk, options, stored};
use crate::support::until;

#[track_caller]
fn assert_plain(looked: &Looked, kind: Kind) {
    assert_eq!(looked.file_type.kind, kind);
    assert!(looked.previews.is_empty() && looked.size.is_none() && looked.text.is_none());
}

/// A PNG whose header tells of this size, and of eight bytes for each point.
fn png_of((width, height): (u32, u32), data: &[u8]) -> Vec<u8> {
    let mut file = b"\x89PNG\r\n\x1a\n".to_vec();
    let head = [&width.to_be_bytes()[..], &height.to_be_bytes(), &[16, 6, 0, 0, 0]].concat();
    for (name, content) in [(b"IHDR", &head[..]), (b"IDAT", data), (b"IEND", &[])] {
        let mut sum = flate2::Crc::new();
        sum.update(&[name, content].concat());
        file.extend((content.len() as u32).to_be_bytes());
        file.extend([name, content].concat());
        file.extend(sum.sum().to_be_bytes());
    }
    file
}

/// So many zeros, packed.
fn packed_zeros(length: u64) -> Vec<u8> {
    let mut encoder = flate2::write::ZlibEncoder::new(Vec::new(), flate2::Compression::fast());
    std::io::copy(&mut std::io::Read::take(std::io::repeat(0), length), &mut encoder).unwrap();
    encoder.finish().unwrap()
}

/// The CPU time of the child processes that have ended: `cutime` and `cstime` of proc(5).
fn children_cpu_seconds() -> u64 {
    let stat = std::fs::read_to_string("/proc/self/stat").unwrap();
    let fields = stat.rsplit_once(')').unwrap().1.split_whitespace();
    fields.skip(13).take(2).map(|ticks| ticks.parse::<u64>().unwrap()).sum::<u64>() / 100
}

#[tokio::test]
async fn pictures_that_claim_to_be_huge_are_plain_files() {
    let desk = Desk::new();
    let before = children_cpu_seconds();
    assert_plain(&desk.look("a.png", &png_of((30_000, 30_000), &packed_zeros(1_000))).await, Kind::Picture);
    assert_plain(&desk.look("a.png", &png_of((15_000, 15_000), &packed_zeros(1_000))).await, Kind::Picture);
    let mut jpeg = std::fs::read(stored("held-1.jpg")).unwrap();
    let size = memchr::memmem::find(&jpeg, b"\xff\xc0").unwrap() + 5;
    jpeg[size..size + 4].copy_from_slice(&[0x75, 0x30, 0x75, 0x30]);
    assert_plain(&desk.look("a.jpg", &jpeg).await, Kind::Picture);
    let mut gif = std::fs::read(stored("moving.gif")).unwrap();
    gif[6..10].fill(0xff);
    assert_plain(&desk.look("a.gif", &gif).await, Kind::Picture);
    let used = children_cpu_seconds() - before;
    assert!(used < holdfast::limits::MEDIA_CPU_SECONDS_MAX - 2, "only the limit on CPU time ended one of them");
}

/// Rows of such a picture, all transparent.
fn rows_of((width, height): (u32, u32)) -> Vec<u8> {
    packed_zeros(u64::from(height) * (u64::from(width) * 8 + 1))
}

#[tokio::test]
async fn a_png_that_would_not_fit_into_memory_has_a_preview() {
    let desk = Desk::new();
    // A panorama has small previews: the program of the tests is not optimised, and gets no more time for them than the release.
    let size: (u32, u32) = (16_000, 1_250);
    assert!(u64::from(size.0 * size.1) * 8 > holdfast::limits::PICTURE_BYTES_MAX);
    let looked = desk.look("wall.png", &png_of(size, &rows_of(size))).await;
    assert_eq!((looked.size, looked.previews.len()), (Some(size), 3));
}

#[tokio::test]
async fn archives_that_unpack_without_end_are_plain_files() {
    let desk = Desk::new();
    let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for name in ["word/document.xml", "xl/workbook.xml", "content.xml"] {
        writer.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        let piece = vec![b' '; 1 << 20];
        (0..300).for_each(|_| writer.write_all(&piece).unwrap());
    }
    let file = writer.finish().unwrap().into_inner();
    for name in ["bomb.docx", "bomb.xlsx", "bomb.odt"] {
        assert_plain(&desk.look(name, &file).await, Kind::Document);
    }
}

/// A PDF whose only page is this content.
fn pdf(filter: &str, content: &[u8]) -> Vec<u8> {
    let mut file = b"%PDF-1.4\n1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj\n2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj\n\
        3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 9 9]/Contents 4 0 R/Resources<</Font<</F<</Type/Font/Subtype/Type1\
        /BaseFont/Helvetica>>>>/XObject<</X 4 0 R>>>>>>endobj\n"
        .to_vec();
    writeln!(file, "4 0 obj<</Subtype/Form/Length {}{filter}>>stream", content.len()).unwrap();
    file.extend(content);
    file.extend(b"\nendstream endobj\ntrailer<</Root 1 0 R>>\n");
    file
}

#[tokio::test]
async fn a_pdf_of_a_million_parts_or_without_end_does_no_harm() {
    let desk = Desk::new();
    let usual = desk.look("a.pdf", &pdf("", b"BT /F 12 Tf (hello) Tj ET /X Do /X Do")).await;
    assert!(usual.text.is_some_and(|text| text.starts_with("hello")), "also when it draws itself");
    assert_plain(&desk.look("a.pdf", &pdf("/Filter/FlateDecode", &packed_zeros(2 << 30))).await, Kind::Pdf);
    let mut many = pdf("", b"BT /F 12 Tf (hello) Tj ET");
    (5..1_000_000).for_each(|number| writeln!(many, "{number} 0 obj[{number}]endobj").unwrap());
    many.extend(b"trailer<</Root 1 0 R>>\n");
    assert_eq!(desk.look("a.pdf", &many).await.text.as_deref(), Some("hello"));
}

#[tokio::test]
async fn nothing_is_left_behind() {
    let desk = Desk::new();
    let looked = desk.stored("held-1.jpg").await;
    assert_eq!(desk.left().len(), 1);
    drop(looked);
    assert!(desk.left().is_empty());
    // Given up while it works: a picture that takes a second or more.
    let path = desk.dir.path().join("slow.png");
    std::fs::write(&path, png_of((4_600, 4_600), &rows_of((4_600, 4_600)))).unwrap();
    let begun = until("the work begins", async || desk.left().pop());
    tokio::select! {
        biased;
        _ = desk.media.look(&path, "slow.png") => panic!("it was too quick to be given up"),
        _ = begun => {}
    }
    until("its folder is removed", async || desk.left().is_empty().then_some(())).await;
    // Killed while it worked, the server finds at its next start what it had.
    std::fs::create_dir(desk.dir.path().join("media/look-7")).unwrap();
    std::fs::write(desk.dir.path().join("media/look-7/small"), "x").unwrap();
    drop(Media::open(options(desk.dir.path())).unwrap());
    assert!(desk.left().is_empty());
}
