// An invitation on paper, for the notice board or the desk of a newcomer: in both languages, with the code for phones.
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { CreatedInvite } from "../../../api/types";
import { drawQr, Qr } from "../../../ui/qr";
import { useAccess } from "../../access";
import { dateFor, useSpeakers } from "./languages";

const STEPS = ["open", "fill", "return"] as const;

export function InviteSheet({ created }: { created: CreatedInvite }) {
  const { t } = useTranslation();
  const { server } = useAccess();
  const speakers = useSpeakers();
  const drawing = useMemo(() => drawQr(created.link), [created.link]);
  const address = new URL(created.link).origin;
  return (
    <div className="st-sheet st-invite">
      <header>
        <div>
          <h2>{server.organisation}</h2>
          {speakers.map((speaker) => (
            <p key={speaker.locale} lang={speaker.locale}>
              {speaker.t("staff.sheet.invited")}
            </p>
          ))}
          <code>{created.link}</code>
        </div>
        <Qr drawing={drawing} label={t("staff.sheet.code", { address })} />
      </header>
      <div className="st-tongues">
        {speakers.map((speaker) => (
          <section key={speaker.locale} lang={speaker.locale}>
            <ol>
              {STEPS.map((step) => (
                <li key={step}>{speaker.t(`staff.sheet.step_${step}`, { address })}</li>
              ))}
            </ol>
            <p>{speaker.t("invite.until", { date: dateFor(speaker, created.invite.expires_ms) })}</p>
            {server.ca_fingerprint ? <p>{speaker.t("staff.sheet.warning")}</p> : null}
          </section>
        ))}
      </div>
      {server.ca_fingerprint ? (
        <footer>
          {speakers.map((speaker) => speaker.t("staff.sheet.fingerprint")).join(" / ")}
          <code>{server.ca_fingerprint}</code>
        </footer>
      ) : null}
    </div>
  );
}
