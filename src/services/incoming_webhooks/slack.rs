//! Slack's form, which Mattermost and many programs share: `text`, `blocks`, `attachments`.
//! <https://docs.slack.dev/messaging/formatting-message-text>

use serde_json::Value;

use super::{Fields, markdown, objects, string};

/// The text of a message.
pub(super) fn text(fields: &Fields) -> Option<String> {
    let mut blocks = objects(fields, "blocks").filter_map(block).peekable();
    // Beside blocks the text is for notifications only.
    let text = string(fields, "text").filter(|_| blocks.peek().is_none()).map(mrkdwn);
    markdown::joined(text.into_iter().chain(blocks).chain(objects(fields, "attachments").filter_map(attachment)))
}

fn attachment(fields: &Fields) -> Option<String> {
    let say = |name: &str| string(fields, name).map(mrkdwn).unwrap_or_default();
    let title = string(fields, "title").map(|title| {
        let title = markdown::one_line(&unescaped(title));
        markdown::bold(&match string(fields, "title_link") {
            Some(address) => markdown::link(&title, address),
            None => title,
        })
    });
    let mut parts = vec![say("pretext"), string(fields, "author_name").map(unescaped).unwrap_or_default()];
    parts.extend(title);
    parts.push(say("text"));
    let labelled = objects(fields, "fields").map(|field| {
        let say = |name: &str| string(field, name).map(mrkdwn).unwrap_or_default();
        labelled(&say("title"), &say("value"))
    });
    let blocks = objects(fields, "blocks").filter_map(block);
    let end = actions(fields, "actions").into_iter().chain([say("footer")]);
    markdown::joined(parts.into_iter().chain(labelled).chain(blocks).chain(end))
        .or_else(|| string(fields, "fallback").map(mrkdwn))
        .or_else(|| string(fields, "image_url").map(str::to_owned))
}

/// A name and its value on one line, if it is short.
pub(super) fn labelled(name: &str, value: &str) -> String {
    match (name.is_empty(), value.contains('\n')) {
        (true, _) => value.to_owned(),
        (false, true) => format!("{}\n{value}", markdown::bold(name)),
        (false, false) => format!("{} {value}", markdown::bold(&format!("{}:", name.trim_end_matches([':', '：'])))),
    }
}

/// Buttons that open an address.
fn actions(fields: &Fields, name: &str) -> Option<String> {
    let links = objects(fields, name).filter_map(|button| {
        let label = string(button, "text").or_else(|| super::inner(button, ["text", "text"]))?;
        Some(markdown::link(&unescaped(label), string(button, "url")?))
    });
    let links: Vec<String> = links.collect();
    (!links.is_empty()).then(|| links.join(" · "))
}

fn block(fields: &Fields) -> Option<String> {
    let texts = |name: &str| objects(fields, name).filter_map(text_object).collect::<Vec<_>>();
    match string(fields, "type")? {
        "header" => Some(markdown::bold(&unescaped(super::inner(fields, ["text", "text"])?))),
        "section" => {
            let text = fields.get("text").and_then(Value::as_object).and_then(text_object);
            markdown::joined(text.into_iter().chain(texts("fields")))
        }
        "markdown" => string(fields, "text").map(str::to_owned),
        "context" => Some(texts("elements").join(" ")),
        "actions" => actions(fields, "elements"),
        "divider" => Some("---".to_owned()),
        "image" => string(fields, "title").or_else(|| string(fields, "alt_text")).map(str::to_owned),
        "rich_text" => markdown::joined(objects(fields, "elements").map(|element| rich(element, ""))),
        _ => None,
    }
}

fn text_object(fields: &Fields) -> Option<String> {
    let text = string(fields, "text")?;
    Some(if string(fields, "type") == Some("plain_text") { unescaped(text) } else { mrkdwn(text) })
}

