//! The questions about the network: which card or bond, VLAN, DHCP or an address of its own, gateway, name servers.

use std::path::Path;

use super::answers::NetworkAnswers;
use super::ask::{Asked, Field, Stop, Ui, stay};
use super::checks::{self, Network};
use super::machine::Values;
use super::page::Page;

/// More cards than this are listed in two columns.
const CARDS_IN_COLUMN_MAX: usize = 10;
/// The kernel's names of the bonding modes that are offered.
const BOND_MODES: [&str; 2] = ["active-backup", "802.3ad"];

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
    BondCards,
    BondMode,
    Kind,
    Address,
    Gateway,
    Names,
}

/// What was typed so far.
#[derive(Debug, Default)]
pub(super) struct NetworkDraft {
    cards: Vec<String>,
    /// The chosen card, or those of the bond.
    chosen: Vec<String>,
    /// The bonding mode; empty: no bond.
    bond: String,
    vlan: String,
    /// The system has no step for bonds and VLANs.
    is_basic: bool,
    is_fixed: bool,
    texts: [String; 3],
    path: Vec<Question>,
}

impl NetworkDraft {
    /// With the network cards of this machine.
    pub(super) fn new() -> Self {
        Self { cards: cards(Path::new("/sys/class/net")), ..Self::default() }
    }

    /// Starts from the settings that `network --show` printed. An older system prints none.
    pub(super) fn of_settings(settings: &Values) -> Self {
        let mut draft = Self::new();
        let is_present = |card: &String| draft.cards.contains(card);
        draft.chosen = settings.get("interface").split_whitespace().map(str::to_owned).filter(is_present).collect();
        if draft.cards.len() > 1 {
            settings.get("bond").clone_into(&mut draft.bond);
        }
        settings.get("vlan").clone_into(&mut draft.vlan);
        draft.is_basic = settings.get("network").is_empty();
        draft.is_fixed = settings.get("network") == "static";
        draft.texts = ["address", "gateway", "dns"].map(|name| settings.get(name).to_owned());
        draft
    }

