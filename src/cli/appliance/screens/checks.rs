//! What people type at the machine, checked while they type: what it will mean, or what is wrong with it and how it would be right.

use std::net::IpAddr;

use holdfast_base::address::is_host_name;
use holdfast_base::clock::now_ms;
use holdfast_base::input::half_width;
use holdfast_core::rows::PairMemberKind;
use holdfast_replication::invite::{Invitation, InviteError};

use super::language::Language;

/// The fewest characters of a pass phrase.
const PHRASE_CHARS_MIN: usize = 12;
/// The highest VLAN ID of IEEE 802.1Q.
const VLAN_ID_MAX: u16 = 4094;
/// The port on which the members of a pair listen.
const PAIR_PORT: u16 = 8444;
/// Characters at the end of an invitation, behind its last dot.
const INVITATION_END: usize = 13;

/// An address with the length of its network.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Network {
    pub(super) address: IpAddr,
    pub(super) bits: u8,
}

impl Network {
    /// Reads `192.168.1.10/24`, also with `255.255.255.0` behind the stroke or a blank.
    pub(super) fn read(text: &str, language: Language) -> Result<Self, String> {
        let text = half_width(text).trim().to_owned();
        let form = language.t("write it as 192.168.1.10/24", "请按 192.168.1.10/24 的格式输入");
        let (address, length) = text.split_once(['/', ' ']).unwrap_or((&text, ""));
        let address: IpAddr = address
            .trim()
            .parse()
            .map_err(|_| format!("{}{form}", language.t("This is no address yet: ", "这还不是有效的地址，")))?;
        let missing = language.t(
            "The length of the network is missing, such as /24 for 255.255.255.0.",
            "还缺少网络位数，例如 /24 表示 255.255.255.0。",
        );
        let bits = bits_of(length.trim(), address).ok_or(missing)?;
        let network = Self { address, bits };
        if address.is_loopback() || address.is_multicast() || address.is_unspecified() || network.is_edge() {
            let text = language.t(
                "No machine can have this address: it has a meaning of its own.",
                "这个地址有特殊用途，不能分配给机器。",
            );
            return Err(text.to_owned());
        }
        Ok(network)
    }

    fn bits_max(self) -> u8 {
        if self.address.is_ipv4() { 32 } else { 128 }
    }

    fn number(address: IpAddr) -> u128 {
        match address {
            IpAddr::V4(address) => u32::from(address).into(),
            IpAddr::V6(address) => address.into(),
        }
    }

    /// The bits that tell the machines of the network apart.
    fn own_part(self) -> u128 {
        let own = u32::from(self.bits_max() - self.bits);
        1_u128.checked_shl(own).map_or(u128::MAX, |end| end - 1)
    }

    /// The first or the last address of a network of the fourth version: the network's own, and the one for all.
    fn is_edge(self) -> bool {
        let own = Self::number(self.address) & self.own_part();
        self.address.is_ipv4() && self.bits < 31 && (own == 0 || own == self.own_part())
    }

    /// Whether another address is reached without a gateway.
    pub(super) fn holds(self, other: IpAddr) -> bool {
        let front = |address| Self::number(address) & !self.own_part();
        self.address.is_ipv4() == other.is_ipv4() && front(self.address) == front(other)
    }
}

/// `24` or `255.255.255.0`.
fn bits_of(length: &str, address: IpAddr) -> Option<u8> {
    let bits_max = if address.is_ipv4() { 32 } else { 128 };
    if let Ok(mask) = length.parse::<std::net::Ipv4Addr>() {
        let mask = u32::from(mask);
        return (address.is_ipv4() && mask.leading_ones() + mask.trailing_zeros() == 32)
            .then_some(mask.leading_ones() as u8);
    }
    length.parse().ok().filter(|bits| (1..=bits_max).contains(bits))
}

