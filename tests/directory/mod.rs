//! Signing in with the company's directory and a second factor, against real servers: OpenLDAP, a domain controller of Samba (needs
//! root), a certified OpenID provider; codes are those of `oathtool`.

mod accounts;
mod company;
mod domain;
mod factor;
mod pair;
mod provider;
mod sick;
