// What a hit shows of its message: the text and the files, with the words that were found.
import { useFiles } from "../files/load";
import type { Hit } from "./calls";
import { highlighted, type Piece, snippet } from "./snippet";

export function HitText({ hit }: { hit: Hit }) {
  const { message, file_matches: matches } = hit;
  const files = useFiles();
  const others = message.files?.filter((_, index) => !matches.some((match) => match.index === index)) ?? [];
  return (
    <>
      {message.body ? (
        <span className="se-text" dir="auto">
          <Pieces pieces={snippet(message.body, hit.highlights)} />
        </span>
      ) : null}
      {matches.map((match) => (
        <span key={match.index} className="se-file">
          <strong dir="auto">
            <Pieces pieces={highlighted(match.name, match.name_highlights)} />
          </strong>
          {match.passage ? (
            <span className="se-text" dir="auto">
              <Pieces pieces={highlighted(match.passage, match.passage_highlights)} />
            </span>
          ) : null}
        </span>
      ))}
      {others.length === 0 ? null : hit.joined ? (
        files && <files.FileNames message={{ ...message, files: others }} />
      ) : (
        // Only members may load thumbnails.
        <small dir="auto">{others.map((file) => file.name).join(" · ")}</small>
      )}
    </>
  );
}

function Pieces({ pieces }: { pieces: readonly Piece[] }) {
  // biome-ignore lint/suspicious/noArrayIndexKey: the pieces of a text keep their order
  return pieces.map((piece, index) => (piece.found ? <mark key={index}>{piece.text}</mark> : piece.text));
}
