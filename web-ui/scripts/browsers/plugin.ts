// The Vite plugin that builds for the oldest supported browsers.
import { Features } from "lightningcss";
import type { Plugin } from "vite";
import { fallbacks, withoutDvh } from "./fallbacks.ts";
import { FLOOR } from "./floor.ts";

export const oldBrowsers: Plugin = {
  name: "holdfast-old-browsers",
  config: () => ({
    build: { target: Object.entries(FLOOR).map(([browser, version]) => `${browser}${version}`) },
    css: {
      postcss: { plugins: [fallbacks] },
      // Lightning CSS would lower these to `:-webkit-any()` and `:lang()`, which changes specificity in current browsers too.
      lightningcss: { exclude: Features.IsSelector | Features.NotSelectorList | Features.LogicalProperties },
    },
  }),
  // Mantine's dialogs have `dvh` in inline styles, where no fallback is possible.
  transform: {
    filter: { id: /@mantine\/core\/esm\//, code: "dvh" },
    handler: (code) => ({ code: withoutDvh(code), map: null }),
  },
};
