//! The jobs that import and export chat history. `DESIGN.md` explains them.

pub mod export;
pub mod import;
pub mod limits;

/// Names an organisation in its exports. Only the time of the setup is shared by all sites, and survives a restore and `site init`.
fn source_id(settings: &holdfast_core::rows::Settings) -> String {
    format!("holdfast-{:x}", settings.created_ms)
}
