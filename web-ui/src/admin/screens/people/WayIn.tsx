// How somebody signs in: with which password, with a second factor or without; and taking either away.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { User } from "../../../api/types";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAct, useRead } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import * as calls from "./calls";
import { nameOf } from "./parts";

const ACTS = { reset: calls.resetFactor, unlink: calls.unlink, undo: calls.undoLink };

export const useWay = (user: User) => useRead(["sign-in", user.id], () => calls.way(user.id));

export function WayIn({ user, mayChange }: { user: User; mayChange: boolean }) {
  const { t } = useTranslation();
  const { data: way, error, refetch } = useWay(user);
  if (!way)
    return (
      <Card title={t("staff.way.title")}>
        {error ? <ErrorNote error={error} onRetry={() => void refetch()} /> : <Loading />}
      </Card>
    );
  const factor = way.second_factor
    ? t("staff.way.on", { count: way.recovery_codes_left })
    : t(`staff.way.${way.by_provider ? "provider" : way.second_factor_demanded ? "missing" : "off"}`);
  return (
    <Card title={t("staff.way.title")}>
      <Facts
        items={[
          [
            t("staff.way.with"),
            way.directory_id ? t("staff.way.directory", { name: way.directory_name }) : t("staff.way.local"),
          ],
          [t("staff.way.factor"), factor],
        ]}
      />
      {mayChange && (way.second_factor || way.directory_id) ? (
        <div className="st-buttons">
          {way.second_factor ? <Taking what="reset" user={user} /> : null}
          {way.directory_id ? <Taking what="unlink" user={user} /> : null}
          {way.directory_id ? <Taking what="undo" user={user} /> : null}
        </div>
      ) : null}
    </Card>
  );
}

function Taking({ what, user }: { what: keyof typeof ACTS; user: User }) {
  const { t } = useTranslation();
  const [asking, setAsking] = useState(false);
  const act = useAct(ACTS[what], [["sign-in", user.id], ["user", user.id], ["sessions", user.id], ["acts"]]);
  return (
    <>
      <Button variant="default" onClick={() => setAsking(true)}>
        {t(`staff.way.${what}`)}
      </Button>
      <Confirm
        opened={asking}
        title={t(`staff.way.${what}_ask`, { name: nameOf(user) })}
        text={t(`staff.way.${what}_hint`)}
        confirm={t(`staff.way.${what}`)}
        onConfirm={() => act.mutateAsync(user.id)}
        onClose={() => setAsking(false)}
      />
    </>
  );
}
