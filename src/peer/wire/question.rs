//! What one data node asks the other in the name of somebody who looks: a request that reads, or that stops
//! work there, and its answer.

use bytes::{Bytes, BytesMut};
use prost::Message as _;

use super::{Class, PAYLOAD_FIELD, PayloadAt, Wire, WireError, bounded, one_line, put, put_before_payload};
use crate::limits;

/// A request that reads, or that stops work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Question {
    /// Its path with the query.
    pub target: String,
    /// The header that says who asks; empty: none.
    pub authorization: String,
    /// It is the operator at the machine that asks for it.
    pub operator: bool,
    /// The address from which whoever asks came there; empty: from the machine itself.
    pub address: String,
    /// It is to stop what the target names.
    pub stop: bool,
    /// What somebody posted there, and of which type it is said to be; empty: nothing.
    pub post: (String, Bytes),
}

impl Question {
    /// One that this node asks for itself: whoever gets to see the answer may see all of it.
    #[must_use]
    pub const fn of_node(target: String) -> Self {
        Self {
            target,
            authorization: String::new(),
            operator: true,
            address: String::new(),
            stop: false,
            post: (String::new(), Bytes::new()),
        }
    }
}

/// What came of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The HTTP status.
    pub status: u16,
    /// What belongs to the body: its type, a file name, the id of the request. Names and values.
    pub headers: Vec<(String, String)>,
    /// The body.
    pub body: Bytes,
}

/// A message on a question link: one question from the dialling side, one answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QuestionMessage {
    /// "What do you say to this?"
    Question(Question),
    /// The answer.
    Answer(Answer),
}

#[derive(Clone, PartialEq, prost::Message)]
struct QuestionProto {
    #[prost(string, tag = "1")]
    target: String,
    #[prost(string, tag = "2")]
    authorization: String,
    #[prost(bool, tag = "3")]
    operator: bool,
    #[prost(string, tag = "4")]
    address: String,
    #[prost(bool, tag = "5")]
    stop: bool,
    #[prost(string, tag = "6")]
    media_type: String,
    #[prost(bytes = "bytes", tag = "7")]
    posted: Bytes,
}

#[derive(Clone, PartialEq, prost::Message)]
struct HeaderProto {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(string, tag = "2")]
    value: String,
}

#[derive(Clone, PartialEq, prost::Message)]
struct AnswerProto {
    #[prost(uint32, tag = "1")]
    status: u32,
    #[prost(message, repeated, tag = "2")]
    headers: Vec<HeaderProto>,
    #[prost(bytes = "bytes", tag = "15")]
    body: Bytes,
}

const ANSWER_KIND: u32 = 2;

#[derive(Clone, PartialEq, prost::Oneof)]
enum Kind {
    #[prost(message, tag = "1")]
    Question(QuestionProto),
    #[prost(message, tag = "2")]
    Answer(AnswerProto),
}

#[derive(Clone, PartialEq, prost::Message)]
struct Proto {
    #[prost(oneof = "Kind", tags = "1, 2")]
    kind: Option<Kind>,
}

impl Wire for QuestionMessage {
    const CLASS: Class = Class::Question;

    fn encode(&self, out: &mut BytesMut) -> Option<Bytes> {
        match self {
            Self::Question(it) => {
                let (target, authorization, address) =
                    (it.target.clone(), it.authorization.clone(), it.address.clone());
                let (media_type, posted) = it.post.clone();
                let (operator, stop) = (it.operator, it.stop);
                let question = QuestionProto { target, authorization, operator, address, stop, media_type, posted };
                put(out, &Proto { kind: Some(Kind::Question(question)) });
                None
            }
            Self::Answer(it) => {
                let header =
                    |(name, value): &(String, String)| HeaderProto { name: name.clone(), value: value.clone() };
                let headers = it.headers.iter().map(header).collect();
                let head = AnswerProto { status: it.status.into(), headers, body: Bytes::new() };
                put_before_payload(out, PayloadAt { kind: ANSWER_KIND, field: PAYLOAD_FIELD }, &head, &it.body);
                Some(it.body.clone())
            }
        }
    }

