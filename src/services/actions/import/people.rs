//! The people of a list: each with what the rules of names and passwords make of it, and everything that stands in somebody's way,
//! named by line, column and value, so that one look at the spreadsheet is enough.

use std::collections::{BTreeMap, HashMap};

use holdfast_base::input::table::{Row, TableError};
use holdfast_core::chat::forms;
use holdfast_core::rows::Role;
use holdfast_core::text;
use holdfast_core::view::ViewError;
use serde::Serialize;
use utoipa::ToSchema;

use super::headings::{self, Columns, Field};
use crate::auth::passwords::PasswordPolicy;
use crate::limits;

/// What is wrong with a line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct ImportProblem {
    /// The row's number in the spreadsheet; 0: the whole file.
    pub(crate) line: u32,
    /// The heading of the column; null where it is about no single one.
    pub(crate) column: Option<String>,
    /// The stable code.
    pub(crate) code: String,
    /// What stands there; empty for a password.
    pub(crate) value: String,
}

/// Somebody who is in the list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Person {
    /// The row's number in the spreadsheet.
    pub line: u32,
    /// The sign-in name.
    pub username: String,
    /// The name others see.
    pub display_name: String,
    /// What the person may do.
    pub role: Role,
    /// An account has this sign-in name already.
    pub exists: bool,
    /// The first password, if the list has one.
    pub password: Option<String>,
}

/// What the list does not say.
pub struct Terms<'a> {
    /// The role of whoever has none in the list.
    pub role: Role,
    /// The role of whoever imports: only owners make admins and owners.
    pub acting: Role,
    /// What a password must be like.
    pub policy: PasswordPolicy,
    /// Whether an account has a sign-in name that is one with this.
    pub is_taken: &'a dyn Fn(&str) -> Result<bool, ViewError>,
}

/// A list of people as it was understood.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listed {
    /// The people.
    pub people: Vec<Person>,
    /// What is wrong. With anything in here nobody is made.
    pub problems: Vec<ImportProblem>,
    /// The headings that were understood, by the field that they stand for.
    pub columns: BTreeMap<&'static str, String>,
    /// The headings of columns that say nothing of an account.
    pub ignored: Vec<String>,
    /// The line on which each name stands first, by what makes two names one.
    lines: HashMap<String, u32>,
}

impl From<TableError> for Listed {
    /// A file without a table is a list with one problem.
    fn from(error: TableError) -> Self {
        let value = if let TableError::Damaged(what) = &error { what.clone() } else { String::new() };
        let mut listed = Self::default();
        listed.complain((error.line(), None), error.code(), &value);
        listed
    }
}

/// What spreadsheets show instead of a value that they could not find.
const CELL_ERRORS: [&str; 7] = ["#N/A", "#NAME?", "#REF!", "#VALUE!", "#DIV/0!", "#NUM!", "#NULL!"];

impl Listed {
    /// The people in the rows of a table.
    ///
    /// # Errors
    /// A failing state.
    pub fn read(rows: &[Row], terms: &Terms<'_>) -> Result<Self, ViewError> {
        let mut listed = Self::default();
        let Some((at, columns)) = headings::find(rows) else {
            let first = rows.first().cloned().unwrap_or_default();
            let code = if rows.is_empty() { "no_people" } else { "headings_missing" };
            listed.complain((first.line, None), code, &first.cells.join(" | "));
            return Ok(listed);
        };
        (listed.columns, listed.ignored) = (columns.by_name(), columns.ignored.clone());
        let people = rows.iter().skip(at + 1).filter(|row| !columns.is_empty_in(row) && !columns.repeats_in(row));
        let count = people.clone().count();
        for (number, row) in people.enumerate() {
            if number == limits::IMPORT_PEOPLE_MAX {
                listed.complain((row.line, None), "too_many_people", &count.to_string());
                break;
            }
            listed.person(row, &columns, terms)?;
        }
        if count == 0 {
            listed.complain((0, None), "no_people", "");
        }
        Ok(listed)
    }

    /// Notes a problem; a value that is no value but half a book is cut.
    fn complain(&mut self, (line, column): (u32, Option<&str>), code: &str, value: &str) {
        if self.problems.len() < limits::IMPORT_PROBLEMS_MAX {
            let value = value.chars().take(limits::DISPLAY_NAME_CHARS_MAX * 2).collect();
            self.problems.push(ImportProblem { line, column: column.map(str::to_owned), code: code.to_owned(), value });
        }
    }