/// The way out of the network; there may be none.
pub(super) fn gateway(text: &str, network: Network, language: Language) -> Result<Option<IpAddr>, String> {
    let text = half_width(text).trim().to_owned();
    if text.is_empty() {
        return Ok(None);
    }
    let gateway: IpAddr = text.parse().map_err(|_| {
        language
            .t("This is no address yet, such as 192.168.1.1.", "这还不是有效的地址，正确的格式如 192.168.1.1。")
            .to_owned()
    })?;
    if gateway == network.address {
        return Err(language.t("This is the machine's own address.", "这是本机自己的地址。").to_owned());
    }
    if !network.holds(gateway) {
        let text = language
            .t("It is not in the network {}: the machine would not reach it.", "它不在网络 {} 内，本机无法访问它。");
        return Err(text.replace("{}", &format!("{}/{}", network.address, network.bits)));
    }
    Ok(Some(gateway))
}

/// Servers that know names; there may be none. Between them blanks or commas.
pub(super) fn name_servers(text: &str, language: Language) -> Result<Vec<IpAddr>, String> {
    let text = half_width(text).replace('、', ",");
    let parts = text.split([' ', ',', ';']).filter(|part| !part.is_empty());
    let read = |part: &str| {
        part.parse().map_err(|_| language.t("{} is no address.", "{} 不是有效的地址。").replace("{}", part))
    };
    parts.map(read).collect()
}

/// A VLAN ID; empty for none.
pub(super) fn vlan(text: &str, language: Language) -> Result<String, String> {
    match half_width(text).trim() {
        "" => Ok(String::new()),
        text => text.parse().ok().filter(|id| (1..=VLAN_ID_MAX).contains(id)).map(|id: u16| id.to_string()).ok_or_else(
            || language.t("A VLAN ID is a number from 1 to 4094.", "VLAN ID 是 1 到 4094 之间的数字。").to_owned(),
        ),
    }
}

/// The port for browsers.
pub(super) fn port(text: &str, language: Language) -> Result<String, String> {
    match half_width(text).trim().parse::<u16>() {
        Ok(PAIR_PORT) => Err(language.t("Port 8444 is used by the pair.", "端口 8444 供双机使用。").to_owned()),
        Ok(port @ 1..) => Ok(port.to_string()),
        _ => Err(language.t("A port is a number from 1 to 65535.", "端口是 1 到 65535 之间的数字。").to_owned()),
    }
}

/// Host names or addresses, with blanks between; there may be none.
pub(super) fn hosts(text: &str, language: Language) -> Result<String, String> {
    let text = half_width(text).replace('、', ",");
    let hosts: Vec<&str> = text.split([' ', ',', ';']).filter(|part| !part.is_empty()).collect();
    match hosts.iter().find(|host| !is_host(host)) {
        Some(wrong) => {
            Err(language.t("{} is not a host name or address.", "{} 不是有效的主机名或地址。").replace("{}", wrong))
        }
        None => Ok(hosts.join(" ")),
    }
}

fn is_host(text: &str) -> bool {
    let is_numeric = text.chars().all(|letter| letter.is_ascii_digit() || letter == '.');
    text.parse::<IpAddr>().is_ok() || !is_numeric && is_host_name(&text.to_ascii_lowercase())
}

/// An NFS export as `mount` takes it: `host:/path`.
pub(super) fn nfs_export(text: &str, language: Language) -> Result<String, String> {
    let text = half_width(text);
    let parts = text.trim().trim_start_matches("nfs://").split_once('/');
    let parts = parts.map(|(host, path)| (host.trim_end_matches(':'), path));
    let wrong = language.t("Write it as nas.lan:/volume1/backups.", "请按 nas.lan:/volume1/backups 的格式输入。");
    let (host, path) = parts.filter(|(host, _)| is_host(host.trim_matches(['[', ']']))).ok_or(wrong)?;
    Ok(format!("{host}:/{}", path.trim_matches('/')))
}

/// An SMB share as `mount` takes it: `//host/share`.
pub(super) fn smb_share(text: &str, language: Language) -> Result<String, String> {
    let text = half_width(text).replace('\\', "/");
    let parts = text.trim().trim_start_matches("smb:").trim_matches('/').split_once('/');
    let wrong = language.t(r"Write it as \\nas.lan\backups.", r"请按 \\nas.lan\backups 的格式输入。");
    let (host, share) = parts.filter(|(host, _)| is_host(host)).ok_or(wrong)?;
    Ok(format!("//{host}/{share}"))
}

