//! People out of the lists that companies have: which columns say what ([`headings`]), who is in the rows, and what is wrong with
//! whom ([`people`]). Nothing here makes anybody.

mod details;
mod headings;
mod notes;
mod people;

pub use details::{Details, EmailVerdict};
pub use headings::fit;
pub use notes::{ImportNote, Notes};
pub use people::{ExistingAccounts, ImportProblem, Listed, Person, Terms};
