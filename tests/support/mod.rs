//! What the tests of the whole program share: the real server process, an HTTP client, a WebSocket client, and people.
//!
//! Nothing here stands in for a part of the server: every test talks to the built binary through real sockets, with
//! real TLS that is checked against the server's own authority. Every wait has a deadline and a reason; processes are
//! ended by their id, also when a test panics.

#![allow(dead_code, unused_imports, reason = "each test binary uses its part of the shared support")]

pub(crate) mod append;
pub(crate) mod apps;
pub(crate) mod backup;
pub(crate) mod brokers;
mod buttons;
pub(crate) mod damage;
pub(crate) mod exports;
pub(crate) mod files;
pub(crate) mod follower;
pub(crate) mod http;
pub(crate) mod imports;
pub(crate) mod load;
pub(crate) mod long_log;
pub(crate) mod pair;
pub(crate) mod people;
pub(crate) mod pictures;
mod polls;
pub(crate) mod positions;
pub(crate) mod proxies;
pub(crate) mod raft;
pub(crate) mod random;
pub(crate) mod readers;
pub(crate) mod receiver;
pub(crate) mod residue;
pub(crate) mod retention;
pub(crate) mod scheduled;
pub(crate) mod server;
pub(crate) mod sites;
pub(crate) mod small_disk;
pub(crate) mod totp;
pub(crate) mod user_groups;
pub(crate) mod voice_calls;
pub(crate) mod wait;
pub(crate) mod ws;

pub(crate) use http::{Answer, Api, Call};
pub(crate) use load::{Book, Load};
pub(crate) use pair::{Pair, PairOptions, Witness};
pub(crate) use people::{Owner, PASSWORD, Person, unique};
pub(crate) use server::{Command, Finished, Options, Server, Site};
pub(crate) use small_disk::SmallDisk;
pub(crate) use wait::{PATIENCE, until, within};
pub(crate) use ws::{Frame, Ws};
