// A short confirmation at the bottom of the page. It is outside React, because the dialog that shows it is gone by then.
const SHOWN_MS = 4_000;

export function showToast(text: string): void {
  document.querySelector(".fw-toast")?.remove();
  const toast = document.createElement("div");
  toast.className = "fw-toast";
  toast.setAttribute("role", "status");
  document.body.append(toast);
  // Screen readers announce a change in a status region, not a new region.
  requestAnimationFrame(() => toast.append(text));
  setTimeout(() => toast.remove(), SHOWN_MS);
}
