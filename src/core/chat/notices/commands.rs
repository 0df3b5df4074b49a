//! What admins, people and the node say of phones and mail.

use crate::command::Late;
use crate::command::facts::{Facts, facts, file, highest};
use crate::rows::{MailSettings, Mailed, NoticeWishes, PhoneRules, Secret};

/// Say whether and how phones are notified. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UpdatePhoneRules {
    /// As they are to be, with the version that this is based on.
    #[prost(message, required, tag = "1")]
    pub rules: PhoneRules,
}

/// Say whether and how mail is sent. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UpdateMailRules {
    /// The version that this is based on.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// As they are to be.
    #[prost(message, required, tag = "2")]
    pub settings: MailSettings,
    /// Absent: the one that is there.
    #[prost(message, optional, tag = "3")]
    pub secret: Option<Secret>,
}

/// Note a mail. Only the node itself does. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct NoteMail {
    /// To whom.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// What became of it.
    #[prost(message, required, tag = "2")]
    pub mailed: Mailed,
}

/// What is known of [`UpdatePhoneRules`].
pub(crate) fn phones(
    UpdatePhoneRules { rules: PhoneRules { version: _, on: _, shows: _, app } }: &UpdatePhoneRules,
) -> Facts {
    facts(
        "update_phone_rules",
        4.max(highest(app, file)),
        Late::Overruled("how phones are notified is what the active says"),
    )
}

/// What is known of [`UpdateMailRules`].
#[rustfmt::skip]
pub(crate) const fn mail(UpdateMailRules { version: _, settings, secret: _ }: &UpdateMailRules) -> Facts {
    let MailSettings {
        on: _, host: _, port: _, tls_at_once: _, ca_pem: _, account: _, from: _, bounces_to: _, domains: _, by_username: _,
        after_seconds: _, shows: _, unencrypted,
    } = settings;
    facts("update_mail_rules", if *unencrypted { 6 } else { 4 }, Late::Overruled("how mail is sent is what the active says"))
}

/// What is known of the command that sets [`NoticeWishes`].
pub(crate) const fn wishes(wishes: &NoticeWishes) -> Facts {
    let NoticeWishes { quiet_from: _, quiet_to: _, time_zone: _, mail_off: _, mail_address: _ } = wishes;
    facts("set_notice_wishes", 4, Late::Gone)
}

/// What is known of [`NoteMail`].
pub(crate) const fn mailed(
    NoteMail { user: _, mailed: Mailed { mark: _, at_ms: _, address: _, refusal: _ } }: &NoteMail,
) -> Facts {
    facts("note_mail", 4, Late::Overruled("the other side's mails did not tell of the active's messages"))
}
