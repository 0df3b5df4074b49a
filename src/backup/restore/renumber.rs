//! Another history of this installation, read with IDs that mean the same as on the running server.
//!
//! While the log's clock is ahead of the real one, each ID is the previous one plus 1, so two histories give the same IDs to different things.
//!
//! - What both histories have keeps its ID.
//! - Anything else gets a new ID if the server has used the old one, or may still hand it out.
//! - The new ID is derived from the old one and the creation time, so a later run finds it on the server.
//!
//! Must never write to either state.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::RangeInclusive;
use std::sync::Arc;

use holdfast_core::access::is_open;
use holdfast_core::assistants::{cases, row::Case};
use holdfast_core::ids::{ChannelId, ID_EPOCH_MS, UserId, WebhookId, first_id_at};
use holdfast_core::keys::Key;
use holdfast_core::retention::scan;
use holdfast_core::rows::{self, Channel, Message, Value};
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};

type Result<T> = std::result::Result<T, ViewError>;

/// The bits of an ID below its time.
const TIME_SHIFT: u32 = 22;
/// The node bits that do not name a site.
const NODE_SHIFT: u32 = 12;
const NODE_MASK: u64 = 0xf << NODE_SHIFT;
/// Marks an ID that does not come from the clock.
pub(crate) const DERIVED: u64 = 1 << 63;

/// The kinds of rows that give an ID its meaning, each before those that refer to it.
const KINDS: [Key; 7] = [
    Key::User(UserId(0)),
    Key::Webhook(WebhookId(0)),
    Key::Slash(WebhookId(0)),
    Key::Channel(ChannelId(0)),
    Key::ChannelAlias(ChannelId(0)),
    Key::Message(ChannelId(0), 0),
    Key::Thread(ChannelId(0)),
];

/// What an ID names.
enum Subject {
    Sender {
        created_ms: u64,
        name: String,
    },
    Channel(Arc<Channel>),
    /// The direct message or group that stands for the one with this ID.
    Alias(Arc<Channel>),
    Message(Arc<Message>),
    /// By its first message.
    Thread(Arc<Message>),
}

impl Subject {
    fn of(view: &dyn View, key: Key, value: Value) -> Result<Option<(u64, Self)>> {
        let id = key.rank() as u64;
        let sender = |created_ms, name: &str| Some((id, Self::Sender { created_ms, name: name.to_owned() }));
        let thread = |row: &rows::Thread| {
            let root = view.row::<Message>(Key::Message(ChannelId(row.channel), row.seq))?;
            Ok(root.map(|root| (id, Self::Thread(root))))
        };
        Ok(match value {
            Value::User(row) => sender(row.created_ms, &row.username),
            Value::Webhook(row) => sender(row.created_ms, &row.name),
            Value::Slash(row) => sender(row.created_ms, row.spec.as_ref().map_or("", |spec| &spec.name)),
            Value::Channel(row) => Some((id, Self::Channel(row))),
            Value::Message(row) => Some((row.id, Self::Message(row))),
            Value::Thread(row) => return thread(&row),
            Value::Reference(alias) => match view.row::<rows::Thread>(Key::Thread(ChannelId(alias.id)))? {
                Some(row) => return thread(&row),
                None => view.row::<Channel>(Key::Channel(ChannelId(alias.id)))?.map(|row| (id, Self::Alias(row))),
            },
            _ => None,
        })
    }

    fn created_ms(&self) -> u64 {
        match self {
            Self::Sender { created_ms, .. } => *created_ms,
            Self::Channel(row) | Self::Alias(row) => row.created_ms,
            Self::Message(row) | Self::Thread(row) => row.created_ms,
        }
    }
}

/// The time of the log's clock that an ID was made at.
pub(crate) const fn id_ms(id: u64) -> u64 {
    (id >> TIME_SHIFT) + ID_EPOCH_MS
}

/// A record that arrived in a diverged tail has the time of its ID, whatever the real clock said.
pub(crate) const fn is_redated(id: u64, one_ms: u64, other_ms: u64) -> bool {
    one_ms == id_ms(id) || other_ms == id_ms(id)
}

