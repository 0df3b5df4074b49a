//! Previews and text of files that LibreOffice saved (`fixtures/media/office/make.py`), and of long, locked and damaged ones.

use std::fs;
use std::io::Read as _;

use flate2::read::GzDecoder;
use holdfast::limits;
use holdfast::media::document::{DocumentPreview, PreviewError, Previewed};
use serde_json::{Value, json};

use super::{Desk, stored};

fn fixture(name: &str) -> Vec<u8> {
    let mut file = fs::read(stored(&format!("office/{name}"))).unwrap();
    if name.ends_with(".gz") {
        GzDecoder::new(&std::mem::take(&mut file)[..]).read_to_end(&mut file).unwrap();
    }
    file
}

async fn preview(name: &str, content: &[u8]) -> Previewed {
    let desk = Desk::new();
    let path = desk.dir.path().join("upload");
    fs::write(&path, content).unwrap();
    desk.media.preview_document(fs::File::open(path).unwrap(), name).await
}

async fn as_json(name: &str, content: &[u8]) -> Value {
    serde_json::to_value(preview(name, content).await.unwrap_or_else(|error| panic!("{name}: {error}"))).unwrap()
}

fn paragraphs(document: &Value) -> Vec<&str> {
    let blocks = document["blocks"].as_array().unwrap();
    blocks.iter().map(|block| block["paragraph"]["runs"][0]["text"].as_str().unwrap()).collect()
}

#[tokio::test]
async fn a_docx_keeps_its_headings_lists_and_tables() {
    let document = as_json("contract.docx", &fixture("contract.docx")).await;
    let blocks = &document["blocks"];
    assert_eq!((&document["kind"], &document["truncated"]), (&json!("document"), &json!(false)));
    assert_eq!(blocks[0]["paragraph"], json!({"runs": [{"text": "采购合同"}], "heading": 1}));
    let runs =
        json!([{"text": "Payment is due in "}, {"text": "thirty", "styles": ["bold"]}, {"text": " days <script>."}]);
    assert_eq!(blocks[1]["paragraph"]["runs"], runs);
    assert_eq!(blocks[3]["paragraph"], json!({"runs": [{"text": "Café prices apply"}], "marker": "2.", "depth": 0}));
    let cell =
        |text, columns, rows| json!({"paragraphs": [{"runs": [{"text": text}]}], "columns": columns, "rows": rows});
    let table = json!([[cell("清单", 2, 1)], [cell("螺栓", 1, 2), cell("M6", 1, 1)], [cell("M8", 1, 1)]]);
    assert_eq!(blocks[4]["table"], table);
}

#[tokio::test]
async fn doc_and_rtf_files_give_the_paragraphs_that_word_shows() {
    for name in ["contract.doc", "contract.rtf"] {
        let document = as_json(name, &fixture(name)).await;
        let start = ["采购合同", "Payment is due in thirty days <script>.", "交货地点：青禾仓库", "Café prices apply"];
        assert_eq!(paragraphs(&document), [&start[..], &["清单", "螺栓 M6", "M8"]].concat(), "{name}");
    }
}

#[tokio::test]
async fn a_workbook_shows_its_visible_cells_as_formatted() {
    for name in ["orders.xlsx", "orders.xls", "orders.ods"] {
        let sheets = as_json(name, &fixture(name)).await["sheets"].take();
        assert_eq!(
            (&sheets[0]["name"], &sheets[1]["name"], &sheets[2]),
            (&json!("订单"), &json!("Notes"), &Value::Null)
        );
        assert_eq!(sheets[0]["columns"], json!(["A", "C", "D", "E", "F"]), "{name}");
        let rows = json!([
            {"number": 1, "cells": ["三月订单"]},
            {"number": 2, "cells": ["客户", "Date", "Amount", "Discount", "Number"]},
            {"number": 3, "cells": ["远山物流", "2026年3月8日", "¥12,800.50", "12.5%", "00042"]},
            {"number": 5, "cells": ["Total", "", "25,601"]},
        ]);
        assert_eq!(sheets[0]["rows"], rows, "{name}");
        assert_eq!(sheets[1]["rows"], json!([{"number": 2, "cells": ["", "1,234.50"]}]), "{name}");
        if name != "orders.ods" {
            assert_eq!(sheets[0]["merges"], json!([{"row": 0, "column": 0, "rows": 1, "columns": 5}]), "{name}");
        }
    }
}

