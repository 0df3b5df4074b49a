// What uses the room for files: all together, the people and the channels with the most, and what is allowed.
import "./system.css";
import "./room.css";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { bytes } from "../../format";
import { useRead } from "../../reading";
import { Card, Cards, Page } from "../../ui/Page";
import { fileRoom, fileRules } from "./calls";
import { FIELDS } from "./fields";
import { OrganisationSettings } from "./OrganisationSettings";
import { Bar, Most } from "./Room";

const LIMITS = FIELDS.filter(({ record }) => record === "files");

export default function Files() {
  const { t } = useTranslation();
  const room = useRead(["system", "files", "room"], fileRoom);
  const rules = useRead(["system", "files", "now"], fileRules);
  const { data } = room;
  return (
    <Page title={t("console.page.files")}>
      {room.error ? <ErrorNote error={room.error} onRetry={() => void room.refetch()} /> : null}
      {room.isPending ? <Loading /> : null}
      {data ? (
        <>
          <Card title={t("system.room.all")} note={t("system.room.all_note")}>
            <p className="sy-room-sum">
              <strong>{bytes(data.all.bytes)}</strong>
              <span className="hf-dim">
                {t("system.room.count", { count: data.all.files, number: number(data.all.files) })}
              </span>
            </p>
            <Bar bytes={data.all.bytes} max={rules.data?.all_bytes_max ?? 0} />
          </Card>
          <Cards>
            <Most
              title={t("system.room.people")}
              page="people"
              rows={data.people.map(({ user, used }) => ({
                id: user.id,
                name: user.display_name || user.username,
                params: { person: user.id },
                used,
              }))}
              max={rules.data?.person_bytes_max ?? 0}
            />
            <Most
              title={t("system.room.channels")}
              page="channels"
              rows={data.channels.map(({ channel, used }) => ({
                id: channel.id,
                name: channel.kind === "direct" ? t("kind.direct") : channel.name,
                ...(channel.kind === "direct" || channel.group ? {} : { params: { channel: channel.id } }),
                used,
              }))}
              max={0}
            />
          </Cards>
        </>
      ) : null}
      <OrganisationSettings fields={LIMITS} title={t("system.room.limits")} />
    </Page>
  );
}
