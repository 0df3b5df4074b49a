//! Broker URLs as people type them, and the rules for the other settings.

use holdfast_base::input::{half_width, without_marks};
use holdfast_core::broker::Broker;
use holdfast_core::rows::Secret;
use url::Url;

/// URLs of one broker.
const URLS_MAX: usize = 16;
/// JetStream's limit.
const REPLICAS_MAX: u32 = 5;
/// The smallest size limit of a stream. It holds the 64 packets at which a link pauses.
pub const STREAM_BYTES_MIN: u64 = 40 << 20;
/// The largest one, which JavaScript still reads exactly.
const STREAM_BYTES_MAX: u64 = 1 << 50;

/// A field of the API, and why its value cannot be used.
pub type Invalid = (&'static str, &'static str);

/// A list of URLs as it is stored: with commas, and without duplicates. A URL without a scheme takes that of the first.
pub fn normalise_urls(typed: &str, default_scheme: &str, is_sentinel: bool) -> Result<String, &'static str> {
    let (text, redis_port) = (half_width(&without_marks(typed)), if is_sentinel { 26379 } else { 6379 });
    let mut entries = text.split([',', '、']).flat_map(str::split_whitespace);
    let first = normalise_url(entries.next().unwrap_or_default(), default_scheme, redis_port)?;
    let (scheme, mut urls) = (first.split(':').next().unwrap_or_default(), vec![first.clone()]);
    for entry in entries {
        let url = normalise_url(entry, scheme, redis_port)?;
        if url.split(':').next() != Some(scheme) || url.split('/').nth(3) != first.split('/').nth(3) {
            return Err("all URLs must have the same scheme and the same database");
        }
        if !urls.contains(&url) {
            urls.push(url);
        }
        if urls.len() > URLS_MAX {
            return Err("a broker has at most 16 URLs");
        }
    }
    Ok(urls.join(","))
}

/// The URL with its scheme and port, or why it cannot be used. The reason never repeats it, because it may hold a password.
fn normalise_url(typed: &str, default_scheme: &str, redis_port: u16) -> Result<String, &'static str> {
    const EXPECTED: &str =
        "the URL must be redis://HOST[:PORT][/DB] or nats://HOST[:PORT]; with TLS, rediss:// or tls://";
    let text = half_width(&without_marks(typed)).replace('。', ".").trim().to_lowercase();
    if text.contains('@') {
        return Err("give the username and the password separately, not in the URL");
    }
    let (scheme, rest) = text.split_once("://").unwrap_or((default_scheme, &text));
    let scheme = scheme.replace("valkey", "redis");
    let url = Url::parse(&format!("{scheme}://{rest}")).map_err(|_| EXPECTED)?;
    let path = url.path().trim_end_matches('/');
    let port = match &*scheme {
        "redis" | "rediss" if path.is_empty() || path[1..].parse::<u16>().is_ok() => url.port().unwrap_or(redis_port),
        "nats" | "tls" if path.is_empty() => url.port().unwrap_or(4222),
        _ => return Err(EXPECTED),
    };
    let is_host = |host: &&str| rustls::pki_types::ServerName::try_from(host.trim_matches(['[', ']'])).is_ok();
    let host = url.host_str().filter(is_host).filter(|_| port > 0 && url.query().or(url.fragment()).is_none());
    Ok(format!("{scheme}://{}:{port}{path}", host.ok_or(EXPECTED)?))
}

/// Whether the URL asks for TLS.
#[must_use]
pub fn uses_tls(broker: &Broker) -> bool {
    broker.url.starts_with("rediss:") || broker.url.starts_with("tls:")
}

/// Checks that the options can be read, and that they fit the broker and each other.
pub fn check_options(broker: &Broker) -> Result<(), Invalid> {
    let (options, is_redis) = (broker.options(), broker.is_redis());
    let (is_sentinel, has_credentials) = (!options.sentinel_master.is_empty(), options.credentials.is_some());
    let has_certificate = crate::tls::client_key(&options)?.is_some();
    let is_readable = crate::nats::with_credentials(Secret::as_text(options.credentials.as_ref())).is_some();
    let has_bad_size = options.max_bytes.is_some_and(|bytes| !(STREAM_BYTES_MIN..=STREAM_BYTES_MAX).contains(&bytes));
    let has_bad_replicas = options.replicas.is_some_and(|count| !(1..=REPLICAS_MAX).contains(&count));
    let lacks_password = !options.sentinel_username.is_empty() && options.sentinel_password.is_none();
    let needs_master = is_redis && broker.urls().count() > 1 || options.sentinel_password.is_some();
    let faults = [
        (has_certificate && !uses_tls(broker), "url", "a client certificate needs a URL with rediss:// or tls://"),
        (is_redis && has_credentials, "credentials", "only NATS has credentials files"),
        (is_redis && options.replicas.is_some(), "replicas", "only NATS streams have replicas"),
        (is_redis && options.max_bytes.is_some(), "max_bytes", "only NATS streams have a size limit"),
        (!is_redis && is_sentinel, "sentinel_master", "only Redis has Sentinel"),
        (has_credentials && !is_readable, "credentials", "a credentials file holds a user JWT and an NKey seed"),
        (
            has_credentials && !broker.password.bytes.is_empty(),
            "credentials",
            "give credentials or a password, not both",
        ),
        (has_bad_replicas, "replicas", "a stream has 1 to 5 replicas"),
        (has_bad_size, "max_bytes", "the size limit of a stream is from 40 MiB to 1 PiB"),
        (
            needs_master && !is_sentinel,
            "sentinel_master",
            "give the Sentinels' master name; Redis Cluster is not supported",
        ),
        (lacks_password, "sentinel_password", "a Sentinel username needs a password"),
    ];
    faults.into_iter().find(|(is_wrong, ..)| *is_wrong).map_or(Ok(()), |(_, field, why)| Err((field, why)))
}

#[cfg(test)]
mod tests {
    use super::normalise_urls;

    #[test]
    fn urls_are_read_as_people_type_them() {
        for (typed, read) in [
            (" MQ.corp ", "nats://mq.corp:4222"),
            ("\u{feff}ｒｅｄｉｓ：//10。0。0。5/2/\r\n", "redis://10.0.0.5:6379/2"),
            ("valkeys://[fd00::1]:9", "rediss://[fd00::1]:9"),
            ("tls://mq/", "tls://mq:4222"),
            ("tls://a， b:9、a,", "tls://a:4222,tls://b:9"),
        ] {
            assert_eq!(normalise_urls(typed, "nats", false).as_deref(), Ok(read));
        }
        for typed in [
            "",
            "https://mq",
            "mq:0",
            "tls://a,nats://b",
            "redis://a/1,b",
            "nats://mq/1",
            "redis://mq/db",
            "redis://:pw@mq",
            "rediss://mq#insecure",
        ] {
            assert!(normalise_urls(typed, "nats", false).is_err(), "{typed}");
        }
        assert_eq!(normalise_urls("a/1,b:9/1", "redis", true).as_deref(), Ok("redis://a:26379/1,redis://b:9/1"));
    }
}
