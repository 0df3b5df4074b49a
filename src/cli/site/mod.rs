//! `holdfast site`: create, invite, link and remove sites, set zones, resolve conflicts.

mod link;
mod risk;
pub(super) mod show;
mod takeover;
mod transfer;

use std::io::{self, IsTerminal as _, Write as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{ArgGroup, Args, Subcommand};
use holdfast_base::input::text_of;
use holdfast_base::ops::durable_file::create_private_file;
use hyper::Method;
use serde_json::{Value, json};

use super::admin_client::AdminClient;
use super::output::{Progress, complain, counted};
use super::{CliError, Global, Output};
use show::{items, text};

pub(super) const PATH: &str = "/api/v1/admin/sites";
const POLL: Duration = Duration::from_millis(200);

/// `holdfast site`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
A site is a whole installation: one server, a pair or a cluster. Each site
keeps working when it is cut off, and all agree once they are linked again.

  1. first site:   holdfast site init Beijing
  2. first site:   holdfast site invite Guangzhou
  3. new server:   holdfast site join Guangzhou.invitation
  4. first site:   holdfast site link Guangzhou --direct
  5. new server:   holdfast site link Beijing --direct HOST

The server must be running for all of these commands.")]
pub struct SiteArgs {
    #[command(subcommand)]
    command: SiteCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum SiteCommand {
    /// Make this installation the first site; this cannot be undone
    Init {
        /// The name of this site
        name: String,
    },
    /// Add a site, and write its invitation to a file
    Invite(InviteArgs),
    /// Become the invited site, on a server that has not been set up; reads the passphrase from standard input
    Join {
        /// The invitation
        file: PathBuf,
    },
    /// Set this site's end of the link to another site
    Link(Box<link::LinkArgs>),
    /// Try this site's end of a link: addresses, folders, or the broker and its settings
    Test {
        /// The other site
        site: String,
    },
    /// Send again what the receiver of a one-way link lacks
    Resend {
        /// The receiving site
        site: String,
        /// The code from its status, or `all`
        #[arg(required = true)]
        code: Vec<String>,
    },
    /// List or set the site that serves users' pages and sends their email
    Home(takeover::HomeArgs),
    /// Check whether another site could take over now, and keep a signed report
    Drill(takeover::DrillArgs),
    /// Hand a site's scheduled messages, email and directory sync to another, and have pages avoid it
    Lost(takeover::LostArgs),
    /// Write what a site has not confirmed to a folder, such as a USB stick
    Export {
        /// The receiving site
        site: String,
        /// An existing folder
        folder: PathBuf,
    },
    /// Apply the packets for this site in a folder, and delete them
    Import {
        /// The folder, or one packet
        folder: PathBuf,
        /// Do not delete the packets
        #[arg(long)]
        keep: bool,
    },
    /// Show the sites, their lag and any alarms
    Status,
    /// List the zones, or set which sites hold channels and users' secrets
    Zone(ZoneArgs),
    /// List what sites have changed at the same time
    Conflicts,
    /// Resolve a conflict at all sites
    #[command(group(ArgGroup::new("decision").required(true)))]
    Resolve {
        /// The ID, as shown by `holdfast site conflicts`
        id: String,
        /// The number of the version to keep
        #[arg(long, group = "decision", value_name = "NUMBER")]
        keep: Option<u32>,
        /// A new name for the user or channel whose name is taken
        #[arg(long, group = "decision", value_name = "NAME")]
        rename: Option<String>,
    },
    /// Recompute from the stored data the digests that sites compare
    Verify {
        /// Correct what is wrong
        #[arg(long)]
        repair: bool,
    },
    /// Open the links after a restore from a backup
    Resume {
        /// Admit all users before this site has caught up
        #[arg(long)]
        admit_all: bool,
        /// Trust these branches once to return what this site has lost, including administrative changes
        #[arg(long, num_args = 1.., value_name = "BRANCH")]
        recover_from: Vec<String>,
    },
    /// Remove another site permanently
    Remove {
        /// Its name
        site: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

#[derive(Clone, Debug, Args)]
struct InviteArgs {
    /// The name of the new site
    name: String,
    /// It holds only the zones that name it, and can send only what its own users do
    #[arg(long)]
    branch: bool,
    /// A zone to add it to; a new zone also has this site or, for a branch, all trusted sites
    #[arg(long)]
    zone: Vec<String>,
    /// Rebuild the lost site of this name: remove it, and give the new one its zones and home users
    #[arg(long, conflicts_with = "branch")]
    replace: bool,
    /// The file to write [default: NAME.invitation]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

#[derive(Clone, Debug, Args)]
#[command(group(ArgGroup::new("change").multiple(true).requires("zone")))]
struct ZoneArgs {
    /// The zone to create or change; `default` is all trusted sites
    #[arg(requires = "change")]
    zone: Option<String>,
    /// All its sites
    #[arg(long, group = "change", num_args = 1.., value_name = "SITE")]
    sites: Option<Vec<String>>,
    /// Channels to move to it: public ones by name, private ones by ID
    #[arg(long, group = "change", num_args = 1..)]
    channel: Vec<String>,
    /// Users to move to it; they can sign in only at its sites
    #[arg(long, group = "change", num_args = 1.., value_name = "USERNAME")]
    user: Vec<String>,
}

fn get(client: &AdminClient, path: &str) -> Result<Value, CliError> {
    Ok(client.request_blocking(Method::GET, &format!("{PATH}{path}"), None)?)
}

fn post(client: &AdminClient, path: &str, body: &Value) -> Result<Value, CliError> {
    Ok(client.request_blocking(Method::POST, &format!("{PATH}{path}"), Some(body))?)
}

/// Values that may also be separated by commas.
fn split(values: &[String]) -> Vec<&str> {
    values.iter().flat_map(|value| value.split([',', '，', '、'])).filter(|part| !part.trim().is_empty()).collect()
}

fn cannot(action: &str, path: &Path, error: &io::Error) -> CliError {
    CliError::failed(format!("cannot {action} {}: {error}", path.display()))
}

pub(crate) fn run(global: &Global, args: &SiteArgs, output: &Output) -> Result<(), CliError> {
    let client = &AdminClient::new(&global.data);
    let shown = |answer: Value, describe: fn(&Value) -> String| output.show(&answer, &describe(&answer));
    match &args.command {
        SiteCommand::Init { name } => init(client, name, output),
        SiteCommand::Invite(args) => invite(client, args, output),
        SiteCommand::Join { file } => join(client, file, output),
        SiteCommand::Link(args) => link::link(client, args, output),
        SiteCommand::Test { site } => {
            super::broker::show_checks(&post(client, "/test", &json!({ "site": site }))?, output)
        }
        SiteCommand::Resend { site, code } => output.show(
            &post(client, "/resend", &json!({ "site": site, "code": code.concat() }))?,
            "The missing changes and files are being sent again.",
        ),
        SiteCommand::Home(args) => takeover::home(client, args, output),
        SiteCommand::Drill(args) => takeover::drill(client, args, output),
        SiteCommand::Lost(args) => takeover::lost(client, args, output),
        SiteCommand::Export { site, folder } => transfer::export(client, site, folder, output),
        SiteCommand::Import { folder, keep } => transfer::import(client, folder, *keep, output),
        SiteCommand::Status => shown(get(client, "")?, show::status),
        SiteCommand::Zone(ZoneArgs { zone: None, .. }) => shown(get(client, "/zones")?, show::zones),
        SiteCommand::Zone(ZoneArgs { zone, sites, channel, user }) => {
            let change = json!({ "zone": zone, "sites": sites.as_deref().map(split), "channels": channel, "users": split(user) });
            shown(post(client, "/zones", &change)?, show::zones)
        }
        SiteCommand::Conflicts => shown(get(client, "/conflicts")?, show::conflicts),
        SiteCommand::Resolve { id, keep, rename } => {
            shown(post(client, "/conflicts", &json!({ "id": id, "keep": keep, "rename": rename }))?, |left| {
                format!("The conflict is resolved.\n\n{}", show::conflicts(left))
            })
        }
        SiteCommand::Verify { repair } => verify(client, *repair, output),
        SiteCommand::Resume { admit_all, recover_from } => shown(
            post(client, "/resume", &json!({ "admit_all": admit_all, "recover_from": split(recover_from) }))?,
            |_| {
                "The links are open. The missing changes come with the next packets; check with: holdfast site status"
                    .to_owned()
            },
        ),
        SiteCommand::Remove { site, yes } => {
            if !yes
                && !super::pair::confirmed(&format!(
                    "Remove {site} permanently? Changes that it has not sent are lost."
                ))?
            {
                return Err(CliError::failed("nothing was changed"));
            }
            shown(post(client, "/remove", &json!({ "site": site }))?, show::removal)
        }
    }
}

fn init(client: &AdminClient, name: &str, output: &Output) -> Result<(), CliError> {
    let (mut status, mut progress) = (post(client, "", &json!({ "site": name }))?, Progress::new());
    while let Some(rows) = status["site"]["indexed_rows"].as_u64() {
        progress
            .say(&format!("Indexing the existing data: {rows} records so far. This continues if you press Ctrl-C."));
        std::thread::park_timeout(POLL);
        status = get(client, "")?;
    }
    output.show(
        &status,
        &format!(
            "This installation is now the site {}.\nNext: holdfast site invite NAME",
            text(&status["site"]["name"])
        ),
    )
}

fn invite(client: &AdminClient, args: &InviteArgs, output: &Output) -> Result<(), CliError> {
    let default = || format!("{}.invitation", args.name.trim().replace(|c: char| !c.is_alphanumeric(), "-")).into();
    let path: PathBuf = args.out.clone().unwrap_or_else(default);
    // First, because the server returns the keys only once.
    let mut file = create_private_file(&path).map_err(|error| cannot("create", &path, &error))?;
    let request =
        json!({ "site": args.name, "branch": args.branch, "replace": args.replace, "zones": split(&args.zone) });
    let answer = post(client, "/invitations", &request).inspect_err(|_| drop(std::fs::remove_file(&path)))?;
    let invitation = answer["invitation"].as_str().unwrap_or_default();
    file.write_all(invitation.as_bytes())
        .and_then(|()| file.sync_all())
        .map_err(|error| cannot("write", &path, &error))?;
    let (file, passphrase) = (path.display().to_string(), text(&answer["passphrase"]));
    let mut steps = format!(
        "Invitation: {file}\nPassphrase: {passphrase}\n\nThe passphrase is shown only now. Send it separately from the file.\nOn the new server, run: holdfast site join FILE"
    );
    steps.extend(
        (args.branch && args.zone.is_empty())
            .then_some("\nNobody can use the branch until it is in a zone: see holdfast site zone --help"),
    );
    output.show(&json!({ "file": file, "passphrase": passphrase }), &steps)
}

fn join(client: &AdminClient, file: &Path, output: &Output) -> Result<(), CliError> {
    let bytes = holdfast_sites::stick::read(file).map_err(|error| cannot("read", file, &error))?;
    let invitation =
        text_of(&bytes).ok_or_else(|| CliError::failed(format!("{} is not a site invitation", file.display())))?;
    if io::stdin().is_terminal() {
        complain(&"Type the passphrase of the invitation:");
    }
    let passphrase = super::user::first_line(&mut io::stdin().lock())
        .map_err(|error| CliError::usage(format!("cannot read the passphrase: {error}")))?;
    let status = client.request_blocking(
        Method::POST,
        "/api/v1/setup/site",
        Some(&json!({ "invitation": invitation, "passphrase": passphrase })),
    )?;
    let name = text(&status["site"]["name"]);
    output.show(&status, &format!("This server is now the site {name}. Delete the invitation: it holds this site's keys.\nNext, at both ends: holdfast site link SITE --direct, --folder, --redis, --nats or --manual"))
}

fn verify(client: &AdminClient, repair: bool, output: &Output) -> Result<(), CliError> {
    let (mut cursor, mut records, mut wrong, mut busy, mut progress) =
        (Value::Null, 0, Vec::new(), Vec::new(), Progress::new());
    loop {
        let step = post(client, "/verify", &json!({ "cursor": cursor, "repair": repair }))?;
        records += step["records"].as_u64().unwrap_or(0);
        wrong.extend(items(&step["wrong"]).map(text));
        busy.extend(items(&step["busy"]).map(text));
        cursor = step["cursor"].clone();
        if cursor.is_null() {
            break;
        }
        progress.say(&format!("{records} records checked"));
    }
    let mut lines = vec![match (wrong.join(", "), counted(records, "record")) {
        (ids, records) if ids.is_empty() => format!("Checked {records}: the data matches its digests."),
        (ids, records) if repair => format!("Checked {records}. Repaired these channels or users: {ids}"),
        (ids, records) => {
            format!("Checked {records}. These channels or users are wrong: {ids}\nRun: holdfast site verify --repair")
        }
    }];
    lines.extend((!busy.is_empty()).then(|| format!("Not checked, because they kept changing: {}", busy.join(", "))));
    output.show(&json!({ "records": records, "wrong": wrong, "busy": busy, "repaired": repair }), &lines.join("\n"))?;
    if wrong.is_empty() || repair { Ok(()) } else { Err(CliError::Reported) }
}
