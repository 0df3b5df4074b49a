// The pieces of the page: its sections, and steps with a sketch of what the phone shows.
import type { ReactNode } from "react";

export function Section({ title, children }: { title: string; children: ReactNode }) {
  return (
    <section className="ph-section" aria-label={title}>
      <h2>{title}</h2>
      {children}
    </section>
  );
}

/** A text of several lines as a list. */
export function Lines({ text }: { text: string }) {
  return (
    <ul className="ph-lines">
      {text.split("\n").map((line) => (
        <li key={line}>{line}</li>
      ))}
    </ul>
  );
}

export function Step({ title, sketch, children }: { title: string; sketch: ReactNode; children: ReactNode }) {
  return (
    <li className="ph-step">
      <div>
        <h3>{title}</h3>
        {children}
      </div>
      {sketch}
    </li>
  );
}

export type Control = "switch" | "choice" | "button" | "notice";

/**
 * The top of a phone's screen. The first line of `labels` is its title, each further one has one of `controls`.
 * The step beside it says the same in words.
 */
export function Sketch({ labels, controls }: { labels: string; controls: readonly Control[] }) {
  const [title, ...rows] = labels.split("\n");
  return (
    <div className="ph-sketch" aria-hidden="true">
      <b>{title}</b>
      {rows.map((row, index) => (
        <span key={row} data-control={controls[index]}>
          {row}
        </span>
      ))}
    </div>
  );
}
