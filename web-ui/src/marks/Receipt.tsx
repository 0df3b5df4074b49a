// A message that everybody is asked to confirm: a button for those who are asked, and for all who has and who has not.
import { Button, Modal } from "@mantine/core";
import { keepPreviousData, useInfiniteQuery, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { excerpt } from "../chat/excerpt";
import { useNames } from "../chat/names";
import { fullDate, shortDate } from "../i18n/format";
import { useSubmit } from "../login/fields";
import { useLive, useStore } from "../store/live";
import { channelOf } from "../store/place";
import { Avatar } from "../ui/Avatar";
import { saveCsv } from "../ui/csv";
import { ErrorNote } from "../ui/feedback";
import { Icon as Common } from "../ui/icons";
import { More } from "../ui/More";
import * as calls from "./calls";

/** People whom one message can call by name. */
const CALLED_MAX = 50;
/** People whom one reminder can mention as a group. */
const REMINDED_MAX = 1_000;

export function Receipt({ message }: { message: Message }) {
  const { t } = useTranslation();
  const own = useLive((state) => state.me.id === message.sender_id);
  // The total changes with the members, not with their confirmations.
  const memberEpoch = useLive((state) => state.memberEpoch[channelOf(message)] ?? 0);
  const status = useQuery({
    queryKey: ["receipt", message.id, memberEpoch],
    queryFn: () => calls.receiptStatus(message),
    placeholderData: keepPreviousData,
  });
  const total = status.data?.total;
  const asked = status.data?.asked ?? (status.isError && !own);
  const [asking, setAsking] = useState(false);
  const { busy, error, submit } = useSubmit(async () => {
    await calls.confirm(message);
  });
  const { confirmed = 0, mine = false } = message.receipt ?? {};
  return (
    <div className="mk-receipt">
      {mine || !asked ? null : (
        <Button
          size="compact-sm"
          loading={busy}
          onClick={() => submit()}
          leftSection={<Common name="check" size={15} />}
        >
          {t("marks.confirm")}
        </Button>
      )}
      <button
        type="button"
        className="mk-told"
        onClick={() => {
          setAsking(true);
          void status.refetch();
        }}
      >
        {mine ? t("marks.confirmed_too") : null}{" "}
        {total == null
          ? t("marks.confirmed_count", { count: confirmed })
          : t("marks.confirmed", { count: confirmed, all: Math.max(total, confirmed) })}
      </button>
      <ErrorNote error={error} />
      {asking ? (
        <Modal
          opened
          onClose={() => setAsking(false)}
          title={t("marks.receipts")}
          closeButtonProps={{ "aria-label": t("common.close") }}
        >
          <People message={message} own={own} onDone={() => setAsking(false)} />
        </Modal>
      ) : null}
    </div>
  );
}

function People({ message, own, onDone }: { message: Message; own: boolean; onDone: () => void }) {
  const { t } = useTranslation();
  const store = useStore();
  const names = useNames();
  const found = useInfiniteQuery({
    queryKey: ["receipts", message.id, message.receipt?.confirmed],
    queryFn: ({ pageParam }) => calls.receipts(message, pageParam),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (last) => last.next_cursor ?? undefined,
  });
  const people = found.data?.pages.flatMap((page) => page.items) ?? [];
  const missing = people.filter((one) => one.confirmed_ms == null);
  /** The rest of the list, which may be long. */
  const everybody = async () => {
    const all = [...people];
    for (let next = found.data?.pages.at(-1)?.next_cursor; next; ) {
      const page = await calls.receipts(message, next);
      all.push(...page.items);
      next = page.next_cursor ?? null;
    }
    return all;
  };
  const remind = useSubmit(async () => {
    const ids = (await everybody()).filter((one) => one.confirmed_ms == null).map((one) => one.user_id);
    const usernames = ids.flatMap((id) => store.get().users[id]?.username ?? []);
    const text = (names: string[]) => `${names.map((name) => `@${name}`).join(" ")} ${t("marks.reminder")}`;
    // Not `send`: files and a quote that wait in the message box belong to another message.
    if (ids.length > 0 && ids.length <= CALLED_MAX && usernames.length === ids.length)
      store.sendQuoting(message, text(usernames));
    else {
      const name = t("marks.unconfirmed");
      while (ids.length > 0)
        store.sendQuoting(message, text([name]), { remind: { name, user_ids: ids.splice(0, REMINDED_MAX) } });
    }
    onDone();
  });
  const save = useSubmit(async () => {
    const all = await everybody();
    await store.people.fetch(all.map((one) => one.user_id));
    const { users } = store.get();
    const rows = all.map(({ user_id, confirmed_ms }) => [
      users[user_id]?.display_name || users[user_id]?.username || user_id,
      users[user_id]?.username ?? "",
      confirmed_ms == null ? "" : fullDate(confirmed_ms),
    ]);
    saveCsv("receipts.csv", [[t("marks.csv_name"), t("marks.csv_username"), t("marks.csv_time")], ...rows]);
  });
  return (
    <>
      <p className="hf-dim" dir="auto">
        {excerpt(message.body)}
      </p>
      <ul className="mk-people">
        {[...missing, ...people.filter((one) => one.confirmed_ms != null)].map((one) => (
          <li key={one.user_id}>
            <Avatar id={one.user_id} name={names(one.user_id)} size={28} />
            <span dir="auto">{names(one.user_id)}</span>
            <small className="mk-when">
              {one.confirmed_ms == null ? t("marks.not_yet") : shortDate(one.confirmed_ms)}
            </small>
          </li>
        ))}
      </ul>
      <More found={found} />
      <ErrorNote error={remind.error ?? save.error} />
      <div className="mk-buttons">
        <Button variant="default" loading={save.busy} onClick={() => save.submit()}>
          {t("marks.export")}
        </Button>
        {own && (missing.length > 0 || found.hasNextPage) ? (
          <Button loading={remind.busy} onClick={() => remind.submit()}>
            {t("marks.remind")}
          </Button>
        ) : null}
      </div>
    </>
  );
}
