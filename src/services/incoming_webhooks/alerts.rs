//! Alerts of Alertmanager, and of Grafana, whose form is the same with a few fields more.
//! <https://prometheus.io/docs/alerting/latest/configuration/#webhook_config>,
//! <https://grafana.com/docs/grafana/latest/alerting/configure-notifications/manage-contact-points/integrations/webhook-notifier/>
//!
//! A post has the whole group, not only what changed. The latest changes are shown in full and the other alerts are listed by name, in
//! several messages if necessary.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use serde_json::Value;

use super::{Fields, Language, inner, json, markdown, shortened, string};
use crate::limits::{
    ALERT_LABELS_BYTES_MAX, ALERT_MESSAGES_MAX, ALERT_NAME_BYTES_MAX, ALERT_RECENT_SECONDS, ALERTS_DETAILED_BYTES_MAX,
    ALERTS_DETAILED_MAX, ALERTS_MAX, MESSAGE_BYTES_MAX,
};

/// The labels that say where an alert is. The first one that it has stands beside its name.
const PLACES: [&str; 6] = ["instance", "host", "node", "pod", "service", "job"];
/// Room that each message keeps for the count of omitted alerts and the link to them.
const FOOTER_BYTES: usize = 32 + ALERT_NAME_BYTES_MAX;

/// In the order in which alerts are listed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    Critical,
    Resolved,
    Warning,
    Info,
}

/// What is kept of every alert.
struct Alert<'a> {
    json: &'a str,
    state: State,
    /// When it began or ended, in Unix seconds.
    changed: i64,
    name: String,
    place: String,
    /// The other labels as `name=value`, one per line.
    labels: String,
}

/// The messages for a group of alerts. `body` is the JSON of `fields`, which may lack the end of a long list.
pub(super) fn messages(fields: &Fields, body: &str, language: Language) -> Vec<String> {
    let (items, count) = json::alerts(body, ALERTS_MAX);
    let mut alerts: Vec<Alert<'_>> = items.into_iter().filter_map(Alert::read).collect();
    let newest = alerts.iter().map(|alert| alert.changed).max().unwrap_or_default();
    let is_old = |alert: &Alert<'_>| alert.state != State::Resolved && newest - alert.changed > ALERT_RECENT_SECONDS;
    keep_distinguishing_labels(&mut alerts);
    alerts.sort_by_key(|alert| (is_old(alert), alert.state, Reverse(alert.changed)));
    let mut listed = alerts.split_off(alerts.len().min(ALERTS_DETAILED_MAX));
    listed.sort_by(|a, b| (a.state, is_old(a), &a.name).cmp(&(b.state, is_old(b), &b.name)));

    let mut pages = Pages::default();
    if let Some(text) = own_text(fields, alerts.is_empty()) {
        pages.push_line(&shortened(&text, Pages::BYTES, language));
    }
    let room = (ALERTS_DETAILED_BYTES_MAX / alerts.len().max(1)).min(Pages::BYTES);
    let detailed = alerts.iter().filter(|alert| pages.push_line(&shortened(&alert.details(language), room, language)));
    let shown = detailed.count() + list(&listed, &mut pages, language);

    let truncated = fields.get("truncatedAlerts").and_then(Value::as_u64).unwrap_or(0);
    let omitted = truncated.saturating_add((count - shown) as u64);
    let link = string(fields, "externalURL").filter(|_| omitted > 0 || !listed.is_empty());
    let link = link.filter(|link| link.len() <= ALERT_NAME_BYTES_MAX).map(str::to_owned);
    let footer = (omitted > 0).then(|| format!("+ {omitted}")).into_iter().chain(link);
    let last = pages.0.pop();
    pages.0.extend(markdown::joined(last.into_iter().chain(footer)));
    pages.0
}

