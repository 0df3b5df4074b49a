//! Checks that need more than the type: ranges, addresses, and settings that contradict each other.

use std::collections::HashMap;
use std::net::SocketAddr;

use super::Config;
use super::error::{ConfigError, ConfigSource};
use super::explain::SettingSource;
use super::media::{MEDIA_PORT_MIN, parse_address};
use crate::address::{Reach, ReachOptions, WebAddress, is_host_name};
use crate::limits::{PASSWORD_CHARS_MAX, PASSWORD_CHARS_MIN};
use crate::ops::logging::parse_filter;

/// Where each setting came from, for the error and for whoever asks.
#[derive(Debug, Default)]
pub(super) struct Origins {
    file: Option<(String, String)>,
    /// What the file sets.
    written: toml::Table,
    others: HashMap<String, ConfigSource>,
    flags: HashMap<String, &'static str>,
}

impl Origins {
    pub(super) fn set_file(&mut self, (path, text): (String, String), written: toml::Table) {
        (self.file, self.written) = (Some((path, text)), written);
    }

    pub(super) fn set_variable(&mut self, section: &str, key: &str, name: &str) {
        self.others.insert(format!("{section}.{key}"), ConfigSource::Environment(name.to_owned()));
    }

    pub(super) fn set_flag(&mut self, section: &str, key: &str, flag: &'static str) {
        self.others.insert(format!("{section}.{key}"), ConfigSource::Settings);
        self.flags.insert(format!("{section}.{key}"), flag);
    }

    /// The configuration file, if there is one.
    pub(super) fn file(&self) -> Option<&str> {
        self.file.as_ref().map(|(path, _)| path.as_str())
    }

    /// Where the value of a setting comes from, and what that place is called: a flag, a variable, a file with the line.
    pub(super) fn of(&self, section: &str, key: &str) -> (SettingSource, Option<String>) {
        let name = format!("{section}.{key}");
        if let Some(flag) = self.flags.get(&name) {
            return (SettingSource::Flag, Some((*flag).to_owned()));
        }
        if let Some(ConfigSource::Environment(variable)) = self.others.get(&name) {
            return (SettingSource::Environment, Some(variable.clone()));
        }
        let is_written = self.written.get(section).is_some_and(|section| section.get(key).is_some());
        match self.file.as_ref().filter(|_| is_written) {
            None => (SettingSource::Default, None),
            Some((path, text)) => match line_of_key(text, section, Some(key)) {
                0 => (SettingSource::File, Some(path.clone())),
                line => (SettingSource::File, Some(format!("{path}:{line}"))),
            },
        }
    }

    fn error(&self, key: &str, problem: String, hint: &str) -> ConfigError {
        let source = self.others.get(key).cloned().unwrap_or_else(|| match (&self.file, key.split_once('.')) {
            (Some((path, text)), Some((section, name))) => match line_of_key(text, section, Some(name)) {
                0 => ConfigSource::Settings,
                line => ConfigSource::File { path: path.clone(), line },
            },
            _ => ConfigSource::Settings,
        });
        ConfigError { source, key: key.to_owned(), problem, hint: hint.to_owned() }
    }
}

/// The line (from 1) of `[section]`, or of `key` inside it; 0 when it is not written plainly.
pub(super) fn line_of_key(text: &str, section: &str, key: Option<&str>) -> usize {
    let mut current = String::new();
    for (index, line) in text.lines().enumerate() {
        let line = line.trim();
        if let Some(header) = line.strip_prefix('[').and_then(|rest| rest.split(']').next()) {
            current = header.trim().to_owned();
        }
        let left = line.split('=').next().unwrap_or_default().trim();
        let found = match key {
            None => current == section || left == section,
            Some(key) => (current == section && left == key) || left == format!("{section}.{key}"),
        };
        if found {
            return index + 1;
        }
    }
    0
}

/// `section.key` written on `line` (from 1), as far as it can be told.
pub(super) fn key_at_line(text: &str, line: usize) -> String {
    let mut section = String::new();
    for (index, content) in text.lines().enumerate().take(line) {
        let content = content.trim();
        if let Some(header) = content.strip_prefix('[').and_then(|rest| rest.split(']').next()) {
            section = header.trim().to_owned();
        } else if let (true, Some((key, _))) = (index + 1 == line, content.split_once('=')) {
            return if section.is_empty() { key.trim().to_owned() } else { format!("{section}.{}", key.trim()) };
        }
    }
    section
}

