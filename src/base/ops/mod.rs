//! Running the program: data directory, lock, logging, metrics, disk watch, doctor.
//! Must never take part in a write: nothing here may delay or lose a command.

pub mod ballast;
pub mod check;
pub mod datadir;
pub mod disk;
pub mod encryption;

pub mod durable_file;
pub mod growing_file;
pub mod job;
pub mod limits;
pub mod lockfile;
pub mod logging;
pub mod metrics;
pub mod owner;
pub mod page_cache;
pub mod request_id;
pub mod restore_purpose;

pub mod log_ring;
pub(crate) mod redact;
pub mod startup;
pub mod support;
pub mod tasks;
pub mod tree;
pub mod work;
mod zip;
