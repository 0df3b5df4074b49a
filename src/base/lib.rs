//! What every layer needs: configuration, TLS, logging, input parsing, the blob store. Knows nothing of chat.

pub mod address;
pub mod blobs;
pub mod changes;
pub mod clock;
pub mod config;
pub mod deadline;
pub mod dial;
pub mod http;
pub mod input;
pub mod limits;
pub mod net;
pub mod ops;
pub mod proxies;
pub mod rate_limit;
pub mod tls;
pub mod tokens;
pub mod version;
pub mod websocket_frame;
pub mod workers;
