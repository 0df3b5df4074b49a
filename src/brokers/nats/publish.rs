//! Appends to a stream. JetStream accepts or refuses each message by itself, so a small one could overtake a refused one in a full stream.
//! Messages are therefore pipelined only as far as they certainly fit.

use async_nats::HeaderMap;
use async_nats::jetstream::stream::{DiscardPolicy, Info};
use bytes::Bytes;

use super::Stream;
use crate::{Purpose, Result};

/// More than JetStream stores beside a message's payload and subject: its record and our header.
const OVERHEAD_BYTES: usize = 128;

/// How many of the first messages the stream has space for. A limit that is not positive is none.
fn count_fitting(Info { config, state, .. }: &Info, messages: &[Bytes]) -> usize {
    let free = |limit: i64, used: u64| match u64::try_from(limit) {
        Ok(limit @ 1..) if config.discard == DiscardPolicy::New => limit.saturating_sub(used),
        _ => u64::MAX,
    };
    let (free_bytes, free_count) = (free(config.max_bytes, state.bytes), free(config.max_messages, state.messages));
    let (size_max, mut total) = (usize::try_from(config.max_message_size).ok().filter(|size| *size > 0), 0);
    let fits = |(count, message): &(u64, &Bytes)| {
        let size = message.len() + config.name.len() + OVERHEAD_BYTES;
        total += size as u64;
        total <= free_bytes && *count <= free_count && size_max.is_none_or(|most| size <= most)
    };
    (1..).zip(messages).take_while(fits).count()
}

impl Stream<'_> {
    pub(crate) async fn append(&self, messages: &[Bytes], acknowledged: &mut usize) -> Result<()> {
        let config = &self.stream.cached_info().config;
        let is_limited = config.max_bytes > 0 || config.max_messages > 0 || config.max_message_size > 0;
        let fitting = if is_limited && messages.len() > 1 {
            count_fitting(&self.client.run(&self.name, async { Ok(self.stream.get_info().await?) }).await?, messages)
        } else {
            messages.len()
        };
        let (together, rest) = messages.split_at(fitting);
        for part in std::iter::once(together).chain(rest.chunks(1)) {
            self.publish(part, acknowledged).await?;
        }
        Ok(())
    }

    async fn publish(&self, messages: &[Bytes], acknowledged: &mut usize) -> Result<()> {
        let (mut headers, mut pending) = (HeaderMap::new(), Vec::new());
        headers.insert(
            "Content-Type",
            if self.purpose == Purpose::Feed { "application/cloudevents+json" } else { "application/octet-stream" },
        );
        let publish = async {
            for message in messages {
                let context = &self.client.context;
                pending.push(context.publish_with_headers(self.name.clone(), headers.clone(), message.clone()).await?);
            }
            Ok(())
        };
        let published = self.client.run(&self.name, publish).await;
        for acknowledgement in pending {
            self.client.run(&self.name, async { Ok(acknowledgement.await?) }).await?;
            *acknowledged += 1;
        }
        published
    }
}
