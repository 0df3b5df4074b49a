//! Slack's form, which Mattermost and many programs share: `text`, `blocks`, `attachments`.
//! <https://docs.slack.dev/messaging/formatting-message-text>

use holdfast_base::input::calls::{behind_signs, ends};
use serde_json::Value;

use super::shortcodes::to_emoji;
use super::{Fields, Language, inner, json, markdown, objects, string};

/// The text of a message.
pub(super) fn text(fields: &Fields, language: Language) -> Option<String> {
    let mut blocks = objects(fields, "blocks").filter_map(|fields| block(fields, language)).peekable();
    // Beside blocks the text is for notifications only, but its mention counts.
    let text = string(fields, "text").map(mrkdwn).and_then(|text| match blocks.peek() {
        None => Some(text),
        Some(_) => {
            let is_in_text = |name: &&str| behind_signs(&text).any(|rest| rest.starts_with(name) && ends(name, rest));
            ["all", "here"].into_iter().find(is_in_text).map(|name| format!("@{name}"))
        }
    });
    // Mattermost also takes attachments in `props`, beside the text of its side panel.
    let holders = [fields].into_iter().chain(fields.get("props").and_then(Value::as_object));
    let attachments = holders.flat_map(|all| objects(all, "attachments")).filter_map(|one| attachment(one, language));
    let card = inner(fields, ["props", "card"]).map(str::to_owned);
    markdown::joined(text.into_iter().chain(blocks).chain(attachments).chain(card))
}

fn attachment(fields: &Fields, language: Language) -> Option<String> {
    let say = |name: &str| string(fields, name).map(mrkdwn).unwrap_or_default();
    let title = string(fields, "title").map(|title| {
        let title = markdown::one_line(&plain_text(title));
        markdown::bold(&match string(fields, "title_link") {
            Some(address) => markdown::link(&title, address),
            None => title,
        })
    });
    let author = string(fields, "author_name").map(unescaped).unwrap_or_default();
    let mut parts = vec![say("pretext"), markdown::link(&author, string(fields, "author_link").unwrap_or_default())];
    parts.extend(title);
    parts.push(say("text"));
    let labelled = objects(fields, "fields").map(|field| {
        let say = |name: &str| field.get(name).and_then(json::scalar).as_deref().map(mrkdwn).unwrap_or_default();
        labelled(&say("title"), &say("value"))
    });
    let blocks = objects(fields, "blocks").filter_map(|fields| block(fields, language));
    let image = string(fields, "image_url").map(str::to_owned);
    let end = actions(fields, "actions", language).into_iter().chain([say("footer")]);
    let text = markdown::joined(parts.into_iter().chain(labelled).chain(blocks).chain(end));
    markdown::joined(text.or_else(|| string(fields, "fallback").map(mrkdwn)).into_iter().chain(image))
}

/// A name and its value on one line, if it is short.
pub(super) fn labelled(name: &str, value: &str) -> String {
    match (name.is_empty(), value.contains('\n')) {
        (true, _) => value.to_owned(),
        (false, true) => format!("{}\n{value}", markdown::bold(name)),
        (false, false) => format!("{} {value}", markdown::bold(&format!("{}:", name.trim_end_matches([':', '：'])))),
    }
}

/// A row of buttons and menus.
fn actions(fields: &Fields, name: &str, language: Language) -> Option<String> {
    let row = markdown::concatenated(objects(fields, name).map(|fields| control(fields, language)), " · ");
    (!row.is_empty()).then_some(row)
}

/// Mattermost's label is `name`. Its `integration.url` is a secret callback, and is never shown.
fn control(fields: &Fields, language: Language) -> String {
    let say = |name| string(fields, name).or_else(|| inner(fields, [name, "text"]));
    let label = plain_text(["text", "placeholder", "name", "alt_text"].into_iter().find_map(say).unwrap_or_default());
    match string(fields, "type") {
        Some("overflow") => actions(fields, "options", language).unwrap_or_default(),
        Some("image") => markdown::link(&label, string(fields, "image_url").unwrap_or_default()),
        _ => markdown::button(&label, string(fields, "url").unwrap_or_default(), language),
    }
}

