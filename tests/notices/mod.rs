//! Phones and mail, with other people's programs: `curl` and aiontfy listen, Postfix takes the mails (needs root), Python reads them.

mod agreement;
mod history_import;
pub(crate) mod mail;
mod model;
mod pair;
pub(crate) mod phone;
mod phones;
mod sites;