/// The ID that replaces another, without its node. It lies at the time of creation, which the server's clock has passed.
pub(crate) fn replacement(id: u64, created_ms: u64) -> u64 {
    const LOW: u64 = (1 << TIME_SHIFT) - 1;
    // Imported history may be older than any ID.
    let at_ms = if created_ms < ID_EPOCH_MS { ID_EPOCH_MS + (created_ms ^ id >> TIME_SHIFT) % LOW } else { created_ms };
    first_id_at(at_ms) | id & LOW & !NODE_MASK
}

/// The new IDs, by the old ones.
#[derive(Default)]
struct Numbers(HashMap<u64, u64>);

impl Numbers {
    fn find(source: &dyn View, live: &dyn View, now_ms: u64) -> Result<Self> {
        let lost = differing(source, live)?;
        let bases: HashSet<u64> = lost.iter().map(|(id, subject)| replacement(*id, subject.created_ms())).collect();
        let mut taken: HashSet<u64> = lost.iter().map(|(id, _)| *id).collect();
        let mut here = HashMap::<u64, Vec<Subject>>::new();
        for found in subject_rows(live).take_while(|_| !lost.is_empty()) {
            let (key, value) = found?;
            let wanted = |(id, _): &(u64, Subject)| taken.contains(id) || bases.contains(&(id & !NODE_MASK));
            if let Some((id, subject)) = Subject::of(live, key, value)?.filter(wanted) {
                here.entry(id).or_default().push(subject);
            }
        }
        // One log record may create several things with one ID. The first decides.
        let (mut numbers, mut decided) = (Self::default(), HashSet::new());
        for (id, subject) in lost.iter().filter(|(id, _)| decided.insert(*id)) {
            let is_at =
                |at: &u64| here.get(at).is_some_and(|all| all.iter().any(|one| numbers.is_same(*id, subject, one)));
            if is_at(id) {
                continue;
            }
            let base = replacement(*id, subject.created_ms());
            let choices = (0..=NODE_MASK >> NODE_SHIFT).rev().map(|node| base | node << NODE_SHIFT);
            let mut choices = choices.filter(|choice| !taken.contains(choice));
            let new = match choices.clone().find(is_at) {
                Some(earlier) => earlier,
                None if !here.contains_key(id) && *id < first_id_at(now_ms + 1) => continue,
                None => choices
                    .find(|choice| !here.contains_key(choice))
                    .ok_or_else(|| ViewError(format!("no ID is free to replace {id}")))?,
            };
            taken.insert(new);
            numbers.0.insert(*id, new);
        }
        // The ID of a case is derived from its desk and its visitor.
        for found in scan::by_id::<Case>(source, |id| Key::Case(ChannelId(id))) {
            let (id, case) = found?;
            let new = cases::channel_id(numbers.get(case.desk), UserId(numbers.get(case.visitor))).0;
            numbers.0.extend((new != id).then_some((id, new)));
        }
        Ok(numbers)
    }

    fn get(&self, id: u64) -> u64 {
        self.0.get(&id).copied().unwrap_or(id)
    }

    /// Compares only what cannot change.
    fn is_same(&self, id: u64, lost: &Subject, here: &Subject) -> bool {
        let (lost_ms, here_ms) = (lost.created_ms(), here.created_ms());
        match (lost, here) {
            (Subject::Sender { name, .. }, Subject::Sender { name: other, .. }) => {
                lost_ms == here_ms || is_redated(id, lost_ms, here_ms) && name == other
            }
            (Subject::Channel(lost), Subject::Channel(here)) => {
                let is_alike = is_open(lost.kind()) == is_open(here.kind());
                self.get(lost.creator) == here.creator
                    && (is_alike || lost.version.max(here.version) > 1)
                    && (lost_ms == here_ms || is_redated(id, lost_ms, here_ms) && is_alike && lost.name == here.name)
            }
            (Subject::Channel(lost), Subject::Alias(here)) => {
                let people: HashSet<u64> = lost.direct.iter().map(|user| self.get(*user)).collect();
                let shared = here.direct.iter().filter(|user| people.contains(user)).count();
                // A group may have grown on either side.
                lost.kind == here.kind && shared > 0 && shared == people.len().min(here.direct.len())
            }
            (Subject::Message(lost), Subject::Message(here)) | (Subject::Thread(lost), Subject::Thread(here)) => {
                let is_stub = lost.client_id.is_empty() || here.client_id.is_empty();
                (lost_ms == here_ms || is_redated(lost.id, lost_ms, here_ms))
                    && (is_stub || lost.client_id == here.client_id && self.get(lost.sender) == here.sender)
            }
            _ => false,
        }
    }

