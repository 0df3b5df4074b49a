// Departments with their head counts: as a tree whose branches load when they are expanded, or one level at a time.
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { number } from "../i18n/format";
import { Icon } from "../ui/icons";
import { More } from "../ui/More";
import type { Department } from "./calls";
import { useDepartments } from "./queries";

interface Props {
  /** The path of the open department; empty: everyone; null: none. */
  selected: string | null;
  onOpen: (path: string) => void;
}

export function Tree({ selected, onOpen }: Props) {
  const { t } = useTranslation();
  return (
    <nav className="sd-tree" aria-label={t("contacts.departments")}>
      <button type="button" className="sd-department" aria-current={selected === ""} onClick={() => onOpen("")}>
        <Icon name="people" size={16} />
        <span>{t("contacts.everyone")}</span>
      </button>
      <Branches parent="" selected={selected} onOpen={onOpen} />
    </nav>
  );
}

function Branches({ parent, ...props }: Props & { parent: string }) {
  const { t } = useTranslation();
  const { found, departments } = useDepartments({ parent });
  if (parent === "" && found.isSuccess && departments.length === 0) {
    return <p className="hf-dim">{t("contacts.no_departments")}</p>;
  }
  // Exports begin every path with the company's name: a single branch at the top is open.
  const isOnly = parent === "" && departments.length === 1;
  return (
    <>
      <ul>
        {departments.map((department) => (
          <Branch key={department.path} department={department} isOnly={isOnly} {...props} />
        ))}
      </ul>
      {found.isPending ? null : <More found={found} />}
    </>
  );
}

function Branch({ department, isOnly, ...props }: Props & { department: Department; isOnly: boolean }) {
  const { t } = useTranslation();
  const { path, name, has_children } = department;
  const isOnPath = `${props.selected ?? ""}/`.toLowerCase().startsWith(`${path.toLowerCase()}/`);
  const [expanded, setExpanded] = useState(isOnly || isOnPath);
  useEffect(() => {
    if (isOnPath) setExpanded(true);
  }, [isOnPath]);
  return (
    <li>
      <div className="sd-branch">
        {has_children ? (
          <button
            type="button"
            className="sd-toggle"
            aria-label={t("contacts.below", { name })}
            aria-expanded={expanded}
            onClick={() => setExpanded(!expanded)}
          >
            <Icon name="chevron" size={15} />
          </button>
        ) : (
          <span className="sd-toggle" />
        )}
        <Row department={department} current={props.selected === path} onOpen={props.onOpen} />
      </div>
      {has_children && expanded ? <Branches parent={path} {...props} /> : null}
    </li>
  );
}

function Row({ department, current, onOpen }: Pick<Props, "onOpen"> & { department: Department; current?: boolean }) {
  const { path, name, count } = department;
  return (
    <button type="button" className="sd-department" title={name} aria-current={current} onClick={() => onOpen(path)}>
      <span dir="auto">{name}</span> <small>{number(count)}</small>
    </button>
  );
}

export function Level({ parent, onOpen }: Pick<Props, "onOpen"> & { parent: string }) {
  const { t } = useTranslation();
  const { found, departments } = useDepartments({ parent });
  if (found.isPending || (found.isSuccess && departments.length === 0)) return null;
  return (
    <nav className="sd-level" aria-label={t("contacts.departments")}>
      {departments.map((department) => (
        <Row key={department.path} department={department} onOpen={onOpen} />
      ))}
      <More found={found} />
    </nav>
  );
}
