// The admin's choices since the last preview.
import type { AccountMatch, ChannelMatch, Decision, ImportJob, ImportOptions, ImportReport } from "./calls";

export interface Draft {
  zone: string | null;
  source: string;
  latest: boolean;
  complete: boolean;
  /** null: as in the last run. */
  public_teams: string[] | null;
  /** By person: the username of an existing account, or "" for a new one. */
  accounts: ReadonlyMap<string, string>;
  channels: ReadonlyMap<string, boolean>;
}

export interface DraftProps {
  draft: Draft;
  onChange: (draft: Draft) => void;
}

export const toDraft = ({
  zone = null,
  source = "",
  latest = false,
  complete = false,
  public_teams = null,
  accounts = {},
  channels = {},
}: ImportOptions): Draft => ({
  zone,
  source,
  latest,
  complete,
  public_teams,
  accounts: new Map(Object.entries(accounts)),
  channels: new Map(Object.entries(channels)),
});

export const toOptions = (draft: Draft): ImportOptions => ({
  ...draft,
  accounts: Object.fromEntries(draft.accounts),
  channels: Object.fromEntries(draft.channels),
});

export function decisionOf(draft: Draft, match: AccountMatch | ChannelMatch): Decision {
  const choice = "person" in match ? draft.accounts.get(match.person) : draft.channels.get(match.channel);
  if (choice === undefined) return match.decision;
  return choice ? "confirmed" : "rejected";
}

export function decideAccounts(draft: Draft, matches: readonly AccountMatch[], isConfirmed: boolean): Draft {
  const choices = matches.map((match) => [match.person, isConfirmed ? match.account_username : ""] as const);
  return { ...draft, accounts: new Map([...draft.accounts, ...choices]) };
}

const matchesOf = (report: ImportReport) => [...report.account_matches, ...report.channel_matches];

/** The listed matches that still need a decision. */
export const countUndecided = (draft: Draft, report: ImportReport): number =>
  matchesOf(report).filter((match) => decisionOf(draft, match) === "undecided").length;

/** Whether the preview shows what an import would do now. It assumes that undecided matches are confirmed, and may not list all. */
export function isPreviewCurrent(draft: Draft, { options, report }: Pick<ImportJob, "options" | "report">): boolean {
  const before = toDraft(options);
  const plain = ({ accounts, channels, ...rest }: Draft) => JSON.stringify(rest);
  if (!report || plain(draft) !== plain(before)) return false;
  if (countUndecided(before, report) < report.undecided) return false;
  return matchesOf(report).every(
    (match) => (decisionOf(draft, match) === "rejected") === (match.decision === "rejected"),
  );
}
