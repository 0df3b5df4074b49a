// The staff directory: departments beside their people, and a search over everybody. On a phone the departments are opened level by
// level. The address has the department and the query.
import { TextInput } from "@mantine/core";
import { useDebouncedCallback } from "@mantine/hooks";
import { useNavigate } from "@tanstack/react-router";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { useNav } from "../chat/nav";
import { useView } from "../chat/router";
import { Icon } from "../ui/icons";
import { More } from "../ui/More";
import { Level, Tree } from "./Departments";
import { People } from "./People";
import { QUERY_CHARS_MAX, usePeople } from "./queries";

const SEARCH_PAUSE_MS = 150;

export function Directory() {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const { narrow } = useNav();
  const { department = "", find = "" } = useView();
  const [text, setText] = useState(find);
  const { found, people, total } = usePeople(find ? { query: find } : department ? { department } : {});
  const search = useDebouncedCallback((typed: string) => {
    const next = { ...(department ? { department } : {}), ...(typed ? { find: typed } : {}) };
    void navigate({ to: "/directory", search: next, replace: true, state: true });
  }, SEARCH_PAUSE_MS);
  // The back button and the sidebar change the address too.
  useEffect(() => {
    if (document.activeElement?.id !== "staff-search") setText(find);
  }, [find]);
  const open = (path: string) => {
    search.cancel();
    setText("");
    void navigate({ to: "/directory", search: path ? { department: path } : {} });
  };
  return (
    <div className="sd-page">
      {narrow ? null : <Tree selected={find ? null : department} onOpen={open} />}
      <div className="sd-main">
        <TextInput
          id="staff-search"
          type="search"
          className="sd-search"
          aria-label={t("contacts.search")}
          placeholder={t("contacts.search")}
          leftSection={<Icon name="search" size={16} />}
          autoFocus={!narrow}
          maxLength={QUERY_CHARS_MAX}
          value={text}
          onChange={({ currentTarget: { value } }) => {
            setText(value);
            search(value.trim());
          }}
        />
        <div className="sd-scroll" key={find ? "" : department}>
          <div className="sd-title">
            {find ? <h2>{t("contacts.results")}</h2> : <Trail path={department} onOpen={open} />}
            <span className="hf-dim" role="status">
              {total === undefined || found.isPlaceholderData ? null : t("contacts.count", { count: total })}
            </span>
          </div>
          {narrow && !find ? <Level parent={department} onOpen={open} /> : null}
          {total === 0 ? <div className="hf-empty">{t(find ? "contacts.no_results" : "contacts.empty")}</div> : null}
          <People people={people} />
          <More found={found} />
        </div>
      </div>
    </div>
  );
}

/** The open department's name, after links to its parents. */
function Trail({ path, onOpen }: { path: string; onOpen: (path: string) => void }) {
  const { t } = useTranslation();
  const levels = path ? path.split("/") : [];
  const steps = [t("contacts.everyone"), ...levels].map((name, depth) => ({
    name,
    path: levels.slice(0, depth).join("/"),
  }));
  return steps.map((step) =>
    step.path === path ? (
      <h2 key={step.path} dir="auto">
        {step.name}
      </h2>
    ) : (
      <button key={step.path} type="button" dir="auto" onClick={() => onOpen(step.path)}>
        {step.name}
        <Icon name="chevron" size={14} />
      </button>
    ),
  );
}
