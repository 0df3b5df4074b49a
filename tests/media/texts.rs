//! The text inside files, as people would search for it.

use holdfast::media::Kind;

use super::Desk;

async fn text(desk: &Desk, name: &str, kind: Kind) -> String {
    let looked = desk.stored(name).await;
    assert_eq!(looked.file_type.kind, kind, "{name}");
    looked.text.unwrap()
}

#[tokio::test]
async fn office_files_give_their_paragraphs() {
    let desk = Desk::new();
    let letter = text(&desk, "letter.docx", Kind::Document).await;
    assert_eq!(letter, "磐信会议纪要\n服务器在星期五更新。 Budget & plan\n\t表格");
    assert_eq!(text(&desk, "list.xlsx", Kind::Document).await, "姓名\t工号\t4711");
    assert_eq!(text(&desk, "show.pptx", Kind::Document).await, "第一页\n第二页");
    assert_eq!(text(&desk, "letter.odt", Kind::Document).await, "标题\n第一段 one");
}

#[tokio::test]
async fn a_pdf_gives_its_paragraphs_whatever_its_font_is() {
    let desk = Desk::new();
    let expected = "磐信服务器手册\n服务器断电以后，备用服务器会在两秒内接管。\nThe standby takes over at once.";
    for name in ["named-font.pdf", "own-font.pdf"] {
        assert_eq!(text(&desk, name, Kind::Pdf).await, expected, "{name}");
    }
}

#[tokio::test]
async fn a_text_is_read_in_the_encodings_people_use() {
    let desk = Desk::new();
    let text = "会议纪要\r\n服务器在星期五更新。\r\n";
    let wide = |order: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(order).collect::<Vec<u8>>();
    let files = [
        text.as_bytes().to_vec(),
        ["\u{feff}", text].concat().into_bytes(),
        encoding_rs::GB18030.encode(text).0.into_owned(),
        wide(u16::to_le_bytes),
        [vec![0xfe, 0xff], wide(u16::to_be_bytes)].concat(),
    ];
    for file in files {
        let looked = desk.look("notes.txt", &file).await;
        assert_eq!(looked.text.as_deref(), Some("会议纪要\n服务器在星期五更新。"));
        assert_eq!(looked.file_type.media_type, "text/plain");
    }
    let looked = desk.look("page.html", "<title>磐信</title><p>a&amp;b</p><script>no</script>".as_bytes()).await;
    assert_eq!(looked.text.as_deref(), Some("磐信\na&b"));
}

#[tokio::test]
async fn a_workbook_gives_its_comments_text_boxes_and_charts() {
    let comment = |text: &str| format!("<comment ref=\"A1\"><text><r><t>{text}</t></r></text></comment>");
    let chart = "<c:chart><a:p><a:t>销量</a:t></a:p><c:strCache><c:v>华东</c:v><c:v>华南</c:v></c:strCache><c:v>7</c:v></c:chart>";
    let file = std::io::Cursor::new(std::fs::read(super::stored("list.xlsx")).unwrap());
    let mut archive = zip::ZipWriter::new_append(file).unwrap();
    for (name, part) in [
        ("xl/comments1.xml", format!("<comments>{}{}</comments>", comment("待核实"), comment("checked"))),
        ("xl/drawings/drawing1.xml", "<xdr:txBody><a:p><a:r><a:t>文本框</a:t></a:r></a:p></xdr:txBody>".to_owned()),
        ("xl/charts/chart1.xml", chart.to_owned()),
    ] {
        archive.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        std::io::Write::write_all(&mut archive, part.as_bytes()).unwrap();
    }
    let looked = Desk::new().look("list.xlsx", &archive.finish().unwrap().into_inner()).await;
    assert_eq!(looked.text.as_deref(), Some("姓名\t工号\t4711\n待核实\nchecked\n文本框\n销量\n华东\n华南"));
}
