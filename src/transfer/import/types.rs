//! The requests, status and report of an import, as the API has them.

use std::collections::BTreeMap;

use holdfast_archive::{Format, Ledger};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// An archive to upload. If all fields equal those of the stored upload, that one is resumed.
#[derive(Clone, Serialize, Deserialize, ToSchema, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct HistoryUploadCreate {
    /// The file name.
    pub name: String,
    /// Its size.
    pub bytes: u64,
    /// Any text that changes with its content, such as a hash.
    pub fingerprint: String,
}

/// The stored archive.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct HistoryUpload {
    /// Names this upload in later requests.
    pub id: String,
    /// The file name.
    pub name: String,
    /// Its size.
    pub bytes: u64,
    /// The bytes that have arrived.
    pub received: u64,
    /// The largest part that one request may send.
    pub part_bytes_max: u64,
}

/// The options of a run.
#[derive(Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct HistoryImportOptions {
    /// The ID of the upload.
    pub upload: String,
    /// Only report what would happen.
    pub dry_run: bool,
    /// The zone of new accounts and channels. By default, that of the source's last run.
    pub zone: Option<String>,
    /// A name that distinguishes several servers of the same kind. Use the same name in every run.
    pub source: String,
    /// The archive is the latest export, although an earlier one had a newer message.
    pub latest: bool,
    /// The archive has everything that the source still has: imported messages and files that it lacks are deleted.
    pub complete: bool,
    /// The closed teams, by ID or name, whose public channels stay public. By default, those of the source's last run.
    pub public_teams: Option<Vec<String>>,
    /// Confirms all suggested account matches with these reasons.
    pub accept: Vec<MatchReason>,
    /// By a person's ID or username in the archive: the username of the account to use, or "" for a new account.
    pub accounts: BTreeMap<String, String>,
    /// By a channel's ID in the archive: whether it continues the suggested channel.
    pub channels: BTreeMap<String, bool>,
}

/// Why an account is suggested for a person.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MatchReason {
    /// The same username, and no different email address.
    Username,
    /// Only the same email address. Users can enter that themselves.
    Email,
    /// The same username, but another email address.
    DifferentEmail,
    /// An earlier run imported the same messages under this account.
    Messages,
    /// The same username or address, but only one of the person and the account is deactivated.
    Deactivated,
    /// Several accounts have the email address.
    SharedEmail,
    /// An admin chose it.
    Manual,
}

/// An admin's decision on a match.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MatchDecision {
    /// There is none yet, so the import does not start.
    Undecided,
    /// The existing account or channel is used.
    Confirmed,
    /// A new one is created.
    Rejected,
}

/// A person of the archive who may have an account already. That account gets their private conversations.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct AccountMatch {
    /// The person's ID in the archive.
    pub person: String,
    /// The username there.
    pub username: String,
    /// The name there.
    pub display_name: String,
    /// The email address there.
    pub email: String,
    /// The username here.
    pub account_username: String,
    /// The name here.
    pub account_display_name: String,
    /// The email address here.
    pub account_email: String,
    /// The person is a guest in the archive, but the account can read all public channels.
    pub was_guest: bool,
    /// Why it is listed.
    pub reason: MatchReason,
    /// What the options decide.
    pub decision: MatchDecision,
}

/// A channel of the archive that has messages of an imported one but another name, or its name but other messages and members.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct ChannelMatch {
    /// Its ID in the archive.
    pub channel: String,
    /// Its name there.
    pub name: String,
    /// The name of the channel here.
    pub existing_name: String,
    /// What the options decide.
    pub decision: MatchDecision,
}

/// A Mattermost team or Slack workspace that not every user may join. Its public channels become private by default.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = HistoryTeam)]
pub struct Team {
    /// Its ID in the archive.
    pub id: String,
    /// Its name.
    pub name: String,
    /// The number of its public channels.
    pub channels: u64,
    /// They stay public, so everyone but guests can read them.
    pub is_public: bool,
}

/// Details of what a run imports.
#[derive(Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct HistoryAdditions {
    /// New accounts.
    pub accounts: u64,
    /// New messages that are replies.
    pub replies: u64,
    /// Messages of an earlier run that have changed.
    pub updated_messages: u64,
    /// Messages of an earlier run that are deleted.
    #[serde(default)]
    pub removed_messages: u64,
    /// New reactions.
    pub reactions: u64,
    /// New pins.
    pub pins: u64,
    /// New files and pictures.
    pub files: u64,
    /// Their size.
    pub file_bytes: u64,
    /// The size of all new text.
    pub text_bytes: u64,
}

