// Browsers save the content of text fields on the disk, to restore a tab and to suggest it again, unless a field opts out.

/** Opts out every field that names no autofill purpose, before anything is typed into it. */
export function keepFieldsOffDisk(): void {
  const optOut = ({ target }: Event) => {
    const isField = target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement;
    if (isField && !target.hasAttribute("autocomplete")) target.setAttribute("autocomplete", "off");
  };
  // A drop or an extension can change a field that has no focus.
  for (const name of ["focusin", "input"]) window.addEventListener(name, optOut, true);
}
