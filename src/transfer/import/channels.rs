//! Chooses the conversation for each channel of an archive, and imports the channel into it.

mod links;

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use holdfast_archive::model::{Channel, ChannelKind as SourceKind};
use holdfast_core::access::is_open;
use holdfast_core::chat::history::commands::{Action, ImportChannel};
use holdfast_core::chat::history::row::{ImportedChannel, Importing};
use holdfast_core::chat::{forms, head, history};
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::limits::{CHANNEL_NAME_CHARS_MAX, GROUP_PEOPLE_MAX, TOPIC_CHARS_MAX};
use holdfast_core::retention::scan;
use holdfast_core::rows::{self, ChannelKind};
use holdfast_core::sites::{self, zones};
use holdfast_core::view::ViewExt as _;
use links::Links;

use super::content::one_line;
use super::limits::CHANNEL_ATTEMPTS_MAX;
use super::run::{Pass, format_name, zone_sites};
use super::target::refused;
use super::{Result, members, messages, preferences, removals, settings};

/// Where a channel's messages go.
pub(super) struct Destination {
    /// In a dry pass, a new conversation has the ID 0.
    pub(super) row: rows::Channel,
    /// Its members and existing messages may be changed.
    pub(super) is_importing: bool,
    /// The existing conversations whose history it gets, unless that is recorded already.
    pub(super) continues: Vec<u64>,
}

/// What a pass knows of all conversations.
struct Conversations {
    links: Links,
    /// The names and sets of people that a dry pass has given out.
    planned: HashSet<(String, Vec<u64>)>,
    /// The conversations that a dry pass has renamed.
    freed: HashSet<u64>,
    zone: Option<u64>,
    /// The private channels from before this pass, by their names in lower case.
    private: HashMap<String, Vec<u64>>,
    /// The importing conversations that no channel of the archive has claimed yet.
    unclaimed: BTreeMap<ChannelId, removals::Origin>,
    /// How many channels of the archive have each key. Two people with one account can have two for one direct message.
    sharers: HashMap<u64, usize>,
}

fn private_channels(pass: &Pass<'_>) -> Result<HashMap<String, Vec<u64>>> {
    let mut found = HashMap::<_, Vec<_>>::new();
    for row in scan::by_id::<rows::Channel>(pass.target.view(), |id| Key::Channel(ChannelId(id))) {
        let (id, row) = row?;
        if row.kind() == ChannelKind::Private
            && !row.is_group()
            && !history::is_importing(pass.target.view(), ChannelId(id))?
        {
            found.entry(row.name.to_lowercase()).or_default().push(id);
        }
    }
    Ok(found)
}

pub(super) fn import(pass: &mut Pass<'_>) -> Result<()> {
    let mut all = Conversations {
        links: Links::read(pass)?,
        planned: HashSet::new(),
        freed: HashSet::new(),
        zone: zone_sites(pass.target)?,
        private: private_channels(pass)?,
        unclaimed: removals::earlier_conversations(pass)?,
        sharers: HashMap::new(),
    };
    for source in &pass.archive.channels {
        let wanted = convert(pass, source);
        *all.sharers.entry(links::key(pass, source, &wanted, is_open(wanted.kind()))).or_default() += 1;
    }
    // A renamed channel must give up its name before another takes it.
    let mut order = Vec::from_iter(0..pass.archive.channels.len());
    order.sort_by_key(|index| all.links.successors.contains(index));
    for index in order {
        let before = (pass.ledger.clone(), pass.additions.clone(), *pass.target.progress.lock());
        let linking = pass.links.pending.len();
        for attempt in 1.. {
            match import_one(pass, &mut all, index) {
                // A user was faster. The next attempt compares again.
                Err(error)
                    if matches!(error.code(), "stale_version" | "channel_name_taken")
                        && attempt < CHANNEL_ATTEMPTS_MAX =>
                {
                    (pass.ledger, pass.additions, *pass.target.progress.lock()) = before.clone();
                    pass.links.pending.truncate(linking);
                }
                outcome => {
                    outcome?;
                    break;
                }
            }
        }
        pass.target.advance(1)?;
    }
    if pass.is_newest { removals::handle_missing_conversations(pass, all.unclaimed) } else { Ok(()) }
}

