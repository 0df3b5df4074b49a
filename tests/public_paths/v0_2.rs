//! The public Rust paths that release 0.2.0 added, except for the limits.

use holdfast::api as _;
use holdfast::backup::crypt::{
    CryptError as _, Identity as _, Recipient as _, parse_identities as _, read_identities as _,
};
use holdfast::backup::drill::{
    DrillFailure as _, DrillOptions as _, DrillReport as _, LiveComparison as _, LiveHashes as _, ReportError as _,
    run as _, sweep as _,
};
use holdfast::backup::restore::desk::{JobFailure as _, JobState as _, RestoreDesk as _, RestoreJob as _};
use holdfast::backup::restore::fetch::{Progress as _, Source as _, Stage as _, StoredFile as _};
use holdfast::backup::restore::first_run::{FirstRun as _, take_place as _};
use holdfast::backup::restore::in_use::{InUse as _, MayGoOn as _, check_places as _};
use holdfast::backup::restore::live::{
    LiveOptions as _, LiveReport as _, MessageProblem as _, put_back as _, sweep as _,
};
use holdfast::backup::restore::loss::Loss as _;
use holdfast::backup::restore::open::{Counts as _, Opened as _, open as _};
use holdfast::backup::restore::{
    Catalogue as _, Moment as _, Progress as _, RestoreError as _, RestoreOptions as _, RestorePreview as _,
    RestoreReport as _, Stage as _, check_place as _, preview as _, restore as _,
};
use holdfast::backup::schedule::{Schedule as _, ScheduleError as _};
use holdfast::backup::service::{
    Alarm as _, AllJobs as _, BackupOptions as _, BackupService as _, BackupStatus as _, Coming as _, ComingKind as _,
    Job as _, JobKind as _, JobOutcome as _, JobState as _, Kept as _, Seen as _, SeenDrill as _, ServiceError as _,
    TargetStatus as _, pruned as _, verified as _,
};
use holdfast::backup::target::{is_safe_path as _, is_same_disk as _, mount_of as _};
use holdfast::bench::{Carrier as _, System as _};
use holdfast::blobs::{Borrowed as _, Remote as _, UPLOAD_ABOUT as _, UPLOAD_PART as _};
use holdfast::cli::bench::System as _;
use holdfast::core::access::{channels_of as _, entry_with as _, find_stream as _};
use holdfast::core::assistants::accounts::{
    Account as _, all as _, desk as _, enabled as _, get as _, may_use as _, of_desk as _,
};
use holdfast::core::assistants::cases::{
    channel_id as _, current as _, get as _, is_staff as _, queue as _, visible as _,
};
use holdfast::core::assistants::commands::{
    Action as _, AiUse as _, AllowAi as _, Answer as _, AssistantCommand as _, CaseAction as _, Dismiss as _,
    SaveAssistant as _, SetKeywords as _, UpdateCase as _, UseKind as _,
};
use holdfast::core::assistants::questions::{Lane as _, get as _, newest as _, open as _};
use holdfast::core::assistants::replies::{away as _, is_paused as _, keywords as _, require_author as _};
use holdfast::core::assistants::row::{
    AiSettings as _, AiUsage as _, AnswerEnd as _, Assistant as _, Automatic as _, AutomaticKind as _, AwayReply as _,
    Case as _, CaseState as _, Desk as _, Hours as _, KeywordReplies as _, KeywordRule as _, ModelServer as _,
    NamedChannel as _, Question as _, QuestionKind as _, Source as _,
};
use holdfast::core::assistants::scope::{Scope as _, publishes as _};
use holdfast::core::assistants::settings::{
    allows_ai as _, embedded_channels as _, get as _, is_active as _, may_allow_ai as _,
};
use holdfast::core::assistants::usage::remaining as _;
use holdfast::core::broker::Broker as _;
use holdfast::core::chat::announcements::{allows_replies as _, check_write as _};
use holdfast::core::chat::apps::commands::{
    Action as _, AppCommand as _, CreateApp as _, CreateAppSession as _, ExternalId as _, PutAppChannel as _,
    PutAppUser as _, RedeemTicket as _, SetAppKey as _, SetAppMember as _,
};
use holdfast::core::chat::apps::{
    all as _, by_key as _, check_origin as _, find as _, is_shut_out as _, origins as _, owner_of as _, voids as _,
};
use holdfast::core::chat::audit_log::{delivered as _, syslog as _, visible as _};
use holdfast::core::chat::bots::is_open as _;
use holdfast::core::chat::cards::visit_all as _;
use holdfast::core::chat::checklist::{OpenRestoreTask as _, open_tasks as _};
use holdfast::core::chat::contents::{
    Content as _, FileUse as _, StoredFile as _, describe as _, filter as _, names as _, page as _, places as _,
    referenced as _,
};
use holdfast::core::chat::copies::{copy as _, counterpart as _, original as _};
use holdfast::core::chat::directories::{one as _, secret_for as _};
use holdfast::core::chat::extras::departments::need_manager as _;
use holdfast::core::chat::factors::{is_demanded as _, is_needed as _, of as _, rules as _};
use holdfast::core::chat::files::{ALL as _, check as _};
use holdfast::core::chat::groups::open as _;
use holdfast::core::chat::head as _;
use holdfast::core::chat::links::{
    account as _, directory_of as _, given as _, is_of_provider as _, of as _, of_directory as _,
};
use holdfast::core::chat::marks::of_channel as _;
use holdfast::core::chat::messages::{Origin as _, SentRing as _};
use holdfast::core::chat::notices::{mail_rules as _, phone_rules as _, secret_for as _, wishes as _};
use holdfast::core::chat::pins::{PlacedPin as _, with_replies as _};
use holdfast::core::chat::planned::scheduled::{client_id as _, content as _};
use holdfast::core::chat::planned::shown as _;
use holdfast::core::chat::receipt_requests::since as _;
use holdfast::core::chat::receipts::Request as _;
use holdfast::core::chat::restores::{content_of as _, is_restorable as _, size_of_message as _};
use holdfast::core::chat::senders::name as _;
use holdfast::core::chat::sessions::of_user as _;
use holdfast::core::chat::sponsors::{
    bots as _, has_access as _, is_admin as _, may_deliver as _, paused_channels as _,
};
use holdfast::core::chat::suspensions::{applies_to as _, channel_name as _};
use holdfast::core::chat::threads::{open as _, unread_from as _};
use holdfast::core::chat::transcripts::of_message as _;
use holdfast::core::chat::users::all as _;
use holdfast::core::cluster::{
    COPIES_ALL as _, Cluster as _, ClusterLayout as _, ClusterSeat as _, FileHolder as _, LEVEL as _, Leaving as _,
    Rollout as _, RolloutPhase as _, UpdateCluster as _, VoterSet as _,
};
use holdfast::core::command::facts::{Facts as _, Late as _, highest as _, makes as _};
use holdfast::core::command::{
    AddToGroup as _, AllowReplies as _, AuditEvent as _, DismissRestoreTask as _, FailedSignIns as _, FilePlace as _,
    NoteAudit as _, NoteSyslog as _, OpenBot as _, RaiseRules as _, RemoveFiles as _, RestoreTask as _,
    RestoredContent as _, RestoredReaction as _, RestoredReceipt as _, RestoredVersion as _, ScheduleMessage as _,
    SendPlan as _, SendTranscript as _, UpdateCluster as _, UpdatePlan as _, UpdateSyslog as _, UserDetails as _,
    Via as _,
};
use holdfast::core::event::{
    Automatic as _, CopyOf as _, DepartmentMention as _, TranscriptAuthor as _, TranscriptEntry as _,
    TranscriptSummary as _,
};
use holdfast::core::feed::read::{Gap as _, Page as _, Record as _, oldest_ms as _, page as _};
use holdfast::core::feed::row::{
    Action as _, Cursor as _, Feed as _, FeedCommand as _, FeedEvent as _, FeedRow as _, FeedSettings as _, Item as _,
    Push as _, Trim as _,
};
use holdfast::core::feed::{archives_private as _, expired as _, state as _};
use holdfast::core::ids::{
    ChannelId as _, DirectoryId as _, InviteId as _, MessageId as _, SessionId as _, UserId as _, WebhookId as _,
};
use holdfast::core::merge::has_open_conflicts as _;
use holdfast::core::rows::{
    Addition as _, App as _, AppKey as _, AppRecord as _, AppSettings as _, CalledDepartment as _, Cluster as _,
    ClusterLayout as _, PlanContent as _, RestoreChecklist as _, Rollout as _, Syslog as _, Transcript as _,
    TranscriptEntry as _,
};
use holdfast::core::sites::cells::get as _;
use holdfast::core::sites::commands::{
    Action as _, Init as _, Invite as _, Join as _, NoteFault as _, NoteSent as _, Place as _, Publish as _,
    Receive as _, Rename as _, Repair as _, Resend as _, Resolve as _, SetHome as _, SetLink as _, SetLost as _,
    SetZone as _, SiteCommand as _, SiteInfo as _,
};
use holdfast::core::sites::conflicts::{Choice as _, Conflict as _, list as _, name_clashes as _};
use holdfast::core::sites::files::{awaited as _, may_have as _, offers as _, page as _, request as _};
use holdfast::core::sites::journal::{
    backlog as _, contains as _, expired as _, hash_at as _, oldest_ms as _, rows as _,
};
use holdfast::core::sites::mutation::Mutation as _;
use holdfast::core::sites::name::{Lane as _, Name as _, ORGANISATION as _};
use holdfast::core::sites::one_way::{
    ROUND_FLAG as _, first_missing_file as _, frontier as _, needed as _, next_round as _,
};
use holdfast::core::sites::pack::{Request as _, Room as _, add_digests as _, pack as _, receipt as _};
use holdfast::core::sites::packet::{
    Cursor as _, Fact as _, FileRequest as _, Mark as _, Packet as _, Position as _, Receipt as _, ScopeDigest as _,
};
use holdfast::core::sites::profile::{
    Profile as _, action as _, drills as _, of as _, of_peers as _, origins as _, read as _,
};
use holdfast::core::sites::receive::{Fit as _, drop_equal_digests as _, fit as _, matters as _};
use holdfast::core::sites::row::{
    AwaitedFile as _, Fault as _, Holders as _, Item as _, JournalRow as _, Link as _, OneWay as _, Origin as _,
    Reached as _, SignOut as _, Site as _, SiteCell as _, SiteDrill as _, SiteIndexing as _, SiteKeys as _,
    SitePeer as _, SiteScope as _, Source as _,
};
use holdfast::core::sites::sender::Sender as _;
use holdfast::core::sites::takeover::{
    homes as _, info as _, is_home as _, is_responsible as _, of_apps as _, of_user as _, successor as _,
};
use holdfast::core::sites::verify::{Verdict as _, check as _, next_scope as _, visit as _};
use holdfast::core::sites::zones::{Zone as _, all as _, holders as _, may_hold as _, placements as _};
use holdfast::core::sites::{
    Cell as _, Read as _, Stamp as _, Version as _, admit as _, admit_user as _, all as _, bit as _, find_message as _,
    invitation as _, is_home as _, is_responsible as _, next_number as _, numbers as _, own as _, peer as _,
    require_meant as _,
};
use holdfast::core::text::is_direction_mark as _;
use holdfast::core::view::order as _;
use holdfast::media::child::{Answer as _, look as _, preview_document as _};
use holdfast::media::derived::{
    Derived as _, DocumentError as _, Known as _, NotLooked as _, Preview as _, RemoteTexts as _,
};
use holdfast::media::document::{
    DocumentPreview as _, Expected as _, PreviewBlock as _, PreviewCell as _, PreviewError as _, PreviewMerge as _,
    PreviewParagraph as _, PreviewRow as _, PreviewRun as _, PreviewSheet as _, PreviewStyle as _, Previewed as _,
};
use holdfast::node::{Burst as _, Consensus as _, LogTask as _, TaskDone as _, dated as _};
use holdfast::oplog::{chain_hash_after as _, read_last_position as _};
use holdfast::ops::ballast::{give_back as _, keep as _};
use holdfast::ops::check::{Check as _, Verdict as _};
use holdfast::ops::datadir::with_short_path as _;
use holdfast::ops::disk::{
    DiskReserve as _, DiskState as _, DiskWatch as _, free_bytes as _, size_text as _, total_bytes as _,
};
use holdfast::ops::durable_file::{
    DIR_MODE as _, FILE_MODE as _, create_private_dir as _, create_private_file as _, mode_of as _,
    remove_durably as _, sync_dir as _, write_private as _,
};
use holdfast::ops::encryption::{Encryption as _, leaks as _, of_path as _};
use holdfast::ops::lockfile::{DataLock as _, LockError as _, holder as _};
use holdfast::ops::log_ring::{
    LogFound as _, LogLevel as _, LogLine as _, LogPlace as _, LogRing as _, LogWanted as _,
};
use holdfast::ops::logging::{LogFormat as _, LogGuard as _, LogOptions as _, LoggingError as _, install as _};
use holdfast::ops::metrics::{
    CLUSTER_LEADER as _, CLUSTER_PROTECTED as _, CLUSTER_TOLERATED_FAILURES as _, CLUSTER_VOTERS as _,
    CLUSTER_VOTERS_IN_SYNC as _, FEED_LAG_SECONDS as _, FILES_MISSING as _, PAIR_FILES_PENDING as _,
    PAIR_FILES_PENDING_BYTES as _, SITE_ALARMS as _, SITE_AWAITED_FILES as _, SITE_CONFLICTS as _,
    SITE_LAG_SECONDS as _, SITE_RECEIVED_BYTES_TOTAL as _, SITE_REFUSED_PACKETS_TOTAL as _, SITE_SENT_BYTES_TOTAL as _,
};
use holdfast::ops::owner::Owner as _;
use holdfast::ops::page_cache::{Buffer as _, Passed as _, PassingFile as _, forget as _, forget_from as _};
use holdfast::ops::request_id::{RequestIds as _, carry as _, current as _, within as _};
use holdfast::ops::support::{Bundle as _, Item as _, end_of_files as _, system as _};
use holdfast::ops::work::{
    AtWork as _, Work as _, WorkBoard as _, WorkKind as _, WorkName as _, WorkProgress as _, WorkState as _,
    WorkUnit as _,
};
use holdfast::replication::invite::NUMBER_TAKEN as _;
use holdfast::replication::wire::one_line as _;
use holdfast::replication::{
    Cluster as _, ClusterCondition as _, ClusterNode as _, ClusterStatus as _, DISK_HANGS as _, Group as _,
    MemberReport as _, NodeTrouble as _, PairFiles as _, PairingReport as _, RecoveryReport as _, Tunnel as _,
    Verifier as _, is_cluster_node as _, one_line as _, order_recovery as _, recovery_report as _,
};
use holdfast::version::shown as _;
