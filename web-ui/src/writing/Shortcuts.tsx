// All keys of the chat, as the table has them.
import { useTranslation } from "react-i18next";
import { choices } from "../chat/choices";
import { KEYS, type Place } from "../chat/keys";

const MAC = navigator.platform.startsWith("Mac");
const CAPS: Readonly<Record<string, string>> = {
  ArrowUp: "↑",
  ArrowDown: "↓",
  ArrowLeft: "←",
  ArrowRight: "→",
  Escape: "Esc",
  Alt: MAC ? "⌥" : "Alt",
  Ctrl: MAC ? "⌘" : "Ctrl",
};
/** The plus that joins keys, not the key of that name. */
const JOIN = /\b\+/;

/** The keys as this person has them: Enter may only begin a line. */
function keysOf(place: Place): [string, string][] {
  const keys = Object.entries<string>(KEYS[place]);
  if (place !== "writing" || choices().enter === "sends") return keys;
  return keys.flatMap(([name, key]) => (name === "send" ? [] : [[name, name === "line" ? "Enter" : key]]));
}

export function Shortcuts() {
  const { t } = useTranslation();
  return (
    <div className="wr-keys">
      {(Object.keys(KEYS) as Place[]).map((place) => (
        <section key={place}>
          <h3>{t(`keys.${place}.title`)}</h3>
          <dl>
            {keysOf(place).map(([name, keys]) => (
              <div key={name}>
                <dt>{t(`keys.${place}.${name}` as "keys.rows.up")}</dt>
                <dd>
                  {keys.split(" ").map((key) => (
                    <span key={key}>
                      {key.split(JOIN).map((cap) => (
                        <kbd key={cap}>{CAPS[cap] ?? cap}</kbd>
                      ))}
                    </span>
                  ))}
                </dd>
              </div>
            ))}
          </dl>
        </section>
      ))}
    </div>
  );
}