/// Judges the whole configuration. A value that any release has started with is never refused here, but gets a warning.
pub(super) fn check(config: &Config, origins: &Origins) -> Result<(), ConfigError> {
    let listen = config.server.listen.parse::<SocketAddr>().map_err(|_| {
        origins.error("server.listen", LISTEN_PROBLEM.replace("{}", &config.server.listen), LISTEN_HINT)
    })?;
    if !config.tls.enabled && !listen.ip().is_loopback() && !config.server.behind_proxy {
        return Err(origins.error(
            "tls.enabled",
            format!("serving without TLS on {listen} would send passwords in the clear"),
            "listen on 127.0.0.1, or say --behind-proxy when a reverse proxy in front does TLS",
        ));
    }
    check_public_url(config, origins)?;
    if let Some(proxy) = config.server.trusted_proxies.iter().find(|proxy| crate::proxies::parse_range(proxy).is_none())
    {
        let problem = format!("{proxy:?} is not an IP address or a range");
        return Err(origins.error("server.trusted_proxies", problem, "write one such as 10.0.0.2 or 10.0.0.0/28"));
    }
    for name in &config.tls.names {
        if !is_host_name(name) {
            let problem = format!("{name:?} is neither a DNS name nor an IP address");
            return Err(origins.error("tls.names", problem, "write names such as chat.example.lan, without https://"));
        }
    }
    check_pair(config, origins)?;
    check_calls(config, origins)?;
    if config.sites.listen.parse::<SocketAddr>().is_err() {
        return Err(origins.error(
            "sites.listen",
            LISTEN_PROBLEM.replace("{}", &config.sites.listen),
            "write it as 0.0.0.0:8445",
        ));
    }
    parse_filter(&config.logging.level).map_err(|error| origins.error("logging.level", error.to_string(), ""))?;
    check_ranges(config, origins)
}

const LISTEN_PROBLEM: &str = "\"{}\" is not an address and a port";
const LISTEN_HINT: &str = "write an IP address and a port such as 0.0.0.0:8443 or [::]:8443";

fn check_pair(config: &Config, origins: &Origins) -> Result<(), ConfigError> {
    let pair = &config.pair;
    if pair.listen.parse::<SocketAddr>().is_err() {
        let hint = "write an IP address and a port such as 0.0.0.0:8444 or [::]:8444";
        return Err(origins.error("pair.listen", LISTEN_PROBLEM.replace("{}", &pair.listen), hint));
    }
    for address in &pair.addresses {
        let parts = address.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok_and(|port| port != 0));
        if !parts.is_some_and(|(host, _)| is_host_name(host.trim_matches(['[', ']']))) {
            let problem = format!("{address:?} is not a host and a port");
            return Err(origins.error("pair.addresses", problem, "write each as 10.0.0.5:8444 or chat-a.lan:8444"));
        }
    }
    Ok(())
}

fn check_public_url(config: &Config, origins: &Origins) -> Result<(), ConfigError> {
    let Some(url) = &config.server.public_url else { return Ok(()) };
    if url.parse::<WebAddress>().is_ok() {
        return Ok(());
    }
    let problem = format!("{url:?} is not the address of a server");
    Err(origins.error("server.public_url", problem, "write it as https://chat.example.lan or https://10.0.0.5:8443"))
}

fn check_ranges(config: &Config, origins: &Origins) -> Result<(), ConfigError> {
    let (storage, limits, auth) = (&config.storage, &config.limits, &config.auth);
    let ranges: [(&str, u64, u64, u64); 8] = [
        ("storage.disk_reserve_mib", storage.disk_reserve_mib, 64, 1024 * 1024),
        ("storage.disk_reserve_percent", storage.disk_reserve_percent, 0, 50),
        ("logging.files_max", config.logging.files_max as u64, 1, 3650),
        ("limits.connections_max", limits.connections_max as u64, 10, 1_000_000),
        (
            "auth.password_chars_min",
            auth.password_chars_min as u64,
            PASSWORD_CHARS_MIN as u64,
            PASSWORD_CHARS_MAX as u64,
        ),
        ("auth.login_account_burst", u64::from(auth.login_account_burst), 1, 1000),
        ("auth.login_address_burst", u64::from(auth.login_address_burst), 1, 1_000_000),
        ("server.trusted_proxies", config.server.trusted_proxies.len() as u64, 0, 64),
    ];
    match ranges.into_iter().find(|(_, value, least, most)| !(least..=most).contains(&value)) {
        Some((key, value, least, most)) => {
            Err(origins.error(key, format!("{value} is out of range"), &format!("allowed are {least} to {most}")))
        }
        None => Ok(()),
    }
}

impl Config {
    /// The address to listen on. Checked when the configuration was loaded.
    ///
    /// # Errors
    /// When the configuration was put together by hand and never checked.
    pub fn listen_address(&self) -> Result<SocketAddr, ConfigError> {
        self.server.listen.parse().map_err(|_| ConfigError {
            source: ConfigSource::Settings,
            key: "server.listen".to_owned(),
            problem: LISTEN_PROBLEM.replace("{}", &self.server.listen),
            hint: LISTEN_HINT.to_owned(),
        })
    }

    /// The address that people type, if somebody configured it.
    pub fn public_url(&self) -> Option<WebAddress> {
        self.server.public_url.as_deref()?.parse().ok()
    }

