// Who would join and who does not match. Nobody is approved or removed unless the manager selects them.
import { Button, Checkbox } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { PersonLine } from "../chat/dialogs/people";
import { useSubmit } from "../login/fields";
import { ErrorNote, Loading } from "../ui/feedback";
import * as calls from "./calls";
import { Step } from "./Step";

const LISTS = ["held", "others", "unverified", "joining"] as const;
type List = (typeof LISTS)[number];
const ROWS_FIRST = 8;
const ROWS_MORE = 100;

interface Props {
  channelId: string;
  request: { departments: string[]; group_ids: string[] };
  onBack: () => void;
  onSaved: () => void;
}

export function RulePreview({ channelId, request, onBack, onSaved }: Props) {
  const { t } = useTranslation();
  const found = useQuery({
    queryKey: ["member-rule-preview", channelId, request],
    queryFn: () => calls.preview(channelId, request),
    gcTime: 0,
  });
  const { data } = found;
  const [selected, setSelected] = useState<Partial<Record<List, string[]>>>({});
  const remove = [...(selected.held ?? []), ...(selected.others ?? [])];
  const { busy, error, submit } = useSubmit(() =>
    calls
      .setRule(channelId, {
        ...request,
        remove,
        approve: selected.unverified ?? [],
        reviewed: data?.held.users.map(({ id }) => id) ?? [],
      })
      .then(onSaved),
  );
  const lists = LISTS.filter((list) => data?.[list].count);
  return (
    <Step>
      {request.departments.length + request.group_ids.length === 0 ? <span>{t("member_rule.ends")}</span> : null}
      {found.isPending ? <Loading /> : null}
      <ErrorNote error={found.error} onRetry={() => void found.refetch()} />
      {data && lists.length === 0 ? <span>{t("member_rule.no_changes")}</span> : null}
      {data &&
        lists.map((list) => (
          <People
            key={list}
            list={list}
            people={data[list]}
            selected={selected[list] ?? []}
            onSelect={(ids) => setSelected({ ...selected, [list]: ids })}
          />
        ))}
      <ErrorNote error={error} />
      <div className="hf-row" data-end>
        <Button variant="default" onClick={onBack}>
          {t("common.back")}
        </Button>
        <Button
          {...(remove.length > 0 ? { color: "red" } : {})}
          loading={busy}
          disabled={!data}
          onClick={() => submit()}
        >
          {remove.length > 0 ? t("member_rule.save_and_remove", { count: remove.length }) : t("common.save")}
        </Button>
      </div>
    </Step>
  );
}

interface PeopleProps {
  list: List;
  people: calls.PreviewPeople;
  selected: string[];
  onSelect: (ids: string[]) => void;
}

function People({ list, people: { users, count }, selected, onSelect }: PeopleProps) {
  const { t } = useTranslation();
  const [rows, setRows] = useState(ROWS_FIRST);
  const title = t(`member_rule.${list}`, { number: count });
  const isAll = selected.length === users.length;
  const toggle = (id: string) =>
    onSelect(selected.includes(id) ? selected.filter((one) => one !== id) : [...selected, id]);
  const Row = list === "joining" ? "div" : "label";
  return (
    <section aria-label={title} className="ug-people">
      <div className="ch-section-row">
        <h3>{title}</h3>
        {list !== "joining" && users.length > 1 ? (
          <Button size="compact-sm" variant="subtle" onClick={() => onSelect(isAll ? [] : users.map(({ id }) => id))}>
            {t(isAll ? "member_rule.select_none" : "member_rule.select_all")}
          </Button>
        ) : null}
      </div>
      <p className="hf-dim">{t(`member_rule.${list}_hint`)}</p>
      {count > users.length ? <p className="hf-dim">{t("member_rule.cut", { number: users.length })}</p> : null}
      {users.slice(0, rows).map((user) => (
        <Row key={user.id} className="hf-pick-row">
          {list === "joining" ? null : (
            <Checkbox checked={selected.includes(user.id)} onChange={() => toggle(user.id)} />
          )}
          <PersonLine user={user} />
        </Row>
      ))}
      {users.length > rows ? (
        <Button variant="subtle" onClick={() => setRows(rows + ROWS_MORE)}>
          {t("common.more")}
        </Button>
      ) : null}
    </section>
  );
}
