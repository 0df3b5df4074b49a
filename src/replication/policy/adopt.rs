//! Writes stored policies into a data directory's `holdfast.toml` and `tls/`, for its next start. Must never leave a configuration
//! that does not load, nor change another setting.

use std::io;
use std::path::Path;

use data_encoding::BASE64;
use holdfast_base::config::{FlagSettings, Sources, load};
use holdfast_base::ops::durable_file::{remove_durably, write_private};
use holdfast_core::failover::Member;
use serde_json::Value;

use super::settings::{DEFAULTS, Settings, policy_of};
use super::{Certificate, INSTALLED, Policies, installed_certificate};

const CONFIG: &str = "holdfast.toml";

/// Gives the node with this data directory the policy settings of another node, and its installed certificate if it has one. Returns
/// what has changed. A certificate that is replaced stays as `tls/replaced.pem`.
///
/// # Errors
/// No policy of that node is stored, or a file cannot be changed.
pub fn adopt_policy(data: &Path, node: Member) -> io::Result<Vec<String>> {
    let unknown = || io::Error::other(format!("no policy of node {node} is stored in {}", data.display()));
    let policy = Policies::read(data).nodes.remove(&node).ok_or_else(unknown)?;
    let mut changed = write_settings(data, &policy.settings)?;
    if let Some(certificate) = policy.certificate.filter(|new| installed_certificate(data).as_ref() != Some(new)) {
        if data.join(INSTALLED).exists() {
            write_private(&data.join("tls/replaced.pem"), &std::fs::read(data.join(INSTALLED))?)?;
        }
        install(data, &certificate)?;
        changed.push(INSTALLED.to_owned());
    }
    Ok(changed)
}

/// Completes a restored directory with what any node had configured, and returns notes for the admin. Where nodes disagree, the member
/// with the lowest number wins, and the restored server names the difference.
///
/// # Errors
/// When the certificate cannot be written.
pub fn restore_policy(data: &Path) -> io::Result<Vec<String>> {
    let (policies, mut notes) = (Policies::read(data), Vec::new());
    let mut nodes: Vec<_> = policies.nodes.iter().collect();
    nodes.sort_by_key(|(node, _)| !policies.members.contains(node));
    let configured = |(name, default): (String, Value)| {
        let value =
            nodes.iter().find_map(|(_, policy)| policy.settings.get(&name).filter(|value| **value != default))?;
        Some((name, value.clone()))
    };
    match write_settings(data, &DEFAULTS.clone().into_iter().filter_map(configured).collect()) {
        Ok(changed) if changed.is_empty() => {}
        Ok(changed) => notes.push(format!("Policy settings were added to {CONFIG}: {}.", changed.join(", "))),
        Err(error) => notes.push(format!("The policy settings were not restored: {error}.")),
    }
    let installed = nodes.iter().find_map(|(node, policy)| Some((node, policy.certificate.as_ref()?)));
    if let Some((node, certificate)) = installed.filter(|_| !data.join(INSTALLED).exists()) {
        install(data, certificate)?;
        notes.push(format!("The certificate of node {node} was restored."));
    }
    Ok(notes)
}

fn install(data: &Path, certificate: &Certificate) -> io::Result<()> {
    write_private(&data.join(INSTALLED), &BASE64.decode(certificate.file.as_bytes()).map_err(io::Error::other)?)
}

fn read_settings(path: &Path) -> io::Result<Settings> {
    // The file may be valid only together with this flag.
    let flags = FlagSettings { behind_proxy: true, ..FlagSettings::default() };
    let loaded = load(&Sources { default_file: Some(path), flags, ..Sources::default() });
    Ok(policy_of(&loaded.map_err(|error| io::Error::other(error.to_string()))?.config))
}

/// Sets those of the settings that this version has, and returns the changes.
fn write_settings(data: &Path, wanted: &Settings) -> io::Result<Vec<String>> {
    if wanted.is_empty() {
        return Ok(Vec::new());
    }
    let (path, draft) = (data.join(CONFIG), data.join("tls/.holdfast.toml.new"));
    let mut expected = read_settings(&path)?;
    let mut text = if path.exists() { std::fs::read_to_string(&path)? } else { String::new() };
    let mut changed = Vec::new();
    for (name, value) in &mut expected {
        let Some(new) = wanted.get(name).filter(|new| **new != *value) else { continue };
        value.clone_from(new);
        text = with_setting(&text, name, new);
        changed.push(if new.is_null() { format!("{name} unset") } else { format!("{name} = {new}") });
    }
    if changed.is_empty() {
        return Ok(changed);
    }
    write_private(&draft, text.as_bytes())?;
    let is_correct = read_settings(&draft).is_ok_and(|found| found == expected);
    remove_durably(&draft)?;
    if !is_correct {
        return Err(io::Error::other(format!("{CONFIG} cannot be edited automatically; set {}", changed.join(", "))));
    }
    write_private(&path, text.as_bytes()).map(|()| changed)
}

/// Edits by lines, which keeps the admin's comments. JSON's numbers, booleans and strings are valid TOML.
fn with_setting(text: &str, name: &str, value: &Value) -> String {
    let (section, key) = name.split_once('.').unwrap_or_default();
    let header = format!("[{section}]");
    let mut lines: Vec<String> = text.trim_start_matches('\u{feff}').lines().map(str::to_owned).collect();
    let found = lines.iter().position(|line| line.replace(' ', "").starts_with(&header));
    let first = found.unwrap_or(lines.len()) + 1;
    lines.extend(found.is_none().then_some(header));
    let mut body = lines.iter().skip(first).take_while(|line| !line.trim_start().starts_with('['));
    let old = body.position(|line| line.split_once('=').is_some_and(|(left, _)| left.trim() == key));
    let range = old.map_or(first..first, |old| first + old..first + old + 1);
    lines.splice(range, (!value.is_null()).then(|| format!("{key} = {value}")));
    lines.join("\n") + "\n"
}
