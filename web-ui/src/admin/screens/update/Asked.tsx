// What is asked before something happens, with what it means: the update itself, the way back, the word that all is well.
import { Button, Checkbox, Modal } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import { Confirm } from "../../../ui/Confirm";
import { Refused } from "../../../ui/Refused";
import { useAct } from "../../reading";
import * as calls from "./calls";
import type { Goal } from "./drive";
import { useNameOf } from "./machines";
import { inOrder, type Machine, PASSABLE } from "./plan";
import { isRunning } from "./rollout";
import type { Offered } from "./types";

interface Dialog {
  opened: boolean;
  machines: readonly Machine[];
  onClose: () => void;
}

/** Says what will happen. What is unusual has to be chosen. */
export function Begin({
  opened,
  machines,
  offered,
  onBegin,
  onClose,
}: Dialog & { offered: Offered | null; onBegin: (goal: Goal) => Promise<void> }) {
  const { t } = useTranslation();
  const nameOf = useNameOf();
  const [agreed, setAgreed] = useState<readonly string[]>([]);
  const beginning = useAct(onBegin, [["update"]], onClose);
  if (!offered) return null;
  const isPair = machines.length > 1;
  const checks = machines.flatMap(({ update }) =>
    update?.offered?.version === offered.version ? update.offered.checks : [],
  );
  const unusual = [...PASSABLE].filter((code) => checks.some((check) => check.code === code && !check.ok));
  const runs = inOrder(machines).at(-1)?.update?.version ?? "";
  const [first, second] = inOrder(machines).map(nameOf);
  const values = { version: offered.version, before: runs, first, second };
  const noBackup = unusual.includes("backup");
  const close = () => {
    setAgreed([]);
    beginning.reset();
    onClose();
  };
  return (
    <Modal
      opened={opened}
      onClose={close}
      size="lg"
      title={t("update.begin", values)}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      <div className="hf-stack">
        <ol className="up-plan">
          {isPair ? <li>{t("update.plan.standby", values)}</li> : null}
          {noBackup ? null : <li>{t("update.plan.backup")}</li>}
          {isPair ? <li>{t("update.plan.active", values)}</li> : <li>{t("update.plan.restart")}</li>}
          <li>{t("update.plan.back", values)}</li>
        </ol>
        {isPair ? <span className="hf-dim">{t("update.plan.open")}</span> : null}
        {unusual.map((code) => (
          <Checkbox
            key={code}
            label={t(`update.agree.${code as "version" | "backup"}.label`, values)}
            description={t(`update.agree.${code as "version" | "backup"}.text`, values)}
            checked={agreed.includes(code)}
            onChange={({ currentTarget: { checked } }) =>
              setAgreed(checked ? [...agreed, code] : agreed.filter((other) => other !== code))
            }
          />
        ))}
        <Refused error={beginning.error ? toApiError(beginning.error) : null} />
        <div className="hf-row" data-end>
          <Button variant="default" onClick={close}>
            {t("common.cancel")}
          </Button>
          <Button
            data-autofocus
            loading={beginning.isPending}
            disabled={unusual.some((code) => !agreed.includes(code))}
            onClick={() =>
              beginning.mutate({
                way: "on",
                version: offered.version,
                allow_downgrade: agreed.includes("version"),
                without_backup: agreed.includes("backup"),
              })
            }
          >
            {t("update.begin_now")}
          </Button>
        </div>
      </div>
    </Modal>
  );
}

export function Back({ opened, machines, onBegin, onClose }: Dialog & { onBegin: (goal: Goal) => Promise<void> }) {
  const { t } = useTranslation();
  const rollout = machines[0]?.update?.rollout;
  const version = isRunning(rollout)
    ? rollout.from
    : (machines.find(({ update }) => update?.before)?.update?.before ?? "");
  return (
    <Confirm
      opened={opened && version !== ""}
      title={t("update.back.open", { version })}
      text={t(machines.length > 1 ? "update.back.text_pair" : "update.back.text", { version })}
      confirm={t("update.back.confirm")}
      onConfirm={() => onBegin({ way: "back", version, allow_downgrade: false, without_backup: false })}
      onClose={onClose}
    />
  );
}

export function Stay({ opened, machines, onClose }: Dialog) {
  const { t } = useTranslation();
  const open = inOrder(machines).filter(({ update }) => update && !update.accepted);
  const version = machines[0]?.update?.version ?? "";
  const before = open.find(({ update }) => update?.before)?.update?.before;
  const accepting = useAct(async () => {
    // The active one first: it holds back what is new for both.
    for (const { url } of open.reverse()) await calls.accept(url);
  }, [["update"]]);
  return (
    <Confirm
      opened={opened && open.length > 0}
      calm
      title={t(before ? "update.accept.open" : "update.release")}
      text={before ? t("update.accept.text", { version, before }) : t("update.release_text")}
      confirm={t(before ? "update.accept.confirm" : "update.release")}
      onConfirm={() => accepting.mutateAsync(undefined)}
      onClose={onClose}
    />
  );
}
