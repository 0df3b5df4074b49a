// Records a voice message from the moment it opens, plays it back, and sends it as a message of its own.
import { Button } from "@mantine/core";
import { useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { newClientId } from "../../../sdk/typescript/src/client-id";
import { ApiError } from "../api/errors";
import { getEndReason } from "../api/session";
import { playAlone } from "../files/playing";
import { useSubmit } from "../login/fields";
import { holdFiles } from "../session/forget";
import { type LiveStore, useStore } from "../store/live";
import { ErrorNote } from "../ui/feedback";
import { joinedChannel } from "../voice-calls/load";
import { Bubble } from "./Bubble";
import { Meter } from "./Meter";
import { BYTES_PER_SECOND } from "./name";
import { type Recording, record, SECONDS_MAX } from "./recording";

interface Props {
  channelId: string;
  onClose: () => void;
}

/** The draft's text and files stay in the message box. */
async function sendAlone(store: LiveStore, channelId: string, file: File): Promise<void> {
  const uploads = await store.uploads();
  const before = store.attached(channelId);
  void uploads.add(channelId, [file], { isLocal: true });
  const added = store.attached(channelId).files[before.files.length];
  if (!added) throw new ApiError({ code: "recording_refused" });
  store.sendAndShow(channelId, "", { ...before, beside: store.takeBeside(channelId), files: [added] });
  uploads.remove(channelId, added.key);
}

export function Recorder(props: Props) {
  const [take, setTake] = useState(0);
  const { t } = useTranslation();
  return (
    <>
      {joinedChannel.use() === null ? null : <p role="note">{t("capture.in_call")}</p>}
      <Take key={take} onAgain={() => setTake(take + 1)} {...props} />
    </>
  );
}

/** Keeps a recording whose session has ended, as a file attached to the conversation's draft. */
function holdRecording(user_id: string, channel_id: string, recording: Promise<File>): void {
  const mark = {
    key: newClientId(),
    user_id,
    channel_id,
    added_ms: Date.now(),
    upload: null,
    message: null,
    local: true,
  };
  holdFiles(recording.then((file) => [{ mark, file }]));
}

/** `onInterrupted` gets what was recorded if the session ends without the user's doing. */
function useRecording(onInterrupted: (recording: Promise<Recording>) => void) {
  const interrupted = useRef(onInterrupted);
  const [seconds, setSeconds] = useState<number | null>(null);
  const [outcome, setOutcome] = useState<{ take?: Recording & { address: string }; error?: unknown } | null>(null);
  const readLevel = useRef<() => number>(() => 0);
  const finish = useRef<() => Promise<Recording | null>>(async () => null);
  useEffect(() => {
    const end = new AbortController();
    let [timer, address, isMounted, hasBegun] = [0, "", true, false];
    const begin = (read: () => number) => {
      readLevel.current = read;
      const startMs = Date.now();
      hasBegun = true;
      timer = window.setInterval(() => setSeconds(Math.floor((Date.now() - startMs) / 1_000)), 200);
    };
    playAlone(null);
    const recording = record(end.signal, begin).finally(() => clearInterval(timer));
    recording.then(
      (take) => {
        if (!isMounted) return;
        address = URL.createObjectURL(take.wav);
        setOutcome({ take: { ...take, address } });
      },
      (error) => isMounted && setOutcome({ error }),
    );
    finish.current = () => {
      end.abort();
      return recording.catch(() => null);
    };
    return () => {
      isMounted = false;
      end.abort();
      URL.revokeObjectURL(address);
      if (hasBegun && getEndReason() === "expired") interrupted.current(recording);
    };
  }, []);
  return { seconds, outcome, readLevel: readLevel.current, finish: () => finish.current() };
}

function Take({ channelId, onClose, onAgain }: Props & { onAgain: () => void }) {
  const { t } = useTranslation();
  const store = useStore();
  const fileOf = ({ wav, seconds }: Recording) =>
    new File([wav], `${t("capture.voice_name", { seconds })}.wav`, { type: wav.type });
  const { seconds, outcome, readLevel, finish } = useRecording((recording) =>
    holdRecording(store.get().me.id, channelId, recording.then(fileOf)),
  );
  const { busy, error, submit } = useSubmit(async () => {
    const recording = await finish();
    if (!recording) return;
    await sendAlone(store, channelId, fileOf(recording));
    onClose();
  });
  const audio = useRef<HTMLAudioElement>(null);
  const take = outcome?.take;
  return (
    <div className="hf-stack vo-recorder" data-unsaved={(seconds !== null && !outcome?.error) || undefined}>
      {outcome?.error ? null : (
        <div className="vo-take">
          {take ? (
            <Bubble
              audio={audio}
              src={take.address}
              duration={take.wav.size / BYTES_PER_SECOND}
              seconds={take.seconds}
              waveform={take.waveform}
            />
          ) : seconds === null ? (
            t("capture.allow")
          ) : (
            <Meter seconds={seconds} readLevel={readLevel} />
          )}
        </div>
      )}
      {outcome && (seconds ?? 0) >= SECONDS_MAX - 1 ? (
        <span role="status">{t("capture.limit", { max: SECONDS_MAX })}</span>
      ) : null}
      <ErrorNote error={outcome?.error ?? error} />
      <div className="vo-buttons">
        <Button variant="default" disabled={!outcome && seconds === null} onClick={outcome ? onAgain : finish}>
          {t(outcome ? "capture.again" : "capture.stop")}
        </Button>
        <Button loading={busy} disabled={seconds === null || Boolean(outcome?.error)} onClick={() => submit()}>
          {t("composer.send")}
        </Button>
      </div>
    </div>
  );
}
