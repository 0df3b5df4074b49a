// Above the people list: selects the rows shown or every match, and offers the bulk actions.
import { Button, Checkbox, Menu } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import type { User } from "../../../../api/types";
import { number } from "../../../../i18n/format";
import { ErrorNote } from "../../../../ui/feedback";
import { Icon } from "../../../ui/icons";
import { ROWS_MAX } from "../calls";
import { type ListFilter, listPeople, readAllPages } from "../listing";
import { BulkDialog } from "./BulkDialog";
import { KINDS, type Kind } from "./changes";
import type { Selection } from "./selection";

interface Props {
  selection: Selection;
  filter: ListFilter;
  /** The rows on screen; none while they belong to an earlier filter. */
  rows: readonly User[];
  hasMore: boolean;
}

export function BulkBar({ selection, filter, rows, hasMore }: Props) {
  const { t } = useTranslation();
  const [kind, setKind] = useState<Kind | null>(null);
  const all = useMutation({ mutationFn: () => readAllPages((cursor) => listPeople(filter, cursor, ROWS_MAX)) });
  // biome-ignore lint/correctness/useExhaustiveDependencies: the matches of an earlier filter must not be selected
  useEffect(() => all.reset(), [JSON.stringify(filter)]);
  const count = selection.users.length;
  const shown = rows.filter(selection.has).length;
  const counts = { number: number(count), hidden: number(count - shown) };
  return (
    <>
      <div className="st-bulk" data-active={count > 0 || undefined}>
        <Checkbox
          label={t("staff.bulk.select_shown")}
          disabled={rows.length === 0}
          checked={shown > 0 && shown === rows.length}
          indeterminate={shown > 0 && shown < rows.length}
          onChange={() => selection.toggle(rows, shown < rows.length)}
        />
        {hasMore && rows.length > 0 ? (
          <Button
            size="compact-sm"
            variant="subtle"
            loading={all.isPending}
            onClick={() => all.mutate(undefined, { onSuccess: selection.replace })}
          >
            {t("staff.bulk.select_all")}
          </Button>
        ) : null}
        <strong role="status">
          {count > 0 ? t(count > shown ? "staff.bulk.selected_hidden" : "staff.bulk.selected", counts) : null}
        </strong>
        {count > 0 && !all.isPending ? (
          <Button size="compact-sm" variant="subtle" onClick={() => selection.replace([])}>
            {t("staff.bulk.clear")}
          </Button>
        ) : null}
        <ActionMenu disabled={count === 0 || all.isPending} onChoose={setKind} />
      </div>
      <ErrorNote error={all.error} />
      {kind ? <BulkDialog kind={kind} selection={selection} onClose={() => setKind(null)} /> : null}
    </>
  );
}

function ActionMenu({ disabled, onChoose }: { disabled: boolean; onChoose: (kind: Kind) => void }) {
  const { t } = useTranslation();
  return (
    <Menu position="bottom-end">
      <Menu.Target>
        <Button variant="default" disabled={disabled} rightSection={<Icon name="chevron" size={16} />}>
          {t("staff.bulk.actions")}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {KINDS.map((kind) => (
          <Menu.Item key={kind} onClick={() => onChoose(kind)}>
            {t(`staff.bulk.action.${kind}`)}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}
