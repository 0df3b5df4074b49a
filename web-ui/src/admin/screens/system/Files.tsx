// What uses the room for files: all together, the people and the channels with the most, the largest and the missing files, and what
// is allowed.
import "./system.css";
import "./room.css";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { offerErrorTexts } from "../../../ui/error-text";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { bytes } from "../../format";
import { LIVE_MS, useRead } from "../../reading";
import { Card, Cards, Page } from "../../ui/Page";
import { fileRoom, fileRules, storedFiles } from "./calls";
import { FileCheck } from "./FileCheck";
import { FIELDS } from "./fields";
import { OrganisationSettings } from "./OrganisationSettings";
import { Bar, Most } from "./Room";
import { LargestFiles, MissingFiles } from "./StoredFiles";

offerErrorTexts("system.errors");
offerErrorTexts("restore.errors");

/** Listing the files makes the server go through all of them, so it is repeated only while something is about to change. */
const WHILE_MISSING_MS = 15_000;

const LIMITS = FIELDS.filter(({ record }) => record === "files");

export default function Files() {
  const { t } = useTranslation();
  const room = useRead(["system", "files", "room"], fileRoom);
  const rules = useRead(["system", "files", "now"], fileRules);
  const stored = useQuery({
    queryKey: ["system", "files", "stored"],
    queryFn: storedFiles,
    staleTime: 0,
    refetchInterval: ({ state }) =>
      state.data?.checking ? LIVE_MS : state.data?.missing_count ? WHILE_MISSING_MS : false,
  });
  const { data } = room;
  return (
    <Page title={t("console.page.files")}>
      {room.error ? <ErrorNote error={room.error} onRetry={() => void room.refetch()} /> : null}
      {room.error ? null : <ErrorNote error={stored.error} onRetry={() => void stored.refetch()} />}
      {room.isPending || stored.isPending ? <Loading /> : null}
      {stored.data ? <MissingFiles stored={stored.data} /> : null}
      {data ? (
        <>
          <Cards>
            <Card title={t("system.room.all")} note={t("system.room.all_note")}>
              <p className="sy-room-sum">
                <strong>{bytes(data.all.bytes)}</strong>
                <span className="hf-dim">
                  {t("system.room.count", { count: data.all.files, number: number(data.all.files) })}
                </span>
              </p>
              <Bar bytes={data.all.bytes} max={rules.data?.all_bytes_max ?? 0} />
            </Card>
            {stored.data ? <FileCheck stored={stored.data} /> : null}
          </Cards>
          {stored.data ? <LargestFiles stored={stored.data} /> : null}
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
              rows={[
                ...data.channels.map(({ channel, used }) => ({
                  id: channel.id,
                  name: channel.name,
                  params: { channel: channel.id },
                  used,
                })),
                ...(data.private.files > 0
                  ? [{ id: "private", name: t("system.room.private"), used: data.private }]
                  : []),
              ].sort((one, other) => other.used.bytes - one.used.bytes)}
              max={0}
            />
          </Cards>
        </>
      ) : null}
      <OrganisationSettings fields={LIMITS} title={t("system.room.limits")} />
    </Page>
  );
}
