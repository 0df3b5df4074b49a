//! NATS JetStream. A stream has one subject, which equals its name. No message carries `Nats-Msg-Id`, because the duplicate filter would
//! drop what is sent again after a purge.

mod address;
mod inspect;
mod publish;
mod streams;

use std::error::Error as _;
use std::time::Duration;

use async_nats::jetstream::consumer::{PullConsumer, pull};
use async_nats::jetstream::stream;
use async_nats::{ConnectError, ConnectErrorKind, ConnectOptions, Event, jetstream};
use bytes::Bytes;
use futures_util::stream::FuturesUnordered;
use futures_util::{StreamExt as _, TryStreamExt as _};
use holdfast_core::broker::Broker;
use holdfast_core::rows::Secret;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use self::address::Endpoint;
use crate::{
    OPERATION_MAX, Problem, Purpose, Result, handshake_failed, main_cause, problem, settings, tls, wrong_password,
};

/// The head start of each server over the next one.
const CONNECT_STAGGER: Duration = Duration::from_millis(250);
/// The interval of probes while a request to a cluster has no answer.
const PROBE_EVERY: Duration = Duration::from_secs(2);
/// A request counts as lost this long after a later probe was answered.
const OVERTAKEN_MAX: Duration = Duration::from_secs(5);
const CONSUMER: &str = "holdfast";

pub(crate) struct Client {
    context: jetstream::Context,
    broker: Broker,
    is_clustered: bool,
    message_bytes_max: usize,
    /// NATS reports a missing permission beside the request, which would only time out.
    failure: watch::Receiver<Option<Problem>>,
}

pub(crate) struct Stream<'a> {
    client: &'a Client,
    name: String,
    purpose: Purpose,
    stream: stream::Stream,
    consumer: Option<PullConsumer>,
}

fn explain(broker: &Broker, url: &str, error: &ConnectError) -> Problem {
    let io = error.source().and_then(|source| source.downcast_ref::<std::io::Error>());
    match io.filter(|io| io.get_ref().is_some_and(|inner| inner.is::<rustls::Error>())) {
        _ if error.kind() == ConnectErrorKind::AuthorizationViolation => match broker.options().credentials {
            Some(_) => {
                problem("broker_credentials", "the broker has refused the credentials: they may be expired or revoked")
            }
            None => wrong_password(),
        },
        Some(_) if !settings::uses_tls(broker) => {
            problem("broker_address", "the broker requires TLS: use tls:// and its CA certificate")
        }
        Some(io) => handshake_failed(io),
        // For this one cause, the client replaces the error of rustls by a text.
        None if error.to_string().contains("is not valid for") => {
            problem("broker_certificate", "use a host name that is among the certificate's subject alternative names")
        }
        None if error.kind() == ConnectErrorKind::Tls => {
            problem("broker_address", format!("TLS cannot be used: {error}"))
        }
        None => problem("broker_address", format!("cannot connect to {url}: {error}")),
    }
}

fn lost() -> Problem {
    problem("broker_address", "the connection to the broker was lost")
}

fn failure_of(event: &Event) -> Option<Problem> {
    match event {
        Event::ServerError(error) if error.to_string().to_lowercase().contains("permissions") => {
            Some(problem("broker_permission", format!("the account lacks a permission: {error}")))
        }
        Event::ServerError(error) => Some(problem("broker_failed", error)),
        Event::Disconnected | Event::Closed => Some(lost()),
        _ => None,
    }
}

/// `None` if the text is no credentials file. The client's parser needs the final line break.
pub(crate) fn with_credentials(text: &str) -> Option<ConnectOptions> {
    ConnectOptions::with_credentials(&format!("{text}\n")).ok()
}

impl Client {
    /// Starts at a random server, so that one that is cut off from its cluster is not chosen every time.
    pub(crate) async fn connect(broker: &Broker) -> Result<Self> {
        let (mut urls, mut attempts, mut errors) = (Vec::from_iter(broker.urls()), FuturesUnordered::new(), Vec::new());
        let first = getrandom::u32().unwrap_or(0) as usize % urls.len();
        urls.rotate_left(first);
        for (place, url) in (0..).zip(urls) {
            attempts.push(async move {
                sleep(CONNECT_STAGGER * place).await;
                Self::connect_to(broker, url).await
            });
        }
        while let Some(attempt) = attempts.next().await {
            match attempt {
                Ok(client) => return Ok(client),
                Err(error) => errors.push(error),
            }
        }
        // The text is logged whenever it changes.
        errors.sort_by(|a, b| a.detail.cmp(&b.detail));
        Err(main_cause(errors))
    }

