//! The jobs of retention, scrubbing and erasure.

pub mod erasure;
pub mod limits;
pub mod log_files;
pub mod retention;
pub mod scrub;
pub mod sign_in;
