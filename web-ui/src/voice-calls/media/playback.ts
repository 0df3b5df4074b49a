// Plays a call's voices on the chosen speaker. The elements are outside the document, so no render interrupts them.
import { VOICE_SLOTS } from "../link/peer";
import { callSettings, listDevices, openedCount, watchDevices } from "./devices";

export class Playback {
  private readonly players = Array.from({ length: VOICE_SLOTS }, () => new Audio());
  private readonly stops = [watchDevices, openedCount.listen].map((watch) => watch(() => this.resume()));

  /** `onBlocked` says whether the browser wants a click before it plays sound. */
  constructor(private readonly onBlocked: (isBlocked: boolean) => void) {}

  play(voices: MediaStreamTrack[]): void {
    for (const [slot, player] of this.players.entries())
      player.srcObject = new MediaStream(voices.slice(slot, slot + 1));
    this.resume();
  }

  resume(): void {
    void this.chooseSpeaker();
    this.onBlocked(false);
    for (const player of this.players.filter(({ srcObject }) => srcObject))
      player.play().catch((cause: Error) => cause.name === "NotAllowedError" && this.onBlocked(true));
  }

  close(): void {
    for (const stop of this.stops) stop();
    for (const player of this.players) player.srcObject = null;
  }

  /** Falls back to the default speaker while the chosen one is unplugged. */
  private async chooseSpeaker(): Promise<void> {
    const { speaker } = callSettings.get();
    const isPluggedIn = speaker !== "" && (await listDevices()).some(({ deviceId }) => deviceId === speaker);
    for (const player of this.players)
      if ("setSinkId" in player) player.setSinkId(isPluggedIn ? speaker : "").catch(() => undefined);
  }
}
