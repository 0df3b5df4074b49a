//! Conversations of several people.

/// Open the conversation of these people; the existing one, when there is one. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct OpenGroup {
    /// Who is in it beside the actor.
    #[prost(fixed64, repeated, tag = "1")]
    pub people: Vec<u64>,
}

/// Add people to a group, with its history. Level 5.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AddToGroup {
    /// The group.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// Whom to add.
    #[prost(fixed64, repeated, tag = "2")]
    pub people: Vec<u64>,
}
