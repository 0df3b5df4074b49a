// Names what is unsent by number only: whoever reads it may not be its author.
import { useTranslation } from "react-i18next";
import type { Unsent } from "./unsent";

const KINDS = ["messages", "drafts", "files"] as const;

export function UnsentList({ unsent }: { unsent: Unsent }) {
  const { t } = useTranslation();
  return (
    <ul className="hf-unsent">
      {KINDS.map((kind) =>
        unsent[kind] > 0 ? <li key={kind}>{t(`session.${kind}`, { count: unsent[kind] })}</li> : null,
      )}
    </ul>
  );
}
