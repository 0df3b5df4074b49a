//! The invitation of a machine that joins a pair. It is some hundred characters long, so it may come from a stick.

use holdfast_core::rows::PairMemberKind;

use super::answers::Role;
use super::ask::{Asked, Field, Stop, Ui};
use super::checks;
use super::page::Page;
use super::steps::Steps;
use super::stick::Stick;

/// How every invitation to a pair begins.
const INVITATION: &str = "holdfast-pair-";

/// Asks for the invitation with which this machine joins a pair: from a stick, or typed. What was typed before stands in `text`.
pub(super) fn ask_invitation(ui: &mut Ui, page: &Page, (steps, role, line): (&Steps, Role, &mut String)) -> Asked<()> {
    let (kind, language) = match role {
        Role::Witness => (PairMemberKind::Witness, ui.language()),
        _ => (PairMemberKind::Data, ui.language()),
    };
    let text = ui.t(
        "On the server that runs, open the console in the browser, page Pair or Cluster, and make an invitation. It is one long line, good for \
         15 minutes.",
        "在正在运行的服务器上，用浏览器打开控制台的“双机”或“集群”页面，生成邀请。邀请是很长的一行，15 分钟内有效。",
    );
    let stick_text = ui.t(
        "From a USB stick: save the line as a text file of any name on it, not in a folder, and plug it into this machine.",
        "用 U 盘读取：把这一行保存为 U 盘根目录下的文本文件，文件名不限，然后把 U 盘插入本机。",
    );
    let mut ways = page.clone().say(text).say("").say(stick_text);
    ways = ways.choice(ui.t("Read it from a USB stick", "从 U 盘读取")).choice(ui.t("Type or paste it", "输入或粘贴"));
    loop {
        if ui.choose(&ways, usize::from(!line.is_empty()))? == 0 {
            match read_stick(ui, steps) {
                Ok(found) => *line = found,
                Err(error) => {
                    ways.notice = error;
                    continue;
                }
            }
        }
        ways.notice.clear();
        let check = |text: &str| {
            let invitation = checks::invitation(text, kind, language)?;
            let text = language.t(
                "Complete. The other machine shows this fingerprint; if it is the same, press Enter:",
                "邀请完整。另一台机器会显示下面的指纹，核对一致后按回车：",
            );
            Ok(format!("{text}\n{}", invitation.ca_fingerprint_text()))
        };
        let text = ui.t(
            "You can type it in parts: Enter between them does no harm. Arrows lead to a character that is wrong.",
            "可以分几次输入，中间按回车没有影响。用方向键可以移动到出错的字符。",
        );
        let label = ui.t("Invitation:", "邀请：");
        let field = &mut Field { label, text: line, is_secret: false, check: &check };
        match ui.ask(&page.clone().say(text), field) {
            Ok(()) => return Ok(()),
            Err(Stop::Back) => {}
            Err(stop) => return Err(stop),
        }
    }
}

fn read_stick(ui: &Ui, steps: &Steps) -> Result<String, String> {
    let stick = Stick::open(steps, ui.language())?;
    let found = stick.text_with(INVITATION);
    stick.release()?;
    // What follows in the file is no part of it.
    let line = found.map(|text| text.split("\n\n").next().unwrap_or_default().split_whitespace().collect::<String>());
    let missing = ui.t("No file on the stick has an invitation in it.", "U 盘上没有包含邀请的文件。");
    line.ok_or_else(|| missing.to_owned())
}
