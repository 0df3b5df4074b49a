//! Tells courtesies from questions. A message is a courtesy only if all of it consists of known phrases, so no question is mistaken for one.

use std::collections::HashMap;
use std::sync::LazyLock;

use holdfast_core::text::search_form;
use holdfast_search::contains_keyword;

use super::phrases;
use crate::limits::COURTESY_BYTES_MAX;
use crate::rules::own_words;

/// What a visitor's message says. Of several phrases, the one that is last here decides: "ok, thanks" is thanks, and "yes, thanks" is yes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Intent {
    Okay,
    Noted,
    Greeting,
    Farewell,
    No,
    Thanks,
    Yes,
    Decline,
    Person,
    Question,
}

/// A filler has no intent.
static PHRASES: LazyLock<HashMap<Vec<String>, Option<Intent>>> = LazyLock::new(|| {
    let lists = [
        (phrases::FILLERS, None),
        (phrases::OKAY, Some(Intent::Okay)),
        (phrases::NOTED, Some(Intent::Noted)),
        (phrases::GREETINGS, Some(Intent::Greeting)),
        (phrases::FAREWELLS, Some(Intent::Farewell)),
        (phrases::NO, Some(Intent::No)),
        (phrases::THANKS, Some(Intent::Thanks)),
        (phrases::YES, Some(Intent::Yes)),
        (phrases::DECLINE, Some(Intent::Decline)),
        (phrases::PERSON, Some(Intent::Person)),
        (phrases::REQUESTS, Some(Intent::Person)),
    ];
    let plain = lists.into_iter().flat_map(|(list, intent)| list.split(", ").map(move |text| (tokens(text), intent)));
    plain.chain(negated_requests().map(|text| (tokens(&text), Some(Intent::Decline)))).collect()
});

fn negated_requests() -> impl Iterator<Item = String> {
    phrases::NEGATIONS.split(", ").flat_map(|not| {
        let requests = phrases::REQUESTS
            .split(", ")
            .chain(["人工", "转人工客服"])
            .filter(move |text| text.is_ascii() == not.is_ascii());
        requests.map(move |text| [not, text].join(if not.is_ascii() { " " } else { "" }))
    })
}

fn normalise(text: &str) -> String {
    search_form(text).replace(['\'', '’'], "")
}

/// English words and Chinese characters, with repeated characters reduced to one: "thanksss", "嗯嗯".
fn tokens(text: &str) -> Vec<String> {
    let mut chars: Vec<char> = text.chars().collect();
    chars.dedup();
    let runs = chars.chunk_by(|a, b| a.is_ascii_alphanumeric() && b.is_ascii_alphanumeric());
    runs.filter(|run| run.iter().all(|c| c.is_alphanumeric())).map(String::from_iter).collect()
}

/// The intents of the phrases that make up all of `tokens`, preferring longer phrases.
fn segment(tokens: &[String]) -> Option<Vec<Intent>> {
    let mut from: Vec<Option<Vec<Intent>>> = vec![None; tokens.len()];
    from.push(Some(Vec::new()));
    for start in (0..tokens.len()).rev() {
        from[start] = (start + 1..=tokens.len()).rev().find_map(|end| {
            let rest = from[end].as_ref()?;
            Some(PHRASES.get(&tokens[start..end])?.iter().chain(rest).copied().collect())
        });
    }
    from.swap_remove(0)
}

pub(super) fn classify(text: &str) -> Intent {
    if text.len() > COURTESY_BYTES_MAX || text.trim().is_empty() {
        return Intent::Question;
    }
    let text = phrases::FRIENDLY_EMOJI.split(", ").fold(normalise(text), |text, emoji| text.replace(emoji, " "));
    let tokens = tokens(&text);
    let Some(intents) = segment(&tokens) else { return Intent::Question };
    // As in "no good" and "不明白".
    let is_negated =
        intents.windows(2).any(|pair| matches!(pair, [Intent::No, Intent::Okay | Intent::Noted | Intent::Yes]))
            || text.contains("不可以")
            || text.contains("不好了");
    let is_unhappy = phrases::UNHAPPY.iter().any(|symbol| text.contains(symbol));
    match intents.into_iter().max() {
        Some(intent @ (Intent::Person | Intent::Greeting)) => intent,
        _ if is_negated || text.contains('?') => Intent::Question,
        Some(intent) => intent,
        None if tokens.is_empty() && !is_unhappy => Intent::Noted,
        None => Intent::Question,
    }
}

/// Whether the visitor's own words ask for a person, with or without a question.
pub(super) fn asks_for_person(text: &str) -> bool {
    let text = normalise(&own_words(text));
    let mut negated: Vec<_> = negated_requests().filter(|phrase| text.contains(phrase)).collect();
    negated.sort_by_key(|phrase| std::cmp::Reverse(phrase.len()));
    let rest = negated.iter().fold(text.clone(), |text, phrase| text.replace(phrase, ","));
    classify(&text) == Intent::Person || phrases::REQUESTS.split(", ").any(|phrase| contains_keyword(&rest, phrase))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_are_classified_as_people_type_them() {
        let examples = [
            (
                Intent::Thanks,
                "Thanks!|THANKSSS|thx :)|ok thanks|Thank you so much for your help 🙏|Great, that worked|no thanks",
            ),
            (Intent::Thanks, "谢谢|謝謝您|好的，谢谢啦～|非常感谢您的帮助[抱拳]|嗯嗯好的辛苦了|3Q|ok谢谢|可以了"),
            (
                Intent::Greeting,
                "Good morning|hi there|Hello?|Hi, I have a question|你好，在吗？|请问一下|不好意思打扰一下|老师您好",
            ),
            (Intent::Okay, "ok|ＯＫ|okkk|好的|好的好的|嗯嗯|行吧|好啊"),
            (Intent::Noted, "👍|👍🏽|:+1:|[强]|Got it.|OK, I’ll try that|收到|好的，我试试|哦哦|。。。"),
            (Intent::Farewell, "bye bye|Have a nice day!|好的再见"),
            (Intent::Yes, "yes|Yes, please!|yes thanks|Y|是|是的，谢谢|需要|好的，转吧|“是”"),
            (Intent::No, "no|Nope.|不了"),
            (Intent::Decline, "never mind|不用了，谢谢|不需要|不用转人工|不要人工"),
            (
                Intent::Question,
                "Thanks, and the VPN?|Hi, printer broken|ok?|?|👎|no good|not helpful|it works?|404|history|",
            ),
            (
                Intent::Question,
                "谢谢，那报销呢|请问一下怎么请假|好了吗|不行|不是|不明白|不太好|不可以了|还是不行，谢谢|人工智能|请假",
            ),
        ];
        for (intent, texts) in examples {
            for text in texts.split('|') {
                assert_eq!(classify(text), intent, "{text}");
            }
        }
    }

    #[test]
    fn a_request_for_a_person_counts_unless_it_is_negated_or_quoted() {
        for text in
            "人工|請轉人工|你好，人工|不，转人工|能不能转人工|Human, please|No, can I speak to someone?".split('|')
        {
            assert!(asks_for_person(text), "{text}");
        }
        for text in
            "不用转人工客服|别转人工，怎么请假|I don't want to talk to a person|> 转人工|user agent|人工费".split('|')
        {
            assert!(!asks_for_person(text), "{text}");
        }
    }
}