    /// Asks them all.
    pub(super) fn ask(&mut self, ui: &mut Ui, place: &str) -> Asked<NetworkAnswers> {
        let first = if self.cards.len() > 1 { Question::Card } else { Question::Kind };
        let mut path = std::mem::take(&mut self.path);
        let asked = walk(&mut path, first, |question, _| self.one(ui, place, question));
        self.path = path;
        asked?;
        Ok(NetworkAnswers {
            interface: if self.cards.len() > 1 { &self.chosen } else { &self.cards }.join(" "),
            bond: self.bond.clone(),
            vlan: self.vlan.clone(),
            fixed: self.is_fixed.then(|| self.tidy(ui)),
        })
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
            Question::Card => self.card(ui, page).map(Some),
            Question::BondCards => self.bond_cards(ui, &page).map(|()| Some(Question::BondMode)),
            Question::BondMode => self.bond_mode(ui, page).map(|()| Some(Question::Kind)),
            Question::Kind => self.kind(ui, &page).map(|()| self.is_fixed.then_some(Question::Address)),
            Question::Address => self.text(ui, &page, question).map(|()| Some(Question::Gateway)),
            Question::Gateway => self.text(ui, &page, question).map(|()| Some(Question::Names)),
            Question::Names => self.text(ui, &page, question).map(|()| None),
        }
    }

    fn card(&mut self, ui: &mut Ui, mut page: Page) -> Asked<Question> {
        page = page.say(ui.t("Which network card leads to your colleagues?", "哪块网卡连接同事所在的网络？"));
        page.is_wide = self.cards.len() > CARDS_IN_COLUMN_MAX;
        page.choices = self.cards.iter().map(|card| card_line(ui, card)).collect();
        if !self.is_basic {
            page = page.choice(ui.t("Several cards as a bond", "多块网卡绑定（bond）"));
        }
        let position = |wanted: &dyn Fn(&String) -> bool| self.cards.iter().position(wanted);
        let single = position(&|card| self.chosen.contains(card)).or_else(|| position(&|card| has_cable(card)));
        let first = if self.bond.is_empty() { single.unwrap_or(0) } else { self.cards.len() };
        let Some(card) = self.cards.get(ui.choose(&page, first)?) else { return Ok(Question::BondCards) };
        self.chosen = vec![card.clone()];
        self.bond.clear();
        Ok(Question::Kind)
    }

    fn bond_cards(&mut self, ui: &mut Ui, page: &Page) -> Asked<()> {
        let mut page = page.clone().say(ui.t(
            "Which cards form the bond? Enter selects or deselects a card.",
            "绑定哪些网卡？按回车选中或取消选中。",
        ));
        page.is_wide = self.cards.len() > CARDS_IN_COLUMN_MAX;
        let mut selected = if self.chosen.len() > 1 { self.cards.len() } else { 0 };
        loop {
            let mark = |card: &String| if self.chosen.contains(card) { 'x' } else { ' ' };
            page.choices = self.cards.iter().map(|card| format!("[{}] {}", mark(card), card_line(ui, card))).collect();
            page = page.choice(ui.t("Go on", "继续"));
            selected = ui.choose(&page, selected)?;
            page.notice.clear();
            match self.cards.get(selected) {
                Some(card) if self.chosen.contains(card) => self.chosen.retain(|other| other != card),
                Some(card) => self.chosen.push(card.clone()),
                None if self.chosen.len() > 1 => return Ok(()),
                None => ui.t("Select at least two cards.", "请至少选中两块网卡。").clone_into(&mut page.notice),
            }
        }
    }

    fn bond_mode(&mut self, ui: &mut Ui, page: Page) -> Asked<()> {
        let page = page
            .say(ui.t("Which bonding mode?", "使用哪种绑定模式？"))
            .choice(ui.t("Active-backup: works with any switch", "主备（active-backup）：适用于任何交换机"))
            .choice(ui.t("LACP (802.3ad): must be configured on the switch", "LACP（802.3ad）：需要在交换机上配置"));
        let first = BOND_MODES.iter().position(|mode| *mode == self.bond).unwrap_or(0);
        BOND_MODES[ui.choose(&page, first)?].clone_into(&mut self.bond);
        Ok(())
    }

    /// DHCP or a fixed address. Few networks need a VLAN, so it is a choice here and no question of its own.
    fn kind(&mut self, ui: &mut Ui, page: &Page) -> Asked<()> {
        let text = ui.t(
            "Colleagues type the address of this machine, so it should stay the same: give it a fixed one, or have your DHCP \
             server reserve one.",
            "同事要输入本机的地址，因此地址最好保持不变：请设置固定地址，或在 DHCP 服务器上为本机保留地址。",
        );
        let language = ui.language();
        loop {
            let mut kinds = page.clone().say(text);
            kinds =
                kinds.choice(ui.t("Automatic (DHCP)", "自动获取（DHCP）")).choice(ui.t("A fixed address", "固定地址"));
            if !self.is_basic {
                let vlan = if self.vlan.is_empty() { ui.t("none", "无") } else { &self.vlan };
                kinds = kinds
                    .choice(ui.t("Change the VLAN first (now: {})", "先更改 VLAN（当前：{}）").replace("{}", vlan));
            }
            let chosen = ui.choose(&kinds, usize::from(self.is_fixed))?;
            if chosen < 2 {
                self.is_fixed = chosen == 1;
                return Ok(());
            }
            let label = ui.t("VLAN ID, or nothing for an untagged port:", "VLAN ID；端口不带标签时留空：");
            let asked = ui.ask_value(page, label, &self.vlan, &|text| checks::vlan(text, language));
            stay(asked.map(|vlan| self.vlan = vlan))?;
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

fn has_cable(card: &str) -> bool {
    std::fs::read_to_string(format!("/sys/class/net/{card}/carrier")).is_ok_and(|one| one.trim() == "1")
}

fn card_line(ui: &Ui, card: &str) -> String {
    let cable =
        if has_cable(card) { ui.t("cable plugged in", "已插网线") } else { ui.t("no cable", "未插网线") };
    let mac = std::fs::read_to_string(format!("/sys/class/net/{card}/address")).unwrap_or_default();
    format!("{card}  {cable}  {}", mac.trim())
}

/// The cards that are hardware, in the order of their names.
fn cards(folder: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let cards = entries.filter(|entry| entry.path().join("device").exists());
    let mut names: Vec<String> = cards.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    names
}
