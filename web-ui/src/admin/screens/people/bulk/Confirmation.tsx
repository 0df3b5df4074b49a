// Asks for a bulk action's value, and says what it will do and to whom.
import { Button, NativeSelect, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Channel, Role, User } from "../../../../api/types";
import { number } from "../../../../i18n/format";
import { ChannelPick } from "../ChannelPick";
import { isHigh } from "../roles";
import type { Change, Kind } from "./changes";
import { NameList, type NameRow } from "./NameList";

/** Administrators and owners are appointed one at a time. */
const ROLES = ["member", "guest", "auditor"] as const;
/** The server's limit for a profile field. */
const DEPARTMENT_CHARS_MAX = 120;

interface Props {
  kind: Kind;
  targets: readonly User[];
  skipped: readonly NameRow[];
  onConfirm: (change: Change) => void;
  onClose: () => void;
}

export function Confirmation({ kind, targets, skipped, onConfirm, onClose }: Props) {
  const { t } = useTranslation();
  const [change, setChange] = useState<Change | null>(kind === "enable" || kind === "disable" ? { kind } : null);
  const admins = kind === "disable" || kind === "role" ? targets.filter(({ role }) => isHigh(role)).length : 0;
  return (
    <div className="hf-stack">
      <ValueField kind={kind} change={change} onChange={setChange} />
      <span>{t(`staff.bulk.consequence.${kind}`)}</span>
      {admins > 0 ? (
        <div className="hf-note" data-tone="warn">
          {t("staff.bulk.admins", { count: admins })}
        </div>
      ) : null}
      <NameList
        title={t("staff.bulk.affected")}
        rows={targets.map((user) => ({ user, note: t(`role.${user.role}`) }))}
      />
      <NameList title={t("staff.bulk.skipped")} rows={skipped} />
      <div className="hf-row st-bulk-end" data-end>
        <Button variant="default" onClick={onClose} data-autofocus>
          {t("common.cancel")}
        </Button>
        <Button
          {...(kind === "disable" ? { color: "red" } : {})}
          disabled={!change || targets.length === 0}
          onClick={() => change && onConfirm(change)}
        >
          {t(`staff.bulk.confirm.${kind}`, { count: targets.length, number: number(targets.length) })}
        </Button>
      </div>
    </div>
  );
}

function ValueField({
  kind,
  change,
  onChange,
}: {
  kind: Kind;
  change: Change | null;
  onChange: (change: Change | null) => void;
}) {
  const { t } = useTranslation();
  switch (kind) {
    case "department":
      return (
        <TextInput
          label={t("staff.department")}
          description={t("staff.bulk.department_hint")}
          maxLength={DEPARTMENT_CHARS_MAX}
          data-autofocus
          onChange={({ currentTarget: { value } }) =>
            onChange(value.trim() ? { kind, department: value.trim() } : null)
          }
        />
      );
    case "channel":
      return (
        <ChannelPick<Channel>
          most={1}
          legend={t("staff.bulk.channel")}
          picked={change?.kind === kind ? [change.channel] : []}
          onChange={([channel]) => onChange(channel ? { kind, channel } : null)}
        />
      );
    case "role":
      return (
        <NativeSelect
          label={t("staff.role")}
          description={change?.kind === kind ? t(`staff.role_hint.${change.role}`) : null}
          inputWrapperOrder={["label", "input", "description"]}
          data={["", ...ROLES.map((value) => ({ value, label: t(`role.${value}`) }))]}
          data-autofocus
          onChange={({ currentTarget: { value } }) => onChange(value ? { kind, role: value as Role } : null)}
        />
      );
    default:
      return null;
  }
}
