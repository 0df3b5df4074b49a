//! The public Rust paths of each release; those of 0.1.0 are in this file. This module does not compile when one of them is gone.

#![allow(unused_imports, reason = "naming them is the test")]

use holdfast::BUILD as _;
use holdfast::api::openapi as _;
use holdfast::backup::job::{Extra as _, Facts as _, Job as _, Made as _, Outcome as _, Source as _, run as _};
use holdfast::backup::manifest::{
    BackupKind as _, BlobLine as _, LogPoint as _, MANIFEST_FORMAT as _, Manifest as _, ManifestError as _, Part as _,
    PartKind as _, Previous as _, Signer as _, SnapshotRef as _, backup_name as _, blob_path as _,
    check_signature as _, encrypted_blob_path as _, is_safe_path as _, log_path as _, log_range as _,
    manifest_path as _, recipients_tag as _,
};
use holdfast::backup::repository::{
    Cache as _, Candidate as _, ChainError as _, Decision as _, Drill as _, Finding as _, Keep as _, Listed as _,
    Place as _, Policy as _, PruneOptions as _, PruneReport as _, Repository as _, VerifyReport as _, Window as _,
    Wrong as _, chain as _, retention as _, signers as _, windows as _,
};
use holdfast::backup::target::{
    Finding as _, Level as _, Patience as _, Report as _, S3Settings as _, SftpSettings as _, Stored as _, Target as _,
    TargetError as _, TargetSettings as _, WebdavSettings as _, check_ca_pem as _, open as _, open_with as _,
};
use holdfast::backup::{BackupError as _, Pace as _, Phase as _, Progress as _, Watch as _};
use holdfast::bench::client::{Call as _, Endpoint as _, Http as _, Stream as _, Trust as _, text as _};
use holdfast::bench::error::BenchError as _;
use holdfast::bench::forward::{Cut as _, Forwarder as _, MemberIndex as _, free_port as _};
use holdfast::bench::machine::{
    Machine as _, allocated_bytes as _, cpu_seconds as _, free_memory_bytes as _, own_bytes as _,
    raise_open_files as _, rss_bytes as _,
};
use holdfast::bench::pair::{Pair as _, State as _};
use holdfast::bench::people::{Need as _, PeopleReport as _, run as _};
use holdfast::bench::socket::{Hello as _, Outbox as _, SharedBuffer as _, Socket as _, Turn as _, shared_buffer as _};
use holdfast::bench::sqlite::SqliteFigures as _;
use holdfast::bench::text::{Picker as _, write_escaped as _, write_text as _};
use holdfast::bench::{BenchError as _, BenchOptions as _, BenchReport as _, Fault as _, Scenario as _, run as _};
use holdfast::blobs::{
    BlobCopy as _, BlobEntry as _, BlobError as _, BlobHash as _, BlobReader as _, BlobStore as _, BlobWriter as _,
    StoredBlob as _,
};
use holdfast::cli::backup::{
    BackupArgs as _, BackupCommand as _, CancelArgs as _, KeygenArgs as _, ListArgs as _, NowArgs as _, PauseArgs as _,
    PinArgs as _, PruneArgs as _, VerifyArgs as _, run as _,
};
use holdfast::cli::bench::{BenchArgs as _, Choice as _, Fault as _, Scenario as _, run as _};
use holdfast::cli::pair::{PairArgs as _, run as _};
use holdfast::cli::repository::Place as _;
use holdfast::cli::{Cli as _, CliError as _, Command as _, Global as _, Output as _, run as _};
use holdfast::core::access::{
    Circle as _, Readable as _, Seat as _, Stream as _, channel as _, creator_manages as _, entry as _,
    is_known_to_admins as _, is_managed as _, is_open as _, knows as _, managers as _, stream as _,
};
use holdfast::core::backups::{defaults as _, is_name as _, is_recipient as _};
use holdfast::core::chat::bots::{NEVER_MS as _, is_confined as _, with_rights as _};
use holdfast::core::chat::calls::{between as _, of_user as _};
use holdfast::core::chat::cards::{card as _, rules as _};
use holdfast::core::chat::channels::{self as _};
use holdfast::core::chat::directories::all as _;
use holdfast::core::chat::earlier::of_message as _;
use holdfast::core::chat::emoji::{is_emoji as _, is_same as _};
use holdfast::core::chat::extras::{in_short as _, of_message as _, whole as _};
use holdfast::core::chat::factors::{self as _};
use holdfast::core::chat::files::{
    content_key as _, message as _, nothing_said as _, rules as _, shown as _, usage as _,
};
use holdfast::core::chat::forms::{
    FormError as _, card as _, channel_name as _, device as _, display_name as _, locale as _, node_name as _,
    organisation as _, report_text as _, section as _, status as _, time_zone as _, topic as _, username as _,
};
use holdfast::core::chat::groups::title as _;
use holdfast::core::chat::habits::rules as _;
use holdfast::core::chat::hearing::{At as _, after as _, before as _, newest as _};
use holdfast::core::chat::imports::{self as _};
use holdfast::core::chat::invites::valid as _;
use holdfast::core::chat::links::{self as _};
use holdfast::core::chat::marks::add as _;
use holdfast::core::chat::messages::{Sendable as _, SentRings as _, check_send as _, was_sent as _};
use holdfast::core::chat::notices::{self as _};
use holdfast::core::chat::outgoing::{all as _, origin as _, rules as _};
use holdfast::core::chat::pictures::{name as _, name_of as _, shown as _, user as _};
use holdfast::core::chat::pins::of_channel as _;
use holdfast::core::chat::planned::{drafts as _, due as _, of_user as _};
use holdfast::core::chat::reactions::chosen as _;
use holdfast::core::chat::reports::{may_decide as _, of_reporter as _, open as _};
use holdfast::core::chat::restores::PutBack as _;
use holdfast::core::chat::saved::between as _;
use holdfast::core::chat::sessions::{self as _};
use holdfast::core::chat::settings::{self as _};
use holdfast::core::chat::sidebar::of as _;
use holdfast::core::chat::slash::{all as _, by_name as _};
use holdfast::core::chat::slow_mode::check as _;
use holdfast::core::chat::statuses::is_over as _;
use holdfast::core::chat::suspensions::{of_channel as _, of_user as _};
use holdfast::core::chat::threads::{of_message as _, root as _, shown as _};
use holdfast::core::chat::users::{self as _};
use holdfast::core::chat::webhooks::{by_token as _, of_channel as _, shown as _};
use holdfast::core::chat::welcome::nothing_said as _;
use holdfast::core::chat::{Context as _, Reply as _, Ruled as _, Sent as _};
use holdfast::core::command::{
    AcceptInvite as _, Actor as _, ArrangeSidebar as _, BackupAct as _, CloseReport as _, Command as _,
    ConfirmMessage as _, CreateChannel as _, CreateInvite as _, CreateSession as _, CreateUsers as _,
    CreateWebhook as _, Dated as _, DecideReport as _, Decision as _, DeleteMessage as _, DeliveryNote as _,
    EditMessage as _, EndPlan as _, EnterByDirectory as _, Envelope as _, EpochRecord as _, Facts as _, FieldText as _,
    FollowThread as _, LEVEL as _, Late as _, LinkAccounts as _, Linking as _, MarkRead as _, MarkUnread as _,
    NewUser as _, NoteBackup as _, NoteBotUse as _, NoteCertificate as _, NoteDeliveries as _, NoteMail as _,
    NotePair as _, NoteRestore as _, NoteUpdate as _, OpenDirect as _, OpenGroup as _, OpenThread as _, PairEvent as _,
    PayloadError as _, PinMessage as _, Plan as _, PutMember as _, RULES as _, RULES_SINCE as _, React as _,
    ReadMark as _, RemoveMember as _, ReportMessage as _, ResolveConflict as _, RestoreMessages as _, RestoredBy as _,
    RestoredMessage as _, Retold as _, RevokeInvite as _, RevokeSession as _, Salvage as _, SaveDraft as _,
    SaveMessage as _, SendMessage as _, SetBotToken as _, SetDirectory as _, SetFactor as _, SetManager as _,
    SetOutgoing as _, SetPassword as _, SetPicture as _, SetSlash as _, SetSlowMode as _, SetStatus as _, SetUp as _,
    StateHashRecord as _, SuspendMember as _, SyncDirectory as _, TailId as _, UpdateAct as _, UpdateAddressRules as _,
    UpdateBackups as _, UpdateCard as _, UpdateCardRules as _, UpdateChannel as _, UpdateChatRules as _,
    UpdateFactorRules as _, UpdateFileRules as _, UpdateMailRules as _, UpdateMembership as _, UpdatePair as _,
    UpdatePhoneRules as _, UpdateSettings as _, UpdateUser as _, UpdateWebhook as _, UpdateWelcome as _,
    UseFactor as _, rules_at as _,
};
use holdfast::core::entry::{Digest as _, Entry as _, EntryKind as _, Origin as _};
use holdfast::core::event::{
    AddressRules as _, Audience as _, Audit as _, BackupPlaceView as _, BackupRetention as _, BackupSchedule as _,
    BackupTarget as _, Backups as _, Card as _, CardMore as _, CardRules as _, Channel as _, ChannelEntry as _,
    ChatRules as _, Conflict as _, ConflictField as _, Draft as _, Event as _, File as _, FileRules as _, Group as _,
    Invite as _, May as _, Member as _, Mention as _, Message as _, NamedField as _, OwnMember as _, Pair as _,
    PairMember as _, PairTimings as _, Planned as _, Quote as _, Reaction as _, Receipt as _, Root as _, Section as _,
    Session as _, Settings as _, Sidebar as _, Source as _, Status as _, Thread as _, UnreadFrom as _, User as _,
    Webhook as _, Welcome as _,
};
use holdfast::core::failover::{
    Contact as _, DataMember as _, Durable as _, Effect as _, Epoch as _, Input as _, LogEnd as _, Member as _,
    Message as _, Mutation as _, NOBODY as _, NotAutomatic as _, Notice as _, Order as _, Pairing as _,
    PairingState as _, Refused as _, Relation as _, Role as _, Settings as _, Status as _, Timer as _, Trouble as _,
    Unreadable as _, WaitingFor as _, Witness as _, WitnessDurable as _, WitnessStatus as _,
};
use holdfast::core::ids::{Hlc as _, ID_EPOCH_MS as _, earlier_id as _, first_id_at as _};
use holdfast::core::keys::{KEY_BYTES_MAX as _, Key as _, KeyBytes as _, LookupHash as _, name_hash as _};
use holdfast::core::machine::{Applied as _, ApplyError as _, Machine as _, check as _, rules_in_force as _};
use holdfast::core::merge::{
    Arrived as _, Dropped as _, Plan as _, conflict_of as _, inner as _, next_ordinal as _, salvage as _, view_of as _,
};
use holdfast::core::pair::{
    LEVEL_MIN as _, TIMINGS_DEFAULT as _, agreed_level as _, allowed as _, is_address as _, is_client_url as _,
    level_of as _, next_number as _, row_after as _,
};
use holdfast::core::records::{FORMAT as _, FORMAT_LEAST as _, FORMAT_SAME_BYTES as _, Layout as _};
use holdfast::core::refusal::{Current as _, Refusal as _, RuleError as _};
use holdfast::core::rows::{
    AddressRules as _, Audit as _, BackupPlace as _, BackupRetention as _, BackupSchedule as _, BackupTarget as _,
    Backups as _, Blob as _, Bot as _, CARD_FIELDS_OWN_AFTER as _, Called as _, Calls as _, Card as _, CardField as _,
    CardRules as _, CardText as _, Channel as _, ChannelHead as _, ChannelKind as _, ChannelMarks as _, ChatRules as _,
    Confirmed as _, Conflict as _, ConflictKind as _, ConflictState as _, Delivery as _, Directory as _,
    DirectoryKind as _, DirectoryPlace as _, DirectorySettings as _, Draft as _, Earlier as _, Everybody as _,
    Extras as _, Factor as _, FactorRules as _, File as _, FileRules as _, FileUsage as _, Files as _, Following as _,
    Forwarded as _, GroupRule as _, Happened as _, Heard as _, Hearing as _, Hears as _, Invite as _, LastSent as _,
    Link as _, MailRules as _, MailSettings as _, Mailed as _, Member as _, MemberRole as _, Membership as _,
    Message as _, NamedField as _, NoticeWishes as _, NotifyLevel as _, Outgoing as _, OutgoingSpec as _, Pair as _,
    PairMember as _, PairMemberKind as _, PairTimings as _, PhoneRules as _, Picture as _, Pin as _, Place as _,
    Planned as _, Reaction as _, Reactions as _, Reactor as _, Reference as _, Report as _, ReportReason as _,
    Role as _, Row as _, RowError as _, Rules as _, S3Place as _, Saved as _, SavedCount as _, ScheduledKind as _,
    Secret as _, Section as _, SectionKind as _, Sent as _, Session as _, Settings as _, SftpPlace as _, Shows as _,
    Sidebar as _, Slash as _, SlashSpec as _, Status as _, Suspension as _, TailMark as _, Thread as _, Told as _,
    TypedRow as _, UnreadFrom as _, User as _, Value as _, WebdavPlace as _, Webhook as _, Welcome as _,
};
use holdfast::core::text::{
    is_ignorable as _, is_sign_in_name as _, line as _, password as _, search_form as _, sign_in_key as _,
    sign_in_name as _,
};
use holdfast::core::updates::{self as _};
use holdfast::core::view::{
    Changes as _, Direction as _, StateHash as _, View as _, ViewError as _, ViewExt as _, Write as _,
};
use holdfast::core::{self as _};
use holdfast::media::{
    Cleaned as _, FileType as _, Kind as _, Looked as _, Media as _, MediaOptions as _, Preview as _, PreviewSize as _,
    clean as _, kind_of as _, may_show_inline as _,
};
use holdfast::node::{
    Answer as _, AnswerSink as _, EventSink as _, Execution as _, Node as _, NodeEvents as _, NodeOptions as _,
    ProposeError as _, Published as _, QueueState as _, Received as _, ReplyTo as _, Role as _, StartError as _,
    StartReport as _, applied_on_disk as _, now_ms as _, now_seconds as _,
};
use holdfast::oplog::{
    Appended as _, ArchiveHeader as _, ArchiveReader as _, BatchSummary as _, CutReport as _, CutTail as _,
    Damage as _, EntryIter as _, Exported as _, Finding as _, Found as _, Gap as _, LogError as _, LogOptions as _,
    LogPosition as _, LogReader as _, LogWriter as _, Met as _, Passed as _, Piece as _, Progress as _,
    ReadThrough as _, ReceivedAppend as _, RecordPosition as _, RecoveryReport as _, RepairPlace as _,
    SegmentInfo as _, Shipment as _, Shipments as _, Survivors as _, SyncWatch as _, Syncs as _, VerifyReport as _,
    archive_piece as _, archive_tail as _, cut_after as _, describe as _, dump as _, pieces as _, read_archive as _,
    summarize as _, survivors as _, verify as _,
};
use holdfast::ops::datadir::{
    DataDir as _, DataDirError as _, FORMAT_VERSION as _, NodeIdentity as _, PROGRAM_VERSION as _, admin_socket as _,
    loose_modes as _, read_identity as _,
};
use holdfast::ops::limits::{OpenFiles as _, open_files as _, raise_open_files as _};
use holdfast::ops::metrics::{
    ACTIVE as _, APPLIED_INDEX as _, BACKUP_ALARMS as _, BACKUP_FAILURES_TOTAL as _, BACKUP_JOBS_RUNNING as _,
    BACKUP_NEWEST_SECONDS as _, CHECKPOINT_AGE_SECONDS as _, CHECKPOINT_DURATION_SECONDS as _,
    COMMIT_BATCH_ENTRIES as _, DELIVERIES_TOTAL as _, DISK_ACCEPTING as _, DISK_ANSWERS as _, DISK_FREE_BYTES as _,
    DURABLE_INDEX as _, EPOCH as _, HTTP_REQUEST_SECONDS as _, HTTP_REQUESTS_TOTAL as _, LOG_BYTES as _,
    LOG_DAMAGED_PLACES as _, LOG_FSYNC_SECONDS as _, LOGIN_FAILURES_TOTAL as _, Metrics as _, MetricsError as _,
    NOT_ACTIVE_TOTAL as _, PAIR_PROTECTED as _, PROCESS_CPU_SECONDS as _, PROCESS_OPEN_FDS as _,
    PROCESS_RESIDENT_BYTES as _, PROPOSAL_QUEUE_DEPTH as _, PROPOSALS_BUSY_TOTAL as _, ProcessFigures as _,
    REPLICATION_LAG_RECORDS as _, SEARCH_BEHIND_RECORDS as _, SEARCH_INDEX_SECONDS as _, SESSIONS as _,
    SLOW_SESSIONS_TOTAL as _, STATE_MISMATCHES_TOTAL as _, http_request as _, login_failure as _, not_active as _,
    process_figures as _, record_commit as _,
};
use holdfast::ops::{self as _};
use holdfast::projection::memory_view::MemoryView as _;
use holdfast::projection::snapshot::{
    Chunk as _, Manifest as _, Progress as _, SnapshotInfo as _, keep_base as _, list_snapshots as _,
    read_manifest as _, verify_snapshot as _, write_snapshot as _,
};
use holdfast::projection::{
    Applied as _, CheckpointHold as _, CheckpointReport as _, FatalHook as _, OpenOutcome as _, Opened as _,
    Options as _, Projection as _, ProjectionError as _, Stats as _,
};
use holdfast::replication::invite::{
    Admitted as _, Applicant as _, Invitation as _, InviteError as _, Inviter as _, Invites as _, JoinDesk as _,
    JoinError as _, NewMember as _, OpenInvite as _, join as _,
};
use holdfast::replication::link::{
    Link as _, LinkError as _, LinkHandler as _, LinkReceiver as _, LinkSender as _, LinkServer as _,
    LinkServerOptions as _, LinkTimes as _, PeerHello as _, Target as _, dial as _,
};
use holdfast::replication::net::{Acceptor as _, BoxFuture as _, BoxStream as _, Net as _, Stream as _, TcpNet as _};
use holdfast::replication::pki::{
    Allowed as _, AllowedMember as _, Fingerprint as _, JoinKey as _, JoinedFiles as _, Membership as _, PairCa as _,
    PairPki as _, PeerCertificates as _, PeerIdentity as _, PeerTls as _, PkiError as _, SharedAllowed as _,
    Validity as _, WebCa as _, fingerprint as _, install_web_ca as _, read_web_ca as _,
};
use holdfast::replication::wire::{
    Answer as _, BlobMessage as _, Class as _, Heard as _, Hello as _, Jobs as _, JoinAnswer as _, JoinMessage as _,
    JoinRequest as _, ListedBlob as _, LogMessage as _, Question as _, QuestionMessage as _, Refused as _, Reply as _,
    Salvage as _, SalvageRefusal as _, SharedUpload as _, Ship as _, SnapshotMessage as _, Welcome as _, Wire as _,
    WireError as _,
};
use holdfast::replication::{
    Answer as _, Asked as _, Checkup as _, DeskError as _, DriverHandle as _, Face as _, ForceReport as _, Hooks as _,
    Identity as _, LinkState as _, Loss as _, NoAnswer as _, OtherJobs as _, PairCondition as _, PairError as _,
    PairHandle as _, PairOptions as _, PairService as _, PairSettings as _, PairStatus as _, Place as _, Question as _,
    RejoinError as _, Restart as _, SettingsCache as _, SwitchoverReason as _, TellJobs as _, WitnessError as _,
    WitnessHandle as _, WitnessOptions as _, WitnessReport as _, WitnessService as _, begin_membership as _,
    host_name as _, level_held as _, settle as _,
};
use holdfast::version::{BUILD as _, Build as _};

mod limits;
mod v0_0;
mod v0_2;
mod v0_2_limits;
mod v0_3;
mod v0_3_limits;
