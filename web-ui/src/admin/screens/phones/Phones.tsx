// Whether phones are notified and what they show, and whose phone is silent.
import { Checkbox } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useGoTo } from "../../address";
import { useAct, useRead } from "../../reading";
import { Card, Cards, Facts } from "../../ui/Page";
import { State } from "../../ui/State";
import { Table } from "../../ui/Table";
import { When } from "../../ui/When";
import { useSome } from "../people/some";
import { AppFile } from "./AppFile";
import * as calls from "./calls";
import { Save, ShowsChoice } from "./parts";

/** The answer has every phone, so it is asked for less often than other figures. */
const EVERY_MS = 10_000;

export function Phones() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { data, error, isPending, refetch } = useRead(["phones"], calls.phones, { everyMs: EVERY_MS });
  return (
    <div className="hf-stack">
      <ErrorNote error={error} onRetry={() => void refetch()} />
      {isPending ? <Loading /> : null}
      {data ? (
        <>
          <Cards>
            <Card
              title={t("reach.phones.title")}
              note={t("reach.phones.intro")}
              actions={<State tone={data.on ? "good" : "off"}>{t(data.on ? "reach.on" : "console.state.off")}</State>}
            >
              {canChange ? (
                <Rules held={data} />
              ) : (
                <Facts items={[[t("reach.shows.label"), t(`reach.shows.${data.shows}`)]]} />
              )}
            </Card>
            <AppFile held={data} />
          </Cards>
          <List phones={data.items} />
        </>
      ) : null}
    </div>
  );
}

function Rules({ held }: { held: calls.Phones }) {
  const { t } = useTranslation();
  const [change, setChange] = useState<{ on?: boolean; shows?: calls.Shows } | null>(null);
  const { on, shows } = { ...held, ...change };
  const save = useAct(() => calls.setPhones(held, { on, shows }), [["phones"]]);
  return (
    <form
      className="hf-stack"
      onSubmit={(event) => {
        event.preventDefault();
        save.mutate(undefined, { onSuccess: () => setChange((now) => (now === change ? null : now)) });
      }}
    >
      <Checkbox
        label={t("reach.phones.on")}
        checked={on}
        onChange={(event) => setChange({ ...change, on: event.currentTarget.checked })}
      />
      <ShowsChoice
        hint={t("reach.phones.shows")}
        value={shows}
        onChange={(to) => setChange({ ...change, shows: to })}
      />
      <ErrorNote error={save.error} />
      <Save busy={save.isPending} changed={change !== null} saved={save.isSuccess} />
    </form>
  );
}

function List({ phones }: { phones: calls.Phone[] }) {
  const { t } = useTranslation();
  const goTo = useGoTo();
  const silent = phones.filter((phone) => !phone.connected);
  const some = useSome([...silent, ...phones.filter((phone) => phone.connected)]);
  const counts = { all: number(phones.length), silent: number(silent.length) };
  const heard = ({ connected, heard_ms }: calls.Phone) =>
    connected ? t("console.now") : heard_ms ? <When ms={heard_ms} /> : t("reach.list.unheard");
  return (
    <Card
      title={t("reach.list.title")}
      note={silent.length > 0 ? t("reach.list.silent_hint") : null}
      actions={phones.length > 0 ? <span className="ad-note">{t("reach.list.counts", counts)}</span> : null}
    >
      <Table<calls.Phone>
        {...some}
        label={t("reach.list.title")}
        columns={[
          { name: t("reach.person"), cell: (phone) => phone.display_name || phone.username },
          { name: t("reach.list.device"), cell: (phone) => phone.device },
          {
            name: t("reach.list.state"),
            cell: ({ connected }) => (
              <State tone={connected ? "good" : "warn"}>
                {t(connected ? "reach.list.connected" : "reach.list.silent")}
              </State>
            ),
          },
          { name: t("reach.list.heard"), cell: heard },
          { name: t("reach.list.added"), cell: (phone) => <When ms={phone.created_ms} />, minor: true },
        ]}
        keyOf={(phone) => phone.id}
        onOpen={(phone) => goTo("people", { person: phone.user_id })}
        empty={t("reach.list.none")}
      />
      <a className="ad-help" href="/phones">
        {t("reach.list.page")}
      </a>
    </Card>
  );
}
