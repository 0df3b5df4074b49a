//! Sources by words, on a real index beside a state in memory.

use std::path::PathBuf;

use holdfast_base::blobs::{BlobHash, BlobStore};
use holdfast_core::event::{self, Event};
use holdfast_core::view::Write;
use holdfast_media::derived::Derived;
use holdfast_store::node::Published;
use holdfast_store::projection::memory_view::MemoryView;

use super::*;
use crate::fields::Document;
use crate::limits::SOURCE_CANDIDATES_MAX;
use crate::writer::Writer;

pub(crate) const OPEN: ChannelId = ChannelId(1);
pub(crate) const SECRET: ChannelId = ChannelId(2);

/// A state, and a search that hears of its changes.
pub(crate) struct Fixture {
    pub(crate) data: tempfile::TempDir,
    pub(crate) view: MemoryView,
    pub(crate) search: SearchIndex,
}

fn start(data: &std::path::Path) -> SearchIndex {
    let derived = Derived::open(data.join("derived"), BlobStore::open(&data.join("blobs")).unwrap()).unwrap();
    SearchIndex::new(data, [0; 16], derived, true)
}

impl Fixture {
    pub(crate) fn new() -> Self {
        let data = tempfile::tempdir().unwrap();
        Self { search: start(data.path()), view: MemoryView::new(), data }
    }

    pub(crate) fn restart(&mut self) {
        self.search = start(self.data.path());
    }

    pub(crate) fn put(&mut self, key: Key, row: impl Into<rows::Value>) {
        self.view.commit(&[Write { key, before: self.view.get(&key).unwrap(), after: Some(row.into()) }]);
    }

    pub(crate) fn send(&mut self, stream: ChannelId, body: &str) -> Place {
        let head = self.view.row::<rows::ChannelHead>(Key::ChannelHead(stream)).unwrap().unwrap_or_default();
        let last_seq = head.last_seq + 1;
        self.put(Key::ChannelHead(stream), rows::ChannelHead { last_seq, ..Default::default() });
        self.edit((stream, last_seq), body);
        (stream, last_seq)
    }

    /// An empty body deletes the message.
    pub(crate) fn edit(&mut self, (stream, seq): Place, body: &str) {
        let (id, deleted_ms) = (seq * 1_000 + stream.0, body.is_empty().into());
        let row = rows::Message { id, body: body.to_owned(), deleted_ms, ..Default::default() };
        let message = event::Message {
            root: threads::root(&self.view, stream).unwrap(),
            ..event::Message::of(stream, seq, &row)
        };
        self.put(Key::Message(stream, seq), row);
        self.search.follow(&[Published { pos: 1, at_ms: 1, event: Event::MessageUpdated { message } }], 1);
    }

    pub(crate) fn open_thread(&mut self, (channel, seq): Place) -> ChannelId {
        let id = ChannelId(100 * channel.0 + seq);
        self.put(Key::Thread(id), rows::Thread { channel: channel.0, seq, people: Vec::new() });
        self.put(Key::ThreadAt(channel, seq), rows::Reference { id: id.0 });
        id
    }

    /// Attaches a file that has not been read. Returns where its text is expected.
    pub(crate) fn attach(&mut self, (stream, seq): Place, name: &str) -> PathBuf {
        let hash = BlobHash::of(name.as_bytes());
        let file = rows::File { hash: hash.0.to_vec().into(), name: name.to_owned(), ..Default::default() };
        self.put(Key::Files(stream, seq), rows::Files { files: vec![file] });
        let folder = self.data.path().join("derived/remote");
        std::fs::create_dir_all(&folder).unwrap();
        folder.join(hash.to_string())
    }

    /// Indexes the words of the state as it is now.
    pub(crate) fn index(&self) {
        let opened = self.search.0.folder.create().unwrap();
        let mut writer = Writer::open(&opened).unwrap();
        for (key, _) in self.view.iter() {
            let Key::Message(stream, seq) = *key else { continue };
            let Some(message) = live_message(&self.view, (stream, seq)).unwrap() else { continue };
            let files = self.search.0.attachments.of(&self.view, (stream, seq)).unwrap();
            let place = (channel_of(&self.view, stream).unwrap(), (stream, seq));
            writer.add(Document::of(place, (&message, &files), &opened.numbers).unwrap()).unwrap();
        }
        writer.commit("").unwrap();
        opened.reload().unwrap();
        self.search.0.put(Some(Arc::new(opened)));
    }