fn import_one(pass: &mut Pass<'_>, all: &mut Conversations, index: usize) -> Result<()> {
    let source = &pass.archive.channels[index];
    let mut wanted = convert(pass, source);
    for is_public in [false, true] {
        let link = all.links.get(pass, links::key(pass, source, &wanted, is_public))?;
        link.inspect(|link| _ = all.unclaimed.remove(&ChannelId(link.channel)));
    }
    if source.kind == SourceKind::Direct && wanted.direct.is_empty() {
        return fail(pass, index, "members_unknown");
    }
    // An older archive must not publish a channel that has since become private.
    if !pass.is_newest
        && all.links.get(pass, links::key(pass, source, &wanted, false))?.is_some()
        && is_open(wanted.kind())
    {
        wanted.set_kind(ChannelKind::Private);
    }
    let key = links::key(pass, source, &wanted, is_open(wanted.kind()));
    let link = all.links.get(pass, key)?;
    let existing = link.map(|link| row(pass, link.channel)).transpose()?;
    if existing.as_ref().is_some_and(Option::is_none) || !all.is_in_zone(pass, link, &wanted)? {
        return fail(pass, index, "outside_zone");
    }
    close_other_visibility(pass, &all.links, index, &wanted)?;
    let destination = if let Some((link, old)) = link.zip(existing.flatten()) {
        pass.ledger.channels.skip("already_imported", &source.id);
        update(pass, ImportChannel { key, link, channel: wanted, picture: None, continues: Vec::new() }, &old, false)?
    } else {
        pass.ledger.channels.imported += 1;
        all.place(pass, index, key, wanted)?
    };
    all.unclaimed.remove(&ChannelId(destination.row.id));
    settings::update(pass, source, &destination)?;
    let may_append = members::update(pass, source, &destination)?;
    let is_shared = all.sharers.get(&key).is_some_and(|count| *count > 1);
    let imported = messages::import(pass, index, &destination, messages::Terms { may_append, is_shared })?;
    preferences::update(pass, source, &destination, imported)
}

fn fail(pass: &mut Pass<'_>, index: usize, rule: &str) -> Result<()> {
    let id = &pass.archive.channels[index].id;
    pass.ledger.channels.fail(rule, id);
    for item in pass.archive.messages(index).map_err(refused)? {
        let item = item.map_err(refused)?;
        if !item.placeholder {
            pass.ledger.messages.fail(rule, format_args!("{id} {}", item.message.id));
        }
    }
    pass.target.advance(pass.archive.message_count(index))
}

fn row(pass: &Pass<'_>, id: u64) -> Result<Option<Arc<rows::Channel>>> {
    Ok(pass.target.view().row(Key::Channel(ChannelId(id)))?)
}

/// The conversation that a channel of the archive would be.
fn convert(pass: &Pass<'_>, source: &Channel) -> rows::Channel {
    let people =
        || BTreeSet::from_iter(source.members.iter().flatten().filter_map(|member| pass.account(&member.person)));
    let (kind, direct) = match source.kind {
        SourceKind::Public => (ChannelKind::Public, BTreeSet::new()),
        SourceKind::Private if pass.public_channels.contains(source.id.as_str()) => {
            (ChannelKind::Public, BTreeSet::new())
        }
        SourceKind::Announcement => (ChannelKind::Announcement, BTreeSet::new()),
        SourceKind::Direct if people().len() <= 2 => (ChannelKind::Direct, people()),
        SourceKind::Direct | SourceKind::Group if people().len() <= GROUP_PEOPLE_MAX => {
            (ChannelKind::Private, people())
        }
        SourceKind::Private | SourceKind::Direct | SourceKind::Group => (ChannelKind::Private, BTreeSet::new()),
    };
    let valid = |name: &str| forms::channel_name(&one_line(name, CHANNEL_NAME_CHARS_MAX)).ok();
    let fallback =
        || direct.is_empty().then(|| valid(&source.id).unwrap_or_else(|| format_name(pass.archive.format).to_owned()));
    let is_direct = kind == ChannelKind::Direct;
    rows::Channel {
        kind: kind.into(),
        name: valid(&source.name).filter(|_| !is_direct).or_else(fallback).unwrap_or_default(),
        topic: forms::topic(&one_line(&source.topic, TOPIC_CHARS_MAX)).unwrap_or_default(),
        creator: pass.account(&source.creator).or(direct.first().copied()).unwrap_or(0),
        created_ms: source.created_ms,
        archived: source.archived && !is_direct,
        direct: direct.into_iter().collect(),
        ..Default::default()
    }
}

