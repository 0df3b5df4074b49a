// The address that follows the active server, and whether each server can keep it.
import { Button, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Confirm } from "../../../ui/Confirm";
import { offerErrorTexts, useErrorText } from "../../../ui/error-text";
import { ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { LIVE_MS, useAct, useRead } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import * as calls from "./calls";

offerErrorTexts("pairing.errors");

/** The same card for a cluster, whose page does not read the pair's settings. */
export function ClusterVirtualIp() {
  const { server } = useAccess();
  const view = useRead(["pair"], () => calls.pair(server.addresses), { everyMs: LIVE_MS }).data?.view;
  return view?.settings ? <VirtualIp settings={view.settings} nodes={view.virtual_ip} /> : null;
}

/** A server of an earlier version sends no `nodes`. */
export function VirtualIp({
  settings,
  nodes = [],
}: {
  settings: calls.PairSettings;
  nodes?: calls.PairView["virtual_ip"];
}) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const errorText = useErrorText();
  const states = nodes.flatMap((node) =>
    node.addresses.map((state) => {
      const fine = t(state.holds ? "pairing.virtual_ip.holds" : "pairing.virtual_ip.ready");
      const pending = state.holds === state.wanted ? fine : t("pairing.virtual_ip.moving");
      const name = `${node.name} · ${state.address}`;
      if (!state.problem) return [name, pending] as const;
      const warning = (
        <div key={name} className="hf-note" data-tone="warn">
          {errorText({ code: state.problem })}
        </div>
      );
      return [name, warning] as const;
    }),
  );
  const hasHook = nodes.some((node) => node.addresses.some((state) => state.from_hook));
  return (
    <Card title={t("pairing.virtual_ip.title")} note={t("pairing.virtual_ip.note")}>
      {states.length > 0 ? <Facts items={states} /> : <p className="hf-dim">{t("pairing.virtual_ip.none")}</p>}
      {hasHook ? <p className="hf-dim ad-note">{t("pairing.virtual_ip.from_hook")}</p> : null}
      {canChange ? <Form settings={settings} /> : null}
    </Card>
  );
}

function Form({ settings }: { settings: calls.PairSettings }) {
  const { t } = useTranslation();
  const [draft, setDraft] = useState<string | null>(null);
  const [asking, setAsking] = useState(false);
  const saved = settings.virtual_ip ?? "";
  const address = (draft ?? saved).trim();
  const save = useAct(
    () => calls.updatePair(settings.version, { virtual_ip: address }),
    [["pair"]],
    () => setDraft(null),
  );
  return (
    <>
      <form
        className="hf-stack"
        onSubmit={(event) => {
          event.preventDefault();
          if (saved) setAsking(true);
          else save.mutate(undefined);
        }}
      >
        <TextInput
          label={t("pairing.virtual_ip.address")}
          description={t("pairing.virtual_ip.address_hint")}
          value={draft ?? saved}
          onChange={(event) => setDraft(event.currentTarget.value)}
        />
        {asking ? null : <ErrorNote error={save.error} />}
        <div className="hf-row">
          <Button type="submit" variant="default" loading={save.isPending} disabled={address === saved}>
            {t("pairing.virtual_ip.save")}
          </Button>
          <span role="status" className="hf-dim">
            {save.isSuccess && draft === null ? t("common.saved") : null}
          </span>
        </div>
      </form>
      <Confirm
        opened={asking}
        title={t("pairing.virtual_ip.release_title", { address: saved })}
        text={t("pairing.virtual_ip.release_text")}
        confirm={t("pairing.virtual_ip.release")}
        onConfirm={() => save.mutateAsync(undefined)}
        onClose={() => setAsking(false)}
      />
    </>
  );
}
