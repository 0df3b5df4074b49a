//! Alerts of Alertmanager, and of Grafana, whose form is the same with a few fields more.
//! <https://prometheus.io/docs/alerting/latest/configuration/#webhook_config>,
//! <https://grafana.com/docs/grafana/latest/alerting/configure-notifications/manage-contact-points/integrations/webhook-notifier/>

use serde_json::Value;

use super::{Fields, Language, inner, markdown, objects, string};

/// So many alerts are told one by one; of more only how many there are.
const TOLD: usize = 10;

/// The text of a group of alerts.
pub(super) fn text(fields: &Fields, language: Language) -> Option<String> {
    let all = objects(fields, "alerts").count();
    let mut parts: Vec<String> = objects(fields, "alerts").take(TOLD).map(|fields| alert(fields, language)).collect();
    let truncated = fields.get("truncatedAlerts").and_then(Value::as_u64).unwrap_or(0);
    let more = truncated.saturating_add(all.saturating_sub(TOLD) as u64);
    if more > 0 {
        parts.push(format!("+ {more}"));
    }
    if parts.is_empty() {
        parts.extend(string(fields, "title").map(markdown::bold));
        parts.extend(string(fields, "message").map(str::to_owned));
    }
    let link = string(fields, "externalURL").filter(|_| more > 0);
    parts.extend(link.map(str::to_owned));
    markdown::joined(parts)
}

fn alert(fields: &Fields, language: Language) -> String {
    let label = |name| inner(fields, ["labels", name]);
    let note = |name| inner(fields, ["annotations", name]);
    let resolved = string(fields, "status") == Some("resolved");
    let sign = match label("severity").unwrap_or_default().to_ascii_lowercase().as_str() {
        _ if resolved => "✅",
        "info" | "none" | "notice" => "🔵",
        "warning" | "warn" | "minor" => "🟠",
        _ => "🔴",
    };
    let name = label("alertname").unwrap_or("alert");
    let address = ["panelURL", "dashboardURL", "generatorURL"].into_iter().find_map(|name| string(fields, name));
    let title = address.map_or_else(|| name.to_owned(), |address| markdown::link(name, address));
    let place = ["instance", "host", "node", "pod", "service", "job"].into_iter().find_map(label);
    let place = place.map(|place| format!(" · {place}")).unwrap_or_default();
    let summary = note("summary").or_else(|| note("message"));
    let description = note("description").filter(|text| Some(*text) != summary);
    let runbook = note("runbook_url").map(|address| markdown::link("runbook", address));
    let resolved = match language {
        _ if !resolved => "",
        Language::English => " · resolved",
        Language::Chinese => " · 已恢复",
    };
    let lines = [
        Some(format!("{sign} {}{place}{resolved}", markdown::bold(&title))),
        summary.map(str::to_owned),
        description.map(str::to_owned),
        runbook,
    ];
    markdown::joined(lines.into_iter().flatten()).unwrap_or_default()
}