#[tokio::test]
async fn compound_files_are_told_apart_by_their_streams_and_searched() {
    let desk = Desk::new();
    for (name, media_type, text) in [
        ("orders.xls", "application/vnd.ms-excel", "远山物流"),
        ("contract.doc", "application/msword", "交货地点：青禾仓库"),
        ("show.ppt.gz", "application/vnd.ms-powerpoint", "第一页\n第二页"),
    ] {
        for sent_as in [name, "report.doc", "report.et"] {
            let looked = desk.look(sent_as, &fixture(name)).await;
            assert_eq!(looked.file_type.media_type, media_type, "{name} as {sent_as}");
            assert!(looked.text.as_ref().is_some_and(|found| found.contains(text)), "{name}: {:?}", looked.text);
        }
    }
}

#[tokio::test]
async fn a_file_without_a_preview_says_why() {
    for name in ["locked.doc", "locked.docx", "locked.xls", "locked.ods"] {
        assert_eq!(preview(name, &fixture(name)).await, Err(PreviewError::Encrypted), "{name}");
        assert_eq!(Desk::new().look(name, &fixture(name)).await.text, None, "{name}");
    }
    for name in ["contract.doc", "contract.docx", "orders.xls", "orders.xlsx"] {
        let file = fixture(name);
        assert_eq!(preview(name, &file[..file.len() / 2]).await, Err(PreviewError::Damaged), "half of {name}");
        assert_eq!(preview(name, &[0; 600]).await, Err(PreviewError::Damaged), "zeros as {name}");
    }
    for name in ["held-1.jpg", "named-font.pdf"] {
        assert_eq!(preview(name, &fs::read(stored(name)).unwrap()).await, Err(PreviewError::Unsupported), "{name}");
    }
}

#[tokio::test]
async fn a_table_is_the_same_however_it_was_saved() {
    let text = "姓名,备注\r\n张伟,\"华东, 上海\"\r\n";
    let utf_16 = format!("\u{feff}{}", text.replace("名,", "名\t").replace("伟,", "伟\t"));
    for (name, file) in [
        ("a.csv", text.as_bytes().to_vec()),
        ("a.CSV", encoding_rs::GBK.encode(text).0.into_owned()),
        ("a.csv", format!("\u{feff}sep=,\r\n{text}").into_bytes()),
        ("a.tsv", utf_16.encode_utf16().flat_map(u16::to_le_bytes).collect()),
        ("export.xls", utf_16.into_bytes()),
    ] {
        let rows = json!([{"number": 1, "cells": ["姓名", "备注"]}, {"number": 2, "cells": ["张伟", "华东, 上海"]}]);
        assert_eq!(as_json(name, &file).await["sheets"][0]["rows"], rows, "{name}");
    }
    let page = b"<html><script>alert(1)</script><p>Total</p></html>";
    assert_eq!(paragraphs(&as_json("export.xls", page).await), ["Total"]);
    assert_eq!(as_json("page.html", page).await["text"].as_str().unwrap().as_bytes(), page);
}

#[tokio::test]
async fn long_files_are_cut_and_say_so() {
    let line = format!("{}\n", "长".repeat(99));
    for (file, lines) in [
        ("a\n".repeat(limits::PREVIEW_LINES_MAX + 1), limits::PREVIEW_LINES_MAX),
        (line.repeat(4_000), limits::PREVIEW_TEXT_BYTES_MAX / line.len()),
    ] {
        let Ok(DocumentPreview::Text { text, truncated, .. }) = preview("a.log", file.as_bytes()).await else {
            panic!()
        };
        assert_eq!((text.lines().count(), truncated, file.starts_with(&text)), (lines, true, true));
    }
    for (rows, truncated) in [(limits::PREVIEW_ROWS_MAX, false), (limits::PREVIEW_ROWS_MAX + 1, true)] {
        let sheet = as_json("a.csv", "a,b\n".repeat(rows).as_bytes()).await["sheets"][0].take();
        let shown = sheet["rows"].as_array().unwrap().len();
        assert_eq!((shown, &sheet["truncated"]), (limits::PREVIEW_ROWS_MAX, &json!(truncated)));
    }
}
