// The controls of the console's Cluster page.
import { audit, fits } from "./audit.mjs";
import { fill, screen } from "./browser.mjs";

/** `pageOf` gives the page, and `words` are the cluster's texts in its language. */
export function clusterPage(pageOf, words) {
  const dialog = () => pageOf().getByRole("dialog");
  const press = (name, within = dialog()) => within.getByRole("button", { name, exact: true }).click();
  return {
    dialog,
    press,
    row: (number) => pageOf().getByRole("row", { name: new RegExp(`^${fill(words.node, { number })}\\b`) }),
    isProtected: () =>
      pageOf()
        .getByText(fill(words.sentence.protected_one, { voters: 3 }))
        .waitFor(),
    async choose(number, action) {
      await press(fill(words.action.menu, { number }), pageOf());
      await pageOf().getByRole("menuitem", { name: words.action[action] }).click();
    },
    async confirm(name) {
      await press(name);
      await dialog().waitFor({ state: "detached" });
    },
  };
}

/** Checks that a page fits a phone and a desk, and has no barriers. */
export async function checkPage(page, name, until) {
  for (const [width, height] of [
    [390, 2200],
    [1440, 900],
  ]) {
    await page.setViewportSize({ width, height });
    await fits(page, name, until);
    await screen(page, `${name}.${width}`);
  }
  await audit(page, name, until);
}