/// What the machine is called.
pub(super) fn host_name(text: &str, language: Language) -> Result<String, String> {
    let name = half_width(text).trim().to_ascii_lowercase();
    let fits = is_host_name(&name) && name.len() <= 63 && !name.contains('.') && name.parse::<IpAddr>().is_err();
    let wrong = "A name has letters, digits and hyphens, such as chat-1.";
    if fits {
        Ok(name)
    } else {
        Err(language.t(wrong, "名称只能包含字母、数字和连字符，例如 chat-1。").to_owned())
    }
}

/// An invitation to a pair, typed or pasted in parts: what the person has to compare.
pub(super) fn invitation(text: &str, kind: PairMemberKind, language: Language) -> Result<Invitation, String> {
    let line: String = half_width(text).chars().filter(|letter| !letter.is_whitespace()).collect();
    let is_whole =
        line.matches('.').count() >= 2 && line.rsplit('.').next().is_some_and(|end| end.len() >= INVITATION_END);
    Invitation::parse(&line, kind, now_ms()).map_err(|error| match error {
        InviteError::NotOne if line.len() > 14 => {
            language.t("An invitation begins with holdfast-pair-1.", "邀请以 holdfast-pair-1. 开头。").to_owned()
        }
        InviteError::NotOne | InviteError::Damaged if !is_whole => {
            let text = language.t(
                "{} characters so far, and the line has more. Go on: blanks and Enter between the parts do not matter.",
                "已输入 {} 个字符，邀请还没有结束，请继续输入。各部分之间的空格和回车不影响结果。",
            );
            text.replace("{}", &line.len().to_string())
        }
        InviteError::NotOne | InviteError::Damaged => {
            let text = "A character differs from the invitation. Compare row by row, and mend it with the arrows.";
            language.t(text, "有字符与邀请不一致。请逐行核对，并用方向键移动到出错处修改。").to_owned()
        }
        InviteError::Expired { .. } => {
            let text =
                "Its 15 minutes are over, or the clock of this machine is wrong. Make a new one on the other machine.";
            language.t(text, "邀请的 15 分钟有效期已过，或者本机时钟不准。请在另一台机器上重新生成。").to_owned()
        }
        InviteError::WrongKind { .. } => {
            let text = "It is for another role: a standby and a witness have invitations of their own.";
            language.t(text, "这个邀请用于另一种角色：备节点和见证节点的邀请不同。").to_owned()
        }
        other => other.to_string(),
    })
}

