// What a browser keeps of an origin.

/** Runs in the page. All text in localStorage, sessionStorage, IndexedDB and the Cache API, with the names and contents of files. */
export async function storedText() {
  const all = [JSON.stringify({ ...localStorage }), JSON.stringify({ ...sessionStorage })];
  const result = (request) => new Promise((resolve) => request.addEventListener("success", () => resolve(request.result)));
  for (const { name } of await indexedDB.databases()) {
    const base = await result(indexedDB.open(name));
    for (const store of base.objectStoreNames) {
      for (const one of await result(base.transaction(store).objectStore(store).getAll()))
        all.push(one instanceof Blob ? `${one.name} ${await one.text().catch(() => "")}` : JSON.stringify(one));
    }
    base.close();
  }
  for (const name of await caches.keys()) all.push(...(await (await caches.open(name)).keys()).map(({ url }) => url));
  return all.join("\n");
}
