// The way to an OpenID provider and back. What has to be remembered meanwhile stays in this tab, and serves once.
import { http, unwrap } from "../api/client";
import { ApiError } from "../api/errors";
import type { SignedIn } from "../api/types";

const KEY = "holdfast.provider";

export interface Begun {
  provider_id: string;
  state: string;
  nonce: string;
  verifier: string;
  /** The page that was wanted, from its path on. */
  wanted: string;
  /** The user chose "This is a shared computer". */
  isShared?: boolean;
  /** Holdfast's own code. The provider's serves once, so the sign-in begins again with this one. */
  second_factor?: string;
}

/** Where a provider sends people back to. */
export const redirectUri = (origin = window.location.origin): string => new URL("/login/oidc", origin).href;

export async function leaveFor(
  provider_id: string,
  isShared: boolean,
  again?: Pick<Begun, "wanted" | "second_factor">,
): Promise<void> {
  const body = { provider_id, redirect_uri: redirectUri() };
  const { url, ...secrets } = await unwrap(http.POST("/api/v1/login/oidc/start", { body }));
  const { pathname, search, hash } = window.location;
  const begun: Begun = { provider_id, ...secrets, wanted: pathname + search + hash, isShared, ...again };
  try {
    sessionStorage.setItem(KEY, JSON.stringify(begun));
  } catch {
    throw new ApiError({ code: "provider_no_storage" });
  }
  window.location.assign(url);
}

export function takeBegun(): Begun | null {
  try {
    const kept = sessionStorage.getItem(KEY);
    sessionStorage.removeItem(KEY);
    return JSON.parse(kept ?? "null");
  } catch {
    return null;
  }
}

/** Signs in with what the provider put into the address, if that answers what this tab began. */
export async function finish(begun: Begun | null, answer: URLSearchParams, device: string): Promise<SignedIn> {
  if (!begun || answer.get("state") !== begun.state) throw new ApiError({ code: "provider_not_begun" });
  const [code, error, iss] = [answer.get("code"), answer.get("error"), answer.get("iss")];
  if (error || !code) {
    const detail = [error, answer.get("error_description")].filter(Boolean).join(": ");
    throw new ApiError({ code: error === "access_denied" ? "provider_denied" : "provider_refused", detail });
  }
  const { provider_id, verifier, nonce, second_factor } = begun;
  const body = { provider_id, code, verifier, nonce, redirect_uri: redirectUri(), device, ...(iss ? { iss } : {}) };
  return unwrap(http.POST("/api/v1/login/oidc", { body: second_factor ? { ...body, second_factor } : body }));
}
