//! Several sites as real processes.

mod apps;
mod brokers;
mod carriers;
mod clients;
mod faults;
mod gateways;
mod large;
mod rebuild;
mod shapes;
mod takeover;
mod tools;
mod zones;
