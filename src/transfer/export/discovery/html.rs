//! The HTML pages. Markdown is not rendered, every text is escaped, and a page can neither run a script nor reach the network.

use holdfast_api::ApiError;
use holdfast_archive::model::{Coverage, EarlierValue, File, Message};
use holdfast_archive::native::{Counts, Missing, Provenance};
use holdfast_core::rows;

use super::history::Memberships;
use super::wording::Wording;

const HEAD: &str = "<meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">\
<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'; media-src 'self' file:\">\
<style>body{font:16px/1.5 sans-serif;max-width:52em;margin:2em auto;padding:0 1em;overflow-wrap:anywhere}\
section{border:1px solid #ccc;margin:.5em 0;overflow:hidden}section:target{outline:3px solid #36c}\
article,footer{padding:.3em 1em}article+article{border-top:1px solid #ddd}.reply{margin-left:2em}.preserved{background:#fff6dd}\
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

pub(super) fn page_name(channel: u64, number: u64) -> String {
    format!("html/{channel}-{number}.html")
}

/// A reference to a message.
#[derive(Default)]
pub(super) struct Link {
    pub(super) id: u64,
    /// `None` if it comes later.
    pub(super) page: Option<String>,
    /// Empty if it is not in the export.
    pub(super) text: String,
}

impl Link {
    fn html(&self, wording: &Wording<'_>) -> String {
        let (id, text) = (self.id, escape(&self.text));
        match &self.page {
            Some(page) => format!("<a href=\"../{page}#m{id}\"><bdi>{text}</bdi></a>"),
            None if text.is_empty() => {
                format!("{} (#{id})", wording.label("a message that is not in this export", "本次导出中没有的消息"))
            }
            None => format!("<bdi>{text}</bdi> (#{id})"),
        }
    }
}

/// One version of a message, or one preserved part.
pub(super) struct Article<'a> {
    pub(super) record: &'a Message,
    pub(super) written_ms: u64,
    pub(super) sender: &'a str,
    pub(super) details: &'a [(&'static str, String)],
    /// Where each of its files is under its own name.
    pub(super) paths: &'a [Option<String>],
    pub(super) quote: Option<Link>,
}

fn attachment(wording: &Wording<'_>, file: &File, path: Option<&str>) -> String {
    let Some(path) = path else {
        return fact(wording.label("Unavailable file", "无法获取的文件"), &file.name);
    };
    let encode = |byte: u8| {
        if byte.is_ascii_alphanumeric() || b"/.-_".contains(&byte) {
            char::from(byte).to_string()
        } else {
            format!("%{byte:02X}")
        }
    };
    let (label, name, path) =
        (wording.label("File", "文件"), escape(&file.name), String::from_iter(path.bytes().map(encode)));
    let player = file
        .media_type
        .starts_with("audio/")
        .then(|| format!("<br><audio controls preload=\"none\" src=\"../{path}\"></audio>"));
    format!(
        "<dt>{label}</dt><dd><a href=\"../{path}\" download=\"{name}\">{name}</a> ({} {}){}</dd>",
        file.bytes,
        wording.label("bytes", "字节"),
        player.unwrap_or_default()
    )
}

pub(super) fn article(wording: &Wording<'_>, article: &Article<'_>) -> String {
    let Article { record, written_ms, sender, details, paths, quote } = article;
    let mut facts: String = details.iter().map(|(label, text)| fact(label, text)).collect();
    facts.extend(
        quote.iter().map(|link| format!("<dt>{}</dt><dd>{}</dd>", wording.label("Quotes", "引用"), link.html(wording))),
    );
    for old in &record.versions {
        facts +=
            &fact(&format!("{} {}", wording.label("Earlier text", "此前的内容"), wording.time(old.at_ms)), &old.text);
    }
    facts.extend(record.files.iter().zip(*paths).map(|(file, path)| attachment(wording, file, path.as_deref())));
    let class = if record.removed.is_some() { "preserved" } else { "live" };
    // The details of a part name its person and time.
    let heading = if is_part(record) {
        String::new()
    } else {
        let state = match (record.removed.is_some(), *written_ms > record.created_ms) {
            (false, false) => "",
            (false, true) => wording.label(" · current version", " · 当前版本"),
            (true, false) => wording.label(" · original version", " · 原始版本"),
            (true, true) => wording.label(" · edited version", " · 编辑后的版本"),
        };
        format!("<b><bdi>{}</bdi></b> <small>{}{state}</small>", escape(sender), wording.time(record.created_ms))
    };
    format!(
        "<article class=\"{class}\">{heading}<p dir=\"auto\">{}</p><dl>{facts}</dl></article>\n",
        escape(&record.text)
    )
}

