//! The people of a list: each with what the rules of names and passwords make of it, and everything that stands in somebody's way,
//! named by line, column and value, so that one look at the spreadsheet is enough.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use holdfast_base::input::table::{Row, Table, TableError};
use holdfast_core::chat::forms;
use holdfast_core::rows::{Role, User};
use holdfast_core::text;
use holdfast_core::view::ViewError;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::details::{Cells, Details, EmailVerdict};
use super::headings::{self, Columns, Field};
use super::notes::Notes;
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
    /// The existing account gets a new initial password.
    pub new_password: bool,
    /// Department, phone and email.
    pub details: Details,
}

/// What an import does with usernames that exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ExistingAccounts {
    /// Leave the accounts unchanged.
    Skip,
    /// As `skip`, but generate a new initial password for each enabled account that has the same display name, no password in the
    /// file, and none that its user chose. This recovers from an import whose passwords were lost.
    NewPassword,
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
    /// That account.
    pub find_account: &'a dyn Fn(&str) -> FoundAccount,
    /// What to do with it; `None`: it is a problem.
    pub existing: Option<ExistingAccounts>,
    /// How many people there may be.
    pub people_max: usize,
    /// Whether details can be stored; not while a pair's other node runs an older version.
    pub has_details: bool,
    /// Checks an email address.
    pub check_email: &'a dyn Fn(&str) -> EmailVerdict,
    /// The account that an import of history made for an email address, if nobody has claimed it yet.
    pub find_unclaimed: &'a dyn Fn(&str) -> FoundAccount,
}

type FoundAccount = Result<Option<Arc<User>>, ViewError>;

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
    /// The sheet that was read; `None` for a text file.
    pub sheet: Option<String>,
    /// What is left out, or is used although it is hidden.
    pub notes: Notes,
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
pub(super) const CELL_ERRORS: [&str; 7] = ["#N/A", "#NAME?", "#REF!", "#VALUE!", "#DIV/0!", "#NUM!", "#NULL!"];

impl Listed {
    /// The people in the rows of a table.
    ///
    /// # Errors
    /// A failing state.
    pub fn read(table: &Table, terms: &Terms<'_>) -> Result<Self, ViewError> {
        let (mut listed, rows) = (Self { sheet: table.sheet.clone(), ..Self::default() }, &table.rows);
        listed.notes.add_sheets(table);
        let Some((at, columns)) = headings::find(rows) else {
            let first = rows.first().cloned().unwrap_or_default();
            let code = if rows.is_empty() { "no_people" } else { "headings_missing" };
            listed.complain((first.line, None), code, &first.cells.join(" | "));
            return Ok(listed);
        };
        (listed.columns, listed.ignored) = (columns.by_name(), columns.ignored.clone());
        listed.notes.add_outline(table, at, &columns);
        let all = rows.iter().skip(at + 1).map(|row| Cells { table, columns: &columns, row });
        let mut unknown = BTreeMap::new();
        let people: Vec<Cells<'_>> = all.filter(|cells| listed.includes(cells, &mut unknown)).collect();
        for (status, rows) in unknown {
            listed.notes.add("unknown_statuses", &format_args!("{status:.40} ({rows})"));
        }
        let count = people.len();
        for (number, cells) in people.iter().enumerate() {
            if number == terms.people_max {
                listed.complain((cells.row.line, None), "too_many_people", &count.to_string());
                break;
            }
            listed.person(cells, terms)?;
        }
        if count == 0 {
            listed.complain((0, None), "no_people", "");
        }
        Ok(listed)
    }

    /// Whether a row is a person to import. If not, a note says why. `unknown` counts the rows of each unknown status.
    fn includes(&mut self, cells: &Cells<'_>, unknown: &mut BTreeMap<String, u32>) -> bool {
        let Cells { table, columns, row } = *cells;
        let code = if columns.is_empty_in(row) || columns.repeats_in(row) {
            "rows_without_person"
        } else if table.layout.hides_row(row.line) {
            "hidden_rows"
        } else if cells.is_enabled() == Ok(false) {
            "not_enabled"
        } else if let Some(status) = cells.unknown_status() {
            *unknown.entry(status.to_owned()).or_default() += 1;
            "unknown_status_rows"
        } else {
            return true;
        };
        self.notes.add(code, &row.line);
        false
    }

