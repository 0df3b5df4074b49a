// Settings that are kept on the device: the same person may want another look, or silence, on one of two.
import { shared } from "./shared";

/** Gives the settings that lie under a key, a way to change some of them, and a hook. Other tabs follow. */
export function kept<Settings extends object>(key: string, defaults: Settings) {
  const read = (): Settings => {
    try {
      return { ...defaults, ...(JSON.parse(localStorage.getItem(key) ?? "{}") as Partial<Settings>) };
    } catch {
      return defaults;
    }
  };
  const { put, ...held } = shared(read());
  window.addEventListener("storage", (event) => {
    if (event.key === key) put(read());
  });
  return {
    ...held,
    change: (change: Partial<Settings>) => {
      put({ ...held.get(), ...change });
      try {
        localStorage.setItem(key, JSON.stringify(held.get()));
      } catch {
        // Without storage the choice lasts as long as the page.
      }
    },
  };
}
