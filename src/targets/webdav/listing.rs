//! What a WebDAV server says of files and folders (RFC 4918, 9.1), in whichever of the forms that it may: full URLs or paths, of
//! its own host and folder or of one behind a proxy, with any characters encoded.
//!
//! Must never take half a listing for all of it, and never compare more of a path than what lies below the target's folder:
//! only that is spelt by us.

use holdfast_base::input::xml_character;
use quick_xml::Reader;
use quick_xml::events::Event;

/// What it says of one file or folder.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Told {
    /// The names on the way to it, decoded.
    pub(super) path: Vec<String>,
    pub(super) is_folder: bool,
    /// In bytes.
    pub(super) size: u64,
    /// In Unix milliseconds; 0: not said.
    pub(super) modified_ms: u64,
    /// Of this one alone, when there is one.
    pub(super) status: Option<u16>,
}

impl Told {
    /// Takes in the text of an element. Of several names the first is its own: later ones belong to properties.
    fn take_in(&mut self, element: &str, text: &str, is_property: bool) {
        match element {
            "href" if self.path.is_empty() => self.path = names(text),
            "getcontentlength" => self.size = text.parse().unwrap_or(self.size),
            "getlastmodified" => self.modified_ms = time(text).unwrap_or(self.modified_ms),
            "status" if !is_property => self.status = text.split(' ').nth(1).and_then(|code| code.parse().ok()),
            _ => {}
        }
    }

    /// Whether it is said to be missing.
    fn is_missing(&self) -> bool {
        matches!(self.status, Some(404 | 410))
    }
}

/// Reads an answer; `Err`: it is none, or not whole.
pub(super) fn read(text: &str) -> Result<Vec<Told>, String> {
    let mut reader = Reader::from_str(text);
    let (mut found, mut now, mut said) = (Vec::new(), None::<Told>, String::new());
    let (mut is_property, mut is_whole) = (false, false);
    loop {
        match reader.read_event().map_err(|error| error.to_string())? {
            Event::Start(tag) => {
                said.clear();
                match tag.local_name().into_inner() {
                    "response" => now = Some(Told::default()),
                    "propstat" => is_property = true,
                    "collection" => now.iter_mut().for_each(|told| told.is_folder = true),
                    _ => {}
                }
            }
            Event::Empty(tag) if tag.local_name().into_inner() == "collection" => {
                now.iter_mut().for_each(|told| told.is_folder = true);
            }
            Event::Text(text) => said.push_str(&text),
            Event::CData(text) => said.push_str(&text),
            Event::GeneralRef(name) => said.extend(xml_character(&name)),
            Event::End(tag) => {
                match tag.local_name().into_inner() {
                    "response" => found.extend(now.take().filter(|told| !told.is_missing())),
                    "propstat" => is_property = false,
                    "multistatus" => is_whole = true,
                    element => now.iter_mut().for_each(|told| told.take_in(element, said.trim(), is_property)),
                }
                said.clear();
            }
            Event::Eof if is_whole => return Ok(found),
            Event::Eof => return Err("the listing is cut off".to_owned()),
            _ => {}
        }
    }
}

/// The names in a URL or a path.
fn names(href: &str) -> Vec<String> {
    let path = match href.split_once("://") {
        Some((_, rest)) => rest.split_once('/').map_or("", |(_, path)| path),
        None => href,
    };
    let path = path.split(['?', '#']).next().unwrap_or_default();
    path.split('/').filter(|name| !name.is_empty()).map(decoded).collect()
}

/// `%41` is an A.
fn decoded(name: &str) -> String {
    let (bytes, mut out, mut at) = (name.as_bytes(), Vec::with_capacity(name.len()), 0);
    while at < bytes.len() {
        let code = name.get(at + 1..at + 3).filter(|_| bytes[at] == b'%');
        match code.and_then(|code| u8::from_str_radix(code, 16).ok()) {
            Some(byte) => {
                out.push(byte);
                at += 3;
            }
            None => {
                out.push(bytes[at]);
                at += 1;
            }
        }
    }
    String::from_utf8_lossy(&out).into_owned()
}

fn time(text: &str) -> Option<u64> {
    let at = jiff::fmt::rfc2822::DateTimeParser::new().relaxed_weekday(true).parse_timestamp(text).ok()?;
    u64::try_from(at.as_millisecond()).ok()
}

