// A reported message with what is known of it, and what may follow.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Avatar } from "../chat/Avatar";
import { useNames } from "../chat/names";
import { useGo } from "../chat/router";
import { shortDate } from "../i18n/format";
import { useSubmit } from "../login/fields";
import { useLive } from "../store/live";
import { ErrorNote } from "../ui/feedback";
import { decide, type Report } from "./calls";
import { KEPT_OUT } from "./durations";
import { Length } from "./Length";

export function Reported({ report, onDecided }: { report: Report; onDecided: () => void }) {
  const { t } = useTranslation();
  const names = useNames();
  const name = names(report.sender_id);
  const { message, decision } = report;
  const files = message?.files?.map((file) => file.name) ?? [];
  const changed = message != null && message.body !== report.body;
  return (
    <li className="mo-report">
      <div className="mo-head">
        <Avatar id={report.sender_id} name={name} size={32} />
        <span className="hf-pick-text">
          <span>{name}</span>
          <small>
            {report.channel_name || t("moderation.among")} · {shortDate(message?.created_ms ?? report.created_ms)}
          </small>
        </span>
        <Place report={report} />
      </div>
      {report.body ? (
        <blockquote dir="auto">{report.body}</blockquote>
      ) : decision ? null : files.length > 0 ? (
        <blockquote>{files.join(", ")}</blockquote>
      ) : null}
      {decision ? null : message == null ? (
        <p className="hf-dim">{t("moderation.gone")}</p>
      ) : changed ? (
        <>
          <p className="hf-dim">{t("moderation.now")}</p>
          <blockquote dir="auto">{message.body}</blockquote>
        </>
      ) : null}
      <p>
        <strong>{t(`moderation.reasons.${report.reason}`)}</strong>
        {report.text ? <span dir="auto"> {report.text}</span> : null}
        <small className="hf-dim mo-by">{t("moderation.by", { name: names(report.reporter_id) })}</small>
      </p>
      {decision ? (
        <p className="hf-dim">
          {t("moderation.decided_by", { name: names(decision.user_id), time: shortDate(decision.at_ms) })}{" "}
          {t(decision.deleted ? "moderation.was_deleted" : "moderation.was_kept")}{" "}
          {decision.suspended_until_ms
            ? t("moderation.was_suspended", { name, time: shortDate(decision.suspended_until_ms) })
            : null}
        </p>
      ) : (
        <Decide report={report} name={name} there={message != null} onDecided={onDecided} />
      )}
    </li>
  );
}

/** Leads to the message, for those who are in its conversation. */
function Place({ report: { channel_id, place_id, seq, root } }: { report: Report }) {
  const { t } = useTranslation();
  const go = useGo();
  const inside = useLive((state) => state.channels[channel_id] !== undefined);
  if (!inside) return null;
  return (
    <Button size="compact-sm" variant="subtle" onClick={() => go.place({ channel_id: place_id, seq, root })}>
      {t("moderation.show")}
    </Button>
  );
}

interface DecideProps {
  report: Report;
  name: string;
  there: boolean;
  onDecided: () => void;
}

function Decide({ report, name, there, onDecided }: DecideProps) {
  const { t } = useTranslation();
  const [deletes, setDeletes] = useState(false);
  const [seconds, setSeconds] = useState(0);
  const { busy, error, submit } = useSubmit(async () => {
    await decide(report.id, { delete: deletes, suspend_seconds: seconds });
    onDecided();
  });
  const nothing = !deletes && seconds === 0;
  return (
    <form className="mo-decide" onSubmit={submit}>
      {there ? (
        <label className="hf-check">
          <input type="checkbox" checked={deletes} onChange={(event) => setDeletes(event.currentTarget.checked)} />
          {t("moderation.delete")}
        </label>
      ) : null}
      {report.may_suspend ? (
        <Length
          label={t("moderation.keep_out", { name })}
          none={t("moderation.not_at_all")}
          options={KEPT_OUT}
          value={seconds}
          onChange={setSeconds}
        />
      ) : null}
      <ErrorNote error={error} />
      <Button type="submit" size="compact-md" loading={busy} {...(nothing ? { variant: "default" } : { color: "red" })}>
        {t(nothing ? "moderation.do_nothing" : "moderation.do_it")}
      </Button>
    </form>
  );
}
