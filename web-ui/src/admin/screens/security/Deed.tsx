// What was done, as a sentence with the names of those it was done to.
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { useWords } from "../../words";
import { clusterChange, countOf, isRedacted, recordOf, text, variant } from "./acts";
import type { Act } from "./calls";
import { changedFields } from "./changes";
import { useChannel, usePerson } from "./names";

/** As many changed fields, or accounts, are named in a sentence; the record has all. */
const FIELDS_MAX = 4;

export function Deed({ act }: { act: Act }) {
  const { t } = useTranslation();
  const words = useWords();
  const record = recordOf(act);
  const [group] = act.action.split(".");
  // The people and channels that a record names by their ids.
  const targetOf = (kind: string) =>
    ["app", "bot", "case", "duty"].includes(group ?? "") && act.target_kind === kind ? act.target_id : null;
  const person = usePerson(
    text(record, "user_id") || text(record, "sender_id") || text(record, "requester_id") || targetOf("user"),
  );
  const inChannel =
    group === "member" ||
    ["channel.member_rule", "channel.sync_members", "channel.restrict_adding"].includes(act.action) ||
    ["message.restore", "channel.slow_mode", "channel.replies", "channel.ai", "channel.keyword_replies"].includes(
      act.action,
    );
  // These sentences say "the channel" before its name.
  const afterNoun = group === "member" || group === "channel" || group === "app";
  const channel = useChannel(
    text(record, "channel_id") || (inChannel ? act.target_id : targetOf("channel")),
    afterNoun ? "hidden_name" : "hidden_channel",
  );
  const role = text(record, "role");
  const changed = changedFields(act).map((name) => words(`security.field.${name}`) ?? name);
  const fields = changed.slice(0, FIELDS_MAX).join(t("common.list_separator"));
  const member = text(record, "member");
  const records = countOf(act);
  const accounts = [record.usernames ?? []].flat();
  const said = words(`security.did.${variant(act)}`, {
    name:
      text(record, "display_name") ||
      text(record, "name") ||
      text(record, "device") ||
      t(isRedacted(act) ? "security.hidden_name" : "security.unnamed"),
    person: record.requester_id === "0" ? t("security.by_operator") : person,
    channel,
    role: role ? (words(`role.${role}`) ?? role) : "",
    member: member ? t("security.machine", { number: member }) : "",
    target: text(record, "target") || t("console.unknown"),
    backup: text(record, "backup") || text(record, "text"),
    file: text(record, "file"),
    source: text(record, "source"),
    scope: words(`security.scope.${text(record, "scope")}`) ?? text(record, "scope"),
    purpose: words(`security.purpose.${text(record, "subject")}`) ?? text(record, "subject"),
    from: text(record, "from"),
    to: text(record, "to"),
    accounts:
      accounts.slice(0, FIELDS_MAX).join(t("common.list_separator")) + (accounts.length > FIELDS_MAX ? "…" : ""),
    hosts: [record.sans].flat().filter(Boolean).join(t("common.list_separator")),
    fields: changed.length > FIELDS_MAX ? `${fields}…` : fields || (isRedacted(act) ? t("security.hidden_fields") : ""),
    task: words(`security.value.${text(record, "task")}`) ?? text(record, "task"),
    kind: words(`security.value.${text(record, "text") || text(record, "kind")}`) ?? "",
    why: words(`security.why.${WHY[text(record, "text")] ?? "other"}`) ?? "",
    zone: clusterChange(act)?.value ?? "",
    value: clusterChange(act)?.value ?? "",
    count: records,
    records: number(records),
  });
  // A newer server may tell of acts that this page does not know.
  return <span>{said ?? act.action}</span>;
}

/** Why the active server handed over, as the log has it. */
const WHY: Record<string, string> = {
  "by an operator's order": "ordered",
  "the active server stops": "stopping",
  "the disk of the active is full": "disk_full",
};
