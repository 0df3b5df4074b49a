// A server without TLS, because browsers cache nothing from one whose certificate they do not trust, and files to send to it.
//
// HOLDFAST_PROGRAM  the server binary
// HOLDFAST_SCRATCH  an empty directory
// HOLDFAST_PORTS    two free ports
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { deflateSync, gzipSync } from "node:zlib";
import { Machine } from "./machines.mjs";
import { ask, call, useServer } from "./people.mjs";

const { HOLDFAST_PROGRAM: program, HOLDFAST_SCRATCH, HOLDFAST_PORTS } = process.env;
const CLOCK_FILE = `${HOLDFAST_SCRATCH}/clock`;
let daysAhead = 0;

export async function startPlainServer() {
  const [port, pairPort] = HOLDFAST_PORTS.split(" ").map(Number);
  const machine = new Machine({ folder: `${HOLDFAST_SCRATCH}/server`, program, port, pairPort });
  machine.url = machine.url.replace("https:", "http:");
  machine.configure().run(`HOLDFAST_TEST_CLOCK_FILE=${CLOCK_FILE} ./holdfast serve --no-tls`);
  await machine.listening();
  useServer(machine.url, machine.setupLink());
  return machine.url;
}

/** Moves the server's clock, whose unit is a day. */
export function passDays(days) {
  daysAhead += days;
  writeFileSync(CLOCK_FILE, String(daysAhead));
}

export async function upload(token, name, bytes) {
  const about = { "upload-length": String(bytes.length), "upload-metadata": `filename ${Buffer.from(name).toString("base64")}` };
  const { id } = await ask(token, "POST", "/files/uploads", undefined, about);
  await call(token, "PATCH", `/files/uploads/${id}`, bytes, { "upload-offset": "0", "content-type": "application/offset+octet-stream" });
  return id;
}

/** Sends one message with files, `{ name: bytes }`. Returns their paths. */
export async function sendFiles(token, channelId, named, body = "") {
  const uploads = [];
  for (const [name, bytes] of Object.entries(named)) uploads.push(await upload(token, name, bytes));
  const { seq, files } = await ask(token, "POST", `/channels/${channelId}/messages`, { client_id: randomUUID(), body, files: uploads });
  return files.map(({ id }) => `/api/v1/channels/${channelId}/messages/${seq}/files/${id}`);
}

export const pdf = (words) =>
  Buffer.from(
    `%PDF-1.4\n% ${words}\n1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj\n2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj\n` +
      "3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 99 99]>>endobj\ntrailer<</Root 1 0 R>>\n%%EOF\n",
  );

/** A grey square of 48 pixels. */
export function png(shade) {
  const chunk = (type, data) => {
    const body = Buffer.concat([Buffer.from(type), data]);
    const [length, sum] = [Buffer.alloc(4), Buffer.alloc(4)];
    length.writeUInt32BE(data.length);
    // A gzip stream ends with the same checksum, and the length.
    sum.writeUInt32BE(gzipSync(body).readUInt32LE(gzipSync(body).length - 8));
    return Buffer.concat([length, body, sum]);
  };
  const rows = Buffer.concat(Array.from({ length: 48 }, () => Buffer.alloc(49, shade).fill(0, 0, 1)));
  const header = Buffer.from([0, 0, 0, 48, 0, 0, 0, 48, 8, 0, 0, 0, 0]);
  return Buffer.concat([Buffer.from("89504e470d0a1a0a", "hex"), chunk("IHDR", header), chunk("IDAT", deflateSync(rows)), chunk("IEND", Buffer.alloc(0))]);
}

/** Silence at 96,000 bytes a second, followed by some words. */
export function wav(seconds, words = "") {
  const bytes = seconds * 96_000;
  const header = Buffer.from("524946460000000057415645666d7420100000000100010080bb000000770100020010006461746100000000", "hex");
  header.writeUInt32LE(bytes + 36, 4);
  header.writeUInt32LE(bytes, 40);
  return Buffer.concat([header, Buffer.alloc(bytes), Buffer.from(words)]);
}
