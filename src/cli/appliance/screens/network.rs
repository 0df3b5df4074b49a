//! The questions about the network: which card, DHCP or an address of its own, gateway, name servers.

use std::path::Path;

use super::answers::NetworkAnswers;
use super::ask::{Asked, Field, Stop, Ui};
use super::checks::{self, Network};
use super::page::Page;

/// Asks one question after the other. Back leads to the one before, and from the first one out. `path` has the questions so far: it is
/// kept, so that whoever comes back from a later page stands before the last one.
pub(super) fn walk<S: Copy>(
    path: &mut Vec<S>,
    first: S,
    mut ask: impl FnMut(S, usize) -> Asked<Option<S>>,
) -> Asked<()> {
    if path.is_empty() {
        path.push(first);
    }
    while let Some(question) = path.last().copied() {
        match ask(question, path.len()) {
            Ok(Some(next)) => path.push(next),
            Ok(None) => return Ok(()),
            Err(Stop::Back) => drop(path.pop()),
            Err(stop) => return Err(stop),
        }
    }
    Err(Stop::Back)
}

#[derive(Clone, Copy, Debug)]
enum Question {
    Card,
    Kind,
    Address,
    Gateway,
    Names,
}

/// What was typed so far.
#[derive(Debug, Default)]
pub(super) struct NetworkDraft {
    cards: Vec<String>,
    card: usize,
    is_fixed: bool,
    texts: [String; 3],
    path: Vec<Question>,
}

impl NetworkDraft {
    /// With the network cards of this machine.
    pub(super) fn new() -> Self {
        Self { cards: cards(Path::new("/sys/class/net")), ..Self::default() }
    }

    /// Asks them all.
    pub(super) fn ask(&mut self, ui: &mut Ui, place: &str) -> Asked<NetworkAnswers> {
        let first = if self.cards.len() > 1 { Question::Card } else { Question::Kind };
        let mut path = std::mem::take(&mut self.path);
        let asked = walk(&mut path, first, |question, _| self.one(ui, place, question));
        self.path = path;
        asked?;
        let interface = self.cards.get(self.card).cloned().unwrap_or_default();
        Ok(NetworkAnswers { interface, fixed: self.is_fixed.then(|| self.tidy(ui)) })
    }

    /// The texts as programs read them.
    fn tidy(&self, ui: &Ui) -> [String; 3] {
        let language = ui.language();
        let [address, gateway, names] = &self.texts;
        let Ok(network) = Network::read(address, language) else { return self.texts.clone() };
        let gateway = checks::gateway(gateway, network, language).ok().flatten();
        let names = checks::name_servers(names, language).unwrap_or_default();
        let names: Vec<String> = names.iter().map(ToString::to_string).collect();
        [
            format!("{}/{}", network.address, network.bits),
            gateway.map(|gateway| gateway.to_string()).unwrap_or_default(),
            names.join(","),
        ]
    }

    fn one(&mut self, ui: &mut Ui, place: &str, question: Question) -> Asked<Option<Question>> {
        let mut page = Page::new(ui.t("Network", "网络"));
        page.place = place.to_owned();
        match question {
            Question::Card => {
                page = page.say(ui.t("Which network card leads to your colleagues?", "哪块网卡连接同事所在的网络？"));
                for card in &self.cards {
                    let has_cable = std::fs::read_to_string(format!("/sys/class/net/{card}/carrier"))
                        .is_ok_and(|one| one.trim() == "1");
                    let cable = if has_cable {
                        ui.t("cable plugged in", "已插网线")
                    } else {
                        ui.t("no cable", "未插网线")
                    };
                    page = page.choice(format!("{card}  {cable}"));
                }
                self.card = ui.choose(&page, self.card)?;
                Ok(Some(Question::Kind))
            }
            Question::Kind => {
                let text = ui.t(
                    "Colleagues type the address of this machine, so it should stay the same: give it a fixed one, or have your DHCP \
                     server reserve one.",
                    "同事要输入本机的地址，因此地址最好保持不变：请设置固定地址，或在 DHCP 服务器上为本机保留地址。",
                );
                page = page
                    .say(text)
                    .choice(ui.t("Automatic (DHCP)", "自动获取（DHCP）"))
                    .choice(ui.t("A fixed address", "固定地址"));
                self.is_fixed = ui.choose(&page, usize::from(self.is_fixed))? == 1;
                Ok(self.is_fixed.then_some(Question::Address))
            }
            Question::Address => self.text(ui, &page, question).map(|()| Some(Question::Gateway)),
            Question::Gateway => self.text(ui, &page, question).map(|()| Some(Question::Names)),
            Question::Names => self.text(ui, &page, question).map(|()| None),
        }
    }

    fn text(&mut self, ui: &mut Ui, page: &Page, question: Question) -> Asked<()> {
        let language = ui.language();
        let [address, gateway, names] = &mut self.texts;
        let network = Network::read(address, language);
        let reach = |text: &str| {
            let network = network.clone()?;
            let gateway = checks::gateway(text, network, language)?;
            let none =
                language.t("None: the machine talks only to its own network.", "不设置网关：本机只能与所在网络通信。");
            Ok(gateway.map_or_else(|| none.to_owned(), |gateway| gateway.to_string()))
        };
        let read = |text: &str| {
            let network = Network::read(text, language)?;
            Ok(format!("{}/{}", network.address, network.bits))
        };
        let servers = |text: &str| {
            let servers = checks::name_servers(text, language)?;
            let none = language.t("None: addresses are typed as numbers.", "不设置 DNS：只能使用数字地址。");
            let all: Vec<String> = servers.iter().map(ToString::to_string).collect();
            Ok(if all.is_empty() { none.to_owned() } else { all.join(", ") })
        };
        let (label, text, check): (&str, &mut String, super::ask::Check<'_>) = match question {
            Question::Gateway => (ui.t("Gateway, or nothing:", "网关，可以留空："), gateway, &reach),
            Question::Names => (ui.t("DNS servers, or nothing:", "DNS 服务器，可以留空："), names, &servers),
            _ => (
                ui.t(
                    "Address and length of the network, such as 192.168.1.10/24:",
                    "地址和网络位数，例如 192.168.1.10/24：",
                ),
                address,
                &read,
            ),
        };
        ui.ask(page, &mut Field { label, text, is_secret: false, check })
    }
}

/// The cards that are hardware, in the order of their names.
fn cards(folder: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let cards = entries.filter(|entry| entry.path().join("device").exists());
    let mut names: Vec<String> = cards.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    names
}
