// Takes a screenshot. It is loaded before the editor, because browsers allow a capture only directly after a click.
import { ApiError } from "../api/errors";

/** The browser's own dialog takes a moment to leave the screen. */
const SETTLE_MS = 400;

export const canCaptureScreen = (): boolean => typeof navigator.mediaDevices?.getDisplayMedia === "function";

/** As JPEG if `type` says so, else as PNG. Throws ApiError. */
export async function canvasFile(canvas: HTMLCanvasElement, name: string, type?: string): Promise<File> {
  const isPhoto = type === "image/jpeg";
  const blob = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, isPhoto ? type : "image/png"));
  if (!blob) throw new ApiError({ code: "image_too_large" });
  return new File([blob], `${name}.${isPhoto ? "jpg" : "png"}`, { type: blob.type });
}

/** One frame of the screen or window that the user chooses. */
export async function captureScreen(name: string): Promise<File> {
  const stream = await navigator.mediaDevices.getDisplayMedia({ video: true });
  try {
    const video = Object.assign(document.createElement("video"), { muted: true, srcObject: stream });
    await video.play();
    await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
    const canvas = Object.assign(document.createElement("canvas"), {
      width: video.videoWidth,
      height: video.videoHeight,
    });
    canvas.getContext("2d")?.drawImage(video, 0, 0);
    return await canvasFile(canvas, name);
  } finally {
    for (const track of stream.getTracks()) track.stop();
  }
}
