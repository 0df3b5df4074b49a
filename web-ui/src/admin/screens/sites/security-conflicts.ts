// Conflicts of security settings, in which the stricter value applies until an admin chooses.
import type { Conflict } from "./calls";

const SETTINGS = ["sign_in", "separation", "duty"] as const;

/** The security setting that a conflict is about, if any. */
export const securitySetting = ({ field, about }: Conflict) =>
  SETTINGS.find((name) => field === "setting" && about.at(-1) === `groups/${name}`);

/**
 * Whether a choice is the server's merge of the others, and so no site's version. The server appends it with no author and the time of
 * the newest version.
 */
export function isMergedChoice(conflict: Conflict, index: number): boolean {
  const [versions, last] = [conflict.choices.slice(0, -1), conflict.choices.at(-1)];
  if (securitySetting(conflict) !== "sign_in" || index !== versions.length || versions.length < 2 || !last)
    return false;
  return last.in_effect && !last.user && last.at_ms === Math.max(...versions.map(({ at_ms }) => at_ms));
}

/** The choices of a conflict. Sign-in rules that are the same in all of them are left out. */
export function differingChoices(conflict: Conflict): Conflict["choices"] {
  const { choices } = conflict;
  if (securitySetting(conflict) !== "sign_in" || choices.length < 2) return choices;
  const all = choices.map(({ value }) => (value ?? {}) as Record<string, unknown>);
  const differs = ([rule]: [string, unknown]) => new Set(all.map((rules) => JSON.stringify(rules[rule]))).size > 1;
  return choices.map((choice, index) => ({
    ...choice,
    value: Object.fromEntries(Object.entries(all[index] ?? {}).filter(differs)),
  }));
}
