//! What a data node is working on, told to the other one.

use bytes::{Bytes, BytesMut};
use prost::Message as _;

use super::{Class, Wire, WireError, bounded, put};
use crate::limits;

/// The only message on a jobs link: said by the accepting side as soon as the link is there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Jobs {
    /// One job each, in a form that is the backups' own affair: a job that a build cannot read is no reason to miss the others.
    pub jobs: Vec<Bytes>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct JobsProto {
    #[prost(bytes = "bytes", repeated, tag = "1")]
    jobs: Vec<Bytes>,
}

impl Wire for Jobs {
    const CLASS: Class = Class::Jobs;

    fn encode(&self, out: &mut BytesMut) -> Option<Bytes> {
        put(out, &JobsProto { jobs: self.jobs.clone() });
        None
    }

    fn decode(bytes: Bytes) -> Result<Option<Self>, WireError> {
        let jobs = JobsProto::decode(bytes)?.jobs;
        bounded("jobs", jobs.len(), limits::PEER_JOBS_TOLD_MAX)?;
        Ok(Some(Self { jobs }))
    }
}
