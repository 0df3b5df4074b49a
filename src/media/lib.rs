//! What the server makes of people's files: their kind, previews, the text inside, and copies without data of the camera.
//!
//! [`Media::look`] looks into a file, in a process of its own (`child`) that may crash, hang or take too much. [`kind_of`] and `clean`
//! read a file from front to back, never take memory because a file says so, and run in the server.
//!
//! Must never give people an error for a file that is odd: it is a plain file.

pub mod child;
mod clean;
pub mod derived;
pub mod document;
mod kind;
pub mod limits;
mod picture;
mod text;
mod worker;

pub use clean::{Cleaned, clean};
pub use kind::{FileType, Kind, kind_of, may_show_inline};
pub use picture::PreviewSize;
pub use worker::{Looked, Media, MediaOptions, Preview};
