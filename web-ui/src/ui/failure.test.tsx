// @vitest-environment happy-dom
import { MantineProvider } from "@mantine/core";
import { act, type ComponentType, lazy } from "react";
import { createRoot } from "react-dom/client";
import { afterEach, beforeAll, expect, test, vi } from "vitest";
import { startI18n } from "../i18n";
import en from "../i18n/locales/en.json";
import { ErrorBoundary } from "./failure";
import { fetchBlob } from "./files";

beforeAll(startI18n);
afterEach(() => vi.unstubAllGlobals());

async function shown(Screen: ComponentType): Promise<string> {
  vi.stubGlobal("IS_REACT_ACT_ENVIRONMENT", true);
  const page = document.createElement("div");
  await act(async () =>
    createRoot(page, { onCaughtError: () => undefined }).render(
      <MantineProvider>
        <ErrorBoundary>
          <Screen />
        </ErrorBoundary>
      </MantineProvider>,
    ),
  );
  return page.querySelector("main")?.textContent ?? "";
}

test("a screen that throws is reported as an error of the client, with its message", async () => {
  const text = await shown(() => {
    throw new TypeError("rows.findLast is not a function");
  });
  expect(text).toBe(`${en.boot.crashed}${en.errors.client_error}rows.findLast is not a function${en.boot.reload}`);
});

test("a screen that cannot be downloaded is reported as a network failure", async () => {
  const text = await shown(lazy(() => Promise.reject(new TypeError("Importing a module script failed."))));
  expect(text).toBe(`${en.boot.failed}${en.boot.failed_hint}${en.errors.network}${en.boot.reload}`);
});

test("a download that fails or breaks off is a network failure", async () => {
  const broken = () => Promise.reject(new TypeError("terminated"));
  for (const fetch of [broken, async () => ({ ok: true, blob: broken })]) {
    vi.stubGlobal("fetch", fetch);
    await expect(fetchBlob("/file")).rejects.toMatchObject({ code: "network" });
  }
});
