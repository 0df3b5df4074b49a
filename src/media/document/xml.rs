//! The beginning of an XML part as a tree of bounded size and depth. Names lose their namespace prefixes.

use std::io::BufRead;

use holdfast_base::input::xml_character;
use quick_xml::XmlVersion;
use quick_xml::events::{BytesStart, Event};

use crate::limits;

/// An element.
#[derive(Debug, Default)]
pub(super) struct Element {
    pub(super) name: String,
    attributes: Vec<(String, String)>,
    pub(super) children: Vec<Self>,
    /// The text of a `t` element; that of others is not kept.
    pub(super) text: String,
}

impl Element {
    fn of(tag: &BytesStart<'_>) -> Self {
        let attributes = tag.attributes().flatten().filter_map(|attribute| {
            let value = attribute.normalized_value(XmlVersion::Implicit1_0).ok()?;
            Some((attribute.key.local_name().into_inner().to_owned(), value.into_owned()))
        });
        // Word marks nearly every element with the editing sessions that changed it.
        let attributes = attributes.filter(|(name, _)| !name.starts_with("rsid")).collect();
        Self { name: tag.local_name().into_inner().to_owned(), attributes, ..Self::default() }
    }

    pub(super) fn attribute(&self, name: &str) -> Option<&str> {
        self.attributes.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    pub(super) fn children_named<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Self> {
        self.children.iter().filter(move |child| child.name == name)
    }

    /// The first element at this path below it.
    pub(super) fn find(&self, path: &[&str]) -> Option<&Self> {
        path.iter().try_fold(self, |parent, name| parent.children.iter().find(|child| child.name == *name))
    }

    /// The attribute `val` of that element.
    pub(super) fn value(&self, path: &[&str]) -> Option<&str> {
        self.find(path)?.attribute("val")
    }

    /// The same as a number.
    pub(super) fn number(&self, path: &[&str]) -> Option<u32> {
        self.value(path)?.parse().ok()
    }
}

/// A part, as far as it was read.
#[derive(Debug, Default)]
pub(super) struct Tree {
    pub(super) root: Element,
    /// The part is longer, or malformed from there on.
    pub(super) is_cut: bool,
}

pub(super) fn parse(part: impl BufRead) -> Tree {
    let mut reader = quick_xml::Reader::from_reader(part);
    let (mut buffer, mut open, mut count) = (Vec::new(), Vec::<Element>::new(), 0);
    while count < limits::PREVIEW_XML_ELEMENTS_MAX && open.len() < limits::PREVIEW_XML_DEPTH_MAX {
        buffer.clear();
        let mut add_text = |text: &str| {
            if let Some(element) = open.last_mut().filter(|element| element.name == "t") {
                element.text.push_str(text);
            }
        };
        let (opened, is_closed) = match reader.read_event_into(&mut buffer) {
            Ok(Event::Start(tag)) => (Some(Element::of(&tag)), false),
            Ok(Event::Empty(tag)) => (Some(Element::of(&tag)), true),
            Ok(Event::End(_)) => (None, true),
            Ok(Event::Eof) | Err(_) => break,
            Ok(other) => {
                match other {
                    Event::Text(text) => add_text(&text),
                    Event::CData(text) => add_text(&text),
                    Event::GeneralRef(name) => add_text(&xml_character(&name).map(String::from).unwrap_or_default()),
                    _ => {}
                }
                continue;
            }
        };
        count += usize::from(opened.is_some());
        open.extend(opened);
        if is_closed && let Some(root) = close(&mut open) {
            return Tree { root, is_cut: false };
        }
    }
    Tree { root: (0..open.len()).find_map(|_| close(&mut open)).unwrap_or_default(), is_cut: true }
}

/// Moves the innermost open element into its parent. Returns it if it is the root.
fn close(open: &mut Vec<Element>) -> Option<Element> {
    let mut element = open.pop()?;
    element.children.shrink_to_fit();
    let Some(parent) = open.last_mut() else { return Some(element) };
    parent.children.push(element);
    None
}
