//! The jobs that import and export chat history. `DESIGN.md` explains them.

pub mod import;
