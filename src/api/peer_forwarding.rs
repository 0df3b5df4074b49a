//! `?node=N`: what the other data node says to a request, through the one that was asked. Whoever looks at one node sees both, also where
//! only one of them can be reached.
//!
//! What reads below `/api/v1/admin` goes there, and the other node judges for itself who asks: the token, the role. This one judges
//! before, so that strangers can neither load the link nor learn which nodes there are. What stops a job goes there too, when this node
//! has judged and can write it down. A witness has nothing to answer with.

use std::convert::Infallible;
use std::net::{IpAddr, Ipv4Addr};

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::{FromRequestParts, MatchedPath, Request};
use axum::http::request::Parts;
use axum::http::uri::PathAndQuery;
use axum::http::{HeaderName, HeaderValue, Method, StatusCode, Uri, header};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use holdfast_core::failover::Member;
use holdfast_replication::{Answer, Asked, NoAnswer, Question};
use holdfast_store::node::ProposeError;
use tokio::sync::mpsc;
use tower::ServiceExt as _;

use super::extract::Auditor;
use super::layers::{REQUEST_ID, Usual};
use super::routes::HOOKS;
use super::{ApiError, App, AtMachine, ClientAddress};
use crate::limits;

/// The code when the other node does not answer.
pub(crate) const UNREACHABLE: &str = "peer_unreachable";
/// The code when its version does not know the question.
pub(crate) const OLDER: &str = "peer_older";

/// What goes along with the body: of the rest each node has its own.
const HEADERS: [HeaderName; 5] =
    [header::CONTENT_TYPE, header::CONTENT_DISPOSITION, header::RETRY_AFTER, header::WWW_AUTHENTICATE, REQUEST_ID];

/// Where a node of a cluster tells another about its import jobs. Only the peer links lead there.
pub const IMPORT_PEER_PATH: &str = "/cluster/imports";
/// The same for exports.
pub const EXPORT_PEER_PATH: &str = "/cluster/exports";

/// What only nodes post to each other.
const PEER_PATHS: [&str; 4] =
    [super::audit_notes::PEER_PATH, IMPORT_PEER_PATH, EXPORT_PEER_PATH, holdfast_services::files::texts::PEER_PATH];
/// Where these requests are.
const PLACE: &str = "/api/v1/admin/";
/// The parameter.
const NODE: &str = "node";

/// Answers a request, here or at the node that it names.
pub(crate) async fn answer(app: &App, mut request: Request, next: Next) -> Response {
    if *request.method() != Method::GET || !request.uri().path().starts_with(PLACE) {
        return next.run(request).await;
    }
    match named(request.uri()) {
        Ok(None) => next.run(request).await,
        Ok(Some((member, uri))) => {
            // The routes need not know the parameter.
            *request.uri_mut() = uri;
            if member == app.group.member() {
                return next.run(request).await;
            }
            Box::pin(ask(app, member, request)).await.unwrap_or_else(ApiError::into_response)
        }
        Err(error) => error.into_response(),
    }
}

/// The node that a request names, and the address without its name; `None`: it names none.
fn named(uri: &Uri) -> Result<Option<(Member, Uri)>, ApiError> {
    let is_node = |part: &&str| part.split('=').next() == Some(NODE);
    let (nodes, others): (Vec<&str>, Vec<&str>) = uri.query().unwrap_or_default().split('&').partition(is_node);
    let number = match nodes[..] {
        [] => return Ok(None),
        [node] => node.split_once('=').and_then(|(_, number)| number.parse::<Member>().ok()),
        _ => None,
    };
    let wrong = || ApiError::invalid_query(format!("{NODE} must be the number of a data node, and stand there once"));
    let path = match others[..] {
        [] => uri.path().to_owned(),
        _ => format!("{}?{}", uri.path(), others.join("&")),
    };
    let mut parts = uri.clone().into_parts();
    parts.path_and_query = Some(PathAndQuery::try_from(path).map_err(|_| wrong())?);
    let uri = Uri::from_parts(parts).map_err(|_| wrong())?;
    number.map(|number| Some((number, uri))).ok_or_else(wrong)
}

