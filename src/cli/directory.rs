//! `holdfast directory`: the company's directories from the server's own shell, through the running server.

mod link;

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use holdfast_base::input::text_of;
use holdfast_core::rows::{DirectoryKind as Kind, DirectorySettings};
use holdfast_services::directory::settings::preset;
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::AdminClient;
use super::{CliError, Global, Output, output, user};

const PATH: &str = "/api/v1/admin/directories";

/// `holdfast directory …`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
Examples:
  holdfast directory example active_directory > corp.toml     then edit it
  holdfast directory test corp.toml --ca ca.cer --password-stdin < secret
  holdfast directory add corp.toml --ca ca.cer --password-stdin < secret
  holdfast directory link Corp --by-email --dry-run
  holdfast directory link Corp --by-name --dry-run")]
pub struct DirectoryArgs {
    #[command(subcommand)]
    command: DirectoryCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum DirectoryCommand {
    /// List the directories and their status
    List,
    /// Print example settings
    Example {
        /// The directory type; freeipa also covers 389 Directory Server
        #[arg(value_parser = ["active_directory", "openldap", "freeipa", "oidc"])]
        kind: String,
    },
    /// Test a settings file or a named directory and show what would happen
    Test(Given),
    /// Add a directory; its users can sign in immediately
    Add(Given),
    /// Print the settings of a directory
    Show(Named),
    /// Replace the settings of a directory
    Set {
        #[command(flatten)]
        which: Named,
        #[command(flatten)]
        given: Given,
    },
    /// Sync a directory now
    Sync {
        #[command(flatten)]
        which: Named,
        /// Confirm disabling the accounts on hold; N must match their number
        #[arg(long, value_name = "N")]
        confirm: Option<usize>,
    },
    /// Link existing accounts to directory users
    Link(link::LinkArgs),
    /// Unlink an account, making it a local account again
    Unlink {
        /// The account's username
        account: String,
        /// The link was wrong: also sign out all devices, and remove what came with it
        #[arg(long)]
        undo: bool,
    },
    /// Remove a directory; its accounts remain, without a password
    Remove {
        #[command(flatten)]
        which: Named,
        /// Remove it even if it has accounts
        #[arg(long)]
        force: bool,
    },
}

#[derive(Clone, Debug, Args)]
struct Named {
    /// The directory's name or ID
    name: String,
}

#[derive(Clone, Debug, Args)]
struct Given {
    /// The settings file, as printed by `example` and `show`; `test` also accepts a directory's name
    file: PathBuf,
    /// The company's CA certificate, PEM or DER
    #[arg(long, value_name = "FILE")]
    ca: Option<PathBuf>,
    /// Read the service account password or client secret from standard input
    #[arg(long)]
    password_stdin: bool,
}

/// Runs it.
pub(crate) fn run(global: &Global, args: &DirectoryArgs, output: &Output) -> Result<(), CliError> {
    let server = Server(AdminClient::new(&global.data));
    let (answer, text) = match &args.command {
        DirectoryCommand::Example { kind } => {
            as_file(&example(serde_json::from_value(json!(kind)).map_err(CliError::usage)?))?
        }
        DirectoryCommand::Show(which) => {
            as_file(&serde_json::from_value(server.named(&which.name)?["settings"].take()).map_err(CliError::failed)?)?
        }
        DirectoryCommand::List => told(server.ask(Method::GET, "", None)?, |all| match items(&all["items"]) {
            [] => "There is no directory yet. `holdfast directory --help` shows how to add one.".to_owned(),
            all => all.iter().map(state).collect(),
        }),
        DirectoryCommand::Test(given) => server.test(given)?,
        DirectoryCommand::Add(given) => server.sync(&server.ask(Method::POST, "", Some(given.body(None)?))?, None)?,
        DirectoryCommand::Set { which, given } => server
            .sync(&server.ask(Method::PUT, &place(&server.named(&which.name)?), Some(given.body(None)?))?, None)?,
        DirectoryCommand::Sync { which, confirm } => server.sync(&server.named(&which.name)?, *confirm)?,
        DirectoryCommand::Link(link) => server.link(link)?,
        DirectoryCommand::Unlink { account, undo: true } => {
            user::take_away(&server.0, account, "directory?undo=true")?;
            (
                json!({}),
                format!(
                    "The link of {account} is undone. If that was the directory's username, the account now has its former one, or a number after it."
                ),
            )
        }
        DirectoryCommand::Unlink { account, undo: false } => {
            user::take_away(&server.0, account, "directory")?;
            (json!({}), format!("{account} is a local account. `holdfast user passwd {account}` gives it a password."))
        }
        DirectoryCommand::Remove { which, force } => server.remove(&which.name, *force)?,
    };
    output.show(&answer, &text)?;
    let is_sound =
        answer["trouble"].is_null() && answer["state"]["trouble"].is_null() && items(&answer["problems"]).is_empty();
    if is_sound { Ok(()) } else { Err(CliError::Reported) }
}

/// An answer for programs, and for people.
type Told = (Value, String);

fn told(answer: Value, tell: impl Fn(&Value) -> String) -> Told {
    let text = tell(&answer);
    (answer, text)
}

struct Server(AdminClient);

impl Server {
    fn ask(&self, method: Method, below: &str, body: Option<Value>) -> Result<Value, CliError> {
        Ok(self.0.request_blocking(method, &format!("{PATH}{below}"), body.as_ref())?)
    }

