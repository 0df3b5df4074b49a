// One answer of the server, asked for when a screen opens. Never cached: it may be a secret.
import { useCallback, useEffect, useState } from "react";

export function useAnswer<T>(call: () => Promise<T>) {
  const [data, setData] = useState<T | null>(null);
  const [error, setError] = useState<unknown>(null);
  const ask = useCallback(() => {
    setError(null);
    return call().then(setData, setError);
  }, [call]);
  useEffect(() => void ask(), [ask]);
  return { data, error, ask };
}
