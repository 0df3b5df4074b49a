// Initial passwords after an import of history: the server's list of accounts takes the place of a chosen file.
import { useQuery } from "@tanstack/react-query";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { accountLines } from "../transfer/calls";
import { Checked } from "./Checked";
import { inBase64 } from "./files";
import type { ChosenFile, ImportTerms } from "./Import";

/** The limit of one import. The remaining accounts are listed the next time. */
const PEOPLE_MAX = 10_000;
const TERMS: ImportTerms = { role: "member", locale: "", channels: [], newPasswords: true };

async function fetchAccounts(): Promise<ChosenFile> {
  const file = new File([(await accountLines()).slice(0, 1 + PEOPLE_MAX).join("\n")], "accounts.csv");
  return { number: Date.now(), name: file.name, bytes: file.size, content: await inBase64(file) };
}

export function ImportedAccounts({ onStarted }: { onStarted: () => void }) {
  const { data, error, refetch } = useQuery({
    queryKey: ["imported-accounts-file"],
    queryFn: fetchAccounts,
    gcTime: 0,
  });
  if (data) return <Checked file={data} terms={TERMS} onStarted={onStarted} />;
  return error ? <ErrorNote error={error} onRetry={() => void refetch()} /> : <Loading />;
}
