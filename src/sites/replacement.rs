//! Replacement notices. The site that invites a rebuilt site signs one, and the rebuilt site presents it on its links. So a site whose
//! only link led to the lost site accepts the new keys, and keeps that link.
//!
//! A notice is `HFSR`, the signer's number, a [`Replace`] in protobuf, and an Ed25519 signature that also covers the organisation's ID.
//! It is stored in the signer's profile cell for the new site, which sites of every version pass on.

use data_encoding::BASE64;
use holdfast_brokers::{Client, Purpose};
use holdfast_core::sites::commands::{Action, Replace};
use holdfast_core::sites::name::Kind;
use holdfast_core::sites::row::{Link, OneWay};
use holdfast_core::sites::{self, bit, profile, takeover};
use prost::Message as _;
use ring::signature::{ED25519, UnparsedPublicKey};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite};
use tokio::time::sleep;

use crate::connection::{read_message, write_message};
use crate::keys::Keyring;
use crate::limits::FILE_RETRY;
use crate::{Result, Sites, failed, folder};

const MAGIC: &[u8; 4] = b"HFSR";
/// What is read from a site that is not known yet. A notice has under 1 KiB, and there are fewer than 64.
const EXCHANGE_BYTES_MAX: u64 = 64 << 10;
/// How often a notice is left in a folder or broker. The pause doubles, so these span a day and a half.
const ANNOUNCEMENTS: u32 = 16;

fn digest(keyring: &Keyring, signed: &[u8]) -> [u8; 32] {
    blake3::derive_key("holdfast 2027-01 site replacement", &[&keyring.keys.organisation[..], signed].concat())
}

fn sign(keyring: &Keyring, replace: &Replace) -> Vec<u8> {
    let mut notice = [&MAGIC[..], &[keyring.number as u8], &replace.encode_to_vec()].concat();
    notice.extend_from_slice(keyring.signing.sign(&digest(keyring, &notice)).as_ref());
    notice
}

/// The content of a notice, if another trusted site that has not been removed has signed it.
fn verify(keyring: &Keyring, notice: &[u8]) -> Option<Replace> {
    let (signed, signature) = notice.split_last_chunk::<64>()?;
    let (signer, body) = signed.strip_prefix(MAGIC)?.split_first()?;
    let excluded = keyring.removed | bit(keyring.number);
    let signer =
        keyring.sites.get(&u32::from(*signer)).filter(|site| !site.branch && excluded & bit(site.number) == 0)?;
    UnparsedPublicKey::new(&ED25519, &signer.verifying_key).verify(&digest(keyring, signed), signature).ok()?;
    Replace::decode(body).ok()
}

impl Sites {
    /// Signs and publishes that the site `new` replaces `old`.
    pub async fn publish_replacement(&self, old: u32, new: u32) -> Result<()> {
        let notice = sign(&*self.keyring()?, &takeover::replacement(self.view(), old, new)?);
        self.propose(profile::action(Kind::SiteProfile, new, &BASE64.encode(&notice))).await
    }

    /// The stored notices, oldest first.
    fn notices(&self) -> Result<Vec<Vec<u8>>> {
        let (keyring, mut notices) = (self.keyring()?, Vec::new());
        for new in keyring.sites.values() {
            let older = || keyring.sites.range(..new.number).map(|(_, site)| site);
            if !older().any(|old| old.name == new.name) {
                continue;
            }
            for signer in older().filter(|site| !site.branch) {
                let text: String = profile::read(self.view(), Kind::SiteProfile, signer.number, new.number)?;
                notices.extend(BASE64.decode(text.as_bytes()).ok().filter(|notice| !notice.is_empty()));
            }
        }
        Ok(notices)
    }

    /// Applies a notice, unless it is invalid or would change nothing.
    async fn accept_notice(&self, notice: &[u8]) -> Result<()> {
        let (site, keyring) = (self.own()?, self.keyring()?);
        let Some(replace) = verify(&keyring, notice) else { return Ok(()) };
        let is_news = site.known & bit(replace.new) == 0 || sites::peer(self.view(), replace.old)?.link.is_some();
        if is_news && !site.paused && site.number != replace.old {
            let new = replace.new;
            self.propose(Action::Replace(replace)).await?;
            tracing::info!(site = self.name_of(new), "a rebuilt site has taken the place of the lost one");
        }
        Ok(())
    }

