//! The row that marks a message as the notice that people were added to a group. Shapes only.

/// Whom the sender of a message added to its group.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Addition {
    /// Their ids, in order.
    #[prost(fixed64, repeated, tag = "1")]
    pub people: Vec<u64>,
}
