// Which roles have to have a second factor.
import { Button, Checkbox } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Role } from "../../../api/types";
import { number } from "../../../i18n/format";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { ManualLink } from "../../Help";
import places from "../../help.json";
import { useAct, useRead } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import { isHigh } from "../people/roles";
import * as calls from "./calls";

const ROLES = ["owner", "admin", "auditor", "member", "guest"] as const;

interface Rules {
  version: number;
  roles: Role[];
}

function useRoleNames() {
  const { t } = useTranslation();
  return (roles: Role[]) => roles.map((role) => t(`role.${role}`)).join(t("common.list_separator"));
}

export function FactorRules() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const names = useRoleNames();
  const { data, error, isPending, refetch } = useRead(["factor-rules"], calls.factorRules);
  return (
    <Card
      title={t("security.factor.title")}
      note={t("security.factor.intro")}
      actions={<ManualLink to={places["security.factor"]}>{t("security.factor.manual")}</ManualLink>}
    >
      <ErrorNote error={error} onRetry={() => void refetch()} />
      {isPending ? <Loading /> : null}
      {data ? (
        <Facts
          items={[
            [t("security.factor.enrolled"), number(data.enrolled)],
            [t("security.factor.missing"), number(data.missing)],
            ...(canChange ? [] : [[t("security.factor.roles"), names(data.roles) || t("console.none")] as const]),
          ]}
        />
      ) : null}
      {data && canChange ? <Choice held={data} /> : null}
    </Card>
  );
}

function Choice({ held }: { held: Rules }) {
  const { t } = useTranslation();
  const { me, isOwner } = useAccess();
  const names = useRoleNames();
  const [chosen, setChosen] = useState<Role[] | null>(null);
  const [asking, setAsking] = useState(false);
  const roles = chosen ?? held.roles;
  const added = roles.filter((role) => !held.roles.includes(role));
  const same = added.length === 0 && roles.length === held.roles.length;
  const act = useAct(() => calls.setFactorRules(held.version, roles), [["factor-rules"], ["sign-in"]]);
  const save = () => act.mutateAsync(undefined).then(() => setChosen(null));
  return (
    <>
      <Checkbox.Group
        label={t("security.factor.roles")}
        description={isOwner ? undefined : t("security.factor.owners_only")}
        value={roles}
        onChange={(next) => setChosen(ROLES.filter((role) => next.includes(role)))}
      >
        <div className="se-roles">
          {ROLES.map((role) => (
            <Checkbox key={role} value={role} label={t(`role.${role}`)} disabled={isHigh(role) && !isOwner} />
          ))}
        </div>
      </Checkbox.Group>
      <div className="hf-row">
        <Button variant="default" disabled={same} onClick={() => setAsking(true)}>
          {t("common.save")}
        </Button>
        <span role="status" className="hf-dim">
          {act.isSuccess && same ? t("common.saved") : null}
        </span>
      </div>
      <Confirm
        calm
        opened={asking}
        title={roles.length > 0 ? t("security.factor.ask", { roles: names(roles) }) : t("security.factor.ask_none")}
        text={t(`security.factor.${added.includes(me.user.role) ? "you_too" : added.length > 0 ? "at_once" : "stays"}`)}
        confirm={t("common.save")}
        onConfirm={save}
        onClose={() => setAsking(false)}
      />
    </>
  );
}
