// The dialogs of the Compliance page: a button that opens one, and the form in it.
import "./compliance.css";
import { Button, type ButtonProps, TextInput } from "@mantine/core";
import { createContext, type FormEvent, type ReactNode, useContext, useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAct } from "../../reading";
import { Dialog } from "../integrations/Dialog";
import * as calls from "./calls";

const REASON_CHARS_MAX = 500;
/** The server's own text adds the sizes, the site or the field. */
const DETAILED_ERRORS = new Set(["scrub_no_room", "site_too_old", "invalid_body", "forbidden"]);
/** The look of a button in a table. */
export const IN_ROW = { variant: "default", size: "compact-sm" } as const;

export const CloseContext = createContext<() => void>(() => undefined);

interface DialogButtonProps extends ButtonProps {
  label: string;
  title?: string;
}

/** Its children exist only while the dialog is open, so a form starts afresh each time. */
export function DialogButton({ label, title = label, children, ...button }: DialogButtonProps) {
  const [opener, setOpener] = useState<HTMLElement | null>(null);
  const close = () => {
    setOpener(null);
    opener?.focus();
  };
  return (
    <>
      <Button {...button} onClick={(event) => setOpener(event.currentTarget)}>
        {label}
      </Button>
      {opener ? (
        <Dialog firm title={title} onClose={close}>
          <CloseContext value={close}>{children}</CloseContext>
        </Dialog>
      ) : null}
    </>
  );
}

interface FormProps {
  submit: string;
  /** Adds a field for the reason. */
  reason?: "required" | "optional" | undefined;
  invalid?: boolean;
  danger?: boolean;
  onSubmit: (reason: string) => Promise<unknown>;
  children: ReactNode;
}

/** Closes its dialog once the page shows the result, or stays open with the error. */
export function Form({ submit, reason, invalid, danger, onSubmit, children }: FormProps) {
  const { t } = useTranslation();
  const close = useContext(CloseContext);
  const [text, setText] = useState("");
  const act = useAct(onSubmit, calls.CHANGES);
  const problem = act.error && toApiError(act.error);
  const send = (event: FormEvent) => {
    event.preventDefault();
    act.mutate(text.trim(), { onSuccess: close });
  };
  return (
    <form className="hf-stack" onSubmit={send}>
      {children}
      {reason ? (
        <TextInput
          label={t("compliance.approval.reason")}
          required={reason === "required"}
          maxLength={REASON_CHARS_MAX}
          value={text}
          onChange={(event) => setText(event.currentTarget.value)}
        />
      ) : null}
      <ErrorNote error={problem} />
      {problem && DETAILED_ERRORS.has(problem.code) ? <small lang="en">{problem.message}</small> : null}
      <div className="hf-row" data-end>
        <Button variant="default" onClick={close}>
          {t("common.cancel")}
        </Button>
        <Button
          type="submit"
          {...(danger ? { color: "red" } : {})}
          disabled={invalid || (reason === "required" && !text.trim())}
          loading={act.isPending}
        >
          {submit}
        </Button>
      </div>
    </form>
  );
}

/** Stands in for a tab until its query has data. */
export function Unloaded({ query }: { query: { error: unknown; refetch: () => unknown } }) {
  return query.error ? <ErrorNote error={query.error} onRetry={query.refetch} /> : <Loading />;
}
