// On the page of a channel that one has not joined: the message that the search found there.
import { HitContent } from "./Row";
import { useResults } from "./results";
import { useShownIndex } from "./shown";

export function ShownHit({ question }: { question: string }) {
  const { hits } = useResults(question);
  const hit = hits[useShownIndex(hits)];
  return hit ? (
    <div className="se-shown">
      <HitContent hit={hit} />
    </div>
  ) : null;
}
