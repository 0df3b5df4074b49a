// Everybody who has an account, found by name, department, role and state.
import { Button, Checkbox } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { card } from "../../../people/calls";
import { Icon } from "../../../ui/icons";
import { useAccess } from "../../access";
import { PageLink, useAddress } from "../../address";
import { usePages } from "../../reading";
import { Card, Page } from "../../ui/Page";
import { type Column, Table } from "../../ui/Table";
import { BulkBar } from "./bulk/BulkBar";
import type { Selection } from "./bulk/selection";
import { distinct, type ListedUser, listPeople } from "./listing";
import { filterOf, isFiltered, PeopleFilters } from "./PeopleFilters";
import { AccountState, nameOf, PersonText, useOnline, When } from "./parts";
import { Answer, useTypedSearch } from "./searching";

export function PeopleList({ selection }: { selection: Selection }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params, change } = useAddress();
  const search = useTypedSearch();
  const filter = filterOf(params);
  const found = usePages(["users", filter], (cursor) => listPeople(filter, cursor));
  const rows = distinct(found.items);
  const current = search.settled && !found.isPlaceholderData;
  const columns = useColumns(selection);
  return (
    <Page
      title={t("console.page.people")}
      intro={t("staff.people_intro")}
      actions={
        canChange ? (
          <>
            <Button
              variant="default"
              leftSection={<Icon name="people" size={16} />}
              onClick={() => change({ do: "import" }, { back: true })}
            >
              {t("staff.import.open")}
            </Button>
            <Button
              leftSection={<Icon name="invite" size={16} />}
              onClick={() => change({ do: "invite" }, { back: true })}
            >
              {t("staff.invite.open")}
            </Button>
          </>
        ) : null
      }
    >
      <Card>
        <PeopleFilters search={search} busy={!current && !found.error} />
        {canChange ? (
          <BulkBar
            selection={selection}
            filter={filter}
            rows={current && !found.error ? rows : []}
            hasMore={found.hasNextPage}
          />
        ) : null}
        <Answer current={current || found.isPending || Boolean(found.error)}>
          <Table
            label={t("console.page.people")}
            columns={columns}
            rows={rows}
            keyOf={(user) => user.id}
            empty={isFiltered(filter) ? t("staff.nobody_found") : t("staff.nobody")}
            reading={found}
            more={found}
          />
        </Answer>
      </Card>
    </Page>
  );
}

function useColumns(selection: Selection): Column<ListedUser>[] {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params } = useAddress();
  const online = useOnline();
  return [
    {
      name: t("staff.person"),
      cell: (user) => (
        <div className="st-selectable">
          {canChange ? (
            <Checkbox
              aria-label={t("staff.bulk.select", { name: nameOf(user), username: user.username })}
              checked={selection.has(user)}
              onChange={(event) => selection.toggle([user], event.currentTarget.checked)}
            />
          ) : null}
          <PageLink to="people" params={{ ...params, person: user.id }} className="st-open">
            <PersonText user={user} online={online(user.id)} />
          </PageLink>
        </div>
      ),
    },
    { name: t("staff.department"), cell: (user) => user.department ?? <DepartmentOf id={user.id} /> },
    { name: t("staff.role"), cell: (user) => t(`role.${user.role}`) },
    { name: t("staff.account"), cell: (user) => <AccountState user={user} /> },
    {
      name: t("staff.presence"),
      minor: true,
      cell: (user) => {
        const here = online(user.id);
        return here === undefined ? "–" : t(here ? "nav.online" : "nav.offline");
      },
    },
    { name: t("staff.since"), minor: true, cell: (user) => <When ms={user.created_ms} /> },
  ];
}

/** Read per row, so the cost does not grow with the organisation, and disabled accounts have one too. */
function DepartmentOf({ id }: { id: string }) {
  const { t } = useTranslation();
  const { data, error } = useQuery({
    queryKey: ["users", "card", id],
    queryFn: () => card(id),
    refetchOnWindowFocus: false,
  });
  if (error) return t("console.unknown");
  return data ? data.department || "–" : "…";
}
