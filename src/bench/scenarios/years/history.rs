//! What an aged data directory must contain, and the check that a server has it.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::check;
use crate::client::Call;
use crate::error::BenchError;
use crate::scenarios::Run;
use crate::server::{NewChannel, Person};
use crate::verify::Verdict;

/// Members of a team channel.
const TEAM_SIZE: usize = 10;
/// Direct conversations per person. With one team each, 50 people have 500 conversations.
const DIRECTS: usize = 9;

#[derive(Serialize, Deserialize)]
pub(super) struct Conversation {
    pub(super) id: u64,
    /// Indexes of people.
    pub(super) members: Vec<usize>,
    /// Acknowledged messages, without replies in threads.
    pub(super) messages: u64,
}

/// A message or file that is read back.
#[derive(Serialize, Deserialize)]
pub(super) struct Sample {
    pub(super) reader: usize,
    pub(super) path: String,
    pub(super) expected: Expected,
}

#[derive(Serialize, Deserialize)]
pub(super) enum Expected {
    /// Values by JSON pointer.
    Fields(Vec<(String, Value)>),
    /// The hash of a file's content.
    Hash(String),
}

#[derive(Serialize, Deserialize)]
pub(super) struct History {
    pub(super) people: Vec<Person>,
    /// Each person's team, in the order of the people, and then the direct conversations.
    pub(super) conversations: Vec<Conversation>,
    /// Acknowledged messages, replies included.
    pub(super) messages: u64,
    pub(super) files: u64,
    pub(super) samples: Vec<Sample>,
}

impl History {
    /// Creates `count` people and their empty conversations.
    pub(super) async fn create(run: &mut Run<'_>, count: usize) -> Result<Self, BenchError> {
        let people = run.target.people(count, &mut run.progress).await?;
        let (mut http, mut conversations) = (run.target.http().await?, Vec::new());
        for (index, owner) in people.iter().enumerate() {
            let members: Vec<usize> = (0..TEAM_SIZE.min(count)).map(|step| (index + step) % count).collect();
            let others: Vec<Person> = members[1..].iter().map(|member| people[*member].clone()).collect();
            let id =
                run.target.channel(&mut http, &NewChannel { token: &owner.token, index, members: &others }).await?;
            conversations.push(Conversation { id, members, messages: 0 });
        }
        for (one, person) in people.iter().enumerate() {
            for other in (1..=DIRECTS.min((count - 1) / 2)).map(|step| (one + step) % count) {
                let id = run.target.direct(&mut http, person, &people[other]).await?;
                conversations.push(Conversation { id, members: vec![one, other], messages: 0 });
            }
            run.progress.say(|| format!("{} conversations created", conversations.len()));
        }
        Ok(Self { people, conversations, messages: 0, files: 0, samples: Vec::new() })
    }

    /// The people with new sessions. Tokens are not kept, and a restore ends all sessions.
    pub(super) async fn sign_in(&self, run: &Run<'_>) -> Result<Vec<Person>, BenchError> {
        let (mut http, mut people) = (run.target.http().await?, self.people.clone());
        for person in &mut people {
            run.target.sign_in(&mut http, person).await?;
        }
        Ok(people)
    }

    /// Compares the length of every conversation, and all samples. Differences go into the run's report.
    pub(super) async fn verify(&self, run: &mut Run<'_>, people: &[Person]) -> Result<(), BenchError> {
        let (mut http, mut verdict) = (run.target.http().await?, Verdict::default());
        for (index, person) in people.iter().enumerate() {
            let stored = check::last_seqs(&mut http, &person.token).await?;
            for conversation in self.conversations.iter().filter(|conversation| conversation.members[0] == index) {
                let last_seq = stored.get(&conversation.id).copied().unwrap_or(0);
                verdict.lost += conversation.messages.saturating_sub(last_seq);
                verdict.duplicated += last_seq.saturating_sub(conversation.messages);
            }
        }
        for Sample { reader, path, expected } in &self.samples {
            let call = Call::get(path, &people[*reader].token);
            let is_right = match expected {
                Expected::Fields(fields) => {
                    let message = http.call(call).await?;
                    fields.iter().all(|(pointer, value)| message.pointer(pointer) == Some(value))
                }
                Expected::Hash(hash) => {
                    let content = http.call_bytes(&call, &[], bytes::Bytes::new()).await?;
                    holdfast_base::blobs::BlobHash::of(&content).to_string() == *hash
                }
            };
            verdict.wrong += u64::from(!is_right);
        }
        run.report.judge(verdict);
        Ok(())
    }
}