/// What lies in `folder`, a path below the target's own, by name; `None` when nothing that was said is about that folder.
pub(super) fn within<'a>(told: &'a [Told], folder: &str) -> Option<Vec<(&'a str, &'a Told)>> {
    let asked: Vec<&str> = folder.split('/').collect();
    let ends_so =
        |path: &[String]| path.len() >= asked.len() && path.iter().rev().zip(asked.iter().rev()).all(|(a, b)| a == b);
    // The folder itself is said, too. A folder in it may have the same name: the shorter path is the one.
    let own = told.iter().map(|told| &told.path[..]).filter(|path| ends_so(path)).min_by_key(|path| path.len());
    let below: Vec<_> = told
        .iter()
        .filter_map(|told| {
            let (name, above) = told.path.split_last()?;
            own.map_or_else(|| ends_so(above), |own| own == above).then_some((name.as_str(), told))
        })
        .collect();
    (own.is_some() || !below.is_empty() || told.is_empty()).then_some(below)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An answer about `folder` with a file `a.json` of 5 bytes and a folder `ab` in it.
    fn answer(folder: &str) -> String {
        format!(
            "<?xml version=\"1.0\"?>\n<d:multistatus xmlns:d=\"DAV:\" xmlns:s=\"http://sabredav.org/ns\">\
             <d:response><d:href>{folder}/</d:href><d:propstat><d:prop><d:resourcetype><d:collection/></d:resourcetype>\
             </d:prop><d:status>HTTP/1.1 200 OK</d:status></d:propstat></d:response>\
             <d:response><d:href>{folder}/a.json</d:href><d:propstat><d:prop><d:getcontentlength>5</d:getcontentlength>\
             <d:getlastmodified>Fri, 18 Dec 2026 00:00:01 GMT</d:getlastmodified><d:resourcetype/></d:prop>\
             <d:status>HTTP/1.1 200 OK</d:status></d:propstat><d:propstat><d:prop><d:quota/></d:prop>\
             <d:status>HTTP/1.1 404 Not Found</d:status></d:propstat></d:response>\
             <d:response><d:href>{folder}/ab/</d:href><d:propstat><d:prop><d:resourcetype><d:collection/></d:resourcetype>\
             <d:getcontentlength/></d:prop><d:status>HTTP/1.1 200 OK</d:status></d:propstat></d:response>\
             <d:response><d:href>{folder}/gone</d:href><d:status>HTTP/1.1 404 Not Found</d:status></d:response>\
             </d:multistatus>"
        )
    }

    #[test]
    fn a_listing_is_the_same_however_the_server_writes_its_paths() {
        for folder in [
            "/remote.php/dav/files/anna@example.org/log",
            "/remote.php/dav/files/anna%40example.org/log",
            "/dav/%e5%a4%87%e4%bb%bd/log",
            "/dav/a&amp;b&#39;s/%6Cog",
            "http://127.0.0.1:8080/log",
            "https://another.example.org/behind/the/proxy/log",
            "log",
            "//log",
        ] {
            let told = read(&answer(folder)).unwrap();
            let found = within(&told, "log").unwrap();
            let found: Vec<_> = found.iter().map(|(name, told)| (*name, told.is_folder, told.size)).collect();
            assert_eq!(found, [("a.json", false, 5), ("ab", true, 0)], "{folder}");
            assert_eq!(told[1].modified_ms, 1_797_552_001_000);
            assert_eq!(within(&told, "blobs"), None, "another folder's");
        }
    }

    #[test]
    fn a_folder_may_lie_in_one_of_the_same_name() {
        let told = read(&answer("/ab/ab")).unwrap();
        let names = |folder: &str| within(&told, folder).unwrap().iter().map(|(name, _)| *name).collect::<Vec<_>>();
        assert_eq!((names("ab"), names("ab/ab")), (vec!["a.json", "ab"], vec!["a.json", "ab"]));
    }

    #[test]
    fn half_a_listing_is_none() {
        let whole = answer("/log");
        assert!(read(&whole[..whole.len() - 4]).is_err());
        assert!(read("<html><h1>It works!</h1></html>").is_err());
        assert!(read("").is_err());
    }
}
