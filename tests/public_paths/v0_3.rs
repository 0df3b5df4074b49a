//! The public Rust paths that release 0.3.0 added, except for the limits.

use holdfast::backup::crypt::decrypt as _;
use holdfast::backup::restore::RestoreEstimate as _;
use holdfast::backup::restore::first_run::expire_unfinished as _;
use holdfast::backup::service::OlderBackups as _;
use holdfast::bench::calls::{
    CallNode as _, JoinOptions as _, Network as _, Part as _, Participant as _, Signalling as _,
};
use holdfast::bench::{Step as _, run_until as _};
use holdfast::core::assistants::cases::{OFFER_CODE as _, changed_ms as _};
use holdfast::core::assistants::closed_cases::{ClosedCase as _, get as _, readable as _};
use holdfast::core::assistants::commands::{AssignCase as _, ReadCases as _};
use holdfast::core::broker::BrokerOptions as _;
use holdfast::core::chat::apps::user_id as _;
use holdfast::core::chat::bots::{has_token as _, is_bot as _, writes_to_anyone as _};
use holdfast::core::chat::buttons::presses::{is_blocked as _, last as _};
use holdfast::core::chat::buttons::{
    Button as _, ButtonStyle as _, DATA_KEY as _, FormField as _, FormFieldType as _, MessageActions as _,
    can_respond as _, is_superseded as _, of_message as _, press_id as _, revision as _,
};
use holdfast::core::chat::calls::latest as _;
use holdfast::core::chat::extras::departments::check_size as _;
use holdfast::core::chat::forms::{poll_note as _, poll_option as _};
use holdfast::core::chat::history::commands::{
    Action as _, Begin as _, Finish as _, ImportChannel as _, ImportHistory as _, ImportMembers as _,
    ImportMessages as _, ImportPeople as _, ImportedContent as _, ImportedMessage as _, ImportedPerson as _,
    ImportedReaction as _, MarkHistoryRead as _, NewAccount as _,
};
use holdfast::core::chat::history::row::{
    ImportSource as _, ImportedAccount as _, ImportedChannel as _, Importing as _,
};
use holdfast::core::chat::history::{
    CLIENT_ID_SUFFIX as _, check_ready as _, client_id as _, find_conversation as _, importing as _, is_importing as _,
};
use holdfast::core::chat::parts::MessageContent as _;
use holdfast::core::chat::polls::{Poll as _, PollKind as _, of_message as _};
use holdfast::core::chat::reactions::bit as _;
use holdfast::core::chat::user_groups::commands::{
    Action as _, GroupChange as _, GroupCommand as _, Match as _, MemberChanges as _, Reconcile as _, SetRule as _,
};
use holdfast::core::chat::user_groups::member_rules::{
    all as _, matched as _, may_manage as _, verified_department as _,
};
use holdfast::core::chat::user_groups::row::{GroupLink as _, MemberRule as _, UserGroup as _};
use holdfast::core::chat::user_groups::{all as _, members as _, one as _, revision as _};
use holdfast::core::command::{
    BuildIndexes as _, CastVote as _, CloseConversation as _, ClosePoll as _, Completion as _, FollowForKeyword as _,
    ImportHistory as _, PressButton as _, RestoredVote as _, SetBotReach as _, UpdateActions as _,
};
use holdfast::core::compliance::approvals::{find as _, has_sole_admin as _, latest as _};
use holdfast::core::compliance::commands::{
    Action as _, ApprovalRequest as _, ComplianceCommand as _, ExportNote as _, ExportScope as _,
};
use holdfast::core::compliance::discovery::{DiscoveryTerms as _, terms as _};
use holdfast::core::compliance::exports::key as _;
use holdfast::core::compliance::independence::require as _;
use holdfast::core::compliance::require_sites_ready as _;
use holdfast::core::compliance::row::{Approval as _, ApprovalState as _, ApprovalSubject as _, ExportKey as _};
use holdfast::core::compliance::terms::Terms as _;
use holdfast::core::erasure::commands::{
    Action as _, AppOrder as _, Appearance as _, ClearMessages as _, Conclude as _, ErasureCommand as _,
    ErasureTerms as _,
};
use holdfast::core::erasure::evidence::{Retained as _, identified as _, retained as _};
use holdfast::core::erasure::progress::{ErasureProgress as _, ErasureScan as _, FormerIdentity as _};
use holdfast::core::erasure::row::Erased as _;
use holdfast::core::erasure::{
    identified as _, is_busy as _, is_erased as _, next_step as _, of as _, progress_of as _, unfinished_since as _,
    username as _,
};
use holdfast::core::event::{PollResults as _, PollVote as _};
use holdfast::core::indexes::build::{is_due as _, next_rows as _, position as _};
use holdfast::core::indexes::cases::before as _;
use holdfast::core::indexes::files::{largest as _, replies as _, usage_by_owner as _};
use holdfast::core::indexes::is_complete as _;
use holdfast::core::indexes::row::{BuildIndexes as _, IndexEntry as _, IndexPage as _, IndexProgress as _};
use holdfast::core::indexes::threads::{
    FollowedThread as _, Selection as _, active_after as _, followed as _, last_arrival as _,
};
use holdfast::core::machine::has_fourth_rules as _;
use holdfast::core::merge::{
    AMBIGUOUS as _, Hints as _, Item as _, Merge as _, Offers as _, Record as _, admit as _, is_placeholder as _,
    placeholder as _, plan as _,
};
use holdfast::core::retention::clock::{ExpiryPause as _, is_plausible as _, pause as _, trusted_ms as _};
use holdfast::core::retention::commands::{
    Action as _, Evidence as _, Expire as _, ExpiredMessage as _, Finish as _, HoldOrder as _, Keys as _,
    PolicyChange as _, RaiseFloor as _, RetentionCommand as _,
};
use holdfast::core::retention::coverage::Coverage as _;
use holdfast::core::retention::floor::{
    channel_of as _, first_seq as _, is_expired_reference as _, is_purged as _, of as _, shown_first_seq as _,
    thread_start as _,
};
use holdfast::core::retention::holds::{active as _, all as _, find as _, seen_ms as _};
use holdfast::core::retention::jobs::{Submit as _, due as _, purge as _, run as _, sent_ms as _};
use holdfast::core::retention::manifest::{Manifest as _, ManifestEntry as _, read as _};
use holdfast::core::retention::policy::{
    CHANNELS as _, Chain as _, DIRECT as _, ZONES as _, all as _, check as _, immediate as _, is_shorter as _,
    of_channel as _,
};
use holdfast::core::retention::row::{
    Eviction as _, Floor as _, Hold as _, HoldNote as _, Policy as _, Preserved as _, PreservedKind as _, Removal as _,
    RetentionPeriods as _, RetentionState as _, Schedule as _, Trimmed as _,
};
use holdfast::core::retention::scan::{
    by_id as _, kind_of as _, messages as _, preserved as _, preserved_uses as _, rows as _, streams as _, values as _,
};
use holdfast::core::retention::state as _;
use holdfast::core::rows::{
    Keywords as _, Press as _, PressInput as _, PressResult as _, PressState as _, QueuedPress as _, Tally as _,
    Vote as _,
};
use holdfast::core::scrub::row::{NodeScrub as _, Scrub as _, ScrubReason as _, SiteScrub as _};
use holdfast::core::scrub::{Action as _, ScrubCommand as _, latest as _, report as _, reports as _};
use holdfast::core::security::admin_requests::{Part as _, allows as _, have_approvers as _, usable as _};
use holdfast::core::security::commands::{Action as _, AssignDuty as _, Candidates as _, SecurityCommand as _};
use holdfast::core::security::duties::{
    Holder as _, holders as _, is_separated as _, of as _, signed_in_owners as _, vacant as _,
};
use holdfast::core::security::idle::{find as _, is_idle as _, is_note_due as _};
use holdfast::core::security::locks::{all as _, counts_failure as _, locked_until as _};
use holdfast::core::security::networks::{admits as _, is_in as _, parse as _};
use holdfast::core::security::passwords::{count_classes as _, is_expired as _, recent_hashes as _};
use holdfast::core::security::row::{
    AdminRequest as _, AssignedDuty as _, Duty as _, PasswordHistory as _, SignInFailures as _, SignInPeriods as _,
    SignInRules as _,
};
use holdfast::core::security::rules::of as _;
use holdfast::core::security::unused::{can_judge as _, find as _, is_check_due as _};
use holdfast::core::sites::admit_session as _;
use holdfast::core::sites::audit_copies::{SCOPE as _, page as _};
use holdfast::core::sites::commands::Replace as _;
use holdfast::core::sites::eviction::{due_ms as _, outside_zone as _, reported as _, unfinished as _};
use holdfast::core::sites::evidence::version as _;
use holdfast::core::sites::expiry::has_all_settings as _;
use holdfast::core::sites::files::{as_awaited as _, is_only_from as _, message_with as _, origins as _};
use holdfast::core::sites::journal::newest_message_ms as _;
use holdfast::core::sites::local::{Function as _, Inventory as _};
use holdfast::core::sites::paths::LinkGraph as _;
use holdfast::core::sites::profile::outdated_sites as _;
use holdfast::core::sites::restored::{awaited_sites as _, is_catching_up as _, is_suspended as _, unheard_sites as _};
use holdfast::core::sites::retention::{SiteReport as _, report as _};
use holdfast::core::sites::safe::{
    FileReport as _, SafePosition as _, awaited_files as _, gone as _, position as _, unconfirmed_since_ms as _,
};
use holdfast::core::sites::takeover::{heir as _, is_responsible_in as _, replacement as _};
use holdfast::core::sites::upgrade::is_due as _;
use holdfast::core::sites::zones::{common as _, conversations_elsewhere as _};
use holdfast::core::voice_calls::commands::{Action as _, EndCall as _, MoveCall as _, VoiceCallCommand as _};
use holdfast::core::voice_calls::row::{CallSettings as _, LiveCall as _};
use holdfast::core::voice_calls::{
    CallRecord as _, OngoingCall as _, VoiceCall as _, admit as _, require_enabled as _, settings as _,
    start_command as _,
};
use holdfast::media::derived::FileText as _;
use holdfast::node::{forget_watermark as _, set_state_aside as _};
use holdfast::oplog::{Ancestry as _, Lineage as _};
use holdfast::ops::durable_file::write_private_with as _;
use holdfast::ops::metrics::{SITE_AT_RISK_SECONDS as _, STATE_ROWS_READ_TOTAL as _};
use holdfast::ops::startup::{FILE as _, Progress as _, Step as _, current as _, finish as _, read as _, report as _};
use holdfast::projection::rows_read as _;
use holdfast::projection::snapshot::remove_below as _;
use holdfast::replication::invite::ListedInvite as _;
use holdfast::replication::{
    AddressBook as _, Diagnosis as _, InvitedRole as _, NodeInvitation as _, NodeInvitationList as _, PairRuntime as _,
    PolicyDifference as _, Rebase as _, TargetAccess as _, adopt_policy as _, announce_start as _,
    assign_addresses as _, number_list as _, peer_addresses as _, restore_policy as _,
};
