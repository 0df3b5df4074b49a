//! The text of a PDF that the real Chromium has printed.

use holdfast::media::{Media, MediaOptions};
use tokio::process::Command;

use crate::targets::servers::installed;

/// The font has one glyph for a character and for the radical that looks like it, and Chromium names the radical.
#[tokio::test]
async fn chinese_that_chromium_printed_is_read_as_it_was_written() {
    let dir = tempfile::tempdir().unwrap();
    let font = installed("python").with_file_name("../radicals.ttf");
    std::fs::copy(font, dir.path().join("font.ttf")).expect("run `make backup-servers`");
    let lines = ["人民西部青年", "黄河小麦面粉", "方案文件目的"];
    let page = format!(
        "<meta charset=utf-8><style>@font-face {{ font-family: own; src: url(font.ttf) }} body {{ font-family: own }}</style>\
         <p>{}<p style='writing-mode: vertical-rl'>{}<p style='rotate: 90deg; width: 8em; margin-top: 5em'>{}",
        lines[0], lines[1], lines[2]
    );
    std::fs::write(dir.path().join("page.html"), page).unwrap();
    let mut chromium = Command::new("chromium-headless-shell");
    chromium.current_dir(dir.path()).kill_on_drop(true);
    chromium.args(["--no-sandbox", "--disable-gpu", "--disable-background-networking", "--user-data-dir=profile"]);
    chromium.args(["--no-pdf-header-footer", "--print-to-pdf=page.pdf"]);
    let output = chromium.arg(format!("file://{}/page.html", dir.path().display())).output().await.unwrap();
    let pdf = std::fs::read(dir.path().join("page.pdf")).unwrap_or_else(|_| panic!("{output:?}"));
    assert!(memchr::memmem::find(&pdf, b"VL-Gothic").is_some(), "another font was used");

    let program = env!("CARGO_BIN_EXE_holdfast").into();
    let media = Media::open(MediaOptions { folder: dir.path().join("media"), at_once: 1, program }).unwrap();
    let text = media.look(&dir.path().join("page.pdf"), "page.pdf").await.text.unwrap();
    assert_eq!(text.lines().collect::<Vec<_>>(), lines);
}
