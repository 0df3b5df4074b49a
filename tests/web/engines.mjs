// Starts the browsers that Playwright cannot drive, and gives them one small interface. Each speaks its own protocol: DevTools for the
// Chromium in Qt WebEngine, Marionette for Firefox (Debian has no geckodriver), WebDriver for WebKitGTK.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "../support/ports.mjs";
import { patience, WEB } from "./browser.mjs";

const WebSocket = createRequire(new URL("package.json", WEB))("ws");
const until = patience(90_000);
const HEIGHT = 800;
/** Simulated devices without a prompt, and sound without a real click. */
const FIREFOX_MEDIA = { "media.navigator.streams.fake": true, "media.navigator.permission.disabled": true, "media.autoplay.default": 0 };

/**
 * @typedef {object} Page
 * @property {(url: string) => Promise<unknown>} navigate
 * @property {(expression: string) => Promise<any>} evaluate the expression's value must be a string or a promise of one
 * @property {() => Promise<string>} screenshot a PNG in base64
 *
 * @typedef {object} Launch
 * @property {number} port a free port for the browser's remote control
 * @property {number} width of the window, in pixels; Firefox has a minimum of 450
 * @property {string} home an empty directory
 * @property {(command: string[], env?: Record<string, string>) => void} run starts the browser
 * @property {<T>(attempt: () => Promise<T>) => Promise<T>} ready repeats an attempt until the browser answers it
 */

/** Matches replies to requests by their id. */
function requests(write) {
  const waiting = new Map();
  let last = 0;
  return {
    send: (method, params = {}) =>
      new Promise((resolve, reject) => {
        waiting.set(++last, { method, resolve, reject });
        write(last, method, params);
      }),
    settle(id, error, result) {
      const request = waiting.get(id);
      waiting.delete(id);
      if (error) request?.reject(new Error(`${request.method}: ${error.message}`));
      else request?.resolve(result);
    },
    closed() {
      for (const { reject } of waiting.values()) reject(new Error("the browser closed the connection"));
    },
  };
}

/** @param {"PyQt5" | "PyQt6"} binding @param {Launch} launch @returns {Promise<Page>} */
async function qt(binding, { port, width, run, ready }) {
  // Debian's Python, which has Debian's packages.
  run(["/usr/bin/python3", new URL("qt_view.py", import.meta.url).pathname, binding, `${width}`, `${HEIGHT}`], {
    QT_QPA_PLATFORM: "offscreen",
    QT_QUICK_BACKEND: "software",
    QTWEBENGINE_REMOTE_DEBUGGING: `127.0.0.1:${port}`,
    QTWEBENGINE_CHROMIUM_FLAGS: "--no-sandbox --disable-gpu --ignore-certificate-errors",
  });
  const target = await ready(async () => (await (await fetch(`http://127.0.0.1:${port}/json`)).json())[0]);
  const socket = new WebSocket(target.webSocketDebuggerUrl);
  await once(socket, "open");
  const { send, settle, closed } = requests((id, method, params) => socket.send(JSON.stringify({ id, method, params })));
  socket.on("close", closed).on("error", closed);
  socket.on("message", (data) => {
    const { id, error, result } = JSON.parse(data);
    settle(id, error, result);
  });
  return {
    navigate: (url) => send("Page.navigate", { url }),
    evaluate: async (expression) => (await send("Runtime.evaluate", { expression, awaitPromise: true })).result.value,
    screenshot: async () => (await send("Page.captureScreenshot")).data,
  };
}

/** The body of an asynchronous WebDriver script that returns the value of an expression. */
const asyncScript = (expression) => ({ script: `Promise.resolve(${expression}).then(arguments[0])`, args: [] });

