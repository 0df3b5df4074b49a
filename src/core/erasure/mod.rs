//! Erasing a person.

pub mod row;
