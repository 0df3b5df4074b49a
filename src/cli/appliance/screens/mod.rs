//! What people see on a machine that was started from the ISO: the questions of the installation, and afterwards the state of the
//! server with a few menus; on the text console and on a serial line, in English and Chinese.
//!
//! `page` knows how a page looks, `terminal` how it gets onto the screen, `ask` how people answer. What only root can do is done by
//! small programs beside this one (`steps`).

mod answers;
mod ask;
mod backups;
mod checks;
mod clock;
mod console;
mod font;
mod install;
mod invitation;
mod language;
mod machine;
mod menus;
mod network;
mod network_menu;
mod page;
mod role;
mod server;
mod steps;
mod stick;
mod storage;
mod terminal;
mod write;

pub(crate) use ask::Ui;
pub(crate) use console::run_console;
pub(crate) use install::install;
pub(crate) use language::Language;
pub(crate) use machine::Machine;
pub(crate) use steps::Steps;
pub(crate) use terminal::{Screen, Terminal};
