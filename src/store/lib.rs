//! The operation log, the state applied from it, and the node that joins the two.

pub mod last_copy;
pub mod limits;
pub mod node;
pub mod oplog;
pub mod projection;
pub mod test_limits;
