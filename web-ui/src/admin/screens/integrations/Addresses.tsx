// Where this server may post anything: nowhere, until an administrator names it.
import { Button, Textarea } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { useSubmit } from "../../../login/fields";
import { ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useRead } from "../../reading";
import { Card } from "../../ui/Page";
import { addresses, type Addresses as Rules, updateAddresses } from "./calls";

export function Addresses() {
  const { t } = useTranslation();
  const { data, error, refetch } = useRead(["addresses"], addresses);
  return (
    <Card title={t("programs.addresses")} note={t("programs.addresses_note")}>
      <ErrorNote error={error} onRetry={refetch} />
      {data ? <Form key={data.version} rules={data} onSaved={() => void refetch()} /> : null}
    </Card>
  );
}

function Form({ rules, onSaved }: { rules: Rules; onSaved: () => void }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const before = rules.allowed.join("\n");
  const [allowed, setAllowed] = useState(before);
  const [pem, setPem] = useState(rules.ca_pem);
  const { busy, error, submit } = useSubmit(async () => {
    const list = allowed.split(/[\s,，]+/).filter((one) => one !== "");
    await updateAddresses({ ...rules, allowed: list, ca_pem: pem });
    onSaved();
  });
  return (
    <form className="hf-stack" onSubmit={submit}>
      <Textarea
        autosize
        minRows={2}
        maxRows={12}
        spellCheck={false}
        classNames={{ input: "ad-mono" }}
        readOnly={!canChange}
        label={t("programs.allowed")}
        description={t("programs.allowed_hint")}
        placeholder={t("programs.allowed_example")}
        value={allowed}
        onChange={(event) => setAllowed(event.currentTarget.value)}
      />
      <Textarea
        autosize
        minRows={2}
        maxRows={8}
        spellCheck={false}
        classNames={{ input: "ad-mono" }}
        readOnly={!canChange}
        label={t("programs.ca")}
        description={t("programs.ca_hint")}
        placeholder={t("programs.ca_example")}
        value={pem}
        onChange={(event) => setPem(event.currentTarget.value)}
      />
      <ErrorNote error={error} />
      {canChange ? (
        <div className="hf-row" data-end>
          <Button type="submit" loading={busy} disabled={allowed === before && pem === rules.ca_pem}>
            {t("common.save")}
          </Button>
        </div>
      ) : null}
    </form>
  );
}
