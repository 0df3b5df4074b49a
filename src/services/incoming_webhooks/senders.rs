//! Which kind of program posts, as far as that decides what happens above the rate limit. Known without parsing the body.

use memchr::memmem;

/// A kind of sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sender {
    /// Alertmanager, which repeats a notification within seconds after a 5xx status, but not after 429.
    Alertmanager,
    /// Grafana, Uptime Kuma or Apprise, which cannot be relied on to repeat a notification.
    Monitor,
    /// Any other program.
    Other,
}

impl Sender {
    /// The sender of a post with this `User-Agent` and this start of its body.
    pub fn of(user_agent: &str, start: &[u8]) -> Self {
        match user_agent.split('/').next().unwrap_or_default() {
            "Alertmanager" => Self::Alertmanager,
            "Grafana" | "Uptime-Kuma" | "Apprise" => Self::Monitor,
            _ if is_alert_group(start) => Self::Alertmanager,
            _ => Self::Other,
        }
    }
}

/// Whether a body that starts like this is a group of alerts.
pub fn is_alert_group(start: &[u8]) -> bool {
    memmem::find(start, b"\"alerts\":").is_some()
}
