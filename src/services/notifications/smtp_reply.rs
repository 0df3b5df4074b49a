//! A reply of an SMTP server (RFC 5321, 4.2). Only its digits decide what happens; its text may be in any encoding.

use std::fmt;
use std::io::{self, BufRead, Read as _};

use crate::limits::MAIL_REPLY_BYTES_MAX;

/// Enhanced status codes about the sender or its account: RFC 3463, and the last three of Exchange.
const SENDER_STATUSES: &[&str] = &["5.1.7", "5.1.8", "5.2.252", "5.7.57", "5.7.60"];
/// What Postfix says, with a status that it also uses for recipients.
const SENDER_PHRASES: &[&str] = &["Sender address rejected", "Client host rejected"];

#[derive(Debug)]
pub(super) struct Reply {
    pub(super) code: u16,
    /// The lines without their codes.
    pub(super) lines: Vec<String>,
}

impl Reply {
    /// Reads one reply to its last line.
    pub(super) fn read(from: &mut impl BufRead) -> io::Result<Self> {
        let (mut from, mut lines) = (from.take(MAIL_REPLY_BYTES_MAX), Vec::new());
        loop {
            let mut line = Vec::new();
            from.read_until(b'\n', &mut line)?;
            if !line.ends_with(b"\n") {
                return Err(io::Error::other("the server closed the connection, or its reply is too long"));
            }
            let line = line.trim_ascii_end();
            let code = match line {
                [b'2'..=b'5', b'0'..=b'9', b'0'..=b'9', ..] if line.get(3).is_none_or(|next| b" -".contains(next)) => {
                    line[..3].iter().fold(0, |code, digit| code * 10 + u16::from(digit - b'0'))
                }
                _ => return Err(io::Error::other("the server's reply is not SMTP")),
            };
            lines.push(decode(line.get(4..).unwrap_or_default()));
            if line.get(3) != Some(&b'-') {
                return Ok(Self { code, lines });
            }
        }
    }

    /// Whether a reply to EHLO offers this extension, with this parameter if one is given.
    pub(super) fn offers(&self, extension: &str, parameter: Option<&str>) -> bool {
        self.lines.iter().skip(1).any(|line| {
            // Old servers write `AUTH=LOGIN`.
            let mut words = line.split([' ', '=']);
            words.next().is_some_and(|word| word.eq_ignore_ascii_case(extension))
                && parameter.is_none_or(|wanted| words.any(|word| word.eq_ignore_ascii_case(wanted)))
        })
    }

    /// Whether a refusal is about the sender. Servers often report that only after the recipient or the message.
    pub(super) fn concerns_sender(&self) -> bool {
        let text = self.lines.first().map_or("", String::as_str);
        self.code == 530
            || text.split(' ').next().is_some_and(|status| SENDER_STATUSES.contains(&status))
            || SENDER_PHRASES.iter().any(|phrase| text.contains(phrase))
    }
}

/// UTF-8, or else GBK as Chinese providers write it.
fn decode(bytes: &[u8]) -> String {
    std::str::from_utf8(bytes)
        .map_or_else(|_| encoding_rs::GB18030.decode_without_bom_handling(bytes).0.into_owned(), str::to_owned)
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.code, self.lines.join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(mut bytes: &[u8]) -> io::Result<Reply> {
        Reply::read(&mut bytes)
    }

    #[test]
    fn the_code_counts_whatever_the_encoding_of_the_text() {
        assert_eq!(
            read(b"535-\xc3\xdc\xc2\xeb\r\n535 \xb2\xbb\xb6\xd4\r\n250 next\r\n").unwrap().to_string(),
            "535 密码 不对"
        );
        assert_eq!(read("550 没有\n".as_bytes()).unwrap().to_string(), "550 没有");
        assert_eq!([&b"250\r\n"[..], b"250 \xff\xfe\r\n"].map(|bytes| read(bytes).unwrap().code), [250, 250]);
    }

    #[test]
    fn what_is_not_a_whole_reply_is_an_error() {
        let endless = b"250-more\r\n".repeat(10_000);
        for wrong in [
            &b""[..],
            b"250 cut",
            b"250-first\r\n",
            b"2500 x\r\n",
            b"HTTP/1.1 400\r\n",
            &[&endless[..], b"250 end\r\n"].concat(),
        ] {
            assert!(read(wrong).is_err());
        }
    }

    #[test]
    fn extensions_are_found_in_any_case() {
        let reply = read(b"250-starttls\r\n250-AUTH=login\r\n250 SIZE 100\r\n").unwrap();
        assert!(reply.offers("AUTH", Some("LOGIN")) && reply.offers("size", None));
        assert!(!reply.offers("AUTH", Some("PLAIN")) && !reply.offers("STARTTLS", None), "the first line is the host");
    }

    #[test]
    fn refusals_of_the_sender_are_told_from_those_of_a_recipient() {
        for (line, expected) in [
            ("550 5.7.60 SMTP; no permission to send as this sender\n", true),
            ("553 5.7.1 <chat@corp.test>: Sender address rejected: not owned by user\n", true),
            ("530 Authentication required\n", true),
            ("550 5.1.1 <gone@corp.test>: Recipient address rejected\n", false),
            ("552 5.2.2 Mailbox full\n", false),
        ] {
            assert_eq!(read(line.as_bytes()).unwrap().concerns_sender(), expected, "{line}");
        }
    }
}
