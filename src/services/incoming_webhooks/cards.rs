//! Links and buttons beside the text of payloads that have no parser of their own: Teams' message cards, Discord's embeds, and generic JSON.

use serde_json::Value;

use super::{Fields, Language, markdown, objects, string};

/// A text, followed by the links and buttons beside it.
pub(super) fn with_links(fields: &Fields, text: String, language: Language) -> String {
    fn say<'a>(fields: &'a Fields, name: &str) -> &'a str {
        string(fields, name).unwrap_or_default()
    }
    let links = ["url", "link"].map(|name| say(fields, name)).into_iter().filter(|url| !text.contains(url));
    let embeds = objects(fields, "embeds").map(|embed| {
        format!("{}\n{}", markdown::link(say(embed, "title"), say(embed, "url")), say(embed, "description"))
    });
    let teams = objects(fields, "potentialAction").map(|action| {
        let page = objects(action, "targets").find_map(|target| string(target, "uri"));
        markdown::button(say(action, "name"), page.unwrap_or_default(), language)
    });
    let of_bot = fields.get("actions").and_then(Value::as_object).into_iter().flat_map(|all| objects(all, "buttons"));
    let of_discord = objects(fields, "components").flat_map(|row| objects(row, "components"));
    let buttons = of_bot.chain(of_discord).map(|one| markdown::button(say(one, "label"), say(one, "url"), language));
    match markdown::joined(links.map(|url| markdown::link("", url)).chain(embeds).chain(teams).chain(buttons)) {
        Some(more) => format!("{}\n{more}", markdown::with_closed_fence(text)),
        None => text,
    }
}
