// The microphone, camera and screen of a call. They outlive its links, so a failover needs no new permission.
import type { SendState } from "../link/frames";
import { type LocalTracks, SOURCES, type Source } from "../link/peer";
import { callSettings, captureErrorCode, listDevices, openTrack, watchDevices } from "./devices";

export class Capture {
  tracks: LocalTracks = {};
  /** The user's choice, with or without a microphone. */
  isMuted = false;
  /** The latest request for each source. A track that arrives for another one is stopped. */
  private readonly requests = new Map<Source, object>();
  private settings = callSettings.get();
  private readonly stopWatching = watchDevices(() => void this.followDevices());

  constructor(
    private readonly onChange: () => void,
    private readonly onNotice: (code: string) => void,
  ) {}

  get state(): SendState {
    const { microphone, camera, screen } = this.tracks;
    return { muted: this.isMuted || !microphone, camera: Boolean(camera), screen: Boolean(screen) };
  }

  setMuted(isMuted: boolean): void {
    this.isMuted = isMuted;
    if (this.tracks.microphone) this.tracks.microphone.enabled = !isMuted;
    else if (!isMuted) void this.start("microphone");
    this.onChange();
  }

  async start(source: Source, onFailure = this.onNotice): Promise<void> {
    // Phones and Firefox open only one device of a kind at a time.
    this.stop(source);
    const request = {};
    this.requests.set(source, request);
    try {
      const track = await openTrack(source);
      if (this.requests.get(source) !== request) return track.stop();
      track.enabled = source !== "microphone" || !this.isMuted;
      track.onended = () => this.handleEnded(source);
      this.tracks = { ...this.tracks, [source]: track };
      this.onChange();
    } catch (cause) {
      if (this.requests.get(source) === request) onFailure(captureErrorCode(source, cause));
    }
  }

  stop(source: Source): void {
    this.requests.delete(source);
    const track = this.tracks[source];
    if (!track) return;
    track.stop();
    this.tracks = { ...this.tracks, [source]: undefined };
    this.onChange();
  }

  stopAll(): void {
    for (const source of SOURCES) this.stop(source);
  }

  close(): void {
    this.stopWatching();
    this.stopAll();
  }

  /** Another camera might show what the user does not expect, so only the microphone is replaced. */
  private handleEnded(source: Source): void {
    if (source !== "screen") this.onNotice(`${source}_unplugged`);
    if (source === "microphone") void this.start(source);
    else this.stop(source);
  }

  private async followDevices(): Promise<void> {
    const before = this.settings;
    this.settings = callSettings.get();
    const devices = await listDevices();
    for (const source of ["microphone", "camera"] as const) {
      const chosen = this.settings[source];
      const track = this.tracks[source];
      const isPluggedIn = chosen !== "" && devices.some(({ deviceId }) => deviceId === chosen);
      const isBack = track && isPluggedIn && track.getSettings().deviceId !== chosen;
      if (track && (isBack || chosen !== before[source])) {
        const previous = track.getSettings().deviceId ?? "";
        void this.start(source, () => this.returnTo(source, previous));
      }
    }
  }

  private returnTo(source: "microphone" | "camera", deviceId: string): void {
    this.settings = { ...this.settings, [source]: deviceId };
    callSettings.change(this.settings);
    this.onNotice("device_kept");
    void this.start(source);
  }
}
