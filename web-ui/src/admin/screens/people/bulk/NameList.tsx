// People with a note each, in a scrolling box of a bulk action's dialog.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { User } from "../../../../api/types";
import { number } from "../../../../i18n/format";
import { nameOf } from "../parts";
import { useSome } from "../some";

export interface NameRow {
  user: User;
  note: string;
}

export function NameList({ title, rows }: { title: string; rows: readonly NameRow[] }) {
  const { t } = useTranslation();
  const some = useSome(rows);
  if (rows.length === 0) return null;
  return (
    <div className="st-names">
      <strong>{`${title} (${number(rows.length)})`}</strong>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls by keyboard */}
      <section aria-label={title} tabIndex={0}>
        <ul>
          {some.rows.map(({ user, note }) => (
            <li key={user.id}>
              <span>
                {nameOf(user)} <small className="hf-dim">{user.username}</small>
              </span>
              <span className="hf-dim">{note}</span>
            </li>
          ))}
        </ul>
        {some.more.hasNextPage ? (
          <Button size="compact-sm" variant="subtle" onClick={some.more.fetchNextPage}>
            {t("common.more")}
          </Button>
        ) : null}
      </section>
    </div>
  );
}
