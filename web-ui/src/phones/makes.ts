// Kinds of phones, and which of them a browser seems to run on.
export const ANDROIDS = ["android", "samsung", "xiaomi", "huawei", "oppo", "vivo"] as const;
export const MAKES = [...ANDROIDS, "iphone", "harmony"] as const;
export type Android = (typeof ANDROIDS)[number];
export type Make = (typeof MAKES)[number];

export const runsApp = (make: Make | null): make is Android => ANDROIDS.includes(make as Android);

const SIGNS: [RegExp, Make][] = [
  [/iPhone|iPad/, "iphone"],
  // It may name Android too. The older HarmonyOS, which runs Android's apps, never has this word.
  [/OpenHarmony/, "harmony"],
  [/Android.*(Samsung|\bSM-)/i, "samsung"],
  [/Android.*(Xiaomi|Redmi|POCO|Miui)/i, "xiaomi"],
  [/Android.*(Huawei|Honor|HarmonyOS)/i, "huawei"],
  [/Android.*(OPPO|HeyTap|OnePlus|realme)/i, "oppo"],
  [/Android.*(vivo|iQOO)/i, "vivo"],
  [/Android/, "android"],
];

/** Nothing at a desk. Chrome does not tell the make, so this is only what is chosen at first. */
export const guessMake = (agent: string): Make | null => SIGNS.find(([sign]) => sign.test(agent))?.[1] ?? null;
