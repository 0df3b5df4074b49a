//! `holdfast user import`: the people of a list, through the running server.

use std::io::{IsTerminal as _, Read as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use hyper::Method;
use serde_json::{Value, json};
use tokio_util::sync::CancellationToken;

use super::Role;
use crate::cli::admin_client::AdminClient;
use crate::cli::{CliError, Output, output, restore};
use crate::limits::{IMPORT_FILE_BYTES_MAX, RESTORE_LOOK_MS};

const JOB_PATH: &str = "/api/v1/admin/people/import/job";
const RESULT_PATH: &str = "/api/v1/admin/people/import/result";
/// What to do when the server that held the passwords is gone.
const REPEAT: &str = "run the import again with --new-passwords";

/// `holdfast user import`
#[derive(Clone, Debug, Args)]
pub(super) struct ImportArgs {
    /// The file to import
    #[arg(required_unless_present = "result")]
    file: Option<PathBuf>,
    /// Only show what would happen
    #[arg(long)]
    pub(super) dry_run: bool,
    /// The role for users who have none in the file
    #[arg(long, value_enum, default_value = "member")]
    role: Role,
    /// Skip usernames that exist instead of refusing the file
    #[arg(long)]
    skip_existing: bool,
    /// Like --skip-existing, but give a new initial password to those who have not chosen their own
    #[arg(long)]
    new_passwords: bool,
    /// Wait for the last import, and print its result if that has not been printed yet
    #[arg(long, conflicts_with_all = ["file", "dry_run", "skip_existing", "new_passwords"])]
    result: bool,
}

/// Runs it.
pub(super) fn run(client: &AdminClient, args: &ImportArgs, output: &Output) -> Result<(), CliError> {
    if let Some(file) = &args.file {
        let preview = client.request_blocking(Method::POST, JOB_PATH, Some(&request(file, args)?))?;
        let is_whole = preview["problems"].as_array().is_none_or(Vec::is_empty);
        if args.dry_run || !is_whole {
            output.show(&preview, &told(&preview, args.dry_run))?;
            return if is_whole { Ok(()) } else { Err(CliError::Reported) };
        }
        // The result goes to a file that may not be read for days.
        if !output.is_json() && !std::io::stdout().is_terminal() {
            notes(&preview).iter().for_each(|note| output::complain(note));
        }
    }
    restore::blocking(|interrupt| {
        let job = tokio::runtime::Handle::current().block_on(follow(client, interrupt))?;
        tokio::runtime::Handle::current().block_on(print_result(client, &job, output))
    })
}

/// Shows the progress of the job until it ends. An interrupt cancels it.
async fn follow(client: &AdminClient, interrupt: &CancellationToken) -> Result<Value, CliError> {
    let (mut progress, mut is_cancelled) = (output::Progress::new(), false);
    loop {
        let latest = client.request(Method::GET, JOB_PATH, None).await;
        let mut latest =
            latest.map_err(|error| CliError::failed(format!("{error}. If the server has stopped, {REPEAT}")))?;
        let job = latest["job"].take();
        if job["state"] != "running" {
            return Ok(job);
        }
        progress.say(&format!("{} of {} people imported", job["done"], job["total"]));
        if interrupt.is_cancelled() && !is_cancelled {
            // It may have ended just now; the next request shows that.
            is_cancelled = client.request(Method::DELETE, JOB_PATH, None).await.is_ok();
        }
        tokio::time::sleep(Duration::from_millis(RESTORE_LOOK_MS)).await;
    }
}

/// Prints the result of a job that has ended. The server keeps the passwords unless they were written.
async fn print_result(client: &AdminClient, job: &Value, output: &Output) -> Result<(), CliError> {
    if job["has_result"] != true {
        return Err(CliError::failed(format!("this server has no import result. If passwords were lost, {REPEAT}")));
    }
    let report = client.request(Method::GET, RESULT_PATH, None).await?;
    let shown = if output.is_json() { format!("{report:#}") } else { told(&report, false) };
    if !output.line(shown.trim_end())? {
        return Err(CliError::failed(
            "the output was closed; print the passwords with `holdfast user import --result`",
        ));
    }
    client.request(Method::DELETE, RESULT_PATH, None).await?;
    let ending = match job["code"].as_str() {
        _ if job["state"] == "done" => return Ok(()),
        Some(code) => format!("failed ({code})"),
        None => "was cancelled".to_owned(),
    };
    let (done, total) = (&job["done"], &job["total"]);
    Err(CliError::failed(format!(
        "the import {ending} after {done} of {total} people. Keep this output, and add the rest with --skip-existing"
    )))
}

/// The body of the request.
fn request(path: &Path, args: &ImportArgs) -> Result<Value, CliError> {
    let read = |error: std::io::Error| CliError::failed(format!("cannot read {}: {error}", path.display()));
    let (mut file, mut bytes) = (std::fs::File::open(path).map_err(read)?, Vec::new());
    file.by_ref().take(IMPORT_FILE_BYTES_MAX as u64 + 1).read_to_end(&mut bytes).map_err(read)?;
    if bytes.len() > IMPORT_FILE_BYTES_MAX {
        let most = IMPORT_FILE_BYTES_MAX >> 20;
        return Err(CliError::usage(format!(
            "the file is larger than {most} MiB: remove everything but the user list"
        )));
    }
    let name = path.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
    let existing = if args.new_passwords { Some("new_password") } else { args.skip_existing.then_some("skip") };
    Ok(json!({
        "name": name, "file": data_encoding::BASE64.encode(&bytes), "dry_run": args.dry_run, "role": args.role.name(),
        "channel_ids": [], "existing": existing,
    }))
}

fn text(value: &Value, field: &str) -> String {
    value.get(field).and_then(Value::as_str).unwrap_or_default().to_owned()
}

/// What became of the list, or would become.
fn told(report: &Value, dry_run: bool) -> String {
    let items = |field: &str| report.get(field).and_then(Value::as_array).cloned().unwrap_or_default();
    let (mut people, problems) = (items("people"), items("problems"));
    let notes: String = notes(report).into_iter().map(|note| note + "\n").collect();
    if !problems.is_empty() {
        let mut lines: Vec<String> = problems.iter().map(problem).collect();
        if problems.iter().any(|problem| problem["code"] == "username_taken") {
            lines.push("To leave existing users out, add --skip-existing.".to_owned());
        }
        return format!("No users were added. Correct the list and try again:\n{}\n{notes}", lines.join("\n"));
    }
    let renewed = people.iter().filter(|person| person["new_password"] == true).count();
    people.retain(|person| person["exists"] != true || person["new_password"] == true);
    let added = people.len() - renewed;
    let renewed = if renewed > 0 { format!("New passwords for existing users: {renewed}.\n") } else { String::new() };
    let count = if added == 1 { "1 person".to_owned() } else { format!("{added} people") };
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
    format!("{first}\n{renewed}{notes}{}", output::table(&rows))
}

/// A line for each part of the file that is left out, or is used although it is hidden.
fn notes(report: &Value) -> Vec<String> {
    let list =
        |items: &Value| items.as_array().into_iter().flatten().filter_map(Value::as_str).collect::<Vec<_>>().join(", ");
    let mut lines = Vec::from_iter(report["sheet"].as_str().map(|sheet| format!("Sheet: {sheet}")));
    let ignored = list(&report["ignored_columns"]);
    lines.extend((!ignored.is_empty()).then(|| format!("Columns not imported: {ignored}")));
    for note in report["notes"].as_array().into_iter().flatten() {
        let code = text(note, "code");
        let said = NOTES.iter().find(|(known, _)| *known == code).map_or(code.as_str(), |(_, said)| said);
        let more =
            note["count"].as_u64().unwrap_or(0).saturating_sub(note["items"].as_array().map_or(0, Vec::len) as u64);
        let more = if more > 0 { format!(" and {more} more") } else { String::new() };
        lines.push(format!("{said}: {}{more}", list(&note["items"])));
    }
    lines
}

/// What each note says.
const NOTES: &[(&str, &str)] = &[
    ("other_sheets", "Other sheets, not imported"),
    ("hidden_sheets", "Hidden sheets, not imported"),
    ("hidden_rows", "Hidden or filtered rows, not imported"),
    ("hidden_columns", "Hidden columns that are imported"),
    ("unnamed_columns", "Columns without a heading, not imported"),
    ("too_many_columns", "Columns are not read from this one on"),
    ("rows_above_header", "Rows above the header, not imported"),
    ("rows_without_person", "Rows without a person, not imported"),
    ("not_enabled", "Rows of people who are not enabled, not imported"),
    ("unknown_status_rows", "Rows with an unknown status, not imported"),
    ("unknown_statuses", "Unknown statuses and their number of rows; write Active to import them"),
    ("existing_skipped", "Rows of existing users, left unchanged"),
    ("existing_other_name", "Rows whose username belongs to a user with another name, not imported"),
    ("invalid_department", "Rows imported without their invalid department"),
    ("invalid_title", "Rows imported without their invalid job title"),
    ("invalid_phone", "Rows imported without their invalid phone number"),
    ("invalid_email", "Rows imported without their invalid email address"),
    ("email_other_domain", "Rows imported without their email address, whose domain is not allowed"),
    ("details_unavailable", "Rows imported without department, phone and email, because the update is not finalised"),
];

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
pub(in crate::cli) const SENTENCES: &[(&str, &str)] = &[
    ("username_taken", "this username is taken; remove the line or choose another name"),
    ("email_taken", "an imported account has this email address; use its username"),
    ("username_twice", "duplicate username"),
    ("username_missing", "the username is missing; add a column for it"),
    ("invalid_username", "a username may contain letters, digits, dots, underscores or hyphens only"),
    ("invalid_display_name", "a name has 1 to 80 characters on one line"),
    ("unknown_role", "a role is guest, bot, member, auditor, admin or owner"),
    ("unknown_enabled", "write yes or no"),
    ("role_forbidden", "only owners make administrators and owners"),
    ("password_too_short", "the password is too short"),
    ("password_too_long", "the password is too long"),
    ("password_is_username", "the password is the same as the username"),
    ("password_common", "the password is too common"),
    ("cell_error", "the spreadsheet shows an error here instead of a value"),
    ("too_many_people", "the list is too long; split it before this line"),
    ("no_people", "it contains no users to import"),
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
                        without one\n  Line 5: something_new (x)\nTo leave existing users out, add --skip-existing.\n";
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

    #[test]
    fn notes_name_what_is_left_out() {
        let report = json!({"sheet": "Staff", "ignored_columns": ["Salary"],
            "notes": [{"code": "hidden_rows", "count": 5, "items": ["3", "8"]}]});
        let expected =
            ["Sheet: Staff", "Columns not imported: Salary", "Hidden or filtered rows, not imported: 3, 8 and 3 more"];
        assert_eq!(notes(&report), expected);
    }
}