    fn named(&self, name: &str) -> Result<Value, CliError> {
        let all = self.ask(Method::GET, "", None)?;
        let is_it =
            |one: &&Value| one["id"] == name || text(&one["settings"]["name"]).to_lowercase() == name.to_lowercase();
        match items(&all["items"]).iter().filter(is_it).collect::<Vec<_>>()[..] {
            [one] => Ok(one.clone()),
            [] => Err(CliError::failed(format!("unknown directory {name}: `holdfast directory list` shows them"))),
            _ => Err(CliError::failed(format!("several directories are named {name}: use the ID"))),
        }
    }

    fn test(&self, given: &Given) -> Result<Told, CliError> {
        let stored = self.named(&given.file.to_string_lossy()).ok().filter(|_| !given.file.exists());
        let mut body = given.body(stored.as_ref().map(|stored| stored["settings"].clone()))?;
        body["directory_id"] =
            stored.or_else(|| self.named(&text(&body["settings"]["name"])).ok()).unwrap_or_default()["id"].take();
        Ok(told(self.ask(Method::POST, "/test", Some(body))?, tested))
    }

    fn sync(&self, directory: &Value, confirm: Option<usize>) -> Result<Told, CliError> {
        Ok(told(
            self.ask(Method::POST, &format!("{}/sync", place(directory)), Some(json!({ "confirm": confirm })))?,
            state,
        ))
    }

    fn remove(&self, name: &str, force: bool) -> Result<Told, CliError> {
        let place = place(&self.named(name)?);
        let accounts = self.ask(Method::GET, &format!("{place}/accounts"), None)?;
        let names = text(&items(&accounts["items"]).iter().map(|user| user["username"].clone()).collect());
        if !force && !names.is_empty() {
            return Err(CliError::failed(format!(
                "these accounts could no longer sign in: {names}\n--force removes it anyway"
            )));
        }
        self.ask(Method::DELETE, &format!("{place}?force={force}"), None)?;
        Ok((accounts, format!("Removed {name}.")))
    }
}

impl Given {
    fn body(&self, stored: Option<Value>) -> Result<Value, CliError> {
        let failed = |path: &Path, why: &dyn std::fmt::Display| CliError::usage(format!("{}: {why}", path.display()));
        let read = |path: &Path| std::fs::read(path).map_err(|why| failed(path, &why));
        let mut settings = match stored {
            Some(stored) => stored,
            None => {
                let text = text_of(&read(&self.file)?).ok_or_else(|| failed(&self.file, &"save it as UTF-8"))?;
                json!(text.parse::<toml::Table>().map_err(|why| failed(&self.file, &why))?)
            }
        };
        if let Some(bytes) = self.ca.as_deref().map(read).transpose()? {
            settings["ca_pem"] = certificate_text(&bytes).into();
        }
        Ok(json!({ "settings": settings, "secret": user::read_password(self.password_stdin)? }))
    }
}

fn example(kind: Kind) -> DirectorySettings {
    let [url, account, base] = match kind {
        Kind::ActiveDirectory => ["ldaps://dc1.corp.example", "chat@corp.example", "dc=corp,dc=example"],
        Kind::Openldap => ["ldaps://ldap.corp.example", "cn=chat,dc=corp,dc=example", "ou=people,dc=corp,dc=example"],
        Kind::Freeipa => [
            "ldaps://ipa.corp.example",
            "uid=chat,cn=sysaccounts,cn=etc,dc=corp,dc=example",
            "cn=users,cn=accounts,dc=corp,dc=example",
        ],
        Kind::Oidc => ["https://login.corp.example/realms/corp", "holdfast", ""],
    }
    .map(str::to_owned);
    DirectorySettings { name: "Corp".to_owned(), urls: vec![url], account, base, ..preset(kind) }
}

fn as_file(settings: &DirectorySettings) -> Result<Told, CliError> {
    let more = "\n# For each group that gives a role or channels:\n# [[groups]]\n# group = \"cn=ops,ou=groups,dc=corp,dc=example\"\n\
                # role = \"admin\"\n# channel_ids = [\"392\"]\n";
    let accounts = "\n# To sign in the users of an LDAP directory:\n# [accounts]\n# directory_id = \"391\"\n# claim = \"upn\"\n\
                    # attribute = \"userPrincipalName\"\n# passwords_off = false\n# checks_second_factor = false\n";
    let accounts = if settings.kind() == Kind::Oidc && settings.accounts.is_none() { accounts } else { "" };
    let text = toml::to_string(settings).map_err(CliError::failed)?.replace("\ngroups = []\n", "\n");
    Ok((json!(settings), text + more + accounts))
}

const CANDIDATE: &[&str] =
    &["person", "display_name", "email", "account", "account_display_name", "account_email", "doubt"];

fn place(directory: &Value) -> String {
    format!("/{}", text(&directory["id"]))
}

fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

/// A value for people. What a directory says must not steer the terminal.
fn text(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.replace(char::is_control, " "),
        Value::Array(all) => all.iter().map(text).collect::<Vec<_>>().join(", "),
        other => other.to_string(),
    }
}

