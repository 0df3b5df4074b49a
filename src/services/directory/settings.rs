//! The settings of a directory as admins give them: the presets fill what is left out, and what cannot work is refused by its name.

use axum::http::StatusCode;
use holdfast_core::chat::{forms, links};
use holdfast_core::rows::{DirectoryKind as Kind, DirectorySettings};
use url::Url;

use super::dn;
use crate::actions::ApiError;
use crate::limits::{ADDRESS_CA_BYTES_MAX, DIRECTORY_RULES_MAX, DIRECTORY_TEXT_BYTES_MAX, DIRECTORY_URLS_MAX};

/// What is usual for a kind.
pub fn preset(kind: Kind) -> DirectorySettings {
    let of_all =
        DirectorySettings { kind: kind.into(), sync_seconds: 300, tries: 3, tries_minutes: 30, ..Default::default() };
    let ldap = DirectorySettings {
        people_filter: "(objectClass=inetOrgPerson)".into(),
        groups_filter: "(objectClass=groupOfNames)".into(),
        id_attribute: "entryUUID".into(),
        username_attribute: "uid".into(),
        display_name_attribute: "displayName".into(),
        member_attribute: "member".into(),
        group_name_attribute: "cn".into(),
        mail_attribute: "mail".into(),
        ..of_all.clone()
    };
    match kind {
        Kind::ActiveDirectory => DirectorySettings {
            people_filter: "(&(objectCategory=person)(objectClass=user))".into(),
            groups_filter: "(objectClass=group)".into(),
            id_attribute: "objectGUID".into(),
            username_attribute: "sAMAccountName".into(),
            ..ldap
        },
        Kind::Openldap => ldap,
        // The tools of 389 Directory Server create `nsPerson`. For its ID, see `ldap::id_attributes`.
        Kind::Freeipa => DirectorySettings {
            people_filter: "(|(objectClass=inetOrgPerson)(objectClass=nsPerson))".into(),
            id_attribute: "ipaUniqueID".into(),
            ..ldap
        },
        Kind::Oidc => DirectorySettings {
            username_attribute: "preferred_username".into(),
            display_name_attribute: "name".into(),
            member_attribute: "groups".into(),
            scopes: "openid profile email".into(),
            mail_attribute: "email".into(),
            ..of_all
        },
    }
}

fn require(holds: bool, field: &'static str, expected: &str) -> Result<(), ApiError> {
    let error = ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "invalid_directory", "A directory setting is invalid.");
    if holds { Ok(()) } else { Err(error.with_field(field).with_detail(format!("{field}: expected {expected}"))) }
}

/// The settings as they are stored.
pub fn complete(mut said: DirectorySettings) -> Result<DirectorySettings, ApiError> {
    let (usual, is_ldap) = (preset(said.kind()), said.kind() != Kind::Oidc);
    said.name = forms::display_name(&said.name).unwrap_or_default();
    require(!said.name.is_empty(), "name", "1 to 80 characters on one line")?;
    servers(&mut said)?;
    texts(&mut said, &usual)?;
    said.domains = said.domains.iter().map(|one| one.trim().to_lowercase()).filter(|one| !one.is_empty()).collect();
    if said.domains.is_empty() {
        said.domains = dn::domains(&said.base);
    }
    if let Some(source) = &mut said.accounts {
        source.claim =
            Some(source.claim.trim()).filter(|claim| !claim.is_empty()).unwrap_or("preferred_username").to_owned();
        source.attribute = source.attribute.trim().to_owned();
        let is_short = source.claim.len().max(source.attribute.len()) <= DIRECTORY_TEXT_BYTES_MAX;
        require(
            !is_ldap && is_short && is_attribute(&source.attribute),
            "accounts",
            "an OpenID provider, a claim and the name of an attribute",
        )?;
    }
    let channels = said.groups.iter().map(|rule| rule.channel_ids.len()).sum::<usize>();
    require(said.groups.len().max(channels) <= DIRECTORY_RULES_MAX, "groups", "at most 200 groups and 200 channels")?;
    for rule in &mut said.groups {
        rule.group = rule.group.trim().to_owned();
        require(
            !rule.group.is_empty() && (!is_ldap || rule.group.contains('=')),
            "groups",
            "the whole name of each group",
        )?;
        require(links::given(rule.role()).is_ok(), "groups", "guest, member, auditor or admin as a role")?;
    }
    for (field, number, usual, most) in [
        ("sync_seconds", &mut said.sync_seconds, usual.sync_seconds, 86_400),
        ("tries", &mut said.tries, usual.tries, 1_000),
        ("tries_minutes", &mut said.tries_minutes, usual.tries_minutes, 1_440),
    ] {
        *number = if *number == 0 { usual } else { *number };
        require(*number <= most, field, &format!("1 to {most}"))?;
    }
    Ok(said)
}

