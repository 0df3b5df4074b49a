// The files of a message in the conversation: pictures at the size they will have, sound and video with their controls, all else as a
// row that can be downloaded.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message, MessageFile } from "../api/types";
import { useGo } from "../chat/router";
import { bytes } from "../i18n/bytes";
import { ErrorNote } from "../ui/feedback";
import { type AddressOf, useAddresses } from "./address";
import { Download } from "./Download";
import { isPicture, kindOf, type Picture, sizeIn } from "./kinds";
import { Photo } from "./Photo";
import { Player } from "./Player";
import { Sign } from "./Sending";

/** Room for one picture, and for each of several. */
const ALONE = { width: 360, height: 300 };
const AMONG = { width: 240, height: 160 };

/** `only`: some of `message.files`, to show without the others. */
export function MessageFiles({ message, only }: { message: Message; only?: readonly MessageFile[] }) {
  const { t } = useTranslation();
  const go = useGo();
  const addressOf = useAddresses(message);
  const files = only ?? message.files ?? [];
  const pictures = files.filter(isPicture);
  const box = pictures.length > 1 ? AMONG : ALONE;
  return (
    <div className="fi-files">
      {pictures.length > 0 ? (
        <div className="fi-pictures">
          {pictures.map((file) => {
            const index = (message.files ?? []).indexOf(file);
            return (
              <button
                key={`${index} ${file.id}`}
                type="button"
                className="fi-picture"
                data-picture={`${message.seq}-${index}`}
                aria-label={t("files.open", { name: file.name })}
                title={file.name}
                style={placeOf(file, box)}
                onClick={() => go.picture(`${message.seq}-${index}`)}
              >
                <Photo file={file} addressOf={addressOf} width={sizeIn(file, box).width} />
              </button>
            );
          })}
        </div>
      ) : null}
      {files.map((file, index) =>
        // One file may be there twice.
        isPicture(file) ? null : (
          // biome-ignore lint/suspicious/noArrayIndexKey: a message keeps its files in their order
          <Row key={index} message={message} file={file} addressOf={addressOf} />
        ),
      )}
    </div>
  );
}

/** As wide as there is room; the height follows, before the picture has come. */
function placeOf(picture: Picture, box: { width: number; height: number }) {
  const { width, height } = sizeIn(picture, box);
  return { width: Math.max(width, 44), aspectRatio: `${Math.max(width, 44)} / ${Math.max(height, 44)}` };
}

function Row({ message, file, addressOf }: { message: Message; file: MessageFile; addressOf: AddressOf | null }) {
  const { t } = useTranslation();
  const [error, setError] = useState<unknown>(null);
  const [unplayable, setUnplayable] = useState(false);
  const kind = kindOf(file);
  const played = !unplayable && (kind === "video" || kind === "audio") ? kind : null;
  const address = addressOf?.(file);
  return (
    <div className="fi-file" data-kind={played ?? undefined}>
      {played ? <Player kind={played} name={file.name} address={address} onFail={() => setUnplayable(true)} /> : null}
      <div className="fi-row">
        {played ? null : <Sign name={file.name} />}
        <div className="fi-about">
          {kind === "pdf" && address ? (
            <a
              className="fi-name"
              href={address}
              target="_blank"
              rel="noopener noreferrer"
              title={t("files.open_tab", { name: file.name })}
              dir="auto"
            >
              {file.name}
            </a>
          ) : (
            <span className="fi-name" title={file.name} dir="auto">
              {file.name}
            </span>
          )}
          <span className="fi-state">{bytes(file.bytes)}</span>
        </div>
        <Download place={message} file={file} onError={setError} />
      </div>
      <ErrorNote error={error} />
    </div>
  );
}