/// What a run imports, or would import.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct HistoryImportReport {
    /// The format of the archive.
    pub format: Format,
    /// The zone of new accounts and channels; empty: the default.
    pub zone: String,
    /// The counts are predictions: nothing was changed.
    pub is_preview: bool,
    /// What became of each record, and what was lost or changed.
    pub ledger: Ledger,
    /// Details of the imported records.
    pub additions: HistoryAdditions,
    /// At most 5,000, undecided ones first.
    pub account_matches: Vec<AccountMatch>,
    /// At most 5,000, undecided ones first.
    pub channel_matches: Vec<ChannelMatch>,
    /// At most 5,000.
    #[serde(default)]
    pub closed_teams: Vec<Team>,
    /// The number of matches that need a decision.
    pub undecided: u64,
    /// An estimate of the space that each node needs.
    pub disk_bytes_needed: u64,
    /// The space on this node above its reserve.
    pub disk_bytes_free: u64,
    /// An estimate of the additional memory on this node.
    pub memory_bytes_needed: u64,
    /// The error codes of what prevents the import: `import_undecided`, `import_no_space`, `file_store_full`, `import_not_complete`, `upgrade_pending`.
    pub obstacles: Vec<String>,
}

/// What a job does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = HistoryImportTask)]
pub enum ImportTask {
    /// It reports what an import would do.
    DryRun,
    /// It imports.
    Import,
    /// It opens the imported conversations for writing.
    Finish,
}

/// The step of a job, which decides the unit of its progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = HistoryImportPhase)]
pub enum ImportPhase {
    /// Bytes of the archive that are read and sorted.
    Reading,
    /// Records that are compared with this server.
    Checking,
    /// Records that are imported.
    Importing,
    /// Conversations that are opened.
    Finishing,
}

/// The state of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = HistoryImportState)]
pub enum JobState {
    /// It is running.
    Running,
    /// It is complete.
    Done,
    /// It has failed, or the server stopped. Running it again resumes it.
    Failed,
    /// An admin stopped it.
    Cancelled,
}

/// The latest job.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct HistoryImportJob {
    /// What it does.
    pub task: ImportTask,
    /// Its state.
    pub state: JobState,
    /// The archive's name.
    pub file: String,
    /// Its options.
    pub options: HistoryImportOptions,
    /// Its current or last step.
    pub phase: ImportPhase,
    /// The progress of that step.
    pub done: u64,
    /// The size of that step.
    pub total: u64,
    /// An estimate for that step.
    #[schema(required = true)]
    pub seconds_left: Option<u64>,
    /// When it started, in Unix milliseconds.
    pub started_ms: u64,
    /// When it ended.
    #[schema(required = true)]
    pub ended_ms: Option<u64>,
    /// The error code, if it failed.
    #[schema(required = true)]
    pub code: Option<String>,
    /// The cause, in English.
    #[schema(required = true)]
    pub detail: Option<String>,
    /// The report of a run that is done, or that an obstacle stopped.
    #[schema(required = true)]
    pub report: Option<HistoryImportReport>,
}

/// A reason not to finish an import yet. Each is also an error code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = HistoryFinishRisk)]
pub enum FinishRisk {
    /// A run stopped before its end, so history is missing.
    #[serde(rename = "import_incomplete")]
    Incomplete,
    /// Another site imports, and may not be done.
    #[serde(rename = "import_open_elsewhere")]
    OpenElsewhere,
    /// The standby lacks the import. After a split, new messages in its conversations could not be merged.
    #[serde(rename = "import_unprotected")]
    Unprotected,
}

/// The state of the import.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct HistoryImportStatus {
    /// The stored archive.
    #[schema(required = true)]
    pub upload: Option<HistoryUpload>,
    /// The latest job.
    #[schema(required = true)]
    pub job: Option<HistoryImportJob>,
    /// An import has begun and is not finished.
    pub is_open: bool,
    /// Why finishing needs `force`.
    #[schema(required = true)]
    pub finish_risk: Option<FinishRisk>,
    /// The conversations that wait for the import to be finished. Not counted while a job runs.
    pub read_only_channels: u64,
}
