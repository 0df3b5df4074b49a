// Taking a member out of the pair for ever. If it has the last copy of some files, that takes a second confirmation.
import { Checkbox } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import { number } from "../../../i18n/format";
import { TypedConfirm } from "../../ui/TypedConfirm";
import type { Member, PairStatus } from "./calls";
import * as calls from "./calls";
import { lastCopies } from "./judge";
import { useNaming } from "./names";

export function Removal({
  member,
  status,
  onClose,
}: {
  member: Member | undefined;
  status: PairStatus;
  onClose: () => void;
}) {
  const { t } = useTranslation();
  const { name } = useNaming(status);
  const queries = useQueryClient();
  // While the dialog fades out it still says whom it was about.
  const held = useRef(member);
  if (member) held.current = member;
  const shown = held.current;
  /** After a refusal: how many files only this member has, and whether the admin accepts losing them. */
  const [loss, setLoss] = useState<{ member: number; files: number; accepted: boolean } | null>(null);
  if (!shown) return null;
  const lost = loss?.member === shown.number ? loss : null;
  const force = lost?.accepted ?? false;
  const remove = async () => {
    try {
      await calls.removeMember(shown.number, force);
    } catch (cause) {
      const { code, message } = toApiError(cause);
      if (code === "pair_last_copy")
        setLoss({ member: shown.number, files: lastCopies(message, status), accepted: false });
      throw cause;
    }
    await queries.invalidateQueries({ queryKey: ["pair"] });
  };
  return (
    <TypedConfirm
      opened={member !== undefined}
      title={t("pairing.remove.title", { name: name(shown) })}
      word={shown.name}
      confirm={t(force ? "pairing.remove.confirm_force" : "pairing.remove.confirm")}
      onConfirm={remove}
      onClose={() => {
        setLoss(null);
        onClose();
      }}
    >
      <div className="pr-summary">
        <p className="pr-text">{t(shown.kind === "witness" ? "pairing.remove.witness" : "pairing.remove.standby")}</p>
        <p className="pr-text">{t("pairing.remove.for_ever", { number: shown.number })}</p>
        {lost ? (
          <Checkbox
            color="red"
            label={t("pairing.remove.accept_loss", { count: lost.files, files: number(lost.files) })}
            description={t("pairing.remove.accept_loss_hint")}
            checked={lost.accepted}
            onChange={(event) => setLoss({ ...lost, accepted: event.currentTarget.checked })}
          />
        ) : null}
      </div>
    </TypedConfirm>
  );
}
