//! People out of the lists that companies have: which columns say what ([`headings`]), who is in the rows, and what is wrong with
//! whom ([`people`]). Nothing here makes anybody.

mod headings;
mod people;

pub use headings::fit;
pub use people::{ImportProblem, Listed, Person, Terms};
