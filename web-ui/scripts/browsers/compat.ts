// Looks features up in MDN's browser compatibility data.
import { createRequire } from "node:module";
import type { CompatData, Identifier } from "@mdn/browser-compat-data";
import { FLOOR, type Versions } from "./floor.ts";

export const compat: CompatData = createRequire(import.meta.url)("@mdn/browser-compat-data");

/** The entry of that name, if there is one. */
export const child = (parent: Identifier | undefined, name: string): Identifier | undefined =>
  parent && Object.hasOwn(parent, name) ? parent[name] : undefined;

/** The first version of a browser that has the feature without a flag; Infinity if none has. `prefixed`: a vendor prefix will do. */
export function since(feature: Identifier, browser: keyof Versions, prefixed = false): number {
  const versions = [feature.__compat?.support[browser] ?? []]
    .flat()
    .filter((one) => !one.flags && !one.alternative_name && (prefixed || !one.prefix))
    .filter((one) => !one.version_removed || number(one.version_removed) > FLOOR[browser])
    .map((one) => number(one.version_added));
  return Math.min(...versions);
}

const number = (version: string | boolean): number => Number.parseFloat(String(version).replace("≤", "")) || Infinity;

export const BROWSERS = Object.keys(FLOOR) as (keyof Versions)[];

/** Whether MDN knows the feature, and one of the oldest supported browsers lacks it. */
export const isTooNew = (feature: Identifier | undefined, prefixed = false): boolean =>
  feature?.__compat !== undefined && BROWSERS.some((browser) => since(feature, browser, prefixed) > FLOOR[browser]);