/// A line, if there is something to say.
fn line(before: &str, value: &Value) -> String {
    Some(text(value)).filter(|text| !text.is_empty()).map_or_else(String::new, |text| format!("{before}{text}\n"))
}

/// A line for each warning.
fn warnings(before: &str, list: &Value) -> String {
    items(list).iter().map(|warning| line(before, &warning["detail"])).collect()
}

/// A table, likewise.
fn section(title: &str, list: &Value, columns: &[&str]) -> String {
    let mut rows = vec![columns.iter().map(|name| name.replace('_', " ").to_uppercase()).collect()];
    rows.extend(items(list).iter().map(|one| columns.iter().map(|name| text(&one[name])).collect()));
    if rows.len() == 1 { String::new() } else { format!("\n{title}{}", output::table(&rows)) }
}

fn state(directory: &Value) -> String {
    let (settings, state) = (&directory["settings"], &directory["state"]);
    let how = match (&state["trouble"], &state["people"]) {
        _ if state["checked_ms"] == 0 => "not checked yet".to_owned(),
        (Value::Null, people) if *people == 0 => "reachable".to_owned(),
        (Value::Null, people) => format!("{people} people"),
        (trouble, _) => text(&trouble["detail"]),
    };
    let held = format!("  missing, and disabled only by `sync --confirm {}`: ", items(&state["held"]).len());
    [
        format!("{} ({}, id {}): {how}\n", text(&settings["name"]), text(&settings["urls"]), text(&directory["id"])),
        warnings("  warning: ", &state["warnings"]),
        line("  on the standby: ", &state["standby_trouble"]["detail"]),
        line(&held, &state["held"]),
        line("  outside the search base: ", &state["moved"]),
        section(
            "Cannot sign in, because an account already has their username or email address:\n",
            &state["waiting"],
            CANDIDATE,
        ),
    ]
    .concat()
}

fn tested(test: &Value) -> String {
    let summary = match (&test["trouble"], &test["people"]) {
        (Value::Null, people) if *people == 0 => {
            "Connection succeeded. Only a sign-in can verify the redirect URIs and the claims.".to_owned()
        }
        (Value::Null, people) => {
            format!("{people} people, read in {} ms; {} could sign in.", test["took_ms"], test["allowed"])
        }
        (trouble, _) => text(&trouble["detail"]),
    };
    [
        summary + "\n",
        warnings("Warning: ", &test["warnings"]),
        section("Sample:\n", &test["sample"], &["username", "role", "groups", "display_name"]),
        section("Groups:\n", &test["groups"], &["people", "name", "dn"]),
        section("`link --by-name` would link:\n", &test["links"], CANDIDATE),
        section(&format!("Skipped: {}\n", test["left_out_count"]), &test["left_out"], &["reason", "person"]),
        line("\nWould be disabled: ", &test["would_disable"]),
    ]
    .concat()
}

/// A certificate file in PEM or DER, as PEM.
pub(super) fn certificate_text(bytes: &[u8]) -> String {
    let of_der = || {
        format!("-----BEGIN CERTIFICATE-----\n{}-----END CERTIFICATE-----", data_encoding::BASE64_MIME.encode(bytes))
    };
    text_of(bytes).unwrap_or_else(of_der)
}
