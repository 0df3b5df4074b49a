// Builds the service worker under a fixed name, and the list of the files that it caches.
import { createHash } from "node:crypto";
import type { Plugin } from "vite";

export const serviceWorker: Plugin = {
  name: "service-worker",
  apply: "build",
  buildStart() {
    const id = new URL("../src/offline/worker.ts", import.meta.url).pathname;
    this.emitFile({ type: "chunk", id, fileName: "service-worker.js" });
  },
  generateBundle: {
    // Vite first removes the scripts that only import a style sheet.
    order: "post",
    handler(_, bundle) {
      const built = Object.values(bundle).filter(({ fileName }) => fileName.startsWith("assets/"));
      const files = built.map(({ fileName }) => `/${fileName}`).sort();
      const version = createHash("sha256").update(files.join()).digest("hex").slice(0, 16);
      this.emitFile({ type: "asset", fileName: "app-files.json", source: JSON.stringify({ version, files }) });
    },
  },
};
