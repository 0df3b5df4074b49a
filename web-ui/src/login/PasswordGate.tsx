// Shown instead of the chat while the account has an expired password, or one that an administrator chose.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { Me, ServerInfo } from "../api/types";
import { signOut } from "../session/sign-out";
import { ChangePassword } from "./ChangePassword";
import { Frame } from "./Frame";

export default function PasswordGate({ server, me, onDone }: { server: ServerInfo; me: Me; onDone: () => void }) {
  const { t } = useTranslation();
  const cause = me.password_expired ? "expired" : "must";
  return (
    <Frame title={t(`password.${cause}_title`)} subtitle={t(`password.${cause}_intro`)}>
      <ChangePassword username={me.user.username} minChars={server.min_password_chars} onDone={onDone}>
        <Button variant="subtle" onClick={signOut}>
          {t("common.logout")}
        </Button>
      </ChangePassword>
    </Frame>
  );
}
