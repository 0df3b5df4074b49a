// Marc joins Olivia's call from Firefox, whose offer differs from Chromium's.
import { newServer, openOffice, setUp, step } from "./callers.mjs";
import { startBrowser } from "../engines.mjs";
import { until } from "../machines.mjs";
import { installProbes, readFrame } from "./devices.mjs";

/** About a second of Olivia's tone. */
const AUDIBLE_ENERGY = 0.05;

step("sound and pictures pass in both directions", async (t) => {
  const server = newServer("server");
  await server.serve();
  const { olivia, marc, channel } = await setUp(server);
  server.command("calls", "enable");
  const firefox = await startBrowser("firefox", 1280);
  t.after(firefox.close);
  const holds = (what, expression) =>
    until(`${what} in Firefox`, async () => (await firefox.evaluate(`(async () => String(${expression}))()`)) === "true");
  const press = async (label) => {
    const button = `document.querySelector('button[aria-label="${label}"]')`;
    await holds(label, `${button} !== null`);
    await firefox.evaluate(`${button}.click()`);
  };
  await firefox.navigate(server.url);
  await firefox.evaluate(`localStorage.setItem("holdfast.token", "${marc.token}")`);
  await firefox.navigate(`${server.url}/c/${channel.id}`);
  await firefox.evaluate(`(${installProbes})()`);
  await olivia.open(await openOffice(), server, channel);
  await olivia.start();
  await press(marc.t.call.join);
  await olivia.hears(marc);
  // Without a sound card, Firefox runs no AudioContext.
  await holds("sound", `await probes.energy() > ${AUDIBLE_ENERGY}`);
  for (const [control, place] of [["camera_on", "tile"], ["share", "screen"]]) {
    await olivia.control(control);
    await holds(place, `(${readFrame})(document.querySelectorAll(".vc-${place} video"))?.colour === "${olivia.colour}"`);
  }
  await press(marc.t.calls.camera_on);
  await until("Marc's camera", () => olivia.page.locator(".vc-tile", { hasText: marc.name }).locator("video").evaluateAll(readFrame));
});
