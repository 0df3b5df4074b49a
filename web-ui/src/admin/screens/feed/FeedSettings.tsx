// How long events are kept, and the broker that they are pushed to.

import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { useAct } from "../../reading";
import { ActionDialog } from "../sites/ActionDialog";
import { Checks } from "../sites/Checks";
import { Failure } from "../sites/Failure";
import { Choice, Field } from "../sites/fields";
import { BrokerFields } from "../sites/link/BrokerFields";
import { brokerDraft, toBroker } from "../sites/link/draft";
import * as calls from "./calls";

const KINDS = ["none", "redis", "nats"] as const;
const kindOf = ({ broker }: calls.FeedStatus): (typeof KINDS)[number] =>
  !broker ? "none" : broker.url.startsWith("redis") ? "redis" : "nats";

export function FeedSettings(props: { feed: calls.FeedStatus; onClose: () => void }) {
  const { t } = useTranslation();
  // The version that the form began with, so that somebody else's change is not overwritten.
  const [feed] = useState(props.feed);
  const [days, setDays] = useState(String(feed.keep_days));
  const [kind, setKind] = useState(kindOf(feed));
  const [broker, setBroker] = useState(() => brokerDraft(feed.broker));
  const [stream, setStream] = useState(feed.stream);
  const save = useAct((change: calls.FeedChange) => calls.update(feed, change), calls.CHANGES);
  const tried = { broker, kind: kind === "redis" ? kind : "nats", stream: stream.trim() } as const;
  const test = useAct((input: typeof tried) => calls.test(toBroker(input.broker, input.kind), input.stream), []);
  const isCurrent =
    test.variables?.broker === broker && test.variables.kind === kind && test.variables.stream === tried.stream;
  const push = () => (kind === "none" ? { broker: null } : { broker: toBroker(broker, kind), stream: tried.stream });
  return (
    <ActionDialog
      title={t("feed.delivery")}
      confirm={t("common.save")}
      run={() => save.mutateAsync({ keep_days: Number(days), ...push() })}
      onClose={props.onClose}
    >
      <Field
        required
        data-autofocus
        type="number"
        min={1}
        max={90}
        label={t("feed.keep_days")}
        description={t("feed.keep_days_hint")}
        value={days}
        onChange={setDays}
      />
      <Choice
        label={t("feed.broker")}
        value={kind}
        options={KINDS}
        nameOf={(option) => t(option === "none" ? "console.none" : `sites.carrier.${option}`)}
        onChange={setKind}
      />
      {kind === "none" ? null : (
        <>
          <BrokerFields kind={kind} stored={feed.broker ?? null} draft={broker} onChange={setBroker} />
          <Field
            required
            label={t("feed.stream")}
            description={t("feed.stream_hint")}
            value={stream}
            onChange={setStream}
          />
          <div>
            <Button variant="default" loading={test.isPending} onClick={() => test.mutate(tried)}>
              {t("feed.test")}
            </Button>
          </div>
          {isCurrent && test.data ? <Checks checks={test.data.items} /> : null}
          <Failure error={isCurrent && test.error} />
        </>
      )}
    </ActionDialog>
  );
}