    fn person(&mut self, row: &Row, columns: &Columns, terms: &Terms<'_>) -> Result<(), ViewError> {
        let place = |field: Field| (row.line, columns.heading(field));
        let fields =
            [Field::Username, Field::DisplayName, Field::GivenName, Field::FamilyName, Field::Role, Field::Password];
        for field in fields {
            let cell = columns.cell(row, field);
            if CELL_ERRORS.contains(&cell) {
                self.complain(place(field), "cell_error", cell);
                return Ok(());
            }
        }
        let name = name_of(row, columns);
        let Some(username) = self.username(row, columns, &name) else { return Ok(()) };
        let shown = if name.is_empty() { &username } else { &name };
        let display_name = forms::display_name(shown).unwrap_or_else(|error| {
            self.complain(place(Field::DisplayName), error.code, shown);
            shown.clone()
        });
        let exists = (terms.is_taken)(&username)?;
        if exists {
            self.complain(place(Field::Username), "username_taken", &username);
        }
        let role = match columns.cell(row, Field::Role) {
            "" => Some(terms.role),
            word => role_of(word),
        };
        match role {
            None => self.complain(place(Field::Role), "unknown_role", columns.cell(row, Field::Role)),
            Some(role) if role >= Role::Admin && terms.acting < Role::Owner => {
                self.complain(place(Field::Role), "role_forbidden", columns.cell(row, Field::Role));
            }
            Some(_) => {}
        }
        let password = Some(columns.cell(row, Field::Password)).filter(|password| !password.is_empty());
        if let Some(Err(refusal)) = password.map(|password| terms.policy.check(&username, password)) {
            self.complain(place(Field::Password), refusal.code(), "");
        }
        let (role, password) = (role.unwrap_or(terms.role), password.map(str::to_owned));
        self.people.push(Person { line: row.line, username, display_name, role, exists, password });
        Ok(())
    }

    /// The sign-in name: what the list says, or what follows from the name. `None`: there is none, and a problem says so.
    fn username(&mut self, row: &Row, columns: &Columns, name: &str) -> Option<String> {
        let said = columns.cell(row, Field::Username);
        let has_column = columns.heading(Field::Username).is_some();
        let field = if has_column { Field::Username } else { Field::DisplayName };
        let place = (row.line, columns.heading(field));
        let derived = if has_column { None } else { derived(name) };
        let Some(typed) = Some(said.to_owned()).filter(|said| !said.is_empty()).or(derived) else {
            self.complain(place, "username_missing", name);
            return None;
        };
        let username = match forms::username(&typed) {
            Ok(username) => username,
            Err(error) => {
                self.complain(place, error.code, &typed);
                return None;
            }
        };
        let key = text::sign_in_key(&username);
        if self.lines.contains_key(&key) {
            self.complain(place, "username_twice", &username);
        }
        self.lines.entry(key).or_insert(row.line);
        Some(username)
    }
}

/// The name that others see: from its own column, or from two in the order of the language.
fn name_of(row: &Row, columns: &Columns) -> String {
    let whole = columns.cell(row, Field::DisplayName);
    let (given, family) = (columns.cell(row, Field::GivenName), columns.cell(row, Field::FamilyName));
    if !whole.is_empty() {
        return whole.to_owned();
    }
    let is_chinese = |name: &str| name.chars().all(|c| ('\u{3400}'..='\u{9fff}').contains(&c) || c >= '\u{20000}');
    if !family.is_empty() && is_chinese(family) && is_chinese(given) {
        return format!("{family}{given}");
    }
    format!("{given} {family}").trim().to_owned()
}

/// `anna.brown` for Anna Brown. Only where there is one way to write it: not for other scripts, nor for `Brown, Anna`.
fn derived(name: &str) -> Option<String> {
    let plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, ' ' | '.' | '-' | '_' | '\'');
    if name.is_empty() || !name.chars().all(plain) {
        return None;
    }
    let words = name.split([' ', '.']).map(|word| word.replace('\'', "")).filter(|word| !word.is_empty());
    Some(words.collect::<Vec<_>>().join(".").to_lowercase())
}

