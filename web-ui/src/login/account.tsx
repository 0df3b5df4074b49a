// The fields of a new account and of a new password, which several pages before the chat share.
import { PasswordInput, TextInput } from "@mantine/core";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import type { ApiError } from "../api/errors";
import { serverInfo } from "../api/server-info";
import { useErrorText } from "../ui/error-text";
import { errorField } from "./fields";

export interface Account {
  username: string;
  display_name: string;
  password: string;
  repeat: string;
}

export const NO_ACCOUNT: Account = { username: "", display_name: "", password: "", repeat: "" };

/** As the server takes them: letters of any script, digits, dots, underscores, hyphens. */
const USERNAME = /^[\p{L}\p{N}][\p{L}\p{N}._-]{1,63}$/u;

/** What is wrong with a new password, as far as this page can tell. */
export function passwordProblems(
  { password, repeat }: { password: string; repeat: string },
  username: string,
  minChars: number,
): { password?: string; repeat?: string } {
  const found: { password?: string; repeat?: string } = {};
  if ([...password].length < minChars) found.password = "password_too_short";
  else if (password.toLowerCase() === username.trim().toLowerCase()) found.password = "password_is_username";
  if (password !== repeat) found.repeat = "password_mismatch";
  return found;
}

/** What is wrong with an account before anybody is asked: the code of each field's sentence. */
export function accountProblems(account: Account, minChars: number): Partial<Record<keyof Account, string>> {
  const found: Partial<Record<keyof Account, string>> = passwordProblems(account, account.username, minChars);
  if (account.display_name.trim() === "") found.display_name = "invalid_display_name";
  if (!USERNAME.test(account.username.trim())) found.username = "invalid_username";
  return found;
}

/** Puts the cursor into the first field with a problem after a try to go on. */
export function useFirstProblem(tries: number): void {
  useEffect(() => {
    if (tries > 0) document.querySelector<HTMLElement>('[aria-invalid="true"]')?.focus();
  }, [tries]);
}

/** The fields of a new account. Its problems are shown all at once, from the first try to send it on. */
export function useAccount(minChars: number) {
  const [value, onChange] = useState(NO_ACCOUNT);
  const [tries, setTries] = useState(0);
  const problems = accountProblems(value, minChars);
  useFirstProblem(tries);
  /** Whether it can be sent; if not, the problems are shown from now on. */
  const complete = () => {
    if (Object.keys(problems).length === 0) return true;
    setTries(tries + 1);
    return false;
  };
  return { value, onChange, problems: tries > 0 ? problems : {}, complete };
}

export function AccountFields({
  value,
  onChange,
  problems,
  error,
  minChars,
}: {
  value: Account;
  onChange: (next: Account) => void;
  problems: Partial<Record<keyof Account, string>>;
  error: ApiError | null;
  minChars: number;
}) {
  const { t } = useTranslation();
  const errorText = useErrorText();
  const at = (name: keyof Account) => {
    const code = problems[name];
    if (code) return errorText({ code });
    return error && errorField(error) === name ? errorText(error) : undefined;
  };
  return (
    <>
      <TextInput
        label={t("account.display_name")}
        description={t("account.display_name_hint")}
        autoComplete="name"
        required
        withAsterisk={false}
        value={value.display_name}
        error={at("display_name")}
        onChange={(event) => onChange({ ...value, display_name: event.currentTarget.value })}
      />
      <TextInput
        label={t("account.username")}
        description={t("account.username_hint")}
        autoComplete="username"
        autoCapitalize="none"
        spellCheck={false}
        required
        withAsterisk={false}
        value={value.username}
        error={at("username")}
        onChange={(event) => onChange({ ...value, username: event.currentTarget.value })}
      />
      <NewPassword
        value={value}
        onChange={(next) => onChange({ ...value, ...next })}
        error={at("password")}
        repeatError={at("repeat")}
        minChars={minChars}
        label={t("login.password")}
      />
    </>
  );
}

export function NewPassword({
  value,
  onChange,
  error,
  repeatError,
  minChars,
  label,
}: {
  value: { password: string; repeat: string };
  onChange: (next: { password: string; repeat: string }) => void;
  error: string | undefined;
  repeatError?: string | undefined;
  minChars: number;
  label: string;
}) {
  const { t } = useTranslation();
  const mismatch = value.repeat !== "" && value.repeat !== value.password;
  const classes = serverInfo.use()?.password_classes ?? 0;
  const hint = t("password.hint", { count: minChars });
  const toggle = { "aria-label": t("password.show") };
  return (
    <>
      <PasswordInput
        label={label}
        description={classes > 1 ? `${hint} ${t("password.classes", { classes })}` : hint}
        autoComplete="new-password"
        required
        withAsterisk={false}
        visibilityToggleButtonProps={toggle}
        value={value.password}
        error={error}
        aria-invalid={error !== undefined}
        onChange={(event) => onChange({ ...value, password: event.currentTarget.value })}
      />
      <PasswordInput
        label={t("password.repeat")}
        autoComplete="new-password"
        required
        withAsterisk={false}
        visibilityToggleButtonProps={toggle}
        value={value.repeat}
        aria-invalid={mismatch || repeatError !== undefined}
        error={mismatch ? t("password.mismatch") : repeatError}
        onChange={(event) => onChange({ ...value, repeat: event.currentTarget.value })}
      />
    </>
  );
}
