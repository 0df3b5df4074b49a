//! What people see on a machine that was started from the ISO: the questions of the installation, and afterwards the state of the
//! server with a few menus; on the text console and on a serial line, in English and Chinese.
//!
//! `page` knows how a page looks, `terminal` how it gets onto the screen, `ask` how people answer. What only root can do is done by
//! small programs beside this one (`steps`).

mod answers;
mod ask;
mod checks;
mod console;
mod font;
mod install;
mod invitation;
mod language;
mod menus;
mod network;
mod page;
mod server;
mod steps;
mod stick;
mod terminal;
mod write;

pub(crate) use ask::Ui;
pub(crate) use console::{Machine, run_console};
pub(crate) use install::install;
pub(crate) use language::Language;
pub(crate) use steps::Steps;
pub(crate) use terminal::{Screen, Terminal};