/// A role by its name in either language.
fn role_of(word: &str) -> Option<Role> {
    let word: String = text::search_form(word).chars().filter(|c| c.is_alphanumeric()).collect();
    Some(match word.as_str() {
        "guest" | "访客" => Role::Guest,
        "bot" | "机器人" => Role::Bot,
        "member" | "user" | "成员" | "普通成员" | "用户" | "普通用户" => Role::Member,
        "auditor" | "审计员" => Role::Auditor,
        "admin" | "administrator" | "管理员" => Role::Admin,
        "owner" | "所有者" => Role::Owner,
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;
    use holdfast_base::input::table;
    use holdfast_core::command::{Actor, Command, CreateUsers, Envelope, NewUser};

    fn listed(text: &str) -> Listed {
        let rows = table::read(text.as_bytes(), headings::fit).unwrap();
        let is_taken = |name: &str| Ok(name == "olga");
        let terms =
            Terms { role: Role::Member, acting: Role::Admin, policy: PasswordPolicy::default(), is_taken: &is_taken };
        Listed::read(&rows, &terms).unwrap()
    }

    fn names(listed: &Listed) -> Vec<(u32, &str, &str)> {
        listed.people.iter().map(|one| (one.line, one.username.as_str(), one.display_name.as_str())).collect()
    }

    fn problems(listed: &Listed) -> Vec<(u32, Option<&str>, &str, &str)> {
        let all = listed.problems.iter();
        all.map(|one| (one.line, one.column.as_deref(), one.code.as_str(), one.value.as_str())).collect()
    }

    #[test]
    fn a_list_as_companies_have_it() {
        let list = listed(
            "员工名单;;;;\n;;;;\n序号;姓名;用户名;角色;初始密码\n1;王小明;Wang;管理员;\n2;李　雷;lilei;;三只蓝色的水壶在跳舞\n3;;;;\n\
             序号;姓名;用户名;角色;初始密码\n4;韩梅梅;韩梅梅;访客;\n",
        );
        assert_eq!(names(&list), [(4, "wang", "王小明"), (5, "lilei", "李 雷"), (8, "韩梅梅", "韩梅梅")]);
        assert_eq!(problems(&list), [(4, Some("角色"), "role_forbidden", "管理员")]);
        let rest: Vec<_> = list.people.iter().map(|one| (one.role, one.password.as_deref())).collect();
        assert_eq!(rest[1..], [(Role::Member, Some("三只蓝色的水壶在跳舞")), (Role::Guest, None)]);
        assert_eq!((list.columns["password"].as_str(), &list.ignored[..]), ("初始密码", &["序号".to_owned()][..]));
    }

    #[test]
    fn what_is_wrong_is_named_where_it_stands() {
        let list = listed(
            "Name,User name,Role,Password\nAda,ada,,\nAnother Ada,ADA,,\nOlga,olga,,\nBob,b b,,\nCarl,,,\nDan,dan,king,\n\
             Eve,eve,,short\n#N/A,fay,,\n",
        );
        let expected = [
            (3, Some("User name"), "username_twice", "ada"),
            (4, Some("User name"), "username_taken", "olga"),
            (5, Some("User name"), "invalid_username", "b b"),
            (6, Some("User name"), "username_missing", "Carl"),
            (7, Some("Role"), "unknown_role", "king"),
            (8, Some("Password"), "password_too_short", ""),
            (9, Some("Name"), "cell_error", "#N/A"),
        ];
        assert_eq!(problems(&list), expected);
        assert!(list.people.iter().any(|one| one.exists && one.username == "olga"));
    }

    #[test]
    fn a_user_name_follows_from_a_plain_name_only() {
        let list = listed("First name\tLast name\nAnna\tBrown\nConor\tO'Neil\nJosé\tNúñez\n");
        assert_eq!(names(&list), [(2, "anna.brown", "Anna Brown"), (3, "conor.oneil", "Conor O'Neil")]);
        assert_eq!(problems(&list), [(4, None, "username_missing", "José Núñez")]);
        let list = listed("Name\n\"Brown, Anna\"\n王小明\n");
        assert_eq!(problems(&list).iter().map(|one| one.2).collect::<Vec<_>>(), ["username_missing"; 2]);
        assert_eq!(names(&listed("姓,名,账号\n王,小明,wang\n")), [(2, "wang", "王小明")]);
    }

    #[test]
    fn what_is_no_list_says_so() {
        assert_eq!(problems(&listed("lilei,member\nhan,member\n")), [(1, None, "headings_missing", "lilei | member")]);
        assert_eq!(problems(&listed("")), [(0, None, "no_people", "")]);
        assert_eq!(problems(&listed("Name,User name\n")), [(0, None, "no_people", "")]);
        let too_many: String = (0..=limits::IMPORT_PEOPLE_MAX).map(|at| format!("u{at}\n")).collect();
        let list = listed(&format!("Login\n{too_many}"));
        assert_eq!(list.people.len(), limits::IMPORT_PEOPLE_MAX);
        assert_eq!(problems(&list), [(1_002, None, "too_many_people", "1001")]);
        assert_eq!(problems(&Listed::from(TableError::OpenQuote(7))), [(7, None, "file_quote_open", "")]);
    }

    /// One entry of the log has to hold all of them.
    #[test]
    fn the_longest_import_fits_into_the_log() {
        let new = NewUser {
            username: "\u{20000}".repeat(limits::USERNAME_CHARS_MAX),
            display_name: "\u{20000}".repeat(limits::DISPLAY_NAME_CHARS_MAX),
            role: Role::Owner.into(),
            password_hash: "x".repeat(100),
            locale: "zh-CN".to_owned(),
            must_change_password: true,
        };
        let import = CreateUsers {
            people: vec![new; limits::IMPORT_PEOPLE_MAX],
            channels: vec![u64::MAX; limits::IMPORT_CHANNELS_MAX],
            file: "\u{20000}".repeat(limits::IMPORT_FILE_NAME_CHARS_MAX),
        };
        let envelope = Envelope { actor: Some(Actor::operator()), command: Some(Command::CreateUsers(import)) };
        assert!(envelope.encoded_len() < limits::LOG_PAYLOAD_BYTES_MAX, "{}", envelope.encoded_len());
    }
}