async fn ask(app: &App, member: Member, request: Request) -> Result<Response, ApiError> {
    let (mut parts, _) = request.into_parts();
    Auditor::from_request_parts(&mut parts, app).await?;
    is_there(app, member)?;
    let answer = app.group.ask(member, question_of(&parts)).await.map_err(|error| no_answer(member, error))?;
    let fixed = parts.extensions.get::<MatchedPath>().is_some_and(|path| !path.as_str().contains('{'));
    if fixed && is_unknown(&answer) {
        return Err(no_answer(member, NoAnswer::Older));
    }
    response_of(answer)
}

/// A request without its body, as a question for another node.
fn question_of(parts: &Parts) -> Question {
    let authorization = parts.headers.get(header::AUTHORIZATION).and_then(|value| value.to_str().ok());
    Question {
        target: parts.uri.path_and_query().map_or_else(String::new, ToString::to_string),
        authorization: authorization.unwrap_or_default().to_owned(),
        operator: parts.extensions.get::<AtMachine>().is_some(),
        address: parts.extensions.get::<ClientAddress>().map_or_else(String::new, |address| address.0.to_string()),
        stop: parts.method == Method::DELETE,
        post: Default::default(),
    }
}

/// The leader of a cluster, if it is known and another node.
fn other_leader(app: &App) -> Option<Member> {
    app.group.cluster()?.leader().filter(|leader| *leader != app.group.member())
}

/// Lets an admin route hand its request to the node of a cluster that has the state for it. That node checks the caller again.
pub struct Forward {
    question: Question,
    is_passed_on: bool,
}

impl<S: Send + Sync> FromRequestParts<S> for Forward {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _state: &S) -> Result<Self, Infallible> {
        let mut question = question_of(parts);
        // A handler sees the path below the prefix at which its router is nested.
        question.target.insert_str(0, "/api/v1");
        Ok(Self { question, is_passed_on: parts.extensions.get::<PassedOn>().is_some() })
    }
}

impl Forward {
    /// Whether another node has forwarded this request already. It must then be answered here.
    #[must_use]
    pub const fn is_passed_on(&self) -> bool {
        self.is_passed_on
    }

    /// Forwards a `GET` or `DELETE`, and returns that node's response.
    pub async fn to(self, app: &App, member: Member) -> Result<Response, ApiError> {
        response_of(Box::pin(app.group.ask(member, self.question)).await.map_err(|error| no_answer(member, error))?)
    }

    /// Forwards a `POST` to the leader. Returns its response once this node has what the leader wrote for it.
    pub async fn post_to_leader(self, app: &App, body: &serde_json::Value) -> Result<Response, ApiError> {
        self.to_leader(app, Some(("application/json", body.to_string().into()))).await
    }

    /// The same for any method. `posted` is the media type and body of a `POST`.
    pub async fn to_leader(mut self, app: &App, posted: Option<(&str, Bytes)>) -> Result<Response, ApiError> {
        let leader = other_leader(app).filter(|_| !self.is_passed_on).ok_or(ProposeError::NotActive)?;
        self.question.post = posted.map(|(media_type, body)| (media_type.to_owned(), body)).unwrap_or_default();
        let response = self.to(app, leader).await?;
        app.node.barrier().await?;
        Ok(response)
    }
}

/// Something that a program posts.
pub(crate) struct Post<'a> {
    pub(crate) target: &'a str,
    pub(crate) content_type: &'a str,
    pub body: Bytes,
    pub(crate) address: Option<IpAddr>,
}

/// Marks a request that the other node has passed on: it goes no further.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PassedOn;

/// Gives a post to the other data node of a pair or the leader of a cluster, and returns its response. `None`: it cannot be reached.
pub(crate) async fn pass_on(app: &App, post: Post<'_>) -> Option<Response> {
    let question = Question {
        operator: false,
        address: post.address.map(|address| address.to_string()).unwrap_or_default(),
        post: (post.content_type.to_owned(), post.body),
        ..Question::of_node(post.target.to_owned())
    };
    let answer = app.group.ask(app.group.other_data().or_else(|| other_leader(app))?, question).await.ok()?;
    response_of(answer).ok()
}

fn is_there(app: &App, member: Member) -> Result<(), ApiError> {
    let title = "Data node not found.";
    let unknown = || ApiError::new(StatusCode::NOT_FOUND, "pair_member_not_found", title);
    app.group.peers().contains(&member).then_some(()).ok_or_else(unknown)
}

