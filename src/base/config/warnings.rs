//! Warnings about settings that are valid, but cannot work or have no effect. Each begins with the setting's name.

use std::net::{IpAddr, SocketAddr};

use super::{Config, ServerConfig};
use crate::ops::logging::{has_general_level, unknown_modules};

pub(super) fn warnings(config: &Config) -> impl Iterator<Item = String> {
    let modules = unknown_modules(&config.logging.level)
        .map(|name| format!("logging.level has {name:?}, which is neither a level nor a known module"));
    of_addresses(config).chain(of_locations(config)).chain(modules).chain(of_combinations(config))
}

fn of_addresses(config: &Config) -> impl Iterator<Item = String> {
    let matches_none = |ip: IpAddr| ip.is_unspecified() || ip.to_canonical() != ip;
    let proxies = config.server.trusted_proxies.iter().filter(move |proxy| proxy.parse().is_ok_and(matches_none));
    let is_wildcard = |address: &&String| address.parse::<SocketAddr>().is_ok_and(|it| it.ip().is_unspecified());
    let peers = config.pair.addresses.iter().filter(is_wildcard);
    proxies
        .map(|proxy| {
            format!("server.trusted_proxies has {proxy:?}, which matches no proxy: write one such as 10.0.0.2")
        })
        .chain(peers.map(|peer| format!("pair.addresses has {peer:?}, which other machines cannot connect to")))
}

/// Settings that name a file, a socket or a URL.
fn of_locations(config: &Config) -> impl Iterator<Item = String> {
    let has_port = |text: &str| text.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
    let paths = [("files.virus_scanner", &config.files.virus_scanner), ("backup.drill_key", &config.backup.drill_key)];
    let paths = paths.into_iter().filter_map(move |(key, path)| {
        let path = path.as_deref().filter(|path| !path.starts_with('/'))?;
        (path.trim().is_empty() || path.starts_with('~') || path.contains(":/") || has_port(path))
            .then(|| format!("{key} is {path:?}, which is no path on this machine: write the full path, or remove it"))
    });
    let mirror = &config.update.mirror;
    let is_url = url::Url::parse(mirror).is_ok_and(|url| matches!(url.scheme(), "http" | "https"));
    let is_usable = mirror.is_empty() || mirror.starts_with('/') || is_url;
    paths.chain((!is_usable).then(|| "update.mirror is neither a full path nor an HTTP URL".to_owned()))
}

fn of_combinations(config: &Config) -> impl Iterator<Item = String> {
    let (server, proxies) = (&config.server, &config.server.trusted_proxies);
    let names_proxies = !proxies.is_empty() && *proxies != ServerConfig::default().trusted_proxies;
    let all = [
        (names_proxies && !server.behind_proxy, "server.trusted_proxies has no effect without server.behind_proxy"),
        (
            server.behind_proxy && proxies.is_empty(),
            "server.trusted_proxies is empty, so all clients share the proxy's address and its sign-in limit",
        ),
        (
            proxies.iter().filter_map(|text| crate::proxies::parse_range(text)).any(|range| range.prefix_len() == 0),
            "server.trusted_proxies covers every address, so any client can choose its own: name only the proxies",
        ),
        (!config.tls.enabled && !config.tls.names.is_empty(), "tls.names has no effect while TLS is turned off"),
        (config.pair.hook_timeout_seconds == 0, "pair.hook_timeout_seconds is 0, so every hook is killed at once"),
        (
            !has_general_level(&config.logging.level),
            "logging.level has no general level, so only warnings and errors of other modules are logged: start it with \"info,\"",
        ),
    ];
    all.into_iter().filter(|(applies, _)| *applies).map(|(_, warning)| warning.to_owned())
}

#[cfg(test)]
mod tests {
    use super::super::check::{Origins, check};
    use super::*;

    #[test]
    fn values_that_a_release_accepted_start_with_a_warning() {
        for (key, value) in [
            ("logging.level", "'verbose'"),
            ("logging.level", "','"),
            ("logging.level", "'info,rcgen=debug'"),
            ("server.trusted_proxies", "['0.0.0.0']"),
            ("server.trusted_proxies", "['::ffff:10.0.0.2']"),
            ("pair.addresses", "['0.0.0.0:8444']"),
            ("pair.hook_timeout_seconds", "0"),
            ("files.virus_scanner", "''"),
            ("files.virus_scanner", "'localhost:3310'"),
            ("files.virus_scanner", "'unix:/run/clamd.ctl'"),
            ("backup.drill_key", "''"),
            ("backup.drill_key", "'~/key.txt'"),
            ("update.mirror", "'files.lan/holdfast'"),
            ("update.mirror", "'smb://nas/holdfast'"),
        ] {
            let config = toml::from_str(&format!("server.behind_proxy = true\n{key} = {value}")).unwrap();
            check(&config, &Origins::default()).unwrap();
            assert!(warnings(&config).next().is_some_and(|warning| warning.starts_with(key)), "{key} = {value}");
        }
        let valid = "files.virus_scanner = 'run/clamd.ctl'\nupdate.mirror = 'https://files.lan/holdfast'";
        assert_eq!(warnings(&toml::from_str(valid).unwrap()).next(), None);
    }

    #[test]
    fn ineffective_settings_are_warned_of_by_name() {
        let named = |text: &str| -> Vec<String> {
            let config = toml::from_str(text).unwrap();
            warnings(&config).map(|warning| warning.split(' ').next().unwrap().to_owned()).collect()
        };
        assert_eq!(named("server.trusted_proxies = ['10.0.0.2']"), ["server.trusted_proxies"]);
        assert_eq!(named("server = { behind_proxy = true, trusted_proxies = [] }"), ["server.trusted_proxies"]);
        assert_eq!(
            named("server = { behind_proxy = true, trusted_proxies = ['0.0.0.0/0'] }"),
            ["server.trusted_proxies"]
        );
        assert_eq!(named("tls = { enabled = false, names = ['chat.lan'] }"), ["tls.names"]);
        assert_eq!(named("logging.level = 'holdfast::api=debug'"), ["logging.level"]);
        for text in
            ["", "logging.level = 'holdfast=info'", "server = { behind_proxy = true, trusted_proxies = ['10.0.0.2'] }"]
        {
            assert_eq!(named(text), [""; 0], "{text}");
        }
    }
}
