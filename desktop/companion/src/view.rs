//! The companion's state, and how the tray and the pop-ups show it.

use crate::client::Failure;
use crate::events::{Access, Notification, Status};
use crate::icon::Icon;
use crate::inbox::Inbox;
use crate::link::PairingLink;
use crate::shell::{Action, Item, Popup, Tray};
use crate::store::{Settings, Switch};
use crate::texts::Language;

const MENU_CONVERSATIONS_MAX: usize = 10;
const LABEL_CHARS_MAX: usize = 40;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Connection {
    Unpaired,
    /// With the cause, if it is more than a server that does not answer.
    Down(Option<Failure>),
    /// With the node's address.
    Up(String),
}

pub(crate) struct State {
    pub(crate) language: Language,
    pub(crate) settings: Settings,
    pub(crate) connection: Connection,
    pub(crate) status: Status,
    pub(crate) inbox: Inbox,
    pub(crate) is_locked: bool,
    /// The user may have signed out.
    pub(crate) is_in_doubt: bool,
    /// The pairing link that the user is asked about, and the number of that question.
    pub(crate) question: Option<(PairingLink, u64)>,
}

/// One line without control characters, which menus and pop-ups would interpret.
fn plain(text: &str) -> String {
    let is_special = |it: char| it.is_control() || matches!(it, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    text.replace(is_special, " ")
}

fn label(text: &str) -> String {
    let text = plain(text);
    text.char_indices().nth(LABEL_CHARS_MAX).map_or_else(|| text.clone(), |(end, _)| format!("{}…", &text[..end]))
}

impl State {
    pub(crate) fn is_quiet(&self) -> bool {
        self.status.quiet || self.settings.is_on(Switch::DoNotDisturb)
    }

    pub(crate) fn hides_text(&self) -> bool {
        self.is_locked
            || self.is_in_doubt
            || self.status.access != Access::Full
            || self.settings.is_on(Switch::HideText)
    }

    fn name(&self) -> String {
        if self.status.organisation.is_empty() { self.language.product() } else { label(&self.status.organisation) }
    }

    pub(crate) fn message(&self, item: &Notification) -> Popup {
        let (title, text) = if self.hides_text() {
            (self.name(), self.language.say("New message", "新消息"))
        } else {
            (plain(&item.title), plain(&item.text))
        };
        let (key, click) = (format!("conversation-{}", item.conversation), Some(Action::Open(item.link.clone())));
        Popup { key, title, text, click, buttons: Vec::new() }
    }

    /// It opens the newest of `items`, which are the oldest first.
    pub(crate) fn summary(&self, items: &[Notification]) -> Popup {
        let count = items.len();
        let text = self.language.say(format!("{count} messages are waiting"), format!("有 {count} 条消息待查看"));
        let click = items.last().map(|item| Action::Open(item.link.clone()));
        Popup { key: "summary".into(), title: self.name(), text, click, buttons: Vec::new() }
    }

    /// The pop-ups that stay until they are answered.
    pub(crate) fn prompts(&self) -> Vec<Popup> {
        let language = self.language;
        let rings = self.inbox.rings.values().filter(|_| !self.is_quiet()).map(|(ring, _)| {
            let (title, text) = if self.hides_text() {
                (self.name(), language.say("Incoming call", "来电"))
            } else {
                (plain(&ring.title), plain(&ring.text))
            };
            // Nobody opens the microphone of a locked computer.
            let answer = (!self.is_locked).then(|| (language.say("Answer", "接听"), Action::Answer(ring.id.clone())));
            let buttons =
                answer.into_iter().chain([(language.say("Decline", "拒绝"), Action::Decline(ring.id.clone()))]);
            let click = Some(Action::Open(format!("/c/{}", ring.channel_id)));
            Popup { key: format!("ring-{}", ring.id), title, text, click, buttons: buttons.collect() }
        });
        rings
            .chain(self.question.iter().filter(|_| !self.is_locked).map(|(link, number)| self.ask(link, *number)))
            .collect()
    }

    fn ask(&self, link: &PairingLink, number: u64) -> Popup {
        let (language, PairingLink { origin, server, .. }) = (self.language, link);
        let mut lines = vec![origin.clone()];
        lines.extend((server != origin).then(|| language.say(format!("Through {server}"), format!("经由 {server}"))));
        lines.push(language.say("Pair only if you just asked for it there.", "仅当您刚在该页面发起配对时才可同意。"));
        if self.connection != Connection::Unpaired {
            lines.push(language.say("This replaces the current pairing.", "这将替换当前的配对。"));
        }
        if server.starts_with("http://") {
            lines.push(language.say("The connection is not encrypted.", "该连接未加密。"));
        }
        lines.extend(link.fingerprint().map(|print| format!("CA (SHA-256):\n{}\n{}", &print[..48], &print[48..])));
        let buttons = vec![
            (language.say("Pair", "配对"), Action::Accept(number)),
            (language.say("Cancel", "取消"), Action::Reject),
        ];
        let title = language.say("Pair with this server?", "与此服务器配对？");
        Popup { key: format!("question-{number}"), title, text: lines.join("\n"), click: None, buttons }
    }

    fn unread(&self) -> usize {
        self.inbox.unread_conversations.max(self.inbox.conversations().len())
    }

    fn icon_and_status(&self) -> (Icon, String) {
        let (language, unread) = (self.language, self.unread());
        let offline = match self.connection {
            Connection::Unpaired => language.say("Not paired", "未配对"),
            Connection::Down(Some(failure)) => language.failure(failure).0,
            Connection::Up(_) if self.status.access == Access::Paused => {
                language.say("Paused: sign in to the chat", "已暂停：请登录聊天页面")
            }
            Connection::Up(_) if !self.inbox.is_listing() => String::new(),
            _ => language.say("Offline: connecting…", "离线：正在连接…"),
        };
        let (icon, status) = match unread {
            _ if !offline.is_empty() => return (Icon::Offline, offline),
            _ if self.status.quiet => (Icon::Quiet, language.say("Quiet hours", "免打扰时段")),
            _ if self.is_quiet() => (Icon::Quiet, language.say("Do not disturb is on", "已开启请勿打扰")),
            0 => (Icon::Connected, language.say("Connected", "已连接")),
            _ => {
                let english = format!("{unread} unread conversation{}", if unread == 1 { "" } else { "s" });
                let icon = if self.inbox.has_personal() { Icon::Attention } else { Icon::Unread };
                (icon, language.say(english, format!("{unread} 个对话有未读消息")))
            }
        };
        let hint = language.say(" (sign in to see texts)", "（登录后显示内容）");
        (icon, if self.status.access == Access::NoText { status + &hint } else { status })
    }

    pub(crate) fn tray(&self) -> Tray {
        let ((icon, status), language) = (self.icon_and_status(), self.language);
        let mut menu = vec![Item::Label(status.clone())];
        // Not every desktop shows a pop-up's buttons.
        for Popup { key, title, text, buttons, .. } in self.prompts() {
            let heading = if key.starts_with("ring") { vec![label(&text)] } else { vec![title, text] };
            menu.push(Item::Separator);
            menu.extend(heading.iter().flat_map(|text| text.lines()).map(|line| Item::Label(line.to_owned())));
            menu.extend(buttons.into_iter().map(|(label, action)| Item::Button(label, action)));
        }
        menu.push(Item::Separator);
        for (newest, count) in self.inbox.conversations().into_iter().take(MENU_CONVERSATIONS_MAX) {
            let title = label(&self.message(newest).title);
            menu.push(Item::Button(format!("{title} ({count})"), Action::Open(newest.link.clone())));
        }
        if self.connection != Connection::Unpaired {
            menu.push(Item::Button(language.say("Open Holdfast", "打开磐信"), Action::Open("/".into())));
            menu.push(Item::Button(language.say("Take a screenshot", "截图"), Action::Screenshot));
        }
        menu.extend([Item::Button(language.say("Pair…", "配对…"), Action::Pair), Item::Separator]);
        let switches = [
            (Switch::DoNotDisturb, "Do not disturb", "请勿打扰"),
            (Switch::HideText, "Hide senders and texts", "隐藏发送人和内容"),
            (Switch::Sound, "Sound for messages", "消息提示音"),
            (Switch::Autostart, "Start at login", "开机启动"),
        ];
        menu.extend(switches.map(|(switch, english, chinese)| {
            Item::Check(language.say(english, chinese), Action::Toggle(switch), self.settings.is_on(switch))
        }));
        menu.extend([Item::Separator, Item::Button(language.say("Quit", "退出"), Action::Quit)]);
        let newest = self.inbox.conversations().first().map_or_else(|| "/".into(), |(newest, _)| newest.link.clone());
        Tray { icon, title: self.name(), status, click: Action::Open(newest), menu }
    }
}