    /// IDs are 8 bytes in every key, and far above any `seq` or count.
    fn key(&self, key: Key) -> Key {
        let mut bytes = key.encode().to_vec();
        for field in bytes[1..].as_chunks_mut::<8>().0 {
            *field = self.get(u64::from_be_bytes(*field)).to_be_bytes();
        }
        Key::decode(&bytes).unwrap_or(key)
    }

    fn set<'a>(&self, ids: impl IntoIterator<Item = &'a mut u64>) {
        ids.into_iter().for_each(|id| *id = self.get(*id));
    }

    fn set_sorted(&self, ids: &mut [u64]) {
        if ids.iter().any(|id| self.0.contains_key(id)) {
            self.set(ids.iter_mut());
            ids.sort_unstable();
        }
    }

    /// Covers the rows that a merge or a live restore reads.
    fn value(&self, mut value: Value) -> Value {
        match &mut value {
            Value::User(row) => self.set([&mut Arc::make_mut(row).id]),
            Value::Channel(row) => {
                let row = Arc::make_mut(row);
                self.set([&mut row.id, &mut row.creator]);
                self.set_sorted(&mut row.direct);
            }
            Value::Message(row) if self.0.contains_key(&row.id) || self.0.contains_key(&row.sender) => {
                let row = Arc::make_mut(row);
                self.set([&mut row.id, &mut row.sender]);
            }
            Value::Thread(row) => self.set([&mut Arc::make_mut(row).channel]),
            Value::Reference(row) => self.set([&mut Arc::make_mut(row).id]),
            Value::Place(row) => self.set([&mut Arc::make_mut(row).channel]),
            Value::Extras(row) => self.extras(Arc::make_mut(row)),
            Value::Transcript(row) => self.set(Arc::make_mut(row).entries.iter_mut().map(|entry| &mut entry.sender)),
            Value::Addition(row) => self.set(&mut Arc::make_mut(row).people),
            Value::ChannelMarks(row) => self.set(Arc::make_mut(row).pins.iter_mut().map(|pin| &mut pin.user)),
            Value::Press(row) => {
                let row = Arc::make_mut(row);
                self.set([&mut row.channel, &mut row.user]);
            }
            Value::ErasureProgress(row) => {
                Arc::make_mut(row).identity.iter_mut().for_each(|identity| self.set_sorted(&mut identity.channels));
            }
            Value::Case(row) => {
                let row = Arc::make_mut(row);
                self.set([&mut row.desk, &mut row.visitor, &mut row.assignee]);
            }
            Value::Hold(row) => {
                let row = Arc::make_mut(row);
                self.set_sorted(&mut row.channels);
                self.set_sorted(&mut row.users);
            }
            Value::Preserved(row) => {
                let row = Arc::make_mut(row);
                self.set([&mut row.message, &mut row.root, &mut row.author, &mut row.removed_by]);
                self.set(row.transcript.iter_mut().flat_map(|all| &mut all.entries).map(|entry| &mut entry.sender));
                row.extras.iter_mut().for_each(|extras| self.extras(extras));
            }
            _ => {}
        }
        value
    }

    fn extras(&self, row: &mut rows::Extras) {
        // In evidence, the quote is an ID.
        self.set([&mut row.quote]);
        self.set(row.forwarded.iter_mut().flat_map(|from| [&mut from.channel, &mut from.sender]));
        if let Some(calls) = &mut row.calls {
            self.set(calls.people.iter_mut().map(|called| &mut called.user));
            calls.departments.iter_mut().for_each(|department| self.set_sorted(&mut department.users));
        }
        if let Some(automatic) = &mut row.automatic {
            self.set([&mut automatic.question]);
            self.set(automatic.sources.iter_mut().flat_map(|source| [&mut source.stream, &mut source.id]));
        }
    }
}

