// People of the staff directory. A row opens the profile, and a phone number dials.
import { useTranslation } from "react-i18next";
import { PersonName } from "../chat/names";
import { useOnline } from "../store/live";
import { Avatar } from "../ui/Avatar";
import type { StaffEntry } from "./calls";

export function People({ people }: { people: readonly StaffEntry[] }) {
  return (
    <ul className="sd-people">
      {people.map((entry) => (
        <li key={entry.user.id}>
          <button type="button" className="hf-pick-row" data-person={entry.user.id}>
            <Summary entry={entry} />
          </button>
          {entry.phone ? <a href={`tel:${entry.phone.replace(/[^\d+*#]/g, "")}`}>{entry.phone}</a> : null}
        </li>
      ))}
    </ul>
  );
}

/** Picture, name, title and department. */
export function Summary({ entry: { user, title, department } }: { entry: StaffEntry }) {
  const { t } = useTranslation();
  const online = useOnline(user.id);
  const facts = [user.role === "guest" ? t("role.guest") : "", title, department].filter(Boolean);
  return (
    <>
      <Avatar id={user.id} name={user.display_name || user.username} size={36} online={online} picture={user.picture} />
      <span className="hf-pick-text">
        <span>
          <PersonName user={user} />
        </span>
        <small>{facts.join(" · ") || user.username}</small>
      </span>
    </>
  );
}
