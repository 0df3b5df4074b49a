//! The questions of the installation, from the language to the typed confirmation. Nothing is changed before that.

use std::path::Path;

use super::answers::{Answers, Encryption, NetworkAnswers, Role};
use super::ask::{Asked, Field, Stop, Ui};
use super::clock::{self, ClockSettings};
use super::invitation::ask_invitation;
use super::language::Language;
use super::machine::Machine;
use super::network::{NetworkDraft, walk};
use super::page::Page;
use super::steps::{Contents, Disk};
use super::write::{Order, write};
use super::{backups, checks};
use crate::cli::CliError;

/// Keyboards: what `loadkeys` calls them, and people.
const KEYBOARDS: [(&str, &str, &str); 7] = [
    ("us", "US English, also Chinese keyboards", "美式英语（中文键盘也选此项）"),
    ("uk", "British English", "英式英语"),
    ("de", "German", "德语"),
    ("fr", "French", "法语"),
    ("es", "Spanish", "西班牙语"),
    ("it", "Italian", "意大利语"),
    ("jp106", "Japanese", "日语"),
];
/// Where the kernel shows the chip that keeps keys.
const TPM: &str = "/sys/class/tpm/tpm0";

#[derive(Clone, Copy, Debug)]
enum Question {
    Language,
    Keyboard,
    Network,
    Clock,
    Name,
    Disk,
    Role,
    Invitation,
    Backups,
    Encryption,
    Phrase,
    Again,
    Summary,
}

/// What was answered so far. It stays when somebody goes back.
struct Wizard<'a> {
    machine: &'a Machine<'a>,
    keyboard: usize,
    network: NetworkDraft,
    network_answers: NetworkAnswers,
    clock: ClockSettings,
    name: String,
    disk: Option<Disk>,
    role: Role,
    invitation: String,
    backups: String,
    encryption: Encryption,
    phrase: String,
    again: String,
}

/// Asks everything and installs.
pub(crate) fn install(ui: &mut Ui, machine: &Machine<'_>) -> Result<(), CliError> {
    let mut wizard = Wizard {
        machine,
        keyboard: 0,
        network: NetworkDraft::new(),
        network_answers: NetworkAnswers::default(),
        clock: ClockSettings::default(),
        name: "holdfast".to_owned(),
        disk: None,
        role: Role::New,
        invitation: String::new(),
        backups: String::new(),
        encryption: Encryption::None,
        phrase: String::new(),
        again: String::new(),
    };
    let mut path = Vec::new();
    loop {
        match walk(&mut path, Question::Language, |question, number| wizard.ask(ui, question, number)) {
            Ok(()) => return Ok(()),
            // There is nothing before the first question.
            Err(Stop::Back) => {}
            Err(Stop::Leave) => return Err(CliError::Failed("left before the end: nothing was installed".to_owned())),
            Err(stop) => return Err(stop.into()),
        }
    }
}

