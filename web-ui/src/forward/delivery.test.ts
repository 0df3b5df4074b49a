import { expect, test } from "vitest";
import { ApiError } from "../api/errors";
import type { Outgoing } from "./calls";
import { deliver, planDelivery } from "./delivery";

const messages = [1, 2].map((seq) => ({ channel_id: "7", seq, id: `m${seq}` }));

test("messages go one by one or as one, and then the comment if there is one", () => {
  const planned = (combined: boolean, comment: string) =>
    planDelivery("a", { messages, combined, comment }).pending.map(({ client_id: _, ...rest }) => rest);
  expect(planned(false, " 请看 ")).toEqual([{ copy: messages[0] }, { copy: messages[1] }, { body: "请看" }]);
  expect(planned(true, " \n")).toEqual([{ transcript: messages }]);
});

test("a retry continues at the message whose response was lost, with the same client id", async () => {
  const requests: Outgoing[] = [];
  const transport = {
    open: async (recipient: string) => recipient,
    send: async (_: string, outgoing: Outgoing) => {
      if (requests.push(outgoing) === 2) throw new ApiError({ code: "network" });
    },
  };
  const planned = planDelivery("a", { messages, combined: false, comment: "see" });
  const [first, second, comment] = planned.pending;
  const stopped = await deliver(planned, transport);
  expect([stopped.error?.code, stopped.pending]).toEqual(["network", [second, comment]]);
  const done = await deliver(stopped, transport);
  expect(await deliver(done, transport)).toEqual({ recipient: "a", pending: [], error: null });
  expect(requests).toEqual([first, second, second, comment]);
  expect(new Set(requests.map((one) => one.client_id)).size).toBe(3);
});

test("a conversation that cannot be opened keeps everything pending", async () => {
  const planned = planDelivery("a", { messages, combined: true, comment: "" });
  const refuse = () => Promise.reject(new ApiError({ code: "user_disabled" }));
  const stopped = await deliver(planned, { open: refuse, send: refuse });
  expect([stopped.error?.code, stopped.pending]).toEqual(["user_disabled", planned.pending]);
});
