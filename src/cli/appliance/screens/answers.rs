//! What was answered, as the steps read it: one `name=value` a line.

use std::path::PathBuf;

use super::clock::ClockSettings;
use super::language::Language;

/// How the machine is to be reached.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct NetworkAnswers {
    /// The network card, or those of the bond with blanks between; empty: the first one.
    pub(super) interface: String,
    /// The bonding mode; empty: no bond.
    pub(super) bond: String,
    /// The VLAN ID; empty: untagged.
    pub(super) vlan: String,
    /// Address, gateway and name servers; none: DHCP.
    pub(super) fixed: Option<[String; 3]>,
}

impl NetworkAnswers {
    /// Its lines.
    pub(super) fn lines(&self) -> String {
        let mut text = String::new();
        let kind = if self.fixed.is_some() { "static" } else { "dhcp" };
        let [address, gateway, dns] = self.fixed.clone().unwrap_or_default();
        let interface = self.interface.clone();
        for (name, value) in [
            ("network", kind.to_owned()),
            ("interface", interface),
            ("bond", self.bond.clone()),
            ("vlan", self.vlan.clone()),
            ("address", address),
            ("gateway", gateway),
            ("dns", dns),
        ] {
            text.push_str(&format!("{name}={value}\n"));
        }
        text
    }

    /// The cards, with bond and VLAN.
    pub(super) fn link_text(&self) -> String {
        let bond = if self.bond.is_empty() { String::new() } else { format!("  bond {}", self.bond) };
        let vlan = if self.vlan.is_empty() { String::new() } else { format!("  VLAN {}", self.vlan) };
        format!("{}{bond}{vlan}", self.interface)
    }

    /// The address, gateway and DNS servers.
    pub(super) fn address_text(&self, language: Language) -> String {
        let automatic = || language.t("automatic (DHCP)", "自动获取（DHCP）").to_owned();
        self.fixed.as_ref().map_or_else(automatic, |fixed| fixed.join("  "))
    }
}

/// What the machine will be.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Role {
    /// A server of its own.
    #[default]
    New,
    /// The second server of a pair, or a node of a cluster: the invitation says which.
    Join,
    /// The third vote of a pair.
    Witness,
    /// A server with the messages of a backup.
    Restore,
}

impl Role {
    /// All, in the order in which they are offered.
    pub(super) const ALL: [Self; 4] = [Self::New, Self::Join, Self::Witness, Self::Restore];

    pub(super) fn name(self) -> &'static str {
        match self {
            Self::New => "new",
            Self::Join => "join",
            Self::Witness => "witness",
            Self::Restore => "restore",
        }
    }

    /// The one of this name.
    pub(super) fn of_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|role| role.name() == name)
    }

    /// It in a few words.
    pub(super) fn title(self, language: Language) -> &'static str {
        match self {
            Self::New => language.t("A new server", "新建服务器"),
            Self::Join => language.t("The second server of a pair, or a node of a cluster", "加入双机或集群"),
            Self::Witness => language.t("The witness of a pair", "作为双机的见证节点"),
            Self::Restore => language.t("A server from a backup", "从备份恢复服务器"),
        }
    }
}

/// How the data partition is encrypted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Encryption {
    /// Not at all.
    #[default]
    None,
    /// With a pass phrase that is typed at every start.
    Phrase,
    /// With a key in the machine's own chip.
    Tpm,
}

impl Encryption {
    fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Phrase => "passphrase",
            Self::Tpm => "tpm",
        }
    }

    /// It in a few words.
    pub(super) fn title(self, language: Language) -> &'static str {
        match self {
            Self::None => language.t("Not encrypted", "不加密"),
            Self::Phrase => language.t("Encrypted, with a pass phrase at every start", "加密，每次开机输入口令"),
            Self::Tpm => {
                language.t("Encrypted, with a key in this machine's TPM chip", "加密，密钥保存在本机的 TPM 芯片中")
            }
        }
    }
}

/// All answers of an installation.
#[derive(Clone, Debug)]
pub(super) struct Answers {
    pub(super) language: Language,
    pub(super) keyboard: &'static str,
    pub(super) network: NetworkAnswers,
    pub(super) clock: ClockSettings,
    pub(super) host_name: String,
    pub(super) disk: PathBuf,
    pub(super) role: Role,
    /// The invitation, or the place of the backups; by the role.
    pub(super) from: String,
    pub(super) encryption: Encryption,
}

impl Answers {
    /// The text of the answers file.
    pub(super) fn text(&self) -> String {
        let from = |role: &[Role]| if role.contains(&self.role) { self.from.as_str() } else { "" };
        format!(
            "language={}\nkeyboard={}\n{}timezone={}\nntp={}\nhostname={}\ndisk={}\nrole={}\njoin={}\nrestore={}\nencrypt={}\n",
            self.language.name(),
            self.keyboard,
            self.network.lines(),
            self.clock.zone,
            self.clock.servers,
            self.host_name,
            self.disk.display(),
            self.role.name(),
            from(&[Role::Join, Role::Witness]),
            from(&[Role::Restore]),
            self.encryption.name(),
        )
    }
}
