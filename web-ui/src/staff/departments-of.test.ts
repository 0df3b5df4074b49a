import { expect, test, vi } from "vitest";
import { fetchDepartments } from "./departments-of";

const requests = vi.hoisted((): string[] => []);
vi.mock("../people/calls", () => ({
  card: async (id: string) => requests.push("profile") && { department: `D${id}` },
}));
vi.mock("./calls", () => ({
  staff: async ({ cursor = "0" }) => {
    requests.push("page");
    const from = Number(cursor);
    const items = Array.from({ length: 200 }, (_, at) => ({
      user: { id: `${from + at}` },
      department: `D${from + at}`,
    }));
    return { items, total: 10_000, next_cursor: from < 9_800 ? `${from + 200}` : null };
  },
}));

test.each([
  [3, 4],
  [2_000, 50],
])("the departments of %i of 10,000 people take %i requests", async (count, expected) => {
  const ids = Array.from({ length: count }, (_, at) => `${9_999 - at}`);
  expect(await fetchDepartments(ids)).toEqual(new Map(ids.map((id) => [id, `D${id}`])));
  expect(requests.splice(0)).toHaveLength(expected);
});
