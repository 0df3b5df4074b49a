// Finishes what an earlier page could not when its session ended.
import "./forget";
import { getToken } from "../api/session";
import { isEmbedded } from "../embed/mode";
import { removeStored } from "../files/shelf";
import { clearDueCaches } from "./http-cache";
import { finishSignOuts } from "./sign-out";

export function finishEndedSessions(): void {
  if (isEmbedded) return;
  const finish = () => {
    void finishSignOuts();
    clearDueCaches();
  };
  finish();
  // Chromium deletes the files that were in use when it quit only when their database is opened again.
  if (getToken() === null) void removeStored(() => false);
  window.addEventListener("online", finish);
}
