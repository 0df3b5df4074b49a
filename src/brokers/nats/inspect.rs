//! Finds unsafe and unsupported settings of NATS servers and streams.

use async_nats::HeaderMap;
use async_nats::jetstream::stream::{DiscardPolicy, StorageType};
use bytes::Bytes;
use futures_util::future::join_all;
use holdfast_core::broker::Broker;
use serde_json::Value;

use super::streams::REPLICAS_SAFE;
use super::{Client, Stream};
use crate::settings::STREAM_BYTES_MIN;
use crate::{Problem, Purpose, Result, problem, servers_down};

/// When a stream was created, as seen through one server.
async fn created(broker: &Broker, url: &str, stream: &str) -> Result<Option<Value>> {
    let info = Client::connect_to(broker, url).await?.info(stream).await.map_err(|error| error.at(url))?;
    Ok(info.map(|info| info["created"].clone()))
}

impl Client {
    /// Checks that every URL leads to the same existing stream.
    pub(crate) async fn inspect_servers(&self, broker: &Broker, stream: &str) -> Result<Vec<Problem>> {
        if broker.urls().count() == 1 {
            let detail = "this server is part of a cluster: give the URL of each server, unless this name leads to all";
            return Ok(Vec::from_iter(self.is_clustered.then(|| problem("broker_single_url", detail))));
        }
        let (mut times, mut errors) = (Vec::new(), Vec::new());
        let attempts = Vec::from_iter(broker.urls().map(|url| created(broker, url, stream)));
        for answer in join_all(attempts).await {
            match answer {
                Ok(time) => times.push(time),
                Err(error) => errors.push(error),
            }
        }
        times.dedup();
        if times.len() > 1 {
            return Err(problem(
                "broker_unsupported",
                "these servers do not share their streams: give the URLs of one cluster",
            ));
        }
        Ok(Vec::from_iter(servers_down(&errors)))
    }
}

impl Stream<'_> {
    /// Publishes a message that the stream has to refuse, which shows that the account may publish.
    async fn try_publishing(&self) -> Result<()> {
        let mut headers = HeaderMap::new();
        headers.insert(async_nats::header::NATS_EXPECTED_STREAM, format!("not-{}", self.name));
        let publish = async {
            match self.client.context.publish_with_headers(self.name.clone(), headers, Bytes::new()).await?.await {
                Err(error) if !error.to_string().contains("expected stream") => Err(error.into()),
                _ => Ok(()),
            }
        };
        self.client.run(&self.name, publish).await
    }

    pub(crate) async fn inspect(&self, message_bytes: usize) -> Result<Vec<Problem>> {
        let (config, name, mut warnings) = (&self.stream.cached_info().config, &self.name, Vec::new());
        if self.client.message_bytes_max < message_bytes || (1..message_bytes as i32).contains(&config.max_message_size)
        {
            let detail = format!(
                "messages have up to {message_bytes} bytes: raise `max_payload`, or the limit of the stream {name}"
            );
            return Err(problem("broker_message_size", detail));
        }
        if self.purpose != Purpose::Receive {
            self.try_publishing().await?;
        }
        let is_replicated = self.client.is_clustered && config.num_replicas > 1;
        if self.purpose == Purpose::Feed && (config.storage == StorageType::Memory || !is_replicated) {
            let detail = format!(
                "a power cut at the broker can lose acknowledged events: give the stream {name} file storage and 3 replicas, or set \
                 `sync_interval: always` (NATS 2.10), which this test cannot see"
            );
            warnings.push(problem("broker_not_durable", detail));
        }
        let is_limited = [config.max_bytes, config.max_messages].iter().any(|limit| *limit > 0);
        if is_limited && config.discard == DiscardPolicy::Old
            || config.max_messages_per_subject > 0
            || !config.max_age.is_zero()
        {
            let detail = format!(
                "the stream {name} drops old messages whether or not they were read: check its limits and discard policy"
            );
            warnings.push(problem("broker_evicts", detail));
        }
        if config.retention == async_nats::jetstream::stream::RetentionPolicy::Interest {
            let detail = format!(
                "the stream {name} drops a message at once if it has no consumer: give it the retention policy `limits`"
            );
            warnings.push(problem("broker_evicts", detail));
        }
        warnings.extend(self.inspect_capacity());
        Ok(warnings)
    }

    fn inspect_capacity(&self) -> Vec<Problem> {
        let (info, name, mut warnings) = (self.stream.cached_info(), &self.name, Vec::new());
        let online = 1 + info.cluster.iter().flat_map(|cluster| &cluster.replicas).filter(|peer| !peer.offline).count();
        if self.client.is_clustered && online - 1 <= info.config.num_replicas / 2 {
            let advice = if info.config.num_replicas < REPLICAS_SAFE { "set 3 replicas" } else { "start all servers" };
            let detail = format!("the loss of one server can stop the stream {name}: {advice}");
            warnings.push(problem("broker_not_replicated", detail));
        }
        if let Some((field, value)) = self.shortfall().first() {
            let detail = format!(
                "`{field}` of the stream {name} is below {value}: it is raised once the settings are saved, if JetStream has the \
                 servers and the space"
            );
            warnings.push(problem("broker_stream_differs", detail));
        }
        let (limit, is_feed) = (info.config.max_bytes, self.purpose == Purpose::Feed);
        if limit > 0 && info.config.discard == DiscardPolicy::New && (is_feed || limit < STREAM_BYTES_MIN as i64) {
            let advice = if is_feed { "trim it after reading" } else { "set a size limit of at least 40 MiB" };
            let detail = format!("sending pauses when the stream {name} holds {limit} bytes: {advice}");
            warnings.push(problem("broker_stream_limit", detail));
        }
        warnings
    }
}
