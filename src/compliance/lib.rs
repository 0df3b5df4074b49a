//! The jobs of retention, scrubbing and erasure.

pub mod erasure;
pub mod limits;
pub mod retention;
pub mod scrub;
