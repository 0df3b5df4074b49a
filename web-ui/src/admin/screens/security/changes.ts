// Two records compared field by field. A list of things with names is compared thing by thing, so that one changed backup
// target does not show all of them.
/** The record before and after an act, as the audit log has them. */
interface Sides {
  before?: unknown;
  after?: unknown;
}

export interface Change {
  /** From the outermost name to the field: `["targets", "nas", "enabled"]`. */
  path: string[];
  before: unknown;
  after: unknown;
}

/** Fields that change with every act or repeat what stands beside it. */
const TECHNICAL = new Set([
  "id",
  "version",
  "current",
  "last_seq",
  "last_ms",
  "member_count",
  "not_after_unix_seconds",
]);

type Leaves = Map<string, { path: string[]; value: unknown }>;

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** By what the things of a list are told apart. */
const nameOf = (thing: unknown): string | undefined => {
  const name = isRecord(thing) ? (thing.name ?? thing.number ?? thing.username ?? thing.group) : undefined;
  return name === undefined ? undefined : String(name);
};

function leaves(value: unknown, path: string[], found: Leaves): Leaves {
  if (isRecord(value)) {
    for (const [name, inner] of Object.entries(value)) leaves(inner, [...path, name], found);
  } else if (Array.isArray(value) && value.length > 0 && value.every((thing) => nameOf(thing) !== undefined)) {
    for (const thing of value) leaves(thing, [...path, nameOf(thing) as string], found);
  } else {
    found.set(JSON.stringify(path), { path, value });
  }
  return found;
}

const isEmpty = (value: unknown) =>
  value === null || value === undefined || value === "" || (Array.isArray(value) && value.length === 0);

/** What an act changed; of a record that was made or ended, all that it held. */
export function changesOf({ before, after }: Sides, { all = false } = {}): Change[] {
  const [was, is] = [leaves(before ?? {}, [], new Map()), leaves(after ?? {}, [], new Map())];
  return [...new Set([...is.keys(), ...was.keys()])]
    .map((key) => ({
      path: (is.get(key) ?? was.get(key))?.path ?? [],
      before: was.get(key)?.value,
      after: is.get(key)?.value,
    }))
    .filter((change) => {
      if (all) return true;
      const same = JSON.stringify(change.before) === JSON.stringify(change.after);
      return !same && !TECHNICAL.has(change.path.at(-1) ?? "") && !(isEmpty(change.before) && isEmpty(change.after));
    });
}

/** The names of the outermost fields that an act changed. */
export const changedFields = (act: Sides): string[] => [
  ...new Set(changesOf(act).map((change) => change.path[0] ?? "")),
];
