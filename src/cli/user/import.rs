//! `holdfast user import`: the people of a list, through the running server.

use std::io::Read as _;
use std::path::PathBuf;

use clap::Args;
use hyper::Method;
use serde_json::{Value, json};

use super::Role;
use crate::cli::admin_client::AdminClient;
use crate::cli::{CliError, Output, output};
use crate::limits::IMPORT_FILE_BYTES_MAX;

/// `holdfast user import`
#[derive(Clone, Debug, Args)]
pub(super) struct ImportArgs {
    /// The file to import
    file: PathBuf,
    /// Only show what would happen
    #[arg(long)]
    pub(super) dry_run: bool,
    /// The role for users who have none in the file
    #[arg(long, value_enum, default_value = "member")]
    role: Role,
}

/// Runs it.
pub(super) fn run(client: &AdminClient, args: &ImportArgs, output: &Output) -> Result<(), CliError> {
    let read = |error: std::io::Error| CliError::failed(format!("cannot read {}: {error}", args.file.display()));
    let (mut file, mut bytes) = (std::fs::File::open(&args.file).map_err(read)?, Vec::new());
    file.by_ref().take(IMPORT_FILE_BYTES_MAX as u64 + 1).read_to_end(&mut bytes).map_err(read)?;
    if bytes.len() > IMPORT_FILE_BYTES_MAX {
        let most = IMPORT_FILE_BYTES_MAX >> 20;
        return Err(CliError::usage(format!(
            "the file is larger than {most} MiB: remove everything but the user list"
        )));
    }
    let name = args.file.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
    let body = json!({
        "name": name, "file": data_encoding::BASE64.encode(&bytes), "dry_run": args.dry_run, "role": args.role.name(),
        "channel_ids": [],
    });
    let report = client.request_blocking(Method::POST, "/api/v1/admin/people/import", Some(&body))?;
    output.show(&report, &told(&report, args.dry_run))?;
    let is_whole = report["problems"].as_array().is_none_or(Vec::is_empty);
    if is_whole { Ok(()) } else { Err(CliError::Reported) }
}

fn text(value: &Value, field: &str) -> String {
    value.get(field).and_then(Value::as_str).unwrap_or_default().to_owned()
}

/// What became of the list, or would become.
fn told(report: &Value, dry_run: bool) -> String {
    let items = |field: &str| report.get(field).and_then(Value::as_array).cloned().unwrap_or_default();
    let (people, problems) = (items("people"), items("problems"));
    if !problems.is_empty() {
        let lines: Vec<String> = problems.iter().map(problem).collect();
        return format!("No users were added. Correct the list and try again:\n{}", lines.join("\n"));
    }
    let count = if people.len() == 1 { "1 person".to_owned() } else { format!("{} people", people.len()) };
    let (first, headings) = if dry_run {
        (format!("{count} would be added."), vec!["NAME", "ROLE", "DISPLAY NAME"])
    } else {
        let once = "The passwords are shown only now, and have to be changed at the first sign-in.";
        (format!("{count} added. {once}"), vec!["NAME", "ROLE", "PASSWORD", "DISPLAY NAME"])
    };
    let mut rows = vec![headings.into_iter().map(str::to_owned).collect::<Vec<_>>()];
    for person in &people {
        let password = person["password"].as_str().unwrap_or("as in the list").to_owned();
        let password = (!dry_run).then_some(password);
        let cells = [text(person, "username"), text(person, "role")].into_iter().chain(password);
        rows.push(cells.chain([text(person, "display_name")]).collect());
    }
    format!("{first}\n{}", output::table(&rows))
}

/// A problem as a line: where, what, and the value that stands there.
fn problem(problem: &Value) -> String {
    let line = match problem["line"].as_u64() {
        None | Some(0) => "The file".to_owned(),
        Some(line) => format!("Line {line}"),
    };
    let column = problem["column"].as_str().map(|column| format!(", {column}")).unwrap_or_default();
    let (code, value) = (text(problem, "code"), text(problem, "value"));
    let said = SENTENCES.iter().find(|(known, _)| *known == code).map_or(code.as_str(), |(_, said)| said);
    let value = if value.is_empty() { String::new() } else { format!(" ({value})") };
    format!("  {line}{column}: {said}{value}")
}

/// What each code says, and what to do.
const SENTENCES: &[(&str, &str)] = &[
    ("username_taken", "this username is taken; remove the line or choose another name"),
    ("username_twice", "duplicate username"),
    ("username_missing", "the username is missing; add a column for it"),
    ("invalid_username", "a username may contain letters, digits, dots, underscores or hyphens only"),
    ("invalid_display_name", "a name has 1 to 80 characters on one line"),
    ("unknown_role", "a role is guest, bot, member, auditor, admin or owner"),
    ("role_forbidden", "only owners make administrators and owners"),
    ("password_too_short", "the password is too short"),
    ("password_too_long", "the password is too long"),
    ("password_is_username", "the password is the same as the username"),
    ("password_common", "the password is too common"),
    ("cell_error", "the spreadsheet shows an error here instead of a value"),
    ("too_many_people", "the list is too long; split it before this line"),
    ("no_people", "it contains no users"),
    ("headings_missing", "no header row; add one with Name and Username"),
    ("file_locked", "it is password-protected; save it without one"),
    ("file_no_table", "it is not a spreadsheet; save it as .xlsx or .csv"),
    ("file_encoding_unclear", "its text encoding is ambiguous; save it as .xlsx, or as CSV UTF-8"),
    ("file_quote_open", "a quotation mark opens here and is never closed"),
    ("file_too_large", "it is too large; remove everything but the user list"),
    ("file_damaged", "it cannot be read; open it and save it again"),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_report_says_what_to_do() {
        let wrong = json!({"created": 0, "people": [], "problems": [
            {"line": 4, "column": "账号", "code": "username_taken", "value": "olga"},
            {"line": 0, "column": null, "code": "file_locked", "value": ""},
            {"line": 5, "column": null, "code": "something_new", "value": "x"},
        ]});
        let expected = "No users were added. Correct the list and try again:\n  Line 4, 账号: this username is taken; remove the line or choose another name (olga)\n  The file: it is password-protected; save it \
                        without one\n  Line 5: something_new (x)";
        assert_eq!(told(&wrong, false), expected);
    }

    #[test]
    fn passwords_are_shown_once() {
        let person =
            |password: Value| json!({"username": "ada", "display_name": "Ada", "role": "member", "password": password});
        let report = |password: Value| json!({"created": 1, "people": [person(password)], "problems": []});
        let made = told(&report("aaaaa-bbbbb".into()), false);
        assert!(made.starts_with("1 person added.") && made.contains("aaaaa-bbbbb"), "{made}");
        assert!(told(&report(Value::Null), false).contains("as in the list"));
        let expected = "1 person would be added.\nNAME  ROLE    DISPLAY NAME\nada   member  Ada\n";
        assert_eq!(told(&report(Value::Null), true), expected);
    }
}
