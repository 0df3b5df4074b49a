//! The embeddings file follows the state. The model here takes texts with the same first letter for similar.

use std::fs;

use super::*;
use crate::SourceQuery;
use crate::limits::EMBEDDING_CHANGES_MAX;
use crate::sources::tests::{Fixture, OPEN, SECRET, query};

const PLAN: EmbeddingPlan<'_> = EmbeddingPlan { model: "letters", channels: &[OPEN, SECRET], accept: &|_, _| true };

fn vector(text: &str) -> Vec<f32> {
    ('a'..='z').map(|letter| f32::from(text.starts_with(letter))).collect()
}

impl Fixture {
    /// The next batch; `None` once the embeddings are complete.
    fn batch(&self, plan: &EmbeddingPlan<'_>) -> Option<EmbeddingBatch> {
        loop {
            let batch = self.search.next_embedding_batch(&self.view, plan, 2).unwrap();
            if batch.is_some() || self.search.embedding_status().is_complete {
                return batch;
            }
        }
    }

    /// Embeds what is missing, and returns those texts, sorted.
    fn embed(&self, plan: &EmbeddingPlan<'_>) -> String {
        let mut texts = Vec::new();
        while let Some(batch) = self.batch(plan) {
            let vectors: Vec<_> = batch.texts.iter().map(|text| vector(text)).collect();
            texts.extend(batch.texts.clone());
            self.search.store_embeddings(batch, &vectors).unwrap();
        }
        texts.sort();
        texts.join(" ")
    }

    fn similar(&self, text: &str) -> String {
        self.find(&SourceQuery { vector: Some((PLAN.model, &vector(text))), ..query(text) }).join(" ")
    }

    fn passages(&self) -> usize {
        self.search.embedding_status().passages
    }

    fn path(&self) -> &Path {
        &self.search.0.embeddings.path
    }
}

fn embedded(texts: &[&str]) -> Fixture {
    let mut fixture = Fixture::new();
    for text in texts {
        fixture.send(OPEN, text);
    }
    assert_eq!(fixture.embed(&PLAN), texts.join(" "));
    fixture
}

#[test]
fn words_and_vectors_take_turns_within_the_allowed_channels() {
    let mut fixture = embedded(&["apple", "apricot", "big-apple", "cherry"]);
    fixture.send(SECRET, "avocado");
    assert_eq!(fixture.embed(&PLAN), "avocado");
    fixture.index();
    assert_eq!(fixture.similar("apple"), "big-apple apricot apple");
    assert!(!String::from_utf8_lossy(&fs::read(fixture.path()).unwrap()).contains("apple"));
}

#[test]
fn edits_and_deletions_count_at_once_and_leave_the_disk() {
    let mut fixture = embedded(&["apple", "apricot"]);
    fixture.edit((OPEN, 1), "banana");
    fixture.edit((OPEN, 2), "");
    assert_eq!(fixture.similar("a"), "");
    assert_eq!(fixture.embed(&PLAN), "banana");
    assert_eq!((fixture.similar("b").as_str(), fixture.passages()), ("banana", 1));
    fixture.edit((OPEN, 1), "");
    assert_eq!(fixture.embed(&PLAN), "");
    assert!(fs::read(fixture.path()).unwrap()[24..].iter().all(|byte| *byte == 0));
}

#[test]
fn a_scrub_erases_vectors_without_a_model_server() {
    let mut fixture = embedded(&["apple", "banana"]);
    for (seq, left) in [(1, "banana"), (2, "")] {
        fixture.edit((OPEN, seq), "");
        fixture.search.scrub_embeddings(&fixture.view).unwrap();
        assert_eq!(fixture.similar("b"), left);
    }
    assert!(fs::read(fixture.path()).unwrap()[24..].iter().all(|byte| *byte == 0));
}

#[test]
fn channels_come_and_go_with_their_threads() {
    let (mut fixture, narrow) = (embedded(&["apple"]), EmbeddingPlan { channels: &[SECRET], ..PLAN });
    let thread = fixture.open_thread((OPEN, 1));
    fixture.send(thread, "reply");
    fixture.send(SECRET, "secret");
    assert_eq!(fixture.embed(&PLAN), "reply secret");
    fixture.send(thread, "late");
    assert_eq!((fixture.embed(&narrow).as_str(), fixture.passages()), ("", 1));
    assert_eq!(fixture.embed(&EmbeddingPlan { accept: &|stream, _| stream != OPEN, ..PLAN }), "late reply");
    assert_eq!(fixture.similar("r"), "reply");
    fixture.embed(&EmbeddingPlan { channels: &[], ..PLAN });
    assert!(!fixture.path().exists() && !fixture.search.0.embeddings.changes.is_watching());
}

