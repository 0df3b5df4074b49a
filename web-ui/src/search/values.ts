// What may stand behind a filter: the values that are offered while one types, and how a chosen one is called on its chip.
import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { useCallback, useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { User } from "../api/types";
import { useTitles } from "../chat/names";
import { useLive } from "../store/live";
import { directPeer } from "../store/state";
import { search } from "./calls";
import { agoLabel, dayLabel, daysAgo, dayText } from "./days";
import { type Filter, type Key, plain } from "./language";
import { isCalled, useNames } from "./names";
import { useScope } from "./scope";

export interface Value {
  kind: "value";
  id: string;
  filter: Filter;
  label: string;
  hint?: string;
  user?: User;
}

export const KINDS = { has: ["file", "picture", "link"], is: ["mentioned", "saved"] } as const;
const DAYS_AGO = [0, 1, 7, 30] as const;
const VALUES_MAX = 8;
const PAUSE_MS = 200;

export const isDay = (key: Key): boolean => key === "after" || key === "before" || key === "on";

/** How a filter is called on its chip, and the value alone. */
export function useLabels(): { value: (filter: Filter) => string; whole: (filter: Filter) => string } {
  const { t } = useTranslation();
  const users = useLive((state) => state.users);
  const channels = useLive((state) => state.channels);
  const value = useCallback(
    ({ key, value }: Filter): string => {
      if (isDay(key)) return dayLabel(value);
      const kind = [...KINDS.has, ...KINDS.is].find((kind) => kind === value);
      if ((key === "has" || key === "is") && kind) return t(`search.kind_${kind}`);
      if (key === "from" && value === "me") return t("search.me");
      if (key === "in" && Object.values(channels).some((entry) => entry.channel.name === value)) return value;
      return Object.values(users).find((user) => user.username === value)?.display_name || value;
    },
    [t, users, channels],
  );
  const whole = useCallback(
    (filter: Filter) =>
      filter.key === "is" ? value(filter) : t(`search.chip_${filter.key}`, { value: value(filter) }),
    [t, value],
  );
  return { value, whole };
}

/** The values that fit to what was typed of a filter. */
export function useValues(draft: Filter | null): Value[] {
  const { t } = useTranslation();
  const titles = useTitles();
  const me = useLive((state) => state.me);
  const users = useLive((state) => state.users);
  const { unjoined } = useScope();
  const isName = draft?.key === "from" || draft?.key === "in";
  const text = isName ? draft.value.trim() : "";
  const [paused] = useDebouncedValue(text, PAUSE_MS);
  const answer = useQuery({
    queryKey: ["search-names", paused],
    queryFn: () => search(paused, { limit: 1 }),
    enabled: paused !== "",
  });
  const current = paused === text ? answer.data : undefined;
  const names = useNames(text, current);
  return useMemo(() => {
    if (!draft) return [];
    const { key } = draft;
    const wanted = plain(draft.value.trim());
    const make = (value: string, label: string, more: Partial<Value> = {}): Value => ({
      kind: "value",
      id: `${key} ${value}`,
      filter: { key, value },
      label,
      ...more,
    });
    if (key === "has" || key === "is") {
      return KINDS[key]
        .map((kind) => make(kind, t(`search.kind_${kind}`)))
        .filter(({ label, filter }) => plain(label).includes(wanted) || filter.value.startsWith(wanted));
    }
    if (isDay(key)) {
      if (wanted !== "") return [make(draft.value.trim(), dayLabel(draft.value.trim()))];
      const now = new Date();
      const ago = DAYS_AGO.filter((days) => !(key === "after" && days === 0));
      return ago.map((days) => {
        const day = daysAgo(days, now);
        return make(day, agoLabel(days), { hint: dayLabel(day) });
      });
    }
    const person = (user: User) =>
      // A webhook has no user name.
      make(user.username || user.display_name, user.display_name || user.username, { hint: user.username, user });
    if (key === "from") {
      const own = ["me", plain(t("search.me"))].some((name) => name.startsWith(wanted))
        ? [make("me", t("search.me"), { user: me })]
        : [];
      const direct = names.flatMap((name) =>
        name.kind === "person"
          ? [name.user]
          : name.kind === "entry" && name.entry.channel.kind === "direct"
            ? [users[directPeer(name.entry, me.id)]]
            : [],
      );
      // Also of those who have left there are messages.
      const told = current?.people ?? [];
      const known = Object.values(users).filter((user) => isCalled(user, wanted));
      const people = [...direct, ...known, ...told].filter(
        (user): user is User => user !== undefined && user.id !== me.id,
      );
      const unique = new Map(people.map((user) => [user.id, user]));
      return [...own, ...[...unique.values()].map(person)].slice(0, VALUES_MAX);
    }
    return names
      .flatMap((name) => {
        if (name.kind === "channel" && unjoined) {
          return [make(name.channel.name, name.channel.name, { hint: t("search.not_joined") })];
        }
        if (name.kind !== "entry") return [];
        if (name.entry.channel.kind !== "direct") return [make(name.entry.channel.name, titles(name.entry))];
        const peer = users[directPeer(name.entry, me.id)];
        return peer ? [{ ...person(peer), label: titles(name.entry) }] : [];
      })
      .slice(0, VALUES_MAX);
  }, [draft, names, current, users, me, titles, t, unjoined]);
}

/** The day that was chosen in a calendar; nothing while its year is still being typed. */
export function chosenDay(value: string): string | null {
  const date = new Date(`${value}T00:00`);
  return date.getFullYear() >= 2000 ? dayText(date) : null;
}
