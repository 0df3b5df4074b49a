//! The menus of the console: network, disk, server log, support bundle, set-up link and password, language, restart.

use std::path::Path;
use std::process::{Command, Stdio};

use holdfast_base::input::time::machine_zone;
use holdfast_base::ops::durable_file::{create_private_dir, remove_durably, write_private};
use jiff::Timestamp;

use super::answers::Role;
use super::ask::{Asked, REFRESH, Stop, Ui};
use super::console::Machine;
use super::invitation::ask_invitation;
use super::language::Language;
use super::network::NetworkDraft;
use super::page::{COLUMNS, Page, wrapped};
use super::server::Server;
use super::steps::{Steps, size_of};
use super::stick::Stick;

/// Rows of the log that fit above its choices.
const LOG_ROWS: usize = 17;
/// Characters of the bar.
const BAR: u64 = 50;

/// A page with what came of something.
fn outcome(ui: &mut Ui, mut page: Page, done: Result<String, String>) -> Asked<()> {
    match done {
        Ok(text) => page = page.say(text),
        Err(error) => page.notice = error,
    }
    ui.tell(page)
}

/// Changes how the machine is reached.
pub(super) fn network(ui: &mut Ui, machine: &Machine<'_>) -> Asked<()> {
    let answers = NetworkDraft::new().ask(ui, "")?;
    let page = Page::new(ui.t("Network", "网络"));
    ui.show(&page.clone().say(ui.t("Changing it ...", "正在更改……")))?;
    let file = machine.run.join("network");
    let written = create_private_dir(machine.run).and_then(|()| write_private(&file, answers.lines().as_bytes()));
    let done = written.map_err(|error| format!("{}: {error}", file.display()));
    let done = done.and_then(|()| machine.steps.run("network", &[&file]));
    let text = ui.t(
        "The network was changed. The first page shows the new address within a minute.",
        "网络设置已更改。一分钟内，首页会显示新的地址。",
    );
    outcome(ui, page, done.map(|_| text.to_owned()))
}

/// Gives a machine that could not join its pair yet another invitation: they run out quickly.
pub(super) fn invitation(ui: &mut Ui, machine: &Machine<'_>, role: Role) -> Asked<()> {
    let page = Page::new(ui.t("Join a pair", "加入双机"));
    let mut line = String::new();
    ask_invitation(ui, &page, (machine.steps, role, &mut line))?;
    let file = machine.run.join("role");
    let line: String = line.split_whitespace().collect();
    let text = format!("language={}\nrole={}\njoin={line}\n", ui.wanted().name(), role.name());
    let written = create_private_dir(machine.run).and_then(|()| write_private(&file, text.as_bytes()));
    let done = written.map_err(|error| format!("{}: {error}", file.display()));
    let done = done.and_then(|()| machine.steps.run("role", &[&file]));
    drop(remove_durably(&file));
    let text = ui.t(
        "This machine joins with it within seconds. The first page tells.",
        "本机将在几秒内用它加入双机，首页会显示结果。",
    );
    outcome(ui, page, done.map(|_| text.to_owned()))
}

/// How full the disk is, and when it is full.
pub(super) fn disk(ui: &mut Ui, server: &Server) -> Asked<()> {
    let page = Page::new(ui.t("Disk", "磁盘"));
    let disk = match server.disk() {
        Ok(disk) => disk,
        Err(error) => return outcome(ui, page, Err(error)),
    };
    let used = disk.total_bytes.saturating_sub(disk.free_bytes);
    let full = (used * BAR).checked_div(disk.total_bytes).unwrap_or(0) as usize;
    let bar = format!("[{}{}]", "#".repeat(full), ".".repeat(BAR as usize - full));
    let free = ui.t(
        "{free} of {total} are free. At {reserve} people can read but no longer write.",
        "共 {total}，可用 {free}。低于 {reserve} 时只能阅读，无法发送消息。",
    );
    let free = free.replace("{free}", &size_of(disk.free_bytes)).replace("{total}", &size_of(disk.total_bytes));
    let free = free.replace("{reserve}", &size_of(disk.reserve_bytes));
    let day = disk.full_ms.and_then(|at| local(at, "%Y-%m-%d"));
    let forecast = match day {
        Some(day) => {
            ui.t("If it goes on like this, it is full on {}.", "按目前速度，将于 {} 写满。").replace("{}", &day)
        }
        None => ui.t("If it goes on like this, it does not become full.", "按目前速度不会写满。").to_owned(),
    };
    ui.tell(page.say(bar).say(free).say("").say(forecast))
}

