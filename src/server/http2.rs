//! HTTP/2 for clients that choose it in the TLS handshake. Routes see the same requests as over HTTP/1.1.

use std::convert::Infallible;
use std::future::poll_fn;
use std::io;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::extract::Request;
use axum::http::{HeaderValue, Uri, header};
use axum::response::Response;
use holdfast_services::realtime::takeover::{Stream, Takeover};
use hyper::body::{Body as _, Frame, Incoming, SizeHint};
use hyper::server::conn::http2;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use tokio::io::{AsyncReadExt as _, DuplexStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, watch};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use crate::limits;

/// Gives the request its `Host`, and a target without one.
fn as_http1(mut request: Request<Incoming>) -> Request {
    if let Some(host) = request.uri().authority().and_then(|host| HeaderValue::from_str(host.as_str()).ok()) {
        request.headers_mut().insert(header::HOST, host);
    }
    if let Some(target) = request.uri().path_and_query().cloned() {
        *request.uri_mut() = Uri::from(target);
    }
    request.map(|body| Body::new(RequestBody(Some(body))))
}

/// A body whose rest is discarded for a moment if the route has not read it. Otherwise the stream is reset right after the response,
/// and curl reports that instead of the refusal.
struct RequestBody(Option<Incoming>);

impl hyper::body::Body for RequestBody {
    type Data = Bytes;
    type Error = hyper::Error;

    fn poll_frame(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<hyper::Result<Frame<Bytes>>>> {
        self.0.as_mut().map_or(Poll::Ready(None), |body| Pin::new(body).poll_frame(cx))
    }

    fn is_end_stream(&self) -> bool {
        self.0.as_ref().is_none_or(Incoming::is_end_stream)
    }

    fn size_hint(&self) -> SizeHint {
        self.0.as_ref().map(Incoming::size_hint).unwrap_or_default()
    }
}

impl Drop for RequestBody {
    fn drop(&mut self) {
        let unread = self.0.take().filter(|body| !body.is_end_stream());
        let Some((mut body, runtime)) = unread.zip(tokio::runtime::Handle::try_current().ok()) else { return };
        runtime.spawn(async move {
            let discard = async { while let Some(Ok(_)) = poll_fn(|cx| Pin::new(&mut body).poll_frame(cx)).await {} };
            drop(timeout(Duration::from_millis(limits::HTTP2_DISCARD_MS), discard).await);
        });
    }
}

/// A route that would take its connection over writes into the body instead.
fn without_takeover(mut response: Response) -> Response {
    let Some(takeover) = response.extensions_mut().remove::<Takeover>() else { return response };
    let (work, body) = tokio::io::duplex(limits::HTTP2_SEND_BYTES_MAX);
    takeover.start(Box::new(work));
    let next = async |mut body: DuplexStream| {
        let mut chunk = Vec::with_capacity(512);
        io::Result::Ok((body.read_buf(&mut chunk).await? > 0).then_some((chunk, body)))
    };
    response.headers_mut().remove(header::CONTENT_LENGTH);
    response.map(|_| Body::from_stream(futures_util::stream::try_unfold(body, next)))
}

/// A request is open from its head until its response has been sent.
struct OpenRequest {
    _place: Option<OwnedSemaphorePermit>,
    count: watch::Sender<usize>,
}

impl OpenRequest {
    /// A connection's further requests count as connections, so that `limits.connections_max` still bounds the server's memory.
    async fn admit(count: watch::Sender<usize>, own: Arc<Semaphore>, connections: Arc<Semaphore>) -> Self {
        count.send_modify(|count| *count += 1);
        let mut open = Self { _place: None, count };
        open._place = tokio::select! {
            biased;
            place = own.acquire_owned() => place.ok(),
            place = connections.acquire_owned() => place.ok(),
        };
        open
    }
}

impl Drop for OpenRequest {
    fn drop(&mut self) {
        self.count.send_modify(|count| *count -= 1);
    }
}

/// Gives a body out in pieces: hyper takes a piece of any size at once, and would end the request while most is still unsent.
struct ResponseBody {
    body: Body,
    rest: Bytes,
    _open: OpenRequest,
}

impl hyper::body::Body for ResponseBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        if self.rest.is_empty() {
            match ready!(Pin::new(&mut self.body).poll_frame(cx)?).map(Frame::into_data) {
                Some(Ok(data)) => self.rest = data,
                other => return Poll::Ready(other.and_then(Result::err).map(Ok)),
            }
        }
        let bytes = self.rest.len().min(limits::HTTP2_SEND_BYTES_MAX);
        Poll::Ready(Some(Ok(Frame::data(self.rest.split_to(bytes)))))
    }

    fn is_end_stream(&self) -> bool {
        self.rest.is_empty() && self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        let exact = self.body.size_hint().exact();
        exact.map(|bytes| SizeHint::with_exact(bytes + self.rest.len() as u64)).unwrap_or_default()
    }
}

/// Ends after a time without an open request. A client that has yet to send one gets as long as over HTTP/1.1.
async fn until_idle(mut count: watch::Receiver<usize>) {
    let mut seconds = limits::HTTP_HEADER_SECONDS_MAX;
    while let Ok(Ok(())) = timeout(Duration::from_secs(seconds), count.changed()).await {
        seconds = limits::HTTP2_IDLE_SECONDS;
        drop(count.wait_for(|count| *count == 0).await);
    }
}

/// Serves a connection until the client closes it, it is idle, or `shutdown`. `connections` has the server's free places.
pub(super) async fn serve<Answer: Future<Output = Result<Response, Infallible>> + Send + 'static>(
    stream: impl Stream + 'static,
    answer: impl Fn(Request) -> Answer,
    connections: Arc<Semaphore>,
    shutdown: CancellationToken,
) {
    let (count, own) = (watch::Sender::new(0), Arc::new(Semaphore::new(1)));
    let (idle, mut open) = (until_idle(count.subscribe()), count.subscribe());
    let service = hyper::service::service_fn(move |request| {
        let admitted = OpenRequest::admit(count.clone(), Arc::clone(&own), Arc::clone(&connections));
        let response = answer(as_http1(request));
        async move {
            let open = admitted.await;
            Ok::<_, Infallible>(without_takeover(response.await?).map(|body| ResponseBody {
                body,
                rest: Bytes::new(),
                _open: open,
            }))
        }
    });
    let mut connection = pin!(
        http2::Builder::new(TokioExecutor::new())
            .timer(TokioTimer::new())
            .max_concurrent_streams(limits::HTTP2_STREAMS_MAX)
            .max_header_list_size(limits::HTTP_HEADER_BYTES_MAX as u32)
            .max_send_buf_size(limits::HTTP2_SEND_BYTES_MAX)
            .initial_stream_window_size(limits::HTTP2_STREAM_WINDOW_BYTES)
            .initial_connection_window_size(limits::HTTP2_WINDOW_BYTES)
            .serve_connection(TokioIo::new(stream), service)
    );
    // Errors here are the peer's.
    tokio::select! {
        _ = &mut connection => return,
        () = idle => {}
        () = shutdown.cancelled() => {}
    }
    connection.as_mut().graceful_shutdown();
    // A graceful end needs the client's answer to a ping, which a frozen one never gives.
    let finished = async {
        let grace = Duration::from_millis(limits::HTTP2_CLOSE_MS);
        while open.wait_for(|count| *count == 0).await.is_ok()
            && matches!(timeout(grace, open.changed()).await, Ok(Ok(())))
        {}
    };
    tokio::select! {
        _ = connection => {}
        () = finished => {}
    }
}
