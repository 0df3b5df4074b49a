// The first run as a standby, a witness or a cluster node: the invitation, the fingerprint to compare, the result. The server then restarts with the
// pair's certificate, or as a witness without any web page, so the rest of its progress is shown in the active server's console.
import { Button, Textarea } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../api/calls";
import { ApiError, NETWORK_ERROR } from "../api/errors";
import type { SetupJoined, SetupJoinPreview, SetupJoinRequest } from "../api/types";
import { offerErrorTexts } from "../ui/error-text";
import { Refused } from "../ui/Refused";
import { Frame } from "./Frame";
import { useSubmit } from "./fields";

type Kind = SetupJoinRequest["kind"] | "cluster";

offerErrorTexts("setup.join.errors");

/** The invitation in what was pasted, which may be a whole command. */
const invitationIn = (pasted: string) => /holdfast-pair-[^'"]*/.exec(pasted)?.[0] ?? "";

export default function JoinPage({ token, kind, onBack }: { token: string; kind: Kind; onBack: () => void }) {
  const { t } = useTranslation();
  const [pasted, setPasted] = useState("");
  const [preview, setPreview] = useState<SetupJoinPreview | null>(null);
  const [joined, setJoined] = useState<SetupJoined | null>(null);
  // A cluster node joins as a standby does: the inviter decides what it becomes.
  const request: SetupJoinRequest = {
    token,
    kind: kind === "cluster" ? "standby" : kind,
    invitation: invitationIn(pasted),
  };
  const { busy, error, submit } = useSubmit(async () => {
    if (request.invitation === "") throw new ApiError({ code: "no_invitation" });
    setPreview(await calls.setupJoinLook(request));
  });
  if (joined) return <Joined kind={kind} joined={joined} />;
  if (preview)
    return <Confirm request={request} preview={preview} onBack={() => setPreview(null)} onJoined={setJoined} />;
  return (
    <Frame title={t(`setup.purpose.${kind}`)} subtitle={t(`setup.join.${kind}_hint`)}>
      <form onSubmit={submit} noValidate>
        <Textarea
          label={t("setup.join.invitation")}
          description={t("setup.join.invitation_hint")}
          rows={6}
          autoFocus
          autoComplete="off"
          autoCapitalize="none"
          spellCheck={false}
          value={pasted}
          onChange={(event) => setPasted(event.currentTarget.value)}
        />
        <Refused error={error} />
        <div className="hf-row" data-end>
          <Button variant="subtle" onClick={onBack}>
            {t("common.back")}
          </Button>
          <Button type="submit" loading={busy}>
            {t("common.next")}
          </Button>
        </div>
      </form>
    </Frame>
  );
}

function Confirm(props: {
  request: SetupJoinRequest;
  preview: SetupJoinPreview;
  onBack: () => void;
  onJoined: (joined: SetupJoined) => void;
}) {
  const { t } = useTranslation();
  const { busy, error, submit } = useSubmit(async () => props.onJoined(await calls.setupJoin(props.request)));
  const addresses = props.preview.addresses.join(", ");
  return (
    <Frame title={t("setup.join.compare")} subtitle={t("setup.join.compare_hint")}>
      <form onSubmit={submit}>
        <div>
          <div className="lg-field-label">{t("setup.join.fingerprint")}</div>
          <code className="hf-code">{props.preview.ca_fingerprint.replace(/((?:..:){8})/g, "$1\n")}</code>
        </div>
        <div className="hf-dim lg-detail" role="status">
          {t(busy ? "setup.join.connecting" : "setup.join.will_connect", { addresses })}
        </div>
        {error?.code === NETWORK_ERROR ? (
          <div className="hf-note" data-tone="warn" role="alert">
            {t("setup.join.no_answer")}
          </div>
        ) : (
          <Refused error={error} />
        )}
        <div className="hf-row" data-end>
          <Button variant="subtle" disabled={busy} onClick={props.onBack}>
            {t("common.back")}
          </Button>
          <Button type="submit" loading={busy} autoFocus>
            {t("setup.join.start")}
          </Button>
        </div>
      </form>
    </Frame>
  );
}

function Joined({ kind, joined }: { kind: Kind; joined: SetupJoined }) {
  const { t } = useTranslation();
  const node = joined.nodes.find((url) => /^https?:\/\//.test(url));
  return (
    <Frame title={t(`setup.join.${kind}_done`)}>
      <div className="lg-body">
        <span role="status">{t(`setup.join.${kind}_done_hint`)}</span>
        {node ? (
          <Button component="a" size="md" href={`${node}/admin/pair`} autoFocus>
            {t("setup.join.open_console")}
          </Button>
        ) : null}
      </div>
    </Frame>
  );
}
