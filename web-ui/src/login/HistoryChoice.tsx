// The way on when two installations wrote to one repository at the same time: the admin says whose backups are meant.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type ApiError, toApiError } from "../api/errors";
import { ambiguousHistories } from "../ui/histories";
import { Refused } from "../ui/Refused";

/** Any other error is shown as it is. */
export function HistoryChoice({
  error,
  onChoose,
}: {
  error: ApiError | null;
  onChoose: (id: string) => Promise<void>;
}) {
  const { t } = useTranslation();
  const [busy, setBusy] = useState("");
  const [failure, setFailure] = useState<ApiError | null>(null);
  const histories = error?.code === "history_ambiguous" ? ambiguousHistories(error.message) : [];
  if (histories.length === 0) return <Refused error={error} />;
  const choose = (id: string) => {
    setBusy(id);
    setFailure(null);
    onChoose(id)
      .catch((cause) => setFailure(toApiError(cause)))
      .finally(() => setBusy(""));
  };
  return (
    <>
      <div className="hf-note" data-tone="warn" role="alert">
        {t("histories.installations")}
      </div>
      {histories.map(({ id, organisation, until }) => (
        <div key={id}>
          <Button fullWidth variant="default" loading={busy === id} onClick={() => choose(id)}>
            {t("restore.found", { organisation })}
          </Button>
          <small className="hf-dim">{t("histories.until", { id, time: until })}</small>
        </div>
      ))}
      <Refused error={failure} />
    </>
  );
}
