// Matches that an admin decides one by one: link the account, or give the person a new one.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Confirm } from "../../../ui/Confirm";
import { useAct } from "../../reading";
import * as calls from "./calls";
import { Candidates } from "./parts";

interface Props {
  directory: calls.Directory;
  items: readonly calls.Candidate[];
  note: string;
  canAct: boolean;
}

export function Decisions({ directory, items, note, canAct }: Props) {
  const { t } = useTranslation();
  const [asked, setAsked] = useState<{ row: calls.Candidate; isNew: boolean } | null>(null);
  const [decided, setDecided] = useState<readonly calls.Candidate[]>([]);
  const link = useAct(async ({ row, isNew }: NonNullable<typeof asked>) => {
    await calls.link(directory, { pairs: [{ person: row.person, account: isNew ? "" : row.account }] });
    // The account is taken or renamed now, so no other row may name it.
    setDecided([
      ...decided,
      ...items.filter(({ person, account }) => person === row.person || account === row.account),
    ]);
  }, calls.CHANGES);
  const open = items.filter((row) => !decided.includes(row));
  const buttons = (row: calls.Candidate) => (
    <div className="hf-row" data-end>
      {[false, true].map((isNew) => (
        <Button key={String(isNew)} variant="default" size="compact-sm" onClick={() => setAsked({ row, isNew })}>
          {t(isNew ? "directories.link.new" : "directories.link.do")}
        </Button>
      ))}
    </div>
  );
  const names = { person: asked?.row.display_name || asked?.row.person, account: asked?.row.account };
  return (
    <>
      {open.length > 0 ? (
        <>
          <div className="hf-note" data-tone="warn">
            {note}
          </div>
          <Candidates items={open} act={canAct ? buttons : undefined} />
        </>
      ) : null}
      <Confirm
        opened={asked !== null}
        title={t(asked?.isNew ? "directories.link.ask_new" : "directories.link.ask", names)}
        text={t(asked?.isNew ? "directories.link.new_hint" : "directories.link.hint", names)}
        confirm={t(asked?.isNew ? "directories.link.new" : "directories.link.do")}
        onConfirm={async () => asked && link.mutateAsync(asked)}
        onClose={() => setAsked(null)}
      />
    </>
  );
}
