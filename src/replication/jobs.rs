//! What the other data node is working on: backups, checks, drills. On a pair the standby does that work, and who looks at the
//! active wants to see it. Asked for when somebody looks, over a link of its own: a heartbeat carries nothing for people.
//!
//! Must never make anything wait for a node that is silent, and knows nothing of what a job is.

use std::time::Duration;

use bytes::Bytes;
use holdfast_core::failover::Member;

use super::context::Context;
use super::link::{Link, LinkError};
use super::service::Group;
use super::wire::{Class, Jobs};
use crate::limits;

/// Gives the jobs of this node, the newest first, each in a form of its own.
pub type TellJobs = Box<dyn Fn() -> Vec<Bytes> + Send + Sync>;

/// What the other data node answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OtherJobs {
    /// Its number.
    pub member: Member,
    /// Its jobs as [`TellJobs`] gave them there; or, for people, why it did not tell.
    pub jobs: Result<Vec<Bytes>, String>,
}

/// Tells the jobs of this node on a link that the other one has opened.
pub(super) async fn serve(context: &Context, mut link: Link) -> Result<(), LinkError> {
    let jobs = context.tell_jobs.get().map(|tell| fitting(tell())).unwrap_or_default();
    link.sender().send(&Jobs { jobs }).await?;
    // Who has read it hangs up.
    link.receiver().set_silence_max(Some(Duration::from_millis(limits::PEER_JOBS_MS_MAX)));
    link.receiver().receive::<Jobs>().await.map(drop)
}

/// As many of the first as one message holds.
fn fitting(mut jobs: Vec<Bytes>) -> Vec<Bytes> {
    let mut room = limits::PEER_JOBS_BYTES_MAX / 2; // each has a head of a few bytes
    let fits = |job: &Bytes| {
        let left = room.checked_sub(job.len());
        room = left.unwrap_or(0);
        left.is_some()
    };
    let count = jobs.iter().take(limits::PEER_JOBS_TOLD_MAX).map(fits).take_while(|fits| *fits).count();
    jobs.truncate(count);
    jobs
}

impl Group {
    /// What the other data node is told when it asks for this one's jobs. Counts once.
    pub fn tell_jobs(&self, tell: TellJobs) {
        drop(self.context.tell_jobs.set(tell));
    }

    /// Asks the other data node for its jobs; `None` when there is no other.
    pub async fn other_jobs(&self) -> Option<OtherJobs> {
        let backup_node =
            self.cluster().and_then(|cluster| cluster.backup_node()).filter(|node| *node != self.member());
        Some(self.jobs_of(backup_node.or(self.other_data())?).await)
    }

    /// In a cluster: asks the responding nodes that [`Self::other_jobs`] leaves out. One of them may serve a backup target.
    pub async fn further_jobs(&self) -> Vec<OtherJobs> {
        let Some(cluster) = self.cluster() else { return Vec::new() };
        let mut members = self.reached_peers();
        members.retain(|member| Some(*member) != cluster.backup_node());
        futures_util::future::join_all(members.into_iter().map(|member| self.jobs_of(member))).await
    }

    async fn jobs_of(&self, member: Member) -> OtherJobs {
        if !self.context.is_reached(member) {
            return OtherJobs { member, jobs: Err("it is not reached at the moment".to_owned()) };
        }
        let patience = Duration::from_millis(limits::PEER_JOBS_MS_MAX);
        let jobs = match tokio::time::timeout(patience, ask(&self.context, member)).await {
            Ok(Ok(jobs)) => Ok(jobs),
            // Refused as a class of link that it does not know.
            Ok(Err(LinkError::Refused(refused))) if refused.code == OLDER => {
                Err("its version is older and does not tell them; upgrade it".to_owned())
            }
            Ok(Err(error)) => Err(error.to_string()),
            Err(_) => Err(format!("it did not answer within {} ms", limits::PEER_JOBS_MS_MAX)),
        };
        OtherJobs { member, jobs }
    }
}

/// The code with which a build refuses a hello that it cannot read.
pub(super) const OLDER: &str = "peer_message_malformed";

async fn ask(context: &Context, member: Member) -> Result<Vec<Bytes>, LinkError> {
    let (_, mut link) = context.dial(member, Class::Jobs).await?;
    Ok(link.receiver().receive::<Jobs>().await?.jobs)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_told_is_bounded_by_number_and_bytes() {
        let jobs = |bytes: usize, count: usize| fitting(vec![Bytes::from(vec![b'x'; bytes]); count]).len();
        assert_eq!(jobs(10, 3), 3);
        assert_eq!(jobs(10, limits::PEER_JOBS_TOLD_MAX + 1), limits::PEER_JOBS_TOLD_MAX);
        assert_eq!(jobs(limits::PEER_JOBS_BYTES_MAX / 4, 9), 2);
        assert_eq!(jobs(limits::PEER_JOBS_BYTES_MAX, 2), 0);
    }

    #[test]
    fn an_older_build_refuses_with_the_code_that_is_looked_for() {
        let unknown = super::super::wire::WireError("links of class 7 are not known here".to_owned());
        assert_eq!(LinkError::from(unknown).own_code(), OLDER);
    }
}
