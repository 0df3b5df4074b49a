// Policy files that install the app and trust the built-in CA on managed computers.
import { Button, Checkbox, NativeSelect, Textarea } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { own } from "../../../api/nodes";
import { ErrorNote } from "../../../ui/feedback";
import { saveFile } from "../../../ui/files";
import { useAct } from "../../reading";
import { Card } from "../../ui/Page";
import { buildPolicy, isValidName, splitNames, toRegistryFile } from "./policy";
import { askNodes } from "./policy-nodes";

export function BrowserPolicy() {
  const { t } = useTranslation();
  const nodes = useAct(askNodes, []);
  return (
    <Card
      wide
      title={t("security.policy.title")}
      note={t("security.policy.intro")}
      actions={
        <Button variant="default" loading={nodes.isPending} onClick={() => nodes.mutate(undefined)}>
          {t("security.policy.create")}
        </Button>
      }
    >
      {nodes.error ? <ErrorNote error={nodes.error} /> : null}
      {nodes.data ? <PolicyForm {...nodes.data} /> : null}
    </Card>
  );
}

function PolicyForm({ origins, cas, names: found, silent }: Awaited<ReturnType<typeof askNodes>>) {
  const { t } = useTranslation();
  const [app, setApp] = useState(own);
  const [text, setText] = useState(found.join("\n"));
  const [autostart, setAutostart] = useState(true);
  const names = splitNames(text);
  const invalid = names.find((name) => !isValidName(name));
  const policy = buildPolicy({ app, origins, cas, names, autostart });
  const download = (label: string, file: string, content: string) => (
    <Button variant="default" disabled={invalid !== undefined} onClick={() => saveFile(file, new Blob([content]))}>
      {label}
    </Button>
  );
  return (
    <div className="hf-stack se-text">
      {silent.length > 0 ? (
        <div className="hf-note" data-tone="warn" role="alert">
          {t("security.policy.silent", { addresses: silent.join(t("common.list_separator")) })}
        </div>
      ) : null}
      <NativeSelect
        label={t("security.policy.address")}
        data={origins}
        value={app}
        onChange={(event) => setApp(event.currentTarget.value)}
      />
      {cas.length > 0 ? (
        <Textarea
          label={t("security.policy.names")}
          description={t("security.policy.names_hint")}
          error={invalid && t("security.policy.invalid", { name: invalid })}
          rows={6}
          spellCheck={false}
          value={text}
          onChange={(event) => setText(event.currentTarget.value)}
        />
      ) : null}
      <Checkbox
        label={t("security.policy.autostart")}
        checked={autostart}
        onChange={(event) => setAutostart(event.currentTarget.checked)}
      />
      <div className="hf-row se-wrap">
        {download(t("security.policy.windows"), "holdfast.reg", toRegistryFile(policy))}
        {download(t("security.policy.linux"), "holdfast.json", `${JSON.stringify(policy, null, 2)}\n`)}
      </div>
      <p className="hf-dim ad-note">{t("security.policy.merge")}</p>
    </div>
  );
}
