//! Asking the other data node in the name of somebody who looks at this one, and answering it. What may be asked, and by whom, is decided
//! where it is answered: by the very routes that people use there.
//!
//! Must never do that work on the pair's own thread, where heartbeats would wait for it, nor make anybody wait for a node that is silent.

use std::sync::OnceLock;
use std::time::Duration;

use holdfast_core::failover::Member;
use tokio::sync::{Semaphore, mpsc, oneshot};

use super::context::Context;
use super::jobs::OLDER;
use super::link::{Link, LinkError};
use super::service::Group;
use super::wire::{Answer, Class, Question, QuestionMessage};
use crate::limits;

/// A question of the other data node that waits for its answer. Who asked has gone when `answer` is closed.
#[derive(Debug)]
pub struct Asked {
    /// What it wants to know.
    pub question: Question,
    /// Where the answer goes.
    pub answer: oneshot::Sender<Answer>,
}

/// Why the other data node did not answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NoAnswer {
    /// It is not reached, or is silent: with why, for people.
    Unreachable(String),
    /// Its version does not know such questions.
    Older,
}

/// The questions of this node and to it.
pub(super) struct Questions {
    /// Takes those of the other one, once this node answers any.
    asked: OnceLock<mpsc::Sender<Asked>>,
    /// Held while one of this node is under way.
    places: Semaphore,
}

impl Default for Questions {
    fn default() -> Self {
        Self { asked: OnceLock::new(), places: Semaphore::new(limits::PEER_QUESTIONS_MAX) }
    }
}

/// Answers on a link that the other one has opened.
pub(super) async fn serve(group: &Group, from: Member, link: Link) -> Result<(), LinkError> {
    let (mut sender, mut receiver) = link.split();
    receiver.set_silence_max(Some(Duration::from_millis(limits::PEER_ANSWER_MS_MAX)));
    let QuestionMessage::Question(question) = receiver.receive::<QuestionMessage>().await? else {
        return Err(LinkError::WrongClass);
    };
    let (answer, answered) = oneshot::channel();
    let is_data_node = group.peers().contains(&from);
    if is_data_node && let Some(body) = group.answer_node(from, &question).await {
        drop(answer.send(Answer { status: 200, headers: Vec::new(), body: body.into() }));
    } else {
        // Not before this node serves people, nor while it ends.
        let asked = group.context.questions.asked.get().ok_or(LinkError::Closed)?;
        asked.try_send(Asked { question, answer }).map_err(|_| LinkError::Closed)?;
    }
    let answer = tokio::select! {
        answer = answered => answer.map_err(|_| LinkError::Closed)?,
        // Who asked hangs up, and nobody wants to know any more.
        ended = receiver.receive::<QuestionMessage>() => return ended.map(drop),
    };
    sender.send(&QuestionMessage::Answer(answer)).await?;
    // Who has read it hangs up.
    receiver.receive::<QuestionMessage>().await.map(drop)
}

impl Group {
    /// The questions of the other data node from now on. Counts once.
    #[must_use]
    pub fn questions(&self) -> mpsc::Receiver<Asked> {
        let (sender, receiver) = mpsc::channel(limits::PEER_LINKS_PER_MEMBER_MAX);
        drop(self.context.questions.asked.set(sender));
        receiver
    }

    /// The other data node; `None` when there is none.
    #[must_use]
    pub fn other_data(&self) -> Option<Member> {
        self.context.settings.latest().others(self.context.member).0.filter(|_| self.cluster().is_none())
    }

    /// Asks a data node, and gives what it answers.
    ///
    /// # Errors
    /// [`NoAnswer`], soon when it is known to be away.
    pub async fn ask(&self, member: Member, question: Question) -> Result<Answer, NoAnswer> {
        if !self.context.is_reached(member) {
            return Err(NoAnswer::Unreachable("it is not reached at the moment".to_owned()));
        }
        let patience = Duration::from_millis(limits::PEER_ANSWER_MS_MAX);
        match tokio::time::timeout(patience, ask(&self.context, member, question)).await {
            Ok(Ok(answer)) => Ok(answer),
            // Refused as a class of link that it does not know.
            Ok(Err(LinkError::Refused(refused))) if refused.code == OLDER => Err(NoAnswer::Older),
            Ok(Err(error)) => Err(NoAnswer::Unreachable(error.to_string())),
            Err(_) => {
                let seconds = limits::PEER_ANSWER_MS_MAX / 1_000;
                Err(NoAnswer::Unreachable(format!("it did not answer within {seconds} s")))
            }
        }
    }
}

async fn ask(context: &Context, member: Member, question: Question) -> Result<Answer, LinkError> {
    let _place = context.questions.places.acquire().await.map_err(|_| LinkError::Closed)?;
    let patience = Duration::from_millis(limits::PEER_QUESTION_DIAL_MS_MAX);
    let dialled = tokio::time::timeout(patience, context.dial(member, Class::Question)).await;
    let (_, mut link) = dialled.map_err(|_| LinkError::HandshakeTimeout)??;
    link.sender().send(&QuestionMessage::Question(question)).await?;
    match link.receiver().receive::<QuestionMessage>().await? {
        QuestionMessage::Answer(answer) => Ok(answer),
        QuestionMessage::Question(_) => Err(LinkError::WrongClass),
    }
}
