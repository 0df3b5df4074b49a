// The top of the Updates page: a state, one sentence, what to do, and the buttons for it.
import type { ReactNode } from "react";
import { Icon } from "../../ui/icons";
import { State, type Tone } from "../../ui/State";

export function Headline({
  tone,
  name,
  sentence,
  advice,
  children,
}: {
  tone: Tone;
  name: string;
  sentence: string;
  advice: string;
  children: ReactNode;
}) {
  return (
    <div className="up-summary" role="status">
      <State tone={tone}>{name}</State>
      <p className="up-sentence">{sentence}</p>
      <p className="up-act">
        <Icon name="play" size={14} />
        <span>{advice}</span>
      </p>
      {children}
    </div>
  );
}
