// Shows a file over the page: the images of a conversation or a list one after the other, or the preview of a document. The address of
// the page says which, so that the browser's back button closes it.
import { Modal } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message, MessageFile } from "../api/types";
import { useGo, useView } from "../chat/router";
import { bytes } from "../i18n/bytes";
import { useLive } from "../store/live";
import { channelOf } from "../store/place";
import { message as fetchMessage } from "../threads/calls";
import { partOf } from "../ui/part";
import { ImageView } from "./ImageView";
import { hasPreview, isPicture } from "./kinds";
import { ViewerBar } from "./ViewerBar";
import { nameInConversation, parseViewed } from "./viewed";

const usePreviews = partOf(() => import("./preview"));

export interface Shown {
  /** What the address calls it. */
  name: string;
  message: Message;
  file: MessageFile;
}

const filesOf = (messages: readonly Message[]): Shown[] =>
  messages.flatMap((message) =>
    (message.files ?? []).map((file, index) => ({ name: nameInConversation(message, index), message, file })),
  );

/** The viewer of a channel and its threads. */
export function Viewer({ channelId, picture }: { channelId: string; picture: string }) {
  const { dialog, panel } = useView();
  const { place, index, hasStream } = parseViewed(picture, channelId);
  // An open list of files has a viewer of its own.
  const isListed = hasStream && (dialog === "files" || Boolean(panel?.startsWith("files")));
  const messages = useLive((state) => state.timelines[place.channel_id]?.messages);
  const held = messages?.find(({ seq }) => seq === place.seq);
  // A thread's root, or the message of a link, may be outside the part of the conversation that is loaded.
  const { data: fetched } = useQuery({
    queryKey: ["viewed", place.channel_id, place.seq],
    queryFn: () => fetchMessage(place.channel_id, place.seq),
    enabled: !held && !isListed,
    gcTime: 0,
  });
  const message = held ?? fetched;
  if (isListed || !message || channelOf(message) !== channelId) return null;
  return <Album all={filesOf(held && messages ? messages : [message])} picture={nameInConversation(message, index)} />;
}

interface AlbumProps {
  all: readonly Shown[];
  picture: string | undefined;
  /** There are more than these. */
  goesOn?: boolean;
  /** What else can be done with the one that is shown. */
  acts?: (shown: Shown) => ReactNode;
}

export function Album({ all, picture, ...rest }: AlbumProps) {
  const shown = all.find(({ name }) => name === picture);
  // It was deleted, or is not among those that are held.
  if (!shown || !(isPicture(shown.file) || hasPreview(shown.file))) return null;
  return <Opened all={all} shown={shown} {...rest} />;
}

function Opened({ all, shown, goesOn = false, acts }: Omit<AlbumProps, "picture"> & { shown: Shown }) {
  const { t } = useTranslation();
  const go = useGo();
  const { name, message, file } = shown;
  const images = all.filter((one) => isPicture(one.file));
  const at = images.indexOf(shown);
  useFocusBack();
  const move = (step: number) => {
    const next = images[at + step];
    if (next) go.picture(next.name);
  };
  const close = () => {
    // Something may be asked above it.
    const uppermost = [...document.querySelectorAll('[role="dialog"]')].at(-1);
    if (uppermost?.matches(".fi-viewer")) go.picture(undefined);
  };
  return (
    <Modal.Root
      opened
      fullScreen
      padding={0}
      onClose={close}
      transitionProps={{ duration: 0 }}
      classNames={{ content: isPicture(file) ? "fi-viewer fi-dark" : "fi-viewer", body: "fi-viewer-body" }}
    >
      <Modal.Content aria-label={t(isPicture(file) ? "files.viewer" : "files.preview.title")}>
        <Modal.Body>
          {isPicture(file) ? (
            <ImageView
              name={name}
              message={message}
              file={file}
              position={[at + 1, images.length]}
              goesOn={goesOn}
              acts={acts?.(shown)}
              onMove={move}
              onClose={close}
            />
          ) : (
            <section className="fi-look">
              <ViewerBar message={message} file={file} detail={bytes(file.bytes)} takesFocus={false} onClose={close}>
                {acts?.(shown)}
              </ViewerBar>
              <Preview key={name} {...shown} />
            </section>
          )}
        </Modal.Body>
      </Modal.Content>
    </Modal.Root>
  );
}

function Preview({ message, file }: Shown) {
  const [part, until] = usePreviews();
  return part ? <part.FilePreview place={message} file={file} /> : until;
}

/** Whoever opened a file by keyboard goes on from there. */
function useFocusBack(): void {
  const [before] = useState(() => document.activeElement as HTMLElement | null);
  useEffect(() => () => before?.focus({ preventScroll: true }), [before]);
}