/// A pass phrase that can be typed on every keyboard, at every start.
pub(super) fn pass_phrase(text: &str, language: Language) -> Result<(), String> {
    if let Some(letter) = text.chars().find(|letter| !(' '..='~').contains(letter)) {
        let text = language.t("{} cannot be typed when the machine starts.", "开机时无法输入 {}。");
        return Err(text.replace("{}", &letter.to_string()));
    }
    let missing = PHRASE_CHARS_MIN.saturating_sub(text.chars().count());
    if missing > 0 {
        let text = language.t("Too short: {} more characters.", "太短，还需要 {} 个字符。");
        return Err(text.replace("{}", &missing.to_string()));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const EN: Language = Language::English;

    #[test]
    fn an_address_is_read_however_it_is_typed() {
        let expected = Network { address: "192.168.1.10".parse().unwrap(), bits: 24 };
        for text in [
            "192.168.1.10/24",
            " 192.168.1.10/255.255.255.0 ",
            "192.168.1.10 255.255.255.0",
            "１９２。１６８。１。１０／２４",
        ] {
            assert_eq!(Network::read(text, EN), Ok(expected), "{text}");
        }
        let wrong = |text: &str| Network::read(text, EN).unwrap_err();
        assert!(wrong("192.168.1").contains("192.168.1.10/24"));
        assert!(wrong("192.168.1.10").contains("/24 for 255.255.255.0"));
        for text in ["192.168.1.10/33", "192.168.1.10/255.0.255.0", "192.168.1.10/0"] {
            assert!(wrong(text).contains("missing"), "{text}");
        }
        for text in ["192.168.1.0/24", "192.168.1.255/24", "127.0.0.1/8", "0.0.0.0/8", "224.0.0.1/4"] {
            assert!(wrong(text).contains("meaning of its own"), "{text}");
        }
        assert!(Network::read("fd00::10/64", EN).is_ok());
    }

    #[test]
    fn a_gateway_is_one_that_the_machine_reaches() {
        let network = Network::read("10.1.2.3/16", EN).unwrap();
        assert_eq!(gateway("", network, EN), Ok(None));
        assert_eq!(gateway("10.1.0.1", network, EN), Ok(Some("10.1.0.1".parse().unwrap())));
        assert!(gateway("10.2.0.1", network, EN).unwrap_err().contains("not in the network 10.1.2.3/16"));
        assert!(gateway("10.1.2.3", network, EN).unwrap_err().contains("own address"));
        assert!(gateway("10.1", network, EN).is_err());
        assert_eq!(name_servers("10.1.0.1, 10.1.0.2", EN).unwrap().len(), 2);
        assert_eq!(name_servers("", EN), Ok(Vec::new()));
        assert!(name_servers("10.1.0.1 dns", EN).unwrap_err().starts_with("dns is no"));
    }

    #[test]
    fn shares_are_read_as_windows_and_file_servers_show_them() {
        for text in [r"\\nas.lan\backups\chat\", "//nas.lan/backups/chat", " smb://nas.lan/backups/chat "] {
            assert_eq!(smb_share(text, EN).as_deref(), Ok("//nas.lan/backups/chat"), "{text}");
        }
        for text in ["10.0.0.5:/volume1/b", "nfs://10.0.0.5/volume1/b/", "１０.０.０.５：／volume1/b"] {
            assert_eq!(nfs_export(text, EN).as_deref(), Ok("10.0.0.5:/volume1/b"), "{text}");
        }
        assert_eq!(nfs_export("[fd00::5]:/", EN).as_deref(), Ok("[fd00::5]:/"));
        for text in ["", "nas.lan", r"\\nas.lan\", "10.0.0/share", "-o x/share"] {
            assert!(smb_share(text, EN).is_err() && nfs_export(text, EN).is_err(), "{text}");
        }
    }

    #[test]
    fn numbers_and_time_servers_are_checked() {
        assert_eq!((vlan(" ０１０", EN), vlan("", EN)), (Ok("10".to_owned()), Ok(String::new())));
        assert!(["0", "4095", "ten"].iter().all(|text| vlan(text, EN).is_err()));
        assert_eq!(port("443", EN).as_deref(), Ok("443"));
        assert!(["", "0", "65536", "8444"].iter().all(|text| port(text, EN).is_err()));
        assert_eq!(hosts("NTP.lan，10.0.0.1", EN).as_deref(), Ok("NTP.lan 10.0.0.1"));
        assert!(hosts("10.0.0.1 10.0.0", EN).unwrap_err().starts_with("10.0.0 is not"));
    }

    #[test]
    fn names_and_phrases_say_what_is_wrong() {
        assert_eq!(host_name(" Chat-1 ", EN), Ok("chat-1".to_owned()));
        for text in ["", "-a", "a.b", "1.2.3.4", "会议室"] {
            assert!(host_name(text, EN).is_err(), "{text}");
        }
        assert_eq!(pass_phrase("correct horse", EN), Ok(()));
        assert_eq!(pass_phrase("short", EN), Err("Too short: 7 more characters.".to_owned()));
        assert!(pass_phrase("correct 马 battery", Language::Chinese).unwrap_err().contains('马'));
    }

    #[test]
    fn an_invitation_may_come_in_parts() {
        let made = Invitation {
            addresses: vec!["10.0.0.1:8444".to_owned()],
            ca_fingerprint: [7; 32],
            token: [9; 32],
            expires_ms: now_ms() + 60_000,
            kind: PairMemberKind::Data,
            cluster: [1; 16],
        };
        let line = made.to_text();
        let (front, rest) = line.split_at(100);
        let read = |text: &str| invitation(text, PairMemberKind::Data, EN);
        assert!(read(front).unwrap_err().starts_with("100 characters so far"));
        assert!(read("").unwrap_err().starts_with("0 characters so far"));
        assert_eq!(read(&format!("{front} \n{rest}")), Ok(made));
        assert!(read(&line.replace("holdfast-pair-1.", "holdfast-pair-1.x")).unwrap_err().contains("row by row"));
        assert!(invitation(&line, PairMemberKind::Witness, EN).unwrap_err().contains("another role"));
    }
}
