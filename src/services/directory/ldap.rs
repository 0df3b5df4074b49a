//! People and groups out of an LDAP directory. Groups within groups are followed here: servers do that slowly, or not at all.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt as _;
use holdfast_base::clock::now_ms;
use holdfast_core::rows::{Directory, DirectoryKind, DirectorySettings};

use super::people::{Memberships, named_groups};
use super::wire::{Entry, Search, Wire};
use super::{Cause, Person, Trouble, dn};
use crate::limits;

/// All of a directory.
#[derive(Default)]
pub(super) struct Reading {
    pub(super) people: Vec<Person>,
    /// Those of the known people who are outside the base now.
    pub(super) moved: Vec<Person>,
    /// The whole and the short name of each group, by the name that is compared.
    pub(super) groups: BTreeMap<Arc<str>, (String, String)>,
    /// Why it is not to be believed that somebody is missing, there or in a group.
    pub(super) doubt: Option<Trouble>,
}

/// What is asked of a person.
pub(super) fn attributes(settings: &DirectorySettings) -> Vec<&str> {
    let mut all = vec![
        settings.id_attribute.as_str(),
        &settings.username_attribute,
        &settings.display_name_attribute,
        &settings.mail_attribute,
        "cn",
    ];
    all.extend_from_slice(match settings.kind() {
        DirectoryKind::ActiveDirectory => &["userAccountControl", "accountExpires", "objectSid", "primaryGroupID"],
        _ => &["uid", "nsAccountLock", "pwdAccountLockedTime"],
    });
    all
}

/// A time of Windows, which counts tenths of microseconds from 1601 on, in Unix milliseconds.
pub(super) const fn unix_ms(time: i64) -> i64 {
    time / 10_000 - 11_644_473_600_000
}

/// Somebody without groups.
pub(super) fn person(settings: &DirectorySettings, entry: &Entry) -> Person {
    let shown = Some(entry.text(&settings.display_name_attribute)).filter(|name| !name.is_empty());
    let disabled = entry.number("userAccountControl").is_some_and(|flags| flags & 2 != 0)
        || entry.number("accountExpires").is_some_and(|end| end > 0 && unix_ms(end) < now_ms() as i64)
        || entry.text("nsAccountLock").eq_ignore_ascii_case("true")
        // Any other time there is a lock that passes.
        || entry.text("pwdAccountLockedTime") == "000001010000Z";
    let id = Some(entry.bytes(&settings.id_attribute)).filter(|id| id.len() <= limits::DIRECTORY_TEXT_BYTES_MAX);
    Person {
        id: Bytes::copy_from_slice(id.unwrap_or_default()),
        name: entry.text(&settings.username_attribute).to_owned(),
        display_name: shown.unwrap_or(entry.text("cn")).to_owned(),
        mail: entry.text(&settings.mail_attribute).to_owned(),
        disabled,
        groups: BTreeSet::new(),
    }
}

/// How groups name somebody.
fn as_member<'a>(settings: &DirectorySettings, entry: &'a Entry) -> &'a str {
    if settings.member_attribute.eq_ignore_ascii_case("memberUid") { entry.text("uid") } else { &entry.dn }
}

/// The filter for somebody's primary group in Active Directory, which does not list its members.
fn primary_group(entry: &Entry) -> Option<String> {
    let (domain, _) = entry.bytes("objectSid").split_last_chunk::<4>()?;
    let number = u32::try_from(entry.number("primaryGroupID")?).ok()?;
    Some(dn::equal("objectSid", &[domain, &number.to_le_bytes()].concat()))
}

