// Polyfills for the oldest supported browsers. Newer ones never download this file. `scripts/browsers/floor.ts` lists what it provides.
import "core-js/modules/es.array.at.js";
import "core-js/modules/es.array.find-last.js";
import "core-js/modules/es.array.find-last-index.js";
import "core-js/modules/es.array.to-reversed.js";
import "core-js/modules/es.array.to-sorted.js";
import "core-js/modules/es.array.to-spliced.js";
import "core-js/modules/es.array.with.js";
import "core-js/modules/es.object.has-own.js";
import "core-js/modules/es.string.at-alternative.js";
import "@formatjs/intl-supportedvaluesof/polyfill.js";

// That of core-js would bring a whole URL parser with it.
URL.canParse ??= (url, base) => {
  try {
    return Boolean(base === undefined ? new URL(url) : new URL(url, base));
  } catch {
    return false;
  }
};

// core-js has no AbortSignal. Before Chromium 98 and Firefox 97, signals have no reason.
AbortSignal.timeout ??= (ms) => {
  const controller = new AbortController();
  setTimeout(() => controller.abort(new DOMException("The operation timed out.", "TimeoutError")), ms);
  return controller.signal;
};

AbortSignal.prototype.throwIfAborted ??= function (this: AbortSignal) {
  if (this.aborted) throw this.reason ?? new DOMException("The operation was aborted.", "AbortError");
};
