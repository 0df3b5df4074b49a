//! How current this node's state must be before it answers a request: the consistency headers, and the read barriers that a node of
//! a cluster takes by itself. On a single server and on the active node of a pair nothing here waits.

use axum::http::{HeaderMap, HeaderName, StatusCode};
use holdfast_store::node::Node;

use crate::ApiError;

/// In every response of a cluster: no read has seen anything beyond this log position.
const POSITION: HeaderName = HeaderName::from_static("holdfast-pos");
/// In a request: the position that the node must have reached.
const AFTER: HeaderName = HeaderName::from_static("holdfast-after");
/// In a request: `eventual`, `session` or `strong`.
pub(crate) const CONSISTENCY: HeaderName = HeaderName::from_static("holdfast-consistency");

/// What a request must see.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Consistency {
    /// What this node has.
    Eventual,
    /// At least this position.
    Session(u64),
    /// Everything that was acknowledged before the request.
    Strong,
}

fn invalid(detail: &str) -> ApiError {
    ApiError::new(StatusCode::BAD_REQUEST, "invalid_header", "A request header is invalid.").with_detail(detail)
}

/// Parses a header that may occur once. `Err`: it is repeated or malformed.
fn parse<T>(headers: &HeaderMap, name: &HeaderName, read: impl Fn(&str) -> Option<T>) -> Result<Option<T>, ()> {
    let mut values = headers.get_all(name).into_iter();
    let Some(value) = values.next() else { return Ok(None) };
    value.to_str().ok().filter(|_| values.next().is_none()).and_then(read).map(Some).ok_or(())
}

impl Consistency {
    /// Reads the headers of a request.
    pub(crate) fn of(headers: &HeaderMap) -> Result<Self, ApiError> {
        let after = parse(headers, &AFTER, |text| text.parse().ok())
            .map_err(|()| invalid("holdfast-after must be one log position, as given in holdfast-pos"))?;
        let session = after.map_or(Self::Eventual, Self::Session);
        let levels = [("eventual", Self::Eventual), ("session", session), ("strong", Self::Strong)];
        let level = |text: &str| levels.iter().find(|(name, _)| name.eq_ignore_ascii_case(text)).map(|found| found.1);
        let level = parse(headers, &CONSISTENCY, level)
            .map_err(|()| invalid("holdfast-consistency must be one of eventual, session and strong"))?;
        Ok(level.unwrap_or(session))
    }

    /// Waits until the node's state is current enough. Fails with `not_active` if the node cannot get there.
    pub(crate) async fn wait(self, node: &Node) -> Result<(), ApiError> {
        match self {
            Self::Eventual => Ok(()),
            Self::Session(position) => Ok(node.reach(position).await?),
            Self::Strong => Ok(node.barrier().await?),
        }
    }
}

/// In a cluster, adds the node's position to a response. Call it after the handler, so that it covers what that has read and written.
pub(crate) fn add_position(node: &Node, headers: &mut HeaderMap) {
    if node.is_clustered() {
        headers.insert(POSITION, node.position().into());
    }
}

/// Runs a check against the local state. In a cluster a refusal may only mean that this node is behind, so the check is repeated
/// after a read barrier. Without a majority the first result stands.
pub(crate) async fn check_current<T, E>(node: &Node, check: impl Fn() -> Result<T, E>) -> Result<T, E> {
    let result = check();
    if result.is_err() && node.is_clustered() && node.barrier().await.is_ok() { check() } else { result }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(headers: &[(HeaderName, &str)]) -> Option<Consistency> {
        Consistency::of(&headers.iter().map(|(name, value)| (name.clone(), value.parse().unwrap())).collect()).ok()
    }

    #[test]
    fn a_named_level_wins_over_a_position_and_malformed_values_are_refused() {
        assert_eq!(read(&[]), Some(Consistency::Eventual));
        assert_eq!(read(&[(AFTER, "7")]), Some(Consistency::Session(7)));
        assert_eq!(read(&[(CONSISTENCY, "session")]), Some(Consistency::Eventual));
        let named =
            ["eventual", "session", "Strong", "linear", ""].map(|level| read(&[(AFTER, "7"), (CONSISTENCY, level)]));
        let expected =
            [Some(Consistency::Eventual), Some(Consistency::Session(7)), Some(Consistency::Strong), None, None];
        assert_eq!(named, expected);
        for wrong in ["", "-1", "7, 8", "x", "18446744073709551616"] {
            assert_eq!(read(&[(AFTER, wrong), (CONSISTENCY, "strong")]), None, "{wrong}");
        }
        assert_eq!(read(&[(AFTER, "7"), (AFTER, "8")]), None);
    }
}
