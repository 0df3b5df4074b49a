// A page's connection to its server, which can be cut, can delay or lose responses, and can lose events.
import { setTimeout } from "node:timers/promises";

export async function faultyNetwork(page) {
  const sockets = new Set();
  let isCut = false;
  let losesEvents = false;
  const network = {
    /** How long the next response is held after the server has sent it. A cut meanwhile loses it. */
    delayMs: () => 0,
    async cut() {
      isCut = true;
      const open = [...sockets];
      sockets.clear();
      await Promise.all(open.map((socket) => socket.close()));
    },
    /** With `resync`, the server does not replay what the page has missed. */
    async mend({ resync = false } = {}) {
      losesEvents ||= resync && isCut;
      isCut = false;
      await page.evaluate(() => dispatchEvent(new Event("online")));
    },
  };
  await page.route("**/assets/**", (route) => (isCut ? route.abort() : route.continue()));
  await page.route("**/api/**", async (route) => {
    const response = isCut ? null : await route.fetch().catch(() => null);
    await setTimeout(network.delayMs());
    await (isCut || !response ? route.abort() : route.fulfill({ response })).catch(() => undefined);
  });
  await page.routeWebSocket(/\/ws/, (socket) => {
    if (isCut) return socket.close();
    const server = socket.connectToServer();
    sockets.add(socket).add(server);
    socket.onMessage((text) => {
      const request = JSON.parse(text);
      if (request.op === "hello" && losesEvents) [request.pos, losesEvents] = [undefined, false];
      server.send(JSON.stringify(request));
    });
  });
  return network;
}
