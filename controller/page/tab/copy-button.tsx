/** A button that copies a text, and confirms it. */

import { useEffect, useState } from "preact/hooks";

const confirmedMs = 2_500;

export function CopyButton({ label, textOf }: { readonly label: string; readonly textOf: () => string | null }) {
  const [isCopied, setCopied] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setCopied(false), confirmedMs);
    return () => clearTimeout(timer);
  }, [isCopied]);
  const copy = async (): Promise<void> => {
    const text = textOf();
    if (text === null) return;
    if (await toClipboard(text)) setCopied(true);
    else prompt("Copy this:", text);
  };
  return (
    <button type="button" class="quiet" aria-live="polite" onClick={copy}>
      {isCopied ? "Copied" : label}
    </button>
  );
}

/** Returns whether the browser has copied the text. */
async function toClipboard(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return copyAsSelection(text);
  }
}

/** A page that is served without HTTPS has no `navigator.clipboard`, but may copy what is selected. */
function copyAsSelection(text: string): boolean {
  const focused = document.activeElement;
  const field = Object.assign(document.createElement("textarea"), { value: text, readOnly: true });
  Object.assign(field.style, { position: "fixed", top: "0", opacity: "0" });
  document.body.append(field);
  field.select();
  const isCopied = document.execCommand("copy");
  field.remove();
  if (focused instanceof HTMLElement) focused.focus();
  return isCopied;
}
