/** Refuses a browser that lacks what the page's code uses. Its errors would otherwise be blamed on a learner's code. */

const refusal = "This browser is too old for Adrift. Use Chrome 140, Firefox 140, Safari 18.4, or a later version.";

/** Shows the refusal in `root`, and throws, unless the browser has the newest features of the page's `tsconfig.json`. */
export function requireBrowser(root: HTMLElement): void {
  if (Object.hasOwn(Uint8Array, "fromBase64") && Object.hasOwn(globalThis, "Iterator")) return;
  root.textContent = refusal;
  throw new Error(refusal);
}