    pub(crate) fn find(&self, query: &SourceQuery<'_>) -> Vec<String> {
        self.search.find_sources(&self.view, query).unwrap().into_iter().map(|hit| hit.text).collect()
    }
}

pub(crate) fn query(text: &str) -> SourceQuery<'_> {
    SourceQuery { text, channels: &[OPEN], vector: None, accept: &|_, _| true, limit: 8 }
}

#[test]
fn three_messages_are_ranked_by_any_term() {
    let (mut fixture, texts) =
        (Fixture::new(), ["The VPN certificate expires on Friday", "VPN 证书周五到期", "VPN is slow"]);
    for text in texts {
        fixture.send(OPEN, text);
    }
    fixture.index();
    assert_eq!(fixture.find(&query("When does the VPN certificate expire?")), [texts[0], texts[2], texts[1]]);
    assert_eq!(fixture.find(&query("證書什麼時候到期？")), [texts[1]]);
    assert!(fixture.find(&query("Where is the gym?")).is_empty());
    assert!(fixture.find(&SourceQuery { limit: 0, ..query("vpn") }).is_empty());
}

#[test]
fn the_state_decides_over_a_stale_index() {
    let mut fixture = Fixture::new();
    let [edited, deleted, refused, copy] =
        ["tea a", "tea b", "tea c", "tea reply"].map(|text| fixture.send(OPEN, text));
    let [thread, moved] = [edited, deleted].map(|root| fixture.open_thread(root));
    for (stream, text) in [(thread, "tea reply"), (moved, "tea moved"), (SECRET, "tea secret")] {
        fixture.send(stream, text);
    }
    fixture.put(Key::CopyOf(OPEN, copy.1), rows::Place { channel: thread.0, seq: 1 });
    fixture.index();
    fixture.edit(edited, "coffee");
    fixture.edit(deleted, "");
    fixture.put(Key::Thread(moved), rows::Thread { channel: SECRET.0, ..Default::default() });
    assert_eq!(
        fixture.find(&SourceQuery { accept: &|stream, seq| (stream, seq) != refused, ..query("tea") }),
        ["tea reply"]
    );
}

#[test]
fn an_old_match_is_not_displaced_by_weaker_or_hidden_ones() {
    let mut fixture = Fixture::new();
    fixture.send(OPEN, "green tea");
    for number in (0..5 * SOURCE_CANDIDATES_MAX).rev() {
        fixture.send(OPEN, &format!("tea {number}"));
        fixture.send(SECRET, "hot green tea");
    }
    fixture.index();
    assert_eq!(fixture.find(&query("hot green tea"))[..3], ["green tea", "tea 0", "tea 1"]);
}

#[test]
fn long_texts_count_by_their_best_passage() {
    let (mut fixture, filler) = (Fixture::new(), "Nothing here. ".repeat(90));
    fixture.send(OPEN, &format!("{filler}Gearbox torque is 9 Nm."));
    let place = fixture.send(OPEN, "attached");
    std::fs::write(fixture.attach(place, "manual.txt"), format!("Gearbox. {filler}Torque of bolts.")).unwrap();
    fixture.index();
    let found = fixture.find(&query("gearbox torque"));
    assert!(found.len() == 3 && found[0].ends_with("9 Nm.") && found.iter().all(|text| text.len() < 400), "{found:?}");
    let best = |fixture: &Fixture, question| fixture.search.file_passages(&fixture.view, place, question, 1).unwrap();
    assert!(best(&fixture, "bolts here")[0].text.ends_with("bolts."));
    assert!(best(&fixture, "summarise")[0].text.starts_with("Gearbox."));
    assert_eq!(best(&fixture, "")[0].file, Some((0, "manual.txt".to_owned())));
    fixture.edit(place, "");
    assert!(best(&fixture, "bolts").is_empty());
}