/** @param {Launch} launch @returns {Promise<Page>} */
async function firefox({ port, width, home, run, ready }) {
  // Without DNS, Firefox cannot contact its vendor.
  const prefs = { "marionette.port": port, "network.dns.disabled": true, ...FIREFOX_MEDIA };
  const lines = Object.entries(prefs).map(([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`);
  writeFileSync(join(home, "user.js"), lines.join(""));
  run([process.env.HOLDFAST_FIREFOX ?? "firefox-esr", "--headless", "--marionette", "--no-remote", "--profile", home]);
  const socket = await ready(async () => {
    const attempt = connect(port, "127.0.0.1");
    await once(attempt, "connect");
    return attempt;
  });
  // A packet is `LENGTH:JSON`. The first is a greeting; each later one is `[1, id, error, result]`.
  const { send, settle, closed } = requests((id, method, params) => {
    const packet = JSON.stringify([0, id, method, params]);
    socket.write(`${Buffer.byteLength(packet)}:${packet}`);
  });
  let received = Buffer.alloc(0);
  socket.on("close", closed).on("error", closed);
  socket.on("data", (data) => {
    received = Buffer.concat([received, data]);
    for (let colon = received.indexOf(":"); colon >= 0; colon = received.indexOf(":")) {
      const end = colon + 1 + Number(received.subarray(0, colon).toString());
      if (received.length < end) break;
      const packet = JSON.parse(received.subarray(colon + 1, end).toString());
      received = received.subarray(end);
      if (Array.isArray(packet)) settle(...packet.slice(1));
    }
  });
  await send("WebDriver:NewSession", { acceptInsecureCerts: true });
  await send("WebDriver:SetWindowRect", { width, height: HEIGHT });
  return {
    navigate: (url) => send("WebDriver:Navigate", { url }),
    evaluate: async (expression) => (await send("WebDriver:ExecuteAsyncScript", asyncScript(expression))).value,
    screenshot: async () => (await send("WebDriver:TakeScreenshot", { full: false })).value,
  };
}

/** @param {Launch} launch @returns {Promise<Page>} */
async function webkit({ port, width, run, ready }) {
  // Under the C locale, WebKit reports a language tag that its own `Intl` refuses.
  run(["xvfb-run", "--auto-servernum", "WebKitWebDriver", `--port=${port}`], { LANG: "en_US.UTF-8" });
  const send = async (path, body) => {
    const init = body ? { method: "POST", body: JSON.stringify(body) } : {};
    const { value } = await (await fetch(`http://127.0.0.1:${port}${path}`, init)).json();
    if (value?.error) throw new Error(`${path}: ${value.error}: ${value.message}`);
    return value;
  };
  await ready(() => send("/status"));
  const { sessionId } = await send("/session", { capabilities: { alwaysMatch: { acceptInsecureCerts: true } } });
  const session = `/session/${sessionId}`;
  await send(`${session}/window/rect`, { width, height: HEIGHT });
  return {
    navigate: (url) => send(`${session}/url`, { url }),
    evaluate: (expression) => send(`${session}/execute/async`, asyncScript(expression)),
    screenshot: () => send(`${session}/screenshot`),
  };
}

const ENGINES = { qt5: (launch) => qt("PyQt5", launch), qt6: (launch) => qt("PyQt6", launch), firefox, webkit };

/** @param {keyof typeof ENGINES} name @param {number} width @returns {Promise<Page & { close: () => Promise<void> }>} */
export async function startBrowser(name, width) {
  assert.ok(name in ENGINES, `the browser must be one of ${Object.keys(ENGINES)}, not "${name}"`);
  const home = mkdtempSync(join(tmpdir(), "holdfast-browser-"));
  let child;
  let ended;
  let output = "";
  const run = ([program, ...args], env) => {
    // In a process group of its own, which is killed as a whole.
    child = spawn(program, args, { env: { ...process.env, HOME: home, TMPDIR: home, ...env }, detached: true });
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (data) => (output += data));
    ended = once(child, "exit").catch((error) => (output += error));
  };
  const isRunning = () => child.pid !== undefined && child.exitCode === null && child.signalCode === null;
  const ready = (attempt) =>
    until(`${name} starts`, () => {
      assert.ok(isRunning(), `${name} did not start (tests/README.md says how to install it): ${output}`);
      return attempt().catch(() => undefined);
    });
  const close = async () => {
    if (isRunning()) process.kill(-child.pid, "SIGKILL");
    await ended;
    rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  };
  try {
    return { ...(await ENGINES[name]({ port: await freePort(), width, home, run, ready })), close };
  } catch (error) {
    await close();
    throw error;
  }
}