/// The groups of one person, level by level.
pub(super) async fn groups_of(
    wire: &mut Wire,
    settings: &DirectorySettings,
    entry: &Entry,
) -> Result<BTreeSet<Arc<str>>, Trouble> {
    let having = |member: &str| dn::equal(&settings.member_attribute, member.as_bytes());
    let (mut all, mut ahead) = (BTreeSet::new(), vec![having(as_member(settings, entry))]);
    ahead.extend(primary_group(entry));
    while !ahead.is_empty() && named_groups(settings).next().is_some() {
        let some = ahead.split_off(ahead.len().saturating_sub(limits::DIRECTORY_FILTER_TERMS));
        let filter = format!("(&{}(|{}))", settings.groups_filter, some.concat());
        let found =
            wire.all(Search { base: &settings.groups_base, filter: Some(&filter), attributes: &["1.1"] }).await?;
        ahead
            .extend(found.iter().filter(|group| all.insert(dn::form(&group.dn).into())).map(|group| having(&group.dn)));
    }
    Ok(all)
}

/// Marks those of these people below `base` whom the admin's own filter calls disabled.
pub(super) async fn mark_disabled(
    wire: &mut Wire,
    settings: &DirectorySettings,
    base: &str,
    people: &mut [Person],
) -> Result<(), Trouble> {
    if !settings.disabled_filter.is_empty() && !people.is_empty() {
        let (filter, id) =
            (format!("(&{}{})", settings.people_filter, settings.disabled_filter), settings.id_attribute.as_str());
        let found = wire.all(Search { base, filter: Some(&filter), attributes: &[id] }).await?;
        let ids: HashSet<&[u8]> = found.iter().map(|entry| entry.bytes(id)).collect();
        people.iter_mut().for_each(|person| person.disabled |= ids.contains(&*person.id));
    }
    Ok(())
}

/// Reads all of a directory. `known` are the people who have accounts. Groups are read where they matter, or with `all_groups`.
pub(super) async fn read(directory: &Directory, known: &[Bytes], all_groups: bool) -> Result<Reading, Trouble> {
    let whole = read_whole(directory, known, all_groups).boxed();
    let read = tokio::time::timeout(Duration::from_secs(limits::DIRECTORY_READ_SECONDS), whole).await;
    read.map_err(|_| Cause::Timeout.of(format!("not all of it within {} s", limits::DIRECTORY_READ_SECONDS)))?
}

async fn read_whole(directory: &Directory, known: &[Bytes], all_groups: bool) -> Result<Reading, Trouble> {
    let (settings, mut reading) = (&directory.settings, Reading::default());
    let mut wire = Wire::open(directory, limits::DIRECTORY_READ_BYTES_MAX).await?;
    let mut memberships = Memberships::default();
    if all_groups || named_groups(settings).next().is_some() {
        memberships = read_groups(&mut wire, settings, &mut reading).await?;
    }
    let whole = |entry: &Entry| {
        let (member, primary) = (dn::form(as_member(settings, entry)), primary_group(entry));
        Person {
            groups: memberships.of(primary.as_deref().into_iter().chain([member.as_str()])),
            ..person(settings, entry)
        }
    };
    let attributes = &attributes(settings);
    let search = Search { base: &settings.base, filter: Some(&settings.people_filter), attributes };
    wire.each(search, &mut |entry| reading.people.push(whole(&entry))).boxed().await?;
    mark_disabled(&mut wire, settings, &settings.base, &mut reading.people).await?;
    if reading.people.iter().all(|person| person.id.is_empty() || person.name.is_empty()) {
        let (count, id, name) = (reading.people.len(), &settings.id_attribute, &settings.username_attribute);
        reading.doubt =
            Some(Cause::Nobody.of(format!("{count} entries below {}, none with {id} and {name}", settings.base)));
        return Ok(reading);
    }
    let there: HashSet<&Bytes> = reading.people.iter().map(|person| &person.id).collect();
    let missing: Vec<String> =
        known.iter().filter(|id| !there.contains(id)).map(|id| dn::equal(&settings.id_attribute, id)).collect();
    let root = dn::root(&settings.base);
    for some in missing.chunks(limits::DIRECTORY_FILTER_TERMS) {
        let filter = format!("(&{}(|{}))", settings.people_filter, some.concat());
        match wire.all(Search { base: &root, filter: Some(&filter), attributes }).await {
            // The service account sees nothing above the base.
            Err(trouble) if trouble.code == Cause::BaseMissing => break,
            found => reading.moved.extend(found?.iter().map(whole)),
        }
    }
    mark_disabled(&mut wire, settings, &root, &mut reading.moved).await?;
    Ok(reading)
}

