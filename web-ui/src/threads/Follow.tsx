// How one follows a thread: notified of replies, quietly, or not at all. The same on all devices.
import { Menu } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { useLive } from "../store/live";
import type { Thread } from "../store/state";
import { ErrorNote } from "../ui/feedback";
import { Icon } from "../ui/icons";
import * as calls from "./calls";

const LEVELS = ["followed", "quiet", "not_followed"] as const;
type Level = (typeof LEVELS)[number];

const levelOf = (thread: Thread | undefined): Level =>
  thread?.read_seq == null ? "not_followed" : thread.quiet ? "quiet" : "followed";

export function Follow({ id }: { id: string }) {
  const { t } = useTranslation();
  const level = useLive((state) => levelOf(state.threads[id]));
  const [error, setError] = useState<unknown>(null);
  const choose = (next: Level) => {
    setError(null);
    calls.follow(id, next !== "not_followed", next === "quiet").catch(setError);
  };
  return (
    <>
      <Menu position="bottom-start" width={260}>
        <Menu.Target>
          <button type="button" className="th-level">
            <Icon name={level === "followed" ? "bell" : "mute"} size={15} />
            {t(`threads.${level}`)}
            <Icon name="chevron" size={13} />
          </button>
        </Menu.Target>
        <Menu.Dropdown aria-label={t("threads.notify")}>
          {LEVELS.map((one) => (
            <Menu.RadioItem
              key={one}
              value={one}
              checked={one === level}
              checkIcon={<Icon name="check" size={16} />}
              closeMenuOnClick
              onChange={() => choose(one)}
            >
              {t(`threads.${one}`)}
              <small className="th-hint">{t(`threads.${one}_hint`)}</small>
            </Menu.RadioItem>
          ))}
        </Menu.Dropdown>
      </Menu>
      <ErrorNote error={error} />
    </>
  );
}
