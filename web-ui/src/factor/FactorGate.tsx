// Shown instead of the chat while somebody's role demands a second factor and they have none.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Me, ServerInfo } from "../api/types";
import { Frame } from "../login/Frame";
import { signOut } from "../session/sign-out";
import { Codes } from "./Codes";
import type { Made } from "./calls";
import { Enrol } from "./Enrol";

export function FactorGate({ server, me, onDone }: { server: ServerInfo; me: Me; onDone: () => void }) {
  const { t } = useTranslation();
  const [made, setMade] = useState<Made | null>(null);
  const whose = { username: me.user.username, organisation: server.organisation };
  return (
    <Frame title={t(made ? "factor.codes" : "factor.set_up")} subtitle={made ? null : t("factor.must", whose)}>
      <div className="lg-body fa-part">
        {made ? (
          <Codes made={made} whose={whose} onDone={onDone} />
        ) : (
          <Enrol onMade={setMade} onExists={onDone}>
            <Button variant="subtle" onClick={signOut}>
              {t("common.logout")}
            </Button>
          </Enrol>
        )}
      </div>
    </Frame>
  );
}
