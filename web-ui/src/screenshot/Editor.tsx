// Crops, annotates and redacts an image. The result is a new file that has only the pixels shown, and none of the original's metadata.
import { Button, TextInput } from "@mantine/core";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { ApiError } from "../api/errors";
import { canvasFile } from "../files/screen";
import { useSubmit } from "../login/fields";
import { ErrorNote, Loading } from "../ui/feedback";
import { Canvas } from "./Canvas";
import { type Edit, isComplete, paint, TOOLS, type Tool } from "./edits";

/** A canvas takes four bytes for each. */
const PIXELS_MAX = 50_000_000;

function useImage(file: File): HTMLImageElement | ApiError | null {
  const [result, setResult] = useState<HTMLImageElement | ApiError | null>(null);
  useEffect(() => {
    const image = new Image();
    image.onload = () =>
      setResult(
        image.naturalWidth * image.naturalHeight > PIXELS_MAX ? new ApiError({ code: "image_too_large" }) : image,
      );
    image.onerror = () => setResult(new ApiError({ code: "image_unreadable" }));
    image.src = URL.createObjectURL(file);
    return () => {
      image.onload = image.onerror = null;
      URL.revokeObjectURL(image.src);
    };
  }, [file]);
  return result;
}

interface Props {
  file: File;
  onDone: (edited: File) => void;
}

export function Editor(props: Props) {
  const image = useImage(props.file);
  if (image instanceof ApiError) return <ErrorNote error={image} />;
  return image ? <Loaded image={image} {...props} /> : <Loading />;
}

function Loaded({ image, file, onDone }: Props & { image: HTMLImageElement }) {
  const { t } = useTranslation();
  const [tool, setTool] = useState<Tool>("crop");
  const [text, setText] = useState("");
  const [edits, setEdits] = useState<readonly Edit[]>([]);
  const [pending, setPending] = useState<Edit | null>(null);
  // A redaction that is shown counts, even if the keyboard has not finished it.
  const all = pending && isComplete(pending) ? [...edits, pending] : edits;
  const settle = (next: readonly Edit[]) => {
    setEdits(next);
    setPending(null);
  };
  const { busy, error, submit } = useSubmit(async () => {
    const canvas = document.createElement("canvas");
    paint(canvas, image, all, null);
    onDone(await canvasFile(canvas, file.name.replace(/\.\w+$/, ""), file.type));
  });
  return (
    <div className="hf-stack" data-unsaved={all.length > 0 || undefined}>
      <div className="sc-buttons">
        {TOOLS.map((one) => (
          <Button
            key={one}
            size="compact-md"
            variant={one === tool ? "filled" : "default"}
            aria-pressed={one === tool}
            onClick={() => {
              settle(all);
              setTool(one);
            }}
          >
            {t(`capture.tools.${one}`)}
          </Button>
        ))}
        {tool === "text" ? (
          <TextInput
            size="xs"
            autoFocus
            aria-label={t("capture.tools.text")}
            value={text}
            onChange={(event) => setText(event.currentTarget.value)}
          />
        ) : null}
      </div>
      <span className="hf-dim" role="status">
        {t(`capture.hints.${tool}`)}
      </span>
      <Canvas
        image={image}
        edits={edits}
        pending={pending}
        onBegin={(at, stroke) => {
          setEdits(all);
          setPending({ tool, from: at, to: at, text, stroke });
        }}
        onMove={(to) => setPending((edit) => edit && { ...edit, to })}
        onEnd={() => settle(all)}
      />
      <ErrorNote error={error} />
      <div className="sc-buttons" data-end>
        <Button variant="default" disabled={all.length === 0} onClick={() => settle(all.slice(0, -1))}>
          {t("capture.undo")}
        </Button>
        <Button loading={busy} onClick={() => submit()}>
          {t("capture.done")}
        </Button>
      </div>
    </div>
  );
}