/// Brings the name and topic of a linked conversation up to date. `is_new_link` logs the link in any case.
fn update(pass: &Pass<'_>, mut command: ImportChannel, old: &rows::Channel, is_new_link: bool) -> Result<Destination> {
    let (view, wanted) = (pass.target.view(), &mut command.channel);
    let mark = view.row::<Importing>(Key::Importing(ChannelId(old.id)))?;
    wanted.archived |= command.link.is_separate && !wanted.direct.is_empty();
    if command.link.is_separate || is_open(wanted.kind()) && history::find_conversation(view, wanted)?.is_some() {
        wanted.name.clear();
    }
    let differs = |new: &String, old: &String| !new.is_empty() && new != old;
    let has_changed = mark.as_ref().is_some_and(|mark| {
        mark.stays_archived != wanted.archived || differs(&wanted.name, &old.name) || differs(&wanted.topic, &old.topic)
    });
    if is_new_link || has_changed && pass.is_newest {
        pass.target.log(Action::Channel(Box::new(command)))?;
    }
    Ok(Destination { row: old.clone(), is_importing: mark.is_some(), continues: Vec::new() })
}

/// A channel that changed between public and private is imported again. Its other copy stays archived, without members.
fn close_other_visibility(pass: &mut Pass<'_>, links: &Links, index: usize, wanted: &rows::Channel) -> Result<()> {
    let source = &pass.archive.channels[index];
    let key = links::key(pass, source, wanted, !is_open(wanted.kind()));
    let Some(link) = links.get(pass, key)? else { return Ok(()) };
    let Some(old) = row(pass, link.channel)? else { return Ok(()) };
    pass.ledger.lose("visibility_changed", &source.id);
    if !pass.is_newest {
        return Ok(());
    }
    removals::update_copy(pass, index, ChannelId(old.id))?;
    close_linked(pass, (key, link), &old)
}

fn close_linked(pass: &Pass<'_>, (key, link): (u64, ImportedChannel), old: &rows::Channel) -> Result<()> {
    let channel = rows::Channel { archived: true, ..old.clone() };
    if !update(pass, ImportChannel { key, link, channel, picture: None, continues: Vec::new() }, old, false)?
        .is_importing
    {
        return Ok(());
    }
    if is_open(old.kind()) {
        settings::close_archive(pass, ChannelId(old.id))?;
    }
    members::remove_all(pass.target, old.id)
}

/// Closes a channel that the source no longer has. Its link may have passed to a channel of the same name.
pub(super) fn close(pass: &Pass<'_>, old: &rows::Channel) -> Result<()> {
    let key = super::keys::derive(pass.source, &[b"closed", &old.id.to_be_bytes()]);
    close_linked(pass, (key, new_link(pass, old.id)), old)
}

fn new_link(pass: &Pass<'_>, channel: u64) -> ImportedChannel {
    ImportedChannel { channel, is_separate: false, source: if pass.is_current_version { pass.workspace() } else { 0 } }
}

impl Conversations {
    /// Whether this site holds a conversation, and no site outside the run's zone does. A direct message follows its people.
    fn is_in_zone(&self, pass: &Pass<'_>, link: Option<ImportedChannel>, wanted: &rows::Channel) -> Result<bool> {
        let view = pass.target.view();
        let Some(site) = sites::own(view)? else { return Ok(true) };
        let own = sites::bit(site.number);
        let scopes = link.map_or_else(|| wanted.direct.clone(), |link| vec![link.channel]);
        let mut holders = if scopes.is_empty() { own } else { 0 };
        for scope in scopes {
            let is_planned = scope <= pass.accounts.len() as u64;
            holders |= if is_planned { own } else { zones::holders(view, &site, scope)? };
        }
        Ok(holders & own != 0 && self.zone.is_none_or(|zone| holders & site.peers() & !zone == 0))
    }