impl Wizard<'_> {
    fn ask(&mut self, ui: &mut Ui, question: Question, number: usize) -> Asked<Option<Question>> {
        let place = ui.t("Step {}", "第 {} 步").replace("{}", &number.to_string());
        let page = |title: &str| Page { place: place.clone(), ..Page::new(title) };
        let next = match question {
            Question::Language => {
                self.language(ui, page(if ui.terminal.has_chinese() { "Holdfast 磐信" } else { "Holdfast" }))?
            }
            Question::Keyboard => self.keyboard(ui, page(ui.t("Keyboard", "键盘")))?,
            Question::Network => {
                self.network_answers = self.network.ask(ui, &place)?;
                Question::Clock
            }
            Question::Clock => self.clock(ui, &page(ui.t("Clock", "时钟")))?,
            Question::Name => self.name(ui, &page(ui.t("Name of this machine", "本机名称")))?,
            Question::Disk => self.disk(ui, &page(ui.t("Disk", "磁盘")))?,
            Question::Role => self.role(ui, page(ui.t("What this machine will be", "本机的角色")))?,
            Question::Invitation => {
                let page = page(ui.t("Join a pair or a cluster", "加入双机或集群"));
                ask_invitation(ui, &page, (self.machine.steps, self.role, &mut self.invitation))?;
                Question::Encryption
            }
            Question::Backups => {
                let page = page(ui.t("Restore from a backup", "从备份恢复"));
                let erased = self.disk.as_ref().map(|disk| disk.path.as_path());
                self.backups = backups::choose(ui, self.machine, &page, erased)?;
                Question::Encryption
            }
            Question::Encryption => self.encryption(ui, page(ui.t("Encryption", "加密")))?,
            Question::Phrase | Question::Again => self.phrase(ui, &page(ui.t("Pass phrase", "口令")), question)?,
            Question::Summary => {
                let done = self.summary(ui, page(ui.t("Ready to install", "准备安装")))?;
                return if done { Ok(None) } else { Err(Stop::Back) };
            }
        };
        Ok(Some(next))
    }

    fn language(&mut self, ui: &mut Ui, page: Page) -> Asked<Question> {
        let mut page = page.say("Installation").choice("English");
        if ui.terminal.has_chinese() {
            page = page.say("安装程序").choice("简体中文");
        } else {
            // The file that is missing is named for whoever made the medium.
            let text = "This screen cannot draw Chinese characters. To read these pages in Chinese, use a serial line (115200 baud, \
                        UTF-8). After the installation the browser speaks Chinese, whatever is chosen here.";
            page = page.choice("Chinese (Zhongwen), where the screen can show it").say(text);
            page.notice = ui.terminal.no_font().unwrap_or_default().to_owned();
        }
        let chosen = ui.choose(&page, usize::from(ui.wanted() == Language::Chinese))?;
        ui.speak(if chosen == 1 { Language::Chinese } else { Language::English });
        Ok(Question::Keyboard)
    }

    fn keyboard(&mut self, ui: &mut Ui, mut page: Page) -> Asked<Question> {
        page = page.say(ui.t("Which keyboard is plugged into this machine?", "本机连接的是哪种键盘？"));
        for (_, english, chinese) in KEYBOARDS {
            page = page.choice(ui.t(english, chinese));
        }
        loop {
            self.keyboard = ui.choose(&page, self.keyboard)?;
            let (name, ..) = KEYBOARDS[self.keyboard];
            // The kernel begins with the first one; a serial line has a keyboard that is none of ours.
            if !ui.terminal.is_console() {
                return Ok(Question::Network);
            }
            match self.machine.steps.run("keyboard", &[Path::new(name)]) {
                Err(error) if self.keyboard > 0 => page.notice = error,
                _ => return Ok(Question::Network),
            }
        }
    }

    fn name(&mut self, ui: &mut Ui, page: &Page) -> Asked<Question> {
        let language = ui.language();
        let text = ui.t(
            "Administrators see this name where there are several machines.",
            "有多台机器时，管理员通过这个名称区分它们。",
        );
        let check = |text: &str| checks::host_name(text, language);
        let field =
            &mut Field { label: ui.t("Name:", "名称："), text: &mut self.name, is_secret: false, check: &check };
        ui.ask(&page.clone().say(text), field)?;
        Ok(Question::Disk)
    }

    fn disk(&mut self, ui: &mut Ui, page: &Page) -> Asked<Question> {
        loop {
            let mut page = page.clone().say(ui.t(
                "Which disk is the system written to? Everything on it will be erased.",
                "把系统写入哪块磁盘？该磁盘上的所有数据都会被清除。",
            ));
            ui.show_busy(&page.title)?;
            let found = self.machine.steps.run("disks", &[]);
            let listed = found.clone().unwrap_or_default();
            let (unfit, disks): (Vec<Disk>, Vec<Disk>) =
                listed.lines().filter_map(Disk::of_line).partition(|disk| disk.is_medium || disk.is_too_small);
            for disk in &unfit {
                let text = if disk.is_medium {
                    ui.t("Not offered: {}, the installation medium.", "{} 是安装介质，不能选择。")
                } else {
                    ui.t("Not offered: {}, smaller than 8 GB.", "{} 小于 8 GB，不能选择。")
                };
                page = page.say(text.replace("{}", &disk.name()));
            }
            page.notice = match found {
                Err(error) => error,
                Ok(_) if disks.is_empty() => ui
                    .t(
                        "No disk was found. Look at its cables and at the settings of its controller.",
                        "没有找到磁盘。请检查连接线和控制器设置。",
                    )
                    .to_owned(),
                Ok(_) => String::new(),
            };
            for disk in &disks {
                page = page.choice(disk.line(ui.language()));
            }
            page = page.choice(ui.t("Look again", "重新查找"));
            let before = disks.iter().position(|disk| Some(disk) == self.disk.as_ref());
            let before = before.or_else(|| disks.iter().position(|disk| disk.contents == Contents::Empty)).unwrap_or(0);
            if let Some(disk) = disks.get(ui.choose(&page, before)?) {
                self.disk = Some(disk.clone());
                return Ok(Question::Role);
            }
        }
    }

    fn role(&mut self, ui: &mut Ui, mut page: Page) -> Asked<Question> {
        for role in Role::ALL {
            page = page.choice(role.title(ui.language()));
        }
        let before = Role::ALL.iter().position(|role| *role == self.role).unwrap_or(0);
        self.role = Role::ALL.get(ui.choose(&page, before)?).copied().unwrap_or_default();
        Ok(match self.role {
            Role::New => Question::Encryption,
            Role::Join | Role::Witness => Question::Invitation,
            Role::Restore => Question::Backups,
        })
    }

    fn clock(&mut self, ui: &mut Ui, page: &Page) -> Asked<Question> {
        ui.show_busy(&page.title)?;
        let is_unset = || self.machine.values(ui, "clock show", "").is_ok_and(|shown| shown.get("timezone").is_empty());
        if ui.wanted() == Language::Chinese && is_unset() {
            // If this fails, the page shows UTC.
            drop(self.machine.run_step(ui, "clock set", &format!("timezone={}\n", clock::CHINA)));
        }
        self.clock = clock::ask(ui, self.machine, page, ui.t("The time is correct", "时间正确"))?;
        Ok(Question::Name)
    }

    fn encryption(&mut self, ui: &mut Ui, mut page: Page) -> Asked<Question> {
        let text = ui.t(
            "Should the messages on the disk be unreadable for somebody who takes it away? A pass phrase has to be typed here at every \
             start, also after a power cut. Whoever forgets it loses the data.",
            "是否加密磁盘上的消息，使他人拿走磁盘后也无法读取？使用口令时，每次开机（包括断电之后）都要在本机输入。忘记口令，数据就无法恢复。",
        );
        page = page.say(text);
        let mut kinds = vec![Encryption::None, Encryption::Phrase];
        kinds.extend(Path::new(TPM).exists().then_some(Encryption::Tpm));
        for kind in &kinds {
            page = page.choice(kind.title(ui.language()));
        }
        let before = kinds.iter().position(|kind| *kind == self.encryption).unwrap_or(0);
        self.encryption = kinds.get(ui.choose(&page, before)?).copied().unwrap_or_default();
        Ok(if self.encryption == Encryption::Phrase { Question::Phrase } else { Question::Summary })
    }

    fn phrase(&mut self, ui: &mut Ui, page: &Page, question: Question) -> Asked<Question> {
        let language = ui.language();
        if matches!(question, Question::Phrase) {
            self.again.clear();
            let check = |text: &str| checks::pass_phrase(text, language).map(|()| String::new());
            let label = ui.t("Pass phrase, at least 12 characters:", "口令，至少 12 个字符：");
            ui.ask(page, &mut Field { label, text: &mut self.phrase, is_secret: true, check: &check })?;
            return Ok(Question::Again);
        }
        let first = self.phrase.clone();
        let differs = ui.t(
            "It is not the same as the first time. Esc: type the first one anew.",
            "与第一次输入的不一致。按 Esc 可以重新输入第一次的口令。",
        );
        let check = |text: &str| if text == first { Ok(String::new()) } else { Err(differs.to_owned()) };
        let label = ui.t("The same pass phrase again:", "再次输入同一口令：");
        ui.ask(page, &mut Field { label, text: &mut self.again, is_secret: true, check: &check })?;
        Ok(Question::Summary)
    }

    fn answers(&self, ui: &Ui) -> Option<Answers> {
        let from = match self.role {
            Role::Restore => self.backups.clone(),
            _ => self.invitation.split_whitespace().collect(),
        };
        Some(Answers {
            language: ui.wanted(),
            keyboard: KEYBOARDS[self.keyboard].0,
            network: self.network_answers.clone(),
            clock: self.clock.clone(),
            host_name: checks::host_name(&self.name, ui.language()).ok()?,
            disk: self.disk.as_ref()?.path.clone(),
            role: self.role,
            from,
            encryption: self.encryption,
        })
    }

    /// Shows all of it, takes the confirmation and installs. False: somebody wants to change an answer.
    fn summary(&mut self, ui: &mut Ui, mut page: Page) -> Asked<bool> {
        let (Some(answers), Some(disk)) = (self.answers(ui), &self.disk) else { return Err(Stop::Back) };
        let network = answers.network.address_text(ui.language());
        let (_, english, chinese) = KEYBOARDS[self.keyboard];
        for (name, value) in [
            (ui.t("Keyboard", "键盘"), ui.t(english, chinese).to_owned()),
            (ui.t("Network", "网络"), format!("{}  {network}", answers.network.link_text())),
            (ui.t("Name", "名称"), answers.host_name.clone()),
            (ui.t("Disk", "磁盘"), disk.line(ui.language())),
            (ui.t("Role", "角色"), answers.role.title(ui.language()).to_owned()),
            (ui.t("Messages", "消息数据"), answers.encryption.title(ui.language()).to_owned()),
        ] {
            page = page.fact(name, &value);
        }
        let name = disk.name();
        let erased = ui.t(
            "Everything on {} will be erased. Nothing has been changed yet.",
            "{} 上的所有数据都会被清除。目前尚未作任何更改。",
        );
        page = page.say("").say(erased.replace("{}", &name));
        page = page.say(disk.contents.warning(ui.language()));
        ui.confirm_word(&page, ui.t("Type {} to install:", "输入 {} 开始安装："), &name)?;
        let Machine { steps, run, .. } = self.machine;
        write(ui, &Order { steps, run, answers: &answers, phrase: &self.phrase })
    }
}
