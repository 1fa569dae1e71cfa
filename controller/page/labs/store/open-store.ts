/** Starts the store for the page of the labs. */

import { canStore, revision, unstored } from "../../tab/progress.ts";
import { codeWriter } from "./code-writer.ts";
import { hasUnsent, shareWithFolder } from "./folder-sync.ts";

const wasRefused = !canStore();

/** Resolves once the records are up to date, or the server has failed to answer. */
export async function openStore(): Promise<void> {
  addEventListener("storage", () => {
    codeWriter.restore();
    revision.value += 1;
  });
  addEventListener("beforeunload", (event) => {
    if (unstored.size > 0 && hasUnsent()) event.preventDefault();
  });
  if (document.querySelector("meta[name=my-labs]") !== null) await shareWithFolder(true);
}

/** Whether the browser's storage is blocked or full. Until the first change, a test write decides. */
export function isStorageRefused(): boolean {
  return revision.value === 0 ? wasRefused : unstored.size > 0;
}
