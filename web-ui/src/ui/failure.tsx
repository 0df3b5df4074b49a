// What replaces a screen that cannot be shown: because the server is unreachable, or because the client itself failed.
import { Button } from "@mantine/core";
import { Component, type ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { CLIENT_ERROR, toApiError } from "../api/errors";
import { ErrorNote } from "./feedback";

interface Props {
  error: unknown;
  onRetry?: () => void;
  /** A cached page hides the browser's own error, such as a certificate warning, so it links to it. */
  isFromCache?: boolean;
}

/** Without `onRetry` it offers to reload the page: browsers and React remember a failed import until then. */
export function Failure({ error, onRetry, isFromCache }: Props) {
  const { t } = useTranslation();
  const problem = toApiError(error);
  const crashed = problem.code === CLIENT_ERROR;
  return (
    <div className="hf-center">
      <h1>{t(crashed ? "boot.crashed" : "boot.failed")}</h1>
      {crashed ? null : <p className="hf-dim">{t("boot.failed_hint")}</p>}
      <ErrorNote error={problem} />
      <Button onClick={onRetry ?? (() => window.location.reload())}>
        {t(onRetry ? "common.retry" : "boot.reload")}
      </Button>
      {isFromCache ? (
        <Button component="a" variant="default" href="/?no-cache">
          {t("boot.no_cache")}
        </Button>
      ) : null}
    </div>
  );
}

/** A failure as the whole page. */
export function FailurePage(props: Parameters<typeof Failure>[0]) {
  return (
    <main className="hf-center">
      <Failure {...props} />
    </main>
  );
}

/** Shows a failure where React would otherwise empty the page. */
export class ErrorBoundary extends Component<{ children: ReactNode }, { caught: { error: unknown } | null }> {
  state: { caught: { error: unknown } | null } = { caught: null };

  static getDerivedStateFromError(error: unknown) {
    return { caught: { error } };
  }

  render() {
    return this.state.caught ? <FailurePage error={this.state.caught.error} /> : this.props.children;
  }
}