fn block(fields: &Fields, language: Language) -> Option<String> {
    let texts = |name: &str| objects(fields, name).filter_map(text_object).collect::<Vec<_>>();
    match string(fields, "type")? {
        "header" => Some(markdown::bold(&plain_text(inner(fields, ["text", "text"])?))),
        "section" => {
            let text = fields.get("text").and_then(Value::as_object).and_then(text_object);
            let link = fields.get("accessory").and_then(Value::as_object).map(|fields| control(fields, language));
            markdown::joined(text.into_iter().chain(texts("fields")).chain(link))
        }
        "markdown" => string(fields, "text").map(str::to_owned),
        "context" => Some(texts("elements").join(" ")),
        "actions" => actions(fields, "elements", language),
        "input" => Some(markdown::button(&plain_text(inner(fields, ["label", "text"])?), "", language)),
        "video" => {
            let address = string(fields, "title_url").or_else(|| string(fields, "video_url"))?;
            Some(markdown::link(inner(fields, ["title", "text"]).unwrap_or_default(), address))
        }
        "divider" => Some("---".to_owned()),
        "image" => {
            let title = inner(fields, ["title", "text"]).or_else(|| string(fields, "title"));
            let title = title.or_else(|| string(fields, "alt_text")).unwrap_or_default();
            Some(markdown::link(title, string(fields, "image_url").unwrap_or_default()))
        }
        "rich_text" => markdown::joined(objects(fields, "elements").map(|element| rich(element, ""))),
        _ => None,
    }
}

fn text_object(fields: &Fields) -> Option<String> {
    let text = string(fields, "text")?;
    Some(if string(fields, "type") == Some("plain_text") { plain_text(text) } else { mrkdwn(text) })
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
        "emoji" => to_emoji(&format!(":{}:", string(fields, "name").unwrap_or_default())),
        "broadcast" => string(fields, "range").and_then(mention).map(|name| format!(" {name} ")).unwrap_or_default(),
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

/// A text without markup, in which emoji still have names.
fn plain_text(text: &str) -> String {
    to_emoji(&unescaped(text))
}

/// Our mention for one of Slack's that address many people.
fn mention(name: &str) -> Option<&'static str> {
    match name {
        "channel" | "everyone" => Some("@all"),
        "here" => Some("@here"),
        _ => None,
    }
}

/// Mattermost's `@channel` as `@all`.
fn channel_mentions(text: &str) -> String {
    const NAME: &str = "channel";
    let (mut out, mut done) = (String::with_capacity(text.len()), 0);
    for rest in behind_signs(text).filter(|rest| rest.starts_with(NAME) && ends(NAME, rest)) {
        let at = text.len() - rest.len();
        // Not in the path of a URL.
        if !text[..at].ends_with("/@") {
            out.extend([&text[done..at], "all"]);
            done = at + NAME.len();
        }
    }
    out + &text[done..]
}

/// Slack's own marks as Markdown: `<address|text>`, `*bold*`, `~struck~`. Code stays as it is.
fn mrkdwn(text: &str) -> String {
    mrkdwn_with(text, unescaped)
}

/// The same, with a conversion for code.
pub(super) fn mrkdwn_with(text: &str, code: fn(&str) -> String) -> String {
    let mut out = String::with_capacity(text.len());
    for (at, part) in split_at_code(text).into_iter().enumerate() {
        if at > 0 {
            out.push('`');
        }
        // Between two signs is code; three of them have an empty part between.
        out.push_str(&if at % 2 == 1 { code(part) } else { marks(&links(&to_emoji(&channel_mentions(part)))) });
    }
    markdown::with_closed_fence(out)
}

/// Splits at backticks, except those in the label of a link.
fn split_at_code(text: &str) -> Vec<&str> {
    let (mut parts, mut start, mut link_end) = (Vec::new(), 0, 0);
    for (at, sign) in text.match_indices(['`', '<']) {
        let rest = &text[at + 1..];
        if sign == "`" && at >= link_end {
            parts.push(&text[start..at]);
            start = at + 1;
        } else if sign == "<" && parts.len() % 2 == 0 && rest.starts_with("http") {
            let end = rest.find(['<', '>', '\n']).filter(|end| rest[*end..].starts_with('>'));
            link_end = end.map_or(0, |end| at + 1 + end);
        }
    }
    // A single backtick that nothing closes is text. An open code block is closed later.
    if parts.len() % 2 == 1
        && !text[..start].ends_with("``")
        && let Some(before) = parts.pop()
    {
        start -= before.len() + 1;
    }
    parts.push(&text[start..]);
    parts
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
        rest = behind;
        if let Some(mention) = address.strip_prefix('!').and_then(mention) {
            markdown::push_mention(&mut out, mention, rest);
            continue;
        }
        out.push_str(&match address.chars().next() {
            // Somebody, a channel or a group: they are not ours, so their name is a text.
            Some('@' | '#' | '!') if label.is_empty() => address.trim_start_matches('!').to_owned(),
            Some('@' | '#' | '!') => label.to_owned(),
            _ if address.contains(':') => markdown::link(&unescaped(label), &unescaped(address)),
            _ => format!("<{inside}>"),
        });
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
    let is_word =
        |c: Option<char>| c.is_some_and(|c| c.is_alphanumeric() && !holdfast_base::input::calls::is_unspaced(c));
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
