//! `holdfast sign-in`: the sign-in rules, and locked accounts.

use clap::{Args, Subcommand};
use hyper::Method;
use serde::Serialize;
use serde_json::{Value, json};

use super::admin_client::AdminClient;
use super::output::table;
use super::retention::items;
use super::site::show::text;
use super::user::find_id;
use super::{CliError, Global, Output};

const PATH: &str = "/api/v1/admin/sign-in";

/// `holdfast sign-in`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
Examples:
  holdfast sign-in set --lock-failures 5 --lock-minutes 30
  holdfast sign-in set --admin-networks 10.8.0.0/24,10.9.0.7
  holdfast sign-in unlock lilei

The server must be running for all of these commands.")]
pub struct SignInArgs {
    #[command(subcommand)]
    command: SignInCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum SignInCommand {
    /// Show the rules and the locked accounts
    Show,
    /// Change the given rules; 0 turns a rule off
    Set(RuleArgs),
    /// Unlock an account that failed sign-ins have locked
    Unlock {
        /// The username
        name: String,
    },
}

#[derive(Clone, Debug, Args, Serialize)]
#[group(required = true)]
struct RuleArgs {
    /// How many of lower case, upper case, digits and other characters a password needs
    #[arg(long, value_name = "COUNT")]
    password_classes: Option<u32>,
    /// The maximum age of a password
    #[arg(long, value_name = "DAYS")]
    password_days: Option<u32>,
    /// How many of a user's last passwords cannot be chosen again
    #[arg(long, value_name = "COUNT")]
    password_history: Option<u32>,
    /// How many failed sign-ins in a row lock an account
    #[arg(long, value_name = "COUNT")]
    lock_failures: Option<u32>,
    /// How long a lock lasts
    #[arg(long, value_name = "MINUTES")]
    lock_minutes: Option<u32>,
    /// End a session after this time without activity
    #[arg(long, value_name = "MINUTES")]
    idle_minutes: Option<u32>,
    /// Disable an account after this time without a session
    #[arg(long, value_name = "DAYS")]
    unused_days: Option<u32>,
    /// Keep the server's log files at least this long
    #[arg(long, value_name = "DAYS")]
    log_days: Option<u32>,
    /// The addresses and networks that may use the console and the admin API
    #[arg(long, value_name = "NETWORKS", value_delimiter = ',')]
    admin_networks: Option<Vec<String>>,
    /// Allow the console and the admin API from every network
    #[arg(long, conflicts_with = "admin_networks")]
    #[serde(skip)]
    any_network: bool,
}

pub(crate) fn run(global: &Global, args: &SignInArgs, output: &Output) -> Result<(), CliError> {
    let client = AdminClient::new(&global.data);
    let settings = match &args.command {
        SignInCommand::Show => client.request_blocking(Method::GET, PATH, None)?,
        SignInCommand::Set(given) => {
            let mut rules = client.request_blocking(Method::GET, PATH, None)?["rules"].take();
            for (name, value) in json!(given).as_object().into_iter().flatten().filter(|(_, value)| !value.is_null()) {
                rules[name] = value.clone();
            }
            if given.any_network || given.admin_networks.is_some() {
                let entries = given.admin_networks.iter().flatten().flat_map(|list| list.split(['，', '、']));
                rules["admin_networks"] = entries.map(str::trim).collect();
            }
            client.request_blocking(Method::PUT, PATH, Some(&rules))?
        }
        SignInCommand::Unlock { name } => {
            client.request_blocking(Method::DELETE, &format!("{PATH}/locks/{}", find_id(&client, name)?), None)?;
            return output.show(&json!({ "name": name }), &format!("User {name} is unlocked."));
        }
    };
    output.show(&settings, &describe(&settings))
}

fn describe(settings: &Value) -> String {
    let rules = settings["rules"].as_object().into_iter().flatten().map(|(name, value)| {
        let shown = match value {
            Value::Array(networks) if networks.is_empty() => "any".to_owned(),
            Value::Array(networks) => networks.iter().map(text).collect::<Vec<_>>().join(", "),
            number if *number == 0 => "off".to_owned(),
            number => number.to_string(),
        };
        vec![name.replace('_', "-"), shown]
    });
    let locked = items(&settings["locked"]).iter();
    table(&rules.chain(locked.map(|user| vec!["locked".to_owned(), text(&user["username"])])).collect::<Vec<_>>())
}
