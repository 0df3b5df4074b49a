// Tells error notes that the connection to the server is back.
import { useEffect, useRef, useState } from "react";

const RECONNECTED = "holdfast:reconnected";

export function announceReconnection(): void {
  window.dispatchEvent(new Event(RECONNECTED));
}

/**
 * Whether a network error is obsolete because the connection has come back since. If there is a `retry`, it is called instead,
 * and its result replaces the error. Pass null for other errors.
 */
export function useIsObsolete(networkError: unknown, retry: (() => void) | undefined): boolean {
  const [obsolete, setObsolete] = useState<{ error: unknown } | null>(null);
  const latestRetry = useRef(retry);
  latestRetry.current = retry;
  useEffect(() => {
    if (!networkError) return;
    const onBack = () => (latestRetry.current ? latestRetry.current() : setObsolete({ error: networkError }));
    window.addEventListener(RECONNECTED, onBack);
    return () => window.removeEventListener(RECONNECTED, onBack);
  }, [networkError]);
  return obsolete !== null && obsolete.error === networkError;
}
