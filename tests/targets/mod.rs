//! Backup targets against real servers: one suite over all kinds, and what goes wrong with each.

mod alerts;
mod common;
mod cycle;
mod faults;
mod minio;
mod odd;
mod printed;
mod probes;
mod servers;
mod stick;
mod suite;