    fn decode(bytes: Bytes) -> Result<Option<Self>, WireError> {
        let Some(kind) = Proto::decode(bytes)?.kind else { return Ok(None) };
        Ok(Some(match kind {
            Kind::Question(it) => {
                bounded("bytes of a request's target", it.target.len(), limits::HTTP_URI_BYTES_MAX)?;
                bounded("bytes of who asks", it.authorization.len(), limits::HTTP_HEADER_BYTES_MAX)?;
                bounded("bytes of an address", it.address.len(), limits::PAIR_ADDRESS_BYTES_MAX)?;
                let (target, authorization, address) = (it.target, it.authorization, it.address);
                bounded("bytes of a media type", it.media_type.len(), limits::HTTP_HEADER_BYTES_MAX)?;
                bounded("bytes of a post", it.posted.len(), limits::WEBHOOK_BODY_BYTES_MAX)?;
                let (operator, stop, post) = (it.operator, it.stop, (it.media_type, it.posted));
                Self::Question(Question { target, authorization, operator, address, stop, post })
            }
            Kind::Answer(it) => {
                bounded("bytes of an answer", it.body.len(), limits::PEER_ANSWER_BYTES_MAX)?;
                let status = u16::try_from(it.status).map_err(|_| WireError(format!("{} is no status", it.status)))?;
                bounded("headers of an answer", it.headers.len(), limits::PEER_ANSWER_HEADERS_MAX)?;
                let line = |text: &str| one_line(text, limits::PEER_ANSWER_HEADER_BYTES_MAX);
                let headers = it.headers.iter().map(|header| (line(&header.name), line(&header.value))).collect();
                Self::Answer(Answer { status, headers, body: it.body })
            }
        }))
    }
}

#[cfg(test)]
mod tests {
    use data_encoding::HEXLOWER;

    use super::*;

    fn question() -> Question {
        Question {
            target: "/api/v1/admin/logs?limit=5".to_owned(),
            authorization: "Bearer hf_x".to_owned(),
            operator: true,
            address: "10.0.0.1".to_owned(),
            stop: true,
            post: (String::new(), Bytes::new()),
        }
    }

    fn answer(body: &'static [u8]) -> Answer {
        let headers = vec![("x".to_owned(), "y".to_owned())];
        Answer { status: 200, headers, body: Bytes::from_static(body) }
    }

    /// Head and payload as they stand in a frame.
    fn bytes_of(message: &QuestionMessage) -> Bytes {
        let mut out = BytesMut::new();
        let payload = message.encode(&mut out).unwrap_or_default();
        out.extend_from_slice(&payload);
        out.freeze()
    }

    #[test]
    fn both_survive_with_what_a_newer_build_adds() {
        let post = ("text/plain".to_owned(), Bytes::from_static(b"full"));
        let empty = Answer { status: 204, headers: Vec::new(), body: Bytes::new() };
        for message in [
            QuestionMessage::Question(question()),
            QuestionMessage::Question(Question { post, ..question() }),
            QuestionMessage::Answer(answer(b"{}")),
            QuestionMessage::Answer(empty),
        ] {
            assert_eq!(QuestionMessage::decode(bytes_of(&message)).unwrap().as_ref(), Some(&message));
            let newer = [&bytes_of(&message)[..], &[0xc0, 0x3e, 0x05]].concat();
            assert_eq!(QuestionMessage::decode(newer.into()).unwrap(), Some(message));
        }
        let unknown = Bytes::from_static(&[0x9a, 0x06, 0x02, 0x08, 0x01]);
        assert_eq!(QuestionMessage::decode(unknown).unwrap(), None, "a kind that only a newer build knows");
    }

    /// They may get longer in a later version, never different.
    #[test]
    fn the_bytes_stay_the_same() {
        let short = Question { target: "/a".to_owned(), authorization: "b".to_owned(), ..question() };
        let reads = Question { stop: false, ..short.clone() };
        let hex = |message| HEXLOWER.encode(&bytes_of(&message));
        assert_eq!(hex(QuestionMessage::Question(short)), "0a150a022f611201621801220831302e302e302e312801");
        assert_eq!(hex(QuestionMessage::Question(reads)), "0a130a022f611201621801220831302e302e302e31");
        assert_eq!(hex(QuestionMessage::Answer(answer(b"{}"))), "120f08c80112060a01781201797a027b7d");
    }

    #[test]
    fn what_is_too_long_is_refused() {
        let refused = |message| QuestionMessage::decode(bytes_of(&message)).unwrap_err();
        let target = "x".repeat(limits::HTTP_URI_BYTES_MAX + 1);
        refused(QuestionMessage::Question(Question { target, ..question() }));
        let authorization = "x".repeat(limits::HTTP_HEADER_BYTES_MAX + 1);
        refused(QuestionMessage::Question(Question { authorization, ..question() }));
        let body = Bytes::from(vec![b'x'; limits::PEER_ANSWER_BYTES_MAX + 1]);
        refused(QuestionMessage::Answer(Answer { body, ..answer(b"") }));
        let headers = vec![(String::new(), String::new()); limits::PEER_ANSWER_HEADERS_MAX + 1];
        refused(QuestionMessage::Answer(Answer { headers, ..answer(b"") }));
    }
}
