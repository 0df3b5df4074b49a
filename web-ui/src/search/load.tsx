// The search loads after the first page, so it is there before a user opens it.
import { partOf } from "../ui/part";

export const useSearch = partOf(() => import("./index"));

export function Search({ inPane = false }: { inPane?: boolean }) {
  const [part, until] = useSearch();
  return part ? <part.Search inPane={inPane} /> : until;
}
