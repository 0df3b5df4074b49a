//! Events of GitLab. <https://docs.gitlab.com/user/project/integrations/webhook_events/>

use serde_json::Value;

use super::{Fields, inner, markdown, objects, string};

/// Commits of a push that are named; of more only how many there are.
const COMMITS_TOLD: usize = 5;

/// One line, and what belongs to it. `None`: an event without a form here.
pub(super) fn text(fields: &Fields) -> Option<String> {
    let attribute = |name| inner(fields, ["object_attributes", name]);
    let who = inner(fields, ["user", "name"]).or_else(|| string(fields, "user_name")).unwrap_or("GitLab");
    let action = attribute("action").or_else(|| attribute("state")).unwrap_or_default();
    let numbered = |sign: &str| {
        let number = fields.get("object_attributes").and_then(|all| all.get("iid")).and_then(Value::as_u64);
        let title = format!("{sign}{} {}", number.unwrap_or_default(), attribute("title").unwrap_or_default());
        format!("{who} · {action} {}", markdown::link(&title, attribute("url").unwrap_or_default()))
    };
    let kind = string(fields, "object_kind").or_else(|| string(fields, "event_name"))?;
    let line = match kind {
        "push" | "tag_push" => push(fields, who)?,
        "merge_request" => numbered("!"),
        "issue" | "work_item" | "incident" => numbered("#"),
        "note" => {
            let on = ["merge_request", "issue", "snippet"].into_iter().find_map(|name| inner(fields, [name, "title"]));
            let on = on.or_else(|| inner(fields, ["commit", "title"])).or_else(|| inner(fields, ["commit", "message"]));
            let title = markdown::link(on.unwrap_or("comment"), attribute("url").unwrap_or_default());
            let quoted = attribute("note").unwrap_or_default().replace('\n', "\n> ");
            format!("{who} 💬 {title}\n> {quoted}")
        }
        "pipeline" => {
            // `status` is a code, and `detailed_status` a translated label.
            let status = attribute("detailed_status").or_else(|| attribute("status")).unwrap_or_default();
            let sign = sign(attribute("status").unwrap_or(status));
            let id = fields.get("object_attributes")?.get("id")?.as_u64()?;
            let own = inner(fields, ["project", "web_url"]).map(|project| format!("{project}/-/pipelines/{id}"));
            let address = attribute("url").map(str::to_owned).or(own).unwrap_or_default();
            let title = markdown::link(&format!("pipeline #{id}"), &address);
            let failed = objects(fields, "builds").filter(|job| string(job, "status") == Some("failed"));
            let failed: Vec<&str> = failed.filter_map(|job| string(job, "name")).collect();
            let failed = if failed.is_empty() { String::new() } else { format!("\n❌ {}", failed.join(", ")) };
            format!("{sign} {title} · {} · {status} · {who}{failed}", attribute("ref").unwrap_or_default())
        }
        "build" => {
            let status = string(fields, "build_status").unwrap_or_default();
            let id = fields.get("build_id").and_then(Value::as_u64).unwrap_or_default();
            let address = inner(fields, ["project", "web_url"]).map(|project| format!("{project}/-/jobs/{id}"));
            let name = string(fields, "build_name").unwrap_or_default();
            let title = markdown::link(name, &address.unwrap_or_default());
            format!("{} {title} · {} · {status} · {who}", sign(status), string(fields, "ref").unwrap_or_default())
        }
        "deployment" => {
            let status = string(fields, "status").unwrap_or_default();
            let place = string(fields, "environment").unwrap_or_default();
            let title = markdown::link(place, string(fields, "deployable_url").unwrap_or_default());
            let commit = string(fields, "commit_title").unwrap_or_default();
            format!("{} {title} · {status} · {who}\n{commit}", sign(status))
        }
        "release" => {
            let name = string(fields, "name").or_else(|| string(fields, "tag"))?;
            let title = markdown::link(name, string(fields, "url").unwrap_or_default());
            format!("🏷️ {} {title}", string(fields, "action").unwrap_or_default())
        }
        "wiki_page" => {
            let title = markdown::link(attribute("title").unwrap_or_default(), attribute("url").unwrap_or_default());
            format!("{who} · {action} {title}")
        }
        _ => return None,
    };
    Some(format!("{}{line}", project(fields)))
}

/// Where it happened, in front of every line.
fn project(fields: &Fields) -> String {
    let name = inner(fields, ["project", "path_with_namespace"]).or_else(|| string(fields, "project_name"));
    name.map(|name| format!("{} ", markdown::bold(name))).unwrap_or_default()
}

fn sign(status: &str) -> &'static str {
    match status {
        "success" | "passed" => "✅",
        "failed" => "❌",
        "canceled" | "skipped" => "⏹️",
        _ => "⏳",
    }
}

fn push(fields: &Fields, who: &str) -> Option<String> {
    let name = string(fields, "ref")?;
    let name = name.trim_start_matches("refs/heads/").trim_start_matches("refs/tags/");
    let gone = |field| string(fields, field).is_some_and(|hash| hash.bytes().all(|byte| byte == b'0'));
    let link = inner(fields, ["project", "web_url"]).map(|project| format!("{project}/-/commits/{name}"));
    let name = if gone("after") { name.to_owned() } else { markdown::link(name, &link.unwrap_or_default()) };
    let count = fields.get("total_commits_count").and_then(Value::as_u64).unwrap_or_default();
    let sign = if gone("after") {
        "🗑️"
    } else if gone("before") {
        "➕"
    } else {
        "→"
    };
    let mut lines =
        vec![if count > 0 { format!("{who} {sign} {name} ({count})") } else { format!("{who} {sign} {name}") }];
    let commits: Vec<&Fields> = objects(fields, "commits").collect();
    // The newest are last.
    lines.extend(commits.iter().rev().take(COMMITS_TOLD).map(|commit| {
        let title = string(commit, "title").or_else(|| string(commit, "message")?.lines().next()).unwrap_or_default();
        let author = inner(commit, ["author", "name"]).unwrap_or_default();
        format!("- {} · {author}", markdown::link(title, string(commit, "url").unwrap_or_default()))
    }));
    Some(lines.join("\n"))
}
