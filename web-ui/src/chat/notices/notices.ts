// Tells of new messages while a page is open. Of all tabs one speaks: the one that holds a lock. The tab in which somebody
// reads a conversation holds a lock with its name, so that the speaking one is silent about it; both end with their tab.
import { useParams } from "@tanstack/react-router";
import { useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../../api/types";
import { useLive, useStore } from "../../store/live";
import { isCalled } from "../../store/reduce";
import { entryOf } from "../../store/state";
import mark from "../../ui/mark.svg";
import { lineOf } from "../excerpt";
import { useNames, useTitles } from "../names";
import { useGo } from "../router";
import { playTone, popupState } from "./popups";
import { isQuiet, speaks } from "./rules";
import { noticeSettings } from "./settings";

/** Several messages at once make one sound. */
const TONE_PAUSE_MS = 1_500;

/** Holds a lock until the signal ends it. A page without locks, as it has no HTTPS, speaks for itself. */
function hold(name: string, signal: AbortSignal, got: () => void): void {
  if (!("locks" in navigator)) {
    got();
    return;
  }
  const held = () =>
    new Promise<void>((done) => {
      got();
      signal.addEventListener("abort", () => done(), { once: true });
    });
  navigator.locks.request(name, { signal }, held).catch(() => undefined);
}

async function isRead(meId: string, channelId: string): Promise<boolean> {
  if (!("locks" in navigator)) return document.hasFocus() && window.location.pathname === `/c/${channelId}`;
  const lock = readingLock(meId, channelId);
  const { held = [] } = await navigator.locks.query();
  return held.some(({ name }) => name === lock);
}

export function useNotices(): void {
  const { t } = useTranslation();
  const store = useStore();
  const go = useGo();
  const titles = useTitles();
  const names = useNames();
  const meId = useLive((state) => state.me.id);
  const latest = useRef({ go, titles, names, t });
  latest.current = { go, titles, names, t };
  useReading(meId);

  useEffect(() => {
    const end = new AbortController();
    const shown = new Map<string, { notice: Notification; seq: number }>();
    let speaking = false;
    let lastToneMs = 0;
    hold(`holdfast.speaks.${meId}`, end.signal, () => {
      speaking = true;
    });

    const tell = async (message: Message) => {
      const state = store.get();
      const entry = entryOf(state, message.channel_id);
      const thread = state.threads[message.channel_id];
      if (thread?.read_seq === null || thread?.quiet) return;
      const place = thread?.root.channel_id ?? message.channel_id;
      const called = thread !== undefined || isCalled(state, message);
      if (!speaking || !entry || !speaks(entry.channel.kind, entry.member.notify, called)) return;
      const settings = noticeSettings();
      if (isQuiet(settings, new Date()) || (await isRead(meId, place))) return;
      if (settings.sound && Date.now() - lastToneMs > TONE_PAUSE_MS) {
        lastToneMs = Date.now();
        playTone().catch(() => undefined);
      }
      if (!settings.popups || popupState() !== "allowed") return;
      const { titles, names, t } = latest.current;
      const sender = names(message.sender_id);
      const direct = entry.channel.kind === "direct";
      const notice = new Notification(direct ? sender : t("notices.title", { name: sender, channel: titles(entry) }), {
        body: lineOf(message, t),
        icon: mark,
        tag: `holdfast.${message.channel_id}`,
        silent: true,
      });
      notice.onclick = () => {
        window.focus();
        if (thread) latest.current.go.thread(thread.root);
        else latest.current.go.channel(place);
        notice.close();
      };
      shown.set(message.channel_id, { notice, seq: message.seq });
    };
    const stopHearing = store.onMessage((message) => void tell(message));
    // What was read, here or elsewhere, needs no window any more.
    const stopReading = store.subscribe(() => {
      for (const [id, { notice, seq }] of shown) {
        if ((entryOf(store.get(), id)?.member.read_seq ?? seq) < seq) continue;
        notice.close();
        shown.delete(id);
      }
    });
    return () => {
      end.abort();
      stopHearing();
      stopReading();
      for (const { notice } of shown.values()) notice.close();
    };
  }, [store, meId]);
}

const readingLock = (meId: string, channelId: string) => `holdfast.reads.${meId}.${channelId}`;

/** Tells the other tabs which conversation somebody looks at in this one. */
function useReading(meId: string): void {
  const { channelId } = useParams({ strict: false });
  useEffect(() => {
    if (!channelId) return;
    let end: AbortController | null = null;
    const follow = () => {
      const reads = document.visibilityState === "visible" && document.hasFocus();
      if (reads === (end !== null)) return;
      end?.abort();
      end = reads ? new AbortController() : null;
      if (end) hold(readingLock(meId, channelId), end.signal, () => undefined);
    };
    follow();
    const events = ["focus", "blur", "visibilitychange"] as const;
    for (const name of events) window.addEventListener(name, follow, true);
    return () => {
      for (const name of events) window.removeEventListener(name, follow, true);
      end?.abort();
    };
  }, [meId, channelId]);
}
