//! Conversations of several people.

/// Open the conversation of these people; the existing one, when there is one. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct OpenGroup {
    /// Who is in it beside the actor.
    #[prost(fixed64, repeated, tag = "1")]
    pub people: Vec<u64>,
}
