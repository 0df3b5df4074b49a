// The filters of the people list. They are stored in the URL.
import { Button, NativeSelect } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { type Department, departments } from "../../../staff/calls";
import { ErrorNote } from "../../../ui/feedback";
import { type Params, useAddress } from "../../address";
import { useRead } from "../../reading";
import { ROWS_MAX } from "./calls";
import { type ListFilter, readAllPages } from "./listing";
import { ROLES } from "./roles";
import { SearchField, type TypedSearch } from "./searching";

export const filterOf = ({ query = "", department = "", role, state }: Params): ListFilter => ({
  query,
  department,
  role: ROLES.find((known) => known === role),
  disabled: state === "active" || state === "disabled" ? state === "disabled" : undefined,
});

export const isFiltered = (filter: ListFilter): boolean =>
  Object.values(filter).some((value) => value !== undefined && value !== "");

/** The departments below `parent` in tree order, with only the branch of `chosen` expanded. */
async function listBranch(parent: string, chosen: string): Promise<Department[]> {
  const children = await readAllPages((cursor) =>
    departments({ parent, limit: ROWS_MAX, ...(cursor ? { cursor } : {}) }),
  );
  const expanded = children.find(
    ({ path, has_children }) => has_children && `${chosen}/`.toLowerCase().startsWith(`${path.toLowerCase()}/`),
  );
  const below = expanded ? await listBranch(expanded.path, chosen) : [];
  return children.flatMap((child) => (child === expanded ? [child, ...below] : [child]));
}

export function PeopleFilters({ search, busy }: { search: TypedSearch; busy: boolean }) {
  const { t } = useTranslation();
  const { params, change } = useAddress();
  const filter = filterOf(params);
  const { department } = filter;
  const tree = useRead(["users", "departments", department], () => listBranch("", department));
  const options = (tree.data ?? []).map(({ path, count }) => ({ value: path, label: `${path} (${number(count)})` }));
  if (department && !options.some(({ value }) => value === department))
    options.push({ value: department, label: department });
  const all = { value: "", label: t("console.all") };
  return (
    <>
      <div className="st-filters">
        <SearchField label={t("staff.find_person")} search={search} busy={busy} />
        <NativeSelect
          label={t("staff.department")}
          value={department}
          data={[all, ...options]}
          onChange={(event) => change({ department: event.currentTarget.value })}
        />
        <NativeSelect
          label={t("staff.role")}
          value={filter.role ?? ""}
          data={[all, ...ROLES.map((value) => ({ value, label: t(`role.${value}`) }))]}
          onChange={(event) => change({ role: event.currentTarget.value })}
        />
        <NativeSelect
          label={t("staff.account")}
          value={filter.disabled === undefined ? "" : params.state}
          data={[
            all,
            { value: "active", label: t("staff.state.enabled") },
            { value: "disabled", label: t("staff.state.disabled") },
          ]}
          onChange={(event) => change({ state: event.currentTarget.value })}
        />
        {isFiltered(filter) ? (
          <Button variant="subtle" onClick={() => change({ query: "", department: "", role: "", state: "" })}>
            {t("console.clear")}
          </Button>
        ) : null}
      </div>
      <ErrorNote error={tree.error} onRetry={() => void tree.refetch()} />
      {department ? <p className="hf-dim ad-note">{t("staff.department_note")}</p> : null}
    </>
  );
}
