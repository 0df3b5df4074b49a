//! Calls: signalling, access and failover.