/// Text as Slack's own editor has it: a tree of sections, lists and styled pieces.
fn rich(fields: &Fields, bullet: &str) -> String {
    let inside = || markdown::concatenated(objects(fields, "elements").map(|element| rich(element, "")), "");
    let text = || string(fields, "text").unwrap_or_default();
    match string(fields, "type").unwrap_or_default() {
        "rich_text_list" => {
            let ordered = string(fields, "style") == Some("ordered");
            let line = |(at, element): (usize, &Fields)| {
                rich(element, &if ordered { format!("{}. ", at + 1) } else { "- ".to_owned() })
            };
            markdown::concatenated(objects(fields, "elements").enumerate().map(line), "\n")
        }
        "rich_text_section" => format!("{bullet}{}", inside()),
        "rich_text_preformatted" => markdown::code(&inside()),
        "rich_text_quote" => format!("> {}", inside().replace('\n', "\n> ")),
        "link" => {
            let address = string(fields, "url").unwrap_or_default();
            markdown::link(if text().is_empty() { address } else { text() }, address)
        }
        "emoji" => format!(":{}:", string(fields, "name").unwrap_or_default()),
        // Spaces at the ends of a piece belong to it.
        "text" => {
            let whole = markdown::clipped(fields.get("text").and_then(Value::as_str).unwrap_or_default());
            let has = |name: &str| fields.get("style").and_then(|style| style.get(name)) == Some(&Value::Bool(true));
            match text() {
                "" => whole.to_owned(),
                text if has("code") => whole.replace(text, &format!("`{text}`")),
                text if has("bold") => whole.replace(text, &format!("**{text}**")),
                text if has("italic") => whole.replace(text, &format!("*{text}*")),
                text if has("strike") => whole.replace(text, &format!("~~{text}~~")),
                _ => whole.to_owned(),
            }
        }
        _ => String::new(),
    }
}

/// The three signs that Slack's clients write as entities.
pub(super) fn unescaped(text: &str) -> String {
    text.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&")
}

/// Slack's own marks as Markdown: `<address|text>`, `*bold*`, `~struck~`. Code stays as it is.
pub(super) fn mrkdwn(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for (at, part) in text.split('`').enumerate() {
        if at > 0 {
            out.push('`');
        }
        // Between two signs is code; three of them have an empty part between.
        if at % 2 == 1 { out.push_str(&unescaped(part)) } else { out.push_str(&marks(&links(part))) }
    }
    out
}

fn links(text: &str) -> String {
    let (mut out, mut rest) = (String::with_capacity(text.len()), text);
    while let Some((before, after)) = rest.split_once('<') {
        out.push_str(&unescaped(before));
        let end = after.find(['>', '\n']).unwrap_or(after.len());
        let (inside, behind) = after.split_at(end);
        let Some(behind) = behind.strip_prefix('>') else {
            // Nothing on this line is a link any more.
            out.push('<');
            out.push_str(&unescaped(inside));
            rest = behind;
            continue;
        };
        let (address, label) = inside.split_once('|').unwrap_or((inside, ""));
        out.push_str(&match address.chars().next() {
            // Somebody, a channel, a group or all: they are not ours, so their name is a text.
            Some('@' | '#' | '!') if label.is_empty() => address.trim_start_matches('!').to_owned(),
            Some('@' | '#' | '!') => label.to_owned(),
            _ if address.contains(':') => markdown::link(&unescaped(label), &unescaped(address)),
            _ => format!("<{inside}>"),
        });
        rest = behind;
    }
    out + &unescaped(rest)
}

/// `*bold*` and `~struck~` around words have one sign there and two here.
fn marks(text: &str) -> String {
    let doubled = pairs(text, '*');
    pairs(&doubled, '~')
}

fn pairs(text: &str, sign: char) -> String {
    let chars: Vec<char> = text.chars().collect();
    let at = |index: usize| chars.get(index).copied();
    let is_word = |c: Option<char>| c.is_some_and(char::is_alphanumeric);
    let is_space = |c: Option<char>| c.is_none_or(char::is_whitespace);
    let single = |index: usize| {
        at(index) == Some(sign) && at(index + 1) != Some(sign) && (index == 0 || at(index - 1) != Some(sign))
    };
    let before = |index: usize| index.checked_sub(1).and_then(at);
    let opens = |index: usize| single(index) && !is_word(before(index)) && !is_space(at(index + 1));
    let closes = |index: usize| single(index) && !is_word(at(index + 1)) && !is_space(before(index));
    // Where the pair ends that is open, and until where nothing closes one.
    let (mut out, mut end, mut barren) = (String::with_capacity(text.len()), None, 0);
    for (index, c) in chars.iter().enumerate() {
        if end == Some(index) {
            end = None;
            out.push(*c);
        } else if end.is_none() && index >= barren && opens(index) {
            let next = (index + 2..chars.len()).find(|next| at(*next) == Some('\n') || closes(*next));
            end = next.filter(|next| at(*next) == Some(sign));
            match end {
                Some(_) => out.push(*c),
                None => barren = next.unwrap_or(chars.len()),
            }
        }
        out.push(*c);
    }
    out
}
