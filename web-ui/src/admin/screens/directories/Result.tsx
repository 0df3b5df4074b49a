// What a test found, and what saving would do.
import { useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { Card } from "../../ui/Page";
import { Table } from "../../ui/Table";
import { useWords } from "../../words";
import type { Tested } from "./calls";
import { Candidates, Fold, Named, Names, TroubleNote, Warnings } from "./parts";

/** In a large company somebody is in dozens. */
const GROUPS_SHOWN = 6;

/** Then the reasons tell more than the error does. */
const isEveryoneSkipped = ({ trouble, people, allowed }: Tested) =>
  trouble?.code === "nobody" && people > 0 && allowed === 0;

export function Result({ result, provider }: { result: Tested | undefined; provider: boolean }) {
  const { t } = useTranslation();
  const place = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (!result) return;
    place.current?.focus({ preventScroll: true });
    place.current?.scrollIntoView();
  }, [result]);
  return (
    <Card
      title={t("directories.test.title")}
      note={result ? null : t(provider ? "directories.oidc.test" : "directories.test.hint")}
    >
      {result ? (
        <div ref={place} tabIndex={-1} className="di-result">
          {result.trouble ? <TroubleNote trouble={result.trouble} /> : null}
          {provider && !result.trouble ? <div className="hf-note">{t("directories.oidc.answers")}</div> : null}
          <Warnings warnings={result.warnings} />
          {provider || (result.trouble && !isEveryoneSkipped(result)) ? null : <People result={result} />}
        </div>
      ) : null}
    </Card>
  );
}

function People({ result }: { result: Tested }) {
  const { t } = useTranslation();
  const words = useWords();
  const { sample, links, left_out, left_out_count, would_disable } = result;
  const some = (groups: string[]) =>
    groups.slice(0, GROUPS_SHOWN).join(t("common.list_separator")) + (groups.length > GROUPS_SHOWN ? "…" : "");
  return (
    <>
      <div className="hf-note" data-tone={result.allowed === 0 ? "warn" : undefined}>
        <strong>{t("directories.test.found", { count: result.people, allowed: result.allowed })}</strong>
        <small>{t("directories.test.took", { count: result.groups.length, ms: number(result.took_ms) })}</small>
      </div>
      {would_disable.length > 0 ? (
        <div className="hf-note di-note" data-tone="warn">
          {t("directories.test.would_disable", { count: would_disable.length })}
          <Names names={would_disable} />
        </div>
      ) : null}
      {sample.length === 0 && links.length > 0 ? null : (
        <Table
          label={t("directories.test.sample")}
          rows={sample}
          columns={[
            {
              name: t("directories.test.sample"),
              cell: (row) => <Named name={row.display_name} username={row.username} />,
            },
            {
              name: t("staff.role"),
              cell: (row) => <span className="di-whole">{t(`role.${row.role ?? "member"}`)}</span>,
            },
            { name: t("directories.groups.title"), cell: (row) => some(row.groups) },
          ]}
          keyOf={(row) => row.username}
          empty={t("directories.test.nobody")}
        />
      )}
      {links.length > 0 ? (
        <Fold title={t("directories.test.links", { total: links.length })}>
          <p className="hf-dim ad-note">{t("directories.test.links_hint")}</p>
          <Candidates items={links} />
        </Fold>
      ) : null}
      {left_out_count > 0 ? (
        <Fold title={t("directories.test.left_out", { total: left_out_count })}>
          {[...new Set(left_out.map((one) => one.reason))].map((reason) => (
            <div key={reason} className="ad-note">
              <span className="hf-dim">{words(`directories.reason.${reason}`) ?? reason}</span>
              <Names names={left_out.filter((one) => one.reason === reason).map((one) => one.person)} />
            </div>
          ))}
          {left_out_count > left_out.length ? (
            <p className="hf-dim ad-note">{t("directories.test.some", { total: left_out.length })}</p>
          ) : null}
        </Fold>
      ) : null}
    </>
  );
}
