//! The preview or result of an import, as the API returns it.

use std::collections::BTreeMap;

use holdfast_core::rows::Role;
use holdfast_services::actions::import::{ImportNote, ImportProblem, Listed, Person};
use serde::Serialize;
use utoipa::ToSchema;

/// Somebody of the list.
#[derive(Clone, Serialize, ToSchema)]
pub(crate) struct ImportedPerson {
    /// The row's number in the spreadsheet.
    line: u32,
    /// The sign-in name.
    username: String,
    /// The name others see.
    display_name: String,
    /// What the person may do.
    role: Role,
    /// The department; empty: none.
    department: String,
    /// The job title; empty: none.
    title: String,
    /// The phone number; empty: none.
    phone: String,
    /// The address for email notifications; empty: none.
    email: String,
    /// An account has this sign-in name already.
    exists: bool,
    /// The existing account gets a new initial password.
    new_password: bool,
    /// The generated initial password; null when the list has one, and in a preview.
    password: Option<String>,
}

impl From<&Person> for ImportedPerson {
    fn from(person: &Person) -> Self {
        Self {
            line: person.line,
            username: person.username.clone(),
            display_name: person.display_name.clone(),
            role: person.role,
            department: person.details.department.clone(),
            title: person.details.title.clone(),
            phone: person.details.phone.clone(),
            email: person.details.email.clone(),
            exists: person.exists,
            new_password: person.new_password,
            password: None,
        }
    }
}

/// What became of a list of people, or would become.
#[derive(Clone, Serialize, ToSchema)]
pub(crate) struct ImportReport {
    /// The people. In a result, only those who got an account or a new password.
    people: Vec<ImportedPerson>,
    /// What is wrong. With anything in here nobody is made.
    problems: Vec<ImportProblem>,
    /// The parts of the file that are left out, or are used although they are hidden.
    notes: Vec<ImportNote>,
    /// The sheet that was read; null for a CSV file.
    sheet: Option<String>,
    /// The headings that were understood, by what they stand for: `username`, `display_name`, `given_name`, `family_name`, `role`,
    /// `password`, `department`, `title`, `phone`, `email`, `enabled`, `disabled`.
    columns: BTreeMap<&'static str, String>,
    /// The headings of columns that say nothing of an account.
    ignored_columns: Vec<String>,
    /// How many accounts were created.
    pub(super) created: u64,
}

impl ImportReport {
    /// The preview of a list.
    pub(crate) fn preview(listed: &Listed) -> Self {
        Self { people: listed.people.iter().map(ImportedPerson::from).collect(), ..Self::empty(listed) }
    }

    /// A result without any people yet.
    pub(crate) fn empty(listed: &Listed) -> Self {
        Self {
            people: Vec::new(),
            problems: listed.problems.clone(),
            notes: listed.notes.0.clone(),
            sheet: listed.sheet.clone(),
            columns: listed.columns.clone(),
            ignored_columns: listed.ignored.clone(),
            created: 0,
        }
    }

    /// Adds a person who can now sign in with this password. A password from the file is not repeated.
    pub(crate) fn add(&mut self, person: &Person, password: &str) {
        let password = person.password.is_none().then(|| password.to_owned());
        self.people.push(ImportedPerson { password, ..person.into() });
        self.created += u64::from(!person.exists);
    }

    /// Whether it has generated passwords.
    pub(super) fn has_passwords(&self) -> bool {
        self.people.iter().any(|person| person.password.is_some())
    }
}
