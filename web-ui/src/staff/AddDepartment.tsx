// Adds a department to a channel. It shows who would be added first, because people may have entered their departments themselves.
import { Button, Modal } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { ChannelEntry } from "../api/types";
import { PickList } from "../chat/dialogs/PickList";
import { useSearchText } from "../chat/dialogs/search";
import { useSubmit } from "../login/fields";
import { cardRules } from "../people/calls";
import { ErrorNote } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { More } from "../ui/More";
import * as calls from "./calls";
import { Summary } from "./People";
import { QUERY_CHARS_MAX, useDepartments, usePeople } from "./queries";

export function AddDepartment({ entry }: { entry: ChannelEntry }) {
  const { t } = useTranslation();
  const [opened, setOpened] = useState(false);
  const [path, setPath] = useState<string | null>(null);
  const hasAny = useDepartments({ parent: "" }).departments.length > 0;
  if (!hasAny) return null;
  const close = () => setOpened(false);
  const open = () => {
    setPath(null);
    setOpened(true);
  };
  return (
    <>
      <Button variant="subtle" className="sd-add" leftSection={<Icon name="people" size={16} />} onClick={open}>
        {t("contacts.add")}
      </Button>
      <Modal
        opened={opened}
        onClose={close}
        title={path ? t("contacts.add_title", { name: path, channel: entry.channel.name }) : t("contacts.add")}
        closeButtonProps={{ "aria-label": t("common.close") }}
      >
        {path ? <Review entry={entry} path={path} onClose={close} /> : <Pick onPick={setPath} />}
      </Modal>
    </>
  );
}

function Pick({ onPick }: { onPick: (path: string) => void }) {
  const { t } = useTranslation();
  const search = useSearchText();
  const { found, departments } = useDepartments({ query: search.query.slice(0, QUERY_CHARS_MAX) });
  const items = departments.map(({ path, count }) => ({
    id: encodeURIComponent(path),
    content: (
      <span className="hf-pick-text">
        <span>{path}</span>
        <small>{t("contacts.count", { count })}</small>
      </span>
    ),
  }));
  return (
    <PickList
      label={t("contacts.find_department")}
      empty={t("contacts.no_results")}
      text={search.text}
      onText={search.setText}
      items={items}
      current={search.settled && found.isSuccess}
      onHurry={search.hurry}
      onPick={(id) => onPick(decodeURIComponent(id))}
      error={found.error}
    />
  );
}

function Review({ entry: { channel }, path, onClose }: { entry: ChannelEntry; path: string; onClose: () => void }) {
  const { t } = useTranslation();
  const { found, people, total } = usePeople({ department: path, not_in: channel.id });
  const rules = useQuery({ queryKey: ["card-rules"], queryFn: cardRules, staleTime: 0 });
  const isSelfDeclared = rules.data && !rules.data.kept.includes("department");
  const { busy, error, submit } = useSubmit(() => calls.addDepartment(channel.id, path).then(onClose));
  return (
    <div className="hf-stack">
      {total === undefined ? null : <span>{t(total === 0 ? "contacts.all_inside" : "contacts.add_hint")}</span>}
      {total && isSelfDeclared && channel.kind === "private" ? (
        <div className="hf-note" data-tone="warn">
          {t("contacts.self_declared")}
        </div>
      ) : null}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard scrolls it */}
      <section className="sd-review" tabIndex={0} aria-label={t("contacts.to_add")} ref={focus}>
        {people.map((one) => (
          <div key={one.user.id} className="hf-pick-row">
            <Summary entry={one} />
          </div>
        ))}
        <More found={found} />
      </section>
      <ErrorNote error={error} />
      <div className="hf-row" data-end>
        <Button variant="default" className="sd-add" onClick={onClose}>
          {t("common.cancel")}
        </Button>
        <Button className="sd-add" loading={busy} disabled={!total} onClick={() => submit()}>
          {t("contacts.add_confirm", { count: total ?? 0 })}
        </Button>
      </div>
    </div>
  );
}

/** The search field that had the focus is gone. */
function focus(list: HTMLElement | null): void {
  list?.focus();
}
