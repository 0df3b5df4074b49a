// Whether an OpenID provider has accounts of its own, or signs in those of an LDAP directory.
import { Checkbox, NativeSelect, TextInput } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useRead } from "../../reading";
import * as calls from "./calls";

interface Props {
  source: calls.AccountSource | null;
  onSource: (source: calls.AccountSource | null) => void;
  domains: string;
  onDomains: (text: string) => void;
}

const DEFAULT_CLAIM = "preferred_username";
const DEFAULTS = { claim: "", attribute: "", passwords_off: false, checks_second_factor: false };

export function Accounts({ source, onSource, domains, onDomains }: Props) {
  const { t } = useTranslation();
  const directories =
    useRead(["directories"], calls.list).data?.items.filter((one) => one.settings.kind !== "oidc") ?? [];
  if (directories.length === 0) return null;
  const chosen = directories.find((one) => one.id === source?.directory_id);
  const plain = { autoComplete: "off", autoCapitalize: "none", spellCheck: false };
  return (
    <>
      <NativeSelect
        label={t("directories.source.title")}
        description={t("directories.source.hint")}
        data={[
          { value: "", label: t("directories.source.own") },
          ...directories.map((one) => ({ value: one.id, label: one.settings.name })),
        ]}
        value={source?.directory_id ?? ""}
        onChange={({ currentTarget: { value } }) =>
          onSource(value ? { ...DEFAULTS, ...source, directory_id: value } : null)
        }
      />
      {source ? (
        <>
          <TextInput
            {...plain}
            label={t("directories.source.claim")}
            description={t("directories.source.claim_hint")}
            placeholder={DEFAULT_CLAIM}
            value={source.claim}
            onChange={(event) => onSource({ ...source, claim: event.currentTarget.value })}
          />
          <TextInput
            {...plain}
            label={t("directories.source.attribute")}
            placeholder={chosen?.settings.username_attribute}
            value={source.attribute}
            onChange={(event) => onSource({ ...source, attribute: event.currentTarget.value })}
          />
          <TextInput
            {...plain}
            label={t("directories.source.domains")}
            value={domains}
            onChange={(event) => onDomains(event.currentTarget.value)}
          />
          {(["passwords_off", "checks_second_factor"] as const).map((name) => (
            <Checkbox
              key={name}
              label={t(`directories.source.${name}`)}
              checked={source[name]}
              onChange={(event) => onSource({ ...source, [name]: event.currentTarget.checked })}
            />
          ))}
        </>
      ) : null}
    </>
  );
}
