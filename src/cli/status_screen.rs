//! `holdfast status` on a terminal: what fits one screen of 24 lines and 80 columns.

use serde_json::Value;

use super::output::{counted, table};

const COLUMNS: usize = 80;
const FINDINGS_MAX: usize = 3;
/// Characters of one sentence, so that it takes at most three lines.
const SENTENCE_CHARS_MAX: usize = 3 * COLUMNS;

fn cut(sentence: &str) -> String {
    match sentence.chars().count() > SENTENCE_CHARS_MAX {
        true => sentence.chars().take(SENTENCE_CHARS_MAX - 1).chain(['…']).collect(),
        false => sentence.to_owned(),
    }
}

pub(super) fn text(status: &Value, overview: &Value) -> String {
    let word = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let gib = |name: &str| overview["disk"][name].as_f64().unwrap_or(0.0) / f64::from(1 << 30);
    let people = &overview["people"];
    let rows = [
        ["state".to_owned(), word(&overview["state"])],
        [
            "node".to_owned(),
            format!("{}, {}, version {}", overview["member"], word(&overview["role"]), word(&overview["version"])),
        ],
        ["people".to_owned(), format!("{} of {} online", people["online"], people["total"])],
        ["disk".to_owned(), format!("{:.1} of {:.1} GiB free", gib("free_bytes"), gib("total_bytes"))],
    ];
    let sentences = [&status["pair"]["summary"], &status["backup_summary"]].into_iter().filter_map(Value::as_str);
    let mut lines = Vec::from_iter(sentences.map(cut));
    lines.push(format!("\n{}", table(&rows.map(Vec::from))));
    let findings = overview["findings"].as_array().map(Vec::as_slice).unwrap_or_default();
    let shown = findings.iter().take(FINDINGS_MAX);
    lines.extend(shown.map(|finding| cut(&format!("{}: {}", word(&finding["level"]), word(&finding["detail"])))));
    if findings.len() > FINDINGS_MAX {
        lines.push(format!("and {}", counted((findings.len() - FINDINGS_MAX) as u64, "more finding")));
    }
    lines.push("Next step: `holdfast doctor`. All figures: `holdfast status --all`.\n".to_owned());
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_worst_day_fits_one_screen() {
        let long = "word ".repeat(200);
        let findings = vec![json!({"level": "critical", "detail": long}); 9];
        let status = json!({"pair": {"summary": long}, "backup_summary": long});
        let text = text(&status, &json!({"state": "critical", "findings": findings}));
        let lines: usize = text.lines().map(|line| line.chars().count().div_ceil(COLUMNS).max(1)).sum();
        assert!(lines < 24 && text.contains("and 6 more findings"), "{lines}: {text}");
    }
}
