// Records the microphone into a WAV file. Browsers record different compressed formats, which not all of the others can play.
import { ApiError } from "../api/errors";

export const SECONDS_MAX = 120;
/** Wideband speech: 32 KB a second. */
const SAMPLE_RATE = 16_000;
const HEADER_BYTES = 44;
/** A recording that is never louder than this, about -60 dB, comes from a muted microphone. */
const SILENCE = 0.001;
const REFUSALS: Record<string, string> = {
  NotFoundError: "microphone_missing",
  NotAllowedError: "microphone_blocked",
  SecurityError: "microphone_blocked",
};

export interface Recording {
  wav: Blob;
  seconds: number;
}

/** 16-bit mono PCM. */
function toWav(samples: Float32Array): Blob {
  const view = new DataView(new ArrayBuffer(HEADER_BYTES + samples.length * 2));
  new TextEncoder().encodeInto(`RIFF....WAVEfmt ${".".repeat(20)}data`, new Uint8Array(view.buffer));
  view.setUint32(4, view.byteLength - 8, true);
  view.setUint32(16, 16, true); // bytes of the format chunk
  view.setUint16(20, 1, true); // PCM
  view.setUint16(22, 1, true); // channels
  view.setUint32(24, SAMPLE_RATE, true);
  view.setUint32(28, SAMPLE_RATE * 2, true); // bytes a second
  view.setUint16(32, 2, true); // bytes a sample
  view.setUint16(34, 16, true); // bits a sample
  view.setUint32(40, samples.length * 2, true);
  samples.forEach((sample, at) => {
    view.setInt16(HEADER_BYTES + at * 2, Math.max(-1, Math.min(1, sample)) * 0x7fff, true);
  });
  return new Blob([view], { type: "audio/wav" });
}

/** Records until the signal, the limit or the loss of the microphone. */
function recordStream(stream: MediaStream, signal: AbortSignal): Promise<Blob> {
  const recorder = new MediaRecorder(stream);
  const stop = () => recorder.state !== "inactive" && recorder.stop();
  const chunks: Blob[] = [];
  recorder.ondataavailable = ({ data }) => chunks.push(data);
  recorder.start();
  signal.addEventListener("abort", stop);
  setTimeout(stop, signal.aborted ? 0 : SECONDS_MAX * 1_000);
  return new Promise((resolve) => recorder.addEventListener("stop", () => resolve(new Blob(chunks))));
}

/** Calls `onStart` once the microphone is open. Throws ApiError. */
export async function record(signal: AbortSignal, onStart: () => void): Promise<Recording> {
  if (!navigator.mediaDevices || typeof MediaRecorder === "undefined")
    throw new ApiError({ code: "microphone_unsupported" });
  const stream = await navigator.mediaDevices.getUserMedia({ audio: { channelCount: 1 } }).catch(({ name }: Error) => {
    throw new ApiError({ code: REFUSALS[name] ?? "microphone_busy" });
  });
  let recorded: Blob;
  try {
    onStart();
    recorded = await recordStream(stream, signal);
  } finally {
    for (const track of stream.getTracks()) track.stop();
  }
  const decoding = new OfflineAudioContext(1, 1, SAMPLE_RATE).decodeAudioData(await recorded.arrayBuffer());
  const samples = (await decoding.catch(() => null))?.getChannelData(0).subarray(0, SECONDS_MAX * SAMPLE_RATE);
  if (!samples?.some((sample) => Math.abs(sample) > SILENCE)) throw new ApiError({ code: "microphone_silent" });
  return { wav: toWav(samples), seconds: Math.floor(samples.length / SAMPLE_RATE) || 1 };
}
