// The state of a submitted form, and the field that its error belongs to.
import { type FormEvent, useState } from "react";
import { type ApiError, toApiError } from "../api/errors";

const FIELD_OF_CODE: Record<string, string> = {
  username_taken: "username",
  invalid_username: "username",
  invalid_display_name: "display_name",
  weak_password: "password",
  password_too_short: "password",
  password_too_long: "password",
  password_too_simple: "password",
  password_reused: "password",
  password_common: "password",
  password_is_username: "password",
};

/** The field an error belongs to, when it belongs to one. */
export function errorField(error: ApiError | null): string | undefined {
  return error ? (error.field ?? FIELD_OF_CODE[error.code]) : undefined;
}

/** Runs a submit handler once at a time and keeps its error. */
export function useSubmit(act: () => Promise<void>) {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<ApiError | null>(null);
  const submit = (event?: FormEvent) => {
    event?.preventDefault();
    if (busy) return;
    setBusy(true);
    setError(null);
    act()
      .catch((cause) => setError(toApiError(cause)))
      .finally(() => setBusy(false));
  };
  return { busy, error, setError, submit };
}
