// Finishes what an earlier page could not when its session ended.
import "./forget";
import { isEmbedded } from "../embed/mode";
import { clearDueCaches } from "./http-cache";
import { finishSignOuts } from "./sign-out";

export function finishEndedSessions(): void {
  if (isEmbedded) return;
  const finish = () => {
    void finishSignOuts();
    clearDueCaches();
  };
  finish();
  window.addEventListener("online", finish);
}
