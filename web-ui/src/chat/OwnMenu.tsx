// The signed-in person: preferences and signing out.
import { Menu, UnstyledButton, VisuallyHidden } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useLive } from "../store/live";
import { Icon } from "../ui/icons";
import { joinedChannel } from "../voice-calls/load";
import { Avatar } from "./Avatar";
import { useLogout } from "./dialogs/Logout";
import { useNames } from "./names";
import { useNav } from "./nav";
import { useGo } from "./router";

/** Who may look into the console. */
const CONSOLE_ROLES = new Set(["auditor", "admin", "owner"]);

export function OwnMenu() {
  const isInCall = joinedChannel.use() !== null;
  const { t } = useTranslation();
  const go = useGo();
  const { narrow } = useNav();
  const me = useLive((state) => state.me);
  const name = useNames()(me.id);
  const online = useLive((state) => state.link.status === "online");
  const [logOut, logoutQuestion] = useLogout();
  return (
    <>
      <Menu position={narrow ? "top-end" : "top-start"} width={250}>
        <Menu.Target>
          <UnstyledButton className="ch-me">
            <Avatar id={me.id} name={name} size={narrow ? 24 : 32} online={online} />
            {narrow ? (
              t("nav.me")
            ) : (
              <>
                <span className="hf-pick-text">
                  <span className="ch-me-name">{name}</span>
                  <small>{online ? t("nav.online") : t("nav.offline")}</small>
                </span>
                <Icon name="more" size={16} />
              </>
            )}
            <VisuallyHidden>{t("nav.menu")}</VisuallyHidden>
          </UnstyledButton>
        </Menu.Target>
        <Menu.Dropdown>
          <Menu.Item leftSection={<Icon name="clock" size={16} />} onClick={() => go.dialog("status")}>
            {t("nav.status")}
          </Menu.Item>
          <Menu.Item leftSection={<Icon name="settings" size={16} />} onClick={() => go.dialog("preferences")}>
            {t("nav.preferences")}
          </Menu.Item>
          <Menu.Item leftSection={<Icon name="phone" size={16} />} onClick={go.phones}>
            {t("nav.phones")}
          </Menu.Item>
          <Menu.Item leftSection={<Icon name="archive" size={16} />} onClick={() => go.dialog("files")}>
            {t("nav.files")}
          </Menu.Item>
          {narrow ? null : (
            <Menu.Item leftSection={<Icon name="code" size={16} />} onClick={() => go.dialog("keys")}>
              {t("nav.keys")}
            </Menu.Item>
          )}
          {CONSOLE_ROLES.has(me.role) ? (
            <Menu.Item
              component="a"
              href="/admin"
              target={isInCall ? "_blank" : undefined}
              leftSection={<Icon name="shield" size={16} />}
            >
              {t("nav.console")}
            </Menu.Item>
          ) : null}
          <Menu.Item leftSection={<Icon name="logout" size={16} />} onClick={logOut}>
            {t("common.logout")}
          </Menu.Item>
        </Menu.Dropdown>
      </Menu>
      {logoutQuestion}
    </>
  );
}
