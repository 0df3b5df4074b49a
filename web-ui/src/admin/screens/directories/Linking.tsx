// Giving accounts that exist to people of a directory: all of the same name, one that is named otherwise, or one who waits.
import { Button, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAct } from "../../reading";
import { Dialog } from "../integrations/Dialog";
import * as calls from "./calls";
import { Candidates, Fold } from "./parts";

const NO_PAIR = { person: "", account: "" };
const pairOf = ({ person, account }: calls.Pair) => ({ person: person.trim(), account: account.trim() });

export function Linking({ directory, onClose }: { directory: calls.Directory; onClose: () => void }) {
  const { t } = useTranslation();
  const [typed, setTyped] = useState(NO_PAIR);
  const [wanted, setWanted] = useState<{ pairs?: calls.Pair[] }>({});
  // Each preview reads the whole directory, and is good for this dialog only.
  const preview = useQuery({
    queryKey: ["directory-links", directory.id, wanted],
    queryFn: () => calls.link(directory, { ...wanted, dry_run: true }),
    retry: false,
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
  });
  const link = useAct(() => calls.link(directory, wanted), calls.CHANGES);
  // Names that were typed and not looked at yet: the button would link others than those.
  const unseen = JSON.stringify(pairOf(typed)) !== JSON.stringify(wanted.pairs?.[0] ?? NO_PAIR);
  const count = preview.data?.items.length ?? 0;
  return (
    <Dialog title={t("directories.link.open")} onClose={onClose}>
      {link.data ? (
        <div className="hf-note" role="status">
          {t("directories.link.done", { count: link.data.items.length })}
        </div>
      ) : (
        <>
          <p className="ad-note">{t("directories.link.hint")}</p>
          {wanted.pairs ? null : <p className="hf-dim ad-note">{t("directories.link.by_name")}</p>}
          {preview.isPending ? <Loading /> : null}
          {preview.data ? <Candidates items={preview.data.items} /> : null}
          <ErrorNote error={preview.error} onRetry={() => void preview.refetch()} />
          <Fold title={t("directories.link.one")}>
            <form
              className="di-pair"
              onSubmit={(event) => {
                event.preventDefault();
                link.reset();
                setWanted({ pairs: [pairOf(typed)] });
              }}
            >
              {(["person", "account"] as const).map((side) => (
                <TextInput
                  key={side}
                  label={t(`directories.link.${side}`)}
                  required
                  withAsterisk={false}
                  autoCapitalize="none"
                  value={typed[side]}
                  onChange={(event) => setTyped({ ...typed, [side]: event.currentTarget.value })}
                />
              ))}
              <Button type="submit" variant="default">
                {t("directories.link.preview")}
              </Button>
            </form>
          </Fold>
          <ErrorNote error={link.error} />
        </>
      )}
      <div className="hf-row" data-end>
        <Button variant="default" onClick={onClose}>
          {t(link.data ? "console.done" : "common.cancel")}
        </Button>
        {count > 0 && !link.data ? (
          <Button disabled={unseen} loading={link.isPending} onClick={() => link.mutate(undefined)}>
            {t("directories.link.all", { count })}
          </Button>
        ) : null}
      </div>
    </Dialog>
  );
}

export function Waiting({ directory }: { directory: calls.Directory }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const [asked, setAsked] = useState<calls.Candidate | null>(null);
  const link = useAct((pair: calls.Pair) => calls.link(directory, { pairs: [pairOf(pair)] }), calls.CHANGES);
  const { waiting } = directory.state;
  const button = (row: calls.Candidate) => (
    <Button variant="default" size="compact-sm" onClick={() => setAsked(row)}>
      {t("directories.link.do")}
    </Button>
  );
  return (
    <>
      {waiting.length > 0 ? (
        <>
          <div className="hf-note" data-tone="warn">
            {t("directories.link.waiting")}
          </div>
          <Candidates items={waiting} act={canChange ? button : undefined} />
        </>
      ) : null}
      <Confirm
        opened={asked !== null}
        title={t("directories.link.ask", { person: asked?.display_name || asked?.person, account: asked?.account })}
        text={t("directories.link.hint")}
        confirm={t("directories.link.do")}
        onConfirm={async () => asked && link.mutateAsync(asked)}
        onClose={() => setAsked(null)}
      />
    </>
  );
}
