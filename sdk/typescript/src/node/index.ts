// The SDK for Node.js, which adds what only a server may do.
import { AsyncLocalStorage } from "node:async_hooks";
import { Client as BrowserClient } from "../client.js";
import type { Context, Delivery } from "../replies.js";
import type { Transport } from "../transport.js";
import { nodeTransport } from "./transport.js";

export * from "../index.js";
export { AppClient } from "./app-client.js";
export { FileStorage } from "./file-storage.js";
export { verifyWebhook } from "./webhook.js";

export class Client extends BrowserClient {
  /** @internal */
  protected override createTransport(ca: string | undefined): Transport {
    return nodeTransport(ca);
  }

  /** @internal */
  protected override createContext(): Context {
    return new AsyncLocalStorage<Delivery>();
  }
}
