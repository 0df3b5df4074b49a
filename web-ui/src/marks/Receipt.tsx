// A message that everybody is asked to confirm: a button for those who are asked, and for all who has and who has not.
import { Button, Modal } from "@mantine/core";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { useSubmit } from "../login/fields";
import { useLive } from "../store/live";
import { channelOf } from "../store/place";
import { ErrorNote } from "../ui/feedback";
import { Icon as Common } from "../ui/icons";
import { Confirmations } from "./Confirmations";
import * as calls from "./calls";

export function Receipt({ message }: { message: Message }) {
  const { t } = useTranslation();
  const own = useLive((state) => state.me.id === message.sender_id);
  // The total changes with the members, not with their confirmations.
  const memberEpoch = useLive((state) => state.memberEpoch[channelOf(message)] ?? 0);
  const status = useQuery({
    queryKey: ["receipt", message.id, memberEpoch],
    queryFn: () => calls.receiptStatus(message),
    placeholderData: keepPreviousData,
  });
  const total = status.data?.total;
  const asked = status.data?.asked ?? (status.isError && !own);
  const [asking, setAsking] = useState(false);
  const { busy, error, submit } = useSubmit(async () => {
    await calls.confirm(message);
  });
  const { confirmed = 0, mine = false } = message.receipt ?? {};
  return (
    <div className="mk-receipt">
      {mine || !asked ? null : (
        <Button
          size="compact-sm"
          className="mk-confirm"
          loading={busy}
          onClick={() => submit()}
          leftSection={<Common name="check" size={15} />}
        >
          {t("marks.confirm")}
        </Button>
      )}
      <button
        type="button"
        className="mk-told"
        onClick={() => {
          setAsking(true);
          void status.refetch();
        }}
      >
        {mine ? t("marks.confirmed_too") : null}{" "}
        {total == null
          ? t("marks.confirmed_count", { count: confirmed })
          : t("marks.confirmed", { count: confirmed, all: Math.max(total, confirmed) })}
      </button>
      <ErrorNote error={error} />
      {asking ? (
        <Modal
          opened
          size={520}
          onClose={() => setAsking(false)}
          title={t("marks.receipts")}
          closeButtonProps={{ "aria-label": t("common.close") }}
        >
          <Confirmations message={message} own={own} onDone={() => setAsking(false)} />
        </Modal>
      ) : null}
    </div>
  );
}
