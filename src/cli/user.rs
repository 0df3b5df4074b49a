//! `holdfast user`: accounts from the server's own shell, through the running server.

pub(super) mod import;

use std::io::{self, BufRead, IsTerminal};

use clap::{Args, Subcommand, ValueEnum};
use holdfast_base::input::text_of;
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::AdminClient;
use super::{CliError, Global, Output, output};
use crate::limits::PASSWORD_BYTES_MAX;

/// Where the server answers for accounts on its admin socket.
///
/// `GET` gives `{"users":[{"name","role","disabled",…}]}`. `POST {"name","role","display_name"?,"password"?}` makes one and
/// answers `{"name","password"?}`: a password that the server chose. `POST …/{name}/password {"password"?}` likewise.
/// `POST …/{name}/disable` and `…/enable` take no body.
pub(crate) const USERS_PATH: &str = "/admin/v1/users";

/// `holdfast user …`
#[derive(Clone, Debug, Args)]
pub struct UserArgs {
    #[command(subcommand)]
    command: UserCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum UserCommand {
    /// Add a user; without --password-stdin, a password is generated and printed once
    #[command(after_help = "\
Examples:
  holdfast user add lilei --role admin --display-name 李雷
  pass show chat/bot | holdfast user add builder --role bot --password-stdin")]
    Add(AddArgs),
    /// Set a new password and revoke the user's sessions
    #[command(after_help = "\
Examples:
  holdfast user passwd lilei                    generate one and print it once
  holdfast user passwd lilei --password-stdin   read it from standard input")]
    Passwd(PasswdArgs),
    /// Disable a user and revoke their sessions; their messages are kept
    Disable(DisableArgs),
    /// List the users
    List,
    /// Import users from a .csv, .xlsx, .xls or .ods file
    #[command(after_help = "\
The header row names the columns: name, username, role, password, department,
title, phone, email, enabled, or
姓名, 用户名, 角色, 密码, 部门, 职位, 电话, 邮箱, 启用.
Users without a password get a generated one, which is printed once. If any row
has an error, no users are added. A file may have up to 10,000 users.

The import runs as a job on the server. Ctrl-C cancels it and prints the users
added so far. If your terminal disconnects, it continues: use --result.

Examples:
  holdfast user import staff.xlsx --dry-run    show what would happen
  holdfast user import staff.xlsx > passwords.txt")]
    Import(import::ImportArgs),
    /// Reset two-factor authentication for a user who lost their phone and recovery codes
    #[command(subcommand)]
    SecondFactor(FactorCommand),
}

#[derive(Clone, Debug, Subcommand)]
enum FactorCommand {
    /// Turn off a user's two-factor authentication and revoke their sessions
    Reset {
        /// The username
        name: String,
    },
}

/// What a user may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Role {
    /// Has all permissions; there is always at least one owner
    Owner,
    /// Manages the server and its users
    Admin,
    /// Reads the audit log but changes nothing
    Auditor,
    /// A regular user
    Member,
    /// Has access only where invited
    Guest,
    /// An account for an integration
    Bot,
}

impl Role {
    fn name(self) -> &'static str {
        match self {
            Role::Owner => "owner",
            Role::Admin => "admin",
            Role::Auditor => "auditor",
            Role::Member => "member",
            Role::Guest => "guest",
            Role::Bot => "bot",
        }
    }
}

#[derive(Clone, Debug, Args)]
struct AddArgs {
    /// The username for signing in
    name: String,
    /// The user's role
    #[arg(long, value_enum, default_value = "member")]
    role: Role,
    /// The display name [default: the username]
    #[arg(long, value_name = "NAME")]
    display_name: Option<String>,
    /// Read the password from the first line of standard input
    #[arg(long)]
    password_stdin: bool,
}

#[derive(Clone, Debug, Args)]
struct PasswdArgs {
    /// The username
    name: String,
    /// Read the password from the first line of standard input
    #[arg(long)]
    password_stdin: bool,
}

