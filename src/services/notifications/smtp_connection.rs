//! A blocking connection to an SMTP server (RFC 5321), with implicit TLS, STARTTLS (RFC 3207) or, by an admin's choice, no encryption.
//!
//! Must never fall back to plain text, send a password without TLS, or use a reply from before the handshake after it.

use std::io::{self, BufReader, Read, Write};
use std::net::TcpStream;
use std::sync::Arc;
use std::time::Duration;

use data_encoding::BASE64;
use holdfast_base::dial::connect_blocking;
use holdfast_base::tls::trust::{HandshakeFailure, exclusive_tls_config};
use holdfast_core::rows::MailSettings;
use rustls::pki_types::ServerName;
use rustls::{ClientConnection, StreamOwned};

use super::smtp_reply::Reply;
use crate::limits::MAIL_STEP_SECONDS;

const STEP: Duration = Duration::from_secs(MAIL_STEP_SECONDS);

/// Why a step did not succeed.
#[derive(Debug)]
pub(super) enum SmtpError {
    /// The connection failed, or the server does not speak SMTP.
    Io(io::Error),
    /// No encrypted connection could be established.
    Tls(String),
    /// The server offers no authentication mechanism that we support.
    NoMechanism,
    /// The server replied with a 4xx or 5xx code.
    Refused(Reply),
}

impl From<io::Error> for SmtpError {
    fn from(error: io::Error) -> Self {
        Self::Io(error)
    }
}

trait Stream: Read + Write {}
impl<T: Read + Write> Stream for T {}

/// A connection after the handshake and EHLO.
pub(super) struct Connection {
    stream: BufReader<Box<dyn Stream>>,
    /// The socket below `stream`, for its timeouts.
    socket: TcpStream,
    timeout: Duration,
    is_encrypted: bool,
    extensions: Reply,
}

impl Connection {
    /// Connects, and introduces this machine as `client_name`. `timeout` is for each reply.
    pub(super) fn open(settings: &MailSettings, client_name: &str, timeout: Duration) -> Result<Self, SmtpError> {
        let (mut socket, hello) =
            (connect_blocking(&settings.host, settings.port as u16, STEP)?, format!("EHLO {client_name}"));
        set_timeouts(&socket, timeout)?;
        let is_encrypted = !settings.unencrypted;
        let uses_starttls = is_encrypted && !settings.tls_at_once;
        if uses_starttls {
            // Whatever follows the reply to STARTTLS is dropped with this buffer.
            let mut plain = BufReader::new(&mut socket);
            expect(&mut plain, 2)?;
            if !exchange(&mut plain, hello.as_bytes(), 2)?.offers("STARTTLS", None) {
                return Err(SmtpError::Tls("the server does not offer STARTTLS on this port".to_owned()));
            }
            exchange(&mut plain, b"STARTTLS", 2)?;
        }
        let raw = socket.try_clone()?;
        let stream: Box<dyn Stream> = if is_encrypted { Box::new(handshake(raw, settings)?) } else { Box::new(raw) };
        let mut stream = BufReader::new(stream);
        if !uses_starttls {
            expect(&mut stream, 2)?;
        }
        let extensions = exchange(&mut stream, hello.as_bytes(), 2)?;
        Ok(Self { stream, socket, timeout, is_encrypted, extensions })
    }

    /// Authenticates with PLAIN (RFC 4616) or LOGIN.
    pub(super) fn authenticate(&mut self, account: &str, password: &str) -> Result<(), SmtpError> {
        let encode = |text: &str| BASE64.encode(text.as_bytes());
        if !self.is_encrypted {
            Err(SmtpError::Tls("a password is never sent without TLS".to_owned()))
        } else if self.extensions.offers("AUTH", Some("PLAIN")) {
            self.command(&format!("AUTH PLAIN {}", encode(&format!("\0{account}\0{password}"))))
        } else if self.extensions.offers("AUTH", Some("LOGIN")) {
            exchange(&mut self.stream, b"AUTH LOGIN", 3)?;
            exchange(&mut self.stream, encode(account).as_bytes(), 3)?;
            self.command(&encode(password))
        } else {
            Err(SmtpError::NoMechanism)
        }
    }

    /// Sends one line, which must succeed.
    pub(super) fn command(&mut self, line: &str) -> Result<(), SmtpError> {
        exchange(&mut self.stream, line.as_bytes(), 2).map(drop)
    }

    /// Sends a message whose lines end with CRLF.
    pub(super) fn data(&mut self, message: &[u8]) -> Result<(), SmtpError> {
        exchange(&mut self.stream, b"DATA", 3)?;
        set_timeouts(&self.socket, self.timeout * 2)?;
        exchange(&mut self.stream, &dot_terminated(message), 2)?;
        Ok(set_timeouts(&self.socket, self.timeout)?)
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        // The goodbye is a courtesy.
        if set_timeouts(&self.socket, Duration::from_secs(1)).is_ok() {
            drop(self.command("QUIT"));
        }
    }
}

fn set_timeouts(socket: &TcpStream, limit: Duration) -> io::Result<()> {
    socket.set_read_timeout(Some(limit))?;
    socket.set_write_timeout(Some(limit))
}

fn handshake(
    mut socket: TcpStream,
    settings: &MailSettings,
) -> Result<StreamOwned<ClientConnection, TcpStream>, SmtpError> {
    let failed = |why: &dyn std::fmt::Display| SmtpError::Tls(why.to_string());
    let config = exclusive_tls_config(&settings.ca_pem).map_err(|why| failed(&why))?;
    let name = ServerName::try_from(settings.host.clone()).map_err(|why| failed(&why))?;
    let mut tls = ClientConnection::new(Arc::new(config), name).map_err(|why| failed(&why))?;
    while tls.is_handshaking() {
        tls.complete_io(&mut socket).map_err(|error| match error.kind() {
            io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut => SmtpError::Io(error),
            _ => failed(&HandshakeFailure::of(&error)),
        })?;
    }
    Ok(StreamOwned::new(tls, socket))
}

/// Sends a line, and reads a reply whose code must begin with the digit `class`.
fn exchange(stream: &mut BufReader<impl Read + Write>, line: &[u8], class: u16) -> Result<Reply, SmtpError> {
    stream.get_mut().write_all(&[line, b"\r\n"].concat())?;
    stream.get_mut().flush()?;
    expect(stream, class)
}

fn expect(stream: &mut BufReader<impl Read>, class: u16) -> Result<Reply, SmtpError> {
    let reply = Reply::read(stream)?;
    match reply.code / 100 {
        found if found == class => Ok(reply),
        4 | 5 => Err(SmtpError::Refused(reply)),
        _ => Err(io::Error::other(format!("unexpected reply: {reply}")).into()),
    }
}

/// The message with leading dots doubled, followed by the dot that ends it (RFC 5321, 4.5.2).
fn dot_terminated(message: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(message.len() + 3);
    for line in message.split_inclusive(|byte| *byte == b'\n') {
        bytes.extend(line.starts_with(b".").then_some(b'.'));
        bytes.extend_from_slice(line);
    }
    bytes.extend_from_slice(if bytes.ends_with(b"\r\n") { b"." } else { b"\r\n." });
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_line_of_a_message_ends_it() {
        assert_eq!(dot_terminated(b"a\r\n.\r\n.b\r\n"), b"a\r\n..\r\n..b\r\n.");
        assert_eq!(dot_terminated(b"a"), b"a\r\n.");
    }
}
