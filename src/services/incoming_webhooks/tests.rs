//! The forms, with bodies as the documents of each service show them or its programs send them.

use proptest::prelude::*;
use serde_json::json;

use super::*;

const JSON: &str = "application/json; charset=utf-8";

fn posted(body: &Value) -> Posted {
    read(JSON, body.to_string().as_bytes(), Language::English)
}

fn says(body: &Value, manners: Manners, text: &str) {
    assert_eq!(
        posted(body),
        Posted { channel: body["channel"].as_str().map(str::to_owned), ..Posted::new(manners, Some(text.to_owned())) },
        "{body}"
    );
}

#[test]
fn links_are_kept_and_other_controls_are_marked() {
    let wrapped = "dingtalk://dingtalkclient/page/link?pc_slide=false&url=https%3A%2F%2Fa.example%2F%3Fb%3D1";
    let (link, marked) = ("[Go](https://a.example/?b=1)", "Go (this control is not supported here)");
    let robot = |kind: &str, part: Value| json!({"msgtype": kind, kind: part});
    let feishu = |element: Value| json!({"msg_type": "interactive", "card": {"elements": [element]}});
    let slack = |element: Value| json!({"blocks": [{"type": "actions", "elements": [element]}]});
    for (body, text) in [
        (robot("link", json!({"title": "Go", "messageUrl": wrapped})), link),
        (robot("markdown", json!({"text": format!("[Go]({wrapped})")})), link),
        (robot("actionCard", json!({"singleTitle": "Go", "singleURL": wrapped})), link),
        (robot("template_card", json!({"button_list": [{"text": "Go", "key": "1"}]})), marked),
        (feishu(json!({"tag": "button", "text": {"content": "Go"}, "value": {}})), marked),
        (feishu(json!({"tag": "date_picker", "placeholder": {"content": "Go"}})), marked),
        (slack(json!({"type": "button", "text": {"text": "Go"}, "value": "1"})), marked),
        (
            slack(json!({"type": "overflow", "options": [{"text": {"text": "Go"}, "url": "HTTPS://a.example/?b=1"}]})),
            link,
        ),
        (
            json!({"attachments": [{"actions": [{"name": "Go", "integration": {"url": "https://secret.example"}}]}]}),
            marked,
        ),
        (
            json!({"text": "<https://a.example/b c|Fix `x`> `<http://b>`"}),
            "[Fix `x`](https://a.example/b%20c) `<http://b>`",
        ),
        (json!({"text": "<ssh://db1|Log in>"}), "Log in `ssh://db1`"),
    ] {
        assert_eq!(posted(&body).text.as_deref(), Some(text), "{body}");
    }
}

#[test]
fn a_link_outlasts_a_cut_an_open_fence_and_an_unusual_place() {
    let url = "https://a.example/";
    let card = |text: &str| json!({"msgtype": "actionCard", "actionCard": {"text": text, "singleTitle": "Go", "singleURL": url}});
    let feishu = |text: &str| json!({"msg_type": "interactive", "card": {"elements": [{"content": text, "href": {"u": {"url": url}}}]}});
    for body in [
        card(&"长".repeat(6_000)),
        card("```\nlog"),
        feishu("[Go]($u)"),
        feishu(&format!("<a href='{url}'>Go</a>")),
        json!({"text": "```\nlog", "potentialAction": [{"name": "Go", "targets": [{"uri": url}]}]}),
        json!({"content": "x", "embeds": [{"title": "Go", "url": url}]}),
        json!({"text": "x", "props": {"attachments": [{"actions": [{"text": "Go", "url": url}]}]}}),
    ] {
        let text = posted(&body).text.unwrap();
        assert!(text.ends_with(&format!("[Go]({url})")) && text.matches("```").count().is_multiple_of(2), "{text}");
    }
    says(&json!({"message": "x", "url": url}), Manners::Text, &format!("x\n{url}"));
}