fn subject_rows(view: &dyn View) -> impl Iterator<Item = Result<(Key, Value)>> {
    KINDS.into_iter().flat_map(|kind| scan::values(view, scan::kind_of(kind)))
}

/// What the source has and the server lacks under the same key, in the order of [`KINDS`].
fn differing(source: &dyn View, live: &dyn View) -> Result<Vec<(u64, Subject)>> {
    let (mut lost, mut shared, unchanged) = (Vec::new(), HashSet::new(), Numbers::default());
    for found in subject_rows(source) {
        let (key, value) = found?;
        let is_alias = matches!(key, Key::ChannelAlias(_));
        let subject = Subject::of(source, key, value)?;
        let Some((id, subject)) = subject.filter(|(id, _)| !is_alias && id & DERIVED == 0) else { continue };
        let here = live.get(&key)?.map(|value| Subject::of(live, key, value)).transpose()?.flatten();
        if here.is_some_and(|(at, here)| at == id && unchanged.is_same(id, &subject, &here)) {
            shared.extend((!matches!(subject, Subject::Message(_))).then_some(id));
        } else if !shared.contains(&id) {
            lost.push((id, subject));
        }
    }
    Ok(lost)
}

/// A state of another history, with its new IDs.
pub(super) struct Renumbered<'a> {
    source: &'a dyn View,
    numbers: Numbers,
    /// The rows that differ from the source's. `None`: the row has moved to another key.
    changed: BTreeMap<Key, Option<Value>>,
}

impl<'a> Renumbered<'a> {
    /// Reads all messages of both states.
    pub(super) fn new(source: &'a dyn View, live: &dyn View, now_ms: u64) -> Result<Self> {
        Self::of_rows(source, None, live, now_ms)
    }

    /// With `foreign`, the source is a copy of the server's state, and only these rows are from another history.
    pub(super) fn of_rows(
        source: &'a dyn View,
        foreign: Option<&HashSet<Key>>,
        live: &dyn View,
        now_ms: u64,
    ) -> Result<Self> {
        let (numbers, mut changed) = (Numbers::find(source, live, now_ms)?, BTreeMap::new());
        let kinds = Key::ENDS.iter().filter(|_| !numbers.0.is_empty());
        for found in kinds.flat_map(|(first, last)| scan::values(source, *first..=*last)) {
            let (key, value) = found?;
            if foreign.is_some_and(|foreign| !foreign.contains(&key)) {
                continue;
            }
            let (new_key, new_value) = (numbers.key(key), numbers.value(value.clone()));
            if new_key != key || new_value != value {
                changed.entry(key).or_insert(None);
                changed.insert(new_key, Some(new_value));
            }
        }
        Ok(Self { source, numbers, changed })
    }

    /// The ID that something of the source has now.
    pub(super) fn id(&self, id: u64) -> u64 {
        self.numbers.get(id)
    }

    /// The key that a row of the source has now.
    pub(super) fn key(&self, key: Key) -> Key {
        self.numbers.key(key)
    }
}

impl View for Renumbered<'_> {
    fn get(&self, key: &Key) -> Result<Option<Value>> {
        self.changed.get(key).map_or_else(|| self.source.get(key), |value| Ok(value.clone()))
    }

    fn scan(&self, range: RangeInclusive<Key>, direction: Direction, limit: usize) -> Result<Vec<(Key, Value)>> {
        if range.is_empty() || self.changed.range(range.clone()).next().is_none() {
            return self.source.scan(range, direction, limit);
        }
        let mut wanted = limit;
        let mut rows = loop {
            let mut rows = self.source.scan(range.clone(), direction, wanted)?;
            let is_all = rows.len() < wanted;
            rows.retain(|(key, _)| !self.changed.contains_key(key));
            if is_all || rows.len() >= limit {
                break rows;
            }
            wanted = wanted.saturating_mul(2);
        };
        let changed = self.changed.range(range).filter_map(|(key, value)| Some((*key, value.clone()?)));
        if direction == Direction::Up {
            rows.extend(changed.take(limit));
            rows.sort_by_key(|(key, _)| *key);
        } else {
            rows.extend(changed.rev().take(limit));
            rows.sort_by_key(|(key, _)| std::cmp::Reverse(*key));
        }
        rows.truncate(limit);
        Ok(rows)
    }
}