    /// Handles a person whose username exists.
    fn existing(&mut self, person: &mut Person, heading: Option<&str>, terms: &Terms<'_>) -> Result<(), ViewError> {
        let Some(existing) = terms.existing else {
            self.complain((person.line, heading), "username_taken", &person.username);
            return Ok(());
        };
        let Some(user) =
            (terms.find_account)(&person.username)?.filter(|user| user.display_name == person.display_name)
        else {
            self.notes.add("existing_other_name", &person.line);
            return Ok(());
        };
        let may_reset = user.role() < Role::Admin || terms.acting == Role::Owner;
        let is_unused = user.must_change_password && !user.disabled && person.password.is_none();
        person.new_password = existing == ExistingAccounts::NewPassword && is_unused && may_reset;
        if !person.new_password {
            self.notes.add("existing_skipped", &person.line);
        }
        Ok(())
    }

    /// Notes a problem; a value that is no value but half a book is cut.
    fn complain(&mut self, (line, column): (u32, Option<&str>), code: &str, value: &str) {
        if self.problems.len() < limits::IMPORT_PROBLEMS_MAX {
            let value = value.chars().take(limits::DISPLAY_NAME_CHARS_MAX * 2).collect();
            self.problems.push(ImportProblem { line, column: column.map(str::to_owned), code: code.to_owned(), value });
        }
    }

