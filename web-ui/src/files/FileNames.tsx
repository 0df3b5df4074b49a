// The files of a message in a list of messages: their names, and small pictures.
import "./names.css";
import type { Message, MessageFile } from "../api/types";
import { targetOf } from "./calls";
import { FileName } from "./FileName";
import { isLong, isPicture } from "./kinds";
import { Sign } from "./Sending";

export function FileNames({ message }: { message: Message }) {
  const pictureOf = (file: MessageFile) =>
    isPicture(file) ? targetOf(message, file, isLong(file) ? { top: true } : { preview: 360 }) : undefined;
  return (
    <span className="fi-names">
      {(message.files ?? []).map((file, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: a message keeps its files in their order
        <span key={index} title={file.name}>
          <Sign name={file.name} target={pictureOf(file)} />
          <span className="fi-name" dir="auto">
            <FileName name={file.name} />
          </span>
        </span>
      ))}
    </span>
  );
}