/// Whether a record is a preserved vote, reaction or other part, and no version of its message.
pub(super) fn is_part(record: &Message) -> bool {
    record.removed.as_ref().is_some_and(|removed| removed.kind != "version")
}

/// One message with all its articles. `root` is the first message of its thread.
pub(super) fn section(wording: &Wording<'_>, id: u64, root: Option<&Link>, articles: &str) -> String {
    let class = if root.is_some() { "reply" } else { "post" };
    let root =
        root.map(|link| format!(" · {} {}", wording.label("Reply to", "回复"), link.html(wording))).unwrap_or_default();
    let label = wording.label("Message", "消息");
    format!(
        "<section id=\"m{id}\" class=\"{class}\">{articles}<footer><small>{label} #{id}{root}</small></footer></section>\n"
    )
}

fn earlier_value(wording: &Wording<'_>, value: &EarlierValue) -> Result<String, ApiError> {
    let label = match value.kind.as_str() {
        "topic" => wording.label("Earlier topic", "曾用主题"),
        "picture" => wording.label("Earlier picture", "曾用图片"),
        _ => wording.label("Earlier name", "曾用名称"),
    };
    let changer = if value.kind == "person_name" { &value.of } else { &value.by };
    let (until, time, by) =
        (wording.label("until", "截至"), wording.time(value.until_ms), escape(&wording.person(changer)?));
    let path = value.picture.as_ref().and_then(|file| file.path.as_ref());
    let text = path.map_or_else(
        || escape(&value.text),
        |path| format!("<a href=\"../{path}\">{}</a>", wording.label("File", "文件")),
    );
    Ok(format!("<dt>{label}</dt><dd><bdi>{text}</bdi> <small>{until} {time}, <bdi>{by}</bdi></small></dd>"))
}

/// What the first page of a conversation says about it.
pub(super) fn conversation(
    wording: &Wording<'_>,
    row: &rows::Channel,
    coverage: &Coverage,
    earlier: &[EarlierValue],
    memberships: &Memberships,
) -> Result<String, ApiError> {
    let mut facts =
        String::from_iter((!row.topic.is_empty()).then(|| fact(wording.label("Topic", "主题"), &row.topic)));
    facts += &earlier.iter().map(|value| earlier_value(wording, value)).collect::<Result<String, _>>()?;
    facts += &fact(wording.label("Retention", "保留策略"), &wording.retention(coverage));
    facts.extend(
        coverage.held_since_ms.map(|ms| fact(wording.label("Legal hold since", "法律保全起始时间"), &wording.time(ms))),
    );
    facts += &fact(wording.label("Completeness", "完整性"), &wording.completeness(coverage));
    let mut changes = String::new();
    for (at_ms, user, joined) in memberships {
        let label = if *joined { wording.label("Joined", "加入") } else { wording.label("Left", "离开") };
        changes += &fact(label, &format!("{}, {}", wording.person(&user.to_string())?, wording.time(*at_ms)));
    }
    let (summary, legend) = (
        wording.label("Joins and leaves", "加入和离开记录"),
        wording.label("What has a yellow background is no longer in the chat.", "黄色背景的内容已不在聊天中。"),
    );
    Ok(format!(
        "<dl>{facts}</dl><details><summary>{summary}</summary><dl>{changes}</dl></details><p><small>{legend}</small></p>\n"
    ))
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
    pub(super) fn link(&self, wording: &Wording<'_>, coverage: &Coverage) -> String {
        let (id, title, count) = (self.channel, escape(&self.title), self.messages);
        format!(
            "<li><a href=\"{}\"><bdi>{title}</bdi></a> ({count}) <a href=\"csv/{id}.csv\">CSV</a><br><small>{}</small></li>\n",
            page_name(id, 1),
            wording.completeness(coverage)
        )
    }
}

