// One scheduled message or reminder in a list, with what can be done about it.
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { lineOf } from "../chat/excerpt";
import { useMentionLabels, useNames, useTitles } from "../chat/names";
import { useGo } from "../chat/router";
import { FileLink } from "../files/access/FileLink";
import { bytes } from "../i18n/bytes";
import { shortDate } from "../i18n/format";
import { useLive } from "../store/live";
import { channelOf } from "../store/place";
import { message } from "../threads/calls";
import { useErrorText } from "../ui/error-text";
import { fileTarget, type Plan } from "./calls";
import { PlanActions } from "./PlanActions";

interface Props {
  plan: Plan;
  /** It is shown in its own conversation, so it neither names nor opens that. */
  inPlace?: boolean;
}

export function PlanRow({ plan, inPlace = false }: Props) {
  const { t } = useTranslation();
  const errorText = useErrorText();
  // To somebody who was removed, the server says that there is no such channel.
  const reason = (code: string) => (code === "channel_not_found" ? t("planned.no_member") : errorText({ code }));
  const options = [plan.receipt && t("planned.receipt"), plan.also_to_channel && t("planned.also")].filter(Boolean);
  const labels = useMentionLabels(plan.mentions);
  const namesakes = (plan.mentions ?? []).flatMap(({ name }, at) => (labels[at] ? [`@${name}${labels[at]}`] : []));
  const notes = [...namesakes, ...options];
  return (
    <li className="pl-row">
      {inPlace ? <small>{shortDate(plan.at_ms)}</small> : <Destination plan={plan} />}
      {plan.refused ? <p className="pl-refused">{t("planned.refused", { why: reason(plan.refused) })}</p> : null}
      {plan.quote_seq ? <Quoted channelId={plan.channel_id} seq={plan.quote_seq} /> : null}
      {plan.seq == null && plan.body ? (
        <p className="pl-text" dir="auto" data-whole={plan.due || undefined}>
          {plan.body}
        </p>
      ) : null}
      {plan.files ? <Files plan={plan} /> : null}
      {notes.length > 0 ? <small>{notes.join(" · ")}</small> : null}
      <PlanActions plan={plan} />
    </li>
  );
}

/** A message that still exists and may be read. */
function useMessage(channelId: string, seq: number | null | undefined) {
  const { data } = useQuery({
    queryKey: ["reminded", channelId, seq],
    queryFn: () => message(channelId, seq ?? 0),
    enabled: seq != null,
  });
  return data?.deleted_ms == null ? data : undefined;
}

/** Where and when. It leads to the conversation or thread; for a reminder, to its message. */
function Destination({ plan }: { plan: Plan }) {
  const { t } = useTranslation();
  const go = useGo();
  const titles = useTitles();
  const entry = useLive((state) => state.channels[channelOf(plan)]);
  const about = useMessage(plan.channel_id, plan.seq);
  const { channel_id, seq, root } = plan;
  const name = entry ? titles(entry) : t("planned.left");
  const open = () => {
    if (seq != null) go.place({ channel_id, seq, ...(root ? { root } : {}) });
    else if (root) go.thread(root);
    else go.channel(channel_id);
  };
  return (
    <button type="button" className="pl-place" disabled={!entry} onClick={open}>
      <small>{`${root && entry ? t("planned.in_thread", { name }) : name} · ${shortDate(plan.at_ms)}`}</small>
      {seq == null ? null : (
        <span className="pl-text" dir="auto">
          {about ? t("planned.reminder_of", { text: lineOf(about, t) }) : t("planned.reminder")}
        </span>
      )}
    </button>
  );
}

function Quoted({ channelId, seq }: { channelId: string; seq: number }) {
  const { t } = useTranslation();
  const names = useNames();
  const quote = useMessage(channelId, seq);
  return (
    <span className="mk-quote">
      {quote ? <strong dir="auto">{names(quote.sender_id)}</strong> : null}
      <span dir="auto">{quote ? lineOf(quote, t) : t("planned.quote")}</span>
    </span>
  );
}

function Files({ plan }: { plan: Plan }) {
  return (
    <div className="pl-files">
      {plan.files?.map((file, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: the same content may be attached twice
        <FileLink key={index} file={{ ...file, target: fileTarget(plan.id, file.id) }} action="save">
          <span dir="auto">{file.name}</span>
          <small>{bytes(file.bytes)}</small>
        </FileLink>
      ))}
    </div>
  );
}
