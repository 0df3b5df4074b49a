//! Installs what was answered: the answers file, the step `write-disk` with its progress, and the restart.

use std::fs::File;
use std::path::Path;

use holdfast_base::ops::durable_file::{create_private_dir, remove_durably, write_private};

use super::answers::{Answers, Encryption};
use super::ask::{Asked, Field, Stop, Ui};
use super::page::Page;
use super::steps::{Steps, progress_of};

/// Characters of the bar.
const BAR: usize = 50;

/// What is to be installed.
pub(super) struct Order<'a> {
    pub(super) steps: &'a Steps,
    /// A folder in memory.
    pub(super) run: &'a Path,
    pub(super) answers: &'a Answers,
    pub(super) phrase: &'a str,
}

impl Order<'_> {
    /// Writes the files that the step reads, and runs it. Gives the recovery key, if the step has made one.
    /// `has_written` is set once the step is past its checks.
    fn carry_out(&self, ui: &mut Ui, has_written: &mut bool) -> Result<Option<String>, String> {
        let text = |error: std::io::Error| format!("{}: {error}", self.run.display());
        create_private_dir(self.run).map_err(text)?;
        let lock = File::create(self.run.join("lock")).map_err(text)?;
        if lock.try_lock().is_err() {
            return Err(ui
                .t("Somebody installs on another screen of this machine.", "本机的另一个屏幕上正在安装。")
                .to_owned());
        }
        let (answers, phrase) = (self.run.join("answers"), self.run.join("passphrase"));
        write_private(&answers, self.answers.text().as_bytes()).map_err(text)?;
        if self.answers.encryption == Encryption::Phrase {
            write_private(&phrase, self.phrase.as_bytes()).map_err(text)?;
        }
        let mut page = Page::new(ui.t("Installing", "正在安装"));
        page = page.say(ui.t("This takes a few minutes. Do not switch the machine off.", "需要几分钟，请勿关机。"));
        let _ = ui.show(&page);
        let done = self.steps.follow(("write-disk", &[&answers]), &mut |line| {
            if let Some((part, text)) = progress_of(line) {
                *has_written |= part > 0;
                let full = usize::from(part) * BAR / 100;
                let bar = format!("[{}{}] {part} %", "#".repeat(full), ".".repeat(BAR - full));
                // The work goes on when nobody can see it.
                let _ = ui.show(&page.clone().say("").say(bar).say("").say(text));
            }
        });
        let recovery = self.run.join("recovery-key");
        let key = std::fs::read_to_string(&recovery).ok().map(|key| key.trim().to_owned());
        // All three hold secrets.
        let removed = [answers, phrase, recovery].iter().try_for_each(|path| remove_durably(path)).map_err(text);
        done.and(removed).map(|()| key)
    }
}

/// Installs. False: it failed, and somebody wants to change an answer.
pub(super) fn write(ui: &mut Ui, order: &Order<'_>) -> Asked<bool> {
    let mut has_written = false;
    let recovery = loop {
        let error = match order.carry_out(ui, &mut has_written) {
            Ok(key) => break key,
            Err(error) => error,
        };
        let mut page = Page::new(ui.t("The installation failed", "安装失败"));
        page = page.say(if has_written { ui.t(
            "The disk may be half written: the machine does not start from it until an installation succeeds. The cause:",
            "磁盘可能只写入了一部分，在安装成功之前无法从它启动。原因：",
        ) } else { ui.t("The disk was not changed. The cause:", "磁盘未作任何更改。原因：") });
        page = page.choice(ui.t("Try again", "重试")).choice(ui.t("Change an answer", "修改之前的回答"));
        page.notice = error;
        match ui.choose(&page, 0) {
            Ok(0) => {}
            Ok(_) | Err(Stop::Back) => return Ok(false),
            Err(stop) => return Err(stop),
        }
    };
    if let Some(key) = recovery {
        keep_key(ui, &key)?;
    }
    finished(ui, order.steps)?;
    Ok(true)
}

/// The way in when the chip does not give its key any more. Nobody can show it again, so it has to be typed from the paper.
fn keep_key(ui: &mut Ui, key: &str) -> Asked<()> {
    let mut page = Page::new(ui.t("Recovery key", "恢复密钥"));
    page = page.say(ui.t(
        "Write this key down and keep it in two safe places. It opens the data when the mainboard was replaced or Secure Boot was switched. \
         It is shown only now.",
        "请抄下这个密钥，并存放在两个安全的地方。更换主板或切换安全启动之后，需要用它打开数据。密钥仅显示这一次。",
    ));
    let (start, language) = (key.split('-').next().unwrap_or_default().to_owned(), ui.language());
    let wrong = language.t("The paper says something else: compare it.", "与抄下的内容不一致，请核对。");
    let check = |text: &str| if text.trim() == start { Ok(String::new()) } else { Err(wrong.to_owned()) };
    let label = ui.t("The first eight letters, from the paper:", "请按抄下的内容输入前八个字母：");
    loop {
        let field = &mut Field { label, text: &mut String::new(), is_secret: false, check: &check };
        match ui.ask(&page.clone().say("").say(format!("  {key}")), field) {
            // There is no way back from here.
            Err(Stop::Back) => {}
            asked => return asked,
        }
    }
}

fn finished(ui: &mut Ui, steps: &Steps) -> Asked<()> {
    let mut page = Page::new(ui.t("Installed", "安装完成"));
    page = page.say(ui.t(
        "Take out the installation medium (USB stick or disc) once the restart has begun. If it stays in, the installed system starts all \
         the same. The screen then shows the address for the browser.",
        "重新启动开始后，请取出安装介质（U 盘或光盘）；即使不取出，也会启动已安装的系统。之后屏幕会显示用浏览器访问的地址。",
    ));
    page = page.choice(ui.t("Restart", "重新启动")).choice(ui.t("Switch off", "关机"));
    loop {
        let step = match ui.choose(&page, 0) {
            Ok(0) => "reboot",
            Ok(_) => "poweroff",
            // There is no way back from here.
            Err(Stop::Back) => continue,
            Err(Stop::Leave) => return Ok(()),
            Err(stop) => return Err(stop),
        };
        match steps.run(step, &[]) {
            Ok(_) => return Ok(()),
            Err(error) => page.notice = error,
        }
    }
}
