//! What a request left out, as a sentence for the user and for the model.

use crate::language::Language;
use crate::sanitise::markdown::Markdown;

/// Files of one kind of omission that are named; the others are counted.
const NAMES_MAX: usize = 5;

#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Omission {
    UnreadableFiles(Vec<String>),
    PartialFiles(Vec<String>),
    /// The limit of pieces was reached in these files or before them.
    ReadingLimit {
        percent: usize,
        files: Vec<String>,
    },
    OlderMessages(u64),
    /// Says nothing about whether it exists.
    Reference,
    Notes,
    PreviousExchange,
    /// Cited sources, by number, that did not fit whole.
    Excerpts(Vec<u32>),
    FileContents,
}

fn list(names: &[String]) -> String {
    let shown = names.iter().take(NAMES_MAX).map(|name| format!("`{}`", name.replace(['`', '\n'], " ")));
    Vec::from_iter(shown.chain((names.len() > NAMES_MAX).then(|| format!("+{}", names.len() - NAMES_MAX)))).join(", ")
}

impl Omission {
    /// Markdown.
    pub(crate) fn sentence(&self, language: Language) -> String {
        let fill = |english, chinese, value: &str| language.pick(english, chinese).replace("{}", value);
        match self {
            Self::UnreadableFiles(names) => fill(
                "No text could be read from {}. Pictures, scans, and encrypted, damaged or very large files are not read.",
                "未能读取 {} 中的文字。图片、扫描件以及加密、损坏或过大的文件无法读取。",
                &list(names),
            ),
            Self::PartialFiles(names) => fill(
                "Only part of {} could be read. Scanned pages, damaged parts and text beyond the size limit are missing.",
                "{} 只读取了一部分，不含扫描页、损坏的部分和超出大小上限的文字。",
                &list(names),
            ),
            Self::ReadingLimit { percent, files } => {
                let read = fill(
                    "The input is too long: only its first {}% was read.",
                    "内容过长，只读取了前 {}%。",
                    &percent.to_string(),
                );
                if files.is_empty() {
                    read
                } else {
                    read + &fill(" Not read to the end: {}.", "未读完：{}。", &list(files))
                }
            }
            Self::OlderMessages(count) => {
                fill("Older messages that were not read: {}.", "有 {} 条较早的消息未读取。", &count.to_string())
            }
            Self::Reference => fill(
                "A linked message or channel was not read: it is not available to the assistant here.",
                "有链接的消息或频道未读取：助手无法在此处使用它。",
                "",
            ),
            Self::Notes => fill(
                "The notes on the long input were cut, so details may be missing.",
                "阅读长内容时所做的笔记被截断，可能遗漏细节。",
                "",
            ),
            Self::PreviousExchange => {
                fill("Only the start and end of the previous exchange were read.", "上一轮问答只读取了开头和结尾。", "")
            }
            Self::Excerpts(numbers) => fill(
                "Only excerpts were read of {}.",
                "{} 只读取了节选。",
                &numbers.iter().map(|number| format!("[{number}]")).collect::<String>(),
            ),
            Self::FileContents => {
                fill("Some messages have files that were not read.", "部分消息所带的文件未读取。", "")
            }
        }
    }
}

/// Adds the sentences to an answer as a block quote, which every client shows.
pub(crate) fn annotate(answer: &str, sentences: &[String]) -> String {
    if sentences.is_empty() || answer.is_empty() {
        return answer.to_owned();
    }
    let quote = format!("> {}", sentences.join("\n> "));
    let appended = format!("{answer}\n\n{quote}");
    let is_in_open_fence = Markdown::parse(&appended).is_code(appended.len() - quote.len());
    if is_in_open_fence { format!("{quote}\n\n{answer}") } else { appended }
}
