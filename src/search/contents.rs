//! What a message has that people look for. The one place where texts and files of messages come into the search.

use holdfast_core::rows;

use super::attached::Attached;

/// What a message has beside its text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mark {
    /// A link to a web page.
    Link,
    /// A file of any kind.
    File,
    /// A picture.
    Picture,
    /// A file that nobody had looked into yet. People cannot ask for this: the next start does.
    Unread,
}

impl Mark {
    /// What stands for it in the index.
    pub(super) const fn term(self) -> &'static str {
        match self {
            Self::Link => "link",
            Self::File => "file",
            Self::Picture => "picture",
            Self::Unread => "unread",
        }
    }
}

/// What a message has that people look for.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Contents<'a> {
    /// Its texts: first its own, in which places are marked, then those of its files: their names and what was read out of them.
    pub(super) texts: Vec<&'a str>,
    pub(super) marks: Vec<Mark>,
}

/// What this message has, with these files; nothing when it was deleted.
pub(super) fn contents<'a>(message: &'a rows::Message, files: &'a [Attached]) -> Contents<'a> {
    if message.deleted_ms > 0 {
        return Contents::default();
    }
    let body = message.body.as_str();
    let marks = [
        (Mark::Link, has_link(body)),
        (Mark::File, !files.is_empty()),
        (Mark::Picture, files.iter().any(|file| file.is_picture)),
        (Mark::Unread, files.iter().any(|file| file.is_unread)),
    ];
    let within = files.iter().flat_map(|file| [Some(file.name.as_str()), file.text.as_deref()]);
    let texts = std::iter::once(body).chain(within.flatten()).collect();
    Contents { texts, marks: marks.into_iter().filter_map(|(mark, has)| has.then_some(mark)).collect() }
}

fn has_link(text: &str) -> bool {
    text.match_indices(':').filter(|(at, _)| text.as_bytes()[*at..].starts_with(b"://")).any(|(at, _)| {
        let follows = |scheme: &str| {
            let before = at.checked_sub(scheme.len()).and_then(|start| text.get(start..at));
            before.is_some_and(|before| before.eq_ignore_ascii_case(scheme))
        };
        (follows("http") || follows("https"))
            && text.get(at + 3..).is_some_and(|rest| rest.starts_with(|c: char| c.is_alphanumeric() || c == '['))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_has_its_text_and_its_marks_until_it_is_deleted() {
        let message = |body: &str| rows::Message { body: body.to_owned(), ..rows::Message::default() };
        let marks = |body| contents(&message(body), &[]).marks;
        assert_eq!(marks("见HTTPS://wiki.local/x @anna"), [Mark::Link]);
        assert_eq!(marks("ftp://a http:// b"), []);
        let picture =
            Attached {
                name: "海边.jpg".to_owned(), is_picture: true, is_unread: false, text: Some("sign".to_owned())
            };
        let (with, files) = (message("hello"), [picture]);
        let has = contents(&with, &files);
        assert_eq!((has.texts, has.marks), (vec!["hello", "海边.jpg", "sign"], vec![Mark::File, Mark::Picture]));
        let deleted = rows::Message { deleted_ms: 1, ..message("@anna") };
        assert_eq!(contents(&deleted, &files), Contents::default());
    }
}
