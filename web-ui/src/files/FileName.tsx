// A file's name. One that does not fit is cut in the middle: versions of a document differ at the end.
import { splitName } from "./split-name";

/** Its parent needs the class `fi-name` or `fl-name`. */
export function FileName({ name }: { name: string }) {
  const [start, end] = splitName(name);
  return (
    <>
      <span className="fi-name-start">{start}</span>
      {end ? <span className="fi-name-end">{end}</span> : null}
    </>
  );
}
