// Small components that the steps of an import share.
import { Button, type ButtonProps, Progress } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote } from "../../../ui/feedback";
import { span } from "../../format";

interface ProgressProps {
  label: string;
  done: number;
  total: number;
  format: (amount: number) => string;
  secondsLeft: number | null;
}

export function ProgressLine({ label, done, total, format, secondsLeft }: ProgressProps) {
  const { t } = useTranslation();
  const amounts = { done: format(done), total: format(total), time: span(Math.max(1, secondsLeft ?? 0) * 1_000) };
  return (
    <div className="ad-progress">
      <span role="status" className="tr-lines">
        {label}
      </span>
      <Progress value={(done / Math.max(1, total)) * 100} aria-label={label} />
      {total > 0 ? (
        <span className="hf-dim">
          {t(secondsLeft === null ? "transfer.progress" : "transfer.progress_left", amounts)}
        </span>
      ) : null}
    </div>
  );
}

/** An error with the server's own text, which names the file, person or limit. */
export function Failure({ error }: { error: unknown }) {
  if (!error) return null;
  const { code, message } = toApiError(error);
  return (
    <div className="tr-lines">
      <ErrorNote error={error} />
      {message === code ? null : (
        <small className="hf-dim" lang="en">
          {message}
        </small>
      )}
    </div>
  );
}

interface ConfirmProps extends ButtonProps {
  label: string;
  consequence: string;
  calm?: boolean;
  onConfirm: () => unknown;
}

export function ConfirmButton({ label, consequence, calm = false, onConfirm, ...button }: ConfirmProps) {
  const [opened, setOpened] = useState(false);
  return (
    <>
      <Button {...button} onClick={() => setOpened(true)}>
        {label}
      </Button>
      <Confirm
        opened={opened}
        calm={calm}
        title={label}
        text={consequence}
        confirm={label}
        onConfirm={async () => onConfirm()}
        onClose={() => setOpened(false)}
      />
    </>
  );
}