async fn read_groups(
    wire: &mut Wire,
    settings: &DirectorySettings,
    reading: &mut Reading,
) -> Result<Memberships, Trouble> {
    let member = settings.member_attribute.to_ascii_lowercase();
    let attributes = &[member.as_str(), &settings.group_name_attribute, "objectSid"];
    let found =
        wire.all(Search { base: &settings.groups_base, filter: Some(&settings.groups_filter), attributes }).await?;
    let (mut memberships, mut has_members) = (Memberships::default(), false);
    for mut group in found {
        let key: Arc<str> = dn::form(&group.dn).into();
        reading.groups.insert(key.clone(), (group.dn.clone(), group.text(&settings.group_name_attribute).to_owned()));
        let mut note = |member: String| memberships.0.entry(member).or_default().push(key.clone());
        note(dn::equal("objectSid", group.bytes("objectSid")));
        loop {
            let (members, next) = members_in(&group, &member);
            has_members |= !members.is_empty();
            members.iter().for_each(|one| note(dn::form(&String::from_utf8_lossy(one))));
            let Some(next) = next else { break };
            let more = wire.all(Search { base: &group.dn, filter: None, attributes: &[&next] }).await?.pop();
            group = more.ok_or_else(|| Cause::GroupMissing.of(&key))?;
        }
        tokio::task::coop::consume_budget().await;
    }
    let unread =
        named_groups(settings).find(|name| !has_members || !reading.groups.contains_key(dn::form(name).as_str()));
    reading.doubt = unread.map(|name| Cause::GroupMissing.of(format!("{name}, with the attribute {member}")));
    Ok(memberships)
}

/// The members that an entry has, and what to ask for to get more: Windows gives 1,500 at a time, as `member;range=0-1499`.
fn members_in<'a>(group: &'a Entry, attribute: &str) -> (&'a [Vec<u8>], Option<String>) {
    let ranged = group.values.iter().find_map(|(name, some)| {
        let (_, last) = name.strip_prefix(attribute)?.strip_prefix(";range=")?.split_once('-')?;
        Some((
            some.as_slice(),
            last.parse::<u32>().ok().map(|last| format!("{attribute};range={}-*", u64::from(last) + 1)),
        ))
    });
    ranged.unwrap_or_else(|| (group.values.get(attribute).map_or(&[], Vec::as_slice), None))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(values: &[(&str, &str)]) -> Entry {
        let all = |text: &str| text.split_whitespace().map(Vec::from).collect();
        Entry {
            dn: String::new(),
            values: values.iter().map(|(name, text)| (name.to_lowercase(), all(text))).collect(),
        }
    }

    #[test]
    fn large_groups_of_windows_are_read_to_their_end() {
        let read = |values: &[(&str, &str)]| {
            let group = entry(values);
            let (members, next) = members_in(&group, "member");
            (members.len(), next)
        };
        assert_eq!(
            read(&[("member", ""), ("member;range=0-1499", "a b")]),
            (2, Some("member;range=1500-*".to_owned()))
        );
        assert_eq!([read(&[("member;range=1500-*", "c")]), read(&[("member", "c")])], [(1, None), (1, None)]);
    }

    #[test]
    fn each_kind_says_in_its_way_who_is_disabled() {
        for (attribute, yes, no) in [
            ("userAccountControl", "514", "528"),
            ("accountExpires", "132000000000000000", "0"),
            ("accountExpires", "1", "9223372036854775807"),
            ("nsAccountLock", "TRUE", "false"),
            ("pwdAccountLockedTime", "000001010000Z", "20261225000000Z"),
        ] {
            let disabled = |value| person(&DirectorySettings::default(), &entry(&[(attribute, value)])).disabled;
            assert_eq!([yes, no].map(disabled), [true, false], "{attribute}");
        }
    }
}
