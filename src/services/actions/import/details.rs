//! The optional columns of an import: department, title, phone, email, and whether the person is enabled.

use holdfast_base::input::half_width;
use holdfast_base::input::table::{Row, Table};
use holdfast_core::chat::forms;
use holdfast_core::command::{FieldText, UserDetails};
use holdfast_core::rows::CardField;

use super::headings::{Columns, Field};
use super::notes::Notes;
use super::people::{CELL_ERRORS, Terms};
use crate::limits;

/// The details of one person; a missing one is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Details {
    /// For the profile.
    pub department: String,
    /// The job title, for the profile.
    pub title: String,
    /// For the profile.
    pub phone: String,
    /// For email notifications.
    pub email: String,
}

/// Whether an email address may be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EmailVerdict {
    /// It may, in this form.
    Valid(String),
    /// It is not an address.
    Invalid,
    /// The email settings do not allow its domain.
    OtherDomain,
}

/// A row of a table, read by field.
pub(super) struct Cells<'a> {
    pub(super) table: &'a Table,
    pub(super) columns: &'a Columns,
    pub(super) row: &'a Row,
}

impl Cells<'_> {
    /// The value that the sheet shows, also in a cell that is merged with those above it.
    pub(super) fn shown(&self, field: Field) -> &str {
        self.columns.place(field).map_or("", |column| self.table.shown(self.row, column))
    }

    /// Whether the person is to get an account. `Err` has the field whose value is neither yes nor no.
    pub(super) fn is_enabled(&self) -> Result<bool, Field> {
        let read = |field| parse_enabled(self.shown(field), field == Field::Enabled).ok_or(field);
        Ok(read(Field::Enabled)? && read(Field::Disabled)? && !self.statuses().any(means_disabled))
    }

    fn statuses(&self) -> impl Iterator<Item = &str> {
        self.columns.statuses.iter().map(|column| self.table.shown(self.row, *column))
    }

    /// The status, if it says neither that the person works here nor that they have left.
    pub(super) fn unknown_status(&self) -> Option<&str> {
        const EMPLOYED: &str = "employed,current,permanent,full-time,full time,part-time,part time,probation,intern,contractor,on leave,\
                                正式,已转正,转正,全职,兼职,实习,实习期,在岗,休假,产假,已激活,在職,啟用,試用,實習";
        self.statuses().find(|status| {
            let word = half_width(status).trim().to_lowercase();
            // A number is the exporting system's own code.
            let is_enabled = word != "1" && parse_enabled(status, true) == Some(true);
            !(means_disabled(status) || is_enabled || EMPLOYED.split(',').any(|known| known == word))
        })
    }

    /// The details. A value that cannot be used is left empty and noted: it must not keep the person from getting an account.
    pub(super) fn details(&self, terms: &Terms<'_>, notes: &mut Notes) -> Details {
        let line = self.row.line;
        if !terms.has_details {
            if [Field::Department, Field::Title, Field::Phone, Field::Email]
                .iter()
                .any(|field| !self.shown(*field).is_empty())
            {
                notes.add("details_unavailable", &line);
            }
            return Details::default();
        }
        let text = |field| {
            let cell = Some(self.shown(field)).filter(|cell| !CELL_ERRORS.contains(cell))?;
            forms::card(&cell.replace('\n', " "), limits::CARD_TEXT_CHARS_MAX).ok()
        };
        let mut or_note = |value: Option<String>, code| {
            value.unwrap_or_else(|| {
                notes.add(code, &line);
                String::new()
            })
        };
        // Excel saves a long number in a CSV file as 1.38E+10, without its last digits.
        let phone = text(Field::Phone).filter(|phone| !phone.to_uppercase().contains("E+"));
        let (department, phone) =
            (or_note(text(Field::Department), "invalid_department"), or_note(phone, "invalid_phone"));
        let title = or_note(text(Field::Title), "invalid_title");
        let email = match Some(self.shown(Field::Email)).filter(|cell| !cell.is_empty()).map(terms.check_email) {
            None => String::new(),
            Some(EmailVerdict::Valid(email)) if email.len() <= limits::IMPORT_EMAIL_BYTES_MAX => email,
            Some(EmailVerdict::OtherDomain) => or_note(None, "email_other_domain"),
            Some(_) => or_note(None, "invalid_email"),
        };
        Details { department, title, phone, email }
    }
}

/// Whether a cell has a word for a disabled account or a former employee.
fn means_disabled(cell: &str) -> bool {
    const WORDS: &str = "disabled inactive deactivated terminated resigned retired left former deleted \
                         禁用 已禁用 停用 已停用 未启用 离职 已离职 退休 已退休 注销 已注销 已删除";
    let cell = half_width(cell).trim().to_lowercase();
    WORDS.split(' ').any(|word| word == cell)
}

/// Whether a cell says that somebody is enabled; `yes` is what "yes" means in its column. An empty cell says so.
fn parse_enabled(cell: &str, yes: bool) -> Option<bool> {
    Some(match half_width(cell).trim().to_lowercase().as_str() {
        "yes" | "y" | "true" | "1" | "是" | "√" | "✓" => yes,
        "no" | "n" | "false" | "0" | "否" | "×" => !yes,
        "" | "enabled" | "active" | "启用" | "已启用" | "正常" | "在职" | "试用" | "试用期" => true,
        _ if means_disabled(cell) => false,
        _ => return None,
    })
}

impl From<&Details> for UserDetails {
    fn from(details: &Details) -> Self {
        let texts = [
            (CardField::Title, &details.title),
            (CardField::Department, &details.department),
            (CardField::Phone, &details.phone),
        ];
        let texts = texts.into_iter().filter(|(_, text)| !text.is_empty());
        let card = texts.map(|(field, text)| FieldText { field: field as u32, text: text.clone() }).collect();
        Self { card, email: details.email.clone() }
    }
}
