import { expect, test, vi } from "vitest";
import { BlobCache } from "./blob-cache";

function create() {
  const load = vi.fn(async (key: string) => (key === "broken" ? Promise.reject(new Error(key)) : new Blob(["1234"])));
  const cache = new BlobCache(load, { bytes: 8, entries: 10 });
  const show = async (key: string) => {
    const { url, release } = cache.acquire(key);
    await url.finally(release);
  };
  return { cache, load, show, held: () => ["a", "b", "c"].filter((key) => cache.peek(key)) };
}

test("a picture is loaded once, and the least recently used goes first", async () => {
  const { load, show, held } = create();
  for (const key of ["a", "b", "a", "c"]) await show(key);
  expect([load.mock.calls.length, held()]).toEqual([3, ["a", "c"]]);
});

test("a picture that is shown stays", async () => {
  const { cache, show, held } = create();
  await cache.acquire("a").url;
  for (const key of ["b", "c"]) await show(key);
  expect(held()).toEqual(["a", "c"]);
});

test("a failure is not remembered", async () => {
  const { load, show } = create();
  for (const _ of [1, 2]) await expect(show("broken")).rejects.toThrow();
  expect(load).toHaveBeenCalledTimes(2);
});

test("a picture that arrives after the cache was cleared is dropped", async () => {
  const { cache, held } = create();
  const { url } = cache.acquire("a");
  cache.clear();
  await expect(url).rejects.toThrow();
  expect(held()).toEqual([]);
});
