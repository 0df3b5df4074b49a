//! The API and the WebSocket as their users meet them: every test runs the real server process.

#![allow(clippy::unwrap_used, clippy::print_stderr, reason = "tests fail by panicking and say why on stderr")]

#[path = "../support/mod.rs"]
mod support;

mod accounts;
mod addresses;
mod admin;
mod audit;
mod backups;
mod bench;
mod bot;
mod cards;
mod chat;
mod conflicts;
mod contract;
mod devices;
mod disk;
mod events;
mod extras;
mod files;
mod groups;
mod insight;
mod large;
mod linked;
mod lost_access;
mod manual;
mod marks;
mod moderation;
mod names;
mod openapi;
mod outgoing;
mod overview;
mod passwords;
mod people;
mod pictures;
mod roles;
mod routes;
mod rude;
mod scanner;
mod search;
mod shares;
mod sidebar;
mod smoke;
mod socket;
mod stored_files;
mod threads;
mod tokens;
mod visibility;
mod webhooks;
mod websocket;
mod welcome;
