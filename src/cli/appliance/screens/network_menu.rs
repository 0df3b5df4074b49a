//! The Network menu: the present settings, and changes to the address, the port and the virtual IP address of a pair.

use super::answers::NetworkAnswers;
use super::ask::{Asked, Ui, stay};
use super::checks::{self, Network};
use super::machine::{Machine, Values};
use super::network::NetworkDraft;
use super::page::Page;

/// Shows the menu until the person goes back.
pub(super) fn menu(ui: &mut Ui, machine: &Machine<'_>, is_paired: bool) -> Asked<()> {
    loop {
        ui.show_busy(ui.t("Network", "网络"))?;
        let network = machine.values(ui, "network --show", "").unwrap_or_default();
        let server = machine.values(ui, "server show", "").unwrap_or_default();
        let page = overview(ui, &network, &server)
            .choice(ui.t("Back", "返回"))
            .choice(ui.t("Change the card, VLAN or address", "更改网卡、VLAN 或地址"))
            .choice(ui.t("Change the HTTPS port", "更改 HTTPS 端口"))
            .choice(ui.t("Set the virtual IP address of a pair", "设置双机的虚拟 IP 地址"));
        stay(match ui.choose(&page, 0)? {
            0 => return Ok(()),
            1 => change_address(ui, machine, &network),
            2 => change_port(ui, machine, server.get("port")),
            _ => change_virtual_ip(ui, machine, server.get("virtual_ip"), is_paired),
        })?;
    }
}

fn overview(ui: &Ui, network: &Values, server: &Values) -> Page {
    let text = |name: &str| network.get(name).to_owned();
    let stored = NetworkAnswers {
        interface: text("interface"),
        bond: text("bond"),
        vlan: text("vlan"),
        fixed: (network.get("network") == "static").then(|| ["address", "gateway", "dns"].map(text)),
    };
    let address = if network.get("network").is_empty() { String::new() } else { stored.address_text(ui.language()) };
    [
        (ui.t("Card", "网卡"), stored.link_text()),
        (ui.t("Address", "地址"), address),
        (ui.t("In use now", "当前使用"), text("current")),
        (ui.t("HTTPS port", "HTTPS 端口"), server.get("port").to_owned()),
        (ui.t("Virtual IP", "虚拟 IP"), server.get("virtual_ip").to_owned()),
    ]
    .iter()
    .filter(|(_, value)| !value.is_empty())
    .fold(Page::new(ui.t("Network", "网络")), |page, (name, value)| page.fact(name, value))
}

fn change_address(ui: &mut Ui, machine: &Machine<'_>, settings: &Values) -> Asked<()> {
    let answers = NetworkDraft::of_settings(settings).ask(ui, "")?;
    let title = ui.t("Network", "网络");
    ui.show_busy(title)?;
    let text = ui.t(
        "The network was changed. The first page shows the new address within a minute.",
        "网络设置已更改。一分钟内，首页会显示新的地址。",
    );
    let changed = machine.run_step(ui, "network", &answers.lines());
    ui.tell_result(Page::new(title), changed.map(|_| text.to_owned()))
}

fn change_port(ui: &mut Ui, machine: &Machine<'_>, present: &str) -> Asked<()> {
    let (title, language) = (ui.t("HTTPS port", "HTTPS 端口"), ui.language());
    let page = Page::new(title).say(ui.t(
        "With port 443, the address needs no port number. The server restarts, and the old address stops working.",
        "使用端口 443 时，地址中无需写端口号。服务器会重启，原来的地址将无法使用。",
    ));
    let port = ui.ask_value(&page, ui.t("Port:", "端口："), present, &|text| checks::port(text, language))?;
    if port == present {
        return Ok(());
    }
    ui.show_busy(title)?;
    let text = ui.t(
        "The port was changed. If the console's Settings page has a public URL, change its port too.",
        "端口已更改。如果控制台的“设置”页面填写了“供大家使用的地址”，请同时更改其中的端口。",
    );
    let changed = machine.run_step(ui, "server port", &format!("port={port}\n"));
    ui.tell_result(Page::new(title), changed.map(|_| text.to_owned()))
}

fn change_virtual_ip(ui: &mut Ui, machine: &Machine<'_>, present: &str, is_paired: bool) -> Asked<()> {
    let (title, language) = (ui.t("Virtual IP address", "虚拟 IP 地址"), ui.language());
    // Two machines that are not a pair yet would both take the address.
    if !is_paired && present.is_empty() {
        let text = ui.t(
            "Make the pair first: this is not a data node of a running pair.",
            "请先组成双机，并确认服务器正在运行。",
        );
        return ui.tell_result(Page::new(title), Err(text.to_owned()));
    }
    let page = Page::new(title).say(ui.t(
        "An unused address that follows the active node. Set the same one on both machines. The server restarts.",
        "一个未被占用的地址，始终跟随主节点。请在两台机器上设置同一个地址。服务器会重启。",
    ));
    let label = ui.t("Address such as 192.168.1.100/24, or nothing:", "地址，例如 192.168.1.100/24；可以留空：");
    let check = |text: &str| match text.trim() {
        "" => Ok(String::new()),
        text => Network::read(text, language).map(|network| format!("{}/{}", network.address, network.bits)),
    };
    let address = ui.ask_value(&page, label, present, &check)?;
    if address == present {
        return Ok(());
    }
    ui.show_busy(title)?;
    let changed = machine.run_step(ui, "server virtual-ip", &format!("virtual_ip={address}\n"));
    let text = ui.t("Saved. Do the same on the other machine.", "已保存。请在另一台机器上做同样的设置。");
    ui.tell_result(Page::new(title), changed.map(|_| text.to_owned()))
}
