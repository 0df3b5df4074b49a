// Keeps the query in the address: `q` for the dialog, `query` for the pane.
import { useNavigate, useRouter } from "@tanstack/react-router";
import { useEffect } from "react";
import { useView, type ViewSearch } from "../chat/router";
import type { Asking } from "./asked";
import { read } from "./language";

export function useQueryInAddress({ question, reset }: Asking, inPane: boolean): void {
  const navigate = useNavigate();
  const router = useRouter();
  const { q, query } = useView();
  const key = inPane ? "query" : "q";
  // biome-ignore lint/correctness/useExhaustiveDependencies: the dialog's address may have lost it
  useEffect(() => {
    const search: ViewSearch = router.latestLocation.search;
    // While the dialog fades out, the address is already that of the page below.
    if (!(inPane ? search.pane === "search" : search.dialog) || (search[key] ?? "") === question) return;
    void navigate({
      to: ".",
      search: (held: ViewSearch) => ({ ...held, [key]: question || undefined }),
      replace: true,
      state: true,
    });
  }, [question, inPane || q]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the back button or another search has changed the address
  useEffect(() => {
    const latest = String((router.latestLocation.search as ViewSearch).query ?? "");
    if (inPane && latest !== question) reset(read(latest));
  }, [query]);
}