/// A moment as the clock of this machine shows it.
fn local(at_ms: u64, form: &str) -> Option<String> {
    let at = Timestamp::from_millisecond(i64::try_from(at_ms).ok()?).ok()?;
    Some(at.to_zoned(machine_zone()).strftime(form).to_string())
}

/// The latest lines of the server's log, by level, as they come.
pub(super) fn log(ui: &mut Ui, server: &Server) -> Asked<()> {
    let levels = [
        ("info", ui.t("Everything", "全部")),
        ("warn", ui.t("Warnings and errors", "警告和错误")),
        ("error", ui.t("Errors", "错误")),
    ];
    let (mut shown, mut selected) = (0, 0);
    loop {
        let mut page = Page::new(ui.t("Server log", "服务器日志"));
        (page.place, page.is_wide) = (levels[shown].1.to_owned(), true);
        match server.lines(levels[shown].0, LOG_ROWS) {
            Ok(lines) if lines.is_empty() => page = page.say(ui.t("There are no such lines.", "没有这样的记录。")),
            Ok(lines) => {
                let text = |line: &holdfast_base::ops::log_ring::LogLine| {
                    let fields: String = line.fields.iter().map(|(name, value)| format!(" {name}={value}")).collect();
                    let at = local(line.at_ms, "%m-%d %H:%M:%S").unwrap_or_default();
                    format!("{at} {} {}{fields}", format!("{:?}", line.level).to_uppercase(), line.message)
                };
                let rows: Vec<String> = lines.iter().flat_map(|line| wrapped(&text(line), COLUMNS - 2)).collect();
                page.text = rows[rows.len().saturating_sub(LOG_ROWS)..].to_vec();
            }
            Err(error) => {
                let files = server.data().join("logs").display().to_string();
                page.notice = format!("{error}\n{files}");
            }
        }
        page.choices = levels.iter().map(|(_, title)| (*title).to_owned()).collect();
        page = page.choice(ui.t("Back", "返回"));
        match ui.choose_within(&page, &mut selected, REFRESH)? {
            Some(3) => return Ok(()),
            Some(chosen) => shown = chosen,
            None => {}
        }
    }
}

/// Writes a file for whoever helps onto a USB stick.
pub(super) fn support(ui: &mut Ui, steps: &Steps, server: &Server) -> Asked<()> {
    let mut page = Page::new(ui.t("Support bundle", "支持包"));
    page = page.say(ui.t(
        "One file for whoever helps you: findings, status, settings and log, without passwords and messages. Plug in a USB stick.",
        "供协助人员使用的一个文件：包含检查结果、状态、设置和日志，不含密码和消息。请插入 U 盘。",
    ));
    let asked = page.clone().choice(ui.t("Write it", "开始导出")).choice(ui.t("Back", "返回"));
    if ui.choose(&asked, 0)? == 1 {
        return Ok(());
    }
    ui.show(&page.clone().say("").say(ui.t("Writing ...", "正在写入……")))?;
    let done = Stick::open(steps).and_then(|stick| {
        let written = write_bundle(server.data(), stick.folder());
        stick.release().and(written)
    });
    let text = ui.t("Written: {}. You can take out the stick.", "已写入 {}，可以拔出 U 盘。");
    outcome(ui, Page::new(&page.title), done.map(|name| text.replace("{}", &name)))
}

