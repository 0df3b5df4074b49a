//! Running the program: data directory, lock, logging, metrics, disk watch, doctor.
//! Must never take part in a write: nothing here may delay or lose a command.

pub(crate) mod ballast;
pub mod datadir;
pub(crate) mod disk;
pub(crate) mod doctor;
pub(crate) mod encryption;

pub(crate) mod durable_file;
pub mod limits;
pub(crate) mod lockfile;
pub(crate) mod logging;
pub mod metrics;
pub(crate) mod owner;
pub(crate) mod page_cache;
pub(crate) mod request_id;

pub(crate) mod insight;
pub(crate) mod log_ring;
pub(crate) mod redact;
pub(crate) mod support;
pub(crate) mod work;
mod zip;
