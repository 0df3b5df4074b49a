//! Finds the code and the links of a text with a CommonMark parser. All ranges are bytes of the original text.

use std::ops::Range;

use pulldown_cmark::{Event, LinkType, Options, Parser, Tag};

#[derive(Default)]
pub(crate) struct Markdown {
    /// Code spans and blocks, in order.
    pub(crate) code: Vec<Range<usize>>,
    /// Inline links and images, with their destinations.
    pub(super) links: Vec<(Range<usize>, String)>,
    /// Link reference definitions, with their destinations.
    pub(super) definitions: Vec<(Range<usize>, String)>,
}

impl Markdown {
    pub(crate) fn parse(text: &str) -> Self {
        let (text, mut found) = (without_html(text), Self::default());
        let parser = Parser::new_ext(&text, Options::ENABLE_TABLES);
        let definitions = parser.reference_definitions().iter();
        found.definitions.extend(definitions.map(|(_, one)| (one.span.clone(), one.dest.to_string())));
        for (event, range) in parser.into_offset_iter() {
            match event {
                Event::Code(_) | Event::Start(Tag::CodeBlock(_)) => found.code.push(range),
                Event::Start(
                    Tag::Link { link_type: LinkType::Inline, dest_url, .. }
                    | Tag::Image { link_type: LinkType::Inline, dest_url, .. },
                ) => found.links.push((range, dest_url.to_string())),
                _ => {}
            }
        }
        found
    }

    pub(crate) fn is_code(&self, at: usize) -> bool {
        self.code.get(self.code.partition_point(|range| range.end <= at)).is_some_and(|range| range.contains(&at))
    }
}

/// Messages have no raw HTML, in which the parser would see neither code nor links. `<` may still open a link's destination.
fn without_html(text: &str) -> String {
    let opens_destination =
        |at: usize| ["](", "]:"].iter().any(|mark| text[..at].trim_end_matches(' ').ends_with(mark));
    text.char_indices().map(|(at, c)| if c == '<' && !opens_destination(at) { '%' } else { c }).collect()
}
