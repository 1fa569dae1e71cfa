/** Refuses to start where the page cannot work. Its errors would otherwise be blamed on a learner's code. */

import { isServed } from "../page-course.ts";

const tooOld = "This browser is too old for Adrift. Use Chrome 140, Firefox 140, Safari 18.4, or a later version.";
const needsServer =
  "This page needs a web server: browsers do not run its simulator from a file. " +
  'In its folder, run "python3 -m http.server --bind 127.0.0.1", and open http://127.0.0.1:8000. ' +
  "For a class, copy the folder to any web server.";

/** Shows a refusal in `root`, and throws, unless the browser has the newest features of the page's `tsconfig.json`. */
export function requireBrowser(root: HTMLElement): void {
  if (!Object.hasOwn(Uint8Array, "fromBase64") || !Object.hasOwn(globalThis, "Iterator")) refuse(root, tooOld);
}

/** The same for an export that was opened as a file. Only a page in a single file works from disk. */
export function requireServer(root: HTMLElement): void {
  if (location.protocol === "file:" && isServed) refuse(root, needsServer);
}

function refuse(root: HTMLElement, reason: string): never {
  root.className = "notice";
  root.textContent = reason;
  throw new Error(reason);
}
