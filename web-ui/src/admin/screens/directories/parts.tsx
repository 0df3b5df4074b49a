// Small pieces that the list, the form and the dialogs of directories share.
import { Button } from "@mantine/core";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import { addresses } from "../../../api/nodes";
import { redirectUri } from "../../../entry/provider";
import { CopyButton } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { Table } from "../../ui/Table";
import { useWords } from "../../words";
import type { Candidate, Trouble, Warning } from "./calls";

/** Of a list that may have thousands, so many are shown at first. */
const FIRST = 20;

function useFirst<Item>(items: readonly Item[]): [readonly Item[], ReactNode] {
  const { t } = useTranslation();
  const [all, setAll] = useState(false);
  if (all || items.length <= FIRST) return [items, null];
  return [
    items.slice(0, FIRST),
    <Button key="all" variant="default" size="compact-sm" onClick={() => setAll(true)}>
      {t("directories.show_all", { total: items.length })}
    </Button>,
  ];
}

export function Names({ names }: { names: readonly string[] }) {
  const { t } = useTranslation();
  const [shown, more] = useFirst(names);
  return (
    <div className="di-names">
      {shown.join(t("common.list_separator"))} {more}
    </div>
  );
}

export function Named({ name, username, email }: { name: string; username: string; email?: string | undefined }) {
  return (
    <span className="di-named">
      {name} <span className="hf-dim">{username}</span>
      {email && email !== username ? <small className="hf-dim">{email}</small> : null}
    </span>
  );
}

/** People of a directory, each beside an account that may be theirs. */
export function Candidates({
  items,
  act,
}: {
  items: readonly Candidate[];
  act?: ((row: Candidate) => ReactNode) | undefined;
}) {
  const { t } = useTranslation();
  const [shown, more] = useFirst(items);
  return (
    <div>
      <Table<Candidate>
        label={t("directories.link.open")}
        columns={[
          {
            name: t("directories.link.there"),
            cell: (row) => <Named name={row.display_name} username={row.person} email={row.email} />,
          },
          {
            name: t("directories.link.here"),
            cell: (row) => (
              <div>
                <Named name={row.account_display_name} username={row.account} email={row.account_email} />
                {row.doubt ? <small className="di-doubt">{t(`directories.link.doubt.${row.doubt}`)}</small> : null}
              </div>
            ),
          },
          ...(act ? [{ name: t("console.actions"), cell: act, end: true }] : []),
        ]}
        rows={shown}
        keyOf={(row) => `${row.person} ${row.account}`}
        empty={t("directories.link.nobody")}
      />
      {more}
    </div>
  );
}

/** What is wrong, in the reader's language and in the server's words, which name hosts and entries. */
export function TroubleNote({ trouble, children }: { trouble: Trouble; children?: ReactNode }) {
  const { t } = useTranslation();
  const words = useWords();
  return (
    <div className="hf-note di-note" data-tone="danger">
      {children}
      <span>{words(`directories.trouble.${trouble.code}`) ?? t("directories.trouble.broken")}</span>
      <small lang="en">{trouble.detail}</small>
    </div>
  );
}

/** What a working directory does not report, or a test could not verify. */
export function Warnings({ warnings }: { warnings: readonly Warning[] }) {
  const words = useWords();
  return warnings.map(({ code, detail }) => (
    <div key={code} className="hf-note di-note" data-tone="warn">
      <span>{words(`directories.warning.${code}`)}</span>
      <small lang="en">{detail}</small>
    </div>
  ));
}

export function Fold({ title, children }: { title: string; children: ReactNode }) {
  return (
    <details className="di-fold">
      <summary>{title}</summary>
      <div className="hf-stack">{children}</div>
    </details>
  );
}

/** What the provider has to know: the way back to every node. */
export function Redirects() {
  const { t } = useTranslation();
  const { server } = useAccess();
  const all = new Set([...addresses(), ...server.addresses].map((address) => redirectUri(address)));
  return (
    <div className="di-note">
      <h3 className="di-title">{t("directories.redirects")}</h3>
      <p className="hf-dim ad-note">{t("directories.redirects_hint")}</p>
      {[...all].map((uri) => (
        <div key={uri} className="hf-row di-redirect">
          <code className="hf-code">{uri}</code>
          <CopyButton text={uri} />
        </div>
      ))}
    </div>
  );
}
