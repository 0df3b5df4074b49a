//! A mail: plain text in UTF-8 (RFC 5322, 2045, 2047). All that people wrote is in base64, so none of it can become a header.

use data_encoding::{BASE64, BASE64_MIME};
use holdfast_base::clock::now_ms;
use holdfast_core::rows::Shows;
use holdfast_core::view::ViewError;

use super::waiting::Note;
use super::words::{Words, by_talk, link};
use crate::limits::{MAIL_MESSAGES_SHOWN, NOTICE_CONVERSATIONS_MAX};

/// See the module.
pub(super) struct Letter {
    /// The same when it is sent again, so that mailboxes keep one.
    pub(super) id: String,
    pub(super) subject: String,
    pub(super) text: String,
}

impl Letter {
    /// Tells of the messages that wait for somebody.
    pub(super) fn summary(id: String, words: &Words<'_>, site: &str, notes: &mut [Note]) -> Result<Self, ViewError> {
        let (count, mut lines) = (words.count(notes.len()), Vec::new());
        for notes in by_talk(notes).into_iter().take(NOTICE_CONVERSATIONS_MAX) {
            lines.push(words.heading(notes)?);
            for note in notes[notes.len().saturating_sub(MAIL_MESSAGES_SHOWN)..]
                .iter()
                .filter(|_| words.shows != Shows::Nothing)
            {
                lines.push(format!("  {}", words.line(note)?));
            }
            lines.extend([link(site, &notes[0]), String::new()]);
        }
        let ending = words.say(
            "Answers to this mail do not reach the chat. To get no more of them:",
            "回复此邮件不会发送到聊天。如不想再收到：",
        );
        lines.extend(["-- ".to_owned(), ending.to_owned(), format!("{site}/phones")]);
        Ok(Self { id, subject: format!("[{}] {count}", words.organisation), text: lines.join("\r\n") })
    }

    /// As it is sent. The addresses are checked ones.
    pub(super) fn bytes(&self, from: &str, to: &str) -> Vec<u8> {
        // A line has at most 76 characters, and no character is cut.
        let subject: Vec<char> = self.subject.chars().collect();
        let words =
            subject.chunks(9).map(|some| format!("=?utf-8?B?{}?=", BASE64.encode(String::from_iter(some).as_bytes())));
        let date = jiff::Timestamp::from_millisecond(now_ms() as i64)
            .unwrap_or_default()
            .strftime("%a, %d %b %Y %H:%M:%S +0000");
        let lines = [
            &format!("From: Holdfast <{from}>\r\nTo: <{to}>\r\nDate: {date}"),
            &format!("Subject: {}", words.collect::<Vec<_>>().join("\r\n ")),
            &format!("Message-ID: <{}@{}>", self.id, from.rsplit('@').next().unwrap_or_default()),
            "Auto-Submitted: auto-generated\r\nX-Auto-Response-Suppress: OOF, AutoReply",
            "MIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: base64\r\n",
            &BASE64_MIME.encode(self.text.as_bytes()),
        ];
        lines.join("\r\n").into_bytes()
    }
}