    /// Where people reach a server with this configuration.
    ///
    /// # Errors
    /// As [`listen_address`](Self::listen_address).
    pub fn reach(&self) -> Result<Reach, ConfigError> {
        Ok(Reach::new(ReachOptions {
            public_url: self.public_url(),
            listen: self.listen_address()?,
            tls: self.tls.enabled,
            behind_proxy: self.server.behind_proxy,
            pair_addresses: self.pair.addresses.clone(),
        }))
    }
}

fn check_calls(config: &Config, origins: &Origins) -> Result<(), ConfigError> {
    let is_usable = |text: &str| text.parse::<SocketAddr>().is_ok_and(|address| address.port() >= MEDIA_PORT_MIN);
    if let Some(text) = config.calls.listen.as_deref().filter(|text| !text.is_empty() && !is_usable(text)) {
        let problem = format!(
            "\"{text}\" is not an IP address with a port from {MEDIA_PORT_MIN}; browsers send no media to a lower one"
        );
        return Err(origins.error("calls.listen", problem, "write it as 0.0.0.0:8447"));
    }
    if let Some(text) = config.calls.addresses.iter().find(|text| parse_address(text, MEDIA_PORT_MIN).is_none()) {
        let problem = format!("\"{text}\" is not an IP address, or has a port below {MEDIA_PORT_MIN}");
        return Err(origins.error("calls.addresses", problem, "write it as 192.0.2.10 or 192.0.2.10:8443"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::load::{FlagSettings, Sources, load};
    use super::*;

    fn with(change: impl FnOnce(&mut Config)) -> Result<(), String> {
        let mut config = Config::default();
        change(&mut config);
        check(&config, &Origins::default()).map_err(|error| error.to_string())
    }

    #[test]
    fn plain_http_is_for_loopback_or_a_proxy() {
        let flags = |listen: &str, behind_proxy| Sources {
            flags: FlagSettings { listen: Some(listen.to_owned()), no_tls: true, behind_proxy, public_url: None },
            ..Sources::default()
        };
        let error = load(&flags("0.0.0.0:80", false)).unwrap_err().to_string();
        assert!(error.contains("passwords in the clear") && error.contains("--behind-proxy"), "{error}");
        assert!(!load(&flags("0.0.0.0:80", true)).unwrap().config.tls.enabled);
        load(&flags("127.0.0.1:80", false)).unwrap();
        load(&flags("[::1]:80", false)).unwrap();
        load(&flags("localhost:80", false)).unwrap_err();
    }

    #[test]
    fn bad_values_are_refused_with_what_is_allowed() {
        with(|_| {}).unwrap();
        let bad = |change: fn(&mut Config)| with(change).unwrap_err();
        assert!(bad(|config| config.server.listen = "8443".to_owned()).contains("0.0.0.0:8443"));
        assert!(bad(|config| config.auth.password_chars_min = 4).contains("allowed are 10 to 256"));
        assert!(bad(|config| config.limits.connections_max = 0).contains("limits.connections_max"));
        assert!(bad(|config| config.logging.level = "loud=very".to_owned()).contains("logging.level"));
        assert!(bad(|config| config.server.trusted_proxies = vec!["proxy".to_owned()]).contains("not an IP address"));
        assert!(bad(|config| config.tls.names = vec!["https://x".to_owned()]).contains("without https://"));
        for url in ["", "https://", "https://a b", "https://a:0", "https://a:99999", "https://a/b", "ftp://a"] {
            let mut config = Config::default();
            config.server.public_url = Some(url.to_owned());
            check(&config, &Origins::default()).unwrap_err();
        }
        for url in [
            "https://chat.lan",
            "https://Chat.lan:443/",
            "chat.lan",
            "https://10.0.0.1:8443",
            "https://[::1]:8443",
            "http://a",
        ] {
            let mut config = Config::default();
            config.server.public_url = Some(url.to_owned());
            check(&config, &Origins::default()).unwrap();
        }
    }

    #[test]
    fn a_range_error_names_the_line() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("c.toml");
        std::fs::write(&path, "[server]\n[auth]\n# few\nlogin_account_burst = 0\n").unwrap();
        let error = load(&Sources { named_file: Some(&path), ..Sources::default() }).unwrap_err();
        assert_eq!(error.source, ConfigSource::File { path: path.display().to_string(), line: 4 });
    }

    #[test]
    fn links_follow_the_addresses() {
        let mut config = Config::default();
        assert_eq!(config.public_url(), None);
        config.server.listen = "10.0.0.7:80".to_owned();
        config.tls.enabled = false;
        assert_eq!(config.reach().unwrap().for_people(None).to_string(), "http://10.0.0.7");
        config.server.public_url = Some("https://[FD00::1]:8443/".to_owned());
        assert_eq!(config.reach().unwrap().for_people(None).to_string(), "https://[fd00::1]:8443");
    }
}
