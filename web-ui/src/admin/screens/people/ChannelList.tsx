// All channels that an administrator may know of, found by name; those that nobody manages are said first.
import { Button, NativeSelect } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import type { Channel } from "../../../api/types";
import { number } from "../../../i18n/format";
import { useAccess } from "../../access";
import { PageLink, useAddress } from "../../address";
import { usePages } from "../../reading";
import { Card, Page } from "../../ui/Page";
import { State } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import * as calls from "./calls";
import { ChannelName } from "./channel-words";
import { ManagerDialog } from "./ManagerDialog";
import { When } from "./parts";
import { Answer, SearchField, useTypedSearch } from "./searching";
import { NoManager, Unmanaged } from "./Unmanaged";

const SHOWN = ["all", "unmanaged", "archived"] as const satisfies readonly calls.ChannelsShown[];
/** As many managers as a row names. */
const MANAGERS_NAMED = 3;

export function ChannelList() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params, change } = useAddress();
  const search = useTypedSearch();
  const [chosen, setChosen] = useState<Channel | null>(null);
  const show = SHOWN.find((known) => known === params.show) ?? "all";
  const filter = { query: search.query, show };
  const found = usePages(["admin-channels", filter], (cursor) => calls.adminChannels(filter, cursor));
  const current = search.settled && !found.isPlaceholderData;
  const filtered = search.query !== "" || show !== "all";
  if (!canChange && found.error && toApiError(found.error).code === "forbidden") {
    return (
      <Page title={t("console.page.channels")}>
        <Card>
          <span>{t("staff.channels_closed")}</span>
        </Card>
      </Page>
    );
  }
  const columns: Column<calls.AdminChannel>[] = [
    {
      name: t("staff.channel"),
      cell: ({ channel, managed }) =>
        // Only its members look into a private channel, also when it has lost its manager.
        channel.kind === "private" && !managed ? (
          <ChannelName channel={channel} />
        ) : (
          <PageLink to="channels" params={{ ...params, channel: channel.id }} className="st-open">
            <ChannelName channel={channel} />
          </PageLink>
        ),
    },
    {
      name: t("create.kind"),
      minor: true,
      cell: ({ channel }) => (
        <span className="st-states">
          {t(`kind.${channel.kind}`)}
          {channel.archived ? (
            <State tone="off">{t(channel.importing ? "nav.importing" : "nav.archived")}</State>
          ) : null}
        </span>
      ),
    },
    { name: t("staff.members"), end: true, cell: ({ channel }) => number(channel.member_count) },
    { name: t("staff.managers"), cell: (row) => <Managers row={row} onChoose={setChosen} /> },
    {
      name: t("staff.last_message"),
      minor: true,
      cell: ({ channel }) => {
        if (channel.last_ms > 0) return <When ms={channel.last_ms} />;
        // Of a private channel the server tells no more than its name and size.
        return channel.kind === "private" ? "–" : t("console.never");
      },
    },
  ];
  return (
    <Page title={t("console.page.channels")} intro={t("staff.channels_intro")}>
      {filtered ? null : <Unmanaged onChoose={setChosen} />}
      <Card>
        <div className="st-filters">
          <SearchField label={t("staff.find_channel")} search={search} busy={!current && !found.error} />
          <NativeSelect
            label={t("staff.show")}
            value={show}
            onChange={(event) => change({ show: event.currentTarget.value })}
          >
            {SHOWN.map((option) => (
              <option key={option} value={option}>
                {t(`staff.shown.${option}`)}
              </option>
            ))}
          </NativeSelect>
          {filtered ? (
            <Button variant="subtle" onClick={() => change({ query: "", show: "" })}>
              {t("console.clear")}
            </Button>
          ) : null}
        </div>
        <Answer current={current || found.isPending || Boolean(found.error)}>
          <Table
            label={t("console.page.channels")}
            columns={columns}
            rows={found.items}
            keyOf={({ channel }) => channel.id}
            empty={t(
              show === "unmanaged" && !search.query
                ? "staff.all_managed"
                : filtered
                  ? "browse.no_match"
                  : "nav.empty_channels",
            )}
            reading={found}
            more={found}
          />
        </Answer>
      </Card>
      {chosen ? <ManagerDialog channel={chosen} onClose={() => setChosen(null)} /> : null}
    </Page>
  );
}

function Managers({ row, onChoose }: { row: calls.AdminChannel; onChoose: (channel: Channel) => void }) {
  const { t } = useTranslation();
  if (!row.managed) return <NoManager channel={row.channel} onChoose={onChoose} />;
  const able = row.managers.filter((manager) => !manager.disabled);
  const named = able.slice(0, MANAGERS_NAMED).map((manager) => manager.display_name);
  const rest = able.length - named.length;
  const names = named.join(t("common.list_separator"));
  return <span>{rest > 0 ? t("staff.and_more", { names, count: rest }) : names}</span>;
}