    /// Finds or creates the conversation of a channel that no earlier run has linked.
    fn place(&mut self, pass: &mut Pass<'_>, index: usize, key: u64, mut wanted: rows::Channel) -> Result<Destination> {
        let (source, view) = (&pass.archive.channels[index], pass.target.view());
        if let Some(old) = self.find_renamed(pass, index, &wanted)? {
            let link = ImportedChannel { is_separate: old.kind != wanted.kind, ..new_link(pass, old.id) };
            if pass.target.is_dry && old.name != wanted.name && history::is_importing(view, ChannelId(old.id))? {
                self.freed.insert(old.id);
            }
            return update(
                pass,
                ImportChannel { key, link, channel: wanted, picture: None, continues: Vec::new() },
                &old,
                true,
            );
        }
        let shortened =
            source.name.chars().count() > CHANNEL_NAME_CHARS_MAX || source.topic.chars().count() > TOPIC_CHARS_MAX;
        let is_large_group = source.kind == SourceKind::Group && wanted.direct.is_empty();
        for (_, rule) in
            [(shortened, "name_shortened"), (is_large_group, "large_group")].iter().filter(|(applies, _)| *applies)
        {
            pass.ledger.lose(rule, &source.id);
        }
        let mut link = new_link(pass, 0);
        let is_archived_group = wanted.is_group() && wanted.archived;
        if !is_archived_group {
            let is_planned = !self.plan(pass, &wanted);
            match history::find_conversation(view, &wanted)?.filter(|id| !self.freed.contains(&id.0)) {
                Some(id)
                    if !is_planned && !self.links.stale.contains(&key) && self.is_reusable(pass, id, &wanted)? =>
                {
                    link.channel = id.0
                }
                found => link.is_separate = is_planned || found.is_some(),
            }
        }
        let continues = if link.channel == 0 { self.namesakes(pass, &wanted)? } else { Vec::new() };
        if link.is_separate {
            wanted = self.separate(pass, wanted)?;
            pass.ledger.lose("separate_conversation", &source.id);
        }
        let picture = pass.store_picture(source.picture.as_ref(), &source.id)?;
        let command = ImportChannel { key, link, channel: wanted.clone(), picture, continues: continues.clone() };
        pass.target.log(Action::Channel(Box::new(command)))?;
        pass.files.release(pass.target)?;
        if !pass.target.is_dry {
            self.links.stale.remove(&key);
        }
        let id = self.links.get(pass, key)?.unwrap_or(link).channel;
        Ok(Destination { row: rows::Channel { id, ..wanted }, is_importing: true, continues })
    }

    /// The existing conversations with the same people or name, public or private. Their policies and holds cover the imported one.
    fn namesakes(&self, pass: &Pass<'_>, wanted: &rows::Channel) -> Result<Vec<u64>> {
        let view = pass.target.view();
        if !pass.is_current_version {
            return Ok(Vec::new());
        }
        let kind = if wanted.direct.is_empty() { ChannelKind::Public } else { wanted.kind() };
        let found = history::find_conversation(view, &rows::Channel { kind: kind.into(), ..wanted.clone() })?;
        let private = self.private.get(&wanted.name.to_lowercase()).filter(|_| wanted.direct.is_empty());
        Ok(found.map(|id| id.0).into_iter().chain(private.into_iter().flatten().copied()).collect())
    }

    /// Reserves a public name or a set of people in a dry pass. False if it is reserved already.
    fn plan(&mut self, pass: &Pass<'_>, row: &rows::Channel) -> bool {
        let name = if row.direct.is_empty() { row.name.to_lowercase() } else { row.kind.to_string() };
        let is_unique = is_open(row.kind()) || !row.direct.is_empty();
        !pass.target.is_dry || !is_unique || self.planned.insert((name, row.direct.clone()))
    }

    /// Whether an existing conversation is empty, and shows the history to nobody who could not read it in the source.
    fn is_reusable(&self, pass: &Pass<'_>, id: ChannelId, wanted: &rows::Channel) -> Result<bool> {
        let Some(old) = row(pass, id.0)? else { return Ok(false) };
        let link = new_link(pass, id.0);
        Ok(old.kind == wanted.kind
            && !old.archived
            && !wanted.archived
            && head(pass.target.view(), id)?.last_seq == 0
            && (!old.direct.is_empty() || self.zone.is_none() && !members::has_outsiders(pass.target, id)?)
            && self.is_in_zone(pass, Some(link), wanted)?)
    }

    /// A conversation for history whose own place is taken. That of a direct or group message is an archive beside the live one.
    fn separate(&mut self, pass: &Pass<'_>, mut row: rows::Channel) -> Result<rows::Channel> {
        if !row.direct.is_empty() {
            return Ok(rows::Channel { kind: ChannelKind::Private.into(), archived: true, ..row });
        }
        let (base, format) = (one_line(&row.name, CHANNEL_NAME_CHARS_MAX - 20), format_name(pass.archive.format));
        for number in 1.. {
            row.name = if number == 1 { format!("{base} ({format})") } else { format!("{base} ({format} {number})") };
            if history::find_conversation(pass.target.view(), &row)?.is_none() && self.plan(pass, &row) {
                break;
            }
        }
        Ok(row)
    }

    /// The imported conversation that has the same messages. Under another name, it needs an admin's confirmation.
    fn find_renamed(
        &mut self,
        pass: &mut Pass<'_>,
        index: usize,
        wanted: &rows::Channel,
    ) -> Result<Option<Arc<rows::Channel>>> {
        let Some(old) = self.links.take_similar(pass, index, wanted)? else { return Ok(None) };
        let is_same = self.is_in_zone(pass, Some(new_link(pass, old.id)), wanted)?
            && (!old.direct.is_empty() || old.name == wanted.name || links::confirm(pass, index, wanted, &old));
        Ok(is_same.then_some(old))
    }
}
