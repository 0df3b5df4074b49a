import { expect, test, vi } from "vitest";
import { ApiError } from "./errors";
import { sendWithIds } from "./message-id";

test("IDs are left out only for a node that does not know them", async () => {
  const body = { client_id: "c", quote_seq: 1, quote_id: "7", sources: [{ seq: 2, id: "8" }] };
  const older = vi.fn().mockRejectedValueOnce(new ApiError({ code: "invalid_body", detail: "unknown field `id`" }));
  await sendWithIds(body, older);
  expect(older.mock.calls).toEqual([[body], [{ client_id: "c", quote_seq: 1, sources: [{ seq: 2 }] }]]);
  const current = vi.fn().mockRejectedValueOnce(new ApiError({ code: "message_mismatch" }));
  await expect(sendWithIds(body, current)).rejects.toMatchObject({ code: "message_mismatch" });
});
