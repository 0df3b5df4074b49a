// How the organisation wants people to chat: each change counts at once.
import { NumberInput, Switch } from "@mantine/core";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { ifMatch } from "../../../api/calls";
import { http, unwrap } from "../../../api/client";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { Card } from "../../ui/Page";

const PATH = "/api/v1/settings/chat";
const RULES = ["read_marks_hidden", "everybody_by_managers"] as const;

export function ChatRules() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const queries = useQueryClient();
  const { data, error, refetch } = useQuery({ queryKey: ["chat-rules"], queryFn: () => unwrap(http.GET(PATH)) });
  const [failure, setFailure] = useState<unknown>(null);
  const change = (rule: (typeof RULES)[number] | "messages_per_minute", to: boolean | number) => {
    if (!data || data[rule] === to) return;
    setFailure(null);
    unwrap(http.PATCH(PATH, { params: { header: ifMatch(data.version) }, body: { [rule]: to } })).then(
      (now) => queries.setQueryData(["chat-rules"], now),
      (cause) => {
        setFailure(cause);
        void refetch();
      },
    );
  };
  return (
    <Card title={t("staff.chat_rules")}>
      <ErrorNote error={failure ?? error} />
      {data ? (
        <div className="hf-stack">
          {RULES.map((rule) => (
            <Switch
              key={rule}
              label={t(`staff.${rule}`)}
              checked={data[rule]}
              disabled={!canChange}
              onChange={(event) => change(rule, event.currentTarget.checked)}
            />
          ))}
          <NumberInput
            key={data.messages_per_minute}
            label={t("staff.messages_per_minute")}
            description={t("staff.messages_per_minute_hint")}
            min={0}
            max={6_000}
            allowDecimal={false}
            w={280}
            defaultValue={data.messages_per_minute}
            disabled={!canChange}
            onKeyDown={({ key, currentTarget }) =>
              key === "Enter" && change("messages_per_minute", Number(currentTarget.value))
            }
            onBlur={(event) => change("messages_per_minute", Number(event.currentTarget.value))}
          />
        </div>
      ) : error ? null : (
        <Loading />
      )}
    </Card>
  );
}
