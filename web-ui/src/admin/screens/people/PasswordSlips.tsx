// First passwords on paper: one slip for each person, to cut along the lines. Nobody sees the password of somebody else.
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { drawQr, Qr, type QrDrawing } from "../../../ui/qr";
import { useAccess } from "../../access";
import { useRead } from "../../reading";
import * as calls from "./calls";
import { type Speaker, useSpeakers } from "./languages";

export interface FirstPassword {
  name: string;
  username: string;
  password: string;
}

/** The address that people use: the organisation's, or the one by which this page came. */
export function useSignInAddress(): string {
  const { data } = useRead(["welcome"], calls.welcome);
  return data?.public_url || window.location.origin;
}

export function PasswordSlips({ people }: { people: readonly FirstPassword[] }) {
  const { server } = useAccess();
  const address = useSignInAddress();
  const speakers = useSpeakers();
  const drawing = useMemo(() => drawQr(address), [address]);
  return (
    <div className="st-sheet">
      {people.map((person) => (
        <Slip
          key={person.username}
          person={person}
          organisation={server.organisation}
          fingerprint={server.ca_fingerprint}
          address={address}
          speakers={speakers}
          drawing={drawing}
        />
      ))}
    </div>
  );
}

function Slip({
  person,
  organisation,
  fingerprint,
  address,
  speakers,
  drawing,
}: {
  person: FirstPassword;
  organisation: string;
  /** Of the server's own certificate authority: browsers warn before they know it. */
  fingerprint: string | null | undefined;
  address: string;
  speakers: readonly Speaker[];
  drawing: QrDrawing;
}) {
  const { t } = useTranslation();
  const both = (text: (speaker: Speaker) => string) => speakers.map(text).join(" / ");
  return (
    <section className="st-slip">
      <div>
        <small>{organisation}</small>
        <h2>{person.name}</h2>
        <dl>
          <dt>{both((speaker) => speaker.t("staff.sheet.address"))}</dt>
          <dd>{address}</dd>
          <dt>{both((speaker) => speaker.t("account.username"))}</dt>
          <dd>{person.username}</dd>
          <dt>{both((speaker) => speaker.t("staff.sheet.first_password"))}</dt>
          <dd className="st-password">{person.password}</dd>
        </dl>
        {speakers.map((speaker) => (
          <p key={speaker.locale} lang={speaker.locale}>
            {speaker.t("staff.sheet.choose_own")}
          </p>
        ))}
        {fingerprint ? (
          <p className="st-fine">
            {both((speaker) => speaker.t("staff.sheet.fingerprint"))}
            <br />
            {fingerprint}
          </p>
        ) : null}
      </div>
      <Qr drawing={drawing} label={t("staff.sheet.code", { address })} />
    </section>
  );
}