#[derive(Clone, Debug, Args)]
struct DisableArgs {
    /// The username
    name: String,
    /// Enable the user again
    #[arg(long)]
    undo: bool,
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &UserArgs, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    let post =
        |path: &str, body: &Value| client.request_blocking(Method::POST, path, Some(body)).map_err(CliError::from);
    match &args.command {
        UserCommand::Add(add) => {
            let mut body = json!({ "name": add.name, "role": add.role.name() });
            set(&mut body, "display_name", add.display_name.clone());
            set(&mut body, "password", read_password(add.password_stdin)?);
            let answer = post(USERS_PATH, &body)?;
            output.show(&answer, &with_password(&format!("User {} added.", add.name), &answer))
        }
        UserCommand::Passwd(passwd) => {
            let mut body = json!({});
            set(&mut body, "password", read_password(passwd.password_stdin)?);
            let answer = post(&user_path(&passwd.name, "password"), &body)?;
            output.show(&answer, &with_password(&format!("New password set for {}.", passwd.name), &answer))
        }
        UserCommand::Disable(disable) => {
            let action = if disable.undo { "enable" } else { "disable" };
            let answer = post(&user_path(&disable.name, action), &json!({}))?;
            let state = if disable.undo { "is enabled" } else { "is disabled" };
            output.show(&answer, &format!("User {} {state}.", disable.name))
        }
        UserCommand::List => {
            let answer = client.request_blocking(Method::GET, USERS_PATH, None)?;
            output.show(&answer, &list(&answer))
        }
        UserCommand::Import(args) => import::run(&client, args, output),
        UserCommand::SecondFactor(FactorCommand::Reset { name }) => {
            take_away(&client, name, "second-factor")?;
            output.show(
                &json!({ "name": name }),
                &format!("User {name} can sign in without a code and set up two-factor authentication again."),
            )
        }
    }
}

/// Deletes a part of the account that has this name.
pub(super) fn take_away(client: &AdminClient, name: &str, part: &str) -> Result<(), CliError> {
    let id = find_id(client, name)?;
    Ok(client.request_blocking(Method::DELETE, &format!("/api/v1/users/{id}/{part}"), None).map(drop)?)
}

/// The ID of the account that has this name.
pub(super) fn find_id(client: &AdminClient, name: &str) -> Result<String, CliError> {
    let all = client.request_blocking(Method::GET, USERS_PATH, None)?;
    let called = |name: &str| all["users"].as_array()?.iter().find(|user| user["name"] == name)?["id"].as_str();
    let id = called(name).or_else(|| called(&holdfast_core::text::sign_in_name(name)));
    id.map(str::to_owned)
        .ok_or_else(|| CliError::failed(format!("unknown user {name}: `holdfast user list` shows them")))
}

fn set(body: &mut Value, key: &str, value: Option<String>) {
    if let (Some(members), Some(value)) = (body.as_object_mut(), value) {
        members.insert(key.to_owned(), Value::from(value));
    }
}

/// `/admin/v1/users/{name}/{action}`; the name is escaped so that it stays one segment.
fn user_path(name: &str, action: &str) -> String {
    let escaped = path_segment(name);
    format!("{USERS_PATH}/{escaped}/{action}")
}

/// A text as one segment of a path.
pub(super) fn path_segment(name: &str) -> String {
    let mut escaped = String::new();
    for byte in name.bytes() {
        match byte {
            b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'_' => escaped.push(char::from(byte)),
            _ => escaped.push_str(&format!("%{byte:02X}")),
        }
    }
    escaped
}

/// Never from the arguments: those stand in the shell's history and in the list of processes.
pub(super) fn read_password(from_stdin: bool) -> Result<Option<String>, CliError> {
    if !from_stdin {
        return Ok(None);
    }
    if io::stdin().is_terminal() {
        return Err(CliError::usage(
            "--password-stdin needs a pipe or a file, so that the password is not shown on screen",
        ));
    }
    first_line(&mut io::stdin().lock()).map(Some)
}