fn is_attribute(text: &str) -> bool {
    text.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '-' | '.' | ';'))
}

fn servers(said: &mut DirectorySettings) -> Result<(), ApiError> {
    let (schemes, most, expected): (&[&str], _, _) = match said.kind() {
        Kind::Oidc => (&["https"], 1, "one address that begins with https://"),
        _ => (&["ldaps", "ldap"], DIRECTORY_URLS_MAX, "1 to 4 addresses such as ldaps://HOST or ldap://HOST:PORT"),
    };
    let typed = said
        .urls
        .iter()
        .map(|url| holdfast_base::input::half_width(url).trim().to_owned())
        .filter(|url| !url.is_empty());
    said.urls = typed.map(|url| if url.contains("://") { url } else { format!("{}://{url}", schemes[0]) }).collect();
    let is_plain = |url: Url| {
        schemes.contains(&url.scheme()) && url.has_host() && !url.authority().contains('@') && url.query().is_none()
    };
    let are_plain = said.urls.iter().all(|url| Url::parse(url).is_ok_and(is_plain));
    require(are_plain && (1..=most).contains(&said.urls.len()), "urls", expected)?;
    said.ca_pem = said.ca_pem.trim().replace("\r\n", "\n");
    require(said.ca_pem.len() <= ADDRESS_CA_BYTES_MAX, "ca_pem", "at most 64 KiB")?;
    holdfast_base::tls::trust::check_ca_pem(&said.ca_pem)
        .or_else(|why| require(false, "ca_pem", &format!("certificates; {why}")))
}

fn texts(said: &mut DirectorySettings, usual: &DirectorySettings) -> Result<(), ApiError> {
    let (is_ldap, root) = (said.kind() != Kind::Oidc, dn::root(&said.base));
    for (field, text, usual) in [
        ("account", &mut said.account, ""),
        ("base", &mut said.base, ""),
        ("groups_base", &mut said.groups_base, &root),
        ("sign_in_group", &mut said.sign_in_group, ""),
        ("scopes", &mut said.scopes, &usual.scopes),
        ("people_filter", &mut said.people_filter, &usual.people_filter),
        ("disabled_filter", &mut said.disabled_filter, ""),
        ("groups_filter", &mut said.groups_filter, &usual.groups_filter),
        ("id_attribute", &mut said.id_attribute, &usual.id_attribute),
        ("username_attribute", &mut said.username_attribute, &usual.username_attribute),
        ("display_name_attribute", &mut said.display_name_attribute, &usual.display_name_attribute),
        ("mail_attribute", &mut said.mail_attribute, &usual.mail_attribute),
        ("member_attribute", &mut said.member_attribute, &usual.member_attribute),
        ("group_name_attribute", &mut said.group_name_attribute, &usual.group_name_attribute),
    ] {
        *text = Some(text.trim()).filter(|text| !text.is_empty()).unwrap_or(usual).to_owned();
        require(text.len() <= DIRECTORY_TEXT_BYTES_MAX, field, "at most 2 KiB")?;
        require(!text.is_empty() || field != "account" && (field != "base" || !is_ldap), field, "a value")?;
        match field.rsplit('_').next().filter(|_| is_ldap && !text.is_empty()) {
            Some("base" | "group") => {
                require(text.contains('='), field, "a whole name such as ou=people,dc=corp,dc=example")?
            }
            Some("attribute") => require(is_attribute(text), field, "the name of an attribute")?,
            Some("filter") => {
                if !text.starts_with('(') {
                    *text = format!("({text})");
                }
                // The library reads it by recursion.
                let is_filter =
                    text.matches(['&', '|', '!']).count() <= 32 && ldap3::parse_filter(text.as_str()).is_ok();
                require(is_filter, field, "a filter such as (objectClass=person)")?;
            }
            _ => {}
        }
    }
    Ok(())
}
