// A value of a record as people say it: times, yes and no, names instead of ids. What has no words is shown as it is.
import { useTranslation } from "react-i18next";
import { limit } from "../../../i18n/bytes";
import { number, shortDate } from "../../../i18n/format";
import { span } from "../../format";
import { useWords } from "../../words";
import { useChannel, usePerson } from "./names";

const PEOPLE = new Set([
  "user_id",
  "creator_id",
  "sender_id",
  "changed_by",
  "added_user_id",
  "removed_user_id",
  "visitor_id",
  "assignee_id",
  "requester_id",
  "approver_id",
]);
/** Fields whose values are words of the server. */
const WORDS = new Set(["role", "roles", "kind", "state", "locale", "default_locale", "reason", "shows", "task", "end"]);

function Person({ id }: { id: string }) {
  return <span title={id}>{usePerson(id)}</span>;
}

function Channel({ id }: { id: string }) {
  return <span title={id}>{useChannel(id)}</span>;
}

/** Refused sign-ins to one account from one address. */
function Attempts({ user_id, address, count }: { user_id: string | null; address: string; count: number }) {
  const { t } = useTranslation();
  const name = usePerson(user_id) || t("security.unknown_account");
  return <span>{t("security.attempts", { name, address, count, number: number(count) })}</span>;
}

export function Value({ name, value }: { name: string; value: unknown }) {
  const { t } = useTranslation();
  const words = useWords();
  if (value === null || value === undefined || value === "") return <span className="hf-dim">–</span>;
  if (typeof value === "boolean") return <span>{t(value ? "console.yes" : "console.no")}</span>;
  if (Array.isArray(value)) {
    if (value.length === 0) return <span className="hf-dim">–</span>;
    return (
      <ul className="se-values">
        {[...new Set(value)].map((item) => (
          <li key={JSON.stringify(item)}>
            <Value name={name.replace(/_ids$/, "_id")} value={item} />
          </li>
        ))}
      </ul>
    );
  }
  if (name === "attempts" && typeof value === "object")
    return <Attempts {...(value as Parameters<typeof Attempts>[0])} />;
  if (typeof value === "object") return <code>{JSON.stringify(value)}</code>;
  if (typeof value === "number" && name.endsWith("_bytes_max"))
    return <span>{value === 0 ? t("console.no_limit") : limit(value)}</span>;
  if (typeof value === "number") return <span>{numberIn(name, value, t("security.for_ever"))}</span>;
  const text = String(value);
  if (PEOPLE.has(name)) return <Person id={text} />;
  if (name.endsWith("channel_id")) return <Channel id={text} />;
  if (name === "scope") return <span>{words(`security.scope.${text}`) ?? text}</span>;
  if (name === "through" || name === "policy") return <span>{words(`security.value_of.${name}.${text}`) ?? text}</span>;
  if (WORDS.has(name)) {
    const said = words(`role.${text}`) ?? words(`kind.${text}`) ?? words(`language.${text}`);
    return <span>{said ?? words(`security.value.${text}`) ?? text}</span>;
  }
  return <span>{text}</span>;
}

/** After the year 2001 in milliseconds: below it is a span of time. */
const TIMES_FROM = 1e12;
const DAY_MS = 86_400_000;

function numberIn(name: string, value: number, forEver: string): string {
  if (name.endsWith("_ms") && value >= TIMES_FROM) return shortDate(value);
  if (name === "edit_window_seconds" && value === 0) return forEver;
  if (name.endsWith("_seconds")) return span(value * 1_000);
  if (name.endsWith("_days") && value > 0) return span(value * DAY_MS);
  return String(value);
}
