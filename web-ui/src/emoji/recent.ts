// The emoji that somebody used lately on this device, the latest first.
import { sessionData } from "../session/data";

const KEY = "holdfast.emoji";
const KEPT_MAX = 18;
/** For whoever has not used any yet. */
const USUAL = ["👍", "❤️", "😂", "🎉", "🙏", "👏", "😊", "🤝", "✅"];

export function usedEmoji(): string[] {
  try {
    const kept: unknown = JSON.parse(sessionData.get(KEY) ?? "[]");
    return Array.isArray(kept) ? kept.filter((one) => typeof one === "string") : [];
  } catch {
    return [];
  }
}

/** What is at hand first: the emoji that were used, and the usual ones until there are enough. */
export function recentEmoji(): string[] {
  const used = usedEmoji();
  return [...new Set([...used, ...USUAL])].slice(0, Math.max(USUAL.length, used.length));
}

export function rememberEmoji(emoji: string): void {
  sessionData.set(KEY, JSON.stringify([...new Set([emoji, ...usedEmoji()])].slice(0, KEPT_MAX)));
}
