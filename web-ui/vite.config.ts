import react from "@vitejs/plugin-react";
import { defineConfig } from "vitest/config";
import { oldBrowsers } from "./scripts/browsers/plugin.ts";
import { emoji } from "./scripts/emoji.ts";
import { serviceWorker } from "./scripts/service-worker.ts";

/** For `npm run dev`: the server that answers while the pages come from here. */
const server = process.env.HOLDFAST_URL ?? "https://127.0.0.1:8443";

const ENTRIES = /(index\.html|src\/(main\.tsx|offline\/worker\.ts))$/;

/** What the chat shares with the console and the setup page, each with its dependencies. Those pages must not need the rest of the chat. */
const SHARED = [
  /@mantine\/core\/esm\/components\/(Drawer\/Drawer|Menu\/Menu|Modal\/Modal|Popover\/Popover|Tooltip\/Tooltip)\.mjs$/,
  /@mantine\/hooks\/esm\/use-(debounced-value|window-event)\//,
  /@tanstack\/react-query\/.*\/(QueryClientProvider|useInfiniteQuery|useQuery)\.js$/,
  /@tanstack\/query-core\/.*\/queryClient\.js$/,
  /@tanstack\/react-router\/.*\/(link|route|router|RouterProvider|useNavigate|useRouterState)\.js$/,
  /src\/(chat\/(ime|keys|notices\/popups)|client-id|embed\/parent|i18n\/format|ui\/(Avatar|Confirm|focus|fresh-page|kept)|voice\/name|voice-calls\/list)\.tsx?$/,
];

/** Small parts that pages of the console share. The console's frame must import none of them: the two chunks would form a cycle. */
const CONSOLE_UI =
  /src\/admin\/(words|ui\/(Page|Table|State|When|TypedConfirm|SearchField|FileCopy|file-copy)|screens\/(system\/(Silent|machines|calls)|security\/Print|people\/(some|roles|calls|parts)))\.tsx?$/;

// The server embeds `dist`, adds the CSP nonce to the pages and compresses; nothing here may need the network.
export default defineConfig({
  plugins: [react(), emoji, oldBrowsers, serviceWorker],
  // markdown-it asks for it.
  resolve: { alias: { entities: new URL("src/chat/entities.ts", import.meta.url).pathname } },
  server: { proxy: { "/api": { target: server, secure: false, ws: true } } },
  build: {
    outDir: "dist",
    assetsDir: "assets",
    // Data URLs would need a wider CSP; every asset is a file of its own.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    manifest: true,
    // The first load is a few large files: small ones compress worse, and each costs a request.
    rollupOptions: {
      output: {
        codeSplitting: {
          groups: [
            { name: "base", tags: ["$initial"], test: (id) => !ENTRIES.test(id) },
            { name: "shared", test: (id) => SHARED.some((part) => part.test(id)) },
            // A file of its own, which is applied after the chat's other styles.
            { name: "chat-base", test: /src\/ui\/chat-base\.css$/ },
            { name: "chat", test: /src\/chat\/ChatApp\.tsx$/ },
            // Without its dependencies, which the chat loads too.
            { name: "console-ui", test: CONSOLE_UI, includeDependenciesRecursively: false },
          ],
        },
      },
    },
  },
  // Some tests read every source, which takes a busy machine longer than the usual 5 s.
  test: {
    // A DOM takes half a second to create, so files ask for one with a `@vitest-environment happy-dom` comment.
    environment: "node",
    include: ["{src,scripts}/**/*.test.{ts,tsx}"],
    setupFiles: ["scripts/seed-random.ts"],
    testTimeout: 60_000,
    // The default leaves one core idle, which is half of a small machine.
    maxWorkers: "100%",
  },
});
