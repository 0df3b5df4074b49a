import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ApiError } from "../../../api/errors";
import type { Upload } from "./calls";
import { uploadArchive } from "./upload";

const content = Uint8Array.from({ length: 1 << 20 }, (_, at) => at % 251);
let stored: Buffer | null;
let id: string;
/** Decides what happens to the part with this number. */
let onPart: (number: number, bytes: number, store: () => void) => void;
let parts: number;

const current = () => stored && { id, bytes: content.length, received: stored.length, part_bytes_max: 896 << 10 };
vi.mock("./calls", () => ({
  importStatus: async () => ({ upload: current() }),
  beginUpload: async () => {
    stored ??= Buffer.alloc(0);
    return current();
  },
  appendPart: async (_: Upload, body: ArrayBuffer) => {
    onPart(++parts, body.byteLength, () => {
      stored = Buffer.concat([stored as Buffer, Buffer.from(body)]);
    });
    return current();
  },
}));

beforeEach(() => {
  [stored, id, parts] = [null, "own", 0];
  vi.useFakeTimers().setTimerTickMode("nextTimerAsync");
});
afterEach(() => vi.useRealTimers());

const upload = () => uploadArchive(new File([content], "export.zip"), new AbortController().signal, () => undefined);
const fail = (code: string, status = 0) => {
  throw new ApiError({ code, status });
};

test("every byte arrives once despite a lost response, a failover and a proxy's size limit", async () => {
  onPart = (number, bytes, store) => {
    if (bytes > 200_000) fail("body_too_large", 413);
    store();
    if (number === 3) stored = null;
    if (number === 3 || number === 6) fail("network");
  };
  await upload();
  expect(stored?.equals(content)).toBe(true);
});

test("parts shrink on a slow connection", async () => {
  const sizes: number[] = [];
  onPart = (_, bytes, store) => {
    sizes.push(bytes);
    vi.setSystemTime(Date.now() + bytes / 8);
    store();
  };
  await upload();
  expect(Math.max(...sizes.slice(1))).toBe(40_000);
});

test("a full disk and another admin's upload end it", async () => {
  onPart = () => fail("import_no_space", 507);
  await expect(upload()).rejects.toMatchObject({ code: "import_no_space" });
  onPart = () => {
    id = "other";
    fail("import_upload_missing", 409);
  };
  await expect(upload()).rejects.toMatchObject({ code: "import_upload_replaced" });
});
