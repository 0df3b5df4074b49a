// Sends files by the API, for tests that only look at them.
import { randomUUID } from "node:crypto";
import { ask, call } from "./people.mjs";

/** Sends a message with these files, each `{ name, buffer }`, to a channel or thread. */
export async function post(token, channel, body, files) {
  const ids = [];
  for (const { name, buffer } of files) {
    const metadata = `filename ${Buffer.from(name).toString("base64")}`;
    const head = { "upload-length": String(buffer.length), "upload-metadata": metadata };
    const { id } = await ask(token, "POST", "/files/uploads", undefined, head);
    const part = { "upload-offset": "0", "content-type": "application/offset+octet-stream" };
    await call(token, "PATCH", `/files/uploads/${id}`, buffer, part);
    ids.push(id);
  }
  return ask(token, "POST", `/channels/${channel}/messages`, { client_id: randomUUID(), body, files: ids });
}
