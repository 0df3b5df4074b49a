// Looks for barriers on a page in both themes, and takes pictures of it if somebody wants them.
import assert from "node:assert/strict";
import { AXE, screen } from "./browser.mjs";

/** The themes differ in nothing but colours: the rules that do not look at them are run in one. */
const RULES = {
  light: { type: "tag", values: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"] },
  dark: { type: "rule", values: ["color-contrast", "link-in-text-block"] },
};

/** What axe finds on a page that is shown in this theme. */
async function barriers(page, theme) {
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(AXE);
  return page.evaluate(async (runOnly) => {
    const { violations } = await globalThis.axe.run(document, { runOnly, resultTypes: ["violations"] });
    return violations
      .filter(({ impact }) => impact === "serious" || impact === "critical")
      .map(({ id, nodes }) => `${id}: ${nodes.map((node) => `${node.target} ${node.failureSummary}`).join("; ")}`);
  }, RULES[theme]);
}

/** `until` is the patience of the script. */
export async function audit(page, where, until) {
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
    await until("the end of transitions", () =>
      page.evaluate(
        (wanted) =>
          document.documentElement.dataset.mantineColorScheme === wanted &&
          document.getAnimations().every((animation) => animation.playState !== "running"),
        colorScheme,
      ),
    );
    const found = await barriers(page, colorScheme);
    assert.deepEqual(found, [], `accessibility of ${where}, ${colorScheme}`);
    await screen(page, `${where}.${colorScheme}`);
  }
  await page.emulateMedia({ colorScheme: null, reducedMotion: null });
}

/** Nothing is wider than the screen. Charts and the navigation follow a new width a frame later. */
export const fits = (page, where, until) =>
  until(`${where} to fit ${page.viewportSize().width} px`, () =>
    page.evaluate(async (width) => {
      await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
      return document.documentElement.scrollWidth <= width;
    }, page.viewportSize().width),
  );
