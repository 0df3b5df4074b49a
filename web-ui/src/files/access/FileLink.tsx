// A link to a file.
import { type ComponentProps, useState } from "react";
import { ErrorNote } from "../../ui/feedback";
import { type Linked, useFileLink } from "./open";

interface Props extends Omit<ComponentProps<"a">, "href" | "onError"> {
  file: Linked;
  action: "save" | "open";
  /** Without it, an error is shown after the link. */
  onError?: (error: unknown) => void;
}

export function FileLink({ file, action, onError, ...rest }: Props) {
  const [error, setError] = useState<unknown>(null);
  const link = useFileLink(file, action, onError ?? setError);
  return (
    <>
      <a {...rest} {...link} />
      <ErrorNote error={error} />
    </>
  );
}
