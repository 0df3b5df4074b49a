// What the settings of phones and of mail share.
import { Button, Radio } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { useWords } from "../../words";
import type { Shows, Trouble } from "./calls";

const SHOWS = ["text", "sender", "nothing"] as const;

export function ShowsChoice({ hint, value, onChange }: { hint: string; value: Shows; onChange: (to: Shows) => void }) {
  const { t } = useTranslation();
  return (
    <Radio.Group
      label={t("reach.shows.label")}
      description={hint}
      value={value}
      onChange={(to) => onChange(to as Shows)}
    >
      <div className="re-choices">
        {SHOWS.map((one) => (
          <Radio key={one} value={one} label={t(`reach.shows.${one}`)} />
        ))}
      </div>
    </Radio.Group>
  );
}

export function Save({ busy, changed, saved }: { busy: boolean; changed: boolean; saved: boolean }) {
  const { t } = useTranslation();
  return (
    <div className="hf-row">
      <Button type="submit" loading={busy}>
        {t("common.save")}
      </Button>
      <span role="status" className="hf-dim ad-note">
        {changed ? t("reach.unsaved") : saved ? t("common.saved") : null}
      </span>
    </div>
  );
}

/** What is wrong, in the reader's language and in the words of the mail server. */
export function TroubleNote({ trouble, children }: { trouble: Trouble; children?: ReactNode }) {
  const words = useWords();
  return (
    <div className="hf-note" data-tone="danger">
      {words(`reach.trouble.${trouble.code}`)} {children}
      <small lang="en">{trouble.detail}</small>
    </div>
  );
}
