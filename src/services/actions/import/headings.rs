//! The headings of lists of people, in English and Chinese, however they are written: `User-Name *`, `姓名（必填）`, `用户名 Username`.

use std::collections::BTreeMap;

use holdfast_base::input::table::Row;
use holdfast_core::text;

use crate::limits;

/// What a column says of a person.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Field {
    /// What one signs in with.
    Username,
    /// What others see.
    DisplayName,
    /// The part of it that comes first in Europe.
    GivenName,
    /// The part of it that comes first in China.
    FamilyName,
    /// What one may do.
    Role,
    /// The first password.
    Password,
    /// For the profile.
    Department,
    /// The job title, for the profile.
    Title,
    /// For the profile.
    Phone,
    /// For email notifications.
    Email,
    /// Whether the person gets an account.
    Enabled,
    /// The opposite.
    Disabled,
    /// Any word for the state of the account or the employment; some of them mean disabled.
    Status,
}

impl Field {
    /// Its name in the API.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Username => "username",
            Self::DisplayName => "display_name",
            Self::GivenName => "given_name",
            Self::FamilyName => "family_name",
            Self::Role => "role",
            Self::Password => "password",
            Self::Department => "department",
            Self::Title => "title",
            Self::Phone => "phone",
            Self::Email => "email",
            Self::Enabled => "enabled",
            Self::Disabled => "disabled",
            Self::Status => "status",
        }
    }

    /// Whether it is part of the account. A row with other fields only, such as the title of a department, is no person.
    fn is_of_account(self) -> bool {
        self <= Self::Password
    }
}

/// Letters and digits of the known headings. Where a table has two for the same, the one that stands first here counts: a personnel
/// number is a user name only if nothing else is.
const KNOWN: &[(Field, &str)] = &[
    (
        Field::Username,
        "username 用户名 用户名称 loginname login signinname logonname logon 登录名 登陆名 登录账号 登录帐号 accountname account 账号 帐号 \
         账户 帐户 账户名 用户账号 用户帐号 域账号 samaccountname userid uid user 工号 员工号 员工工号 员工编号 职工号 职工编号 人员编号 \
         employeeid employeenumber employeeno staffid staffnumber staffno personnelnumber personnelno",
    ),
    (
        Field::DisplayName,
        "displayname 显示名 显示名称 fullname 姓名 员工姓名 真实姓名 中文姓名 人员姓名 name realname employeename staffname 中文名 名字 昵称",
    ),
    (Field::GivenName, "givenname firstname forename 名"),
    (Field::FamilyName, "familyname lastname surname 姓 姓氏"),
    (Field::Role, "role userrole 角色 用户角色 系统角色 权限"),
    (Field::Password, "password initialpassword firstpassword 密码 初始密码 登录密码 口令"),
    (Field::Department, "department dept departmentname 部门 部门名称 所属部门 所在部门 主部门 科室"),
    (Field::Title, "jobtitle position 职位 职位名称 职务 岗位 岗位名称 title"),
    (
        Field::Phone,
        "phone phonenumber telephone telephonenumber tel workphone officephone businessphone mobile mobilephone mobilenumber cellphone \
         电话 联系电话 电话号码 手机 手机号 手机号码 移动电话 办公电话 座机",
    ),
    (Field::Email, "email emailaddress mail workemail 邮箱 电子邮箱 电子邮件 邮件 邮箱地址 邮件地址 企业邮箱 工作邮箱"),
    (
        Field::Enabled,
        "enabled isenabled accountenabled active isactive 启用 是否启用 已启用 启用状态 在职 是否在职 在职状态",
    ),
    (Field::Disabled, "disabled isdisabled accountdisabled 禁用 是否禁用 停用 是否停用 是否离职"),
    (
        Field::Status,
        "employmentstatus employeestatus accountstatus status 员工状态 人员状态 账号状态 帐号状态 用户状态 状态 \
         員工狀態 人員狀態 帳號狀態 在職狀態 狀態",
    ),
];

/// The field that a heading stands for, and its rank among the headings for that field.
fn known(heading: &str) -> Option<(Field, usize)> {
    let form = text::search_form(heading);
    let bare = form.split(['(', '[', '【', ':', '*']).find(|part| !part.trim().is_empty()).unwrap_or_default();
    let letters =
        |wanted: fn(char) -> bool| bare.chars().filter(|c| c.is_alphanumeric() && wanted(*c)).collect::<String>();
    // In both languages at once, it is known by either.
    let readings = [letters(|_| true), letters(|c| c.is_ascii()), letters(|c| !c.is_ascii())];
    readings.iter().filter(|reading| !reading.is_empty()).find_map(|reading| {
        KNOWN.iter().find_map(|(field, words)| {
            words.split_whitespace().position(|word| word == reading).map(|rank| (*field, rank))
        })
    })
}

/// Which column says what.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Columns {
    /// The place of each field, and its heading as it stands there.
    places: BTreeMap<Field, (usize, String)>,
    /// Every column with a status: a list may have one for the account and one for the employment.
    pub(super) statuses: Vec<usize>,
    /// The headings of all others.
    pub(super) ignored: Vec<String>,
}

