//! Creates and enlarges streams. It uses JetStream's JSON API, because the client's types would drop the settings of newer servers.
//!
//! Must never lower a limit of an existing stream: that deletes messages.

use serde_json::{Value, json};

use super::{Client, Stream};
use crate::settings::STREAM_BYTES_MIN;
use crate::{Problem, Purpose, Result, problem};

/// The fewest replicas that survive the loss of a server.
pub(super) const REPLICAS_SAFE: usize = 3;
/// The size limit of the feed's stream, if the account requires one and none is set.
const FEED_BYTES: u64 = 1 << 30;

// From `server/errors.json` of nats-server.
const NAME_IN_USE: u64 = 10058;
const NOT_FOUND: u64 = 10059;
const MAX_BYTES_REQUIRED: u64 = 10113;
const NOT_ENABLED: [u64; 2] = [10039, 10076];
const NO_PLACEMENT: [u64; 4] = [10005, 10023, 10074, 10120];
const NO_SPACE: [u64; 3] = [10002, 10047, 10122];

/// 0 for an answer without an error.
fn error_code(answer: &Value) -> u64 {
    answer["error"]["err_code"].as_u64().unwrap_or(0)
}

fn no_jetstream() -> Problem {
    problem("broker_unsupported", "JetStream is not available: enable it for this server and account")
}

fn check(answer: &Value) -> Result<()> {
    let Some(cause) = answer["error"]["description"].as_str() else { return Ok(()) };
    Err(match error_code(answer) {
        code if NOT_ENABLED.contains(&code) => no_jetstream(),
        code if NO_PLACEMENT.contains(&code) || NO_SPACE.contains(&code) => problem(
            "broker_capacity",
            format!(
                "the stream does not fit: start all servers, or set fewer replicas or a lower size limit ({cause})"
            ),
        ),
        _ => problem("broker_failed", format!("JetStream has refused a request: {cause}")),
    })
}

impl Client {
    async fn request(&self, verb: &str, name: &str, body: &Value) -> Result<Value> {
        match self.run(name, async { Ok(self.context.request(format!("STREAM.{verb}.{name}"), body).await) }).await? {
            Err(error) if error.kind() == async_nats::jetstream::context::RequestErrorKind::NoResponders => {
                Err(no_jetstream())
            }
            answer => {
                answer.map_err(|error| problem("broker_failed", format!("a request to JetStream has failed: {error}")))
            }
        }
    }

    /// `None` if the stream does not exist.
    pub(super) async fn info(&self, name: &str) -> Result<Option<Value>> {
        let answer = self.request("INFO", name, &json!({})).await?;
        if error_code(&answer) == NOT_FOUND { Ok(None) } else { check(&answer).map(|()| Some(answer)) }
    }

    pub(super) async fn create_if_missing(&self, name: &str, purpose: Purpose) -> Result<()> {
        if self.info(name).await?.is_some() {
            return Ok(());
        }
        let (options, is_feed) = (self.broker.options(), purpose == Purpose::Feed);
        let automatic = if self.is_clustered { REPLICAS_SAFE } else { 1 };
        // With three URLs, a server that is down just now must not leave the stream unreplicated for good.
        let may_have_one = options.replicas.is_none() && self.broker.urls().count() < REPLICAS_SAFE;
        let mut config = json!({
            "name": name,
            "subjects": [name],
            "retention": if is_feed { "limits" } else { "workqueue" },
            "storage": "file",
            "discard": "new",
            "num_replicas": options.replicas.map_or(automatic, |count| count as usize),
            "max_bytes": options.max_bytes.unwrap_or(0),
        });
        loop {
            let answer = self.request("CREATE", name, &config).await?;
            let code = error_code(&answer);
            let is_too_large = NO_PLACEMENT.contains(&code) || NO_SPACE.contains(&code);
            if code == MAX_BYTES_REQUIRED && config["max_bytes"] == 0 {
                config["max_bytes"] = json!(if is_feed { FEED_BYTES } else { STREAM_BYTES_MIN });
            } else if is_too_large && may_have_one && config["num_replicas"] != 1 {
                config["num_replicas"] = json!(1);
            } else {
                // The other site may have been quicker.
                return if code == NAME_IN_USE { Ok(()) } else { check(&answer) };
            }
        }
    }
}

impl Stream<'_> {
    /// The fields of its configuration that are lower than the settings, with the values that they should have.
    pub(super) fn shortfall(&self) -> Vec<(&'static str, u64)> {
        let (config, options) = (&self.stream.cached_info().config, self.client.broker.options());
        let replicas = options.replicas.filter(|count| *count as usize > config.num_replicas);
        let bytes = options.max_bytes.filter(|bytes| (1..*bytes as i64).contains(&config.max_bytes));
        let fields = [("num_replicas", replicas.map(u64::from)), ("max_bytes", bytes)];
        fields.into_iter().filter_map(|(field, value)| Some((field, value?))).collect()
    }

    /// Raises those fields. If JetStream has no room for that, the stream is used as it is, and the test warns.
    pub(crate) async fn grow(&self) -> Result<()> {
        let mut shortfall = self.shortfall();
        // A single server of NATS 2.9 would store the number without replicating.
        shortfall.retain(|(field, _)| self.client.is_clustered || *field != "num_replicas");
        if !shortfall.is_empty()
            && let Some(info) = self.client.info(&self.name).await?
            && let Some(mut config) = info["config"].as_object().cloned()
        {
            for (field, value) in shortfall {
                config.insert(field.to_owned(), value.into());
            }
            self.client.request("UPDATE", &self.name, &config.into()).await?;
        }
        Ok(())
    }
}
