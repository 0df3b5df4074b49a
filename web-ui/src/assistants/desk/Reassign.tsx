// Chooses the colleague who gets a case.
import { Button, NativeSelect } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { useSubmit } from "../../login/fields";
import { useLive } from "../../store/live";
import { ErrorNote, Loading } from "../../ui/feedback";
import { assignCase, type Case, listDeskStaff } from "../calls";

export function Reassign({ deskCase, onDone }: { deskCase: Case; onDone: () => void }) {
  const { t } = useTranslation();
  const { channel_id, desk_id, visitor_id, assignee_id } = deskCase;
  const meId = useLive((state) => state.me.id);
  const staff = useQuery({ queryKey: ["desk-staff", desk_id], queryFn: () => listDeskStaff(desk_id), gcTime: 0 });
  const [chosen, setChosen] = useState("");
  const { busy, error, submit } = useSubmit(() => assignCase(channel_id, chosen).then(onDone));
  if (staff.isPending) return <Loading />;
  if (!staff.data) return <ErrorNote error={staff.error} onRetry={() => void staff.refetch()} />;
  const colleagues = staff.data.items
    .filter(({ id }) => ![meId, visitor_id, assignee_id].includes(id))
    .map(({ id, display_name, username }) => ({ value: id, label: `${display_name} (@${username})` }));
  if (colleagues.length === 0)
    return (
      <div className="as-case-form" role="status">
        {t("helpdesk.no_colleague")}
      </div>
    );
  return (
    <form className="as-case-form" onSubmit={submit}>
      <NativeSelect
        label={t("helpdesk.colleague")}
        required
        withAsterisk={false}
        data={["", ...colleagues]}
        value={chosen}
        onChange={(event) => setChosen(event.currentTarget.value)}
      />
      <Button type="submit" loading={busy}>
        {t("helpdesk.assign")}
      </Button>
      <ErrorNote error={error} />
    </form>
  );
}
