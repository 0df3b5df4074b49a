// The loops that run for as long as a server does. Only those that have failed are listed.
import { useTranslation } from "react-i18next";
import type { components } from "../../../api/schema";
import { number } from "../../../i18n/format";
import { Card } from "../../ui/Page";
import { State } from "../../ui/State";
import { Table } from "../../ui/Table";
import { When } from "../../ui/When";

export interface TaskRow {
  server: string;
  task: components["schemas"]["BackgroundTask"];
}

export function Tasks({ rows }: { rows: readonly TaskRow[] }) {
  const { t } = useTranslation();
  if (rows.length === 0) return null;
  const failed = rows.filter(({ task }) => task.panics > 0);
  const running = number(rows.filter(({ task }) => task.state === "running").length);
  return (
    <Card title={t("system.tasks.title")} note={t("system.tasks.intro", { running })}>
      <Table
        label={t("system.tasks.title")}
        rows={failed}
        keyOf={({ server, task }) => `${server} ${task.name}`}
        empty={t("system.tasks.none")}
        reading={{ isPending: false, error: null }}
        columns={[
          { name: t("system.jobs.what"), cell: ({ task }) => <code>{task.name}</code> },
          { name: t("system.server"), cell: ({ server }) => server, minor: true },
          {
            name: t("system.jobs.state"),
            cell: ({ task }) => (
              <State tone={task.failing ? "bad" : "warn"}>
                {t(task.failing ? "system.tasks.failing" : "system.tasks.restarted", { number: number(task.panics) })}
              </State>
            ),
          },
          {
            name: t("system.tasks.last"),
            cell: ({ task }) => (task.panicked_ms ? <When ms={task.panicked_ms} /> : null),
          },
        ]}
      />
    </Card>
  );
}
