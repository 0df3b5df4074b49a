// Removing a directory, after naming the accounts that are left without a way in.
import { useTranslation } from "react-i18next";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAct, useRead } from "../../reading";
import { TypedConfirm } from "../../ui/TypedConfirm";
import { nameOf } from "../people/parts";
import * as calls from "./calls";
import { Names } from "./parts";

export function Removal({ directory, onClose }: { directory: calls.Directory; onClose: () => void }) {
  const { t } = useTranslation();
  const { name } = directory.settings;
  const found = useRead(["directory-accounts", directory.id], () => calls.accounts(directory));
  const names = found.data?.items.map(nameOf) ?? [];
  // Forced only when accounts were shown.
  const remove = useAct(() => calls.remove(directory, names.length > 0), calls.CHANGES);
  const confirm = () => remove.mutateAsync(undefined, { onError: () => void found.refetch() });
  return (
    <TypedConfirm
      opened
      title={t("directories.remove.ask", { name })}
      word={name}
      confirm={t("console.remove")}
      onConfirm={confirm}
      onClose={onClose}
    >
      <ErrorNote error={found.error} onRetry={() => void found.refetch()} />
      {found.isPending ? <Loading /> : null}
      {names.length > 0 ? (
        <div className="hf-note di-note" data-tone="warn">
          {t("directories.remove.accounts", { count: names.length })}
          <Names names={names} />
        </div>
      ) : found.isSuccess ? (
        t("directories.remove.unused")
      ) : null}
    </TypedConfirm>
  );
}
