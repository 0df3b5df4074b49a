// Security: how people sign in, the certificate that their browsers check, and how their devices come to trust it.
import { useTranslation } from "react-i18next";
import * as chat from "../../../api/calls";
import { offerErrorTexts } from "../../../ui/error-text";
import { useAccess } from "../../access";
import { useRead } from "../../reading";
import { Cards, Page } from "../../ui/Page";
import { BrowserPolicy } from "./BrowserPolicy";
import { Certificate } from "./Certificate";
import { FactorRules } from "./FactorRules";
import "./security.css";
import { mayRead } from "../../duties";
import { SessionTickets } from "./SessionTickets";
import { SignIn } from "./SignIn";
import { Trust } from "./Trust";

offerErrorTexts("security.errors");

export default function Security() {
  const { t } = useTranslation();
  const access = useAccess();
  // Another certificate may have come since the page was opened.
  const server = useRead(["server"], chat.server).data ?? access.server;
  const hasSystem = mayRead(access.me, "system");
  return (
    <Page title={t("console.page.security")} intro={t("security.intro")}>
      {hasSystem ? <Certificate paired={server.addresses.length > 1} /> : null}
      <Cards>
        <Trust server={server} />
        <div className="hf-stack">
          {mayRead(access.me, "security") ? <FactorRules /> : null}
          {hasSystem ? <SignIn /> : null}
          {mayRead(access.me, "security") ? <SessionTickets /> : null}
        </div>
      </Cards>
      {hasSystem ? <BrowserPolicy /> : null}
    </Page>
  );
}
