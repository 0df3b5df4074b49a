//! The Role menu: a machine that is not set up becomes a standby, a witness or a restored server; any machine can be reset.

use super::answers::Role;
use super::ask::{Asked, Ui};
use super::invitation::ask_invitation;
use super::machine::Machine;
use super::network::NetworkDraft;
use super::page::Page;
use super::{backups, checks};

/// Where the machine stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    /// It shows its setup link.
    NotSetUp,
    /// It has not assumed the role that it was given yet.
    Pending,
    /// It has data or belongs to a pair.
    InUse,
}

#[derive(Clone, Copy, Debug)]
enum Action {
    Assume(Role),
    KeepHardware,
    Reset,
}

/// `has_moved`: the disk was last used in other hardware.
pub(super) fn menu(ui: &mut Ui, machine: &Machine<'_>, stage: Stage, has_moved: bool) -> Asked<()> {
    let mut page = Page::new(ui.t("Role and reset", "角色与重置"));
    let mut actions = Vec::new();
    if stage == Stage::InUse {
        page = page.say(ui.t(
            "This machine is in use. To make it a standby, a cluster node, a witness or a restored server, reset it first.",
            "本机已在使用中。如需改作备节点、集群节点、见证节点或从备份恢复，请先重置。",
        ));
    } else {
        page = page.say(ui.t("This machine is not set up yet. What should it be?", "本机尚未设置。请选择它的角色："));
        actions.extend([Role::Join, Role::Witness, Role::Restore].map(Action::Assume));
        actions.extend((stage == Stage::Pending).then_some(Action::Assume(Role::New)));
    }
    actions.extend(has_moved.then_some(Action::KeepHardware));
    actions.push(Action::Reset);
    page = page.choice(ui.t("Back", "返回"));
    for action in &actions {
        page = page.choice(match action {
            Action::Assume(role) => role.title(ui.language()),
            Action::KeepHardware => {
                ui.t("Not a clone: the disk or machine was moved", "不是克隆：只是迁移了磁盘或机器")
            }
            Action::Reset => ui.t("Reset this machine: erase its data", "重置本机：清除本机的数据"),
        });
    }
    match ui.choose(&page, 0)?.checked_sub(1).map(|index| actions[index]) {
        None => Ok(()),
        Some(Action::Assume(role)) => assume(ui, machine, role),
        Some(Action::KeepHardware) => match machine.run_step(ui, "machine keep", "") {
            Ok(_) => Ok(()),
            failed => ui.tell_result(Page::new(&page.title), failed),
        },
        Some(Action::Reset) => reset(ui, machine),
    }
}

/// Asks for what `role` needs, and has the machine assume it.
pub(super) fn assume(ui: &mut Ui, machine: &Machine<'_>, role: Role) -> Asked<()> {
    let page = Page::new(role.title(ui.language()));
    let source = match role {
        Role::New => String::new(),
        Role::Restore => format!("restore={}\n", backups::choose(ui, machine, &page, None)?),
        Role::Join | Role::Witness => {
            let mut line = String::new();
            ask_invitation(ui, &page, (machine.steps, role, &mut line))?;
            format!("join={}\n", line.split_whitespace().collect::<String>())
        }
    };
    ui.show_busy(&page.title)?;
    let started = machine.run_step(ui, "role", &format!("role={}\n{source}", role.name()));
    let text = ui.t("Started. The first page shows the progress.", "已开始，首页会显示进度。");
    ui.tell_result(page, started.map(|_| text.to_owned()))
}

fn reset(ui: &mut Ui, machine: &Machine<'_>) -> Asked<()> {
    let (page, language) = (Page::new(ui.t("Reset this machine", "重置本机")), ui.language());
    let warning = ui.t(
        "A reset erases all messages, files, users and certificates on this machine. Backups and other machines are not changed. \
         The port, the clock and the backup storage stay. If this machine was cloned, make sure that it is the clone.",
        "重置会清除本机上的所有消息、文件、用户和证书，不影响备份和其他机器。端口、时钟和备份存储保持不变。如果做过克隆，请确认本机不是原机。",
    );
    let label = ui.t("New name of this machine:", "本机的新名称：");
    let name = ui.ask_value(&page.clone().say(warning), label, "", &|text| checks::host_name(text, language))?;
    let settings = machine.values(ui, "network --show", "").unwrap_or_default();
    let network = NetworkDraft::of_settings(&settings).ask(ui, "")?;
    let summary = page
        .clone()
        .say(warning)
        .say("")
        .fact(ui.t("Name", "名称"), &name)
        .fact(ui.t("Network", "网络"), &format!("{}  {}", network.link_text(), network.address_text(language)))
        .say("")
        .say(ui.t("A clone needs another address than the original.", "克隆的机器不能与原机使用同一个地址。"));
    ui.confirm_word(&summary, ui.t("Type {} to reset and restart:", "输入 {} 重置并重新启动："), "erase")?;
    ui.show_busy(&page.title)?;
    let done = machine.run_step(ui, "machine reset", &format!("hostname={name}\n{}", network.lines()));
    let done = done.and_then(|_| machine.steps.run("reboot", &[]));
    let text = ui.t("The machine was reset and restarts now.", "本机已重置，正在重新启动。");
    ui.tell_result(page, done.map(|_| text.to_owned()))
}