pub(super) fn first_line(input: &mut impl BufRead) -> Result<String, CliError> {
    let mut bytes = Vec::new();
    let mut bounded = io::Read::take(input, PASSWORD_BYTES_MAX as u64 * 2 + 4);
    bounded.read_until(b'\n', &mut bytes).map_err(CliError::failed)?;
    // In UTF-16 the line's end has a second half.
    if bytes.starts_with(&[0xff, 0xfe]) && bytes.len() % 2 == 1 {
        bytes.push(0);
    }
    let line = text_of(&bytes).ok_or_else(|| CliError::usage("standard input is not UTF-8 text"))?;
    let password = line.trim_end_matches(['\r', '\n']);
    if password.is_empty() {
        Err(CliError::usage("the first line of standard input is empty"))
    } else {
        Ok(password.to_owned())
    }
}

fn with_password(done: &str, answer: &Value) -> String {
    match answer.get("password").and_then(Value::as_str) {
        Some(password) => format!("{done}\nPassword (shown only now): {password}"),
        None => done.to_owned(),
    }
}

fn list(answer: &Value) -> String {
    let cell = |user: &Value, key: &str| user.get(key).and_then(Value::as_str).unwrap_or_default().to_owned();
    let mut rows = vec![vec!["NAME".to_owned(), "ROLE".to_owned(), "STATE".to_owned(), "DISPLAY NAME".to_owned()]];
    for user in answer.get("users").and_then(Value::as_array).into_iter().flatten() {
        let disabled = user.get("disabled").and_then(Value::as_bool).unwrap_or(false);
        let state = if disabled { "disabled" } else { "active" };
        rows.push(vec![cell(user, "name"), cell(user, "role"), state.to_owned(), cell(user, "display_name")]);
    }
    output::table(&rows)
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Alone {
        #[command(flatten)]
        user: UserArgs,
    }

    #[test]
    fn the_command_line_is_understood() {
        let parse = |line: &str| Alone::try_parse_from(line.split(' ')).map(|alone| alone.user.command);
        assert!(
            matches!(parse("user add lilei --role admin").unwrap(), UserCommand::Add(add) if add.role == Role::Admin)
        );
        assert!(matches!(parse("user add bot").unwrap(), UserCommand::Add(add) if add.role == Role::Member));
        assert!(matches!(parse("user disable x --undo").unwrap(), UserCommand::Disable(disable) if disable.undo));
        parse("user add lilei --role king").unwrap_err();
        parse("user add").unwrap_err();
        parse("user").unwrap_err();
    }

    #[test]
    fn names_stay_one_segment() {
        assert_eq!(user_path("li.lei/../x?y", "disable"), "/admin/v1/users/li%2Elei%2F%2E%2E%2Fx%3Fy/disable");
        assert_eq!(user_path("李", "password"), "/admin/v1/users/%E6%9D%8E/password");
    }

    #[test]
    fn the_password_is_the_first_line() {
        assert_eq!(first_line(&mut &b"three blue kettles\r\nmore"[..]).unwrap(), "three blue kettles");
        assert_eq!(first_line(&mut &b" with blanks "[..]).unwrap(), " with blanks ");
        assert_eq!(first_line(&mut &b"\xef\xbb\xbfsaved elsewhere\r\n"[..]).unwrap(), "saved elsewhere");
        let wide: Vec<u8> = "\u{feff}\u{5bc6}code\r\nmore".encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(first_line(&mut &wide[..]).unwrap(), "\u{5bc6}code");
        assert_eq!(first_line(&mut &b"\n"[..]).unwrap_err().exit_code(), 2);
    }

    #[test]
    fn users_are_listed_in_columns() {
        let answer =
            json!({ "users": [{ "name": "lilei", "role": "owner", "disabled": true, "display_name": "李雷" }] });
        assert_eq!(list(&answer), "NAME   ROLE   STATE     DISPLAY NAME\nlilei  owner  disabled  李雷\n");
    }
}