impl Columns {
    fn of(row: &Row) -> Self {
        let mut best: BTreeMap<Field, (usize, usize)> = BTreeMap::new();
        let mut statuses = Vec::new();
        for (column, cell) in row.cells.iter().enumerate() {
            let Some((field, rank)) = known(cell) else { continue };
            statuses.extend((field == Field::Status).then_some(column));
            let place = best.entry(field).or_insert((rank, column));
            *place = (*place).min((rank, column));
        }
        let is_used = |column: usize| statuses.contains(&column) || best.values().any(|(_, used)| *used == column);
        let unused = row.cells.iter().enumerate().filter(|(column, cell)| !cell.is_empty() && !is_used(*column));
        let ignored = unused.map(|(_, cell)| cell.clone()).collect();
        let places = best.iter().map(|(field, (_, column))| (*field, (*column, row.cell(*column).to_owned())));
        Self { places: places.collect(), statuses, ignored }
    }

    /// Whether it says who somebody is.
    fn names_people(&self) -> bool {
        self.places.keys().any(|field| *field < Field::Role)
    }

    /// What a row says; empty when it says nothing, or no column does.
    pub(super) fn cell<'a>(&self, row: &'a Row, field: Field) -> &'a str {
        self.places.get(&field).map_or("", |(column, _)| row.cell(*column))
    }

    /// The column of a field, if there is one.
    pub(super) fn place(&self, field: Field) -> Option<usize> {
        self.places.get(&field).map(|(column, _)| *column)
    }

    /// Whether a column is read.
    pub(super) fn uses(&self, column: usize) -> bool {
        self.statuses.contains(&column) || self.places.values().any(|(used, _)| *used == column)
    }

    /// The heading of a field, if there is one.
    pub(super) fn heading(&self, field: Field) -> Option<&str> {
        self.places.get(&field).map(|(_, heading)| heading.as_str())
    }

    /// The headings by the names of their fields.
    pub(super) fn by_name(&self) -> BTreeMap<&'static str, String> {
        self.places.iter().map(|(field, (_, heading))| (field.name(), heading.clone())).collect()
    }

    /// Whether a row says nothing of an account.
    pub(super) fn is_empty_in(&self, row: &Row) -> bool {
        self.places.iter().all(|(field, (column, _))| !field.is_of_account() || row.cell(*column).is_empty())
    }

    /// Whether a row is the headings once more, as at the top of a printed page.
    pub(super) fn repeats_in(&self, row: &Row) -> bool {
        self.places.values().all(|(column, heading)| row.cell(*column) == heading)
    }
}

/// The row of headings and what they say: the one of the first rows that has most of them, as there may be titles above it.
pub(super) fn find(rows: &[Row]) -> Option<(usize, Columns)> {
    let candidates = rows.iter().take(limits::TABLE_HEADING_ROWS_MAX).map(Columns::of).enumerate();
    let naming = candidates.filter(|(_, columns)| columns.names_people());
    // Of equals the first one: what follows may be data that looks like a heading.
    naming.max_by_key(|(at, columns)| (columns.places.len(), std::cmp::Reverse(*at)))
}

/// How well these rows look like the beginning of a list of people.
pub fn fit(rows: &[Row]) -> usize {
    find(rows).map_or(0, |(_, columns)| columns.places.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(line: u32, cells: &[&str]) -> Row {
        Row { line, cells: cells.iter().map(|cell| (*cell).to_owned()).collect() }
    }

    #[test]
    fn a_heading_is_known_however_it_is_written() {
        let field = |heading: &str| known(heading).map(|(field, _)| field);
        for heading in [
            "User name",
            "user_name",
            "USERNAME *",
            "* 用户名",
            "用户名（必填）",
            "Ｕｓｅｒ－Ｎａｍｅ",
            "登录账号",
            "工号",
            "用户名 Username",
        ] {
            assert_eq!(field(heading), Some(Field::Username), "{heading}");
        }
        for heading in ["Name", "姓名", "Full Name:", "Display name", "姓 名", "员工姓名"] {
            assert_eq!(field(heading), Some(Field::DisplayName), "{heading}");
        }
        for heading in ["First name", "名"] {
            assert_eq!(field(heading), Some(Field::GivenName), "{heading}");
        }
        for heading in ["", "工龄", "Marital status", "Manager's name", "上级姓名", "序号", "ID"] {
            assert_eq!(field(heading), None, "{heading}");
        }
    }

    #[test]
    fn headings_stand_below_titles_and_the_better_of_two_counts() {
        let rows = [
            row(1, &["员工名单 2026"]),
            row(2, &["工号", "姓名", "部门", "账号", "密码"]),
            row(3, &["0042", "王小明", "人事", "wang", "三只蓝色的水壶在跳舞"]),
        ];
        let (at, columns) = find(&rows).unwrap();
        assert_eq!((at, columns.cell(&rows[2], Field::Username), fit(&rows)), (1, "wang", 4));
        assert_eq!(columns.ignored, ["工号"]);
        assert_eq!(columns.by_name()["display_name"], "姓名");
        assert_eq!(columns.cell(&rows[2], Field::Role), "");
        assert!(columns.repeats_in(&rows[1]) && !columns.repeats_in(&rows[2]));
        assert_eq!(find(&[row(1, &["Role", "Password"]), row(2, &["member", "x"])]), None, "nobody is named");
    }
}
