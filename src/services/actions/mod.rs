//! What people and the operator ask for, whichever way it came: who asks, which command it is, what the log keeps of
//! who asked, and how a refusal is told. `api`, `realtime` and `web` stand on it; it must know nothing of them.

mod caller;
mod error;
pub mod import;
pub mod mentions;
pub mod messages;
pub mod sign_in_rules;

pub use caller::Caller;
pub use error::{ApiError, Problem};
