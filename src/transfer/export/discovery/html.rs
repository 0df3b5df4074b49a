//! The HTML pages. Markdown is not rendered, every text is escaped, and a page can neither run a script nor reach the network.

use holdfast_api::ApiError;
use holdfast_archive::model::{File, Message};
use holdfast_archive::native::{Counts, Missing, Provenance};

use super::wording::Wording;

const HEAD: &str = "<meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">\
<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'; media-src 'self' file:\">\
<style>body{font:16px/1.5 sans-serif;max-width:52em;margin:2em auto;padding:0 1em;overflow-wrap:anywhere}\
article{border:1px solid #ccc;padding:.5em 1em;margin:.5em 0;overflow:hidden}.reply{margin-left:2em}.preserved{background:#fff6dd}\
p,dd{white-space:pre-wrap;margin:.2em 0}small,dt{color:#555}dt{margin:.2em 0}\
dl{display:grid;grid-template-columns:fit-content(40%) 1fr;gap:0 1em;margin:0;font-size:.9em}nav a{margin-right:1em}</style>";

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

fn document(wording: &Wording<'_>, title: &str, body: &str) -> String {
    let (language, title) = (wording.label("en", "zh-CN"), escape(title));
    format!(
        "<!doctype html>\n<html lang=\"{language}\"><head>{HEAD}<title>{title}</title></head><body><h1>{title}</h1>\n{body}</body></html>\n"
    )
}

fn fact(label: &str, text: &str) -> String {
    format!("<dt>{label}</dt><dd>{}</dd>", escape(text))
}

fn page_name(channel: u64, number: u64) -> String {
    format!("html/{channel}-{number}.html")
}

fn attachment(wording: &Wording<'_>, file: &File) -> String {
    let Some(path) = &file.path else {
        return fact(wording.label("Unavailable file", "无法获取的文件"), &file.name);
    };
    let (label, name) = (wording.label("File", "文件"), escape(&file.name));
    let player = file
        .media_type
        .starts_with("audio/")
        .then(|| format!("<br><audio controls preload=\"none\" src=\"../{path}\"></audio>"));
    format!(
        "<dt>{label}</dt><dd><a href=\"../{path}\" download=\"{name}\">{name}</a>{}</dd>",
        player.unwrap_or_default()
    )
}

pub(super) fn message(wording: &Wording<'_>, message: &Message, sender: &str, details: &[(&str, String)]) -> String {
    let mut facts: String = details.iter().map(|(label, text)| fact(label, text)).collect();
    for old in &message.versions {
        facts +=
            &fact(&format!("{} {}", wording.label("Earlier text", "此前的内容"), wording.time(old.at_ms)), &old.text);
    }
    facts.extend(message.files.iter().map(|file| attachment(wording, file)));
    format!(
        "<article class=\"{} {}\"><b><bdi>{}</bdi></b> <small>{} #{}</small><p dir=\"auto\">{}</p><dl>{facts}</dl></article>\n",
        if message.thread.is_some() { "reply" } else { "post" },
        if message.removed.is_some() { "preserved" } else { "live" },
        escape(sender),
        wording.time(message.created_ms),
        message.id,
        escape(&message.text),
    )
}

/// The pages of one conversation.
#[derive(Default)]
pub(super) struct Pages {
    pub(super) channel: u64,
    pub(super) title: String,
    /// The messages of the current page.
    pub(super) body: String,
    pub(super) written: u64,
    pub(super) messages: u64,
}

impl Pages {
    /// Ends the current page, and returns its name and content.
    pub(super) fn turn(&mut self, wording: &Wording<'_>, has_next: bool) -> (String, String) {
        self.written += 1;
        let link =
            |path: &str, english, chinese| format!("<a href=\"../{path}\">{}</a>", wording.label(english, chinese));
        let mut links = link("index.html", "Overview", "概览");
        links.extend(
            (self.written > 1).then(|| link(&page_name(self.channel, self.written - 1), "Previous page", "上一页")),
        );
        links.extend(has_next.then(|| link(&page_name(self.channel, self.written + 1), "Next page", "下一页")));
        let body = format!("<nav>{links}</nav>\n{}<nav>{links}</nav>", std::mem::take(&mut self.body));
        (page_name(self.channel, self.written), document(wording, &self.title, &body))
    }

    /// Its line in the index.
    pub(super) fn link(&self) -> String {
        let (id, title, count) = (self.channel, escape(&self.title), self.messages);
        format!(
            "<li><a href=\"{}\"><bdi>{title}</bdi></a> ({count}) <a href=\"csv/{id}.csv\">CSV</a></li>\n",
            page_name(id, 1)
        )
    }
}

/// The request, what the export has and lacks, and the `links` to its conversations.
pub(super) fn index(
    wording: &Wording<'_>,
    origin: &Provenance,
    counts: &Counts,
    missing: &Missing,
    links: &str,
) -> Result<String, ApiError> {
    let mut facts = String::new();
    let mut add = |english, chinese, text: &str| {
        facts.extend((!text.is_empty()).then(|| fact(wording.label(english, chinese), text)))
    };
    let time = |ms: Option<u64>| ms.map(|ms| wording.time(ms)).unwrap_or_default();
    add("Organisation", "组织", &origin.organisation);
    add("Site", "站点", origin.site.as_deref().unwrap_or_default());
    add("Created", "创建时间", &wording.time(origin.created_ms));
    add("Requested by", "申请人", &wording.person(origin.requested_by.as_ref().map_or("0", |party| &party.id))?);
    if let Some((approval, request)) = origin.approval.as_ref().zip(origin.request.as_ref()) {
        add("Approved by", "批准人", &wording.person(&approval.approved_by.id)?);
        add("Reason", "理由", &approval.reason);
        add("People", "人员", &wording.people(request.people.iter().map(|party| &party.id))?);
        add("Channels", "频道", &request.channels.join(", "));
        add("Sent from", "发送时间不早于", &time(request.from_ms));
        add("Sent before", "发送时间早于", &time(request.until_ms));
        add("Words", "关键词", &request.words.join("\n"));
    }
    add("Messages", "消息", &counts.messages.to_string());
    add("Preserved versions", "留存的版本", &counts.preserved.to_string());
    add("Unavailable files", "无法获取的文件", &missing.files.len().to_string());
    add("Conversations at other sites", "其他站点的会话", &missing.channels.len().to_string());
    for peer in &origin.peers {
        let heard =
            if peer.heard_ms == 0 { wording.label("never", "从未").to_owned() } else { wording.time(peer.heard_ms) };
        add("Last heard from", "最近收到站点数据", &format!("{}: {heard}", peer.name));
    }
    let memberships = wording.label("Joins and leaves", "加入和退出记录");
    let body = format!("<dl>{facts}</dl>\n<ul>\n{links}</ul>\n<a href=\"csv/memberships.csv\">{memberships}</a>");
    Ok(document(wording, wording.label("E-discovery export", "电子取证导出"), &body))
}