/// Grafana's title and message, unless they come from its default templates, which only repeat the alerts.
fn own_text(fields: &Fields, has_no_alerts: bool) -> Option<String> {
    const DEFAULT_TITLES: [&str; 2] = ["[FIRING:", "[RESOLVED]"];
    const DEFAULT_STARTS: [&str; 2] = ["**Firing**", "**Resolved**"];
    const DEFAULT_ENDS: [&str; 7] =
        ["**Firing**", "Annotations:", " - ", "Source: ", "Silence: ", "Dashboard: ", "Panel: "];
    let starts = |text: &str, starts: &[&str]| starts.iter().any(|start| text.starts_with(start));
    let whole = fields.get("message").and_then(Value::as_str).unwrap_or_default().trim();
    let is_default =
        starts(whole, &DEFAULT_STARTS) && starts(whole.lines().next_back().unwrap_or_default(), &DEFAULT_ENDS);
    let title = string(fields, "title").filter(|title| has_no_alerts || !starts(title, &DEFAULT_TITLES));
    let message = string(fields, "message").filter(|_| has_no_alerts || !is_default);
    markdown::joined(title.map(markdown::bold).into_iter().chain(message.map(str::to_owned)))
}

/// Keeps of each alert only the labels that tell it from others of the same name and place, such as the pod or the disk.
fn keep_distinguishing_labels(alerts: &mut [Alert<'_>]) {
    alerts.sort_by(|a, b| (&a.name, &a.place).cmp(&(&b.name, &b.place)));
    for alike in alerts.chunk_by_mut(|a, b| (&a.name, &a.place) == (&b.name, &b.place)) {
        let first = alike.first().map(|alert| alert.labels.clone()).unwrap_or_default();
        let mut counts: BTreeMap<&str, usize> = first.lines().map(|label| (label, 0)).collect();
        for label in alike.iter().flat_map(|alert| alert.labels.lines()) {
            counts.get_mut(label).into_iter().for_each(|count| *count += 1);
        }
        let all = alike.len();
        for alert in alike {
            let own = alert.labels.lines().filter(|label| counts.get(label).is_none_or(|count| *count < all));
            alert.labels = own.collect::<Vec<_>>().join("\n");
        }
    }
}

/// Lists alerts with one line for those of the same name and state, and returns how many had room.
fn list(alerts: &[Alert<'_>], pages: &mut Pages, language: Language) -> usize {
    let mut previous = None;
    let fits = |alert: &&Alert<'_>| {
        let place = format!("{} {}", alert.place, alert.labels.replace('\n', " "));
        let place = place.trim();
        let continues = previous.replace((alert.state, alert.name.clone())) == Some((alert.state, alert.name.clone()));
        let heading = || format!("{} · {place}", alert.heading(&alert.name, "", language));
        (continues && pages.append(", ", place)) || pages.push_line(heading().trim_end_matches([' ', '·']))
    };
    alerts.iter().take_while(fits).count()
}

impl<'a> Alert<'a> {
    fn read(json: &'a str) -> Option<Self> {
        let (value, _) = json::read(json)?;
        let fields = value.as_object()?;
        let label = |name| inner(fields, ["labels", name]);
        let state = match label("severity").unwrap_or_default().to_ascii_lowercase().as_str() {
            _ if string(fields, "status") == Some("resolved") => State::Resolved,
            "info" | "none" | "notice" => State::Info,
            "warning" | "warn" | "minor" => State::Warning,
            _ => State::Critical,
        };
        let changed = string(fields, if state == State::Resolved { "endsAt" } else { "startsAt" });
        let changed = changed.and_then(|time| time.parse().ok()).map_or(0, jiff::Timestamp::as_second);
        let short = |text: &str| markdown::one_line(&text[..text.floor_char_boundary(ALERT_NAME_BYTES_MAX)]);
        let mut labels = other_labels(fields).join("\n");
        labels.truncate(labels.floor_char_boundary(ALERT_LABELS_BYTES_MAX));
        labels.shrink_to_fit();
        let name = short(label("alertname").unwrap_or("alert"));
        let place = PLACES.into_iter().find_map(label).map(short).unwrap_or_default();
        Some(Self { json, state, changed, name, place, labels })
    }

    fn heading(&self, title: &str, place: &str, language: Language) -> String {
        let (sign, resolved) = match (self.state, language) {
            (State::Critical, _) => ("🔴", ""),
            (State::Warning, _) => ("🟠", ""),
            (State::Info, _) => ("🔵", ""),
            (State::Resolved, Language::English) => ("✅", " · resolved"),
            (State::Resolved, Language::Chinese) => ("✅", " · 已恢复"),
        };
        let separator = if place.is_empty() { "" } else { " · " };
        format!("{sign} {}{separator}{place}{resolved}", markdown::bold(title))
    }

    /// The alert with its annotations, labels, values and links.
    fn details(&self, language: Language) -> String {
        let value = json::read(self.json).map(|(value, _)| value).unwrap_or_default();
        let Some(fields) = value.as_object() else { return String::new() };
        let note = |name| inner(fields, ["annotations", name]);
        let address = ["panelURL", "dashboardURL", "generatorURL"].into_iter().find_map(|name| string(fields, name));
        let mut lines =
            vec![self.heading(&markdown::link(&self.name, address.unwrap_or_default()), &self.place, language)];
        const TEXTS: [&str; 3] = ["summary", "message", "description"];
        lines.extend(TEXTS.into_iter().filter_map(note).map(str::to_owned));
        lines.dedup();
        let others = entries(fields, "annotations").filter(|(name, _)| !TEXTS.contains(name) && *name != "runbook_url");
        lines.extend(others.map(|(name, text)| super::slack::labelled(name, &text)));
        let values = entries(fields, "values").map(|(name, value)| format!("{name}={value}"));
        let facts: Vec<String> = values.chain(other_labels(fields)).map(|fact| markdown::inline_code(&fact)).collect();
        lines.push(facts.join(" "));
        let links = [
            ("runbook", note("runbook_url")),
            ("silence", string(fields, "silenceURL")),
            ("image", string(fields, "imageURL")),
        ];
        let links: Vec<String> = links.into_iter().filter_map(|(text, url)| Some(markdown::link(text, url?))).collect();
        lines.push(links.join(" · "));
        markdown::joined(lines).unwrap_or_default()
    }
}

/// The names and values of an inner object, without Grafana's internal ones such as `__alert_rule_uid__`.
fn entries<'a>(fields: &'a Fields, name: &str) -> impl Iterator<Item = (&'a str, String)> + use<'a> {
    let all = fields.get(name).and_then(Value::as_object).into_iter().flatten();
    all.filter(|(name, _)| !name.starts_with("__"))
        .filter_map(|(name, value)| Some((name.as_str(), json::scalar(value)?)))
}

/// The labels that a heading does not show, as `name=value`.
fn other_labels(fields: &Fields) -> Vec<String> {
    let place = PLACES.into_iter().find(|name| inner(fields, ["labels", name]).is_some());
    let is_shown = |name: &str, value: &str| match name {
        "severity" => ["critical", "warning", "info"].iter().any(|coloured| value.eq_ignore_ascii_case(coloured)),
        _ => name == "alertname" || Some(name) == place,
    };
    let others = entries(fields, "labels").filter(|(name, value)| !is_shown(name, value));
    others.map(|(name, value)| markdown::one_line(&format!("{name}={value}"))).collect()
}

/// At most [`ALERT_MESSAGES_MAX`] messages while they are filled.
#[derive(Default)]
struct Pages(Vec<String>);

impl Pages {
    const BYTES: usize = MESSAGE_BYTES_MAX - FOOTER_BYTES;

    /// Adds to the last message, if that has room.
    fn append(&mut self, separator: &str, text: &str) -> bool {
        let page = self.0.last_mut().filter(|page| page.len() + separator.len() + text.len() <= Self::BYTES);
        page.map(|page| page.extend([separator, text])).is_some()
    }

    /// Adds lines of at most [`Self::BYTES`] bytes. False: all messages are full.
    fn push_line(&mut self, text: &str) -> bool {
        if self.append("\n", text) {
            return true;
        }
        let has_room = self.0.len() < ALERT_MESSAGES_MAX;
        self.0.extend(has_room.then(|| text.to_owned()));
        has_room
    }
}