    async fn connect_to(broker: &Broker, url: &str) -> Result<Self> {
        tls::attempt(broker, url, |tls| Self::sign_in(broker, url, tls)).await.map_err(|error| error.at(url))
    }

    async fn sign_in(broker: &Broker, url: &str, tls: rustls::ClientConfig) -> Result<Self> {
        let (report, failure) = watch::channel(None);
        let mut options = with_credentials(Secret::as_text(broker.options().credentials.as_ref())).unwrap_or_default();
        options = options.name(CONSUMER).max_reconnects(1).ignore_discovered_servers();
        options = options.connection_timeout(OPERATION_MAX).event_callback(move |event| {
            report.send_modify(|first| *first = first.take().or(failure_of(&event)));
            std::future::ready(())
        });
        options = options.tls_client_config(tls);
        if !settings::uses_tls(broker) {
            options = options.tls_optional();
        }
        options = match (broker.username.clone(), Secret::as_text(Some(&broker.password)).to_owned()) {
            (_, password) if password.is_empty() => options,
            (username, token) if username.is_empty() => options.token(token),
            (username, password) => options.user_and_password(username, password),
        };
        let endpoint = address::choose(url).await.unwrap_or_else(|| Endpoint { url: url.to_owned(), tls_name: None });
        if let Some(name) = endpoint.tls_name {
            options = options.tls_server_name(name);
        }
        let client = options.connect(endpoint.url).await.map_err(|error| explain(broker, url, &error))?;
        let (server, mut context) = (client.server_info(), jetstream::new(client));
        context.set_timeout(OPERATION_MAX);
        let is_clustered = server.cluster.is_some_and(|name| !name.is_empty());
        Ok(Self { context, broker: broker.clone(), is_clustered, message_bytes_max: server.max_payload, failure })
    }

    /// A cluster silently drops requests while it elects a stream's leader. On a line that is only slow, no later request overtakes.
    async fn until_overtaken(&self, stream: &str) {
        sleep(PROBE_EVERY).await;
        while timeout(PROBE_EVERY, Box::pin(self.context.get_stream(stream))).await.is_err() {}
        sleep(OVERTAKEN_MAX).await;
    }

    async fn run<T>(
        &self,
        stream: &str,
        operation: impl Future<Output = std::result::Result<T, async_nats::Error>>,
    ) -> Result<T> {
        let mut failure = self.failure.clone();
        tokio::select! {
            biased;
            found = failure.wait_for(Option::is_some) => Err(found.ok().and_then(|found| found.clone()).unwrap_or_else(lost)),
            done = timeout(OPERATION_MAX, operation) => {
                done.map_err(|_| lost())?.map_err(|error| problem("broker_failed", format!("JetStream has refused a request: {error}")))
            }
            () = self.until_overtaken(stream), if self.is_clustered => {
                Err(problem("broker_failed", "the NATS cluster has not answered a request: check that most of its servers run"))
            }
        }
    }

    pub(crate) async fn open(&self, name: &str, purpose: Purpose) -> Result<Stream<'_>> {
        self.create_if_missing(name, purpose).await?;
        let stream = self.run(name, async { Ok(self.context.get_stream(name).await?) }).await?;
        let config = pull::Config { durable_name: Some(CONSUMER.to_owned()), ..pull::Config::default() };
        let consumer = match purpose {
            Purpose::Receive => {
                Some(self.run(name, async { Ok(stream.get_or_create_consumer(CONSUMER, config).await?) }).await?)
            }
            Purpose::Send | Purpose::Feed => None,
        };
        Ok(Stream { client: self, name: name.to_owned(), purpose, stream, consumer })
    }
}

impl Stream<'_> {
    pub(crate) async fn count(&self) -> Result<usize> {
        self.client.run(&self.name, async { Ok(self.stream.get_info().await?.state.messages as usize) }).await
    }

    pub(crate) async fn take(&self, count: usize) -> Result<Vec<Bytes>> {
        let Some(consumer) = &self.consumer else { return Ok(Vec::new()) };
        let fetch = async { Ok(consumer.fetch().max_messages(count).messages().await?) };
        let (mut batch, mut taken) = (self.client.run(&self.name, fetch).await?, Vec::new());
        loop {
            let next = async {
                let Some(message) = batch.try_next().await? else { return Ok(None) };
                message.ack().await?;
                Ok(Some(message.message.payload))
            };
            let Some(payload) = self.client.run(&self.name, next).await? else { return Ok(taken) };
            taken.push(payload);
        }
    }
}
