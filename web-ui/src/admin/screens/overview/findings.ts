// Where each thing that can be wrong is put right. Its words are the texts `overview.finding.CODE`; a code that is not here
// is shown with the server's own words and leads to the doctor.
import type { Params } from "../../address";
import type { PageName } from "../../places";

/** What a button says and where it leads. */
export const ACTS = {
  back_up: ["backups", { do: "backup" }],
  add_target: ["backups", { do: "target" }],
  backups: ["backups", {}],
  add_standby: ["pair", { do: "standby" }],
  pair: ["pair", {}],
  cluster: ["pair", {}],
  sites: ["sites", {}],
  site_conflicts: ["sites", { tab: "conflicts" }],
  feed: ["feed", {}],
  assistants: ["assistants", { tab: "assistants" }],
  certificate: ["security", { do: "certificate" }],
  security: ["security", {}],
  people: ["people", {}],
  directories: ["directories", {}],
  integrations: ["integrations", {}],
  mail: ["phones", { tab: "mail" }],
  phones: ["phones", {}],
  files: ["files", {}],
  syslog: ["audit", { tab: "syslog" }],
  jobs: ["jobs", {}],
  support: ["support", {}],
} as const satisfies Record<string, readonly [PageName, Params]>;
export type ActName = keyof typeof ACTS;

export const FINDINGS: Record<string, ActName> = {
  // Nothing can be written, or something may be lost.
  disk_full: "files",
  disk_hangs: "support",
  records_lost: "backups",
  no_active: "pair",
  not_taken_over: "pair",
  isolated: "pair",
  state_differs: "pair",
  removed_from_pair: "pair",
  pair_made_anew: "pair",
  cluster_read_only: "cluster",
  cluster_refused: "cluster",
  cluster_split: "cluster",
  cluster_files_lost: "files",
  site_cloned: "sites",
  sites_differ: "sites",
  no_owner: "support",
  site_paused: "sites",
  log_damaged: "back_up",
  files_missing: "files",
  certificate_expired: "certificate",
  ca_certificate_expired: "security",
  // Somebody should do something soon.
  exposed: "pair",
  standby_silent: "pair",
  no_automatic_failover: "pair",
  witness_silent: "pair",
  cluster_node_down: "cluster",
  cluster_node_disk: "cluster",
  cluster_node_damaged: "cluster",
  cluster_node_rolled_back: "cluster",
  cluster_node_behind: "cluster",
  cluster_too_small: "cluster",
  cluster_zone_majority: "cluster",
  cluster_link_down: "cluster",
  policy_differs: "pair",
  policy_left_behind: "pair",
  site_unreachable: "sites",
  site_behind: "sites",
  site_gap: "sites",
  site_too_new: "sites",
  site_refused: "sites",
  site_clock: "sites",
  site_conflicts: "site_conflicts",
  site_lost: "sites",
  feed_behind: "feed",
  cluster_node_drained: "cluster",
  disk_filling: "support",
  restore_bot_tokens: "integrations",
  restore_certificate: "certificate",
  restore_standby: "add_standby",
  restore_phones: "phones",
  backup_files_missing: "files",
  backup_damaged: "back_up",
  backup_failing: "backups",
  backup_too_old: "back_up",
  target_unreachable: "backups",
  backup_small: "backups",
  drill_too_old: "backups",
  backup_key_missing: "backups",
  backup_schedule_unreadable: "backups",
  log_trimmed: "backups",
  drill_key_missing: "backups",
  backup_alarm: "backups",
  certificate_ends: "certificate",
  ca_certificate_ends: "security",
  certificate_other_host: "certificate",
  pair_certificate_ends: "pair",
  clock_differs: "support",
  conflicts_open: "pair",
  files_not_scanned: "support",
  virus_found: "support",
  names_double: "people",
  webhooks_failing: "integrations",
  directory_failing: "directories",
  directory_account_refused: "directories",
  directory_held: "directories",
  directory_standby: "directories",
  directory_people: "directories",
  directory_status_hidden: "directories",
  mail_failing: "mail",
  mail_refused: "mail",
  integrations_paused: "integrations",
  knowledge_paused: "assistants",
  syslog_failing: "syslog",
  no_backups: "add_target",
  backups_paused: "backups",
  backup_pending: "back_up",
  backups_on_data_disk: "add_target",
  // Good to know.
  switching_over: "pair",
  catching_up: "pair",
  copying_files: "pair",
  cluster_syncing: "cluster",
  cluster_changing: "cluster",
  restoring: "jobs",
  proposing_again: "pair",
  no_standby: "add_standby",
  records_set_aside: "pair",
  state_rebuilt: "support",
  write_cut_off: "support",
  site_catching_up: "sites",
  site_restored: "sites",
};

/** What is under way and ends by itself: while it is, it is what the state speaks of. */
export const UNDER_WAY = new Set([
  "switching_over",
  "catching_up",
  "copying_files",
  "cluster_syncing",
  "site_catching_up",
  "restoring",
  "proposing_again",
]);

/** The names of these findings are too long for a title, and are listed below it. */
export const LISTED = new Set(["policy_differs", "policy_left_behind"]);

/** A title has room for so many names. */
const NAMES_MAX = 3;

/** The names in a finding's title. Missing files are described in English there, so they are left to the Files page. */
export function titleNames({ code, names }: { code: string; names: readonly string[] }, separator: string): string {
  if (code === "files_missing" || LISTED.has(code)) return "";
  return names.slice(0, NAMES_MAX).join(separator) + (names.length > NAMES_MAX ? "…" : "");
}
