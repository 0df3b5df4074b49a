// The cases of the desks that this user staffs.
import { Button } from "@mantine/core";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { Avatar } from "../../chat/Avatar";
import { excerpt } from "../../chat/excerpt";
import { lately } from "../../i18n/format";
import { useSubmit } from "../../login/fields";
import { useLive } from "../../store/live";
import { ErrorNote, Loading } from "../../ui/feedback";
import { actOnCase, assignCase, type Case } from "../calls";
import { refreshOverview } from "../load";
import { overview } from "../overview";
import { TextButton } from "../parts";
import { ClosedCases } from "./ClosedCases";
import { useQueue } from "./cases";
import { Reassign } from "./Reassign";
import { useShowCase } from "./show-case";

export function Queue() {
  const { t } = useTranslation();
  const desks = overview.use()?.desks.filter((desk) => desk.is_staff);
  useEffect(() => void refreshOverview(), []);
  if (!desks) return <Loading />;
  if (desks.length === 0) return <p className="hf-empty">{t("helpdesk.not_staff")}</p>;
  return (
    <div className="hf-stack">
      {desks.map(({ id, display_name }) => (
        <DeskQueue key={id} id={id} name={display_name} />
      ))}
    </div>
  );
}

function DeskQueue({ id, name }: { id: string; name: string }) {
  const { t } = useTranslation();
  const { data, error, isPending, refetch } = useQueue(id);
  const [showsClosed, setShowsClosed] = useState(false);
  const cases = ["waiting", "assigned"].flatMap((state) => data?.items.filter((item) => item.state === state) ?? []);
  return (
    <section>
      <h3 className="ch-section">{name}</h3>
      <ErrorNote error={error} onRetry={() => void refetch()} />
      {isPending ? <Loading /> : null}
      {data && cases.length === 0 ? <p className="hf-empty">{t("helpdesk.queue_empty")}</p> : null}
      <ul className="as-queue">
        {cases.map((item) => (
          <Row key={item.channel_id} deskCase={item} />
        ))}
      </ul>
      <TextButton aria-expanded={showsClosed} onClick={() => setShowsClosed(!showsClosed)}>
        {t("helpdesk.closed_cases")}
      </TextButton>
      {showsClosed ? <ClosedCases deskId={id} /> : null}
    </section>
  );
}

function Row({ deskCase }: { deskCase: Case }) {
  const { t } = useTranslation();
  const showCase = useShowCase();
  const { channel_id, visitor_id, visitor_name, assignee_id, assignee_name, since_ms, preview } = deskCase;
  const meId = useLive((state) => state.me.id);
  const isWaiting = deskCase.state === "waiting";
  const mayTake = isWaiting && visitor_id !== meId;
  const { busy, error, submit } = useSubmit(async () =>
    showCase(mayTake ? await actOnCase(channel_id, "take") : deskCase),
  );
  const time = lately(since_ms, Date.now());
  return (
    <li>
      <div className="hf-pick-row">
        <Avatar id={visitor_id} name={visitor_name} size={32} />
        <span className="hf-pick-text" id={`case-${channel_id}`}>
          <strong dir="auto">{visitor_name}</strong>
          {preview ? <span dir="auto">{excerpt(preview)}</span> : null}
          <small>
            {isWaiting
              ? t("helpdesk.waiting_since", { time })
              : t("helpdesk.assigned_since", { name: assignee_name, time })}
          </small>
        </span>
        {isWaiting || assignee_id === meId ? (
          <Button
            variant={mayTake ? "filled" : "default"}
            aria-describedby={`case-${channel_id}`}
            loading={busy}
            onClick={submit}
          >
            {t(mayTake ? "helpdesk.take" : "helpdesk.open")}
          </Button>
        ) : null}
      </div>
      <ErrorNote error={error} />
      <RowActions
        key={assignee_id}
        deskCase={deskCase}
        mayTakeOver={!isWaiting && ![assignee_id, visitor_id].includes(meId)}
      />
    </li>
  );
}

type RowAction = "take_over" | "reassign" | "close";

/** Each action opens its form below the row. */
function RowActions({ deskCase, mayTakeOver }: { deskCase: Case; mayTakeOver: boolean }) {
  const { t } = useTranslation();
  const showCase = useShowCase();
  const meId = useLive((state) => state.me.id);
  const { channel_id, visitor_name, assignee_name } = deskCase;
  const [open, setOpen] = useState<RowAction>();
  const { busy, error, submit } = useSubmit(async () => {
    if (open === "close") await actOnCase(channel_id, "close");
    else await showCase(await assignCase(channel_id, meId));
  });
  const actions: RowAction[] = mayTakeOver ? ["take_over", "reassign", "close"] : ["reassign", "close"];
  return (
    <div className="as-queue-actions">
      {actions.map((action) => (
        <TextButton
          key={action}
          aria-describedby={`case-${channel_id}`}
          aria-expanded={open === action}
          onClick={() => setOpen(open === action ? undefined : action)}
        >
          {t(`helpdesk.${action}`)}
        </TextButton>
      ))}
      {open === "reassign" ? <Reassign deskCase={deskCase} onDone={() => setOpen(undefined)} /> : null}
      {open === "take_over" || open === "close" ? (
        <form className="as-case-form" onSubmit={submit}>
          <span role="status">
            {t(`helpdesk.${open}_hint`, { name: open === "close" ? visitor_name : assignee_name })}
          </span>
          <Button type="submit" loading={busy}>
            {t("helpdesk.confirm")}
          </Button>
          <ErrorNote error={error} />
        </form>
      ) : null}
    </div>
  );
}
