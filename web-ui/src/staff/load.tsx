// The staff directory's row in the sidebar and the frame of its page. The rest loads right after the first page.
import { UnstyledButton } from "@mantine/core";
import { useNavigate, useRouterState } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { UserGroupsButton } from "../groups/load";
import { Icon } from "../ui/icons";
import { later } from "../ui/later";
import { partOf } from "../ui/part";

const load = () => import("./index");
const usePart = partOf(load);
export const [, useStaff] = later(load);

export function DirectoryRow() {
  const { t } = useTranslation();
  const navigate = useNavigate();
  useStaff();
  const path = useRouterState({ select: (state) => state.location.pathname });
  return (
    <UnstyledButton
      className="ch-row ch-threads"
      data-active={path === "/directory" || undefined}
      aria-current={path === "/directory" ? "page" : undefined}
      onClick={() => void navigate({ to: "/directory", search: {} })}
    >
      <span className="ch-row-icon">
        <Icon name="people" size={16} />
      </span>
      <span className="ch-row-name">{t("nav.directory")}</span>
    </UnstyledButton>
  );
}

export function DirectoryPage() {
  const { t } = useTranslation();
  const [part, until] = usePart();
  return (
    <main className="ch-page" id="messages" tabIndex={-1}>
      <header className="ch-header">
        <h1>{t("nav.directory")}</h1>
        <UserGroupsButton />
      </header>
      {part ? <part.Directory /> : until}
    </main>
  );
}
