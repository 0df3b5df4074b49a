// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { ambiguousHistories, HISTORY_WARNING } from "./histories";

test("the histories of an ambiguous restore are read from the server's detail", () => {
  const first = '5c1e09ab ("北风; \\"North\\" (HQ)", up to 2027-01-04 15:00:01 UTC)';
  const second = '77aa01fe-2 (an unconfirmed restore of "Lantern", up to 2027-01-04 23:00:02 +08:00)';
  expect(ambiguousHistories(`more than one history covers that moment: ${first}; ${second}`)).toEqual([
    { id: "5c1e09ab", organisation: '北风; "North" (HQ)', until: "2027-01-04 15:00:01 UTC" },
    { id: "77aa01fe-2", organisation: "Lantern", until: "2027-01-04 23:00:02 +08:00" },
  ]);
  const warning = `History ${second} is not restored. To restore it instead: --history 77aa01fe-2`;
  expect(HISTORY_WARNING.exec(warning)?.[1]).toBe("77aa01fe-2");
});