/// The request, what the export has and lacks, and the `links` to its conversations.
pub(super) fn index(
    wording: &Wording<'_>,
    origin: &Provenance,
    (counts, missing): (&Counts, &Missing),
    links: &str,
    earlier_names: &[EarlierValue],
) -> Result<String, ApiError> {
    let mut facts = String::new();
    let mut add = |english, chinese, text: &str| {
        facts.extend((!text.is_empty()).then(|| fact(wording.label(english, chinese), text)))
    };
    let time = |ms: Option<u64>| ms.map(|ms| wording.time(ms)).unwrap_or_default();
    add("Organisation", "组织", &origin.organisation);
    add("Site", "站点", origin.site.as_deref().unwrap_or_default());
    add("Created", "创建时间", &wording.time(origin.created_ms));
    let (requester, operator) =
        (origin.requested_by.as_ref(), wording.label("the server's command line", "服务器命令行"));
    add("Requested by", "申请人", &requester.map_or(Ok(operator.to_owned()), |party| wording.person(&party.id))?);
    if let Some((approval, request)) = origin.approval.as_ref().zip(origin.request.as_ref()) {
        add("Approved by", "批准人", &wording.person(&approval.approved_by.id)?);
        let creator = match (approval.approver_created_through.as_str(), &approval.approver_created_by) {
            (_, Some(creator)) => &wording.person(&creator.id)?,
            ("operator", _) => operator,
            ("setup", _) => wording.label("the server's setup", "服务器初始设置"),
            ("invitation", _) => wording.label("an invitation link", "邀请链接"),
            ("directory", _) => wording.label("a directory", "目录服务"),
            _ => wording.label("unknown", "未知"),
        };
        add("Approver's account created by", "批准人账号的创建者", creator);
        add("Reason", "理由", &approval.reason);
        add("People", "人员", &wording.people(request.people.iter().map(|party| &party.id))?);
        let channels = request.channels.iter().map(|id| wording.channel_by_id(id)).collect::<Result<Vec<_>, _>>()?;
        add("Channels", "频道", &channels.join("\n"));
        add("Sent from", "发送时间不早于", &time(request.from_ms));
        add("Sent before", "发送时间早于", &time(request.until_ms));
        add("Words", "关键词", &request.words.join("\n"));
    }
    add("Messages", "消息", &counts.messages.to_string());
    add("Preserved versions", "留存的版本", &counts.preserved.to_string());
    add("Unavailable files", "无法获取的文件", &missing.files.len().to_string());
    add("Conversations at other sites", "其他站点的会话", &missing.channels.len().to_string());
    add("Conversations with expired messages", "有消息已过期的会话", &missing.expired_before_ms.len().to_string());
    add(
        "Sites whose latest evidence may be missing",
        "可能缺少其最新证据的站点",
        &Vec::from_iter(missing.sites.iter().cloned()).join(", "),
    );
    let rollbacks = wording.label(
        "Completeness accounts for every restore and forced promotion. A server that was rolled back to a machine snapshot is detected only if an enabled backup target shows the lost records.",
        "完整性已计入所有恢复和强制提升。服务器被回滚到机器快照时，只有已启用的备份目标中存有丢失的记录才能发现。",
    );
    add("Rollbacks", "回滚", rollbacks);
    for peer in &origin.peers {
        let heard =
            if peer.heard_ms == 0 { wording.label("never", "从未").to_owned() } else { wording.time(peer.heard_ms) };
        add("Last heard from", "最近收到站点数据", &format!("{}: {heard}", peer.name));
    }
    facts += &earlier_names.iter().map(|value| earlier_value(wording, value)).collect::<Result<String, _>>()?;
    let memberships = wording.label("Joins and leaves", "加入和退出记录");
    let body = format!("<dl>{facts}</dl>\n<ul>\n{links}</ul>\n<a href=\"csv/memberships.csv\">{memberships}</a>");
    Ok(document(wording, wording.label("E-discovery export", "电子取证导出"), &body))
}
