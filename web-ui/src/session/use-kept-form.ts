// The state of an open form, which counts as a draft when the session ends and returns when its user signs in again.
import { useEffect, useState } from "react";
import { attempt } from "./attempt";
import { sessionData } from "./data";

/** `name` identifies the form among those of the user. Closing the form discards its state. */
export function useKeptForm<Form extends object>(
  [userId, name]: readonly [string, string],
  empty: Form,
  hasInput: (form: Form) => boolean,
): [Form, (form: Form) => void] {
  const key = `holdfast.form.${userId}.${name}`;
  const [form, setForm] = useState<Form>(() => ({
    ...empty,
    ...attempt(() => JSON.parse(sessionData.get(key) ?? "{}"), {}),
  }));
  const value = hasInput(form) ? JSON.stringify(form) : null;
  useEffect(() => {
    if (value !== null) sessionData.set(key, value);
    return () => sessionData.remove(key);
  }, [key, value]);
  return [form, setForm];
}
