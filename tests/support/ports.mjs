// Reserves ports in the same way as `free_port` in src/bench/forward.rs, which explains the scheme.
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";

const TRIES_MAX = 200;

/** Returns nothing if the address is in use. */
async function tryListen(...address) {
  const server = createServer().unref();
  try {
    await once(server.listen(...address), "listening");
    return server;
  } catch (error) {
    if (error.code !== "EADDRINUSE") throw error;
  }
}

/** A free port of 127.0.0.1 that no other test gets until this process ends. */
export async function freePort() {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    // Below the range of outgoing connections, which could take a stopped server's port.
    const port = randomInt(24_768, 32_768);
    const reservation = await tryListen(`\0holdfast-port-${port}`.padEnd(108, "."));
    const probe = reservation && (await tryListen(port, "127.0.0.1"));
    if (probe) {
      await once(probe.close(), "close");
      return port;
    }
    reservation?.close();
  }
  throw new Error("no free port found on 127.0.0.1");
}

export const freePorts = (count) => Promise.all(Array.from({ length: count }, freePort));
