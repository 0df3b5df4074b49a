import { expect, test } from "vitest";
import { parseTarget } from "./routes";

const FILE = "/api/v1/channels/7/messages/2/files/ab12";

test.each([FILE, `${FILE}?preview=360`, "/api/v1/exports/9/file", "/api/v1/pictures/7/ab12", "/api/v1/phones/app"])(
  "%s is a file",
  (target) => expect(parseTarget(target)).toBe(target),
);

test.each(["", "/api/v1/me", `//example.invalid${FILE}`, `${FILE}/../../../../../me`, `${FILE}/preview`, `${FILE}\n`])(
  "%j is none",
  (text) => expect(parseTarget(text)).toBeNull(),
);

test("a ticket is left out", () => {
  expect(parseTarget(`${FILE}?ticket=t&download=true`)).toBe(`${FILE}?download=true`);
});
