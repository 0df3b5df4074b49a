// The form that replaces one's own password: in the preferences, and before the chat when an administrator chose it.
import { Button, PasswordInput } from "@mantine/core";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../api/calls";
import { useErrorText } from "../ui/error-text";
import { ErrorNote } from "../ui/feedback";
import { NewPassword, passwordProblems, useFirstProblem } from "./account";
import { errorField, useSubmit } from "./fields";

const EMPTY = { current: "", password: "", repeat: "" };

export function ChangePassword(props: {
  username: string;
  minChars: number;
  onDone: () => void;
  /** Beside the button. */
  children?: ReactNode;
}) {
  const { t } = useTranslation();
  const errorText = useErrorText();
  const [value, setValue] = useState(EMPTY);
  const [tries, setTries] = useState(0);
  useFirstProblem(tries);
  const problems = {
    ...passwordProblems(value, props.username, props.minChars),
    ...(value.current === "" ? { current: t("common.required") } : {}),
  };
  const { busy, error, submit } = useSubmit(async () => {
    if (Object.keys(problems).length > 0) return setTries(tries + 1);
    await calls.changePassword(value.current, value.password);
    setValue(EMPTY);
    setTries(0);
    props.onDone();
  });
  const onField = ["password", "new_password"].includes(errorField(error) ?? "");
  const shown = tries > 0 ? problems : {};
  return (
    <form className="hf-stack" onSubmit={submit} noValidate>
      <input type="hidden" name="username" autoComplete="username" value={props.username} readOnly />
      <PasswordInput
        label={t("password.current")}
        autoComplete="current-password"
        visibilityToggleButtonProps={{ "aria-label": t("password.show") }}
        value={value.current}
        error={shown.current}
        aria-invalid={shown.current !== undefined}
        onChange={(event) => setValue({ ...value, current: event.currentTarget.value })}
      />
      <NewPassword
        value={value}
        onChange={(next) => setValue({ ...value, ...next })}
        error={shown.password ? errorText({ code: shown.password }) : error && onField ? errorText(error) : undefined}
        repeatError={shown.repeat ? errorText({ code: shown.repeat }) : undefined}
        minChars={props.minChars}
        label={t("password.new")}
      />
      {error && !onField ? <ErrorNote error={error} /> : null}
      <div className="hf-row" data-end>
        {props.children}
        <Button type="submit" loading={busy}>
          {t("password.change")}
        </Button>
      </div>
    </form>
  );
}
