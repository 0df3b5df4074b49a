// Linking existing accounts to people of a directory: in bulk, from a file, or one by one.
import { Button, FileButton, NativeSelect, TextInput } from "@mantine/core";
import { base64 } from "@scure/base";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAct } from "../../reading";
import { useWords } from "../../words";
import { Dialog } from "../integrations/Dialog";
import * as calls from "./calls";
import { Decisions } from "./Decisions";
import { Candidates, Names } from "./parts";

const WAYS = { email: { by_email: true }, name: {}, file: null, one: null } as const;
type Way = keyof typeof WAYS;
const PROBLEMS_SHOWN = 50;
/** The server refuses more than 4 MiB, so no more is read. */
const FILE_BYTES_READ = (4 << 20) + 1;

type OnRequest = (request: calls.LinkRequest | null) => void;

export function Linking({ directory, onClose }: { directory: calls.Directory; onClose: () => void }) {
  const { t } = useTranslation();
  const isProvider = directory.settings.kind === "oidc";
  const [way, setWay] = useState<Way>("email");
  const [wanted, setWanted] = useState<calls.LinkRequest | null>(WAYS.email);
  // Each preview reads the whole directory, and is good for this dialog only.
  const preview = useQuery({
    queryKey: ["directory-links", directory.id, wanted],
    queryFn: () => calls.link(directory, { ...wanted, dry_run: true }),
    enabled: wanted !== null,
    retry: false,
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
  });
  const link = useAct(() => calls.link(directory, wanted ?? {}), calls.CHANGES);
  const result = link.data ?? preview.data;
  const count = result ? result.items.length + result.new_accounts.length : 0;
  const ways = (Object.keys(WAYS) as Way[]).filter((one) => one !== "name" || !isProvider);
  return (
    <Dialog title={t("directories.link.open")} onClose={onClose}>
      {link.data ? (
        <div className="hf-note" role="status">
          {t("directories.link.done", { count })}
        </div>
      ) : (
        <>
          <p className="ad-note">{t("directories.link.hint")}</p>
          <NativeSelect
            label={t("directories.link.way")}
            description={isProvider && way === "email" ? t("directories.link.at_first_sign_in") : undefined}
            data={ways.map((value) => ({ value, label: t(`directories.link.ways.${value}`) }))}
            value={way}
            onChange={(event) => {
              const chosen = event.currentTarget.value as Way;
              setWay(chosen);
              setWanted(WAYS[chosen]);
            }}
          />
          {way === "file" ? <PairsFile onRequest={setWanted} /> : null}
          {way === "one" ? <OnePair onRequest={setWanted} /> : null}
          {preview.isFetching ? <Loading /> : null}
          {result?.problems.length === 0 ? <Candidates items={[...result.items, ...result.new_accounts]} /> : null}
          <ErrorNote error={link.error ?? preview.error} />
        </>
      )}
      {result ? <Remarks result={result} /> : null}
      {result && result.doubtful.length > 0 ? (
        <Decisions
          directory={directory}
          items={result.doubtful}
          note={t("directories.link.doubtful")}
          canAct={!isProvider}
        />
      ) : null}
      <div className="hf-row" data-end>
        <Button variant="default" onClick={onClose}>
          {t(link.data ? "console.done" : "common.cancel")}
        </Button>
        {count > 0 && !link.data ? (
          <Button loading={link.isPending} onClick={() => link.mutate(undefined)}>
            {t("directories.link.all", { count })}
          </Button>
        ) : null}
      </div>
    </Dialog>
  );
}

function Remarks({ result: { problems, renamed } }: { result: calls.LinkResult }) {
  const { t } = useTranslation();
  const words = useWords();
  if (problems.length > 0)
    return (
      <div className="hf-note di-note" data-tone="danger" role="alert">
        <strong>{t("directories.link.unchanged")}</strong>
        {problems.slice(0, PROBLEMS_SHOWN).map(({ line, code, value }) => (
          <span key={`${line} ${code}`}>
            {line > 0 ? `${t("directories.link.line", { line })} · ` : null}
            {words(`directories.link.problem.${code}`) ?? t("directories.link.problem.file")} <code>{value}</code>
          </span>
        ))}
      </div>
    );
  if (renamed.length === 0) return null;
  return (
    <div className="hf-note di-note">
      {t("directories.link.renamed")}
      <Names names={renamed.map(({ from, to }) => `${from} → ${to}`)} />
    </div>
  );
}

function PairsFile({ onRequest }: { onRequest: OnRequest }) {
  const { t } = useTranslation();
  const [chosen, setChosen] = useState({ name: "", count: 0 });
  const read = async (file: File | null) => {
    if (!file) return;
    setChosen({ name: file.name, count: chosen.count + 1 });
    onRequest({ file: base64.encode(new Uint8Array(await file.slice(0, FILE_BYTES_READ).arrayBuffer())) });
  };
  return (
    <div>
      <p className="hf-dim ad-note">{t("directories.link.file_hint")}</p>
      {/* A new input each time, so that a corrected file of the same name is read again. */}
      <FileButton key={chosen.count} onChange={(file) => void read(file)}>
        {(props) => (
          <Button {...props} variant="default">
            {t("directories.link.choose")}
          </Button>
        )}
      </FileButton>{" "}
      {chosen.name}
    </div>
  );
}

function OnePair({ onRequest }: { onRequest: OnRequest }) {
  const { t } = useTranslation();
  const [typed, setTyped] = useState({ person: "", account: "" });
  return (
    <form
      className="di-pair"
      onSubmit={(event) => {
        event.preventDefault();
        if (typed.account.trim()) onRequest({ pairs: [typed] });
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
          onChange={(event) => {
            // The button must link no others than those in the fields.
            onRequest(null);
            setTyped({ ...typed, [side]: event.currentTarget.value });
          }}
        />
      ))}
      <Button type="submit" variant="default">
        {t("directories.link.preview")}
      </Button>
    </form>
  );
}
