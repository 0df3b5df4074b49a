// One channel: what it is called, who manages it, who is in it.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import * as server from "../../../api/calls";
import { toApiError } from "../../../api/errors";
import type { ChannelEntry } from "../../../api/types";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { Icon } from "../../../ui/icons";
import { useAccess } from "../../access";
import { PageLink, useAddress } from "../../address";
import { useAct, useRead } from "../../reading";
import { Card, Cards, Facts, Page } from "../../ui/Page";
import { State } from "../../ui/State";
import { Acts } from "./Acts";
import { ChannelForm } from "./ChannelForm";
import { ChannelMembers } from "./ChannelMembers";
import * as calls from "./calls";
import { ManagerDialog } from "./ManagerDialog";
import { Back, When } from "./parts";
import { NoManager } from "./Unmanaged";

type Entry = Pick<ChannelEntry, "channel" | "may">;

export function Channel({ id }: { id: string }) {
  const { t } = useTranslation();
  const { params } = useAddress();
  const found = useRead(["channel", id], () => server.channel(id));
  return (
    <>
      <Back to="channels" params={{ ...params, channel: "" }}>
        {t("staff.all_channels")}
      </Back>
      {found.data ? (
        <Known entry={found.data} />
      ) : (
        <Page title={t("staff.channel")}>
          <Card>
            {found.error ? (
              <>
                <ErrorNote error={found.error} onRetry={() => void found.refetch()} />
                {/* What one may not see answers like what does not exist. */}
                {toApiError(found.error).code === "channel_not_found" ? <span>{t("staff.channel_hidden")}</span> : null}
              </>
            ) : (
              <Loading />
            )}
          </Card>
        </Page>
      )}
    </>
  );
}

function Known({ entry }: { entry: Entry }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { channel, may } = entry;
  const manage = canChange && may.manage;
  return (
    <Page
      title={channel.name}
      intro={channel.topic || t("details.no_topic")}
      actions={manage && !channel.importing ? <Archive entry={entry} /> : null}
    >
      {channel.archived ? (
        <div className="hf-note">{t(channel.importing ? "chat.importing" : "chat.archived")}</div>
      ) : null}
      <Cards>
        <Card title={t("console.details")}>
          <Facts
            items={[
              [
                t("create.kind"),
                <span key="kind">
                  {t(`kind.${channel.kind}`)}
                  <br />
                  <small className="hf-dim">{channel.kind === "direct" ? null : t(`kind.${channel.kind}_hint`)}</small>
                </span>,
              ],
              [
                t("staff.state_now"),
                channel.archived ? (
                  <State key="state" tone="off">
                    {t(channel.importing ? "nav.importing" : "nav.archived")}
                  </State>
                ) : (
                  <State key="state" tone="good">
                    {t("staff.in_use")}
                  </State>
                ),
              ],
              [t("staff.managers"), <Managers key="managers" channel={channel} />],
              [t("staff.since"), <When key="since" ms={channel.created_ms} />],
              [
                t("staff.last_message"),
                channel.last_ms > 0 ? <When key="last" ms={channel.last_ms} /> : t("console.never"),
              ],
            ]}
          />
        </Card>
        {manage ? <ChannelForm channel={channel} /> : null}
        <ChannelMembers channel={channel} manage={manage} add={canChange && may.add} />
        <Acts title={t("staff.acts_channel")} filter={{ target: channel.id }} />
      </Cards>
    </Page>
  );
}

/** The managers by name. The list of channels has them, so it is asked for this one. */
function Managers({ channel }: { channel: ChannelEntry["channel"] }) {
  const { t } = useTranslation();
  const [choosing, setChoosing] = useState(false);
  const found = useRead(["admin-channels", "one", channel.id, channel.name], () =>
    calls.adminChannels({ query: channel.name, show: "all" }, undefined, calls.ROWS_MAX),
  );
  const row = found.data?.items.find((item) => item.channel.id === channel.id);
  if (!row) return "–";
  return (
    <>
      <span className="st-states">
        {row.managers.map((manager) => (
          <PageLink key={manager.user_id} to="people" params={{ person: manager.user_id }} className="ad-open st-link">
            {manager.disabled ? t("staff.manager_disabled", { name: manager.display_name }) : manager.display_name}
          </PageLink>
        ))}
        {row.managed ? null : <NoManager channel={channel} onChoose={() => setChoosing(true)} />}
      </span>
      {choosing ? <ManagerDialog channel={channel} onClose={() => setChoosing(false)} /> : null}
    </>
  );
}

function Archive({ entry: { channel } }: { entry: Entry }) {
  const { t } = useTranslation();
  const [asking, setAsking] = useState(false);
  const turn = useAct(
    (archived: boolean) => server.updateChannel(channel.id, channel.version, { archived }),
    [["channel", channel.id], ["admin-channels"], ["acts"]],
  );
  const name = channel.name;
  return (
    <>
      <Button variant="default" leftSection={<Icon name="archive" size={16} />} onClick={() => setAsking(true)}>
        {t(channel.archived ? "details.unarchive" : "details.archive")}
      </Button>
      <Confirm
        calm={channel.archived}
        opened={asking}
        title={t(channel.archived ? "staff.unarchive_ask" : "details.archive_title", { channel: name })}
        text={t(channel.archived ? "staff.unarchive_hint" : "details.archive_hint")}
        confirm={t(channel.archived ? "details.unarchive" : "details.archive_confirm")}
        onConfirm={() => turn.mutateAsync(!channel.archived)}
        onClose={() => setAsking(false)}
      />
    </>
  );
}
