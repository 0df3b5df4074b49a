//! Recognises a Mattermost user whose username has changed since the last run by the messages that were imported then.

use std::collections::{HashMap, HashSet};

use holdfast_archive::model::ChannelKind;
use holdfast_core::chat::history::row::ImportedAccount;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::limits::PAGE_CHUNK_ROWS;
use holdfast_core::retention::scan;
use holdfast_core::rows::{Channel, Message};
use holdfast_core::view::{Direction, ViewExt as _};

use crate::import::limits::SAMPLE_MESSAGES;
use crate::import::run::Pass;
use crate::import::target::refused;
use crate::import::{Result, keys};

fn fingerprint(created_ms: u64, text: &str) -> u64 {
    keys::derive(created_ms, &[text.as_bytes()])
}

/// For each of the `unlinked` people: the key and row of an earlier run's link to the account that wrote or received one of their messages.
pub(super) fn find(
    pass: &Pass<'_>,
    linked: &HashMap<&str, u64>,
    unlinked: &HashSet<&str>,
) -> Result<HashMap<String, (u64, ImportedAccount)>> {
    let all = Key::ImportedAccount(0)..=Key::ImportedAccount(u64::MAX);
    let links = pass.target.view().rows::<ImportedAccount>(all, Direction::Up, usize::MAX)?;
    let links: HashMap<u64, _> = links
        .into_iter()
        .filter_map(|(key, link)| match key {
            Key::ImportedAccount(key) if !link.is_former => Some((link.user, (key, (*link).clone()))),
            _ => None,
        })
        .collect();
    let mut found = Vec::new();
    if links.is_empty() || unlinked.is_empty() {
        return Ok(HashMap::new());
    }
    // Messages that their author still has: another person can have sent the same text at the same time.
    let mut kept = HashSet::new();
    let samples = newest_messages(pass, &links.keys().copied().collect())?;
    let (conversations, mut recipients) = (direct_messages(pass)?, Vec::new());
    for (index, channel) in pass.archive.channels.iter().enumerate() {
        let is_direct = [ChannelKind::Direct, ChannelKind::Group].contains(&channel.kind);
        let members = channel.members.iter().flatten().filter(|_| is_direct).map(|member| member.person.as_str());
        let (new, known): (Vec<_>, Vec<_>) = members.partition(|person| unlinked.contains(person));
        for item in pass.archive.messages(index).map_err(refused)? {
            let message = item.map_err(refused)?.message;
            let sample = fingerprint(message.created_ms, &message.text);
            if let ([person], Some(accounts)) = (&new[..], conversations.get(&sample)) {
                let is_other = |account: &&u64| known.iter().all(|one| linked.get(one) != Some(*account));
                if let [account] = Vec::from_iter(accounts.iter().filter(is_other))[..] {
                    recipients.push(((*person).to_owned(), *account));
                }
            }
            match samples.get(&sample) {
                Some(user) if unlinked.contains(message.sender.as_str()) => found.push((sample, message.sender, *user)),
                Some(_) => drop(kept.insert(sample)),
                None => {}
            }
        }
        pass.target.advance(0)?;
    }
    found.retain(|(sample, ..)| !kept.contains(sample));
    // Of two findings for a person, the later one counts.
    let all = recipients.into_iter().chain(found.into_iter().map(|(_, person, user)| (person, user)));
    Ok(all.filter_map(|(person, user)| Some((person, links.get(&user)?.clone()))).collect())
}

/// The fingerprints of the newest imported messages of each direct and group message, each with the people of that.
fn direct_messages(pass: &Pass<'_>) -> Result<HashMap<u64, Vec<u64>>> {
    let (view, mut found) = (pass.target.view(), HashMap::new());
    for channel in scan::by_id::<Channel>(view, |id| Key::Channel(ChannelId(id))) {
        let (id, channel) = channel?;
        if !channel.direct.is_empty() {
            let all = Key::Message(ChannelId(id), 0)..=Key::Message(ChannelId(id), u64::MAX);
            let rows = view.rows::<Message>(all, Direction::Down, SAMPLE_MESSAGES)?;
            let imported = rows.iter().filter(|(_, row)| row.is_imported());
            found.extend(imported.map(|(_, row)| (fingerprint(row.created_ms, &row.body), channel.direct.clone())));
        }
    }
    Ok(found)
}

/// The fingerprints of the newest imported messages of some accounts, each with its account.
fn newest_messages(pass: &Pass<'_>, accounts: &HashSet<u64>) -> Result<HashMap<u64, u64>> {
    let (mut newest, mut next) = (HashMap::<u64, Vec<(u64, u64)>>::new(), Key::Message(ChannelId(0), 0));
    loop {
        let page = pass.target.view().rows::<Message>(
            next..=Key::Message(ChannelId(u64::MAX), u64::MAX),
            Direction::Up,
            PAGE_CHUNK_ROWS,
        )?;
        let Some(&(Key::Message(stream, seq), _)) = page.last() else { break };
        next = Key::Message(stream, seq + 1);
        for (_, row) in page.iter().filter(|(_, row)| row.is_imported() && accounts.contains(&row.sender)) {
            let own = newest.entry(row.sender).or_default();
            own.insert(
                own.partition_point(|(ms, _)| *ms > row.created_ms),
                (row.created_ms, fingerprint(row.created_ms, &row.body)),
            );
            own.truncate(SAMPLE_MESSAGES);
        }
        pass.target.advance(0)?;
    }
    Ok(newest.iter().flat_map(|(user, own)| own.iter().map(|(_, fingerprint)| (*fingerprint, *user))).collect())
}