#[test]
fn a_batch_comes_again_until_it_is_stored_skipped_or_deleted() {
    let mut fixture = embedded(&[]);
    fixture.send(OPEN, "apple");
    let refused = fixture.search.store_embeddings(fixture.batch(&PLAN).unwrap(), &[]);
    assert!(matches!(refused, Err(SearchError::Vectors)));
    fixture.search.store_embeddings(fixture.batch(&PLAN).unwrap(), &[Vec::new()]).unwrap();
    let place = fixture.send(OPEN, "banana");
    assert_eq!(fixture.batch(&PLAN).unwrap().texts, ["banana"]);
    fixture.edit(place, "");
    fixture.send(OPEN, "cherry");
    assert_eq!(fixture.embed(&PLAN), "cherry");
    fixture.restart();
    assert_eq!((fixture.embed(&PLAN).as_str(), fixture.passages()), ("", 1));
}

#[test]
fn a_file_is_embedded_when_its_text_has_been_read() {
    let mut fixture = embedded(&[]);
    let place = fixture.send(OPEN, "attached");
    let path = fixture.attach(place, "zoo.txt");
    assert_eq!(fixture.embed(&PLAN), "attached");
    let paragraphs = ["x", "y", "z"].map(|letter| letter.repeat(300));
    fs::write(&path, paragraphs.join("\n\n")).unwrap();
    fixture.search.0.embeddings.changes.note(place);
    assert_eq!(fixture.embed(&PLAN), paragraphs.join(" "));
    assert_eq!(fixture.similar("y"), paragraphs[1]);
    fs::remove_file(path).unwrap();
    fixture.restart();
    assert_eq!((fixture.embed(&PLAN).as_str(), fixture.passages()), ("", 4), "kept until it is read again");
}

#[test]
fn after_a_restore_only_the_differences_are_embedded() {
    let mut fixture = embedded(&["apple", "banana"]);
    let backup = fixture.view.clone();
    fixture.edit((OPEN, 2), "cherry");
    fixture.send(OPEN, "date");
    fixture.embed(&PLAN);
    fixture.view = backup;
    fixture.restart();
    assert_eq!((fixture.embed(&PLAN).as_str(), fixture.passages()), ("banana", 2));
}

#[test]
fn a_torn_or_damaged_file_loses_only_what_is_damaged() {
    let mut fixture = embedded(&["apple", "banana", "cherry"]);
    for (flipped, cut, lost) in [(30, 0, 1), (30, 9, 2), (16, 0, 3), (0, 240, 3)] {
        let mut bytes = fs::read(fixture.path()).unwrap();
        bytes[flipped] ^= 1;
        fs::write(fixture.path(), &bytes[..bytes.len() - cut]).unwrap();
        fixture.restart();
        assert_eq!(fixture.embed(&PLAN).split_whitespace().count(), lost);
        assert_eq!(["a", "b", "c"].map(|text| fixture.similar(text)), ["apple", "banana", "cherry"]);
    }
}

#[test]
fn another_model_or_other_dimensions_rebuild_the_file() {
    let mut fixture = embedded(&["apple"]);
    assert_eq!(fixture.embed(&EmbeddingPlan { model: "other", ..PLAN }), "apple");
    assert_eq!(fixture.similar("a"), "");
    assert_eq!(fixture.embed(&PLAN), "apple");
    assert!(fixture.find(&SourceQuery { vector: Some((PLAN.model, &[1.0])), ..query("") }).is_empty());
    assert_eq!(fixture.embed(&PLAN), "apple");
    fixture.send(OPEN, "banana");
    fixture.search.store_embeddings(fixture.batch(&PLAN).unwrap(), &[vec![1.0]]).unwrap();
    assert_eq!(fixture.batch(&PLAN).unwrap().texts, ["apple"]);
}

#[test]
fn a_full_file_has_the_newest_of_each_channel_and_fills_up_again() {
    let mut fixture = Fixture::new();
    Arc::get_mut(&mut fixture.search.0).unwrap().embeddings.capacity = 3;
    let [.., newest] = ["apple", "banana", "cherry"].map(|text| fixture.send(OPEN, text));
    let secret = fixture.send(SECRET, "secret");
    assert_eq!(fixture.embed(&PLAN), "banana cherry secret");
    assert!(fixture.search.embedding_status().is_full);
    fixture.edit(newest, "");
    fixture.edit(secret, "");
    assert_eq!(fixture.embed(&PLAN), "apple");
    assert!(!fixture.search.embedding_status().is_full);
}

#[test]
fn no_change_is_lost_when_too_many_wait() {
    let mut fixture = embedded(&["apple"]);
    fixture.edit((OPEN, 1), "banana");
    (1..=EMBEDDING_CHANGES_MAX as u64).for_each(|seq| fixture.search.0.embeddings.changes.note((SECRET, seq)));
    assert_eq!((fixture.embed(&PLAN).as_str(), fixture.passages()), ("banana", 1));
}
