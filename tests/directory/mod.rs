//! Signing in with the company's directory and a second factor, against real servers: OpenLDAP, 389 Directory Server and a
//! domain controller of Samba (both need root), a certified OpenID provider; codes are those of `oathtool`.

mod accounts;
pub(crate) mod company;
mod domain;
mod factor;
mod freeipa;
mod moving;
mod pair;
mod provider;
mod quirks;
mod sick;
mod single_sign_on;
mod sites;
mod user_groups;