    fn person(&mut self, cells: &Cells<'_>, terms: &Terms<'_>) -> Result<(), ViewError> {
        let Cells { columns, row, .. } = *cells;
        let place = |field: Field| (row.line, columns.heading(field));
        if let Err(field) = cells.is_enabled() {
            self.complain(place(field), "unknown_enabled", cells.shown(field));
        }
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
        let password = Some(columns.cell(row, Field::Password)).filter(|password| !password.is_empty());
        let mut person = Person {
            line: row.line,
            exists: (terms.is_taken)(&username)?,
            username,
            display_name,
            role: terms.role,
            password: password.map(str::to_owned),
            new_password: false,
            details: Details::default(),
        };
        if person.exists {
            self.existing(&mut person, columns.heading(Field::Username), terms)?;
        } else {
            person.details = cells.details(terms, &mut self.notes);
            if let Some(account) = (terms.find_unclaimed)(cells.shown(Field::Email))? {
                self.complain(place(Field::Email), "email_taken", &account.username);
            }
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
        if let Some(Err(refusal)) = password.map(|password| terms.policy.check(&person.username, password)) {
            self.complain(place(Field::Password), refusal.code(), "");
        }
        self.people.push(Person { role: role.unwrap_or(terms.role), ..person });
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

    /// Olga has chosen her password; Nina and the admin Adam still have an initial one.
    fn account(name: &str) -> Option<Arc<User>> {
        let (display_name, role) = [("Olga", Role::Member), ("Nina", Role::Member), ("Adam", Role::Admin)]
            .into_iter()
            .find(|(known, _)| known.to_lowercase() == name)?;
        let (display_name, must_change_password) = (display_name.to_owned(), name != "olga");
        Some(Arc::new(User { display_name, role: role.into(), must_change_password, ..User::default() }))
    }

    fn listed_with(text: &str, change: impl FnOnce(&mut Terms<'_>)) -> Listed {
        let mut terms = Terms {
            role: Role::Member,
            acting: Role::Admin,
            policy: PasswordPolicy::default(),
            is_taken: &|name| Ok(account(name).is_some()),
            find_account: &|name| Ok(account(name)),
            find_unclaimed: &|_| Ok(None),
            existing: None,
            people_max: limits::IMPORT_PEOPLE_MAX,
            has_details: true,
            check_email: &|typed| match typed.split_once('@') {
                Some((_, "corp")) => EmailVerdict::Valid(typed.to_owned()),
                Some(_) => EmailVerdict::OtherDomain,
                None => EmailVerdict::Invalid,
            },
        };
        change(&mut terms);
        Listed::read(&table::read(text.as_bytes(), headings::fit).unwrap(), &terms).unwrap()
    }

    fn listed(text: &str) -> Listed {
        listed_with(text, |_| {})
    }

    fn notes(listed: &Listed) -> Vec<String> {
        listed.notes.0.iter().map(|note| format!("{} {}", note.code, note.items.join(","))).collect()
    }

    #[test]
    fn details_are_read_and_unusable_ones_are_noted() {
        let text = "账号,部门,手机号,E-mail,职位\nwang,人事,13800138000,wang@corp,经理\nli,#N/A,1.38E+10,none\nhan,,,han@other\n";
        let list = listed(text);
        let wang = Details {
            department: "人事".into(),
            title: "经理".into(),
            phone: "13800138000".into(),
            email: "wang@corp".into(),
        };
        let details: Vec<_> = list.people.iter().map(|person| person.details.clone()).collect();
        assert_eq!((details, problems(&list)), (vec![wang, Details::default(), Details::default()], vec![]));
        assert_eq!(
            notes(&list),
            ["invalid_department 3", "invalid_phone 3", "invalid_email 3", "email_other_domain 4"]
        );
        let older = listed_with(text, |terms| terms.has_details = false);
        assert_eq!(
            (notes(&older), &older.people[0].details),
            (vec!["details_unavailable 2,3,4".into()], &Details::default())
        );
    }

    #[test]
    fn a_status_column_leaves_out_former_staff_and_no_one_else() {
        for text in
            ["Login,Status\naa,Active\nbb,Terminated\ncc,On leave\n", "账号,员工状态\naa,在职\nbb,离职\ncc,实习\n"]
        {
            let list = listed(text);
            assert_eq!(
                (names(&list), notes(&list)),
                (vec![(2, "aa", "aa"), (4, "cc", "cc")], vec!["not_enabled 3".into()])
            );
            assert_eq!(problems(&list), []);
        }
    }

    #[test]
    fn unknown_statuses_are_listed_with_their_counts_and_get_no_account() {
        let list = listed("账号,状态\naa,正式\nbb,辞职\ncc,Suspended\ndd,辞职\nee,\n");
        assert_eq!(names(&list), [(2, "aa", "aa"), (6, "ee", "ee")]);
        let found = Vec::from_iter(list.notes.0.iter().map(|note| format!("{} {}", note.code, note.items.join(", "))));
        assert_eq!(found, ["unknown_status_rows 3, 4, 5", "unknown_statuses Suspended (1), 辞职 (2)"]);
        let list = listed("工号,账号状态,狀態\naa,正常,在職\nbb,冻结,在職\ncc,正常,離職\ndd,1,\n");
        assert_eq!(names(&list), [(2, "aa", "aa")]);
    }

    #[test]
    fn people_who_are_not_enabled_are_left_out_and_noted() {
        for text in [
            "Login,Enabled\naa,TRUE\nbb,no\ncc,\n",
            "账号,是否启用\naa,是\nbb,离职\ncc,１\n",
            "Login,Disabled\naa,0\nbb,Yes\ncc,\n",
        ] {
            let list = listed(text);
            assert_eq!(
                (names(&list), notes(&list)),
                (vec![(2, "aa", "aa"), (4, "cc", "cc")], vec!["not_enabled 3".into()])
            );
        }
        assert_eq!(problems(&listed("Login,Enabled\naa,soon\n")), [(2, Some("Enabled"), "unknown_enabled", "soon")]);
    }

    #[test]
    fn every_part_that_is_left_out_is_noted() {
        let list =
            listed(&format!("Staff\nLogin,,Department\n,,Sales\nada,x\nLogin,,Department\nbob{}x\n", ",".repeat(300)));
        let expected = ["rows_above_header 1", "unnamed_columns B", "too_many_columns IW", "rows_without_person 3,5"];
        assert_eq!((notes(&list), list.people.len()), (expected.map(String::from).to_vec(), 2));
    }

    #[test]
    fn only_unused_accounts_of_the_same_person_get_a_new_password() {
        let renewed = |text: &str, existing| {
            let list = listed_with(text, |terms| terms.existing = Some(existing));
            assert_eq!(problems(&list), []);
            (
                list.people.iter().filter(|person| person.new_password).map(|person| person.line).collect::<Vec<_>>(),
                notes(&list),
            )
        };
        let text = "Login,Name\nolga,Olga\nnina,Nina\nadam,Adam\nnew,New\n";
        assert_eq!(renewed(text, ExistingAccounts::Skip), (vec![], vec!["existing_skipped 2,3,4".into()]));
        assert_eq!(renewed(text, ExistingAccounts::NewPassword), (vec![3], vec!["existing_skipped 2,4".into()]));
        let other = renewed("Login,Name\nnina,Nina Other\n", ExistingAccounts::NewPassword);
        assert_eq!(other, (vec![], vec!["existing_other_name 2".into()]));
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
            ..CreateUsers::default()
        };
        let envelope = Envelope { actor: Some(Actor::operator()), command: Some(Command::CreateUsers(import)) };
        assert!(envelope.encoded_len() < limits::LOG_PAYLOAD_BYTES_MAX, "{}", envelope.encoded_len());
    }
}
