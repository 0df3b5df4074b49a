//! The jobs of retention, scrubbing and erasure.

pub mod limits;
pub mod retention;
