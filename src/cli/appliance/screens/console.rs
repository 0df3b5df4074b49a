//! What the screen of an installed machine shows: where colleagues reach the server, how it is, and what can be done here.

use std::path::Path;

use holdfast_services::auth::setup_link::SetupLink;

use super::answers::Role;
use super::ask::{Asked, REFRESH, Stop, Ui};
use super::menus;
use super::page::Page;
use super::server::{Link, Server, State};
use super::steps::Steps;
use crate::cli::CliError;

/// The machine that the pages are about.
pub(crate) struct Machine<'a> {
    /// Its data directory.
    pub(crate) data: &'a Path,
    /// What only root can do.
    pub(crate) steps: &'a Steps,
    /// A folder in memory.
    pub(crate) run: &'a Path,
}

/// Shows the state and the menus until somebody leaves with Ctrl-C.
pub(crate) fn run_console(ui: &mut Ui, machine: &Machine<'_>) -> Result<(), CliError> {
    let server = Server::new(machine.data);
    let mut selected = 0;
    loop {
        match home(ui, machine, (&server, &mut selected)) {
            Ok(()) | Err(Stop::Back) => {}
            Err(Stop::Leave) => return Ok(()),
            Err(stop) => return Err(stop.into()),
        }
    }
}

fn home(ui: &mut Ui, machine: &Machine<'_>, (server, selected): (&Server, &mut usize)) -> Asked<()> {
    let link = server.link();
    let state = server.state(ui.language());
    let waits = if state.is_err() { first_start(machine.steps) } else { None };
    let mut page = match &state {
        Ok(state) => about(ui, state, &link),
        Err(_) if waits.is_some() => {
            let text = ui.t("This machine is not ready yet.", "本机尚未就绪。");
            Page::new("Holdfast").say(text).say(waits.as_ref().map_or("", |(_, why)| why))
        }
        Err(error) => {
            let text = ui.t(
                "The server does not answer. Server log and support bundle tell more:",
                "服务器没有响应。可以查看服务器日志或导出支持包：",
            );
            Page::new("Holdfast").say(text).say(error.to_string())
        }
    };
    page.is_wide = true;
    let joins = waits.as_ref().map(|(role, _)| *role).filter(|role| matches!(role, Role::Join | Role::Witness));
    let account = if joins.is_some() {
        ui.t("Another invitation", "更换邀请")
    } else if link == Link::Done {
        ui.t("Owner's password", "重置所有者密码")
    } else {
        ui.t("Set-up link", "设置链接")
    };
    for choice in [
        ui.t("Network", "网络"),
        ui.t("Disk", "磁盘"),
        ui.t("Server log", "服务器日志"),
        ui.t("Support bundle onto a USB stick", "导出支持包到 U 盘"),
        account,
        ui.t("中文 (Chinese)", "English（英语）"),
        ui.t("Restart the machine", "重新启动"),
        ui.t("Switch the machine off", "关机"),
    ] {
        page = page.choice(choice);
    }
    let Some(chosen) = ui.choose_within(&page, selected, REFRESH)? else { return Ok(()) };
    let has_standby = state.is_ok_and(|state| state.has_standby);
    match chosen {
        0 => menus::network(ui, machine),
        1 => menus::disk(ui, server),
        2 => menus::log(ui, server),
        3 => menus::support(ui, machine.steps, server),
        4 if let Some(role) = joins => menus::invitation(ui, machine, role),
        4 if link == Link::Done => menus::password(ui, server),
        4 => menus::link(ui, server),
        5 => menus::language(ui),
        6 => menus::stop(ui, machine.steps, ("reboot", has_standby)),
        _ => menus::stop(ui, machine.steps, ("poweroff", has_standby)),
    }
}

/// The role that this machine tries to take on since its installation, and why it could not yet. `None`: it has it.
fn first_start(steps: &Steps) -> Option<(Role, String)> {
    let said = steps.run("role", &[]).ok()?;
    let (role, why) = said.split_once('\n')?;
    Some((Role::of_name(role)?, why.trim().to_owned()))
}

/// Where the server is reached, and how it is.
fn about(ui: &Ui, state: &State, link: &Link) -> Page {
    let mut page = Page::new("Holdfast 磐信");
    page.place = state.version.clone();
    if let Some((first, others)) = state.addresses.split_first() {
        page = page
            .say(ui.t("Colleagues open this address in the browser:", "同事在浏览器中打开以下地址："))
            .say(format!("  {first}"));
        if !others.is_empty() {
            page = page.say(format!("  {}{}", ui.t("also ", "也可以用 "), others.join("  ")));
        }
    }
    if let Some(fingerprint) = &state.fingerprint {
        page = page.say(ui.t("Fingerprint of its certificate (SHA-256):", "证书指纹（SHA-256）："));
        // Halves, so that both rows can be compared with what a browser shows.
        let parts: Vec<&str> = fingerprint.split(':').collect();
        page.text.extend(parts.chunks(16).map(|half| format!("  {}", half.join(":"))));
    }
    page = match link {
        Link::Open(link) => {
            let code = link.rsplit_once('#').map(|(_, token)| SetupLink::code(token)).unwrap_or_default();
            let text =
                ui.t(", or this link. Its first user becomes the owner.", "，或打开此链接。最先使用的人成为所有者。");
            page.say(format!("{}{code}{text}", ui.t("Setup code ", "设置码 "))).say(format!("  {link}"))
        }
        Link::Locked => page.say(ui.t(
            "The set-up link is locked after too many wrong tries. \"Set-up link\" below makes a new one.",
            "设置链接因多次输入错误已锁定。请选择下方的“设置链接”生成新的链接。",
        )),
        Link::Done => page,
    };
    page = page.say("");
    page.text.extend(state.sentences.iter().cloned());
    page
}
