//! `holdfast directory link`.

use std::path::PathBuf;

use clap::{ArgGroup, Args};
use hyper::Method;
use serde_json::{Value, json};

use super::{CANDIDATE, CliError, Named, Server, Told, items, place, section, text, told};

#[derive(Clone, Debug, Args)]
#[command(
    group(ArgGroup::new("way").required(true).args(["by_name", "by_email", "pairs", "person"])),
    group(ArgGroup::new("target").args(["account", "new_account"]).requires("person")),
    after_help = "\
A file of pairs is a spreadsheet or CSV file with the columns `person` or
`email`, and `account`. The account `(new)` gives that person a new one."
)]
pub(super) struct LinkArgs {
    #[command(flatten)]
    which: Named,
    /// Link all accounts with matching email addresses, and list the doubtful ones
    #[arg(long)]
    by_email: bool,
    /// Link all accounts with matching usernames, and list the doubtful ones
    #[arg(long)]
    by_name: bool,
    /// Link the pairs in a file
    #[arg(long, value_name = "FILE")]
    pairs: Option<PathBuf>,
    /// One directory user: the name or email address in the directory, or the OpenID subject
    #[arg(long, requires = "target")]
    person: Option<String>,
    /// The account to link to that user
    #[arg(long, value_parser = clap::builder::NonEmptyStringValueParser::new())]
    account: Option<String>,
    /// Give that user a new account, although one has the same username or email address
    #[arg(long)]
    new_account: bool,
    /// Only show what would be done
    #[arg(long)]
    dry_run: bool,
}

/// What each problem of a file means.
const PROBLEMS: &[(&str, &str)] = &[
    ("headings_missing", "a header row must name the columns `person` or `email`, and `account`"),
    ("no_pairs", "it has no pairs"),
    ("too_many_pairs", "it has too many pairs; split it before this line"),
    ("other_sheet", "only one sheet is read; hide or delete this one"),
    ("row_hidden", "this row is hidden or filtered; show or delete it"),
    ("cell_missing", "the person or the account is missing"),
    ("person_not_found", "no directory user who may sign in has this name or address, or several do"),
    ("address_as_subject", "at a provider, `person` is the subject; put email addresses in a column `email`"),
    ("person_twice", "this person is in an earlier row too"),
    ("person_linked", "this person already has another account; unlink that first"),
    ("user_not_found", "there is no such account"),
    ("account_twice", "this account is in an earlier row too"),
    ("account_linked", "this account is linked to another person; unlink it first"),
    ("account_not_linkable", "this account is an owner's, a bot's or an app's"),
];

fn problem(problem: &Value) -> String {
    let place =
        problem["line"].as_u64().filter(|line| *line > 0).map_or("The file".to_owned(), |line| format!("Line {line}"));
    let (code, value) = (text(&problem["code"]), text(&problem["value"]));
    let known = PROBLEMS.iter().chain(crate::cli::user::import::SENTENCES).find(|(known, _)| *known == code);
    let value = if value.is_empty() { value } else { format!(" ({value})") };
    format!("  {place}: {}{value}\n", known.map_or(code.as_str(), |(_, sentence)| sentence))
}

fn result(answer: &Value, is_dry: bool) -> String {
    if let problems @ [_, ..] = items(&answer["problems"]) {
        return format!("Nothing was changed.\n{}", problems.iter().map(problem).collect::<String>());
    }
    let done = if is_dry { "Accounts that would be linked" } else { "Accounts linked" };
    [
        format!("{done}: {}\n{}", items(&answer["items"]).len(), section("", &answer["items"], CANDIDATE)),
        section("New accounts:\n", &answer["new_accounts"], &["person", "display_name", "email", "account"]),
        section("Renamed, because a directory user has the username:\n", &answer["renamed"], &["from", "to"]),
        section(
            "Not linked. Decide each with --pairs, or with --person and --account or --new-account:\n",
            &answer["doubtful"],
            CANDIDATE,
        ),
    ]
    .concat()
}

impl Server {
    pub(super) fn link(&self, link: &LinkArgs) -> Result<Told, CliError> {
        let mut body = json!({ "dry_run": link.dry_run });
        if let Some(path) = &link.pairs {
            let bytes = std::fs::read(path).map_err(|error| CliError::usage(format!("{}: {error}", path.display())))?;
            body["file"] = data_encoding::BASE64.encode(&bytes).into();
        } else if let Some(person) = &link.person {
            body["pairs"] = json!([{ "person": person, "account": link.account.as_deref().unwrap_or_default() }]);
        } else if link.by_email {
            body["by_email"] = true.into();
        }
        let answer = self.ask(Method::POST, &format!("{}/links", place(&self.named(&link.which.name)?)), Some(body))?;
        Ok(told(answer, |answer| result(answer, link.dry_run)))
    }
}
