//! Decodes a text file whose encoding is not declared. Unlike an import, a preview or a search can afford to guess.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8};

use super::super::kind::text_at;
use crate::limits;

/// Below this many non-ASCII bytes, statistics are unreliable and the rules for Chinese and western names come first.
const SHORT_SAMPLE_BYTES: usize = 40;

/// A decoded file.
pub(crate) struct Decoded {
    /// Its lines end with a line feed.
    pub(crate) text: String,
    pub(crate) encoding: &'static Encoding,
}

/// Decodes a file or its beginning. `None`: it is not text.
pub(crate) fn decode(bytes: &[u8]) -> Option<Decoded> {
    let encoding = Encoding::for_bom(bytes).map_or_else(|| guess(bytes), |(encoding, _)| encoding);
    let text = encoding.decode_with_bom_removal(bytes).0;
    // A log may have a few; compressed data has one in ten.
    let controls = text.chars().filter(|c| matches!(c, '\0'..='\u{6}' | '\u{e}'..='\u{19}' | '\u{1c}'..='\u{1f}'));
    (controls.count() * 50 <= text.len())
        .then(|| Decoded { text: text.replace("\r\n", "\n").replace('\r', "\n").replace('\u{feff}', ""), encoding })
}

fn guess(bytes: &[u8]) -> &'static Encoding {
    let by_rules = |sample: &[u8]| text_at(sample).and_then(|(_, name)| Encoding::for_label(name.as_bytes()));
    if let Some(utf_16) = unmarked_utf_16(sample(bytes, 0)) {
        return utf_16;
    }
    if is_mostly_utf_8(bytes) {
        return UTF_8;
    }
    // From the line of the first byte that tells encodings apart.
    let first = bytes.iter().position(|byte| !byte.is_ascii()).unwrap_or(0);
    let line = memchr::memrchr(b'\n', &bytes[..first]).unwrap_or(0);
    let sample = sample(bytes, line.max(first.saturating_sub(SHORT_SAMPLE_BYTES)));
    let is_short = sample.iter().filter(|byte| !byte.is_ascii()).count() < SHORT_SAMPLE_BYTES;
    is_short.then(|| by_rules(sample)).flatten().filter(|found| *found != UTF_8).unwrap_or_else(|| {
        let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
        detector.feed(sample, false);
        detector.guess(None, Utf8Detection::Deny)
    })
}

/// UTF-16 has a zero beside every ASCII character, line feeds included. A few zeros elsewhere are the padding of an export.
fn unmarked_utf_16(head: &[u8]) -> Option<&'static Encoding> {
    let zeros = memchr::memchr_iter(0, head).count();
    let (text, name) = (zeros > 0).then(|| text_at(head))??;
    Encoding::for_label(name.as_bytes()).filter(|_| zeros * 8 >= head.len() || text.contains('\n'))
}

fn sample(bytes: &[u8], start: usize) -> &[u8] {
    &bytes[start..bytes.len().min(start + limits::ENCODING_SAMPLE_BYTES)]
}

/// Allows for a last character that is cut, and for stray bytes between many valid characters.
fn is_mostly_utf_8(bytes: &[u8]) -> bool {
    let (mut valid, mut invalid) = (0, 0);
    for chunk in bytes.utf8_chunks() {
        valid += chunk.valid().chars().filter(|c| !c.is_ascii()).count();
        invalid += usize::from(!chunk.invalid().is_empty());
    }
    valid >= 3 * invalid
}

#[cfg(test)]
mod tests {
    use encoding_rs::{BIG5, EUC_KR, GBK, SHIFT_JIS, WINDOWS_1250, WINDOWS_1251, WINDOWS_1252};

    use super::*;

    #[test]
    fn legacy_encodings_are_recognised() {
        for (encoding, text) in [
            (GBK, "张伟"),
            (GBK, "服务器将在星期五晚上更新，请各部门提前保存文件。\n如有问题请联系信息部。"),
            (BIG5, "伺服器將在星期五晚上更新，請各部門提前儲存檔案。\n如有問題請聯絡資訊部。"),
            (SHIFT_JIS, "サーバーは金曜日の夜に更新されます。事前にファイルを保存してください。"),
            (EUC_KR, "서버는 금요일 밤에 업데이트됩니다. 미리 파일을 저장해 주십시오."),
            (WINDOWS_1251, "Сервер будет обновлён в пятницу вечером. Сохраните файлы заранее."),
            (WINDOWS_1252, "Größe: 5 € für Müller"),
            (WINDOWS_1250, "Serwer zostanie wyłączony w piątek. Proszę zapisać pliki wcześniej."),
        ] {
            assert_eq!(decode(&encoding.encode(text).0).unwrap().text, text, "{}", encoding.name());
        }
    }

    #[test]
    fn stray_bytes_do_not_spoil_a_log() {
        let log = ["启动完成\r\n".as_bytes(), b"\xff\0 ", "连接已经建立，等待请求，端口八零八零".as_bytes()].concat();
        assert_eq!(decode(&log).unwrap().text, "启动完成\n\u{fffd}\0 连接已经建立，等待请求，端口八零八零");
        let padded = "姓名,部门,入职日期,工资\n张伟\0,销售部,2026-03-08,12800.5\n";
        assert_eq!(decode(padded.as_bytes()).unwrap().text, padded);
        assert!(decode(&(0..=255).collect::<Vec<u8>>()).is_none());
    }
}