/// Stops what the path names at the other data node, for whom this one has judged and whose act it writes down.
pub async fn stop(app: &App, member: Member, path: &str) -> Result<Answer, ApiError> {
    is_there(app, member)?;
    let question = Question { stop: true, ..Question::of_node(format!("{PLACE}{path}")) };
    app.group.ask(member, question).await.map_err(|error| no_answer(member, error))
}

fn response_of(answer: Answer) -> Result<Response, ApiError> {
    let status = StatusCode::from_u16(answer.status).map_err(ApiError::internal)?;
    let mut response = (status, answer.body).into_response();
    for name in HEADERS {
        let told = answer.headers.iter().find(|(told, _)| *told == name.as_str());
        match told.and_then(|(_, value)| HeaderValue::from_str(value).ok()) {
            Some(value) => drop(response.headers_mut().insert(name, value)),
            None => drop(response.headers_mut().remove(name)),
        }
    }
    // Whatever it is, the log of the other node tells of it.
    response.extensions_mut().insert(Usual);
    Ok(response)
}

/// Whether the other node has no such route, while this one does.
fn is_unknown(answer: &Answer) -> bool {
    let problem = || serde_json::from_slice::<serde_json::Value>(&answer.body).unwrap_or_default();
    answer.status == StatusCode::NOT_FOUND && problem()["code"] == "not_found"
}

/// The error for a node that did not answer.
#[must_use]
pub fn no_answer(member: Member, why: NoAnswer) -> ApiError {
    let unavailable = |code, title| ApiError::new(StatusCode::SERVICE_UNAVAILABLE, code, title);
    match why {
        NoAnswer::Unreachable(why) => unavailable(UNREACHABLE, "The other node is not responding.").with_detail(format!(
            "Node {member} does not answer: {why}. See whether that machine runs, and whether the network between the two works."
        )),
        NoAnswer::Older => unavailable(OLDER, "The other node runs an older version.").with_detail(format!(
            "Node {member} has an older version, which cannot tell this from here. Upgrade it, or open its own address."
        )),
    }
}

/// Answers what the other data node asks, as the routes answer people, until nobody asks any more.
pub async fn answer_questions(router: Router, mut questions: mpsc::Receiver<Asked>) {
    while let Some(Asked { question, answer: mut reply }) = questions.recv().await {
        let router = router.clone();
        // As many at once as there are links.
        tokio::spawn(async move {
            tokio::select! {
                answer = answer_one(router, question) => drop(reply.send(answer)),
                () = reply.closed() => {}
            }
        });
    }
}

async fn answer_one(router: Router, question: Question) -> Answer {
    let response = match request_of(&question) {
        Some(request) => {
            let Ok(response) = router.oneshot(request).await;
            response
        }
        None => ApiError::not_found().into_response(),
    };
    match told(response).await {
        Some(answer) => answer,
        None => {
            let title = "The response is too large to forward between nodes.";
            let error = ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "answer_too_long", title);
            let error = error.with_detail("Ask for less at once, or open the address of this node itself.");
            let empty = Answer { status: 503, headers: Vec::new(), body: bytes::Bytes::new() };
            told(error.into_response()).await.unwrap_or(empty)
        }
    }
}

/// The request that a question is. `None`: it is none that may be asked.
fn request_of(question: &Question) -> Option<Request> {
    let uri: Uri = question.target.parse().ok()?;
    let (media_type, posted) = &question.post;
    let method = match uri.path() {
        path if path.starts_with(HOOKS) || PEER_PATHS.contains(&path) => Method::POST,
        path if !path.starts_with(PLACE) => return None,
        _ if question.stop => Method::DELETE,
        _ if !media_type.is_empty() => Method::POST,
        _ => Method::GET,
    };
    let mut request = Request::builder().method(method).uri(uri).header(header::CONTENT_TYPE, media_type);
    if !question.authorization.is_empty() {
        request = request.header(header::AUTHORIZATION, &question.authorization);
    }
    let mut request = request.body(Body::from(posted.clone())).ok()?;
    request.extensions_mut().insert(PassedOn);
    request.extensions_mut().insert(super::pass_through::Tunnelled);
    let address = question.address.parse::<IpAddr>().unwrap_or(Ipv4Addr::LOCALHOST.into());
    request.extensions_mut().insert(ClientAddress(address));
    if question.operator {
        // The other node has proven by its certificate that it is one, and its socket that this is its operator.
        request.extensions_mut().insert(AtMachine);
    }
    Some(request)
}

