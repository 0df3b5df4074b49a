//! Names, times and the details of messages as plain text, in the organisation's language and time zone.

use holdfast_api::ApiError;
use holdfast_archive::model::{Mark, Message, Removed};
use holdfast_core::chat::buttons::MessageActions;
use holdfast_core::chat::polls::Poll;
use holdfast_core::chat::senders;
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::view::{View, ViewExt as _};
use holdfast_core::{erasure, rows};
use jiff::tz::TimeZone;

pub(super) struct Wording<'a> {
    view: &'a dyn View,
    zone: TimeZone,
    is_chinese: bool,
}

impl<'a> Wording<'a> {
    pub(super) fn new(view: &'a dyn View) -> Result<Self, ApiError> {
        let settings = view.row::<rows::Settings>(Key::Settings)?.unwrap_or_default();
        let zone = TimeZone::get(&settings.time_zone).unwrap_or(TimeZone::UTC);
        Ok(Self { view, zone, is_chinese: settings.default_locale == "zh-CN" })
    }

    pub(super) const fn label(&self, english: &'static str, chinese: &'static str) -> &'static str {
        if self.is_chinese { chinese } else { english }
    }

    pub(super) fn time(&self, ms: u64) -> String {
        let at = i64::try_from(ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
        at.map_or_else(
            || ms.to_string(),
            |at| at.to_zoned(self.zone.clone()).strftime("%Y-%m-%d %H:%M:%S %:z").to_string(),
        )
    }

    /// Includes the username, because display names are not unique.
    pub(super) fn person(&self, id: &str) -> Result<String, ApiError> {
        let id = UserId(id.parse().unwrap_or(0));
        Ok(match erasure::identified(self.view, id)? {
            Some(user) => format!("{} ({})", user.display_name, user.username),
            None if id.0 == 0 => self.label("the server", "服务器").to_owned(),
            None => format!("{} (#{id})", senders::name(self.view, id)?),
        })
    }

    pub(super) fn people(&self, ids: impl IntoIterator<Item = impl ToString>) -> Result<String, ApiError> {
        Ok(ids.into_iter().map(|id| self.person(&id.to_string())).collect::<Result<Vec<_>, _>>()?.join(", "))
    }

    pub(super) fn channel(&self, row: &rows::Channel) -> Result<String, ApiError> {
        if row.direct.is_empty() { Ok(format!("#{}", row.name)) } else { self.people(&row.direct) }
    }

    fn mark(&self, mark: &Mark) -> Result<String, ApiError> {
        Ok(format!("{}, {}", self.person(&mark.person)?, self.time(mark.at_ms)))
    }

    fn removal(&self, removed: &Removed) -> Result<String, ApiError> {
        let cause = match removed.cause.as_str() {
            "edited" => self.label("changed", "已修改"),
            "expired" => self.label("expired", "已过期"),
            _ => self.label("deleted", "已删除"),
        };
        Ok(format!("{cause}: {}, {}", self.person(&removed.by)?, self.time(removed.at_ms)))
    }

    /// What a message has beside its text, edit history and files, each with a label.
    pub(super) fn details(&self, message: &Message) -> Result<Vec<(&'static str, String)>, ApiError> {
        let mut lines = Vec::new();
        let mut add = |english, chinese, text: Option<String>| {
            lines.extend(text.map(|text| (self.label(english, chinese), text)))
        };
        let mark = |mark: &Option<Mark>| mark.as_ref().map(|mark| self.mark(mark)).transpose();
        add("Preserved", "已留存", message.removed.as_ref().map(|removed| self.removal(removed)).transpose()?);
        add("Deleted", "删除时间", (message.deleted_ms > 0).then(|| self.time(message.deleted_ms)));
        add("Edited", "编辑时间", (message.edited_ms > 0).then(|| self.time(message.edited_ms)));
        add("Reply to", "回复", message.thread.as_ref().map(|id| format!("#{id}")));
        add("Quotes", "引用", message.quote.as_ref().map(|id| format!("#{id}")));
        add("Forwarded from", "转发自", mark(&message.forwarded)?);
        add("Pinned by", "置顶者", mark(&message.pin)?);
        add("Automatic", "自动消息", message.automatic.as_ref().map(|label| format!("{} {}", label.kind, label.model)));
        for entry in &message.transcript {
            let (sender, time) = (self.person(&entry.sender)?, self.time(entry.created_ms));
            add("Forwarded message", "转发的消息", Some(format!("{sender}, {time}: {}", entry.text)));
        }
        let (poll, actions) = (Poll::from_data(&message.data), MessageActions::from_data(&message.data));
        add("Data", "数据", (poll.is_none() && !message.data.is_empty()).then(|| message.data.clone()));
        let options = poll.map(|poll| poll.options).unwrap_or_default();
        for (at, option) in options.iter().enumerate() {
            let count = message.vote_counts.get(at).map(|count| format!(" ({count})")).unwrap_or_default();
            add("Poll option", "投票选项", Some(format!("{}. {option}{count}", at + 1)));
        }
        for vote in &message.votes {
            let chosen: Vec<_> = vote
                .options
                .iter()
                .map(|at| format!("{}. {}", at + 1, options.get(*at as usize).map_or("", String::as_str)))
                .collect();
            add("Vote", "投票", Some(format!("{}: {}{}", self.person(&vote.person)?, chosen.join(", "), vote.note)));
        }
        for button in actions.iter().flat_map(|actions| &actions.buttons) {
            add("Button", "按钮", Some(format!("{} ({})", button.label, button.id)));
        }
        for press in &message.presses {
            let (person, time, values) =
                (self.person(&press.person)?, self.time(press.at_ms), serde_json::json!(press.values));
            add("Pressed by", "点击者", Some(format!("{person}, {time}: {} {values}", press.button)));
        }
        for reaction in &message.reactions {
            add("Reaction", "表情回应", Some(format!("{} {}", reaction.emoji, self.people(&reaction.people)?)));
        }
        for confirmation in message.confirmations.iter().flatten() {
            add("Confirmed by", "确认者", Some(self.mark(confirmation)?));
        }
        Ok(lines)
    }
}
