// Handing over on purpose, and what came of it.
import { CloseButton } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { find } from "../../../api/node-search";
import { number, timeOfDay } from "../../../i18n/format";
import { Confirm } from "../../../ui/Confirm";
import type { PairStatus } from "./calls";
import * as calls from "./calls";
import { judge } from "./judge";
import { useNaming } from "./names";

/** The page goes on with the new active server, which says so at once. */
const LOOK_MS = 5_000;

export interface HandedOver {
  /** Who is active since. */
  to: number;
  atMs: number;
  /** From the order to the answer: nobody waited for longer. */
  tookMs: number;
}

export function Switchover({
  opened,
  status,
  onDone,
  onClose,
}: {
  opened: boolean;
  status: PairStatus;
  onDone: (done: HandedOver) => void;
  onClose: () => void;
}) {
  const { t } = useTranslation();
  const { names } = useNaming(status);
  const queries = useQueryClient();
  const act = async () => {
    const begun = performance.now();
    const { member } = await calls.switchOver();
    onDone({ to: member ?? 0, atMs: Date.now(), tookMs: performance.now() - begun });
    await find({ forMs: LOOK_MS });
    await queries.invalidateQueries();
  };
  return (
    <Confirm
      opened={opened}
      calm
      title={t("pairing.switchover.title")}
      text={t(
        judge(status) === "copying_files" ? "pairing.switchover.files_pending" : "pairing.switchover.text",
        names,
      )}
      confirm={t("pairing.switchover.confirm")}
      onConfirm={act}
      onClose={onClose}
    />
  );
}

/** Stays until it is closed: also says when the server that handed over has everything again. */
export function SwitchoverDone({
  done,
  status,
  onClose,
}: {
  done: HandedOver;
  status: PairStatus;
  onClose: () => void;
}) {
  const { t } = useTranslation();
  const { name, names } = useNaming(status);
  const to = status.members.find((member) => member.number === done.to);
  const ready = status.active === done.to && judge(status) === "protected";
  return (
    <div className="hf-note pr-done" role="status">
      <span>
        {t("pairing.switchover.done", {
          name: to ? name(to) : names.other,
          time: timeOfDay(done.atMs),
          seconds: number(Math.max(0.1, Math.round(done.tookMs / 100) / 10)),
        })}{" "}
        {t(ready ? "pairing.switchover.ready" : "pairing.switchover.following")}
      </span>
      <CloseButton size="sm" aria-label={t("common.close")} onClick={onClose} />
    </div>
  );
}