/// A response as it goes over the link; `None`: it is too long.
async fn told(response: Response) -> Option<Answer> {
    let (parts, body) = response.into_parts();
    let header =
        |name: HeaderName| Some((name.as_str().to_owned(), parts.headers.get(&name)?.to_str().ok()?.to_owned()));
    let headers = HEADERS.into_iter().filter_map(header).collect();
    let body = to_bytes(body, limits::PEER_ANSWER_BYTES_MAX).await.ok()?;
    Some(Answer { status: parts.status.as_u16(), headers, body })
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderMap;
    use axum::routing::get;
    use tokio::sync::oneshot;

    use super::*;

    #[test]
    fn the_node_is_taken_out_of_the_address() {
        let found =
            |uri: &str| named(&uri.parse().unwrap()).map(|found| found.map(|(node, uri)| (node, uri.to_string())));
        let is =
            |uri: &str, node: u16, rest: &str| assert_eq!(found(uri).unwrap(), Some((node, rest.to_owned())), "{uri}");
        is("/api/v1/admin/logs?node=2", 2, "/api/v1/admin/logs");
        is("/api/v1/admin/logs?level=warn&node=2&text=a%26b", 2, "/api/v1/admin/logs?level=warn&text=a%26b");
        is("https://chat.example/a?node=7&limit=1", 7, "https://chat.example/a?limit=1");
        for none in ["/a", "/a?", "/a?nodes=1", "/a?text=node=2"] {
            assert_eq!(found(none).unwrap(), None, "{none}");
        }
        for wrong in ["/a?node", "/a?node=", "/a?node=x", "/a?node=-1", "/a?node=99999", "/a?node=1&node=2"] {
            assert_eq!(found(wrong).unwrap_err().code(), "invalid_query", "{wrong}");
        }
    }

    const PROBLEM: HeaderValue = HeaderValue::from_static("application/problem+json");

    fn question(target: &str) -> Question {
        let (authorization, address) = ("Bearer hf_x".to_owned(), "10.0.0.9".to_owned());
        Question { authorization, operator: false, address, ..Question::of_node(target.to_owned()) }
    }

    async fn ask(router: &Router, question: Question) -> Answer {
        let (sender, questions) = mpsc::channel(1);
        let answering = tokio::spawn(answer_questions(router.clone(), questions));
        let (answer, answered) = oneshot::channel();
        sender.send(Asked { question, answer }).await.unwrap();
        let answer = answered.await.unwrap();
        drop(sender);
        answering.await.unwrap();
        answer
    }

    #[tokio::test]
    async fn the_other_node_answers_with_its_own_routes_and_what_it_was_told_of_who_asks() {
        let who = |request: Request| async move {
            let headers: &HeaderMap = request.headers();
            let token = headers[header::AUTHORIZATION].to_str().unwrap().to_owned();
            let address = request.extensions().get::<ClientAddress>().unwrap().0;
            let operator = request.extensions().get::<AtMachine>().is_some();
            format!("{} {token} {address} {operator}", request.uri())
        };
        let router = Router::new()
            .route("/api/v1/admin/who", get(who))
            .route("/api/v1/me", get(|| async { "secret" }))
            .route("/api/v1/admin/long", get(|| async { "x".repeat(limits::PEER_ANSWER_BYTES_MAX + 1) }));
        let answer = ask(&router, question("/api/v1/admin/who?limit=5")).await;
        assert_eq!(
            (answer.status, &answer.body[..]),
            (200, &b"/api/v1/admin/who?limit=5 Bearer hf_x 10.0.0.9 false"[..])
        );
        let operator = Question { operator: true, address: String::new(), ..question("/api/v1/admin/who") };
        assert!(ask(&router, operator).await.body.ends_with(b" 127.0.0.1 true"));
        let elsewhere = ask(&router, question("/api/v1/me")).await;
        assert!(elsewhere.status == 404 && is_unknown(&elsewhere), "only what admins look at is told");
        let long = ask(&router, question("/api/v1/admin/long")).await;
        assert!(String::from_utf8(long.body.to_vec()).unwrap().contains("answer_too_long"));
        let shown = response_of(long).unwrap();
        assert_eq!((shown.status().as_u16(), &shown.headers()[header::CONTENT_TYPE]), (503, &PROBLEM));
    }
}
