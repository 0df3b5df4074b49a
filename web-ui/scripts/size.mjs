// Checks what the browser loads against the budgets, in KiB of gzip: exit 1 when one is exceeded.
// usage: node scripts/size.mjs (after `npm run build`)
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";

const DIST = new URL("../dist/", import.meta.url).pathname;
const manifest = JSON.parse(readFileSync(join(DIST, ".vite/manifest.json"), "utf8"));

const CHAT = Object.keys(manifest).find((key) => manifest[key].name === "chat");

/** All files that the given modules load at once, by kind. */
function closure(entries) {
  const files = { js: new Set(), css: new Set() };
  const seen = new Set();
  const visit = (key) => {
    if (seen.has(key)) return;
    seen.add(key);
    const chunk = manifest[key];
    if (!chunk) throw new Error(`no module ${key} in the build`);
    if (chunk.file.endsWith(".js")) files.js.add(chunk.file);
    for (const css of chunk.css ?? []) files.css.add(css);
    for (const next of chunk.imports ?? []) visit(next);
  };
  entries.forEach(visit);
  return files;
}

const gzip = (files) =>
  [...files].reduce((sum, file) => sum + gzipSync(readFileSync(join(DIST, file)), { level: 9 }).length, 0) / 1024;
const bytes = (path) =>
  statSync(path).isDirectory()
    ? readdirSync(path).reduce((sum, name) => sum + bytes(join(path, name)), 0)
    : statSync(path).size;

const texts = (part) => ["en", "zh-CN"].map((locale) => `src/i18n/locales/${locale}${part}.json`);
const worst = (entries, parts) =>
  Math.max(...[0, 1].map((language) => gzip(closure([...entries, ...parts.map((part) => texts(part)[language])]).js)));
const login = worst(["index.html"], [""]);
const chat = worst(["index.html", CHAT], ["", ".chat"]);
const SCREENS =
  "overview/Overview pair/Pair sites/Sites feed/Feed assistants/Assistants backups/Backups people/People people/Channels phones/Reach directories/Directories security/Security security/Audit system/Logs system/Jobs system/Files system/Settings system/Support";
const screens = SCREENS.split(" ").map((name) => `src/admin/screens/${name}.tsx`);
const TEXTS = [
  "",
  ".chat",
  ".console",
  ".overview",
  ".pairing",
  ".cluster",
  ".sites",
  ".feed",
  ".models",
  ".replies",
  ".backups",
  ".staff",
  ".directories",
  ".reach",
  ".security",
  ".system",
];
// All of the console, beyond what the chat has loaded: what is used by both is loaded once.
const shared = closure(["index.html", CHAT]).js;
const beyond = Math.max(
  ...["en", "zh-CN"].map((locale) => {
    const parts = TEXTS.map((part) => `src/i18n/locales/${locale}${part}.json`);
    const all = closure(["index.html", "src/admin/Console.tsx", ...screens, ...parts]).js;
    return gzip([...all].filter((file) => !shared.has(file)));
  }),
);
const css = gzip(closure(["index.html", CHAT]).css);
// What such a page shares with the chat belongs in `SHARED` of vite.config.ts.
const otherPages = Object.keys(manifest).filter((key) => /^src\/(admin|login|factor|entry)\//.test(key));
const withChat = otherPages.filter((key) => closure([key]).js.has(manifest[CHAT].file));

const rows = [
  ["login JS, gzip KiB", login, 160],
  ["chat first load JS, gzip KiB", chat, 348],
  ["other pages that load the chat", withChat.length, 0],
  ["console beyond it, gzip KiB", beyond, 370],
  ["chat CSS, gzip KiB", css, 28],
  ["embed.js, plain KB", bytes(join(DIST, "sdk/embed.js")) / 1000, 8],
  ["polyfills, gzip KiB", gzip([manifest["src/polyfills.ts"].file]), 17],
  ["dist without SDKs, MiB", (bytes(DIST) - bytes(join(DIST, "sdk"))) / 1024 / 1024, 12],
  ["SDK module, gzip KiB", gzip(["sdk/holdfast.js"]), 19.5],
  ["SDK packages, KiB", bytes(join(DIST, "sdk")) / 1024, 950],
];
let failed = false;
for (const [name, value, limit] of rows) {
  if (value > limit) failed = true;
  console.log(`${value > limit ? "FAIL" : "ok  "} ${name.padEnd(30)} ${value.toFixed(1).padStart(7)} of ${limit}`);
}
process.exit(failed ? 1 : 0);
