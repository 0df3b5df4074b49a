// Who has confirmed a message and who has not, by name and department.
import "./confirmations.css";
import { Button, Tabs, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { Avatar } from "../chat/Avatar";
import { excerpt } from "../chat/excerpt";
import { useNames } from "../chat/names";
import { currentLocale } from "../i18n";
import { number, shortDate } from "../i18n/format";
import { useSubmit } from "../login/fields";
import { plain } from "../search/language";
import { fetchDepartments, withParents } from "../staff/departments-of";
import { useLive, useStore } from "../store/live";
import { ErrorNote, Loading } from "../ui/feedback";
import {
  type Confirmation,
  exportConfirmations,
  fetchConfirmations,
  isMissing,
  remindMissing,
} from "./confirmation-list";

/** Rows that are drawn at first, and with each "Show more". */
const PAGE_ROWS = 100;
/** While confirmations arrive, the list is fetched at most this often. */
const REFRESH_MS = 3_000;

interface ListProps {
  people: readonly Confirmation[];
  departments: ReadonlyMap<string, string> | undefined;
}

export function Confirmations({ message, own, onDone }: { message: Message; own: boolean; onDone: () => void }) {
  const { t } = useTranslation();
  const store = useStore();
  const confirmed = message.receipt?.confirmed;
  const list = useQuery({
    queryKey: ["receipts", message.id],
    queryFn: async () => ({ confirmed, people: await fetchConfirmations(store, message) }),
    refetchInterval: ({ state }) => state.data?.confirmed !== confirmed && REFRESH_MS,
    gcTime: 0,
  });
  const people = list.data?.people;
  const departments = useQuery({
    queryKey: ["receipt-departments", message.id],
    queryFn: () => fetchDepartments(people?.map((one) => one.user_id) ?? []),
    enabled: people !== undefined,
  });
  const remind = useSubmit(() => remindMissing(store, message, t).then(onDone));
  const save = useSubmit(() => exportConfirmations(store, message, t));
  const missing = people?.filter(isMissing).length ?? 0;
  return (
    <div className="mk-confirmations">
      <p className="hf-dim" dir="auto">
        {excerpt(message.body)}
      </p>
      {people ? <Filtered people={people} departments={departments.data} /> : list.error ? null : <Loading />}
      <ErrorNote
        error={list.error ?? departments.error}
        onRetry={() => void (list.error ? list : departments).refetch()}
      />
      <ErrorNote error={remind.error ?? save.error} />
      <div className="mk-buttons">
        {own && missing > 0 ? (
          <small className="hf-dim">{t("marks.remind_hint", { total: number(missing) })}</small>
        ) : null}
        <Button variant="default" loading={save.busy} onClick={() => save.submit()}>
          {t("marks.export")}
        </Button>
        {own && missing > 0 ? (
          <Button loading={remind.busy} onClick={() => remind.submit()}>
            {t("marks.remind")}
          </Button>
        ) : null}
      </div>
    </div>
  );
}

function Filtered({ people, departments }: ListProps) {
  const { t } = useTranslation();
  const users = useLive((state) => state.users);
  const [tab, setTab] = useState(people.some(isMissing) ? "missing" : "confirmed");
  const [text, setText] = useState("");
  const [department, setDepartment] = useState("");
  const paths = [...new Set([...new Set(departments?.values())].flatMap(withParents))].sort(
    new Intl.Collator(currentLocale()).compare,
  );
  const wanted = plain(text.trim());
  const matching = people.filter(({ user_id: id }) => {
    const path = departments?.get(id);
    if (department && !withParents(path).includes(department)) return false;
    return !wanted || plain([users[id]?.display_name, users[id]?.username, path].join(" ")).includes(wanted);
  });
  const [missing, confirmed] = [matching.filter(isMissing), matching.filter((one) => !isMissing(one))];
  return (
    <>
      <div className="mk-filters">
        <TextInput
          type="search"
          aria-label={t("marks.find")}
          placeholder={t("marks.find")}
          value={text}
          onChange={(event) => setText(event.currentTarget.value)}
        />
        {paths.length > 0 ? (
          <select
            className="hf-native"
            aria-label={t("marks.department")}
            value={department}
            onChange={(event) => setDepartment(event.currentTarget.value)}
          >
            <option value="">{t("marks.all_departments")}</option>
            {paths.map((path) => (
              <option key={path} value={path}>
                {path}
              </option>
            ))}
          </select>
        ) : null}
      </div>
      <Tabs value={tab} onChange={(next) => next && setTab(next)}>
        <Tabs.List grow>
          <Tabs.Tab value="missing">{t("marks.tab_missing", { total: number(missing.length) })}</Tabs.Tab>
          <Tabs.Tab value="confirmed">{t("marks.tab_confirmed", { total: number(confirmed.length) })}</Tabs.Tab>
        </Tabs.List>
        <Tabs.Panel key={`${tab} ${department} ${wanted}`} value={tab} tabIndex={0}>
          <Rows people={tab === "missing" ? missing : confirmed} departments={departments} />
        </Tabs.Panel>
      </Tabs>
    </>
  );
}

function Rows({ people, departments }: ListProps) {
  const { t } = useTranslation();
  const names = useNames();
  const [rows, setRows] = useState(PAGE_ROWS);
  if (people.length === 0) return <p className="hf-empty">{t("marks.nobody")}</p>;
  return (
    <>
      <ul className="mk-people">
        {people.slice(0, rows).map(({ user_id: id, confirmed_ms }) => (
          <li key={id}>
            <Avatar id={id} name={names(id)} size={28} />
            <span className="hf-pick-text">
              <span dir="auto">{names(id)}</span>
              <small dir="auto">{departments?.get(id)}</small>
            </span>
            <small className="mk-when">{confirmed_ms == null ? t("marks.not_yet") : shortDate(confirmed_ms)}</small>
          </li>
        ))}
      </ul>
      {people.length > rows ? (
        <Button variant="subtle" onClick={() => setRows(rows + PAGE_ROWS)}>
          {t("common.more")}
        </Button>
      ) : null}
    </>
  );
}
