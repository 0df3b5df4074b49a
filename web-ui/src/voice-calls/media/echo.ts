// Sends the microphone to a node, and plays what comes back.
import type { CallNode, Problem } from "../link/frames";
import type { Link } from "../link/link";
import { runTestLink } from "../link/reachability";
import { Capture } from "./capture";
import { Playback } from "./playback";

/** Less than the server allows a test call. */
export const ECHO_MS = 45_000;
const LEVEL_MS = 100;

interface Options {
  signal: AbortSignal;
  /** The peak of the returned sound, from 0 to 1. */
  onLevel: (level: number) => void;
  onProblem: (problem: Problem) => void;
}

/** Runs until it is aborted, or the link is lost. */
export async function runEcho(node: CallNode, { signal, onLevel, onProblem }: Options): Promise<void> {
  let peer: Link["peer"] = null;
  const playback = new Playback((isBlocked) => isBlocked && onProblem({ code: "echo_blocked" }));
  const capture: Capture = new Capture(
    () => peer?.sendTracks(capture.tracks),
    (code) => onProblem({ code }),
  );
  const context = new AudioContext();
  const analyser = context.createAnalyser();
  const samples = new Float32Array(analyser.fftSize);
  const meter = setInterval(() => {
    analyser.getFloatTimeDomainData(samples);
    onLevel(Math.max(...samples));
  }, LEVEL_MS);
  const attach = (link: Link) => {
    if (!peer && link.peer) {
      peer = link.peer;
      peer.sendTracks(capture.tracks);
      playback.play(peer.tracks.voices);
      context.createMediaStreamSource(new MediaStream(peer.tracks.voices.slice(0, 1))).connect(analyser);
    }
    return false;
  };
  void capture.start("microphone");
  const problem = await runTestLink(node, { signal, isDone: attach });
  if (problem) onProblem(problem);
  clearInterval(meter);
  capture.close();
  playback.close();
  await context.close();
}