#[test]
fn a_text_is_a_text() {
    let read = |content_type, body: &[u8]| read(content_type, body, Language::English);
    let plain = |text: &str| Posted::new(Manners::Text, Some(text.to_owned()));
    assert_eq!(read("text/plain", "磁盘 95%\r\n".as_bytes()), plain("磁盘 95%"));
    assert_eq!(read("", b"load: 12"), plain("load: 12"));
    assert_eq!(read("text/plain", &[0xb4, 0xc5, 0xc5, 0xcc, 0xc2, 0xfa]), plain("磁盘满"), "as Windows writes it");
    // What `curl -d` sends says that it is a form.
    let form = "application/x-www-form-urlencoded";
    assert_eq!(read(form, b"50% of a+b"), plain("50% of a+b"));
    assert_eq!(read(form, br#"{"text":"from curl"}"#).text.as_deref(), Some("from curl"));
    assert_eq!(read(form, b"text=a%2Bb+c&channel=x").text.as_deref(), Some("a+b c"));
    let payload = read(form, b"payload=%7B%22text%22%3A%22hi%22%7D");
    assert_eq!(payload, Posted::new(Manners::Slack, Some("hi".to_owned())));
    for nothing in ["", " \n", "{}", r#"{"text":" "}"#, r#"{"text":7}"#, r#"{"msgtype":"text"}"#, r#"{"alerts":[]}"#] {
        assert_eq!(read(JSON, nothing.as_bytes()).text, None, "{nothing}");
    }
    assert_eq!(read(JSON, b"{\"text\":").text, None, "a broken one is no text");
    assert_eq!(read("application/octet-stream", &[0, 159, 146, 150, 1, 2, 0]).text, None);
}

#[test]
fn slack() {
    let says = |body: Value, text: &str| says(&body, Manners::Slack, text);
    says(json!({ "text": "hello", "channel": "#x", "icon_emoji": ":ghost:" }), "hello");
    says(
        json!({ "text": "*Build* <https://ci.example/7|#7> of `a*b*c` ~ok~ &lt;5 &amp; <!here> <@U12|anna> 2*3*4" }),
        "**Build** [#7](https://ci.example/7) of `a*b*c` ~~ok~~ <5 & @here anna 2*3*4",
    );
    let blocks = json!([
        { "type": "header", "text": { "type": "plain_text", "text": "New request" } },
        { "type": "section", "text": { "type": "mrkdwn", "text": "*Type:*\nPaid" }, "fields": [{ "type": "mrkdwn", "text": "*When:* today" }] },
        { "type": "divider" },
        { "type": "rich_text", "elements": [{ "type": "rich_text_list", "style": "bullet", "elements": [
            { "type": "rich_text_section", "elements": [
                { "type": "text", "text": "one ", "style": { "bold": true } }, { "type": "link", "url": "https://a.example" } ] } ] }] },
        { "type": "actions", "elements": [{ "type": "button", "text": { "type": "plain_text", "text": "Open" }, "url": "https://b.example" }] },
    ]);
    says(
        json!({ "text": "for the notification", "blocks": blocks }),
        "**New request**\n**Type:**\nPaid\n**When:** today\n---\n- **one** https://a.example\n[Open](https://b.example)",
    );
    // As Alertmanager's own `slack_configs` sends it.
    let attachment = json!({
        "title": "[FIRING:1] Disk", "title_link": "http://am.example/#/alerts", "fallback": "[FIRING:1] Disk | http://am.example",
        "text": "full", "footer": "", "color": "danger", "fields": [{ "title": "Severity", "value": "critical", "short": true }],
    });
    says(
        json!({ "username": "Alertmanager", "attachments": [attachment] }),
        "**[[FIRING:1] Disk](http://am.example/#/alerts)**\nfull\n**Severity:** critical",
    );
    says(json!({ "attachments": [{ "fallback": "only this" }] }), "only this");
}

#[test]
fn wecom_and_dingtalk() {
    let says = |body: Value, text: &str| says(&body, Manners::Robot, text);
    says(
        json!({ "msgtype": "text", "text": { "content": "广州今日天气：29度", "mentioned_list": ["wangqing"] } }),
        "@wangqing\n广州今日天气：29度",
    );
    says(
        json!({ "msgtype": "markdown", "markdown": { "content": "新增反馈<font color=\"warning\">132例</font>\n> 类型:<font color=\"comment\">用户</font> <@wang> 3 < 5" } }),
        "新增反馈132例\n> 类型:用户 @wang 3 < 5",
    );
    says(
        json!({ "msgtype": "news", "news": { "articles": [{ "title": "中秋节", "description": "今年", "url": "https://www.example", "picurl": "https://p.example" }] } }),
        "[中秋节](https://www.example)\n今年",
    );
    says(
        json!({ "msgtype": "markdown", "markdown": { "title": "杭州天气", "text": "#### 杭州天气\n> 9度" }, "at": { "isAtAll": false } }),
        "#### 杭州天气\n> 9度",
    );
    says(
        json!({ "msgtype": "link", "link": { "title": "时代的火车", "text": "向前开", "messageUrl": "https://d.example/a(1)" } }),
        "[时代的火车](https://d.example/a%281%29)\n向前开",
    );
    says(
        json!({ "msgtype": "actionCard", "actionCard": { "title": "乔布斯", "text": "### 乔布斯\n咖啡馆", "btns": [{ "title": "不错", "actionURL": "https://d.example" }, { "title": "没兴趣", "actionURL": "https://e.example" }] } }),
        "### 乔布斯\n咖啡馆\n[不错](https://d.example) · [没兴趣](https://e.example)",
    );
    let card = json!({
        "card_type": "text_notice", "source": { "desc": "企业微信" }, "main_title": { "title": "欢迎", "desc": "您的好友" },
        "emphasis_content": { "title": "100", "desc": "数据含义" }, "sub_title_text": "下载",
        "horizontal_content_list": [{ "keyname": "邀请人", "value": "张三" }, { "keyname": "官网", "value": "点击", "type": 1, "url": "https://w.example" }],
        "card_action": { "type": 1, "url": "https://w.example/more" },
    });
    says(
        json!({ "msgtype": "template_card", "template_card": card }),
        "企业微信\n**欢迎**\n您的好友\n100\n数据含义\n下载\n**邀请人:** 张三\n**官网:** [点击](https://w.example)\nhttps://w.example/more",
    );
    assert_eq!(posted(&json!({ "msgtype": "image", "image": { "base64": "x", "md5": "y" } })).text, None);
}

#[test]
fn feishu() {
    let says = |body: Value, text: &str| says(&body, Manners::Feishu, text);
    says(
        json!({ "msg_type": "text", "content": { "text": "<at user_id=\"all\">所有人</at> 更新提醒" } }),
        "@all 更新提醒",
    );
    says(json!({ "msg_type": "text", "content": "{\"text\":\"as a string\"}" }), "as a string");
    let line = json!([{ "tag": "text", "text": "项目有更新: " }, { "tag": "a", "text": "请查看", "href": "https://f.example/" }, { "tag": "at", "user_id": "ou_1", "user_name": "王" }]);
    says(
        json!({ "msg_type": "post", "content": { "post": { "zh_cn": { "title": "更新通知", "content": [line] } } } }),
        "**更新通知**\n项目有更新: [请查看](https://f.example/)@王",
    );
    let elements = json!([
        { "tag": "div", "text": { "content": "**西湖**，位于\n杭州", "tag": "lark_md" } },
        { "tag": "hr" },
        { "tag": "action", "actions": [{ "tag": "button", "text": { "content": "更多", "tag": "lark_md" }, "url": "https://f.example", "type": "default" }] },
    ]);
    let header = json!({ "title": { "content": "推荐", "tag": "plain_text" } });
    let text = "**推荐**\n**西湖**，位于\n杭州\n---\n[更多](https://f.example)";
    says(json!({ "msg_type": "interactive", "card": { "elements": elements, "header": header } }), text);
    says(
        json!({ "msg_type": "interactive", "card": { "schema": "2.0", "body": { "elements": elements }, "header": header } }),
        text,
    );
}

fn alert(status: &str, severity: &str) -> Value {
    json!({
        "status": status, "labels": { "alertname": "DiskFull", "instance": "db1:9100", "severity": severity },
        "annotations": { "summary": "Disk of db1 at 95 %", "description": "/var has 2 GB left", "runbook_url": "https://wiki.example/disk" },
        "startsAt": "2026-12-20T10:00:00Z", "endsAt": "0001-01-01T00:00:00Z", "generatorURL": "http://prom.example/graph?g0.expr=up", "fingerprint": "x",
    })
}

#[test]
fn alertmanager_and_grafana() {
    let group = |alerts: Value| json!({ "version": "4", "groupKey": "{}:{}", "truncatedAlerts": 0, "status": "firing", "receiver": "chat", "groupLabels": {}, "commonLabels": {}, "commonAnnotations": {}, "externalURL": "http://am.example", "alerts": alerts });
    let more = "\nDisk of db1 at 95 %\n/var has 2 GB left\n[runbook](https://wiki.example/disk)";
    let title = "**[DiskFull](http://prom.example/graph?g0.expr=up)** · db1:9100";
    let both = group(json!([alert("firing", "critical"), alert("resolved", "critical")]));
    says(&both, Manners::Text, &format!("🔴 {title}{more}\n✅ {title} · resolved{more}"));
    let chinese = read(JSON, group(json!([alert("resolved", "x")])).to_string().as_bytes(), Language::Chinese);
    assert!(chinese.text.unwrap().contains("db1:9100 · 已恢复\n"));
    let many = posted(&group((0..22).map(|_| alert("firing", "warning")).collect())).text.unwrap();
    assert_eq!(many.matches("2 GB left").count(), limits::ALERTS_DETAILED_MAX);
    assert!(many.ends_with("\n🟠 **DiskFull** · db1:9100, db1:9100\nhttp://am.example"), "{many}");
    // Grafana has a title and a message for all of them beside.
    let mut grafana = group(json!([alert("firing", "warning")]));
    grafana["title"] = json!("[FIRING:1]");
    grafana["message"] = json!("**Firing**");
    grafana["alerts"][0]["panelURL"] = json!("https://g.example/d/1?viewPanel=2");
    assert!(
        posted(&grafana).text.unwrap().starts_with("🟠 **[DiskFull](https://g.example/d/1?viewPanel=2)** · db1:9100\n")
    );
}

/// All messages of a group of these alerts.
fn alert_messages(alerts: impl Iterator<Item = Value>) -> Vec<String> {
    let posted = posted(&json!({ "alerts": alerts.collect::<Vec<_>>(), "externalURL": "http://am.example" }));
    let messages: Vec<String> = posted.text.into_iter().chain(posted.more).collect();
    assert!(messages.iter().all(|text| text.len() <= limits::MESSAGE_BYTES_MAX));
    messages
}

fn alert_with(severity: &str, starts_at: &str, labels: &[(&str, &str)]) -> Value {
    let mut alert = alert("firing", severity);
    alert["startsAt"] = starts_at.into();
    labels.iter().for_each(|(name, value)| alert["labels"][name] = (*value).into());
    alert
}

#[test]
fn what_changed_in_a_group_comes_first() {
    let old = (0..40).map(|at| alert_with("critical", "2026-12-19T10:00:00Z", &[("instance", &format!("app{at}"))]));
    let warning = alert_with("warning", "2026-12-20T10:01:00.5+00:00", &[("alertname", "Slow")]);
    let critical = alert_with("critical", "2026-12-20T10:00:00Z", &[("alertname", "Down")]);
    let text = alert_messages(old.chain([warning, alert("resolved", "info"), critical])).remove(0);
    let headings: Vec<&str> = text.lines().filter_map(|line| Some(line.split_once("](http://prom")?.0)).collect();
    assert_eq!(headings[..4], ["🔴 **[Down", "✅ **[DiskFull", "🟠 **[Slow", "🔴 **[DiskFull"]);
}

#[test]
fn every_alert_of_a_large_group_is_named_by_the_labels_that_tell_it_apart() {
    let pod = |at| format!("checkout-{at:04}");
    let alert = |at| alert_with("critical", "2026-12-20T10:00:00Z", &[("pod", &pod(at)), ("zone", "east")]);
    let messages = alert_messages((0..3_500).map(alert));
    let all = messages.concat();
    assert!(messages.len() > 1 && !all.contains("\n+ "));
    let named: std::collections::BTreeSet<&str> = all.split("pod=").skip(1).map(|rest| &rest[..13]).collect();
    assert_eq!((named.len(), all.matches("zone=east").count()), (3_500, limits::ALERTS_DETAILED_MAX));
}

#[test]
fn alerts_without_room_are_counted_and_are_the_least_severe() {
    let alert = |at: usize| {
        let severity = if at < 900 { "warning" } else { "critical" };
        alert_with(severity, "2026-12-20T10:00:00Z", &[("instance", &format!("{severity}-{at:0>280}"))])
    };
    let messages = alert_messages((0..1_000).map(alert));
    let all = messages.concat();
    assert_eq!((messages.len(), all.matches("critical-").count()), (limits::ALERT_MESSAGES_MAX, 100));
    assert!(all.ends_with(&format!("\n+ {}\nhttp://am.example", 900 - all.matches("warning-").count())));
}

#[test]
fn grafanas_own_templates_and_values_are_shown() {
    let alert = json!({
        "status": "firing", "labels": { "alertname": "Queue", "grafana_folder": "Shop", "__alert_rule_uid__": "x" },
        "annotations": { "team": "night shift" }, "values": { "B": 912 }, "silenceURL": "https://g.example/silence",
    });
    let shown =
        "🔴 **Queue**\n**team:** night shift\n`B=912` `grafana_folder=Shop`\n[silence](https://g.example/silence)";
    let default =
        "**Firing**\n\nValue: B=912\nLabels:\n - alertname = Queue\nAnnotations:\nSilence: https://g.example/silence\n";
    says(&json!({ "alerts": [alert], "title": "[FIRING:1] Queue (Shop)", "message": default }), Manners::Text, shown);
    let own = json!({ "alerts": [alert], "title": "Orders are stuck", "message": "912 wait" });
    says(&own, Manners::Text, &format!("**Orders are stuck**\n912 wait\n{shown}"));
    let extended = posted(&json!({ "alerts": [alert], "message": format!("{default}Call Anna") }));
    assert!(extended.text.unwrap().contains("Call Anna"));
}

#[test]
fn mentions_of_everyone_become_ours() {
    let broadcast = json!([{ "type": "rich_text", "elements": [{ "type": "rich_text_section", "elements": [
        { "type": "broadcast", "range": "channel" }, { "type": "text", "text": "down" } ] }] }]);
    let section = json!([{ "type": "section", "text": { "type": "mrkdwn", "text": "down" } }]);
    let card = json!({ "elements": [{ "tag": "markdown", "content": "<at id=all></at>down" }] });
    let pieces =
        json!([[{ "tag": "at", "user_id": "all", "user_name": "Everyone" }, { "tag": "text", "text": "down" }]]);
    for (body, text) in [
        (json!({ "text": "web<!channel>down <!everyone|everyone> <!here|here>" }), "web @all down @all @here"),
        (
            json!({ "text": "@channel: `@channel` @channels a@channel https://x.example/@channel &lt;!channel&gt;" }),
            "@all: `@channel` @channels a@channel https://x.example/@channel <!channel>",
        ),
        (json!({ "blocks": broadcast }), "@all down"),
        (json!({ "text": "web <!channel>", "blocks": section }), "@all\ndown"),
        (
            json!({ "msgtype": "text", "text": { "content": "down", "mentioned_mobile_list": ["13800001111", "@all"] } }),
            "@all\ndown",
        ),
        (
            json!({ "msgtype": "markdown", "markdown": { "title": "Web", "text": "down" }, "at": { "isAtAll": true } }),
            "@all\n**Web**\ndown",
        ),
        (json!({ "msg_type": "interactive", "card": card }), "@all down"),
        (json!({ "msg_type": "post", "content": { "post": { "zh_cn": { "content": pieces } } } }), "@all down"),
    ] {
        assert_eq!(posted(&body).text.as_deref(), Some(text), "{body}");
    }
}

#[test]
fn emoji_names_become_emoji() {
    let kept = "`:x:` 08:ab:cd:1f fe80::a:: 10:100: :no_such_emoji: https://x.example/?q=:x:";
    let body = json!({ "text": format!(":white_check_mark: 好:large_green_circle::+1::skin-tone-3: {kept}") });
    says(&body, Manners::Slack, &format!("✅ 好🟢👍🏼 {kept}"));
}

#[test]
fn feishu_cards_keep_tables_and_panels_in_the_organisations_language() {
    let text = |content: &str| json!({ "tag": "plain_text", "content": content });
    let table = json!({ "tag": "table", "columns": [{ "name": "host", "display_name": "主机" }, { "name": "load" }, { "name": "state" }],
        "rows": [{ "host": "db1", "load": 1.5, "state": [{ "text": "down", "color": "red" }] }] });
    let panel = json!({ "tag": "collapsible_panel", "header": { "title": text("详情") }, "elements": [table] });
    let card = json!({
        "i18n_header": { "en_us": { "title": text("Alert") }, "zh_cn": { "title": text("告警"), "subtitle": text("生产") } },
        "i18n_elements": { "en_us": [{ "tag": "div", "text": text("see there") }], "zh_cn": [panel] },
    });
    let body = json!({ "msg_type": "interactive", "card": card.to_string() });
    says(&body, Manners::Feishu, "**Alert**\nsee there");
    let chinese = read(JSON, body.to_string().as_bytes(), Language::Chinese).text.unwrap();
    assert_eq!(chinese, "**告警**\n生产\n**详情**\n- **主机:** db1 · **load:** 1.5 · **state:** down");
}

#[test]
fn forms_and_hand_written_json_are_read() {
    let text = |content_type: &str, body: &[u8]| read(content_type, body, Language::English).text.unwrap();
    assert_eq!(text(JSON, b"{\n\t\"text\": \"a \\\"b\\\\\r\n/dev/sda1\t91%\"\n}\n"), "a \"b\\\n/dev/sda1\t91%");
    let form = "application/x-www-form-urlencoded";
    assert_eq!(text(form, b"version=1.0&title=Watch&message=web+is+down&type=failure"), "🔴 **Watch**\nweb is down");
    assert_eq!(text(form, br#"{"text":"a&text=b"}"#), "a&text=b");
    for plain in ["see http://x.example/?a=1&content=2", "load=12"] {
        assert_eq!(text(form, plain.as_bytes()), plain);
    }
    let multipart = |name: &str, value: &str| {
        let file = b"--cut\r\nContent-Disposition: form-data; filename=\"message\"; name=\"body\"\r\n\r\n\0\xff\r\n";
        let field = format!("--cut\r\ncontent-disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n--cut--\r\n");
        text("multipart/form-data; boundary=\"cut\"", &[file, field.as_bytes()].concat())
    };
    assert_eq!(multipart("text", "a --cut b\r\n\r\nc"), "a --cut b\n\nc");
    assert_eq!(multipart("data", r#"{"heartbeat":null,"msg":"web is down"}"#), "web is down");
    assert_eq!(multipart("load", "12"), "```\n{\n  \"load\": \"12\"\n}\n```");
}

#[test]
fn a_post_for_a_person_or_another_channel_is_recognised() {
    let to = |channel: &str, text: &str| posted(&json!({ "text": text, "channel": channel }));
    let pair = format!("{}__{}", "a".repeat(26), "b".repeat(26));
    assert!(["@anna", "U024BE7LH", "D024BE91L", &pair].iter().all(|channel| to(channel, "a").is_for_a_person()));
    assert!(!["", "#anna", "C024BE91L", "DEVELOPERS"].iter().any(|channel| to(channel, "a").is_for_a_person()));
    let noted = |channel: &str, text: &str| {
        let mut posted = to(channel, text);
        posted.note_other_channel("Night Shift", Language::English);
        posted.text.unwrap()
    };
    assert_eq!([noted("", "a"), noted("#night-shift", "a")], ["a", "a"]);
    let long = noted("#hr", &"a".repeat(20_000));
    assert!(long.len() <= limits::MESSAGE_BYTES_MAX && long.contains("\n\n⚠️ Addressed to `#hr`"));
}

#[test]
fn slacks_answers_to_commands_are_understood() {
    let answer = |content_type: &str, body: &str| {
        let posted = read(content_type, body.as_bytes(), Language::English);
        (posted.is_in_channel, posted.text.unwrap_or_default())
    };
    let blocks =
        r#"{"response_type":"in_channel","blocks":[{"type":"section","text":{"type":"mrkdwn","text":"*up*"}}]}"#;
    for (content_type, body, is_in_channel, text) in [
        (JSON, blocks, true, "**up**"),
        (JSON, r#"{"response_type":"ephemeral","text":"a","attachments":[{"text":"b"}]}"#, false, "a\nb"),
        (JSON, "{\"response_type\":\"in_channel\",\"text\":\"a\nb\"}", true, "a\nb"),
        (JSON, r#"{"response_type":"in_channel"}"#, true, ""),
        (JSON, r#"{"delete_original":true}"#, false, ""),
        ("text/html; charset=utf-8", "done", false, "done"),
        ("", "", false, ""),
    ] {
        assert_eq!(answer(content_type, body), (is_in_channel, text.to_owned()), "{body}");
    }
}

#[test]
fn a_pipelines_sign_follows_its_status_and_not_its_label() {
    for (status, label, sign) in
        [("success", "passed with warnings", "✅"), ("failed", "失败", "❌"), ("running", "运行中", "⏳")]
    {
        let body = json!({ "object_kind": "pipeline", "object_attributes": { "id": 7, "status": status, "detailed_status": label } });
        let text = posted(&body).text.unwrap();
        assert!(text.starts_with(sign) && text.contains(label), "{text}");
    }
}

#[test]
fn a_comment_in_gitlab_does_not_notify_the_whole_channel() {
    let note = "@ALL ＠所有人 @here, @anna @allison ops@all.example";
    let text = posted(&json!({ "object_kind": "note", "object_attributes": { "note": note } })).text.unwrap();
    assert!(text.ends_with("> @ ALL ＠ 所有人 @ here, @anna @allison ops@all.example"), "{text}");
}

#[test]
fn a_severity_that_the_colour_does_not_name_stays_a_label() {
    let text = |severity| posted(&json!({ "alerts": [alert("firing", severity)] })).text.unwrap();
    assert!(text("P1").contains("`severity=P1`") && !text("Critical").contains("severity"));
}

#[test]
fn gitlab() {
    let project = json!({ "path_with_namespace": "mike/diaspora", "web_url": "http://git.example/mike/diaspora" });
    let event = |kind: &str, more: Value| {
        let mut event = json!({ "object_kind": kind, "user": { "name": "John" }, "project": project });
        event.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        event
    };
    let commit = json!({ "title": "fixed readme", "url": "http://git.example/c/da15", "author": { "name": "Jordi" } });
    let push = json!({ "ref": "refs/heads/master", "before": "957", "after": "da1", "total_commits_count": 1, "commits": [commit] });
    says(
        &event("push", push),
        Manners::Text,
        "**mike/diaspora** John → [master](http://git.example/mike/diaspora/-/commits/master) (1)\n- [fixed readme](http://git.example/c/da15) · Jordi",
    );
    let request = json!({ "object_attributes": { "iid": 1, "title": "MS-Viewport", "action": "merge", "url": "http://git.example/mr/1" } });
    says(
        &event("merge_request", request),
        Manners::Text,
        "**mike/diaspora** John · merge [!1 MS-Viewport](http://git.example/mr/1)",
    );
    let pipeline = json!({ "object_attributes": { "id": 31, "ref": "master", "status": "failed", "detailed_status": "failed" }, "builds": [{ "name": "test", "status": "failed" }] });
    says(
        &event("pipeline", pipeline),
        Manners::Text,
        "**mike/diaspora** ❌ [pipeline #31](http://git.example/mike/diaspora/-/pipelines/31) · master · failed · John\n❌ test",
    );
    let note = json!({ "object_attributes": { "note": "This MR\nneeds work.", "url": "http://git.example/n/1" }, "merge_request": { "title": "Tempora" } });
    says(
        &event("note", note),
        Manners::Text,
        "**mike/diaspora** John 💬 [Tempora](http://git.example/n/1)\n> This MR\n> needs work.",
    );
    assert!(
        posted(&event("emoji", json!({}))).text.unwrap().starts_with("```\n{"),
        "what has no form is shown as it came"
    );
}

#[test]
fn programs_that_know_no_chat() {
    says(&json!({ "title": "Backup", "message": "done" }), Manners::Text, "**Backup**\ndone");
    says(&json!({ "content": "done" }), Manners::Text, "done");
    says(&json!({ "temperature": 41 }), Manners::Text, "```\n{\n  \"temperature\": 41\n}\n```");
}

#[test]
fn a_text_too_long_is_cut_and_says_so() {
    for text in ["永".repeat(9_000), format!("```\n{}\n```", "x\n".repeat(9_000))] {
        let cut = read("text/plain", text.as_bytes(), Language::Chinese).text.unwrap();
        assert!(cut.len() <= limits::MESSAGE_BYTES_MAX && cut.len() > limits::MESSAGE_BYTES_MAX - 10, "{}", cut.len());
        assert!(cut.ends_with("已略去）") && cut.matches("```").count().is_multiple_of(2));
    }
}

#[test]
fn what_never_ends_is_read_once() {
    let long = |piece: &str| piece.repeat(limits::WEBHOOK_BODY_BYTES_MAX / 2 / piece.len());
    for text in [
        long("*a "),
        long("~a "),
        long("<"),
        long("<a|"),
        long("<font "),
        long("`"),
        long("*a\n<b\n"),
        long(":a"),
        long("<at id=all>"),
    ] {
        assert!(posted(&json!({ "text": text })).text.is_some());
        assert!(posted(&json!({ "msgtype": "markdown", "markdown": { "content": text } })).text.is_some());
    }
    let open = json!({ "text": "*a *b\n*c* <d\n<https://e.example|f> *g" });
    says(&open, Manners::Slack, "*a *b\n**c** <d\n[f](https://e.example) *g");
}

#[test]
fn depth_and_size_are_bounded_while_reading() {
    fn measure(value: &Value) -> (usize, usize) {
        let inside = value.as_array().into_iter().flatten().chain(value.as_object().into_iter().flat_map(Map::values));
        inside.map(measure).fold((0, 1), |(depth, count), inner| (depth.max(inner.0 + 1), count + inner.1))
    }
    for (body, values_max) in [
        (format!("{}{}", "[".repeat(100_000), "]".repeat(100_000)), limits::WEBHOOK_JSON_DEPTH_MAX + 1),
        (format!("[{}0]", "0,".repeat(500_000)), limits::WEBHOOK_JSON_VALUES_MAX),
        (format!("[{}0]", r#"{"a":0},"#.repeat(100_000)), limits::WEBHOOK_JSON_VALUES_MAX / 5),
    ] {
        let (value, skipped) = super::json::read(&body).unwrap();
        let (depth, values) = measure(&value);
        assert!(skipped && depth <= limits::WEBHOOK_JSON_DEPTH_MAX && values <= values_max, "{depth}, {values}");
        assert!(as_it_came(&value).len() < 2 * limits::WEBHOOK_TEXT_BYTES_MAX);
        assert!(read(JSON, body.as_bytes(), Language::English).text.unwrap().ends_with("too long for a message)"));
    }
    let late = json!({ "a": vec![0; 400_000], "msgtype": "text", "text": { "content": "after a long array" } });
    assert!(posted(&late).text.unwrap().starts_with("after a long array"));
}

#[test]
fn nested_quotes_do_not_multiply_a_text() {
    let lines = json!({ "type": "text", "text": format!("a{}a", "\n".repeat(10_000)) });
    let quote = (0..12).fold(lines, |inner, _| json!({ "type": "rich_text_quote", "elements": [inner] }));
    let body = json!({ "blocks": vec![json!({ "type": "rich_text", "elements": [quote] }); 40] });
    let text = slack::text(body.as_object().unwrap(), Language::English).unwrap();
    assert!(text.starts_with("> > ") && text.len() <= 2 * limits::WEBHOOK_TEXT_BYTES_MAX, "{}", text.len());
}

#[test]
fn the_count_of_alerts_does_not_overflow() {
    let text = posted(&json!({ "alerts": vec![json!({}); 11], "truncatedAlerts": u64::MAX })).text.unwrap();
    assert!(text.ends_with(&format!("+ {}", u64::MAX)), "{text}");
}

#[test]
fn the_form_of_a_refusal_is_found_without_parsing() {
    assert_eq!(manners_of(br#"{"markdown":{"content":"a"},"msgtype":"mark"#), Manners::Robot);
    assert_eq!(manners_of(b"payload=%7B%22msg_type%22%3A"), Manners::Feishu);
    assert_eq!(manners_of(br#"{"text":"the field \"msgtype\""}"#), Manners::Text);
}

#[test]
fn everybody_is_answered_in_the_words_it_knows() {
    let said = |manners, outcome| answer(manners, outcome).2;
    assert_eq!(said(Manners::Slack, Outcome::Sent), "ok");
    assert_eq!(said(Manners::Robot, Outcome::Sent), r#"{"errcode":0,"errmsg":"ok"}"#);
    assert!(said(Manners::Feishu, Outcome::Sent).contains(r#""code":0"#));
    assert_eq!(said(Manners::Slack, Outcome::NoWebhook), "no_service");
    assert!(said(Manners::Robot, Outcome::TooMany).contains("45009"));
}

proptest! {
    #[test]
    fn nothing_that_is_posted_does_harm(bytes in prop::collection::vec(any::<u8>(), 0..300), text in ".{0,200}", deep in 0_usize..300) {
        read("application/json", &bytes, Language::English);
        let texts = [text.clone(), format!("{}{text}", "[".repeat(deep))];
        for text in texts {
            for body in [
                json!({ "text": text }),
                json!({ "blocks": [{ "type": text, "text": { "type": "mrkdwn", "text": text } }] }),
                json!({ "msgtype": "markdown", "markdown": { "content": text } }),
                json!({ "msg_type": "post", "content": { "post": { "x": { "title": text, "content": [[{ "tag": "a", "text": text, "href": text }]] } } } }),
                json!({ "alerts": [{ "labels": { "alertname": text }, "generatorURL": text }] }),
                json!({ "object_kind": "push", "ref": text, "commits": [{ "title": text, "url": text }] }),
            ] {
                let text = posted(&body).text;
                prop_assert!(text.is_none_or(|text| !text.trim().is_empty() && text.len() <= limits::MESSAGE_BYTES_MAX));
            }
        }
    }
}
