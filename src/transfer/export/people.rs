//! Writes `people.jsonl`.

use std::collections::BTreeMap;

use holdfast_api::ApiError;
use holdfast_archive::model::{Person, PersonKind};
use holdfast_archive::native::PEOPLE;
use holdfast_core::access::Circle;
use holdfast_core::chat::{cards, links, notices, senders};
use holdfast_core::erasure;
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::retention::scan;
use holdfast_core::rows::{self, CardField, Role};
use holdfast_core::sites::{self, zones};
use holdfast_core::view::{View, ViewError, ViewExt as _};

use super::exporter::{Exporter, api_name};

impl Exporter<'_> {
    /// Comes last, when all references are known.
    pub(super) fn write_people(&mut self) -> Result<(), ApiError> {
        let mut people = std::mem::take(&mut self.people);
        let circle = if let Some(author) = &self.author {
            people.insert(author.id);
            Circle::of(self.view, author)?
        } else if self.discovery.is_some() {
            Circle::All
        } else {
            for found in scan::by_id::<rows::User>(self.view, |id| Key::User(UserId(id))) {
                people.insert(found?.0);
            }
            Circle::All
        };
        for id in people.into_iter().map(UserId) {
            let unknown =
                Person { id: id.to_string(), username: format!("user-{id}"), disabled: true, ..Person::default() };
            let account = if self.discovery.is_some() {
                erasure::identified(self.view, id)?
            } else {
                self.view.row(Key::User(id))?
            };
            let person = match account {
                _ if !circle.has(id) => unknown,
                Some(user) => self.person_record(&user)?,
                None => {
                    let display_name = senders::name(self.view, id)?;
                    Person { kind: PersonKind::Bot, username: format!("bot-{id}"), display_name, ..unknown }
                }
            };
            self.output.add_record(&person)?;
            self.counts.people += 1;
        }
        self.output.end_records(PEOPLE)
    }

    fn person_record(&mut self, user: &rows::User) -> Result<Person, ApiError> {
        let kind = match user.role() {
            Role::Guest => PersonKind::Guest,
            Role::Bot => PersonKind::Bot,
            Role::Member | Role::Auditor | Role::Admin | Role::Owner => PersonKind::Member,
        };
        let (id, username, display_name) = (UserId(user.id), user.username.clone(), user.display_name.clone());
        let named =
            Person { id: id.to_string(), kind, username, display_name, disabled: user.disabled, ..Person::default() };
        if !self.includes(user.id) {
            return Ok(named);
        }
        Ok(Person {
            email: email(self.view, id)?,
            locale: user.locale.clone(),
            created_ms: user.created_ms,
            profile: profile(self.view, id)?,
            picture: self.add_picture(user.id)?,
            ..named
        })
    }
}

/// Empty if the user's zone excludes this site.
fn email(view: &dyn View, user: UserId) -> Result<String, ViewError> {
    if let Some(site) = sites::own(view)?
        && !zones::may_hold(view, &site, site.number, user.0)?
    {
        return Ok(String::new());
    }
    let from_directory = links::of(view, user)?.map(|link| link.told.mail.clone()).filter(|mail| !mail.is_empty());
    Ok(from_directory.unwrap_or(notices::wishes(view, user)?.mail_address.clone()))
}

fn profile(view: &dyn View, user: UserId) -> Result<BTreeMap<String, String>, ViewError> {
    let (card, rules) = (view.row::<rows::Card>(Key::Card(user))?.unwrap_or_default(), cards::rules(view)?);
    let name = |field: u32| match CardField::try_from(field as i32) {
        Ok(standard) => Some(api_name(standard)),
        Err(_) => rules.more.iter().find(|custom| custom.id == field).map(|custom| custom.name.clone()),
    };
    let filled = card.texts.iter().filter(|text| !text.text.is_empty());
    Ok(filled.filter_map(|text| Some((name(text.field)?, text.text.clone()))).collect())
}
