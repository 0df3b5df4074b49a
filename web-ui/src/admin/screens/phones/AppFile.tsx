// The file of the app, which people download from this server where there is no app store.
import { Button, FileButton, Progress } from "@mantine/core";
import { useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { ApiError } from "../../../api/errors";
import { giveUp } from "../../../files/calls";
import { transfer } from "../../../files/transfer";
import { bytes } from "../../../i18n/bytes";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAct } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import * as calls from "./calls";

async function putApp(file: File, signal: AbortSignal, onPercent: (percent: number) => void): Promise<void> {
  if (!/\.apk$/i.test(file.name)) throw new ApiError({ code: "not_an_app" });
  let begun: string | undefined;
  try {
    const app = await transfer({
      file,
      id: null,
      signal,
      onBegun: (id) => (begun = id),
      onProgress: (sent) => onPercent(Math.round((100 * sent) / (file.size || 1))),
    });
    // The other settings may have been changed while it went up.
    await calls.setPhones(await calls.phones(), { app });
  } catch (cause) {
    if (begun) giveUp(begun).catch(() => undefined);
    if (!signal.aborted) throw cause;
  }
}

export function AppFile({ held }: { held: calls.Phones }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { app } = held;
  return (
    <Card title={t("reach.app.title")} note={t("reach.app.intro")}>
      <Facts items={[[t("reach.app.file"), app ? `${app.name} · ${bytes(app.bytes)}` : t("console.none")]]} />
      {canChange ? <Acts held={held} /> : null}
    </Card>
  );
}

function Acts({ held }: { held: calls.Phones }) {
  const { t } = useTranslation();
  const [percent, setPercent] = useState(0);
  const [asking, setAsking] = useState(false);
  const running = useRef<AbortController>(null);
  const forget = useRef<() => void>(null);
  const remove = useAct(() => calls.setPhones(held, { app: "" }), [["phones"]]);
  const upload = useAct(
    (file: File) => {
      // The same file can be chosen again.
      forget.current?.();
      setPercent(0);
      running.current = new AbortController();
      return putApp(file, running.current.signal, setPercent);
    },
    [["phones"]],
  );
  return (
    <>
      {upload.isPending ? <Progress value={percent} aria-label={t("reach.app.upload")} /> : null}
      <ErrorNote error={upload.error} />
      <div className="re-row">
        <FileButton accept=".apk" resetRef={forget} onChange={(file) => file && upload.mutate(file)}>
          {(props) => (
            <Button {...props} variant="default" loading={upload.isPending}>
              {t(held.app ? "reach.app.replace" : "reach.app.upload")}
            </Button>
          )}
        </FileButton>
        {upload.isPending ? (
          <Button variant="subtle" onClick={() => running.current?.abort()}>
            {t("common.cancel")}
          </Button>
        ) : null}
        {held.app && !upload.isPending ? (
          <Button variant="subtle" color="red" onClick={() => setAsking(true)}>
            {t("console.remove")}
          </Button>
        ) : null}
      </div>
      <Confirm
        opened={asking}
        title={t("reach.app.remove")}
        text={t("reach.app.remove_hint")}
        confirm={t("console.remove")}
        onConfirm={() => remove.mutateAsync(undefined)}
        onClose={() => setAsking(false)}
      />
    </>
  );
}
