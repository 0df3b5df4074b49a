// What one's own second factor asks of the server.
import { http, unwrap } from "../api/client";
import type { components } from "../api/schema";

type Schemas = components["schemas"];
export type Way = Schemas["SignInWay"];
export type Secret = Schemas["FactorSecret"];
export type Made = Schemas["FactorMade"];

const OWN = "/api/v1/me/second-factor";

export const way = () => unwrap(http.GET("/api/v1/me/sign-in"));
export const secret = () => unwrap(http.POST(`${OWN}/secret`));
export const enrol = (secret: string, code: string) => unwrap(http.PUT(OWN, { body: { secret, code } }));
export const newCodes = (code: string) => unwrap(http.POST(`${OWN}/recovery-codes`, { body: { code } }));
export const end = (code: string) => unwrap(http.POST(`${OWN}/end`, { body: { code } }));
