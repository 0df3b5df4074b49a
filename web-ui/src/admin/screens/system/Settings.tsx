// Every setting in one list that can be searched: those of the organisation and those of each machine.
import "./system.css";
import { useTranslation } from "react-i18next";
import { PageLink, useAddress } from "../../address";
import { Page } from "../../ui/Page";
import { SearchField } from "../../ui/SearchField";
import { MachineSettings, useMachineSettings } from "./MachineSettings";
import { OrganisationSettings, useOrganisationSettings } from "./OrganisationSettings";

export default function Settings() {
  const { t } = useTranslation();
  const { params, change } = useAddress();
  const wanted = (params.q ?? "").toLowerCase().split(/\s+/).filter(Boolean);
  const matches = (...texts: string[]) => {
    const text = texts.join(" ").toLowerCase();
    return wanted.every((word) => text.includes(word));
  };
  const own = useOrganisationSettings(matches);
  const machines = useMachineSettings(matches);
  return (
    <Page
      title={t("console.page.settings")}
      intro={
        <>
          {t("console.chat_settings_hint")}{" "}
          <PageLink to="chat" className="ad-open">
            {t("console.page.chat")}
          </PageLink>
        </>
      }
    >
      <SearchField
        label={t("system.settings.search")}
        placeholder={t("system.settings.search_hint")}
        value={params.q ?? ""}
        onSearch={(q) => change({ q })}
      />
      {own.length > 0 ? <OrganisationSettings fields={own} /> : null}
      <MachineSettings {...machines} />
      {own.length + machines.found.length === 0 && !machines.isPending ? (
        <p className="hf-dim" role="status">
          {t("console.nothing")}
        </p>
      ) : null}
    </Page>
  );
}
