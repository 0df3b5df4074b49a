// The SDK for browsers.
export { Client, type Handler, type PressHandler } from "./client.js";
export type { Options, RequestOptions } from "./connection.js";
export { ApiError } from "./errors.js";
export type { Storage } from "./storage.js";
export { addCreated, applyUpdated, mergePage, type Timeline } from "./timeline.js";
export type * from "./types.js";