    /// Keeps a valid notice that has arrived in place of a packet. Returns whether it was one.
    pub(crate) fn hold_notice(&self, keyring: &Keyring, bytes: &[u8]) -> bool {
        let Some(replace) = verify(keyring, bytes) else { return false };
        self.shared.notices.lock().insert(replace.new, bytes.to_vec());
        true
    }

    /// Applies the notices that have arrived, until it is dropped. What the log does not take now is tried again.
    pub(crate) async fn follow_replacements(&self) {
        loop {
            sleep(FILE_RETRY).await;
            if self.node.leads() {
                let held: Vec<Vec<u8>> = self.shared.notices.lock().values().cloned().collect();
                for notice in self.notices().unwrap_or_default().into_iter().chain(held) {
                    drop(self.accept_notice(&notice).await);
                }
            }
        }
    }

    /// Exchanges notices on a direct connection, whichever end has dialled. Only a current site is sent any.
    pub(crate) async fn exchange_notices(
        &self,
        mut stream: impl AsyncRead + AsyncWrite + Unpin,
        peer: Option<u32>,
    ) -> Result<()> {
        if peer.is_some_and(|peer| self.open_to(peer).is_ok()) {
            for notice in self.notices()? {
                write_message(&mut stream, &notice).await?;
            }
        }
        write_message(&mut stream, &[]).await?;
        let mut stream = stream.take(EXCHANGE_BYTES_MAX);
        loop {
            let notice = read_message(&mut stream).await?;
            if notice.is_empty() {
                return Ok(());
            }
            self.accept_notice(&notice).await?;
        }
    }

    /// At a rebuilt site: leaves its notice where the peer of a folder or broker link reads the lost site's packets, until it answers.
    pub(crate) async fn announce_replacement(self, peer: u32, link: Link) {
        let can_send = link.broker.is_some() || !link.folder.is_empty() && link.direction() != Some(OneWay::Receive);
        let mut sent = 0;
        while can_send && sent < ANNOUNCEMENTS && sites::peer(self.view(), peer).is_ok_and(|row| row.heard_ms == 0) {
            // The link itself reports a carrier that fails.
            sent += u32::from(self.leave_notices(peer, &link).await.unwrap_or(false));
            sleep(FILE_RETRY * 2_u32.pow(sent)).await;
        }
    }

    /// Returns whether there were any. A site that was rebuilt twice has two.
    async fn leave_notices(&self, peer: u32, link: &Link) -> Result<bool> {
        let (keyring, mut found) = (self.keyring()?, false);
        for notice in self.notices()? {
            let Some(Replace { old, new, .. }) = verify(&keyring, &notice) else { continue };
            if peer > new || self.name_of(new) != self.name_of(keyring.number) {
                continue;
            }
            let prefix = self.link_prefix(old, peer)?;
            if let Some(broker) = &link.broker {
                let client = Client::connect(broker).await.map_err(failed)?;
                let name = format!("holdfast-{prefix}packets");
                let stream = client.open(&name, Purpose::Send).await.map_err(failed)?;
                stream.append(vec![notice.into()]).await.map_err(failed)?;
            } else {
                let (path, name) = (link.folder.clone(), format!("{prefix}replaced{}", folder::PACKET));
                self.blocking(move |_| folder::write(path.as_ref(), &name, &notice).map_err(failed)).await?;
            }
            found = true;
        }
        Ok(found)
    }
}

#[cfg(test)]
mod tests {
    use holdfast_core::sites::commands::SiteInfo;
    use holdfast_core::sites::row::Site;

    use super::*;

    #[test]
    fn only_an_intact_notice_of_a_current_trusted_site_counts() {
        let mut sites = [0, 1, 2].map(|number| SiteInfo { number, branch: number > 0, ..SiteInfo::default() });
        let keys =
            sites.each_mut().map(|site| (site.number, crate::keys::generate(site, Some(vec![1; 16].into())).unwrap()));
        let [trusted, branch, mut reader] =
            keys.map(|(number, keys)| Keyring::new(&Site { number, ..Site::default() }, keys, sites.to_vec()).unwrap());
        let replace = Replace { old: 3, new: 4, ..Replace::default() };
        let notice = sign(&trusted, &replace);
        assert_eq!(verify(&reader, &sign(&branch, &replace)), None);
        assert_eq!(verify(&reader, &notice), Some(replace));
        for at in 0..notice.len() {
            let mut changed = notice.clone();
            changed[at] ^= 1;
            assert_eq!((verify(&reader, &changed), verify(&reader, &notice[..at])), (None, None));
        }
        reader.removed = bit(0);
        assert_eq!(verify(&reader, &notice), None);
    }
}