/// By the command that is documented: it also knows what to tell of a server that does not run.
fn write_bundle(data: &Path, folder: &Path) -> Result<String, String> {
    let at = Timestamp::now().to_zoned(machine_zone()).strftime("%Y%m%d-%H%M%S").to_string();
    let name = format!("holdfast-support-{at}.zip");
    // The file of this program, also after an update has replaced it.
    let mut command = Command::new("/proc/self/exe");
    command.args(["support", "--data"]).arg(data).arg("--out").arg(folder.join(&name));
    let done = command.stdin(Stdio::null()).output().map_err(|error| error.to_string())?;
    if done.status.success() { Ok(name) } else { Err(String::from_utf8_lossy(&done.stderr).trim().to_owned()) }
}

/// Gives an owner who cannot sign in a new password.
pub(super) fn password(ui: &mut Ui, server: &Server) -> Asked<()> {
    let page = Page::new(ui.t("Owner's password", "重置所有者密码"));
    let owners = match server.owners() {
        Ok(owners) => owners,
        Err(error) => return outcome(ui, page, Err(error)),
    };
    let text = ui.t(
        "An owner who cannot sign in any more gets a new password, and is signed out on every device. Who is it?",
        "为无法登录的所有者生成新密码，其所有设备都会退出登录。请选择所有者：",
    );
    let mut asked = page.clone().say(text);
    for (name, shown) in &owners {
        asked = asked.choice(format!("{name}  {shown}"));
    }
    asked = asked.choice(ui.t("Back", "返回"));
    // Enter alone changes nothing.
    let Some((name, _)) = owners.get(ui.choose(&asked, owners.len())?) else { return Ok(()) };
    let text = ui.t("The new password of {}, shown only now:", "{} 的新密码，仅显示这一次：").replace("{}", name);
    let done = server.new_password(name).map(|password| format!("  {password}"));
    let page = if done.is_ok() { page.say(text).say("") } else { page };
    outcome(ui, page, done)
}

/// Shows the set-up link; one that was locked is replaced.
pub(super) fn link(ui: &mut Ui, server: &Server) -> Asked<()> {
    let page = Page::new(ui.t("Set-up link", "设置链接"));
    let text = ui.t(
        "Whoever opens this link first becomes the owner. It works once:",
        "最先打开这个链接的人成为所有者，只能使用一次：",
    );
    let done = server.new_link();
    let page = if done.is_ok() { page.say(text).say("") } else { page };
    outcome(ui, page, done)
}

/// The other language.
pub(super) fn language(ui: &mut Ui) -> Asked<()> {
    if ui.wanted() == Language::English && !ui.terminal.has_chinese() {
        let text = "This screen cannot draw Chinese characters. To read these pages in Chinese, use a serial line (115200 baud, UTF-8), \
                    or the console in the browser.";
        let why = ui.terminal.no_font().unwrap_or_default().to_owned();
        return outcome(ui, Page::new("Chinese (Zhongwen)").say(text), Err(why));
    }
    let other = if ui.wanted() == Language::English { Language::Chinese } else { Language::English };
    ui.speak(other);
    Ok(())
}

/// Restarts the machine or switches it off, by the name of the step.
pub(super) fn stop(ui: &mut Ui, steps: &Steps, (step, has_standby): (&str, bool)) -> Asked<()> {
    let restarts = step == "reboot";
    let title =
        if restarts { ui.t("Restart the machine", "重新启动") } else { ui.t("Switch the machine off", "关机") };
    let text = if has_standby {
        ui.t(
            "The other machine of the pair takes over: people can go on writing.",
            "双机中的另一台机器会接管，大家可以继续聊天。",
        )
    } else {
        ui.t("Nobody can chat until it runs again. No message is lost.", "在重新运行之前无法聊天，不会丢失消息。")
    };
    let mut page = Page::new(title).say(text).choice(ui.t("Back", "返回")).choice(title);
    loop {
        match ui.choose(&page, 0) {
            Ok(0) | Err(Stop::Back) => return Ok(()),
            Ok(_) => {}
            Err(stop) => return Err(stop),
        }
        match steps.run(step, &[]) {
            Ok(_) => return ui.tell(Page::new(title).say(ui.t("It ends in a moment.", "即将执行。"))),
            Err(error) => page.notice = error,
        }
    }
}
