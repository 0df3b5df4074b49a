// A new password for somebody who has lost theirs: made here or typed, and shown once, on the screen and on paper.
import { Button, Modal, TextInput } from "@mantine/core";
import { useId, useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import type { User } from "../../../api/types";
import { useErrorText } from "../../../ui/error-text";
import { CopyButton, ErrorNote } from "../../../ui/feedback";
import { Icon } from "../../../ui/icons";
import { Paper } from "../../../ui/Paper";
import { useAccess } from "../../access";
import { useAct } from "../../reading";
import * as calls from "./calls";
import { PasswordSlips } from "./PasswordSlips";
import { nameOf } from "./parts";
import { makePassword } from "./password";

export function PasswordDialog({ user, onClose }: { user: User; onClose: () => void }) {
  const { t } = useTranslation();
  const [password, setPassword] = useState<string | null>(null);
  return (
    <Modal
      opened
      onClose={onClose}
      // One click beside the window must not lose what is shown only once.
      closeOnClickOutside={password === null}
      closeOnEscape={password === null}
      title={t("staff.password.title", { name: nameOf(user) })}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      {password === null ? (
        <Choose user={user} onSet={setPassword} onClose={onClose} />
      ) : (
        <Shown user={user} password={password} onClose={onClose} />
      )}
    </Modal>
  );
}

function Choose({ user, onSet, onClose }: { user: User; onSet: (password: string) => void; onClose: () => void }) {
  const { t } = useTranslation();
  const errorText = useErrorText();
  const { server } = useAccess();
  const name = useId();
  const [own, setOwn] = useState(false);
  const [typed, setTyped] = useState("");
  const set = useAct(
    (password: string) => calls.setPassword(user.id, password),
    [["user", user.id], ["users"], ["sessions", user.id], ["acts"]],
    (_, password) => onSet(password),
  );
  const error = set.error ? toApiError(set.error) : null;
  const aboutTyped = own && error?.code.startsWith("password_");
  return (
    <form
      className="hf-stack"
      onSubmit={(event) => {
        event.preventDefault();
        set.mutate(own ? typed : makePassword(server.min_password_chars));
      }}
    >
      <span>{t("staff.password.hint")}</span>
      <fieldset className="hf-kinds">
        <legend>{t("password.new")}</legend>
        {[false, true].map((option) => (
          <label key={String(option)} className="hf-kind">
            <input type="radio" name={name} checked={own === option} onChange={() => setOwn(option)} />
            <span>{t(option ? "staff.password.type" : "staff.password.make")}</span>
          </label>
        ))}
      </fieldset>
      {own ? (
        <TextInput
          label={t("password.new")}
          description={t("password.hint", { count: server.min_password_chars })}
          autoComplete="off"
          autoCapitalize="none"
          spellCheck={false}
          value={typed}
          error={aboutTyped && error ? errorText(error) : undefined}
          onChange={(event) => setTyped(event.currentTarget.value)}
        />
      ) : null}
      {aboutTyped ? null : <ErrorNote error={set.error} />}
      <div className="hf-row" data-end>
        <Button variant="default" onClick={onClose}>
          {t("common.cancel")}
        </Button>
        <Button
          type="submit"
          loading={set.isPending}
          disabled={own && [...typed].length < server.min_password_chars}
          data-autofocus
        >
          {t("staff.password.set")}
        </Button>
      </div>
    </form>
  );
}

function Shown({ user, password, onClose }: { user: User; password: string; onClose: () => void }) {
  const { t } = useTranslation();
  const person = { name: nameOf(user), username: user.username, password };
  return (
    <div className="hf-stack">
      <div className="hf-note" role="status">
        {t("staff.password.once")}
      </div>
      <div>
        <div className="hf-field-label">{t("account.username")}</div>
        <code className="hf-code">{user.username}</code>
      </div>
      <div>
        <div className="hf-field-label">{t("password.new")}</div>
        <code className="hf-code st-password">{password}</code>
      </div>
      <span>{t("staff.password.next")}</span>
      <div className="hf-row st-wrap" data-end>
        <CopyButton text={password} />
        <Button variant="default" leftSection={<Icon name="print" size={16} />} onClick={() => window.print()}>
          {t("staff.print")}
        </Button>
        <Button onClick={onClose}>{t("console.done")}</Button>
      </div>
      <Paper>
        <PasswordSlips people={[person]} />
      </Paper>
    </div>
  );
}
